// SPDX-License-Identifier: MIT
#include "keepalived.h"

#include "ties.h"

#include "import/balancing.h"
#include "import/survey.h"
#include "servers/running.h"
#include "shared/invocation.h"
#include "shared/unit.h"
#include "status/advice.h"
#include "text/textfile.h"

#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* The keepalived processes of this network namespace. */
struct processes {
    const struct conf *conf;
    bool is_running;
    bool balances;
    long manager; /* the lowest pid whose configuration may have one of the VIPs, or 0 */
};

static void add_process(void *arg, long pid, const char *name)
{
    struct processes *all = arg;
    const struct survey survey = survey_keepalived("", pid, all->conf);

    (void)name;
    all->is_running = true;
    all->balances |= survey.balances;
    if (survey.may_hold_vip && (all->manager == 0 || pid < all->manager))
        all->manager = pid;
}

static struct processes find_processes(const struct conf *conf)
{
    struct processes ret = {.conf = conf};

    running_each_process("", (const char *const[]){"keepalived", NULL}, add_process, &ret);
    return ret;
}

static bool has_property(const char *key, const char *value)
{
    const struct unit unit = unit_show(UNIT_KEEPALIVED);
    const bool ret = unit_has(&unit, key, value);

    unit_free(unit);
    return ret;
}

bool keepalived_has_unit(void)
{
    return !has_property("LoadState", "not-found");
}

bool keepalived_is_stopping(void)
{
    return has_property("ActiveState", "deactivating");
}

bool keepalived_balances(const struct conf *conf)
{
    return find_processes(conf).balances;
}

bool keepalived_only_balances(const struct conf *conf)
{
    const struct processes all = find_processes(conf);

    return all.balances && all.manager == 0;
}

/* --- stopping --- */

/* Finds the service of the system in which the process runs. */
static bool find_service(long pid, struct unit_word *ret)
{
    char path[64];
    char groups[4096];

    (void)snprintf(path, sizeof(path), "/proc/%ld/cgroup", pid);
    (void)textfile_read(path, 0, groups, sizeof(groups));
    char *end = strstr(groups, ".service\n");

    if (end == NULL || strstr(groups, "/user.slice/") != NULL)
        return false;
    end[strlen(".service")] = '\0';
    const char *slash = strrchr(groups, '/');

    return slash != NULL && snprintf(ret->text, sizeof(ret->text), "%s", slash + 1) > 0;
}

/* Returns true if the service exists for this process. cron, monit or rc.local may have started
 * keepalived too, and they must go on. */
static bool is_main_process(const char *service, long pid)
{
    const struct unit unit = unit_show(service);
    char number[32];

    (void)snprintf(number, sizeof(number), "%ld", pid);
    const bool ret = unit_has(&unit, "MainPID", number) ||
                     strstr(unit_get(&unit, "ExecStart"), "keepalived") != NULL;

    unit_free(unit);
    return ret;
}

static struct advice_text advise_stopping(long pid)
{
    struct unit_word service;

    if (find_service(pid, &service) && is_main_process(service.text, pid))
        return advice_format("Run 'systemctl disable --now %s'",
                             advice_quote_unit(service.text).text);
    return advice_format("Remove what starts it (rc.local, cron, monit or a container), and run "
                         "'kill %ld'",
                         pid);
}

/* systemctl reports success for a keepalived that it has not started, and leaves it running. */
static bool is_in_its_unit(const struct unit *unit, const struct conf *conf, FILE *err)
{
    const long pid =
        unit->properties == NULL || unit_is_up(unit) ? 0 : find_processes(conf).manager;

    return pid == 0 || CLI_FAIL(false, err,
                                "keepalived (pid %ld) runs outside " UNIT_KEEPALIVED
                                ", so this command cannot stop it.\n"
                                "%s. Do that on the backups first, and on the master once they are "
                                "prepared, because its VIPs then move.",
                                pid, advise_stopping(pid).text);
}

bool keepalived_can_stop(const struct conf *conf, FILE *err)
{
    const struct unit unit = unit_show(UNIT_KEEPALIVED);
    const bool is_untied = ties_allow_stop(&unit, err);
    const bool ret = is_in_its_unit(&unit, conf, err) && is_untied;

    unit_free(unit);
    return ret;
}

void keepalived_warn(const struct conf *conf, FILE *err)
{
    const struct unit unit = unit_show(UNIT_KEEPALIVED);
    const struct processes all = find_processes(conf);

    ties_warn(&unit, err);
    unit_free(unit);
    if (all.balances && all.manager != 0)
        cli_error(err,
                  "warning: keepalived has a virtual_server, and balancing ends with the "
                  "migration.\nIf you need it, " BALANCING_WHEN "\n  - %s\n  - %s\n  - %s\n  - %s",
                  BALANCING_BACK_UP, BALANCING_REMOVE_SECTIONS, BALANCING_REMOVE_STOPS,
                  BALANCING_START);
}

/* --- starting --- */

/* Finds the program that the unit starts. Debian's init script outlives its package, and then
 * succeeds without doing anything. */
static bool find_program(const struct unit *unit, struct unit_word *ret)
{
    const char *path = strstr(unit_get(unit, "ExecStart"), "path=");

    if (unit_is_init_script(unit))
        return unit_read_setting(unit_get(unit, "SourcePath"), "DAEMON", ret);
    path = path != NULL ? path + strlen("path=") : "";
    return unit_next_word(&path, ret);
}

/* Finds the file without which the unit or the init script silently starts nothing. */
static bool find_needed_file(const struct unit *unit, struct unit_word *ret)
{
    if (unit_is_init_script(unit))
        return unit_read_setting(unit_get(unit, "SourcePath"), "CONFIG", ret);
    return unit_get(unit, "DropInPaths")[0] == '\0' &&
           unit_read_setting(unit_get(unit, "FragmentPath"), "ConditionFileNotEmpty", ret);
}

static bool is_plain_path(const char *path)
{
    return path[0] == '/' && strpbrk(path, "$%`") == NULL;
}

static bool unit_can_start(const struct unit *unit, FILE *err)
{
    struct unit_word path;
    struct stat status;

    if (unit_has(unit, "LoadState", "masked"))
        return CLI_FAIL(false, err,
                        UNIT_KEEPALIVED " is masked.\nRun 'systemctl unmask keepalived'.");
    if (unit_has(unit, "LoadState", "not-found"))
        return CLI_FAIL(false, err, UNIT_KEEPALIVED " does not exist.\nInstall keepalived.");
    if (unit->properties != NULL && !unit_has(unit, "LoadState", "loaded"))
        return CLI_FAIL(false, err,
                        "systemd cannot load " UNIT_KEEPALIVED
                        ".\nSee 'systemctl status keepalived'.");
    if (find_program(unit, &path) && is_plain_path(path.text) && access(path.text, X_OK) < 0)
        return CLI_FAIL(false, err, "%s does not exist.\nInstall keepalived.", path.text);
    if (find_needed_file(unit, &path) && is_plain_path(path.text) &&
        (stat(path.text, &status) < 0 || status.st_size == 0))
        return CLI_FAIL(false, err, "%s is missing or empty.\nRestore that file.", path.text);
    return true;
}

bool keepalived_can_start(const struct conf *conf, FILE *err)
{
    const struct unit unit = unit_show(UNIT_KEEPALIVED);
    const struct processes all = find_processes(conf);
    bool ret = unit_can_start(&unit, err);

    if (ret && unit_is_up(&unit) && all.is_running && all.manager == 0)
        ret = CLI_FAIL(false, err,
                       "keepalived's configuration has none of the VIPs.\nRestore the "
                       "vrrp_instance sections in its file, but do not reload keepalived yet.");
    unit_free(unit);
    return ret;
}

/* An active unit without a keepalived process may still be starting a container. The unit of an
 * init script, however, stays active after keepalived has exited. */
bool keepalived_has_failed(const struct conf *conf)
{
    const struct unit unit = unit_show(UNIT_KEEPALIVED);
    const struct processes all = find_processes(conf);
    const bool may_be_starting =
        !all.is_running && !unit_is_init_script(&unit) &&
        (unit.properties == NULL || unit_has(&unit, "ActiveState", "active"));

    unit_free(unit);
    return all.manager == 0 && !may_be_starting;
}

/* `enable --now` neither starts an init script, nor makes a running load balancer read its restored
 * configuration. */
const char *keepalived_start_command(const struct conf *conf)
{
    const struct unit unit = unit_show(UNIT_KEEPALIVED);
    const bool is_plain = !unit_is_init_script(&unit) && !keepalived_balances(conf);

    unit_free(unit);
    return is_plain ? "systemctl enable --now keepalived"
                    : "systemctl enable keepalived && systemctl reload-or-restart keepalived";
}

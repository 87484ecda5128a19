// SPDX-License-Identifier: MIT
#include "keepalived.h"

#include "handover.h"
#include "ties.h"

#include "common/clock.h"
#include "common/span.h"
#include "import/balancing.h"
#include "import/daemons.h"
#include "import/survey.h"
#include "shared/invocation.h"
#include "shared/unit.h"

#include <poll.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define EXIT_MS 10000 /* a container's processes end a little later than its unit */
#define POLL_MS 100

#define SECOND_MS       1000
#define DEFAULT_ADVERTS 4 /* keepalived's default master-down time, including the skew */

/* The keepalived daemons of the unit, and of this network namespace. */
struct processes {
    const struct conf *conf;
    bool is_running;
    bool balances;
    long manager; /* the lowest pid whose configuration may have one of the VIPs, or 0 */
    long certain; /* the lowest pid that certainly runs VRRP for one of them, or 0 */
};

static void add_process(void *arg, const struct daemon *daemon)
{
    struct processes *all = arg;
    const long pid = daemon->pid;

    if (!daemon->is_in_unit && !daemon->shares_network)
        return;
    const struct survey survey = survey_keepalived(&daemon->options, all->conf);

    all->is_running = true;
    all->balances |= survey.balances;
    if (survey.may_hold_vip && (all->manager == 0 || pid < all->manager))
        all->manager = pid;
    if (survey.has_vip && daemon->options.runs_vrrp && (all->certain == 0 || pid < all->certain))
        all->certain = pid;
}

static struct processes find_processes(const struct conf *conf)
{
    struct processes ret = {.conf = conf};

    daemons_visit(add_process, &ret);
    return ret;
}

static bool has_property(const char *name, const char *key, const char *value)
{
    const struct unit unit = unit_show(name);
    const bool ret = unit_has(&unit, key, value);

    unit_free(unit);
    return ret;
}

bool keepalived_has_unit(const char *name)
{
    return !has_property(name, "LoadState", "not-found");
}

bool keepalived_is_up(const char *name)
{
    const struct unit unit = unit_show(name);
    const bool ret = unit_is_up(&unit);

    unit_free(unit);
    return ret;
}

bool keepalived_is_stopping(const char *name)
{
    return has_property(name, "ActiveState", "deactivating");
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

/* --- timers --- */

/* Stands in for a configuration that cannot be read, or that is meant for other addresses. Import
 * has converted an advert_int of more than a second to `interval`. */
static struct survey guess_survey(const struct conf *conf)
{
    const int64_t advert_ms = span_max_ms((int64_t)(conf->interval_ns / NS_PER_MS), SECOND_MS);

    return (struct survey){.advert_ms = advert_ms, .master_down_ms = DEFAULT_ADVERTS * advert_ms};
}

struct keepalived_timers keepalived_read_timers(const struct conf *conf)
{
    struct daemon_options options;

    daemons_read_options("", find_processes(conf).manager, &options);
    const struct survey found = survey_keepalived(&options, conf);
    const struct survey survey = found.advert_ms != 0 ? found : guess_survey(conf);
    const int64_t uptime_ms = clock_now_ms();

    return (struct keepalived_timers){
        .advert_ms = span_max_ms(survey.advert_ms, SECOND_MS),
        .master_down_ms = span_max_ms(survey.master_down_ms, SECOND_MS),
        .start_delay_ms =
            span_max_ms(survey.startup_delay_ms, survey.delay_after_boot_ms - uptime_ms),
        .boot_delay_ms = span_max_ms(survey.startup_delay_ms, survey.delay_after_boot_ms),
    };
}

/* --- stopping --- */

/* Returns true if `pid` is 0. Otherwise reports that this keepalived is not in the unit `name`. */
static bool accept_outsider(long pid, const char *name, FILE *err)
{
    return pid == 0 ||
           CLI_FAIL(false, err,
                    "keepalived (pid %ld) runs outside %s.service, so this command cannot stop "
                    "it.\n"
                    "First check whether the unit, script or container that starts keepalived also "
                    "starts your service. If so, move your service to a unit of its own, and "
                    "enable that unit. Otherwise the next step can stop your service for good.\n"
                    "%s. Do that on the backups first, and on the master once they are prepared, "
                    "because its VIPs then move.",
                    pid, name, daemons_advise_stopping(pid).text);
}

bool keepalived_can_stop(const char *name, const struct conf *conf, FILE *err)
{
    const struct unit unit = unit_show(name);
    const bool is_untied = ties_allow_stop(&unit, err);
    /* systemctl reports success for a keepalived that it has not started, and leaves it running. */
    const bool is_in_its_unit = unit.properties == nullptr || unit_is_up(&unit) ||
                                accept_outsider(find_processes(conf).manager, name, err);
    const bool can_hand_over = handover_is_safe(conf, unit_is_up(&unit), err);

    unit_free(unit);
    return is_untied && is_in_its_unit && can_hand_over;
}

/* A keepalived outside the unit's control group may still belong to the unit, for example if the
 * unit runs `docker run`. keepalived_can_stop() therefore accepts any keepalived while the unit is
 * active, and this function checks afterwards that the process has ended with the unit. */
bool keepalived_confirm_stop(const char *name, const struct conf *conf, FILE *err)
{
    const int64_t end_ms = clock_now_ms() + EXIT_MS;
    long pid;

    while ((pid = find_processes(conf).certain) != 0 && !keepalived_is_up(name)) {
        if (clock_now_ms() >= end_ms)
            return accept_outsider(pid, name, err);
        (void)poll(nullptr, 0, POLL_MS);
    }
    return true;
}

void keepalived_warn(const char *name, const struct conf *conf, FILE *err)
{
    const struct unit unit = unit_show(name);
    const struct processes all = find_processes(conf);

    ties_warn(&unit, err);
    unit_free(unit);
    if (all.balances && all.manager != 0)
        cli_error(err,
                  "warning: keepalived has a virtual_server, and balancing ends with the "
                  "migration.\nIf you need it, " BALANCING_WHEN "\n"
                  "  - " BALANCING_BACK_UP "\n"
                  "  - " BALANCING_REMOVE_SECTIONS "\n"
                  "  - " BALANCING_REMOVE_STOPS "\n"
                  "  - " BALANCING_START("%s"),
                  name);
}

/* --- starting --- */

/* Finds the program that the unit starts. Debian's init script outlives its package, and then
 * succeeds without doing anything. */
static bool find_program(const struct unit *unit, struct unit_word *ret)
{
    const char *path = strstr(unit_get(unit, "ExecStart"), "path=");

    if (unit_is_init_script(unit))
        return unit_read_setting(unit_get(unit, "SourcePath"), "DAEMON", ret);
    path = path != nullptr ? path + strlen("path=") : "";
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
    return path[0] == '/' && strpbrk(path, "$%`") == nullptr;
}

static bool unit_can_start(const char *name, const struct unit *unit, FILE *err)
{
    const char *id = unit_get(unit, "Id");
    struct unit_word path;
    struct stat status;

    if (unit_has(unit, "LoadState", "masked"))
        return CLI_FAIL(false, err, "%s is masked.\nRun 'systemctl unmask %s'.", id, name);
    if (unit_has(unit, "LoadState", "not-found"))
        return CLI_FAIL(false, err, "%s does not exist.\nInstall keepalived.", id);
    if (unit->properties != nullptr && !unit_has(unit, "LoadState", "loaded"))
        return CLI_FAIL(false, err, "systemd cannot load %s.\nSee 'systemctl status %s'.", id,
                        name);
    if (find_program(unit, &path) && is_plain_path(path.text) && access(path.text, X_OK) < 0)
        return CLI_FAIL(false, err, "%s does not exist.\nInstall keepalived.", path.text);
    if (find_needed_file(unit, &path) && is_plain_path(path.text) &&
        (stat(path.text, &status) < 0 || status.st_size == 0))
        return CLI_FAIL(false, err, "%s is missing or empty.\nRestore that file.", path.text);
    return true;
}

bool keepalived_can_start(const char *name, const struct conf *conf, FILE *err)
{
    const struct unit unit = unit_show(name);
    const struct processes all = find_processes(conf);
    bool ret = unit_can_start(name, &unit, err);

    if (ret && unit_is_up(&unit) && all.is_running && all.manager == 0)
        ret = CLI_FAIL(false, err,
                       "keepalived's configuration has none of the VIPs.\nRestore the "
                       "vrrp_instance sections in its file, but do not reload keepalived yet.");
    unit_free(unit);
    return ret;
}

/* An active unit without a keepalived process may still be starting a container. The unit of an
 * init script, however, stays active after keepalived has exited. */
bool keepalived_has_failed(const char *name, const struct conf *conf)
{
    const struct unit unit = unit_show(name);
    const struct processes all = find_processes(conf);
    const bool may_be_starting =
        !all.is_running && !unit_is_init_script(&unit) &&
        (unit.properties == nullptr || unit_has(&unit, "ActiveState", "active"));

    unit_free(unit);
    return all.manager == 0 && !may_be_starting;
}

/* `enable --now` neither starts an init script, nor makes a running load balancer read its restored
 * configuration. */
struct advice_text keepalived_start_command(const char *name, const struct conf *conf)
{
    const struct unit unit = unit_show(name);
    const bool is_plain = !unit_is_init_script(&unit) && !keepalived_balances(conf);

    unit_free(unit);
    return is_plain
               ? advice_format("systemctl enable --now %s", name)
               : advice_format("systemctl enable %s && systemctl reload-or-restart %s", name, name);
}

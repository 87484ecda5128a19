// SPDX-License-Identifier: MIT
#include "import/daemons.h"

#include "base/default_file.h"
#include "base/input.h"
#include "base/local_host.h"

#include "common/number.h"
#include "host/proc.h"
#include "servers/running.h"
#include "shared/unit.h"
#include "status/advice.h"
#include "text/buffer.h"
#include "text/textfile.h"

#include <getopt.h>
#include <linux/capability.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define TEXT_BYTES      8192
#define GENERATIONS_MAX 64
#define NO_USER         (-1)

/* --- units --- */

enum use {
    USE_IMPOSSIBLE,
    USE_POSSIBLE,
    USE_CURRENT
};

static enum use find_use(const char *systemctl, const char *name)
{
    const struct unit unit = unit_show_with(systemctl, name);
    enum use ret = USE_IMPOSSIBLE;

    if (unit_is_up(&unit) || unit_has(&unit, "UnitFileState", "enabled"))
        ret = USE_CURRENT;
    else if (unit_has(&unit, "LoadState", "loaded"))
        ret = USE_POSSIBLE;
    unit_free(unit);
    return ret;
}

const char *daemons_choose_unit(const char *systemctl)
{
    const enum use snap = find_use(systemctl, UNIT_KEEPALIVED_SNAP);

    return snap != USE_IMPOSSIBLE && snap > find_use(systemctl, UNIT_KEEPALIVED)
               ? UNIT_KEEPALIVED_SNAP
               : UNIT_KEEPALIVED;
}

/* Finds the service of the system in which the process runs. */
static bool find_service(long pid, struct unit_word *ret)
{
    char groups[4096];

    (void)textfile_read(running_path("", pid, "cgroup").text, 0, groups, sizeof(groups));
    char *end = strstr(groups, ".service\n");

    if (end == nullptr)
        end = strstr(groups, ".service/"); /* Podman puts a container in a group below its unit */
    if (end == nullptr || strstr(groups, "/user.slice/") != nullptr)
        return false;
    end[strlen(".service")] = '\0';
    const char *slash = strrchr(groups, '/');

    return slash != nullptr && snprintf(ret->text, sizeof(ret->text), "%s", slash + 1) > 0;
}

static bool is_in_dependent(long pid, const struct unit *unit)
{
    struct unit_word service;

    return find_service(pid, &service) &&
           (unit_has(unit, "ConsistsOf", service.text) || unit_has(unit, "BoundBy", service.text) ||
            unit_has(unit, "RequiredBy", service.text));
}

/* --- processes --- */

/* The program in keepalived's snap is named like keepalived-519. " (deleted)" follows the name
 * after an upgrade. */
static bool is_keepalived_program(const char *path)
{
    const char *name = basename(path);

    if (strncmp(name, DAEMONS_PROGRAM, strlen(DAEMONS_PROGRAM)) != 0)
        return false;
    const char *rest = name + strlen(DAEMONS_PROGRAM);
    const size_t version = rest[0] == '-' ? strspn(rest + 1, "0123456789.") : 0;

    rest += version > 0 ? 1 + version : 0;
    return rest[0] == '\0' || strcmp(rest, " (deleted)") == 0;
}

static int64_t find_user(long pid)
{
    return running_read_status("", pid, "\nUid:\t", 10);
}

static long find_parent(long pid)
{
    return (long)running_read_status("", pid, "\nPPid:\t", 10);
}

/* Goes by the program, because a script may have keepalived's name, and keepalived can rename its
 * processes. Only root may read that link, so other users go by the command line. */
static bool is_keepalived(long pid)
{
    char path[PATH_MAX] = "";

    if (readlink(running_path("", pid, "exe").text, path, sizeof(path) - 1) < 0)
        (void)textfile_read(running_path("", pid, "cmdline").text, 0, path, sizeof(path));
    return is_keepalived_program(path);
}

struct sighting {
    const char *root;
    long pid;
};

static bool note_sighting(void *arg, const char *number)
{
    struct sighting *lowest = arg;
    const char *root = lowest->root;
    const long pid = (long)number_leading(number, 10);
    char path[PATH_MAX] = "";

    if ((is_keepalived_program(running_read_name(root, pid).text) ||
         (readlink(running_path(root, pid, "exe").text, path, sizeof(path) - 1) > 0 &&
          is_keepalived_program(path))) &&
        running_lives_here(root, pid) && (lowest->pid == 0 || pid < lowest->pid))
        lowest->pid = pid;
    return true;
}

long daemons_find_any(const char *root)
{
    struct sighting lowest = {.root = root};
    char path[PATH_MAX];

    (void)snprintf(path, sizeof(path), "%s/proc", root);
    (void)proc_walk(path, note_sighting, &lowest);
    return lowest.pid;
}

/* A capability counts only in this user namespace, because any user can create another. */
static bool may_add_addresses(long pid)
{
    const char *ours = "/proc/self/ns/user";
    const int64_t capabilities = running_read_status("", pid, "\nCapEff:\t", 16);

    return capabilities > 0 && (capabilities >> CAP_NET_ADMIN & 1) != 0 &&
           include_is_same(running_path("", pid, "ns/user").text, &ours, 1);
}

static bool is_in_group(long pid, const char *group)
{
    char groups[TEXT_BYTES];
    char wanted[PATH_MAX];

    (void)textfile_read(running_path("", pid, "cgroup").text, 0, groups, sizeof(groups));
    (void)snprintf(wanted, sizeof(wanted), ":%s", group);
    const char *found = strstr(groups, wanted);

    return group[0] != '\0' && found != nullptr && strchr("/\n", found[strlen(wanted)]) != nullptr;
}

/* A keepalived with its own network and its own files belongs to a guest of this host. */
static int find_rank(const struct daemon *daemon)
{
    if (daemon->is_in_unit)
        return 3;
    if (daemon->shares_network)
        return 2;
    return daemons_has_file(&daemon->options, daemon->options.file) ? 1 : 0;
}

struct search {
    daemons_visitor *visit;
    void *arg;
    bool has_unit; /* systemd is asked only once a keepalived has been found */
    struct unit unit;
};

/* An init script's unit has no main process, and a caller in another cgroup namespace does not
 * recognise the control group. So the unit's keepalived is found in both ways. */
static bool visit_if_daemon(void *arg, const char *number)
{
    struct search *search = arg;
    const long pid = (long)number_leading(number, 10);

    if (!is_keepalived(pid))
        return true;
    if (!search->has_unit)
        search->unit = unit_show(daemons_choose_unit("systemctl"));
    search->has_unit = true;
    const long main_pid = (long)number_leading(unit_get(&search->unit, "MainPID"), 10);
    const int64_t user = find_user(pid);
    struct daemon daemon = {.pid = pid,
                            .is_in_unit = pid == main_pid ||
                                          is_in_group(pid, unit_get(&search->unit, "ControlGroup")),
                            .shares_network = running_shares_network("", pid)};
    long ancestor = pid;

    for (int i = 0; i < GENERATIONS_MAX && (ancestor = find_parent(ancestor)) > 0; i++) {
        if (is_keepalived(ancestor))
            return true;
        daemon.is_in_unit |= ancestor == main_pid;
    }
    const bool is_trusted = user == 0 || (daemon.is_in_unit && user == find_user(main_pid));

    if (user == NO_USER || !(is_trusted || may_add_addresses(pid)))
        return true;
    daemon.is_tied = daemon.is_in_unit || is_in_dependent(pid, &search->unit);
    daemons_read_options("", pid, &daemon.options);
    daemon.rank = is_trusted && daemon.options.runs_vrrp ? find_rank(&daemon) : 0;
    search->visit(search->arg, &daemon);
    return true;
}

void daemons_visit(daemons_visitor *visit, void *arg)
{
    struct search search = {.visit = visit, .arg = arg};

    (void)proc_walk("/proc", visit_if_daemon, &search);
    unit_free(search.unit);
}

/* --- choosing --- */

/* The keepalived of the highest rank, among all or among those that read `path`. */
struct choice {
    const char *path;
    bool may_guess;
    struct daemon *best;
    bool is_ambiguous;
};

/* keepalived leaves its directory when it becomes a daemon, so a relative path leads nowhere. */
static bool reads(const struct choice *choice, const struct daemon_options *options)
{
    return daemons_has_file(options, choice->path) ||
           (choice->may_guess && options->is_relative && access(options->file, F_OK) < 0 &&
            strcmp(basename(options->file), basename(choice->path)) == 0);
}

static void consider(void *arg, const struct daemon *daemon)
{
    struct choice *choice = arg;

    if (daemon->rank == 0 || daemon->rank < choice->best->rank ||
        (choice->path != nullptr && !reads(choice, &daemon->options)))
        return;
    if (daemon->rank == choice->best->rank) {
        choice->is_ambiguous |=
            choice->path == nullptr || strcmp(daemon->options.id, choice->best->options.id) != 0;
        return;
    }
    *choice->best = *daemon;
    choice->is_ambiguous = false;
}

bool daemons_find_reader(const char *path, bool may_guess, struct daemon *ret)
{
    struct choice choice = {.path = path, .may_guess = may_guess, .best = ret};

    *ret = (struct daemon){};
    daemons_read_options("", 0, &ret->options);
    daemons_visit(consider, &choice);
    return !choice.is_ambiguous;
}

static bool can_find_file(const struct daemon_options *options)
{
    char seen[2 * PATH_MAX];

    (void)snprintf(seen, sizeof(seen), "%s%s", options->root, options->file);
    return access(seen, F_OK) == 0;
}

bool daemons_find_own(struct daemon *ret, struct daemons_text *ret_doubt)
{
    const struct daemon_options *options = &ret->options;
    char *doubt = ret_doubt->text;
    constexpr size_t size = sizeof(ret_doubt->text);
    char usual[PATH_MAX];

    doubt[0] = '\0';
    default_file_find("", nullptr, usual);
    if (!daemons_find_reader(nullptr, false, ret))
        (void)buffer_append(doubt, size, "several keepalived daemons are running");
    else if (ret->pid != 0 && !can_find_file(options))
        (void)buffer_append(doubt, size, "keepalived (pid %ld) was started with %s", ret->pid,
                            options->is_relative ? "a relative path to its configuration"
                                                 : "a file that cannot be found");
    else if (ret->pid != 0 && !ret->is_in_unit && !daemons_has_file(options, usual) &&
             default_file_has_content(usual))
        (void)buffer_append(doubt, size,
                            "keepalived (pid %ld) runs outside keepalived.service and reads %s, "
                            "but %s exists too",
                            ret->pid, options->file, usual);
    return doubt[0] == '\0';
}

/* --- stopping --- */

static void note_tied(void *arg, const struct daemon *daemon)
{
    *(bool *)arg |= daemon->is_tied && daemon->shares_network;
}

/* A running unit without a keepalived of its own may have started this one in a container, whose
 * processes belong to another unit. Only the stop can tell. */
bool daemons_outlives_unit(const struct daemon *daemon)
{
    const struct unit unit = unit_show(daemons_choose_unit("systemctl"));
    const bool is_up = unit_is_up(&unit);
    bool has_own = false;

    unit_free(unit);
    if (is_up && !daemon->is_tied)
        daemons_visit(note_tied, &has_own);
    return !is_up || has_own;
}

/* Returns true if the service exists for this process. cron, monit or rc.local may have started
 * keepalived too, and they must go on. */
static bool is_main_process(const struct unit *service, long pid)
{
    return number_leading(unit_get(service, "MainPID"), 10) == pid ||
           strstr(unit_get(service, "ExecStart"), "keepalived") != nullptr;
}

/* `disable` has no effect on a generated unit, and `--now` has none on an init script. */
static struct advice_text advise_disabling(const struct unit *service)
{
    const struct advice_text name = advice_quote_unit(unit_get(service, "Id"));
    const char *source = unit_find_source(service);

    if (source != nullptr)
        return advice_format("Remove the [Install] section from %s, and run 'systemctl "
                             "daemon-reload && systemctl stop %s'",
                             source, name.text);
    if (unit_is_init_script(service))
        return advice_format("Run 'systemctl disable %s && systemctl stop %s'", name.text,
                             name.text);
    return advice_format("Run 'systemctl disable --now %s'", name.text);
}

struct daemons_text daemons_advise_stopping(long pid)
{
    struct unit_word name;
    const struct unit service = find_service(pid, &name) ? unit_show(name.text) : (struct unit){};
    const struct advice_text advice =
        unit_is_up(&service) && is_main_process(&service, pid)
            ? advise_disabling(&service)
            : advice_format("Remove what starts keepalived (rc.local, cron, monit or a container), "
                            "and run 'kill %ld'",
                            pid);
    struct daemons_text ret;

    (void)snprintf(ret.text, sizeof(ret.text), "%s", advice.text);
    unit_free(service);
    return ret;
}

/* --- command lines --- */

/* Lists every short option of keepalived that takes a value. Of the long ones, those that matter
 * are enough: an abbreviation that keepalived has accepted is unambiguous among fewer too. */
static void parse_options(int count, char **words, struct daemon_options *ret)
{
    static const char letters[] = "-:CPVA:S:b:c:f:i:p:r:s:u:M::g::t::";
    static const struct option names[] = {{"use-file", required_argument, nullptr, 'f'},
                                          {"config-id", required_argument, nullptr, 'i'},
                                          {"vrrp", no_argument, nullptr, 'P'},
                                          {"check", no_argument, nullptr, 'C'},
                                          {"dont-release-vrrp", no_argument, nullptr, 'V'},
                                          {}};
    bool has_vrrp = false;
    bool has_check = false;
    int letter;

    optind = 0; /* starts a new scan */
    while (count > 0 && (letter = getopt_long(count, words, letters, names, nullptr)) != -1) {
        if (letter == 'f')
            (void)snprintf(ret->file, sizeof(ret->file), "%s", optarg);
        if (letter == 'i')
            (void)snprintf(ret->id, sizeof(ret->id), "%s", optarg);
        has_vrrp |= letter == 'P';
        has_check |= letter == 'C';
        ret->keeps_addresses |= letter == 'V';
    }
    ret->runs_vrrp = has_vrrp || !has_check;
}

/* Only the owner of a process may follow its links. Other users go by the name that it was started
 * with. */
void daemons_read_options(const char *root, long pid, struct daemon_options *ret)
{
    struct arena arena = {};
    struct command_line line;
    char directory[PATH_MAX] = "";

    running_read_command_line(root, pid, &line);
    const struct proc_path link = running_path(root, pid, "exe");
    const char *program =
        line.text[0] == '/' ? arena_format(&arena, "%s%s", root, line.text) : nullptr;

    *ret = (struct daemon_options){};
    (void)snprintf(ret->root, sizeof(ret->root), "%s", running_find_root(root, pid).text);
    (void)snprintf(ret->id, sizeof(ret->id), "%s", local_name(&arena));
    parse_options(line.count, line.words, ret);
    if (ret->file[0] == '\0')
        default_file_find(ret->root, access(link.text, R_OK) == 0 ? link.text : program, ret->file);
    ret->is_relative = ret->file[0] != '/';
    if (ret->is_relative) {
        const bool has_directory =
            readlink(running_path(root, pid, "cwd").text, directory, sizeof(directory) - 1) > 1;

        (void)snprintf(ret->file, sizeof(ret->file), "%s",
                       arena_format(&arena, "%s/%s", has_directory ? directory : "", ret->file));
    }
    arena_clear(&arena);
}

bool daemons_has_file(const struct daemon_options *options, const char *path)
{
    char seen[2 * PATH_MAX];

    (void)snprintf(seen, sizeof(seen), "%s%s", options->root, options->file);
    return include_is_same(seen, &path, 1);
}

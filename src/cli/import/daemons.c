// SPDX-License-Identifier: MIT
#include "import/daemons.h"

#include "base/default_file.h"
#include "base/input.h"
#include "base/local_host.h"

#include "common/number.h"
#include "host/proc.h"
#include "servers/running.h"
#include "shared/unit.h"
#include "text/textfile.h"

#include <getopt.h>
#include <linux/capability.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define TEXT_BYTES      8192
#define GENERATIONS_MAX 64
#define NO_USER         (-1)

/* --- processes --- */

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
    return running_is_keepalived_program(path);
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
        search->unit = unit_show(unit_choose_keepalived("systemctl"));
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

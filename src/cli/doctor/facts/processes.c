// SPDX-License-Identifier: MIT
#include "facts/processes.h"

#include "common/number.h"
#include "facts/files.h"
#include "host/proc.h"
#include "host/vrrp_daemon.h"
#include "import/daemons.h"
#include "servers/running.h"

#include <dirent.h>
#include <getopt.h>
#include <linux/capability.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define LINK_BYTES 64

/* Lists the options of vipgossipd that take a value. */
static bool find_argument(const struct doctor *doctor, long pid, char *path, size_t size)
{
    static const struct option names[] = {
        {"config", required_argument, nullptr, 'c'}, {"node", required_argument, nullptr, 'n'}, {}};
    struct command_line line;
    const char *value = "";
    int letter;

    running_read_command_line(doctor->root, pid, &line);
    optind = 0; /* starts a new scan */
    while (line.count > 0 &&
           (letter = getopt_long(line.count, line.words, "-:c:n:", names, nullptr)) != -1)
        value = letter == 'c' ? optarg : value;
    if (value[0] != '/' || strlen(value) >= size)
        return false;
    (void)snprintf(path, size, "%s", value);
    return true;
}

bool doctor_find_file(const struct doctor *doctor, long pid, char *path, size_t size)
{
    const long parent = (long)running_read_status(doctor->root, pid, "\nPPid:\t", 10);

    return find_argument(doctor, pid, path, size) ||
           (parent > 0 && find_argument(doctor, parent, path, size));
}

struct search {
    const struct doctor *doctor;
    unsigned long inode;
    long pid; /* the lowest matching pid, as a daemon starts before its children */
    const char *found;
};

static void note_lowest(void *arg, long pid, const char *name)
{
    struct search *search = arg;

    if (search->pid == 0 || pid < search->pid) {
        search->pid = pid;
        search->found = name;
    }
}

static struct search find_named(const struct doctor *doctor, const char *const *names)
{
    struct search search = {};

    running_each_process(doctor->root, names, note_lowest, &search);
    for (const char *const *name = names; *name != nullptr; name++) {
        /* keepalived also runs under other names. */
        const long pid = strcmp(*name, DAEMONS_PROGRAM) == 0 ? daemons_find_any(doctor->root) : 0;

        if (pid != 0)
            note_lowest(&search, pid, *name);
    }
    return search;
}

long doctor_find_process(const struct doctor *doctor, const char *name)
{
    return find_named(doctor, (const char *const[]){name, nullptr}).pid;
}

const char *doctor_find_other_daemon(const struct doctor *doctor, long *ret_pid)
{
    static const char *const names[] = {"keepalived", "ucarp",      "vrrpd",    "uvrrpd",
                                        "carpd",      "pacemakerd", "kube-vip", "vip-manager",
                                        "wackamole",  "ctdbd",      nullptr};
    const struct search search = find_named(doctor, names);

    *ret_pid = search.pid;
    if (search.found == nullptr && doctor->status->container &&
        vrrp_daemon_is_running(doctor->root) > 0)
        return "keepalived";
    return search.found;
}

int doctor_find_descriptor(const struct doctor *doctor, long pid, unsigned long inode)
{
    DIR *listing = opendir(running_path(doctor->root, pid, "fd").text);
    char wanted[LINK_BYTES];
    const struct dirent *entry;
    int found = -1;

    if (listing == nullptr)
        return -1;
    (void)snprintf(wanted, sizeof(wanted), "socket:[%lu]", inode);
    while (found < 0 && (entry = readdir(listing)) != nullptr) {
        char text[LINK_BYTES] = "";

        /* NOLINTNEXTLINE(clang-analyzer-unix.StdCLibraryFunctions): dirfd() cannot fail here */
        if (readlinkat(dirfd(listing), entry->d_name, text, sizeof(text) - 1) > 0 &&
            strcmp(text, wanted) == 0)
            found = (int)number_leading(entry->d_name, 10);
    }
    (void)closedir(listing);
    return found;
}

static bool note_owner(void *arg, const char *number)
{
    struct search *search = arg;
    const long pid = (long)number_leading(number, 10);

    if (doctor_find_descriptor(search->doctor, pid, search->inode) >= 0)
        search->pid = pid;
    return search->pid == 0;
}

long doctor_find_socket(const struct doctor *doctor, unsigned long inode, char name[static 16])
{
    struct search search = {.doctor = doctor, .inode = inode};

    (void)proc_walk(doctor_locate(doctor, "/proc").text, note_owner, &search);
    name[0] = '\0';
    if (search.pid != 0)
        (void)doctor_read(doctor, name, 16, "/proc/%ld/comm", search.pid);
    return search.pid;
}

uint64_t doctor_read_capabilities(const struct doctor *doctor, const char *set)
{
    char text[DOCTOR_FILE_MAX];

    (void)doctor_read(doctor, text, sizeof(text), "/proc/self/status");
    const char *at = strstr(text, set);
    return at == nullptr ? 0 : (uint64_t)number_leading(at + strlen(set) + 1, 16);
}

bool doctor_has_net_admin(const struct doctor *doctor)
{
    return (doctor_read_capabilities(doctor, "CapEff:") & (UINT64_C(1) << CAP_NET_ADMIN)) != 0;
}

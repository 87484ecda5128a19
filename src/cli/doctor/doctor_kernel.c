// SPDX-License-Identifier: MIT
/* Checks the kernel's features, and the daemon's capabilities and resource limits. */
#include "doctor.h"

#include "common/number.h"

#include <linux/capability.h>
#include <linux/landlock.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#define BIT_ADMIN (UINT64_C(1) << CAP_NET_ADMIN)
#define BIT_RAW   (UINT64_C(1) << CAP_NET_RAW)
#define BIT_LOCK  (UINT64_C(1) << CAP_IPC_LOCK)
#define BIT_NICE  (UINT64_C(1) << CAP_SYS_NICE)

/* An upper bound on the memory that the engine locks for its keys, mainly one per peer. */
#define LOCKED_BYTES (128UL * 1024UL)
#define RTPRIO_MIN   3 /* the highest priority that the daemon uses */

/* Reads a capability set of this process ("CapEff", "CapBnd"); returns 0 on failure. */
static uint64_t read_capabilities(const struct doctor *doctor, const char *set)
{
    char text[DOCTOR_FILE_MAX];

    if (!doctor_read(doctor, text, sizeof(text), "/proc/self/status"))
        return 0;
    const char *at = strstr(text, set);
    return at == NULL ? 0 : (uint64_t)number_leading(at + strlen(set) + 1, 16);
}

bool doctor_has_net_admin(const struct doctor *doctor)
{
    return (read_capabilities(doctor, "CapEff:") & BIT_ADMIN) != 0;
}

static const char *missing_capabilities(uint64_t set)
{
    if ((set & (BIT_ADMIN | BIT_RAW)) == 0)
        return "CAP_NET_ADMIN and CAP_NET_RAW";
    if ((set & BIT_ADMIN) == 0)
        return "CAP_NET_ADMIN";
    return (set & BIT_RAW) == 0 ? "CAP_NET_RAW" : NULL;
}

static bool unit_grants_capabilities(const struct doctor *doctor)
{
    char unit[DOCTOR_FILE_MAX];
    char value[256];

    if (!doctor_read_unit(doctor, unit, sizeof(unit)))
        return false;
    doctor_find_value(unit, "AmbientCapabilities", value, sizeof(value));
    return strstr(value, "CAP_NET_ADMIN") != NULL && strstr(value, "CAP_NET_RAW") != NULL;
}

void doctor_capabilities(const struct doctor *doctor, struct doctor_line *line)
{
    const uint64_t bounds = read_capabilities(doctor, "CapBnd:");
    const uint64_t own = read_capabilities(doctor, "CapEff:");

    if (doctor_is_witness(doctor)) {
        doctor_say(line, DOCTOR_OK, "a witness needs no capabilities");
    } else if (doctor->status->is_known) {
        doctor_say(line, DOCTOR_OK,
                   "vipgossipd is running, so it has CAP_NET_ADMIN and CAP_NET_RAW");
    } else if (bounds == 0) {
        doctor_say(line, DOCTOR_SKIP, "cannot read /proc/self/status");
    } else if (missing_capabilities(bounds) != NULL) {
        doctor_say(line, DOCTOR_FAIL, "the capability bounding set lacks %s",
                   missing_capabilities(bounds));
        doctor_remedy(line, "Start the container with '--cap-add NET_ADMIN --cap-add NET_RAW' "
                            "(cap_add in a compose file)");
    } else if (missing_capabilities(own) == NULL) {
        doctor_say(line, DOCTOR_OK, "CAP_NET_ADMIN and CAP_NET_RAW are available");
    } else if (unit_grants_capabilities(doctor)) {
        doctor_say(line, DOCTOR_OK, "vipgossipd.service grants CAP_NET_ADMIN and CAP_NET_RAW");
    } else {
        doctor_say(line, DOCTOR_WARN, "this user lacks %s, which vipgossipd needs",
                   missing_capabilities(own));
        doctor_remedy(line, "%s",
                      doctor->status->container
                          ? "Run the container as root, without --user"
                          : "Start vipgossipd as root, or from its systemd unit");
    }
}

/* Advises the setting that raises a limit, under systemd or in a container. */
static void advise_limit(const struct doctor *doctor, const char *in_unit, const char *in_container,
                         struct doctor_line *line)
{
    if (doctor->status->container)
        doctor_remedy(line, "Recreate the container with '%s'", in_container);
    else
        doctor_remedy(line, "Set %s with 'systemctl edit vipgossipd', then %s", in_unit,
                      doctor_advise_restart(doctor).text);
}

/* Counts one socket per node address, plus a margin for control clients and files. */
static unsigned long needed_files(const struct conf *conf)
{
    unsigned long count = 64;

    for (unsigned i = 0; i < conf->node_count; i++)
        count += conf->nodes[i].address_count;
    return count;
}

/* Checks the engine's limit on open files, from its line "Max open files 1024 524288 files". */
static void check_file_limit(const struct doctor *doctor, struct doctor_line *line)
{
    static const char key[] = "Max open files";
    const unsigned long needed = needed_files(&doctor->conf);
    const long pid = doctor_find_process(doctor, "vipgossip-engin"); /* comm is cut to 15 bytes */
    char text[DOCTOR_FILE_MAX];

    if (pid == 0 || !doctor_read(doctor, text, sizeof(text), "/proc/%ld/limits", pid))
        return;
    const char *found = strstr(text, key);
    const unsigned long limit =
        found != NULL ? (unsigned long)number_leading(found + sizeof(key) - 1, 10) : needed;
    if (limit >= needed || limit == 0)
        return;
    doctor_say(line, DOCTOR_WARN, "vipgossipd may open %lu files, but needs up to %lu", limit,
               needed);
    advise_limit(doctor, "LimitNOFILE=1024", "--ulimit nofile=1024", line);
}

void doctor_limits(const struct doctor *doctor, struct doctor_line *line)
{
    const uint64_t own = read_capabilities(doctor, "CapEff:");
    struct rlimit locked;
    struct rlimit rt;

    check_file_limit(doctor, line);
    if (doctor->lacks_root && !doctor->status->container) {
        doctor_say(line, DOCTOR_SKIP, "this user's limits are not those of vipgossipd");
        return;
    }
    if (getrlimit(RLIMIT_MEMLOCK, &locked) < 0 || getrlimit(RLIMIT_RTPRIO, &rt) < 0)
        return;
    if ((own & BIT_LOCK) == 0 && locked.rlim_cur < LOCKED_BYTES) {
        doctor_say(line, DOCTOR_WARN,
                   "only %lu KiB of memory can be locked, so keys could be swapped out",
                   (unsigned long)locked.rlim_cur / 1024);
        advise_limit(doctor, "LimitMEMLOCK=1M", "--ulimit memlock=1048576", line);
    }
    if (doctor->conf.realtime && (own & BIT_NICE) == 0 && rt.rlim_cur < RTPRIO_MIN) {
        doctor_say(line, DOCTOR_WARN, "realtime is on, but real-time priority is not permitted");
        advise_limit(doctor, "LimitRTPRIO=10, RestrictRealtime=no and SystemCallFilter=@resources",
                     "--cap-add SYS_NICE", line);
    }
    doctor_say(line, DOCTOR_OK, "keys can be locked in memory%s",
               doctor->conf.realtime ? ", and real-time priority is permitted" : "");
}

static bool has_landlock(void)
{
    return syscall(SYS_landlock_create_ruleset, NULL, 0, LANDLOCK_CREATE_RULESET_VERSION) > 0;
}

void doctor_kernel(const struct doctor *doctor, struct doctor_line *line)
{
    char release[128];

    if (!doctor_read(doctor, release, sizeof(release), "/proc/sys/kernel/osrelease")) {
        doctor_say(line, DOCTOR_SKIP, "cannot read /proc/sys/kernel/osrelease");
        return;
    }
    if (!kernel_release_has_mark(release)) {
        doctor_say(line, DOCTOR_WARN,
                   "Linux %s cannot mark addresses, so with kernel_lease off a killed vipgossipd's "
                   "VIP is not cleaned up",
                   release);
        doctor_remedy(line, "Keep kernel_lease on, or upgrade to Linux 5.18 or later");
    }
    if (!has_landlock()) {
        doctor_say(line, DOCTOR_WARN,
                   "Landlock is unavailable, so vipgossipd's file access is not sandboxed");
        doctor_remedy(line, "Add landlock to lsm= on the kernel command line");
    }
    if (!doctor_exists(doctor, "/proc/sys/kernel/seccomp/actions_avail")) {
        doctor_say(line, DOCTOR_WARN,
                   "seccomp is unavailable, so vipgossipd's system calls are not filtered");
        doctor_remedy(line, "Use a kernel with CONFIG_SECCOMP_FILTER");
    }
    doctor_say(line, DOCTOR_OK, "Linux %s can mark addresses, and has Landlock and seccomp",
               release);
}

void doctor_conntrack(const struct doctor *doctor, struct doctor_line *line)
{
    const long count = doctor_read_number(doctor, "/proc/sys/net/netfilter/nf_conntrack_count");
    const long max = doctor_read_number(doctor, "/proc/sys/net/netfilter/nf_conntrack_max");

    if (count < 0 || max <= 0) {
        doctor_say(line, DOCTOR_OK, "connection tracking is not in use");
    } else if (count >= max / 10 * 9) {
        doctor_say(line, DOCTOR_FAIL,
                   "the conntrack table is almost full (%ld of %ld); a full table drops heartbeats",
                   count, max);
        doctor_remedy(line, "Run 'sysctl -w net.netfilter.nf_conntrack_max=%ld'", max * 2);
    } else {
        doctor_say(line, DOCTOR_OK, "%ld of %ld connections are tracked", count, max);
    }
}

// SPDX-License-Identifier: MIT
#include "checks/privileges.h"

#include "common/number.h"
#include "facts/cluster.h"
#include "facts/files.h"
#include "facts/processes.h"
#include "facts/systemd.h"
#include "findings/remedy.h"

#include <linux/capability.h>
#include <string.h>
#include <sys/resource.h>

#define BIT_ADMIN (UINT64_C(1) << CAP_NET_ADMIN)
#define BIT_RAW   (UINT64_C(1) << CAP_NET_RAW)
#define BIT_LOCK  (UINT64_C(1) << CAP_IPC_LOCK)
#define BIT_NICE  (UINT64_C(1) << CAP_SYS_NICE)

/* An upper bound on the memory that the engine locks for its keys, mainly one per peer. */
#define KEYS_BYTES (128UL * 1024UL)
/* Limits on locked memory: Linux's default since 5.16, and that of vipgossipd.service. */
#define MEMLOCK_USUAL_BYTES (8UL * 1024UL * 1024UL)
#define MEMLOCK_AMPLE_BYTES (32UL * 1024UL * 1024UL)
#define MEMLOCK_IN_UNIT     "LimitMEMLOCK=32M"

#define RTPRIO_MIN 3 /* the highest priority that the daemon uses */

static const char *missing_capabilities(uint64_t set)
{
    if ((set & (BIT_ADMIN | BIT_RAW)) == 0)
        return "CAP_NET_ADMIN and CAP_NET_RAW";
    if ((set & BIT_ADMIN) == 0)
        return "CAP_NET_ADMIN";
    return (set & BIT_RAW) == 0 ? "CAP_NET_RAW" : nullptr;
}

static bool unit_grants_capabilities(const struct doctor *doctor)
{
    char unit[DOCTOR_FILE_MAX];
    char value[256];

    return doctor_read_unit(doctor, unit, sizeof(unit)) &&
           doctor_find_value(unit, "AmbientCapabilities", value, sizeof(value)) &&
           strstr(value, "CAP_NET_ADMIN") != nullptr && strstr(value, "CAP_NET_RAW") != nullptr;
}

void doctor_capabilities(const struct doctor *doctor, struct doctor_line *line)
{
    const uint64_t bounds = doctor_read_capabilities(doctor, "CapBnd:");
    const uint64_t own = doctor_read_capabilities(doctor, "CapEff:");

    if (doctor_is_witness(doctor)) {
        doctor_say(line, DOCTOR_OK, "a witness needs no capabilities");
    } else if (doctor->status->is_known) {
        doctor_say(line, DOCTOR_OK,
                   "vipgossipd is running, so it has CAP_NET_ADMIN and CAP_NET_RAW");
    } else if (bounds == 0) {
        doctor_say(line, DOCTOR_SKIP, "cannot read /proc/self/status");
    } else if (missing_capabilities(bounds) != nullptr) {
        doctor_say(line, DOCTOR_FAIL, "the capability bounding set lacks %s",
                   missing_capabilities(bounds));
        doctor_remedy(line, "Start the container with '--cap-add NET_ADMIN --cap-add NET_RAW' "
                            "(cap_add in a compose file)");
    } else if (missing_capabilities(own) == nullptr) {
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

/* Advises the setting that raises a limit. */
static void advise_limit(const struct doctor *doctor, const char *in_unit, const char *in_container,
                         struct doctor_line *line)
{
    if (doctor->status->container)
        doctor_remedy(line, "Recreate the container with '%s'", in_container);
    else if (doctor->status->lacks_units)
        doctor_remedy(line,
                      "Set %s, or the same limit with ulimit, where vipgossipd is started; then %s",
                      in_unit, doctor_advise_restart(doctor).text);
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

/* Reads a soft limit of the engine, from a line such as "Max open files 1024 524288 files". Returns
 * 0 if it is unknown or unlimited. */
static unsigned long read_engine_limit(const struct doctor *doctor, const char *key)
{
    const long pid = doctor_find_process(doctor, "vipgossip-engin"); /* comm is cut to 15 bytes */
    char text[DOCTOR_FILE_MAX];

    if (pid == 0 || !doctor_read(doctor, text, sizeof(text), "/proc/%ld/limits", pid))
        return 0;
    const char *found = strstr(text, key);
    return found != nullptr ? (unsigned long)number_leading(found + strlen(key), 10) : 0;
}

static void check_file_limit(const struct doctor *doctor, struct doctor_line *line)
{
    const unsigned long needed = needed_files(&doctor->conf);
    const unsigned long limit = read_engine_limit(doctor, "Max open files");

    if (limit >= needed || limit == 0)
        return;
    doctor_say(line, DOCTOR_WARN, "vipgossipd may open %lu files, but needs up to %lu", limit,
               needed);
    advise_limit(doctor, "LimitNOFILE=1024", "--ulimit nofile=1024", line);
}

/* Only the initial user namespace maps all user ids. */
static bool is_in_user_namespace(const struct doctor *doctor)
{
    char map[DOCTOR_FILE_MAX];

    return doctor_read(doctor, map, sizeof(map), "/proc/self/uid_map") &&
           strstr(map, " 4294967295") == nullptr;
}

/* Advises raising the limit on locked memory. A container fails to start if it requests more than
 * Docker may grant, so the larger value is advised only if the usual one has proved too low. In a
 * user namespace, only the host can raise the limit. */
static void advise_memory_limit(const struct doctor *doctor, struct doctor_line *line)
{
    const unsigned long bytes = read_engine_limit(doctor, "Max locked memory") < MEMLOCK_USUAL_BYTES
                                    ? MEMLOCK_USUAL_BYTES
                                    : MEMLOCK_AMPLE_BYTES;

    if (is_in_user_namespace(doctor))
        doctor_remedy(line,
                      "Raise the limit on the host of this unprivileged container, and "
                      "restart the container (Proxmox: 'lxc.prlimit.memlock: %lu' in "
                      "/etc/pve/lxc/ID.conf; a service: " MEMLOCK_IN_UNIT ")",
                      MEMLOCK_AMPLE_BYTES);
    else if (doctor->status->container)
        doctor_remedy(line,
                      "Recreate the container with '--ulimit memlock=%lu'; in a Compose or "
                      "stack file, give the service 'ulimits: {memlock: %lu}'",
                      bytes, bytes);
    else if (!doctor->status->lacks_units)
        doctor_remedy(line, "Set " MEMLOCK_IN_UNIT " with 'systemctl edit vipgossipd', then %s",
                      doctor_advise_restart(doctor).text);
    else
        doctor_remedy(
            line, "Start vipgossipd after 'ulimit -l %lu', or from a unit with " MEMLOCK_IN_UNIT,
            bytes / 1024);
}

/* Reports what the daemon has found. Its limit may differ from that of this process. */
static void check_daemon_memory(const struct doctor *doctor, struct doctor_line *line)
{
    if (doctor->status->memory_locked == TRUTH_YES) {
        doctor_say(line, DOCTOR_OK, "vipgossipd and its keys are locked in memory");
    } else if (doctor->status->memory_locked == TRUTH_NO) {
        doctor_say(line, DOCTOR_WARN,
                   "vipgossipd cannot lock its memory, so a VIP may move when this host runs "
                   "short of memory");
        advise_memory_limit(doctor, line);
    }
}

static void check_own_memory_limit(const struct doctor *doctor, struct doctor_line *line)
{
    struct rlimit locked;

    if (getrlimit(RLIMIT_MEMLOCK, &locked) < 0)
        return;
    if ((doctor_read_capabilities(doctor, "CapEff:") & BIT_LOCK) != 0 ||
        locked.rlim_cur >= KEYS_BYTES) {
        doctor_say(line, DOCTOR_OK, "keys can be locked in memory");
        return;
    }
    doctor_say(line, DOCTOR_WARN,
               "only %lu KiB of memory can be locked, so keys could be swapped out",
               (unsigned long)locked.rlim_cur / 1024);
    advise_memory_limit(doctor, line);
}

static void check_realtime(const struct doctor *doctor, struct doctor_line *line)
{
    struct rlimit rt;

    if (!doctor->conf.realtime || getrlimit(RLIMIT_RTPRIO, &rt) < 0)
        return;
    if ((doctor_read_capabilities(doctor, "CapEff:") & BIT_NICE) != 0 ||
        rt.rlim_cur >= RTPRIO_MIN) {
        doctor_say(line, DOCTOR_OK, "real-time priority is permitted");
        return;
    }
    doctor_say(line, DOCTOR_WARN, "realtime is on, but real-time priority is not permitted");
    advise_limit(doctor, "LimitRTPRIO=10, RestrictRealtime=no and SystemCallFilter=@resources",
                 "--cap-add SYS_NICE", line);
}

void doctor_limits(const struct doctor *doctor, struct doctor_line *line)
{
    check_file_limit(doctor, line);
    check_daemon_memory(doctor, line);
    if (doctor->lacks_root && !doctor->status->container) {
        doctor_say(line, DOCTOR_SKIP, "this user's limits are not those of vipgossipd");
        return;
    }
    if (doctor->status->memory_locked == TRUTH_UNKNOWN)
        check_own_memory_limit(doctor, line);
    check_realtime(doctor, line);
}

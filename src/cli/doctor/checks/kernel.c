// SPDX-License-Identifier: MIT
#include "checks/kernel.h"

#include "facts/files.h"
#include "facts/keepalived.h"
#include "facts/processes.h"
#include "facts/traffic.h"

#include <linux/landlock.h>
#include <sys/syscall.h>
#include <unistd.h>

static bool has_landlock(void)
{
    return syscall(SYS_landlock_create_ruleset, nullptr, 0, LANDLOCK_CREATE_RULESET_VERSION) > 0;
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
                   "the conntrack table is almost full (%ld of %ld); a full table drops "
                   "new connections, even while heartbeats still pass",
                   count, max);
        doctor_remedy(line, "Run 'sysctl -w net.netfilter.nf_conntrack_max=%ld'", max * 2);
    } else {
        doctor_say(line, DOCTOR_OK, "%ld of %ld connections are tracked", count, max);
    }
}

void doctor_ip_vs(const struct doctor *doctor, struct doctor_line *line)
{
    const bool loaded =
        doctor_exists(doctor, "/sys/module/ip_vs") || doctor_exists(doctor, "/proc/net/ip_vs");
    const struct conf_vip *vip = nullptr;

    for (unsigned i = 0; i < doctor->conf.vip_count && vip == nullptr; i++)
        if (doctor_has_ipvs_service(doctor, &doctor->conf.vips[i]))
            vip = &doctor->conf.vips[i];
    if (vip != nullptr && doctor_find_process(doctor, "keepalived") != 0 &&
        doctor_keepalived_only_balances(doctor)) {
        doctor_say(line, DOCTOR_OK, "keepalived balances the load of VIP %s", vip->name);
    } else if (vip != nullptr) {
        doctor_say(line, DOCTOR_WARN, "VIP %s has an IPVS service, which vipgossip does not manage",
                   vip->name);
        doctor_remedy(line, "If it is left over from keepalived, list it with 'ipvsadm -L -n' and "
                            "remove it with 'ipvsadm -D'");
    } else {
        doctor_say(line, DOCTOR_OK, "%s; vipgossip does not need it",
                   loaded ? "loaded" : "not loaded");
    }
}

void doctor_clock(const struct doctor *, struct doctor_line *line)
{
    doctor_say(line, DOCTOR_OK, "the nodes' clocks need not be synchronised");
}

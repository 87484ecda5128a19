// SPDX-License-Identifier: MIT
/*
 * boot: tells a boot from any other start. A boot is the first start after a reboot, on a host
 * where the daemon has run before [SPEC R53]. The uptime would not do: a boot may be slow, an LXC
 * guest sees its host's uptime, and a machine is often new when vipgossip is installed.
 */
#pragma once

#include <stdint.h>

/* What is known about this start, apart from the note in state_dir. */
struct boot_signs {
    const char *boot_id;
    uint64_t now_ns;      /* CLOCK_BOOTTIME */
    bool has_new_run_dir; /* no earlier run has used the runtime directory */
    bool is_in_container; /* any restart may then empty that directory */
};

/* Returns the time of the boot, even if the daemon has restarted since, or 0 if the host has not
 * rebooted since the daemon first ran. Updates the note; a failure is only logged. */
uint64_t boot_begin(const char *state_dir, const struct boot_signs *signs);

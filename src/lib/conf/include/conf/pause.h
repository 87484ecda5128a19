// SPDX-License-Identifier: MIT
/* pause: the times that follow from `pause_tolerance`, and the warnings about it [SPEC R2]. */
#pragma once

#include "conf/conf.h"
#include "conf/notes.h"

/* The default kernel_lease at a short interval, without pause_tolerance. */
#define CONF_KERNEL_LEASE_USUAL_S 2U

/* The longest kernel_lease that the systemd unit's timeouts allow. systemd waits 15 s for an engine
 * whose keeper was killed (TimeoutStopSec), and at least 15 s for a frozen keeper (half of
 * WatchdogSec); the kernel may expire an address 1 s late. */
#define CONF_KERNEL_LEASE_UNIT_MAX_S 14U

/* Returns the pause that a holder survives without the key: 0.7 intervals, in whole ms. */
uint64_t conf_pause_least_ns(uint64_t interval_ns);

/* Returns pause_tolerance, or 0 if it is not set or a VIP in mode quorum disables it. */
uint64_t conf_pause_tolerance_ns(const struct conf *conf);
/* The same in seconds, rounded up. */
unsigned conf_pause_tolerance_s(const struct conf *conf);

/* Returns the default lifetime of a VIP's kernel objects. Renewed every second, it lasts until the
 * standbys give up on a silent holder. */
uint32_t conf_pause_lifetime_s(const struct conf *conf, const struct conf_vip *vip);

/* Sets each VIP's default kernel_lease and its renewal_max_ns, once all keys are known. */
void conf_pause_set_lifetimes(struct conf *conf);

/* Calls `note` for each reason why pause_tolerance does not have its full effect. */
void conf_pause_notes(const struct conf *conf, conf_noter *note, void *arg);

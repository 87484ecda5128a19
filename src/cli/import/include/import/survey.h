// SPDX-License-Identifier: MIT
/* survey: what keepalived on this host is configured to do, for doctor and migrate. */
#pragma once

#include "conf/conf.h"
#include "import/daemons.h"

#include <stdint.h>

/* Each time is 0 if it is not set, or unknown. */
struct survey {
    bool has_vip;      /* an instance has a VIP of ours */
    bool may_hold_vip; /* the same, or a part of the files is unreadable */
    bool has_others;   /* an instance has an address that is no VIP of ours */
    bool balances;     /* there is a virtual_server */

    /* The longest times among the instances that may have a VIP of ours. A backup becomes master
     * at most master_down_ms after the last advert: down_timer_adverts adverts, and one more for
     * the skew. */
    int64_t advert_ms;
    int64_t master_down_ms;

    /* A starting keepalived ignores adverts and sends none until both delays are over. They
     * overlap, so it waits max(startup_delay_ms, delay_after_boot_ms - uptime). The master-down
     * time begins after that. A reload does not wait again. */
    int64_t startup_delay_ms;    /* vrrp_startup_delay, counted from each start of keepalived */
    int64_t delay_after_boot_ms; /* vrrp_delay_after_boot, counted from the kernel's boot */
};

/* Reads the configuration of a keepalived with these options. */
struct survey survey_keepalived(const struct daemon_options *options, const struct conf *conf);

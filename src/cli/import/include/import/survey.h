// SPDX-License-Identifier: MIT
/* survey: what keepalived on this host is configured to do, for doctor and migrate. */
#pragma once

#include "conf/conf.h"

#include <limits.h>
#include <stdbool.h>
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

/*
 * Finds the configuration of the keepalived process `pid`, or the default file of the installed
 * keepalived if `pid` is 0. The file may not exist. The path leads through /proc if the process
 * sees another file under that name, as in a container.
 * `root` precedes each path that is opened, and is "" except in tests. The result lacks it.
 */
void survey_find_file(const char *root, long pid, char ret[static PATH_MAX]);

/* Finds the name that selects the @ID lines for the process `pid`, which may be 0. */
void survey_find_id(const char *root, long pid, char ret[static NAME_MAX]);

/* Returns false if the keepalived process was started only to balance load. */
bool survey_runs_vrrp(const char *root, long pid);

/* Reads the file that survey_find_file() finds. */
struct survey survey_keepalived(const char *root, long pid, const struct conf *conf);

/* Returns true if keepalived balances load, and certainly manages no VIP of ours. */
bool survey_only_balances(struct survey survey);

// SPDX-License-Identifier: MIT
/* survey: what keepalived on this host is configured to do, for doctor and migrate. */
#pragma once

#include "conf/conf.h"

#include <stdbool.h>

struct survey {
    bool has_vip;      /* an instance has a VIP of ours */
    bool may_hold_vip; /* the same, or a part of the files is unreadable */
    bool balances;     /* there is a virtual_server */
};

/* Reads the configuration of the keepalived process `pid`, or the default file if `pid` is 0.
 * `root` precedes each path, and is "" except in tests. */
struct survey survey_keepalived(const char *root, long pid, const struct conf *conf);

/* Returns true if keepalived balances load, and certainly manages no VIP of ours. */
bool survey_only_balances(struct survey survey);

// SPDX-License-Identifier: MIT
/* Tests whether the kernel accepts the nftables rules that preserve connections across a
 * switchover, without installing them. */
#pragma once

#include "conf/conf.h"

/* Returns 0 if the rules for this VIP are accepted, or -errno (-EPERM without CAP_NET_ADMIN). */
[[nodiscard]] int trial_check_rules(const struct conf *conf, unsigned vip);

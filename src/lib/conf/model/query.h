// SPDX-License-Identifier: MIT
/* The lookups that only this library needs. */
#pragma once

#include "conf/conf.h"

/* Returns true if an earlier VIP belongs to the same pool. */
bool conf_vip_repeats_pool(const struct conf *conf, int vip);

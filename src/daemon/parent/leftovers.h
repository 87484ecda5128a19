// SPDX-License-Identifier: MIT
/*
 * leftovers: deletes the VIPs that a killed keepalived container has left on the host. Those never
 * expire, and no node would claim a VIP that a host already has.
 */
#pragma once

#include "conf/conf.h"

/* Deletes the leftovers, unless a VRRP daemon runs or the host may need one of them. Logs each
 * deletion and each failure. Needs CAP_NET_ADMIN. */
void leftovers_delete(const struct conf *conf);

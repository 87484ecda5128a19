// SPDX-License-Identifier: MIT
/* What the kernel does with a VIP's traffic: routes, IPVS, and preserved connections. */
#pragma once

#include "facts/model.h"

/* Looks up the routes to the other nodes and to the networks of the VIPs. */
void doctor_find_detour(struct doctor *doctor);
/* Returns whether /proc/net/ip_vs has a virtual service on an address of the VIP. */
bool doctor_has_ipvs_service(const struct doctor *doctor, const struct conf_vip *vip);
/* Returns whether this node may hold the VIP, and is to preserve its connections. */
bool doctor_preserves_connections(const struct doctor *doctor, const struct conf_vip *vip);
bool doctor_is_on_loopback(const struct doctor *doctor, const struct conf_vip *vip);
/* Tests whether the kernel accepts the rules that preserve connections across a switchover. */
void doctor_try_preserve_rules(struct doctor *doctor);

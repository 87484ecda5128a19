// SPDX-License-Identifier: MIT
/* vrrp_watch: detects that a VRRP router releases the address of a VIP. */
#pragma once

#include "base/family.h"

struct engine_link;
struct lookup;

struct vrrp_watch {
    int fds[KEEPER_FAMILIES]; /* -1: not listening */
};

/* Opens the sockets. A failure is not fatal: probes also detect a freed address, only later. */
void vrrp_watch_open(struct vrrp_watch *watch);

/* Joins the VRRP multicast groups on the interface. */
void vrrp_watch_join(const struct vrrp_watch *watch, unsigned ifindex);

/* Reads pending advertisements, and reports the released VIPs to the engine. */
void vrrp_watch_read(const struct vrrp_watch *watch, const struct lookup *lookup,
                     struct engine_link *engine);

// SPDX-License-Identifier: MIT
/* Sockets for traffic other than ARP and neighbour discovery: cluster discovery, pings and VRRP. */
#pragma once

#include "arp/neighbours.h"

#include "ipc/ipc.h"
#include "ipc/loop.h"

/* --- overhear.c --- */

struct overhear {
    bool is_wanted[KEEPER_FAMILIES];
    int fds[KEEPER_FAMILIES]; /* valid if wanted; negative: open failed */
    unsigned reads;           /* packets read in the current rate-limit window */
    uint64_t window_end_ns;
};

/* Opens and closes sockets as the configuration needs them. */
void overhear_update(struct keeper *keeper);
void overhear_close(struct overhear *overhear);

void overhear_watch(const struct overhear *overhear, struct loop *loop);
void overhear_read(struct keeper *keeper, const struct loop *loop);

/* --- pinger.c --- */

/* The ICMP sockets. A zeroed struct means that they are closed. */
struct pinger {
    bool is_open;
    int fds[KEEPER_FAMILIES]; /* negative: the socket could not be opened */
    uint64_t paused_until_ns; /* reading pauses until then */
};

/* Opens the sockets even without a routed VIP, because a reload may add one after the sandbox has
 * forbidden raw IP sockets. */
void pinger_open(struct pinger *pinger);

/* Handles IPC_PING. */
void pinger_send(struct keeper *keeper, const struct ipc_message *request);

void pinger_watch(const struct pinger *pinger, struct loop *loop);
void pinger_read(struct keeper *keeper, const struct loop *loop);

/* --- vrrp_watch.c --- */

struct vrrp_watch {
    int fds[KEEPER_FAMILIES]; /* -1: not listening */
};

/* Opens the sockets. A failure is not fatal: probes also detect a freed address, only later. */
void vrrp_watch_open(struct vrrp_watch *watch);

/* Joins the VRRP multicast groups on the interface. */
void vrrp_watch_join(const struct vrrp_watch *watch, unsigned ifindex);

/* Reads pending advertisements, and reports the released VIPs to the engine. */
void vrrp_watch_read(struct keeper *keeper);

// SPDX-License-Identifier: MIT
/*
 * outgoing: looks after the connections that containers have opened from a pool address. A TCP
 * connection survives, or its container gets a reset:
 *
 *   the address is             the connection is
 *   on this host               kept
 *   on no node                 suspended for a while: its conntrack entry stays, and the guard
 *                              (egress_rules.h) drops what the container sends
 *   on another node            ended
 *   back on this host          tested, because the partner may have given up meanwhile
 *
 * A reset needs the right sequence number, which only the two ends know. So a tickle (tickle.h)
 * makes the container send an ACK. The guard replies to that with a reset if the connection has
 * been ended, and the partner does if it has lost the connection.
 *
 * Other protocols start afresh when their entry is deleted.
 */
#pragma once

#include "pools/egress.h"

#include "ipc/connections.h"
#include "ipc/loop.h"

struct outgoing_address {
    struct conf_address address;
    unsigned ifindex;    /* of the interface that it was last on, or 0 */
    uint64_t left_ns;    /* when it left this host; 0 while it is here */
    uint64_t waiting_ns; /* since when its containers could have used the node's address instead */
    unsigned tests_left; /* sweeps that are to test its TCP connections */
    unsigned reclaims_left; /* sweeps that are to give its UDP flows their own source port */
};

struct outgoing {
    /* Set these two before outgoing_open(), and zero the rest. */
    struct channels *kernel;
    const struct port_rules *ports;

    uint32_t watched;   /* a bit for each VIP that may be the source of a connection */
    uint32_t elsewhere; /* a bit for each VIP that another node holds */
    uint32_t suspended; /* a bit for each VIP whose connections await its return */
    uint64_t sweep_ns;  /* when to go through the conntrack table */
    uint64_t review_ns; /* when to look at the suspended VIPs */
    bool has_warned;    /* of a firewall that drops the tickles */
    struct outgoing_address addresses[VIPS_MAX];
    struct egress egress;
};

/* Takes over the connections that an earlier daemon has left. `was_killed` means that there may be
 * some although there is no guard. */
void outgoing_open(struct outgoing *outgoing, const struct conf *conf, bool was_killed);

/* Follows a change of the mappings or of this host's addresses. */
void outgoing_update(struct outgoing *outgoing);
/* Notes that these VIPs have come or gone, or both. */
void outgoing_note_moves(struct outgoing *outgoing, uint32_t vips);
/* Notes which VIPs other nodes hold now. */
void outgoing_note_elsewhere(struct outgoing *outgoing, uint32_t vips);
/* Ends the connections of VIPs whose mappings have been emptied for good. */
void outgoing_end(struct outgoing *outgoing, uint32_t vips);

void outgoing_watch(const struct outgoing *outgoing, struct loop *loop);
/* Does the work that is due. */
void outgoing_step(struct outgoing *outgoing);

/* Counts the connections that bypass each VIP. This reads the whole conntrack table. */
struct ipc_egress_counts outgoing_count(const struct outgoing *outgoing);

/* Leaves the suspended connections to the next daemon. Empty all mappings first. */
void outgoing_close(struct outgoing *outgoing);

/* Ends the connections that any daemon has left. Call it before removing the guards. */
void outgoing_clean_up(struct netlink *netfilter);

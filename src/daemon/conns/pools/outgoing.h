// SPDX-License-Identifier: MIT
/*
 * outgoing: manages the connections that containers have opened from a pool address. A TCP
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
 * A flow of another protocol needs no reset: once its entry is deleted, its next packet starts a
 * new flow.
 */
#pragma once

#include "pools/egress.h"

#include "ipc/connections.h"
#include "ipc/loop.h"

struct outgoing_address {
    struct conf_address address;
    unsigned ifindex; /* the interface that last had the address, or 0 */
    uint64_t left_ns; /* when the address left this host; 0 while it is here */
    /* The time since which the VIP's containers could have reconnected from the node's own
     * address. */
    uint64_t waiting_ns;
    unsigned tests_left;    /* how many more sweeps test its TCP connections */
    unsigned reclaims_left; /* how many more sweeps restore the source ports of its UDP flows */
};

struct outgoing {
    /* Set these two before outgoing_open(), and zero the rest. */
    struct channels *kernel;
    const struct port_rules *ports;

    uint32_t watched;   /* a bit for each VIP that may be the source of a connection */
    uint32_t elsewhere; /* a bit for each VIP that another node holds */
    uint32_t suspended; /* a bit for each VIP whose connections await its return */
    uint64_t sweep_ns;  /* when to go through the conntrack table */
    uint64_t review_ns; /* when to check whether a suspension has ended */
    bool has_warned;    /* a firewall that drops the tickles has been logged */
    struct outgoing_address addresses[VIPS_MAX];
    struct egress egress;
};

/* Takes over the connections that an earlier daemon has left. If that daemon `was_killed`, there
 * may be such connections even without a guard. */
void outgoing_open(struct outgoing *outgoing, const struct conf *conf, bool was_killed);

/* Updates the rules after a change of the mappings or of this host's addresses. */
void outgoing_update(struct outgoing *outgoing);
/* Records that these VIPs have arrived on this host or left it, or both. */
void outgoing_note_moves(struct outgoing *outgoing, uint32_t vips);
/* Records which VIPs other nodes hold now. */
void outgoing_note_elsewhere(struct outgoing *outgoing, uint32_t vips);
/* Ends the connections of VIPs whose mappings have been removed permanently. */
void outgoing_end(struct outgoing *outgoing, uint32_t vips);

void outgoing_watch(const struct outgoing *outgoing, struct loop *loop);
/* Does the work that is due. */
void outgoing_step(struct outgoing *outgoing);

/* Counts, for each VIP, the connections of its senders that have another source address. This reads
 * the whole conntrack table. */
struct ipc_egress_counts outgoing_count(const struct outgoing *outgoing);

/* Leaves the suspended connections to the next daemon. Empty all mappings first. */
void outgoing_close(struct outgoing *outgoing);

/* Ends the connections that any daemon has left. Call it before removing the guards. */
void outgoing_clean_up(struct channels *kernel);

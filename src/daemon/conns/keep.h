// SPDX-License-Identifier: MIT
/*
 * state: what the connections process remembers, and the few operations that both of its roles
 * use. For each VIP it may be the former holder (former.c) and the holder (holder.c).
 */
#ifndef CONNECTIONS_KEEP_H
#define CONNECTIONS_KEEP_H

#include "list.h"
#include "packets.h"
#include "parking.h"
#include "ruleset.h"

#include "host/clock.h"

enum former_phase {
    FORMER_IDLE,
    FORMER_OFFERING, /* waits for the successor's reply */
    FORMER_LISTING,  /* waits for the removal of the addresses, then lists */
    FORMER_SENDING,
    FORMER_SERVING,
};

#define FORMER_UNCOUNTED SIZE_MAX

struct former {
    enum former_phase phase;
    bool is_parked;
    bool keeps;            /* the holder forwards, or is about to */
    bool is_adopted;       /* from an earlier run, and not listed yet */
    bool found_none;       /* in the last listing; a second one has to confirm that */
    bool needs_vip;        /* serving ended because a service opened a new socket on the VIP */
    uint8_t move;          /* of the last order */
    uint8_t peer;          /* the successor, later whoever confirms as the holder */
    uint8_t replies;       /* to the offer */
    unsigned arrived;      /* bit per enum probe_kind */
    uint32_t serial;       /* of the offer */
    size_t count;          /* of the connections served, or FORMER_UNCOUNTED */
    struct flows flows;    /* that it serves; sorted */
    struct flows openings; /* FLOW_OPENING, when `flows` was selected; sorted */
    struct parking parking;
    uint32_t tag;
    uint64_t offer_ns; /* the offer is repeated */
    uint64_t phase_ns; /* the phase is given up */
    uint64_t renew_ns;
    uint64_t released_ns; /* the addresses went; 0: not yet */
    uint64_t confirmed_ns;
    uint64_t until_ns;
    uint64_t unpark_ns; /* 0: not planned */
    uint64_t relay_ns;  /* the end of relaying in a plain move; 0: it does not relay */
};

/* A former holder, as the holder knows it. */
struct owner {
    uint64_t since_ns;
    uint64_t until_ns;
    uint32_t count;
    bool has_replied[PROBE_REPLY_KINDS];
    uint8_t misses[PROBE_REPLY_KINDS];
};

struct holder {
    uint64_t active; /* bit per node that is an owner */
    struct owner owners[CONF_NODES_MAX];
    struct list_host hosts[CONF_NODES_MAX];
    struct flows flows; /* that are forwarded */
    bool has_window;
    uint8_t offer_node;
    uint32_t offer_serial;
    int offer_result;
    uint64_t offer_ns; /* the list has to have come; 0: none is expected */
    uint64_t probe_ns;
    unsigned round;
    uint64_t idle_ns; /* without the VIP, forwarding ends then */
    struct tickle tickle;
    uint64_t tickle_ns;  /* without the VIP, the tickles are forgotten then */
    uint32_t sent_hash;  /* of the list that the standby has */
    uint64_t refresh_ns; /* it gets the list even if nothing has changed */
};

struct keep {
    struct process *process;
    struct vip_ref vip;
    uint32_t id;
    struct ipc_keep_order order;
    struct ipc_keep_report reported;
    int error;
    uint8_t obstacle; /* enum ipc_obstacle */
    uint8_t obstacle_node;
    struct place place;
    struct table table;
    int probe_fd;     /* -1: closed */
    uint64_t list_ns; /* the connections are listed; CLOCK_NEVER_NS: they are not */
    struct transfer_out out;
    struct transfer_in in;
    struct former former;
    struct holder holder;
};

struct process {
    int parent_fd;
    int engine_fd;
    struct conf conf;
    unsigned self;
    struct channels kernel;
    uint64_t now_ns;
    uint64_t wake_ns;
    uint64_t sweep_ns;
    uint64_t list_cost_ns; /* processor time of the last listing */
    uint32_t serial;
    int kernel_error;                  /* of the trial; 1: there has been none */
    struct keep *keeps[CONF_VIPS_MAX]; /* NULL until the first order */
};

/* --- keep_common.c --- */

/* True if that time has come. Else the loop wakes for it. */
bool keep_is_due(struct keep *keep, uint64_t at_ns);

/* Sends a message about this VIP to a node. It may be lost. */
void keep_send(const struct keep *keep, uint8_t node, struct message message);
/* Begins to send a list, in the place of one that is under way. False: out of memory. */
bool keep_send_list(struct keep *keep, uint8_t node, const struct list *list);

/* Schedules the next listing: after at least `min_ns`, and late enough that listings take no more
 * than 1/`cpu_share` of a processor. */
void keep_list_later(struct keep *keep, uint64_t min_ns, unsigned cpu_share);

/* Reads `place` anew. 0 or -errno. */
int keep_find_place(struct keep *keep);
/* Opens the socket for probes, if need be. 0 or -errno. */
int keep_open_probes(struct keep *keep);
/* Brings the table in line with both roles; makes or removes it as needed. 0 or -errno. */
int keep_write_table(struct keep *keep);

/* Notes, and logs once, that this host cannot keep connections; or that a peer is in the way. */
void keep_fail(struct keep *keep, int error);
void keep_note_obstacle(struct keep *keep, uint8_t node, enum ipc_obstacle obstacle);

/* --- keep_former.c --- */

/* Acts on `keep->order`, which is new. */
void former_order(struct keep *keep);
/* Takes MESSAGE_READY or MESSAGE_FORWARDING. */
void former_message(struct keep *keep, uint8_t node, const struct message *message);
/* Takes the connections that the host has now; `found` is sorted. During the offer that is only
 * a preview (listing.h). */
void former_listed(struct keep *keep, const struct flows *found);
/* Takes the outcome of sending the list. */
void former_sent(struct keep *keep, bool has_arrived);
void former_step(struct keep *keep);

/* Stops serving, and unparks the addresses. */
void former_end(struct keep *keep);
/* True if what is parked has to outlive the daemon. */
bool former_outlives(const struct keep *keep);
/* True while a daemon that stops has to wait. */
bool former_is_busy(struct keep *keep);

/* --- keep_holder.c --- */

/* Takes MESSAGE_OFFER, MESSAGE_CHUNK or MESSAGE_DONE. */
void holder_message(struct keep *keep, uint8_t node, const struct message *message);
/* Takes the reply to a probe. */
void holder_replied(struct keep *keep, const uint8_t *mac, enum probe_kind kind);
/* Sends the standby the connections that the host has now, if they have changed. */
void holder_listed(struct keep *keep, const struct flows *found);
void holder_step(struct keep *keep);

/* Stops forwarding to these nodes, a bit each, and resets their clients. */
void holder_drop(struct keep *keep, uint64_t nodes);

/* --- keep_dispatch.c --- */

/* Takes a valid order; the first one for a VIP allocates its state. */
void keep_order(struct process *process, const struct ipc_keep_order *order);
void keep_parcel(struct process *process, const struct ipc_keep_parcel *parcel);
void keep_read_probes(struct keep *keep);

/* Does what is due for all VIPs, and reports what has changed. */
void keep_step_all(struct process *process);

/* Ends what a new configuration invalidates. To be called before it replaces `process->conf`. */
void keep_reconfigure(struct process *process, const struct conf *next);

/* Removes all that need not outlive the daemon. */
void keep_end_all(struct process *process);

#endif

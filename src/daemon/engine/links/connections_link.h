// SPDX-License-Identifier: MIT
/*
 * connections_link: the engine's socket to the conns process (ipc/connections.h), which preserves
 * connections in a switchover. Sending never blocks: a newer request ("order") replaces an unsent
 * one, and a message from a peer's conns process ("parcel") is dropped if the socket is full.
 *
 * Two things wait for the conns process, each for a limited time: removing a VIP waits until the
 * next holder is ready, and the engine's exit waits until the last connection list is delivered.
 */
#pragma once

#include "core/event.h"
#include "core/limits.h"
#include "ipc/channel_uv.h"
#include "ipc/connections.h"

struct connections_link_handlers {
    void (*report)(void *arg, struct event *event);
    void (*parcel)(void *arg, const struct ipc_preserve_parcel *parcel);
    void (*counts)(void *arg, const struct ipc_egress_counts *counts);
    void (*invalid)(void *arg); /* called when an invalid message has ended the link */
    void *arg;
};

struct connections_link {
    struct channel channel;
    union ipc_preserve_message inbox;
    struct ipc_preserve_order orders[VIPS_MAX]; /* the newest request for each VIP */
    struct mono release_by[VIPS_MAX];           /* latest time to remove the VIP; 0: no wait */
    uint16_t left_behind[VIPS_MAX];             /* by the last plain move, or PRESERVED_UNKNOWN */
    uint32_t unsent;                            /* one bit per VIP with an unsent request */
    uint32_t deferred;                          /* one bit per VIP whose removal is waiting */
    uint32_t busy;                              /* one bit per VIP that delays the engine's exit */
    struct mono busy_until;
    struct connections_link_handlers handlers;
};

/* Starts reading `fd`, which the caller still owns and which may be -1. Returns 0 or -errno. */
[[nodiscard]] int connections_link_open(struct connections_link *link, uv_loop_t *loop, int fd,
                                        const struct connections_link_handlers *handlers);

/* Tells the conns process which VIP a request is about. */
struct connections_link_vip {
    uint32_t id;
    const char *interface;
};

void connections_link_order(struct connections_link *link, const struct preserve_order *order,
                            struct connections_link_vip vip, struct mono now);
/* Resends the last request if the VIP has moved to another interface. */
void connections_link_set_interface(struct connections_link *link, uint8_t vip,
                                    const char *interface);
void connections_link_parcel(struct connections_link *link,
                             const struct ipc_preserve_parcel *parcel);

/* Forgets the counts of earlier moves, so that a drain reports only its own. */
void connections_link_reset_left_behind(struct connections_link *link);

/* Returns true if the VIP's removal must wait until connections_link_due() returns the VIP. */
bool connections_link_defers_removal(struct connections_link *link, uint8_t vip);
/* Cancels a deferred removal, because the VIP is being added again. */
void connections_link_cancel(struct connections_link *link, uint8_t vip);
/* Returns a bit for each VIP whose deferred removal is due. If the conns process is gone, also
 * reports an error for each outstanding request. */
uint32_t connections_link_due(struct connections_link *link, struct mono now);

/* Returns true while the engine must delay its exit to send connection lists to a peer. */
bool connections_link_is_busy(const struct connections_link *link, struct mono now);
struct mono connections_link_deadline(const struct connections_link *link);

// SPDX-License-Identifier: MIT
/*
 * connections_link: the socket to the connections process (ipc/connections.h). The engine never
 * blocks on it: a newer order replaces one that waits, and a parcel that does not fit is dropped.
 *
 * Two things wait for that process, each for a bounded time: the removal of a VIP, until the
 * successor is ready, and the end of the engine, until the last list has been delivered.
 */
#ifndef ENGINE_CONNECTIONS_LINK_H
#define ENGINE_CONNECTIONS_LINK_H

#include "core/event.h"
#include "core/limits.h"
#include "ipc/channel_uv.h"
#include "ipc/connections.h"

struct connections_link_handlers {
    void (*report)(void *arg, struct event *event);
    void (*parcel)(void *arg, const struct ipc_keep_parcel *parcel);
    void (*invalid)(void *arg); /* a message was not understood, and the link is given up */
    void *arg;
};

struct connections_link {
    struct channel channel;
    union ipc_keep_message inbox;
    struct ipc_keep_order orders[VIPS_MAX]; /* the newest of each VIP */
    struct mono release_by[VIPS_MAX];       /* 0: a removal need not wait */
    uint32_t unsent;                        /* bit per VIP, as the next two */
    uint32_t deferred;                      /* its removal waits */
    uint32_t busy;                          /* its last order is not carried out yet */
    struct mono busy_until;
    struct connections_link_handlers handlers;
};

/* Starts to listen on `fd`, which stays the caller's and may be -1. Returns 0 or -errno. */
int connections_link_open(struct connections_link *link, uv_loop_t *loop, int fd,
                          const struct connections_link_handlers *handlers);
void connections_link_close(struct connections_link *link);

/* The VIP of an order, as the connections process knows it. */
struct connections_link_vip {
    uint32_t id;
    const char *interface;
};

void connections_link_order(struct connections_link *link, const struct keep_order *order,
                            struct connections_link_vip vip, struct mono now);
/* Repeats the last order if the VIP has moved to another interface. */
void connections_link_relocate(struct connections_link *link, uint8_t vip, const char *interface);
void connections_link_parcel(struct connections_link *link, const struct ipc_keep_parcel *parcel);

/* Asks whether the removal of a VIP has to wait. If so, connections_link_due() returns it later. */
bool connections_link_defers(struct connections_link *link, uint8_t vip);
/* Forgets a removal that waits, because the VIP is added again. */
void connections_link_cancel(struct connections_link *link, uint8_t vip);
/* Returns the VIPs, a bit each, whose removal waits no longer. Also reports an error for each order
 * that no process will answer. */
uint32_t connections_link_due(struct connections_link *link, struct mono now);

/* True while a stopping engine still has parcels to carry. */
bool connections_link_is_busy(const struct connections_link *link, struct mono now);
struct mono connections_link_deadline(const struct connections_link *link);

#endif

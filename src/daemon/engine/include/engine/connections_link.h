// SPDX-License-Identifier: MIT
/*
 * connections_link: the engine's socket to the conns process (ipc/connections.h). It never blocks:
 * a newer order replaces an unsent one, and a parcel that does not fit is dropped.
 *
 * Two things wait for that process, each for a limited time: removing a VIP waits until the
 * successor is ready, and the engine's exit waits until the last list has been delivered.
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
    void (*invalid)(void *arg); /* called when an invalid message has ended the link */
    void *arg;
};

struct connections_link {
    struct channel channel;
    union ipc_keep_message inbox;
    struct ipc_keep_order orders[VIPS_MAX]; /* the newest for each VIP */
    struct mono release_by[VIPS_MAX];       /* 0 if a removal need not wait */
    uint32_t unsent;                        /* one bit per VIP with an unsent order */
    uint32_t deferred;                      /* one bit per VIP whose removal is waiting */
    uint32_t busy;                          /* one bit per VIP whose last order is in progress */
    struct mono busy_until;
    struct connections_link_handlers handlers;
};

/* Starts reading `fd`, which the caller still owns and which may be -1. Returns 0 or -errno. */
int connections_link_open(struct connections_link *link, uv_loop_t *loop, int fd,
                          const struct connections_link_handlers *handlers);
void connections_link_close(struct connections_link *link);

/* Identifies the VIP of an order to the conns process. */
struct connections_link_vip {
    uint32_t id;
    const char *interface;
};

void connections_link_order(struct connections_link *link, const struct keep_order *order,
                            struct connections_link_vip vip, struct mono now);
/* Repeats the last order if the VIP has moved to another interface. */
void connections_link_relocate(struct connections_link *link, uint8_t vip, const char *interface);
void connections_link_parcel(struct connections_link *link, const struct ipc_keep_parcel *parcel);

/* Returns true if the VIP's removal must wait. connections_link_due() then returns it later. */
bool connections_link_defers(struct connections_link *link, uint8_t vip);
/* Cancels a deferred removal, because the VIP is being added again. */
void connections_link_cancel(struct connections_link *link, uint8_t vip);
/* Returns a bit for each VIP whose deferred removal is due. Also reports an error for each order
 * that will never be answered. */
uint32_t connections_link_due(struct connections_link *link, struct mono now);

/* Returns true while a stopping engine still has parcels to carry. */
bool connections_link_is_busy(const struct connections_link *link, struct mono now);
struct mono connections_link_deadline(const struct connections_link *link);

#endif

// SPDX-License-Identifier: MIT
/*
 * addresses: what the kernel has of each configured address, and the batches that change it.
 */
#ifndef KEEPER_ADDRESSES_H
#define KEEPER_ADDRESSES_H

#include "host/rtnetlink.h"

struct keeper;

struct address {
    bool ours;                /* in the kernel, with our mark, on the VIP's interface */
    unsigned foreign_ifindex; /* in the kernel without our mark, there; 0: nowhere */
    bool seen;                /* while a dump is compared: on the VIP's interface */
    bool foreign_seen;        /* while a dump is compared: without our mark */
    bool has_copy;            /* a silent one, on another interface; see copies.h */
    uint8_t place; /* 0: it belongs on the VIP's interface; else on interfaces[place - 1], see
                      placement.c */
};

/* Items for one batch, and which address each is about. */
struct piece {
    uint32_t valid_s;   /* the kernel's lifetime; VIP_FOR_EVER is what netlink means by that, too */
    uint64_t before_ns; /* from then on it would end too late */
    size_t count;
    struct rtnetlink_item items[RTNETLINK_BATCH_IPV4];
    uint16_t index[RTNETLINK_BATCH_IPV4]; /* of conf.addresses */
};

enum job {
    JOB_ADD,    /* renews what is there already */
    JOB_RENEW,  /* skips missing addresses, which others have removed */
    JOB_REMOVE, /* skips addresses of other programs, and those that went with their interface */
};

/* Returns the request for an address, an index of conf.addresses, without verb and lifetime. */
struct rtnetlink_item addresses_item(struct keeper *keeper, unsigned vip, unsigned index);

/* Fills `piece` from address `next` of the VIP on: one family, and no more than a batch takes.
 * Returns where the next piece begins. */
unsigned addresses_fill(struct keeper *keeper, unsigned vip, unsigned next, enum job job,
                        struct piece *piece);
/* Carries a piece out and notes what the kernel confirmed. 0 or the first error. */
int addresses_run(struct keeper *keeper, struct piece *piece);

/* Returns the first address of the VIP that another program has on this host, or NULL. */
const struct address *addresses_foreign(const struct keeper *keeper, unsigned vip);

#endif

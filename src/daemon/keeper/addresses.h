// SPDX-License-Identifier: MIT
/* Adding, renewing and removing the addresses of VIPs. */
#ifndef KEEPER_ADDRESSES_H
#define KEEPER_ADDRESSES_H

#include "common/span.h"
#include "host/rtnetlink.h"
#include "ipc/ipc.h"

struct keeper;

/* --- addresses.c --- */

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

/* Removes the addresses of a VIP. After a failure it is tried again. */
int addresses_remove_vip(struct keeper *keeper, unsigned vip);
/* Removes one address of a VIP, which a reload takes away. */
void addresses_remove_one(struct keeper *keeper, unsigned vip, unsigned index);
int withdraw_all(struct keeper *keeper);

/* Removes what an earlier run left, on any interface. */
int addresses_remove_leftovers(struct keeper *keeper);
/* Removes what is ours and not on the interface of its VIP. After a failure it is tried again. */
int addresses_remove_strays(struct keeper *keeper);

/* --- holding.c --- */

/* Adds the addresses of a VIP. 0: all are in the kernel; else -errno, and none is. */
int holding_add(struct keeper *keeper, unsigned vip, uint64_t deadline_ns);

/* Renews a piece of the kernel's lifetimes. False: this process has stalled, and deadlines have to
 * be looked at next. */
bool holding_renew(struct keeper *keeper, unsigned vip);

/* Follows IPC_SOLE or IPC_SOLE_END. The renewal that gives the new lifetime sends the answer. */
void holding_set_sole(struct keeper *keeper, const struct ipc_message *request);

/* An engine that has lost addresses for being late may be swapped out, or stuck for good. */
#define DEADLINE_SILENCE_NS (2 * NS_PER_S)

struct deadline {
    int fd;          /* that of IPC_FD_DUE */
    uint64_t due_ns; /* it expires then, as was read last; 0: it does not run */
};

/* Resets the timer after it has expired. */
void deadline_clear(struct keeper *keeper);

/* The engine moves the deadlines of mode available without waking this process: reads them. */
void holding_refresh_deadlines(struct keeper *keeper);

/* Returns when the VIP has to be looked at next, if nothing wakes this process before. */
uint64_t deadline_next_ns(const struct keeper *keeper, unsigned vip, uint64_t now_ns);

bool holding_is_overdue(struct keeper *keeper);
/* Removes, or begins to renew, whatever is due. */
void holding_enforce_deadlines(struct keeper *keeper);

#endif

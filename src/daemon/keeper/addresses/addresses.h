// SPDX-License-Identifier: MIT
/* addresses: adds and removes the addresses of VIPs. An int result is 0 or -errno. */
#pragma once

#include "host/rtnetlink.h"
#include "ipc/ipc.h"

struct keeper;

/* One batch of address changes. */
struct address_batch {
    uint32_t valid_s;   /* address lifetime, or VIP_FOR_EVER */
    uint64_t before_ns; /* the batch must be sent before this time */
    size_t count;
    struct rtnetlink_item items[RTNETLINK_BATCH_IPV4];
    uint16_t index[RTNETLINK_BATCH_IPV4]; /* index into conf.addresses */
};

enum job {
    JOB_ADD,    /* also renews addresses that already exist */
    JOB_RENEW,  /* skips addresses that another program has removed */
    JOB_REMOVE, /* skips other programs' addresses, and those whose interface is gone */
};

/* Returns the request for conf.addresses[index]; the caller sets `verb` and `valid_s`. */
struct rtnetlink_item addresses_request(struct keeper *keeper, unsigned vip, unsigned index);

/* Fills a batch with addresses of one family, starting at index `next` within the VIP. Returns the
 * index at which the following batch starts. */
unsigned addresses_fill_batch(struct keeper *keeper, unsigned vip, unsigned next, enum job job,
                              struct address_batch *batch);
/* Sends the batch and records what the kernel confirmed. Returns 0 or the first error. */
[[nodiscard]] int addresses_send(struct keeper *keeper, struct address_batch *batch);

/* Removes a VIP's routes, virtual MAC and addresses. A failure is retried later. */
[[nodiscard]] int addresses_remove_vip(struct keeper *keeper, unsigned vip);
/* Tells the engine that the whole VIP is lost. */
void addresses_report_loss(struct keeper *keeper, unsigned vip, enum ipc_lost reason);

/* Removes an address that a reload has dropped from the VIP. */
void addresses_remove_one(struct keeper *keeper, unsigned vip, unsigned index);
int addresses_remove_all(struct keeper *keeper);

/* Removes what an earlier run left behind, on any interface. */
[[nodiscard]] int addresses_remove_leftovers(struct keeper *keeper);
/* Removes our addresses from interfaces other than their VIP's. A failure is retried later. */
[[nodiscard]] int addresses_remove_misplaced(struct keeper *keeper);

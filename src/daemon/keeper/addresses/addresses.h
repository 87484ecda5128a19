// SPDX-License-Identifier: MIT
/* Adding, renewing and removing the addresses of VIPs. An int result is 0 or -errno. */
#pragma once

#include "common/span.h"
#include "host/rtnetlink.h"
#include "ipc/ipc.h"

struct keeper;

/* --- addresses.c --- */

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
int addresses_send(struct keeper *keeper, struct address_batch *batch);

/* Removes a VIP's routes, virtual MAC and addresses. A failure is retried later. */
int addresses_remove_vip(struct keeper *keeper, unsigned vip);
/* Tells the engine that the whole VIP is lost. */
void addresses_report_loss(struct keeper *keeper, unsigned vip, enum ipc_lost reason);

/* Removes an address that a reload has dropped from the VIP. */
void addresses_remove_one(struct keeper *keeper, unsigned vip, unsigned index);
int addresses_remove_all(struct keeper *keeper);

/* Removes what an earlier run left behind, on any interface. */
int addresses_remove_leftovers(struct keeper *keeper);
/* Removes our addresses from interfaces other than their VIP's. A failure is retried later. */
int addresses_remove_misplaced(struct keeper *keeper);

/* --- holding.c --- */

/* Adds all addresses of a VIP, or on failure none. */
int holding_add(struct keeper *keeper, unsigned vip, uint64_t deadline_ns);

/* Renews the next batch of lifetimes. Returns false if the keeper stalled; the caller must then
 * check the deadlines. */
bool holding_renew(struct keeper *keeper, unsigned vip);

/* Handles IPC_SOLE and IPC_SOLE_END, which say whether this is the only node that can hold the VIP.
 * IPC_SOLE_END is answered once the addresses have their normal lifetime again. */
void holding_set_sole(struct keeper *keeper, const struct ipc_message *request);

/* How long an engine may stay silent after a missed deadline; it may just be swapped out. */
#define DEADLINE_SILENCE_NS (2 * NS_PER_S)

struct deadline {
    int fd;          /* IPC_FD_DEADLINE */
    uint64_t due_ns; /* expiry as last read; 0: not armed */
};

/* Extends the deadlines of the held VIPs to the expiry of the timer that the engine rearms. */
void holding_refresh_deadlines(struct keeper *keeper);

/* Returns when the VIP next needs attention. */
uint64_t holding_next_ns(const struct keeper *keeper, unsigned vip, uint64_t now_ns);

bool holding_is_overdue(struct keeper *keeper);
/* Removes overdue VIPs and starts the renewals that are due. */
void holding_enforce_deadlines(struct keeper *keeper);

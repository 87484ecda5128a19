// SPDX-License-Identifier: MIT
/* holding: adds a VIP, and holds it until its deadline. An int result is 0 or -errno. */
#pragma once

#include "common/span.h"
#include "ipc/ipc.h"

struct keeper;

/* Adds all addresses of a VIP, or on failure none. */
[[nodiscard]] int holding_add(struct keeper *keeper, unsigned vip, uint64_t deadline_ns);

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

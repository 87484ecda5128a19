// SPDX-License-Identifier: MIT
/*
 * holding: adds the addresses of a VIP to the kernel and renews them. All or none of them are
 * there: half a VIP would be worse than none.
 */
#ifndef KEEPER_HOLDING_H
#define KEEPER_HOLDING_H

#include <stdbool.h>
#include <stdint.h>

struct ipc_message;
struct keeper;

/* Adds the addresses of a VIP. 0: all are in the kernel; else -errno, and none is. */
int holding_add(struct keeper *keeper, unsigned vip, uint64_t deadline_ns);

/* Renews a piece of the kernel's lifetimes. False: this process has stalled, and deadlines have to
 * be looked at next. */
bool holding_renew(struct keeper *keeper, unsigned vip);

/* Follows IPC_SOLE or IPC_SOLE_END. The renewal that gives the new lifetime sends the answer. */
void holding_set_sole(struct keeper *keeper, const struct ipc_message *request);

#endif

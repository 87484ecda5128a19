// SPDX-License-Identifier: MIT
/*
 * assignment: in a cloud, a held VIP gets traffic only after the hook has assigned its addresses to
 * this node. This tracks what the hook has reported for one VIP, and when to call it again.
 */
#ifndef ENGINE_ASSIGNMENT_H
#define ENGINE_ASSIGNMENT_H

#include "core/mono.h"
#include "ipc/checker.h"

/* All zero: the hook has not said that it assigns this VIP. */
struct assignment {
    uint32_t vip;       /* id of its name; for another one nothing of this counts */
    uint32_t addresses; /* their hash at the last call */
    bool failed;
    uint8_t failures; /* in a row */
    uint8_t confirmations;
    struct mono due; /* the next call, or MONO_NEVER */
    char detail[IPC_DETAIL_MAX];
};

/* Takes the result of a call for `holding` or `reassert`. `vip` is the id of the VIP's name. */
void assignment_note(struct assignment *assignment, uint32_t vip,
                     const struct ipc_hook_result *result, struct mono now);

/* Starts the confirmations anew, after another node may have had the addresses assigned. */
void assignment_doubt(struct assignment *assignment);

/* Returns true once for each call that is due. `addresses` is the present hash of the VIP's. */
bool assignment_take_due(struct assignment *assignment, uint32_t addresses, struct mono now);

/* Returns why the addresses are not assigned to this node, or NULL. */
const char *assignment_move_error(const struct assignment *assignment);

#endif

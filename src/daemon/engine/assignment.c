// SPDX-License-Identifier: MIT
#include "engine/assignment.h"

#include "common/span.h"

#include <string.h>

/* The pauses are 1, 2, 4, 8, 16 and 32 s. A failed call is repeated for ever at the last one. A
 * success is confirmed once after each: that outlasts a former holder's request, and it ends, so
 * the two sides of a split brain do not take the address from each other for ever. */
#define PAUSES 6U

/* A call whose result does not come was lost with its checker. */
#define LOST_NS (60 * NS_PER_S)

void assignment_note(struct assignment *assignment, uint32_t vip,
                     const struct ipc_hook_result *result, struct mono now)
{
    const uint64_t wait_ns = result->wait_s * NS_PER_S;
    uint64_t pause_ns;

    if (assignment->vip != vip || result->end == IPC_HOOK_END_DONE) {
        *assignment = (struct assignment){0};
        if (result->end == IPC_HOOK_END_DONE || result->end == IPC_HOOK_END_FAILED) {
            return; /* an ordinary hook */
        }
        assignment->vip = vip;
    }
    assignment->failed = result->end != IPC_HOOK_END_MOVED;
    memcpy(assignment->detail, result->detail, sizeof assignment->detail);
    if (assignment->failed) {
        pause_ns = NS_PER_S << assignment->failures;
        if (assignment->failures < PAUSES - 1) {
            assignment->failures++;
        }
        assignment->due = mono_add(now, pause_ns > wait_ns ? pause_ns : wait_ns);
        return;
    }
    assignment->failures = 0;
    assignment->due = assignment->confirmations < PAUSES
                          ? mono_add(now, NS_PER_S << assignment->confirmations++)
                          : MONO_NEVER;
}

void assignment_doubt(struct assignment *assignment)
{
    assignment->confirmations = 0;
}

bool assignment_take_due(struct assignment *assignment, uint32_t addresses, struct mono now)
{
    const bool are_others = assignment->addresses != 0 && assignment->addresses != addresses;

    if (assignment->vip == 0) {
        return false;
    }
    assignment->addresses = addresses;
    if (are_others) {
        assignment_doubt(assignment);
    } else if (!mono_reached(now, assignment->due)) {
        return false;
    }
    assignment->due = mono_add(now, LOST_NS);
    return true;
}

const char *assignment_move_error(const struct assignment *assignment)
{
    if (!assignment->failed) {
        return NULL;
    }
    return assignment->detail[0] != '\0' ? assignment->detail : "no reason given";
}

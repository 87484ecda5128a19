// SPDX-License-Identifier: MIT
#pragma once

#include "state.h"

/* Why an elected node does not claim a VIP yet, in the order of SPEC R60. */
enum wait_reason {
    WAIT_NONE,
    /* Another host may have the address. These also end a claim that has begun. */
    WAIT_HELLO,
    WAIT_SILENT_HOLDER,
    /* The election may be about to change. */
    WAIT_RELOAD,
    WAIT_SPREAD,
    /* The node makes sure that it should replace a live holder. These run side by side. */
    WAIT_LINK_TEST,
    WAIT_RECHECK,
    WAIT_SETTLING,
};

struct wait {
    enum wait_reason reason;
    struct mono until; /* the latest end; MONO_NEVER if an event or another timer ends it */
};

/* Returns the first wait that applies. */
struct wait wait_for_claim(const struct core *core, uint8_t vip);
/* Starts whatever an elected standby has to wait for. Returns true if it may claim the VIP now. */
bool wait_step(struct core *core, uint8_t vip);
/* Runs the election, and notes when a new result will have settled. */
void wait_elect(struct core *core, uint8_t vip);

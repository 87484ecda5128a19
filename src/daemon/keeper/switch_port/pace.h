// SPDX-License-Identifier: MIT
/* pace: counts the ARP packets that a port has sent in the last second. Does no I/O. */
#pragma once

#include <stdint.h>

/* The slots cover one second, plus the slot that is being filled. */
#define PACE_SLOTS 21

struct pace {
    uint64_t slot; /* number of the newest slot, counted from time 0 */
    uint32_t packets[PACE_SLOTS];
};

void pace_add(struct pace *pace, uint64_t now_ns, unsigned packets);

/* Returns the packets of the last second. Some may be up to 50 ms older. */
unsigned pace_recent(struct pace *pace, uint64_t now_ns);

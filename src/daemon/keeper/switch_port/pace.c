// SPDX-License-Identifier: MIT
#include "switch_port/pace.h"

#include "common/clock.h"

#define SLOT_NS (NS_PER_S / (PACE_SLOTS - 1))

static void advance(struct pace *pace, uint64_t now_ns)
{
    const uint64_t slot = now_ns / SLOT_NS;

    for (unsigned i = 1; i <= PACE_SLOTS && pace->slot + i <= slot; i++)
        pace->packets[(pace->slot + i) % PACE_SLOTS] = 0;
    pace->slot = slot;
}

void pace_add(struct pace *pace, uint64_t now_ns, unsigned packets)
{
    advance(pace, now_ns);
    pace->packets[pace->slot % PACE_SLOTS] += packets;
}

unsigned pace_recent(struct pace *pace, uint64_t now_ns)
{
    unsigned sum = 0;

    advance(pace, now_ns);
    for (unsigned i = 0; i < PACE_SLOTS; i++)
        sum += pace->packets[i];
    return sum;
}

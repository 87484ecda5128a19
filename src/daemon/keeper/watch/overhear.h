// SPDX-License-Identifier: MIT
/* overhear: receives the beacons of an open cluster ahead of the firewall. */
#pragma once

#include "base/family.h"

#include "ipc/loop.h"

struct keeper;

struct overhear {
    bool is_wanted[KEEPER_FAMILIES];
    int fds[KEEPER_FAMILIES]; /* valid if wanted; negative: open failed */
    unsigned reads;           /* packets read in the current rate-limit window */
    uint64_t window_end_ns;
};

/* Opens and closes sockets as the configuration needs them. */
void overhear_update(struct keeper *keeper);
void overhear_close(struct overhear *overhear);

void overhear_watch(const struct overhear *overhear, struct loop *loop);
void overhear_read(struct keeper *keeper, const struct loop *loop);

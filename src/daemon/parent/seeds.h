// SPDX-License-Identifier: MIT
/*
 * seeds: turns `join` into addresses for the engine. Each DNS name is resolved by a short-lived
 * and confined child, so that no resolver can delay the parent, let alone a heartbeat.
 */
#ifndef PARENT_SEEDS_H
#define PARENT_SEEDS_H

#include "parent.h"

/* Begins anew with the running configuration. */
void seeds_begin(struct parent *parent);

/* What the loop waits for, and until when at most; CLOCK_NEVER_NS: for ever. */
struct pollfd seeds_source(const struct parent *parent);
uint64_t seeds_next_ns(const struct parent *parent);

void seeds_step(struct parent *parent);

/* Ends a lookup that is under way. */
void seeds_end(struct parent *parent);

#endif

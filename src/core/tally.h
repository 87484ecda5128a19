// SPDX-License-Identifier: MIT
#ifndef CORE_TALLY_H
#define CORE_TALLY_H

#include "state.h"

/* A node releases that long before its keeper would have to. */
uint64_t tally_early_ns(const struct core *core, uint8_t vip);
/* The end of the lease, by the claimant's clock. */
struct mono tally_end(const struct core *core, uint8_t vip);
/* Has a majority answered the last heartbeat? */
bool tally_is_answered(const struct core *core, uint8_t vip);
uint8_t tally_needed(const struct core *core, uint8_t vip);
uint8_t tally_granted(const struct core *core, uint8_t vip);
bool tally_is_sure(const struct core *core, uint8_t vip);
struct mono tally_until(const struct core *core, uint8_t vip);
bool tally_is_ending(const struct core *core, uint8_t vip);

#endif

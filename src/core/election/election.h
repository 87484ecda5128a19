// SPDX-License-Identifier: MIT
#pragma once

#include "state.h"

uint8_t election_best(const struct core *core, uint8_t vip, uint64_t excluded);
uint64_t election_top(const struct core *core, uint8_t vip, uint64_t excluded, uint8_t count);
uint64_t election_successors(const struct core *core, uint8_t vip, uint8_t holder, uint8_t count);
uint64_t election_tied(const struct core *core, uint8_t vip, uint64_t excluded);
int election_compare(const struct core *core, uint8_t vip, uint8_t a, uint8_t b);
bool election_is_fitter(const struct core *core, uint8_t vip, uint8_t a, uint8_t b);
bool election_has_better_container(const struct core *core, uint8_t vip, uint8_t a, uint8_t b);
bool election_prefers(const struct core *core, uint8_t vip, uint8_t a, uint8_t b);
bool election_wins_tie(const struct core *core, uint8_t vip, uint8_t a, uint8_t b);
uint8_t election_failed_successor(const struct core *core, uint8_t vip);
uint8_t election_holder(const struct core *core, uint8_t vip);
/* Returns the holder, unless that is this node, or NODE_NONE. */
uint8_t election_other_holder(const struct core *core, uint8_t vip);
bool election_is_vacant(const struct core *core, uint8_t vip, uint64_t excluded);
/* The tiers of the election; lower is better [SPEC R52]. */
constexpr uint8_t TIER_HEALTHY = 0;
constexpr uint8_t TIER_UNHEALTHY = 1;
constexpr uint8_t TIER_DRAINED = 2;
uint8_t election_tier(const struct core *core, uint8_t vip, uint8_t node);
uint64_t election_mix(uint64_t word);

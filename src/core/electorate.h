// SPDX-License-Identifier: MIT
#ifndef CORE_ELECTORATE_H
#define CORE_ELECTORATE_H

#include "state.h"

void electorate_init(struct core *core);
/* `next` will take the place of core->config. */
void electorate_reload(struct core *core, const struct core_config *next,
                       const struct core_reload *reload);
void electorate_heard(struct core *core, uint8_t node);
void electorate_step(struct core *core);
struct mono electorate_deadline(const struct core *core);
/* Hash of the set in which this node's vote counts for a claim of `peer` [SPEC R102]. */
uint32_t electorate_told(const struct core *core, uint8_t peer);
bool electorate_is_known(const struct core *core, uint32_t hash);
void electorate_grant(const struct core *core, struct lease *lease, const struct ballot *ballot);
/* When the newest claim was sent that enough voters have granted [SPEC R101]; 0: none. */
struct mono electorate_sent(const struct core *core, const struct lease *lease);
/* The voters before a change that is not done, and the majority of them that is needed; none, 0. */
uint64_t electorate_former(const struct core *core);
uint8_t electorate_former_needed(const struct core *core);
/* How many votes are needed: of the larger set, while it changes. */
uint8_t electorate_needed(const struct core *core);
/* Would the votes of these nodes be enough? */
bool electorate_is_majority(const struct core *core, uint64_t nodes);
/* Would a majority refuse the lease that `node` claims for the VIP? Judged by the leases in the
 * records of the live voters [SPEC R93]. */
bool electorate_would_refuse(const struct core *core, uint8_t vip, uint8_t node);
/* Might `claimant` be unable to count a majority, because the others vote in another set of voters
 * than its own? Judged by the votes for this node, which holds a VIP [SPEC R105]. */
bool electorate_is_divided(const struct core *core, uint8_t claimant);

#endif

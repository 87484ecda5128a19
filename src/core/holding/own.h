// SPDX-License-Identifier: MIT
#pragma once

#include "state.h"

/* Composes core->draft, the record that this node would send now. core_step() and vip_set_state()
 * keep it up to date. */
void own_compose(struct core *core);
/* Returns the bitmask of VIPs whose addresses may be in the kernel. */
uint64_t own_held_vips(const struct core *core);
/* Is this node unable to send heartbeats, so that a peer will take over? [SPEC R64] */
bool own_cannot_send(const struct core *core);
/* Returns the MOTIVE_* bits that apply to this node and the VIP. */
unsigned own_motives(const struct core *core, uint8_t vip);
bool own_is_candidate(const struct core *core, uint8_t vip);
/* Returns until when an unhealthy node waits for a peer that has started and has no check results
 * yet, because that peer may be about to outrank it. */
struct mono own_awaits_checks(const struct core *core, uint8_t vip);
bool own_sees_majority(const struct core *core);
/* Makes the next record carry this VIP's link report (its MAC addresses and probe results). */
void own_report_link(struct core *core, uint8_t vip);

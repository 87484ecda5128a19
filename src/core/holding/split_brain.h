// SPDX-License-Identifier: MIT
#pragma once

#include "state.h"

/* Notes whether this node adds the VIP while it hears nobody, as behind a port that does not
 * forward yet. It then loses a split brain against a holder that served [SPEC R67]. */
void split_brain_on_claim(struct core *core, uint8_t vip);
/* Notes that this holder has heard nobody `since` it lost its last peer. It then yields to a holder
 * that has served meanwhile, but not to one that heard nobody either [SPEC R67]. */
void split_brain_on_stranded(struct core *core, uint8_t vip, struct mono since);
/* Notes that something has arrived. That ends the isolation, unless another holder appears soon. */
void split_brain_on_packet(struct core *core, uint8_t vip);
/* Notes that the host with this MAC answers for the VIP. A holder that was isolated leaves the
 * clients to that host, unless the host is a deaf peer, which cannot serve them. */
void split_brain_on_frame(struct core *core, uint8_t vip, uint64_t mac);

/* Is another node holding or releasing a VIP that this node holds? */
bool split_brain_exists(const struct core *core);
void split_brain_update(struct core *core, uint8_t vip);
uint8_t split_brain_winner(const struct core *core, uint8_t vip);
bool split_brain_is_deaf(const struct core *core, uint8_t node);
void split_brain_forget(struct core *core, uint8_t node);
void split_brain_handle_gap(struct core *core, uint8_t node, uint64_t missed);
/* Returns when this node releases the VIP to a second holder that has not yielded. */
struct mono split_brain_yields_at(const struct core *core, uint8_t vip);
void split_brain_judge_deafness(struct core *core, uint8_t vip);
/* Returns the other live peers that claim or hold a VIP that `node` claims or holds. */
uint64_t split_brain_contenders(const struct core *core, uint8_t node);
void split_brain_reply(struct core *core, uint8_t node);
void split_brain_introduce(struct core *core, uint8_t node, bool straight, bool is_new);

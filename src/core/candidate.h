// SPDX-License-Identifier: MIT
#ifndef CORE_CANDIDATE_H
#define CORE_CANDIDATE_H

#include "state.h"

bool candidate_is_claimed(const struct core *core);
struct mono candidate_deadline(const struct core *core, uint8_t vip);
void candidate_begin(struct core *core, uint8_t vip);
void candidate_seek(struct core *core, uint8_t vip);
/* Lets other nodes claim for two leases. Nothing of the VIP is in the kernel. */
void candidate_withdraw(struct core *core, uint8_t vip, enum reason reason);
void candidate_is_late(struct core *core, uint8_t vip);
void candidate_renew(struct core *core, uint8_t vip);
void candidate_take(struct core *core, const struct message_in *message);
void candidate_published(struct core *core, bool beat);
void candidate_finish(struct core *core);

#endif

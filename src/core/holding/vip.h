// SPDX-License-Identifier: MIT
#pragma once

#include "state.h"

bool vip_is_being_freed(const struct core *core, uint8_t vip);
void vip_reload(struct core *core, const struct core_reload *reload);
void vip_set_state(struct core *core, uint8_t vip, enum vip_state state, enum reason reason);
/* Reports that this standby does not take over from the silent `holder` yet. */
void vip_report_wait(struct core *core, uint8_t vip, uint8_t holder, enum reason reason);
/* Has the deadline passed, including any extension because no other node can take over? [SPEC R37,
 * R48] */
bool vip_is_overdue(const struct core *core, uint8_t vip);
void vip_extend_deadline(struct core *core, uint8_t vip);
void vip_extend_leases(struct core *core);
void vip_retain_former_deadlines(struct core *core);
/* Restores addresses that another program removed. The deadline is not extended, because no
 * heartbeat goes out with this request [SPEC R69]. */
void vip_restore(struct core *core, uint8_t vip);
void vip_send_request(struct core *core, uint8_t vip, enum action_type type);
void vip_withdraw(struct core *core, uint8_t vip, enum reason reason);
void vip_note_assigned(struct core *core, uint8_t vip, enum assigned assigned);
void vip_remove_addresses(struct core *core, uint8_t vip);
void vip_publish_release(struct core *core, uint8_t vip, uint8_t to);
void vip_release(struct core *core, uint8_t vip, uint8_t to, enum reason reason);
void vip_fault(struct core *core, uint8_t vip, enum reason reason, int32_t error);
void vip_announce(struct core *core, uint8_t vip);
void vip_announce_once(struct core *core, uint8_t vip, uint16_t index);
void vip_announce_at(struct core *core, uint8_t vip, struct mono at);
void vip_postpone_announcements(struct core *core, uint8_t vip, struct mono until);
void vip_listen_until(struct core *core, uint8_t vip, struct mono until);
void vip_announce_again(struct core *core, uint8_t vip);
/* Advances the epoch to that of the node's record, if higher. */
void vip_update_epoch(struct core *core, uint8_t node);
/* Assigns a new epoch (takeover number) when this node takes a routed VIP. */
void vip_epoch_begin(struct core *core, uint8_t vip);

// SPDX-License-Identifier: MIT
/* The state machine of one VIP on this node: address.c, claim.c and arbiter.c. */
#pragma once

#include "state.h"

void address_handle_report(struct core *core, const struct event *event);
void address_timer(struct core *core, uint8_t vip);
void address_deadline(struct core *core, uint8_t vip);

void claim_end_backoff(struct core *core, uint8_t vip);
void claim_begin(struct core *core, uint8_t vip);
void claim_step(struct core *core, uint8_t vip);
uint8_t claim_waits_for(const struct core *core, uint8_t vip);
/* Must this node read all queued datagrams before it adds the address? */
bool claim_must_read_first(const struct core *core, uint8_t vip);
struct mono claim_contest_deadline(const struct core *core, uint8_t vip);
/* Returns the time by which the successor must have taken the VIP. */
struct mono claim_successor_deadline(const struct core *core, uint8_t vip);
void claim_answered(struct core *core, uint8_t vip, uint64_t mac);
void claim_handle_freed(struct core *core, uint8_t vip);
void claim_probe_again(struct core *core, uint8_t vip);
void claim_end_fault(struct core *core, uint8_t vip);

void arbiter_step(struct core *core, uint8_t vip, bool timer);
struct mono arbiter_deadline(const struct core *core, uint8_t vip);

// SPDX-License-Identifier: MIT
#pragma once

#include "state.h"

bool linkprobe_is_possible(const struct core *core, uint8_t vip);
/* Does this node hold the VIP in available mode, in which the link decides between two holders? */
bool linkprobe_contends(const struct core *core, uint8_t vip);
/* Has the node been suspected for long enough to look for it on the link? */
bool linkprobe_is_silent(const struct core *core, uint8_t node);
/* Returns the time between unanswered probes for that node. */
uint64_t linkprobe_spacing_ns(const struct member *member);
/* Sends a link probe to `mac`, or to all hosts if that is MAC_NONE, at most once per step. A
 * holder's kernel replies to it, and in mode available so does its daemon. */
void linkprobe_send(struct core *core, uint8_t vip, uint64_t mac);
/* Returns true if the current round of the suspicion of `node` is due a link probe, and counts that
 * probe [SPEC R74]. */
bool linkprobe_take_turn(struct core *core, uint8_t vip, uint8_t node);
/* Probes the gateway or other hosts, unless the link has delivered a frame since `since`. */
void linkprobe_ask_neighbours(struct core *core, uint8_t vip, struct mono since);

/* Notes that a packet reached this node at `at` or later: a datagram, an ICMP error or a frame. */
void linkprobe_on_packet(struct core *core, struct mono at);
void linkprobe_handle(struct core *core, const struct event *event);
/* Handles a frame in which `mac` uses the VIP. If this node is the holder and the sender is a peer
 * not known to hold or claim the VIP, probes that peer on the link. */
void linkprobe_on_frame(struct core *core, uint8_t vip, const uint8_t mac[static 6]);
/* Sends the link probes that are due, and decides which failovers must wait. Runs before the VIP
 * state machines. */
void linkprobe_step(struct core *core);
struct mono linkprobe_deadline(const struct core *core);
void linkprobe_reload(struct core *core, const struct core_reload *reload);

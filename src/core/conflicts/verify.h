// SPDX-License-Identifier: MIT
#pragma once

#include "state.h"

void verify_step(struct core *core);
/* Notes whether the keeper has yet to see a probe pass the VIP's port [SPEC R161]. */
void verify_set_untested(struct core *core, uint8_t vip, bool is_untested);
/* Are probes known to reach the holder's kernel, and its replies to reach this node? */
bool verify_probes_pass(const struct core *core, uint8_t vip);
struct mono verify_deadline(const struct core *core);
/* Handles a frame in which `mac` uses an address of the VIP. */
void verify_on_frame(struct core *core, const struct event *event, uint64_t mac);
void verify_on_ping(struct core *core, const struct event *event);
/* Handles the results of the node's probes of the VIP, as reported in its record. */
void verify_on_record(struct core *core, uint8_t node, uint8_t vip);
/* Notes that a dead or departed node no longer confirms that any holder is reachable. */
void verify_on_node_lost(struct core *core, uint8_t node);
/* Discards the probe results of a node that has restarted. */
void verify_forget(struct core *core, uint8_t node);
/* Returns the time since the current holder last replied to a standby, or VIEW_UNKNOWN_NS. */
uint64_t verify_lost_ns(const struct core *core, uint8_t vip, struct mono now);
/* Adds the result of this node's probes of the VIP to `link`. */
void verify_compose(const struct core *core, uint8_t vip, struct record_link *link);
/* The live nodes whose probes the VIP's current holder answers, and does not answer. */
struct verify_results {
    uint64_t verified;
    uint64_t unverified;
};
struct verify_results verify_results(const struct core *core, uint8_t vip);
void verify_reload(struct core *core, const struct core_config *former,
                   const struct core_reload *reload);

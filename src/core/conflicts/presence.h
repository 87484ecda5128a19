// SPDX-License-Identifier: MIT
#pragma once

#include "state.h"

/* The wait for the replies to a test. */
#define PRESENCE_REPLY_NS (500 * NS_PER_MS)

/* Sends an echo request on the link of each VIP, and optionally probes the neighbours there. */
void presence_test_links(struct core *core, bool probes_neighbours);
/* Has the keeper yet to send the last test, or to read its replies? [SPEC R163] */
bool presence_is_pending(const struct core *core);
/* Notes a link frame from the daemon of `node`, which may be NODE_NONE. */
void presence_note_frame(struct core *core, uint8_t node);
/* Handles EVENT_LINK_PROBE. */
void presence_on_link_probe(struct core *core, const struct event *event);
/* Has this node received nothing since `since`, although it probed a neighbour or has lost a link?
 * Without a neighbour to probe, silence proves nothing. */
bool presence_is_cut_off(const struct core *core, struct mono since);

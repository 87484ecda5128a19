// SPDX-License-Identifier: MIT
#pragma once

#include "state.h"

/* Notes a datagram from the peer's confirmed incarnation. */
void records_note_direct(struct core *core, uint8_t peer);
void records_challenge(struct core *core, uint8_t node, uint8_t peer);
/* Returns the record's author if the record is newer than the stored one, or else NODE_NONE. An
 * unconfirmed incarnation is challenged through `peer`. */
uint8_t records_find_newer(struct core *core, const struct record *record, uint8_t peer);
void records_store(struct core *core, uint8_t node, const struct record *record);

/* A renewal is a short heartbeat which says that the last record still applies [SPEC R16]. */
enum renewal_result {
    RENEWAL_STORED,
    RENEWAL_IGNORED,
    RENEWAL_REQUESTED, /* that record was lost, and the peer is asked for it */
};
enum renewal_result records_renew(struct core *core, const struct message_in *message);
/* Stores a renewal that is known to change nothing else. */
void records_renew_bare(struct core *core, const struct message_in *message);

/* Notes when the node's stored or renewed record was sent, and by which path it came. */
void records_note_arrival(struct core *core, uint8_t node, const struct message_in *message,
                          struct mono sent);
/* Returns true if the node was dead, and is now alive. */
bool records_revive(struct core *core, uint8_t node, const struct message_in *message);
/* Makes `peer`, which has just relayed a record of `node`, its first relay [SPEC R14]. */
void records_prefer_relay(struct core *core, uint8_t node, uint8_t peer);
/* Notes the message's reply to a probe, if it has one. */
void records_note_reply(struct core *core, const struct message_in *message);
void records_sample_rtt(struct member *member, uint64_t rtt_ns, uint64_t interval_ns);

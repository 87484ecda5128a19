// SPDX-License-Identifier: MIT
#pragma once

#include "core/core.h"
#include "core/view.h"

struct member {
    enum member_state state;
    bool hears_me;              /* its records do not list this node as missing */
    bool is_challenged;         /* being challenged because another incarnation appeared */
    bool has_rejected_path;     /* a firewall rejects a path: it was heard despite a closed port */
    uint8_t samples;            /* round-trip samples, capped at TIMING_SAMPLES_FEW */
    uint8_t via;                /* node that relayed its newest record, or NODE_NONE */
    uint8_t relays[RELAYS_MAX]; /* nodes chosen to relay its records */
    uint8_t dead_count;
    uint8_t entry[VIPS_MAX]; /* index in record.vips per local VIP, or ENTRY_NONE */
    uint64_t incarnation;    /* last confirmed incarnation, possibly ended; 0: none */
    uint64_t seq;
    uint64_t dead[DEAD_INCARNATIONS_MAX];
    uint64_t dead_announced;    /* bitmask of entries in `dead` that announced their end */
    struct mono evaluated;      /* when its record was last evaluated in full */
    struct mono heard;          /* earliest possible send time of the newest record */
    uint64_t next_ns;           /* its longer interval towards this node; 0: as in its record */
    struct mono direct;         /* time of its last direct datagram */
    struct mono died;           /* when it was last declared dead */
    struct mono beats_since;    /* start of its gapless run of records [SPEC R38] */
    struct mono closed;         /* last time that ICMP reported its port closed */
    struct mono closed_before;  /* the report before that one */
    struct mono confirmed;      /* when `incarnation` was confirmed */
    uint64_t challenge;         /* the outstanding challenge; 0: none */
    struct mono challenged[2];  /* when it was last challenged: directly, and by relay */
    uint64_t relay_challengers; /* challengers for which this node relays its response */
    struct mono responded;      /* when its challenge (own slot: a duplicate's) was answered */
    uint64_t waiting_peers;     /* bitmask of peers waiting for its next record */
    struct mono waiting_until;
    struct mono challenge_relayed; /* when a challenge was last forwarded to it */
    struct mono queried;           /* when it was last probed on behalf of a peer */
    struct mono probed;            /* when it was last probed to revive it or fetch a record */
    struct mono sent_to_duplicate; /* when its record was last sent to a duplicate node */
    struct mono answered;          /* when the newest probe that it replied to was sent */
    uint64_t raw_rtt_ns;           /* smoothed round trip, uncapped, for status only */
    struct mono slow_since;        /* since when its replies take longer than T, or 0 */
    uint8_t raw_samples;
    uint64_t srtt_ns;
    uint64_t rttvar_ns;
    struct record record;
};
/* Has the node ever been confirmed? `record` then belongs to `incarnation`. */
static inline bool member_has_record(const struct member *member)
{
    return member->incarnation != 0;
}

constexpr uint8_t ENTRY_NONE = 255;

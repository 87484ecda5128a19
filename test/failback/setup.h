// SPDX-License-Identifier: MIT
/* setup: the configuration files of a cluster whose VIP does not fail back. */
#ifndef FAILBACK_SETUP_H
#define FAILBACK_SETUP_H

#include "common/bits.h"
#include "conf/conf.h"

#define BIT(index) (UINT64_C(1) << (index))

constexpr uint8_t SETUP_NODES_MAX = 3;

/* The ways to say that a VIP does not fail back. */
enum spelling : uint8_t {
    SPELLING_OFF,   /* preempt = false */
    SPELLING_NEVER, /* preempt_delay = never */
    SPELLING_STAYS, /* a hook, or a role check alone */
    SPELLING_COUNT,
};

/* The first node has the highest priority. Every node checks its service, without a weight. */
struct setup {
    uint8_t node_count;
    bool is_quorum;
    bool has_pause_tolerance;
    bool has_startup_delay;
    bool is_group;       /* of two VIPs */
    uint8_t unspelt;     /* bitmask of the VIPs of that group that have no setting */
    uint8_t weighted;    /* bitmask of the nodes that also have a check with a weight */
    bool has_role_check; /* instead of that check */
    bool only_preferred; /* only the first node has `never`, or the hook */
    bool is_respelt;     /* reloads change the spelling, one node at a time */
};

const char *setup_node_name(uint8_t node);
const char *setup_spelling_name(enum spelling spelling);
/* Writes the node's configuration as text, and reads it as the daemon does. The check with the
 * weight or the role comes first, and the service's check last. */
void setup_read(const struct setup *setup, uint8_t node, enum spelling spelling, struct conf *ret);

#endif

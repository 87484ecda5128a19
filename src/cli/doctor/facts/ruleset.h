// SPDX-License-Identifier: MIT
/*
 * ruleset: determines what firewall rules would do with a heartbeat. The rules are in the JSON
 * format of nft(8), which libnftables-json(5) describes; iptables rules are converted to that
 * format.
 */
#pragma once

#include "conf/conf.h"

#include <jansson.h>
#include <stdio.h>

struct ruleset_packet {
    struct conf_address source;
    struct conf_address destination;
    const char *interface; /* nullptr: not known */
    const char *state;     /* conntrack state: "new" or "established" */
    unsigned port;         /* both source and destination port */
};

/* What happens to a packet. The order makes the worst of several outcomes their maximum. */
enum ruleset_fate {
    RULESET_PASSES,
    RULESET_UNSURE, /* depends on something that is not evaluated here, such as a rate limit */
    RULESET_DROPPED,
};

/* Evaluates the rules for the packet, starting at a base chain. Sets `ret_rule` to the rule that
 * drops the packet, or to nullptr if no rule does. */
enum ruleset_fate ruleset_evaluate(const json_t *rules, const json_t *chain,
                                   const struct ruleset_packet *packet, const json_t **ret_rule);

/* Appends the output of iptables-save to the array `rules`, with `program` as the family. */
void ruleset_add_iptables(json_t *rules, const char *program, FILE *saved);

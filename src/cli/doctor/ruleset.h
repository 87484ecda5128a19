// SPDX-License-Identifier: MIT
/*
 * ruleset: follows a heartbeat through firewall rules in the JSON of nft(8), which
 * libnftables-json(5) describes. Rules of iptables are converted to that form.
 */
#ifndef DOCTOR_RULESET_H
#define DOCTOR_RULESET_H

#include "conf/conf.h"

#include <jansson.h>
#include <stdio.h>

struct ruleset_packet {
    struct conf_address source;
    struct conf_address destination;
    const char *interface; /* NULL: not known */
    const char *state;     /* conntrack state: "new" or "established" */
    unsigned port;         /* both source and destination port */
};

/* Ordered, so that the worst of several is their maximum. */
enum ruleset_fate {
    RULESET_PASSES,
    RULESET_UNSURE, /* depends on something that is not evaluated here, such as a rate limit */
    RULESET_DROPPED,
};

/* Follows the packet from a base chain. Sets `ret_rule` to the rule that drops it, or to NULL if no
 * rule does. */
enum ruleset_fate ruleset_follow(const json_t *rules, const json_t *chain,
                                 const struct ruleset_packet *packet, const json_t **ret_rule);

/* Appends the output of iptables-save to the array `rules`, with `program` as the family. */
void ruleset_add_iptables(json_t *rules, const char *program, FILE *saved);

#endif

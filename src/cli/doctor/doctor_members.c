// SPDX-License-Identifier: MIT
/* The nodes that an open cluster has found, and the hosts that cannot join a cluster. */
#include "doctor.h"

#include "conf/members.h"
#include "host/identity.h"
#include "shared/facts.h"
#include "status/refusal.h"

#include <string.h>

static void read_node(const json_t *facts, struct conf_node *ret)
{
    const json_t *addresses = json_object_get(facts, "addresses");

    *ret = (struct conf_node){.priority = CONF_PRIORITY_DEFAULT, .joined = true};
    (void)snprintf(ret->name, sizeof(ret->name), "%s", facts_text_or(facts, "name", "?"));
    for (size_t i = 0; i < CONF_PATHS_MAX; i++) {
        const char *text = json_string_value(json_array_get(addresses, i));

        if (text != NULL && conf_address_parse(text, &ret->addresses[ret->address_count]))
            ret->address_count++;
    }
}

void doctor_add_members(struct doctor *doctor)
{
    struct conf *conf = &doctor->conf;
    const json_t *facts;
    size_t i;

    json_array_foreach(json_object_get(doctor->facts, "nodes"), i, facts)
    {
        struct conf_node node;

        read_node(facts, &node);
        if (conf_node_index(conf, node.name) < 0)
            (void)conf_members_add(conf, &node);
    }
    if (facts_text(doctor->facts, "node") == NULL)
        doctor->has_conf = identity_find(conf, NULL, &doctor->conf_error) >= 0;
}

static void say_refusal(struct refusal_text text, enum doctor_result result,
                        struct doctor_line *line)
{
    doctor_say(line, result, "%s", text.problem);
    doctor_remedy(line, "To correct it, %s", text.remedy);
}

void doctor_members(const struct doctor *doctor, struct doctor_line *line)
{
    const size_t count = json_array_size(json_object_get(doctor->facts, "nodes"));
    const json_t *refusal;
    size_t i;

    if (json_is_object(json_object_get(doctor->facts, "refused_by")))
        say_refusal(refusal_of_self(doctor->facts), DOCTOR_FAIL, line);
    json_array_foreach(json_object_get(doctor->facts, "refuses"), i, refusal)
    {
        say_refusal(refusal_of_other(doctor->facts, refusal), DOCTOR_WARN, line);
    }
    if (line->detail[0] != '\0')
        return;
    if (!facts_is_true(doctor->facts, "open")) {
        doctor_say(line, DOCTOR_OK,
                   "the cluster is closed, and no unlisted host has tried to join");
    } else if (count > 1) {
        doctor_say(line, DOCTOR_OK, "the cluster is open, and has %zu nodes", count);
    } else {
        doctor_say(line, DOCTOR_WARN, "the cluster is open, and no other node has been found%s",
                   facts_number(json_object_get(doctor->facts, "counters"), "beacons_dropped") > 0
                       ? "; hosts with a different key or cluster name were heard"
                       : "");
        doctor_remedy(
            line,
            "Start another node with the same key and cluster name, and allow UDP port %u from the "
            "whole network; if broadcasts are blocked, set join to another node's address",
            doctor->conf.port);
    }
}

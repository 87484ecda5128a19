// SPDX-License-Identifier: MIT
#include "status/refusal.h"

#include "shared/facts.h"
#include "status/advice.h"

#include <stdio.h>

#define MAKE_ROOM "run 'vipgossip forget NODE' on %s for a node that is gone"
#define RENAME    "give %s a host name of its own, or set VIPGOSSIP_NODE, and restart it"

static const char *address_at(const json_t *host, size_t index)
{
    const char *text = json_string_value(json_array_get(json_object_get(host, "addresses"), index));

    return text != NULL ? text : "?";
}

/* The section that lists `host`, which has a name, addresses and a priority. */
static void say_section(const json_t *host, struct refusal_text *ret)
{
    const size_t count = json_array_size(json_object_get(host, "addresses"));
    char addresses[256] = "";
    size_t length = 0;

    for (size_t i = 0; i < count && length < sizeof(addresses); i++)
        length += (size_t)snprintf(addresses + length, sizeof(addresses) - length, "%s\"%s\"",
                                   i > 0 ? ", " : "", address_at(host, i));
    (void)snprintf(ret->remedy, sizeof(ret->remedy),
                   "add this to vipgossip.conf on every node and run 'vipgossip reload' there: "
                   "node \"%.63s\" { address = %s%s%s priority = %d }",
                   facts_text_or(host, "name", "?"), count > 1 ? "{" : "", addresses,
                   count > 1 ? "}" : "", (int)facts_number(host, "priority"));
}

static void say_listing(const json_t *facts, const json_t *host, struct refusal_text *ret)
{
    if (advice_is_environment(facts))
        (void)snprintf(ret->remedy, sizeof(ret->remedy),
                       "add %.63s=%d to VIPGOSSIP_PEERS on every node, and %.100s",
                       address_at(host, 0), (int)facts_number(host, "priority"),
                       advice_apply(facts, "each").text);
    else
        say_section(host, ret);
}

static const json_t *find_self(const json_t *facts)
{
    const json_t *node;
    size_t i;

    json_array_foreach(json_object_get(facts, "nodes"), i, node)
    {
        if (facts_is_true(node, "self"))
            return node;
    }
    return NULL;
}

struct refusal_text refusal_of_self(const json_t *facts)
{
    const json_t *refusal = json_object_get(facts, "refused_by");
    const char *self = facts_text_or(facts, "node", "this node");
    const char *other = facts_text_or(refusal, "name", "?");
    struct refusal_text ret;

    if (facts_is(refusal, "why", "unlisted")) {
        (void)snprintf(ret.problem, sizeof(ret.problem),
                       "%s has the cluster key, but is not listed on %s", self, other);
        say_listing(facts, find_self(facts), &ret);
    } else if (facts_is(refusal, "why", "full")) {
        (void)snprintf(ret.problem, sizeof(ret.problem),
                       "%s cannot join: the cluster is full, with 64 nodes", self);
        (void)snprintf(ret.remedy, sizeof(ret.remedy), MAKE_ROOM, other);
    } else {
        (void)snprintf(ret.problem, sizeof(ret.problem),
                       "this host cannot join as %s: the host at %s has the same name", self,
                       facts_text_or(refusal, "name_used_at", "?"));
        (void)snprintf(ret.remedy, sizeof(ret.remedy), RENAME, "one of the two");
    }
    return ret;
}

struct refusal_text refusal_of_other(const json_t *facts, const json_t *refusal)
{
    const char *self = facts_text_or(facts, "node", "this node");
    const char *other = facts_text_or(refusal, "name", "?");
    const char *address = address_at(refusal, 0);
    struct refusal_text ret;

    if (facts_is(refusal, "why", "unlisted")) {
        (void)snprintf(ret.problem, sizeof(ret.problem),
                       "%s at %s has the cluster key, but is not listed on %s", other, address,
                       self);
        say_listing(facts, refusal, &ret);
    } else if (facts_is(refusal, "why", "full")) {
        (void)snprintf(ret.problem, sizeof(ret.problem),
                       "%s at %s cannot join: the cluster is full, with 64 nodes", other, address);
        (void)snprintf(ret.remedy, sizeof(ret.remedy), MAKE_ROOM, self);
    } else {
        (void)snprintf(ret.problem, sizeof(ret.problem),
                       "the host at %s cannot join as %s: the host at %s has the same name",
                       address, other, facts_text_or(refusal, "name_used_at", "?"));
        (void)snprintf(ret.remedy, sizeof(ret.remedy), RENAME, address);
    }
    return ret;
}

// SPDX-License-Identifier: MIT
#include "status/refusal.h"

#include "status/advice.h"

#include <stdio.h>
#include <string.h>

#define MAKE_ROOM "run 'vipgossip forget NODE' on %s for a node that is gone"
#define RENAME \
    "if %.63s is a copy, give it a host name of its own, or set VIPGOSSIP_NODE, and restart it"

/* The section that lists `host`. A second section of that name would keep the daemon from starting.
 */
static void say_section(const struct snapshot *facts, const struct snapshot_refusal *host,
                        struct refusal_text *ret)
{
    const size_t count = host->addresses.count;
    char addresses[256] = "";
    size_t length = 0;

    for (size_t i = 0; i < count && length < sizeof(addresses); i++)
        length += (size_t)snprintf(addresses + length, sizeof(addresses) - length, "%s\"%s\"",
                                   i > 0 ? ", " : "", host->addresses.items[i]);
    (void)snprintf(ret->remedy, sizeof(ret->remedy),
                   "add this to %.255s on every node that lacks it, in place of any other section "
                   "for %.63s, and run 'vipgossip reload' there: "
                   "node \"%.63s\" { address = %s%s%s priority = %d }",
                   advice_configuration(facts), host->name, host->name, count > 1 ? "{" : "",
                   addresses, count > 1 ? "}" : "", (int)host->priority);
}

static void say_listing(const struct snapshot *facts, const struct snapshot_refusal *host,
                        struct refusal_text *ret)
{
    if (facts->environment)
        (void)snprintf(ret->remedy, sizeof(ret->remedy),
                       "add %.63s=%d to VIPGOSSIP_PEERS on every node that lacks it, and %.100s",
                       snapshot_first(&host->addresses), (int)host->priority,
                       advice_apply(facts, "each").text);
    else
        say_section(facts, host, ret);
}

/* Only a person knows which of two hosts is the original. */
static void say_renaming(const struct snapshot *facts, const char *host, const char *name,
                         struct refusal_text *ret)
{
    const size_t length = (size_t)snprintf(ret->remedy, sizeof(ret->remedy), RENAME, host);

    if (facts->open)
        (void)snprintf(ret->remedy + length, sizeof(ret->remedy) - length,
                       "; otherwise stop vipgossipd on the other host, and run 'vipgossip forget "
                       "%.63s' on a third node",
                       name);
}

struct refusal_text refusal_of_self(const struct snapshot *facts)
{
    const struct snapshot_refusal *refusal = &facts->refused_by;
    const char *self = snapshot_or(facts->node, "this node");
    const char *other = refusal->name;
    struct refusal_text ret;

    if (refusal->why == REFUSED_IS_UNLISTED) {
        (void)snprintf(ret.problem, sizeof(ret.problem),
                       "%s has the cluster key, but is not listed on %s", self, other);
        const struct snapshot_node *node = snapshot_self(facts);
        const struct snapshot_refusal host = {
            .name = node->name, .addresses = node->addresses, .priority = node->priority};

        say_listing(facts, &host, &ret);
    } else if (refusal->why == REFUSED_IS_FULL) {
        (void)snprintf(ret.problem, sizeof(ret.problem),
                       "%s cannot join: the cluster is full, with 64 nodes", self);
        (void)snprintf(ret.remedy, sizeof(ret.remedy), MAKE_ROOM, other);
    } else {
        if (refusal->name_used_at != NULL)
            (void)snprintf(ret.problem, sizeof(ret.problem),
                           "this host cannot join as %s: the host at %s has the same name", self,
                           refusal->name_used_at);
        else
            (void)snprintf(ret.problem, sizeof(ret.problem),
                           "this host cannot join as %s: it gave that name up to another host, "
                           "which does not answer now",
                           self);
        say_renaming(facts, "this host", self, &ret);
        if (facts->open && facts->state_dir != NULL)
            (void)snprintf(ret.remedy + strlen(ret.remedy), sizeof(ret.remedy) - strlen(ret.remedy),
                           "; without a third node, delete %s/" CONF_IDENTITY_FILE
                           " here and restart",
                           facts->state_dir);
    }
    return ret;
}

struct refusal_text refusal_of_other(const struct snapshot *facts,
                                     const struct snapshot_refusal *refusal)
{
    const char *self = snapshot_or(facts->node, "this node");
    const char *other = refusal->name;
    const char *address = snapshot_first(&refusal->addresses);
    struct refusal_text ret;

    if (refusal->why == REFUSED_IS_UNLISTED) {
        (void)snprintf(ret.problem, sizeof(ret.problem),
                       "%s at %s has the cluster key, but is not listed on %s", other, address,
                       self);
        if (facts->is_file_newer)
            (void)snprintf(ret.remedy, sizeof(ret.remedy),
                           "%.255s has changed since vipgossipd read it: %s", facts->config_file,
                           advice_apply(facts, self).text);
        else
            say_listing(facts, refusal, &ret);
    } else if (refusal->why == REFUSED_IS_FULL) {
        (void)snprintf(ret.problem, sizeof(ret.problem),
                       "%s at %s cannot join: the cluster is full, with 64 nodes", other, address);
        (void)snprintf(ret.remedy, sizeof(ret.remedy), MAKE_ROOM, self);
    } else {
        (void)snprintf(ret.problem, sizeof(ret.problem),
                       "the host at %s cannot join as %s: the host at %s has the same name",
                       address, other, snapshot_or(refusal->name_used_at, "?"));
        say_renaming(facts, address, other, &ret);
    }
    return ret;
}

// SPDX-License-Identifier: MIT
/* `vipgossip forget NODE`: removes a dead node from an open cluster. */
#include "common/name.h"
#include "conf/conf.h"
#include "ipc/control.h"
#include "shared/query.h"
#include "shared/subcommands.h"
#include "status/snapshot.h"

#define TIMEOUT_MS 10000

/* The nodes that best match a name. */
struct node_match {
    enum name_match match;
    unsigned count;
    bool is_alive;                /* state of the last match */
    char name[CONF_NAME_MAX + 1]; /* name of the last match */
};

/* Looks up a node. Returns CLI_DONE, or an exit code after printing the error. */
static int find_node(const struct invocation *invocation, const char *name, struct node_match *ret)
{
    struct snapshot *facts;
    const int code = snapshot_query(invocation, &facts);

    *ret = (struct node_match){.match = NAME_SHORT};
    if (code != CLI_DONE)
        return code;
    EACH_NODE (node, facts) {
        const enum name_match match = name_match(node->name, name);

        if (match < ret->match)
            continue;
        ret->count = match > ret->match ? 1 : ret->count + 1;
        ret->match = match;
        ret->is_alive = node->state == NODE_IS_ALIVE;
        (void)snprintf(ret->name, sizeof(ret->name), "%s", node->name);
    }
    snapshot_free(facts);
    return CLI_DONE;
}

/* Returns true if the dead node is still listed. A live node of that name is a new host that was
 * waiting for the name. */
static bool is_still_listed(const struct node_match *found)
{
    return found->match == NAME_EXACT && !found->is_alive;
}

static int forget_node(const struct invocation *invocation, const char *name)
{
    const int64_t end_ms = clock_now_ms() + TIMEOUT_MS;
    char request[CONTROL_REQUEST_MAX];
    struct node_match found = {.match = NAME_EXACT};
    json_t *answer = nullptr;

    (void)snprintf(request, sizeof(request), CONTROL_FORGET " %s", name);
    int code = query_daemon(invocation, request, &answer);
    json_decref(answer);
    while (code == CLI_DONE && is_still_listed(&found) && clock_now_ms() < end_ms) {
        query_pause_ms(QUERY_POLL_MS);
        code = find_node(invocation, name, &found);
    }
    if (code != CLI_DONE)
        return code;
    if (is_still_listed(&found))
        return CLI_FAIL(CLI_REFUSED, invocation->streams.err,
                        "%s is still listed after %d s: see the daemon's log", name,
                        TIMEOUT_MS / 1000);
    (void)fprintf(invocation->streams.out, "%s was removed from the cluster; it can join again\n",
                  name);
    return CLI_DONE;
}

int forget_command(const struct invocation *invocation)
{
    const char *name = invocation->operand != nullptr ? invocation->operand : "";
    struct node_match found;

    if (!name_is_valid(name))
        return CLI_FAIL(CLI_USAGE, invocation->streams.err,
                        "forget needs the name of a node, as 'vipgossip status' shows it");
    const int code = find_node(invocation, name, &found);
    if (code != CLI_DONE)
        return code;
    if (found.count > 1)
        return CLI_FAIL(CLI_REFUSED, invocation->streams.err,
                        "%s matches %u nodes; give the full name, such as %s", name, found.count,
                        found.name);
    return forget_node(invocation, found.count == 1 ? found.name : name);
}

// SPDX-License-Identifier: MIT
/* `vipgossip forget NODE`: removes a dead node from an open cluster. */
#include "admin/command.h"
#include "common/name.h"
#include "conf/conf.h"
#include "ipc/control.h"
#include "shared/facts.h"
#include "shared/query.h"

#include <string.h>

#define PATIENCE_MS 10000

/* Returns CLI_DONE, or an exit code after saying why. */
static int is_listed(const struct invocation *invocation, bool *ret)
{
    json_t *facts = NULL;
    const int code = query_daemon(invocation, CONTROL_STATUS, &facts);
    const json_t *node;
    size_t i;

    *ret = false;
    json_array_foreach(json_object_get(facts, "nodes"), i, node)
    {
        *ret |= facts_is(node, "name", invocation->operand);
    }
    json_decref(facts);
    return code;
}

int forget_command(const struct invocation *invocation)
{
    const int64_t end_ms = query_now_ms() + PATIENCE_MS;
    const char *name = invocation->operand != NULL ? invocation->operand : "";
    const size_t length = strlen(name);
    char request[CONTROL_REQUEST_MAX];
    json_t *answer = NULL;
    bool listed = true;

    if (length == 0 || length > CONF_NAME_MAX || strspn(name, NAME_CHARACTERS) != length) {
        (void)fprintf(
            invocation->streams.err,
            "vipgossip: forget needs the name of a node, as 'vipgossip status' shows it\n");
        return CLI_USAGE;
    }
    (void)snprintf(request, sizeof(request), CONTROL_FORGET " %s", name);
    int code = query_daemon(invocation, request, &answer);
    json_decref(answer);
    while (code == CLI_DONE && listed && query_now_ms() < end_ms) {
        query_pause_ms(QUERY_POLL_MS);
        code = is_listed(invocation, &listed);
    }
    if (code != CLI_DONE)
        return code;
    if (listed) {
        (void)fprintf(invocation->streams.err,
                      "vipgossip: %s is still listed after %d s: see the daemon's log\n", name,
                      PATIENCE_MS / 1000);
        return CLI_REFUSED;
    }
    (void)fprintf(invocation->streams.out, "%s was removed from the cluster; it can join again\n",
                  name);
    return CLI_DONE;
}

// SPDX-License-Identifier: MIT
/*
 * `vipgossip reload`: this node reads its configuration and its keys again.
 */
#include "admin/command.h"
#include "ipc/control.h"
#include "shared/facts.h"
#include "shared/query.h"

#include <stdbool.h>

/* Longer than the daemon's own limits: 30 s for reading the file, 5 s for the kernel. */
#define PATIENCE_MS 40000

/* Sets `ret` to the result of reload `number`, or to NULL while it is running. Returns CLI_DONE, or
 * an exit code after printing the error. */
static int fetch_result(const struct invocation *invocation, int64_t number, json_t **ret)
{
    json_t *facts = NULL;
    const int code = query_daemon(invocation, CONTROL_STATUS, &facts);

    *ret = NULL;
    if (code == CLI_DONE) {
        json_t *reload = json_object_get(facts, "reload");

        if (facts_number(reload, "number") >= number)
            *ret = json_incref(reload);
        json_decref(facts);
    }
    return code;
}

static int conclude(const struct invocation *invocation, json_t *reload)
{
    const char *applied = facts_text(reload, "applied");

    if (applied != NULL) {
        (void)fprintf(invocation->streams.out, "applied: %s\n", applied);
        return CLI_DONE;
    }
    (void)fprintf(invocation->streams.err,
                  "vipgossip: %s\n"
                  "vipgossip: keeping the running configuration\n",
                  facts_text_or(reload, "error", "no reason was given: see the daemon's log"));
    return CLI_REFUSED;
}

int reload_command(const struct invocation *invocation)
{
    const int64_t end_ms = query_now_ms() + PATIENCE_MS;
    json_t *answer = NULL;
    json_t *reload = NULL;
    int code = query_daemon(invocation, CONTROL_RELOAD, &answer);
    int64_t number;

    if (code != CLI_DONE)
        return code;
    number = facts_number(answer, "number");
    json_decref(answer);
    while (code == CLI_DONE && reload == NULL && query_now_ms() < end_ms) {
        query_pause_ms(QUERY_POLL_MS);
        code = fetch_result(invocation, number, &reload);
    }
    if (code != CLI_DONE)
        return code;
    if (reload == NULL) {
        (void)fprintf(invocation->streams.err,
                      "vipgossip: the reload has not finished after %d s: see the daemon's log\n",
                      PATIENCE_MS / 1000);
        return CLI_REFUSED;
    }
    code = conclude(invocation, reload);
    json_decref(reload);
    return code;
}

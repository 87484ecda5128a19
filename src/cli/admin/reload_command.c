// SPDX-License-Identifier: MIT
/* `vipgossip reload`: makes the daemon reread its configuration and keys. */
#include "ipc/control.h"
#include "shared/json_field.h"
#include "shared/query.h"
#include "shared/subcommands.h"
#include "status/snapshot.h"

/* Exceeds the daemon's own timeouts: 30 s to read the file, and 5 s for the kernel to reply. */
#define TIMEOUT_MS 40000

static int print_result(const struct invocation *invocation, const struct snapshot_reload *reload)
{
    if (reload->applied != nullptr) {
        (void)fprintf(invocation->streams.out, "applied: %s\n", reload->applied);
        return CLI_DONE;
    }
    return CLI_FAIL(CLI_REFUSED, invocation->streams.err,
                    "%s\n"
                    "vipgossip: keeping the running configuration",
                    snapshot_text_or(reload->error, "no reason was given: see the daemon's log"));
}

int reload_command(const struct invocation *invocation)
{
    const int64_t end_ms = clock_now_ms() + TIMEOUT_MS;
    json_t *answer = nullptr;
    int code = query_daemon(invocation, CONTROL_RELOAD, &answer);
    const int64_t number = json_field_number(answer, "number");
    bool is_finished = false;

    json_decref(answer);
    while (code == CLI_DONE && !is_finished && clock_now_ms() < end_ms) {
        struct snapshot *facts;

        query_pause_ms(QUERY_POLL_MS);
        code = snapshot_query(invocation, &facts);
        is_finished = code == CLI_DONE && facts->reload.number >= number;
        if (is_finished)
            code = print_result(invocation, &facts->reload);
        snapshot_free(facts);
    }
    if (code != CLI_DONE || is_finished)
        return code;
    return CLI_FAIL(CLI_REFUSED, invocation->streams.err,
                    "the reload has not finished after %d s: see the daemon's log",
                    TIMEOUT_MS / 1000);
}

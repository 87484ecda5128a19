// SPDX-License-Identifier: MIT
/* `vipgossip message`: makes the daemon test its webhook and its hook, and prints the results. */
#include "ipc/control.h"
#include "shared/json_field.h"
#include "shared/query.h"
#include "shared/subcommands.h"

/* Added to the timeouts, for earlier calls and messages in the queue. */
#define QUEUE_WAIT_MS 20000

/* Prints the result of one test, if there is one. Returns false if the test has failed. */
static bool print_result(const struct invocation *invocation, const char *what, const char *output,
                         const char *failure)
{
    if (output != nullptr)
        (void)fprintf(invocation->streams.out, "the %s has accepted the test message%s%s\n", what,
                      output[0] != '\0' ? ": " : "", output);
    if (failure != nullptr)
        cli_error(invocation->streams.err, "the %s failed: %s", what,
                  failure[0] != '\0' ? failure : "see the daemon's log");
    return failure == nullptr;
}

static int print_results(const struct invocation *invocation, const json_t *answer)
{
    const bool webhook_works =
        print_result(invocation, "webhook", json_field_text(answer, "webhook_reply"),
                     json_field_text(answer, "webhook_failure"));
    const bool hook_works = print_result(invocation, "hook", json_field_text(answer, "output"),
                                         json_field_text(answer, "failure"));
    const bool is_pending = json_field_number(answer, "timeout_ms") > 0;

    if (is_pending)
        cli_error(invocation->streams.err,
                  "the test message is still waiting; see the daemon's log");
    return webhook_works && hook_works && !is_pending ? CLI_DONE : CLI_REFUSED;
}

int message_command(const struct invocation *invocation)
{
    json_t *answer = nullptr;
    int code = query_daemon(invocation, CONTROL_TEST, &answer);
    const int64_t end_ms = clock_now_ms() + QUEUE_WAIT_MS + json_field_number(answer, "timeout_ms");

    while (code == CLI_DONE && json_field_number(answer, "timeout_ms") > 0 &&
           clock_now_ms() < end_ms) {
        json_decref(answer);
        answer = nullptr;
        query_pause_ms(QUERY_POLL_MS);
        code = query_daemon(invocation, CONTROL_TEST_RESULT, &answer);
    }
    if (code == CLI_DONE)
        code = print_results(invocation, answer);
    json_decref(answer);
    return code;
}

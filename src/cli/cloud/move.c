// SPDX-License-Identifier: MIT
/*
 * None of these APIs has conditional requests, so two things keep a former holder from moving an
 * address back. It asks its daemon directly before each change. And for a request that was already
 * under way, the new holder's daemon repeats the call (IPC_HOOK_MOVED), which finds and undoes it.
 */
#include "move.h"

#include "http.h"

#include "ipc/checker.h"
#include "ipc/control.h"
#include "shared/client.h"
#include "shared/facts.h"

#include <inttypes.h>
#include <poll.h>
#include <stdio.h>

#define PAUSE_FIRST_MS 125
#define PAUSE_MAX_MS   1000
#define ROUND_MS       500 /* no round begins with less time than this */

enum hold {
    HOLD_YES,
    HOLD_NO,
    HOLD_UNKNOWN,
};

static enum hold ask_daemon(struct call *call)
{
    enum hold hold = HOLD_UNKNOWN;
    struct client_error error = {"vipgossipd does not reply"};
    struct client client;
    json_t *facts = NULL;
    const json_t *vip;
    size_t i;

    if (client_open(call->socket, CONTROL_STATUS, false, &client, &error) == 0) {
        if (client_next(&client, &facts, &error) == 1)
            hold = HOLD_NO;
        client_close(&client);
    }
    json_array_foreach(json_object_get(facts, "vips"), i, vip)
    {
        if (facts_is(vip, "name", call->vip) && facts_is(vip, "state", "holding"))
            hold = HOLD_YES;
    }
    json_decref(facts);
    if (hold == HOLD_UNKNOWN)
        (void)http_fail(call, OUTCOME_REFUSED, "%s", error.text);
    return hold;
}

static enum outcome change(struct call *call, struct move *move)
{
    const enum hold hold = ask_daemon(call);
    enum outcome outcome;

    if (hold != HOLD_YES)
        return hold == HOLD_NO ? OUTCOME_AGAIN : OUTCOME_REFUSED; /* the next round ends the call */
    if (move->place != PLACE_ELSEWHERE)
        move->must_unassign = false;
    outcome = call->provider->assign(call, move);
    if (outcome != OUTCOME_DONE)
        return outcome;
    move->assigned = !move->must_unassign;
    move->must_unassign = false;
    return http_fail(call, OUTCOME_AGAIN, "the move is still in progress");
}

/* Does what can be done without waiting. */
static enum outcome advance(struct call *call, struct move *move)
{
    const struct provider *provider = call->provider;
    enum outcome outcome = OUTCOME_DONE;

    if (move->target[0] == '\0')
        outcome = provider->prepare(call, move);
    else if (move->action != 0)
        outcome = provider->await(call, move);
    if (outcome != OUTCOME_DONE)
        return outcome;
    move->action = 0;
    outcome = provider->locate(call, move);
    if (outcome != OUTCOME_DONE || move->place == PLACE_HERE)
        return outcome;
    if (move->place == PLACE_IN_TRANSIT)
        return http_fail(call, OUTCOME_AGAIN, "a move is still in progress");
    if (move->assigned)
        return http_fail(call, OUTCOME_AGAIN,
                         "assigned, but the API does not show it on this node yet");
    return change(call, move);
}

/* What the call prints if it fails. A refusal says more than a delay, so it stays. */
struct verdict {
    enum outcome outcome;
    char text[INET6_ADDRSTRLEN + sizeof(((struct call *)NULL)->error) + 2];
};

/* Returns true if an address needs another round. */
static bool run_round(struct call *call, struct move *moves, size_t count, struct verdict *verdict)
{
    bool goes_on = false;

    for (struct move *move = moves; move < moves + count; move++) {
        if (move->outcome != OUTCOME_AGAIN)
            continue;
        if (call->throttled_ms > http_now_ms())
            return true;
        move->outcome = advance(call, move);
        goes_on = goes_on || move->outcome == OUTCOME_AGAIN;
        if (move->outcome == OUTCOME_DONE || verdict->outcome == OUTCOME_REFUSED)
            continue;
        verdict->outcome = move->outcome;
        (void)snprintf(verdict->text, sizeof(verdict->text), "%s: %s", move->address, call->error);
    }
    return goes_on;
}

static int give_up(const struct call *call, const char *why)
{
    const int64_t wait_ms = call->throttled_ms - http_now_ms();

    if (wait_ms > 0)
        (void)printf(IPC_HOOK_WAIT "%" PRId64 " ", (wait_ms + 999) / 1000);
    (void)puts(why);
    return IPC_HOOK_NOT_MOVED;
}

int move_all(struct call *call, struct move *moves, size_t count)
{
    struct verdict verdict = {.outcome = OUTCOME_DONE};
    int64_t pause_ms = PAUSE_FIRST_MS;

    for (;;) {
        const enum hold hold = ask_daemon(call);
        int64_t wait_ms;

        if (hold == HOLD_UNKNOWN)
            return give_up(call, call->error);
        if (hold == HOLD_NO) {
            (void)printf("this node no longer holds %s, so its addresses are left alone\n",
                         call->vip);
            return 0;
        }
        if (!run_round(call, moves, count, &verdict))
            break;
        wait_ms = call->throttled_ms - http_now_ms();
        if (wait_ms < pause_ms)
            wait_ms = pause_ms;
        if (http_now_ms() + wait_ms + ROUND_MS > call->deadline_ms)
            return give_up(call, verdict.text);
        (void)poll(NULL, 0, (int)wait_ms);
        pause_ms = 2 * pause_ms < PAUSE_MAX_MS ? 2 * pause_ms : PAUSE_MAX_MS;
    }
    if (verdict.outcome == OUTCOME_REFUSED)
        return give_up(call, verdict.text);
    (void)printf("%s is assigned to %s%s\n", call->vip, moves[0].target, call->warning);
    return IPC_HOOK_MOVED;
}

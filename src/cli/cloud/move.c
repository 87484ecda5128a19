// SPDX-License-Identifier: MIT
/*
 * None of the cloud APIs has conditional requests, so two measures keep a former holder from taking
 * an address back. First, just before each change, the hook checks with its daemon that this node
 * still holds the VIP. Second, after exit code IPC_HOOK_MOVED the new holder's daemon runs the hook
 * again, which undoes a former holder's request that was already in flight.
 */
#include "http.h"

#include "conf/endpoint.h"
#include "ipc/checker.h"
#include "ipc/control.h"
#include "shared/client.h"
#include "shared/json_field.h"

#include <ifaddrs.h>
#include <inttypes.h>
#include <net/if.h>
#include <poll.h>
#include <stdio.h>

#define PAUSE_FIRST_MS  125
#define PAUSE_MAX_MS    1000
#define ATTEMPT_MIN_MS  500 /* no new attempt starts with less time left than this */
#define PUT_BACK_S      30
#define DAEMON_REPLY_MS 250 /* a running daemon replies within this time */
#define LISTED_WITHIN_MS \
    3000 /* the API shows an assignment within this time, unless it was undone */

enum hold {
    HOLD_YES,
    HOLD_NO,
    HOLD_UNKNOWN,
};

/* Returns true if an interface with these flags has the address, or if that cannot be
 * determined. */
static bool is_local(const struct move *move, unsigned flags)
{
    struct ifaddrs *list = nullptr;
    bool ret = getifaddrs(&list) != 0;

    for (const struct ifaddrs *one = list; one != nullptr && !ret; one = one->ifa_next) {
        struct conf_address ip;

        ret = one->ifa_addr != nullptr && (one->ifa_flags & flags) == flags &&
              endpoint_read(one->ifa_addr, &ip) && conf_address_equal(&ip, &move->ip);
    }
    if (list != nullptr)
        freeifaddrs(list);
    return ret;
}

/* Detects a daemon that is shutting down and waiting for this hook: it does not reply, and has
 * removed the address. For a VIP on lo, only lo is searched, because a cloud image may add the same
 * address to another interface. */
static bool has_stopped(const struct call *call, const struct client *client,
                        const struct move *move)
{
    return poll(&(struct pollfd){.fd = client->fd, .events = POLLIN}, 1, DAEMON_REPLY_MS) == 0 &&
           !is_local(move, call->is_routed ? IFF_LOOPBACK : 0);
}

static enum hold query_hold(struct call *call, const struct move *move)
{
    enum hold hold = HOLD_UNKNOWN;
    struct client_error error = {"vipgossipd does not reply"};
    struct client client;
    json_t *facts = nullptr;
    const json_t *vip;
    size_t i;

    if (client_open(call->socket, CONTROL_STATUS, false, &client, &error) == 0) {
        if (has_stopped(call, &client, move) || client_next(&client, &facts, &error) == 1)
            hold = HOLD_NO;
        client_close(&client);
    }
    json_array_foreach (json_object_get(facts, "vips"), i, vip) {
        if (json_field_is(vip, "name", call->vip) && json_field_is(vip, "state", "holding"))
            hold = HOLD_YES;
    }
    json_decref(facts);
    if (hold == HOLD_UNKNOWN)
        (void)http_fail(call, OUTCOME_REFUSED, "%s", error.text);
    return hold;
}

static enum outcome change_assignment(struct call *call, struct move *move)
{
    const enum hold hold = query_hold(call, move);

    if (hold != HOLD_YES)
        return hold == HOLD_NO ? OUTCOME_RETRY : OUTCOME_REFUSED; /* the next round ends the call */
    if (move->place != PLACE_ELSEWHERE)
        move->must_unassign = false;
    if (move->must_unassign)
        move->former_owner = move->owner; /* recorded first, as the reply may be lost */
    const enum outcome outcome = call->provider->assign(call, move);
    move->is_rejected = outcome != OUTCOME_DONE && !move->must_unassign;
    if (outcome != OUTCOME_DONE)
        return outcome;
    move->listed_by_ms = move->must_unassign ? 0 : clock_now_ms() + LISTED_WITHIN_MS;
    move->must_unassign = false;
    return http_fail(call, OUTCOME_RETRY, "the move is still in progress");
}

/* Advances a move as far as possible without waiting. */
static enum outcome advance(struct call *call, struct move *move)
{
    const struct provider *provider = call->provider;
    const bool is_first = !call->is_reassert && !move->was_elsewhere;
    enum outcome outcome = OUTCOME_DONE;

    if (move->target[0] == '\0')
        outcome = provider->prepare(call, move);
    else if (move->action != 0)
        outcome = provider->await(call, move);
    if (outcome != OUTCOME_DONE)
        return outcome;
    if (move->action != 0 && move->listed_by_ms != 0)
        move->listed_by_ms = clock_now_ms() + LISTED_WITHIN_MS;
    move->action = 0;
    outcome = provider->locate(call, move);
    move->is_located = outcome == OUTCOME_DONE;
    if (outcome != OUTCOME_DONE || move->place == PLACE_HERE)
        return outcome;
    if (move->place == PLACE_IN_TRANSIT)
        return http_fail(call, OUTCOME_RETRY, "a move is still in progress");
    move->was_elsewhere = true;
    if (clock_now_ms() < move->listed_by_ms)
        return http_fail(call, OUTCOME_RETRY,
                         "assigned, but the API does not show it on this node yet");
    outcome = change_assignment(call, move);
    /* The API requires unassigning the address first. Do that at once only if this was the first
     * request; later, "already assigned" may mean assigned to this node, which only a lookup can
     * tell. */
    if (is_first && move->must_unassign && move->place == PLACE_ELSEWHERE)
        return change_assignment(call, move);
    return outcome;
}

/* Returns an address to its former server if this call unassigned it and then failed. After a mere
 * timeout it stays unassigned, so that the daemon's retry can finish the move instead of starting
 * over. */
static void put_back(struct call *call, const struct move *move, bool is_retried)
{
    struct move back = *move;

    if (move->former_owner == 0 || move->outcome == OUTCOME_DONE)
        return;
    if (is_retried && move->outcome == OUTCOME_RETRY && !move->is_rejected)
        return;
    back.must_unassign = false;
    (void)snprintf(back.target, sizeof(back.target), "%" PRId64, move->former_owner);
    if (call->provider->locate(call, &back) != OUTCOME_DONE || back.place != PLACE_NOWHERE)
        return;
    if (call->provider->assign(call, &back) == OUTCOME_DONE && move->outcome == OUTCOME_REFUSED)
        http_throttle(call, PUT_BACK_S); /* each retry would interrupt the clients again */
}

/* The error that a failed call reports. A permanent error is more informative than a transient one,
 * so it is never overwritten. */
struct conclusion {
    enum outcome outcome;
    char text[INET6_ADDRSTRLEN + sizeof(((struct call *)nullptr)->error) + 2];
};

/* Returns true if an address needs another round. */
static bool run_round(struct call *call, struct move *moves, size_t count,
                      struct conclusion *conclusion)
{
    bool goes_on = false;

    for (struct move *move = moves; move < moves + count; move++) {
        if (move->outcome != OUTCOME_RETRY)
            continue;
        if (call->throttled_ms > clock_now_ms())
            return true;
        move->outcome = advance(call, move);
        goes_on = goes_on || move->outcome == OUTCOME_RETRY;
        if (move->outcome == OUTCOME_DONE || conclusion->outcome == OUTCOME_REFUSED)
            continue;
        conclusion->outcome = move->outcome;
        (void)snprintf(conclusion->text, sizeof(conclusion->text), "%s: %s", move->address,
                       call->error);
    }
    return goes_on;
}

static bool was_elsewhere(const struct move *moves, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (moves[i].was_elsewhere)
            return true;
    return false;
}

/* Returns true if this is a `reassert` call in which only lookups have failed. The hook then exits
 * and lets the daemon retry, since waiting here would delay the calls for other VIPs. */
static bool has_only_failed_lookups(const struct call *call, const struct move *moves, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (moves[i].outcome == OUTCOME_RETRY && moves[i].is_located)
            return false;
    return call->is_reassert && !was_elsewhere(moves, count);
}

/* Returns the exit code. With IPC_HOOK_NOT_MOVED, `conclusion` says why. */
static int run_rounds(struct call *call, struct move *moves, size_t count,
                      struct conclusion *conclusion)
{
    int64_t pause_ms = PAUSE_FIRST_MS;

    for (;;) {
        const enum hold hold = query_hold(call, moves);
        int64_t wait_ms;

        if (hold == HOLD_NO)
            return 0;
        if (hold == HOLD_UNKNOWN) {
            (void)snprintf(conclusion->text, sizeof(conclusion->text), "%s", call->error);
            return IPC_HOOK_NOT_MOVED;
        }
        if (!run_round(call, moves, count, conclusion))
            return conclusion->outcome == OUTCOME_REFUSED ? IPC_HOOK_NOT_MOVED : IPC_HOOK_MOVED;
        wait_ms = call->throttled_ms - clock_now_ms();
        if (wait_ms < pause_ms)
            wait_ms = pause_ms;
        if (clock_now_ms() + wait_ms + ATTEMPT_MIN_MS > call->deadline_ms ||
            has_only_failed_lookups(call, moves, count))
            return IPC_HOOK_NOT_MOVED;
        (void)poll(nullptr, 0, (int)wait_ms);
        pause_ms = 2 * pause_ms < PAUSE_MAX_MS ? 2 * pause_ms : PAUSE_MAX_MS;
    }
}

int move_all(struct call *call, struct move *moves, size_t count)
{
    struct conclusion conclusion = {.outcome = OUTCOME_DONE};

    call->is_routed = is_local(moves, IFF_LOOPBACK);
    const int code = run_rounds(call, moves, count, &conclusion);
    call->deadline_ms += call->timeout_ms / 12; /* extra time for put_back(), before the alarm */
    for (size_t i = 0; i < count; i++)
        put_back(call, &moves[i], code == IPC_HOOK_NOT_MOVED);
    if (code == 0) {
        (void)printf("this node no longer holds %s, so its addresses are left alone\n", call->vip);
        return code;
    }
    const int64_t wait_ms = call->throttled_ms - clock_now_ms();
    if (code == IPC_HOOK_NOT_MOVED && wait_ms > 0)
        (void)printf(IPC_HOOK_WAIT "%" PRId64 " ", (wait_ms + 999) / 1000);
    if (call->is_reassert && was_elsewhere(moves, count))
        (void)fputs(IPC_HOOK_ELSEWHERE, stdout);
    else if (call->is_reassert)
        (void)fputs(code == IPC_HOOK_MOVED ? IPC_HOOK_HERE : IPC_HOOK_UNKNOWN, stdout);
    if (code == IPC_HOOK_MOVED)
        (void)printf("%s is assigned to %s%s\n", call->vip, moves[0].target, call->warning);
    else
        (void)puts(conclusion.text);
    return code;
}

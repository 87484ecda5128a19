// SPDX-License-Identifier: MIT
/* digitalocean: Reserved IPs (formerly Floating IPs), https://github.com/digitalocean/openapi */
#include "rest.h"

#include "shared/json_field.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* Returns the seconds to wait. The burst limit sends Retry-After; the hourly limit sends a reset
 * time on the API's clock. */
static int64_t rate_limit_s(const struct http_reply *reply)
{
    if (reply->retry_after_s > 0)
        return reply->retry_after_s;
    return reply->date_s > 0 ? reply->reset_s - reply->date_s : 0;
}

static enum outcome reject(struct call *call, const struct rest_reply *reply)
{
    if (reply->http.status == 429)
        http_throttle(call, rate_limit_s(&reply->http));
    /* Omit the error id of a 422: it says nothing useful, and `vipgossip status` has little
     * room. */
    return http_reject(call, reply->http.status,
                       reply->http.status == 422 ? "" : json_field_text_or(reply->json, "id", ""),
                       json_field_text_or(reply->json, "message", ""));
}

static const char *api_collection(const struct move *move)
{
    return move->ip.family == AF_INET ? "reserved_ips" : "reserved_ipv6";
}

static enum outcome locate(struct call *call, struct move *move)
{
    struct rest_reply reply;
    const enum outcome outcome =
        rest_send(call, nullptr, &reply, "/%s/%s", api_collection(move), move->address);
    const json_t *ip =
        json_object_get(reply.json, move->ip.family == AF_INET ? "reserved_ip" : "reserved_ipv6");

    rest_set_place(move, json_object_get(json_object_get(ip, "droplet"), "id"));
    /* A locked address is being moved. If this node's action has completed, the lock is due to
     * another node's request, which the daemon deals with. */
    if (json_field_is_true(ip, "locked") && !(move->is_completed && move->place == PLACE_HERE))
        move->place = PLACE_IN_TRANSIT;
    json_decref(reply.json);
    return outcome;
}

/* Interprets a 422 reply by its message, as it has no documented error codes. "Already assigned"
 * means that the droplet already has its one address of that family, so unassigning would not help.
 * That may be the wanted address, if an earlier request has just completed. */
static enum outcome judge_unprocessable(struct call *call, struct move *move, const char *message)
{
    if (strcasestr(message, "pending") != nullptr)
        return OUTCOME_RETRY;
    if (strcasestr(message, "already assigned") != nullptr && locate(call, move) == OUTCOME_DONE &&
        (move->place == PLACE_HERE || move->place == PLACE_IN_TRANSIT))
        return OUTCOME_RETRY;
    return OUTCOME_REFUSED;
}

static enum outcome assign(struct call *call, struct move *move)
{
    struct rest_reply reply;
    char body[CLOUD_ID_MAX + 40];

    (void)snprintf(body, sizeof(body), "{\"type\":\"assign\",\"droplet_id\":%s}", move->target);
    enum outcome outcome =
        rest_send(call, body, &reply, "/%s/%s/actions", api_collection(move), move->address);
    if (outcome == OUTCOME_DONE)
        outcome = rest_note_action(call, move, reply.json);
    else if (reply.http.status == 422)
        outcome = judge_unprocessable(call, move, json_field_text_or(reply.json, "message", ""));
    json_decref(reply.json);
    return outcome;
}

static enum outcome poll_action(struct call *call, struct move *move)
{
    struct rest_reply reply;
    /* The per-address endpoint needs no extra token scope, but exists for IPv4 only. */
    enum outcome outcome =
        move->ip.family == AF_INET
            ? rest_send(call, nullptr, &reply, "/reserved_ips/%s/actions/%" PRId64, move->address,
                        move->action)
            : rest_send(call, nullptr, &reply, "/actions/%" PRId64, move->action);
    const json_t *action = json_object_get(reply.json, "action");

    move->is_completed = json_field_is(action, "status", "completed");
    if (reply.http.status == 404)
        outcome = OUTCOME_DONE; /* normal for a customer-owned prefix; the next lookup decides */
    else if (json_field_is(action, "status", "errored"))
        outcome = http_fail(call, OUTCOME_REFUSED, "action %" PRId64 " failed", move->action);
    else if (outcome == OUTCOME_DONE && !move->is_completed)
        outcome =
            http_fail(call, OUTCOME_RETRY, "action %" PRId64 " is still running", move->action);
    json_decref(reply.json);
    return outcome;
}

const struct provider digitalocean_provider = {
    .name = "digitalocean",
    .api = "https://api.digitalocean.com/v2",
    .metadata = "http://169.254.169.254/metadata/v1",
    .id_path = "/id",
    .prepare = rest_prepare,
    .locate = locate,
    .assign = assign,
    .await = poll_action,
    .reject = reject,
};

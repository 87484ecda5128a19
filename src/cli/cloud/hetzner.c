// SPDX-License-Identifier: MIT
/* hetzner: Floating IPs of Hetzner Cloud, https://docs.hetzner.cloud/reference/cloud */
#include "rest.h"

#include "shared/json_field.h"

#include <arpa/inet.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define PAGES_MAX   100
#define IPV6_PREFIX 64 /* a floating IPv6 is a whole network */

static enum outcome reject(struct call *call, const struct rest_reply *reply)
{
    const json_t *error = json_object_get(reply->json, "error");

    /* The quota refills by one request per second. RateLimit-Reset is ignored, because it gives the
     * time of a full refill. */
    if (reply->http.status == 429)
        http_throttle(call, reply->http.retry_after_s);
    return http_reject(call, reply->http.status, json_field_text_or(error, "code", ""),
                       json_field_text_or(error, "message", ""));
}

static bool covers_address(const json_t *floating_ip, const struct move *move)
{
    const char *ip = json_field_text_or(floating_ip, "ip", "");
    char text[INET6_ADDRSTRLEN];
    struct conf_address network;

    (void)snprintf(text, sizeof(text), "%.*s", (int)strcspn(ip, "/"), ip);
    return conf_address_parse(text, &network) &&
           conf_same_network(&network, &move->ip, network.family == AF_INET ? 32 : IPV6_PREFIX);
}

static bool find_in_page(const json_t *page, struct move *move)
{
    const json_t *floating_ip;
    size_t i;

    json_array_foreach (json_object_get(page, "floating_ips"), i, floating_ip) {
        if (!covers_address(floating_ip, move))
            continue;
        (void)snprintf(move->resource, sizeof(move->resource), "%" PRId64,
                       json_field_number(floating_ip, "id"));
        rest_set_place(move, json_object_get(floating_ip, "server"));
        return true;
    }
    return false;
}

/* Pages through all floating IPs, because the API cannot filter by address. */
static enum outcome locate(struct call *call, struct move *move)
{
    int64_t page = 1;

    for (unsigned i = 0; i < PAGES_MAX && page > 0; i++) {
        struct rest_reply reply;
        const enum outcome outcome =
            rest_send(call, nullptr, &reply, "/floating_ips?per_page=50&page=%" PRId64, page);
        const bool found = find_in_page(reply.json, move);

        page = json_field_number(json_object_get(json_object_get(reply.json, "meta"), "pagination"),
                                 "next_page");
        json_decref(reply.json);
        if (outcome != OUTCOME_DONE || found)
            return outcome;
    }
    return http_fail(call, OUTCOME_REFUSED, "the token's project has no such floating IP");
}

static enum outcome assign(struct call *call, struct move *move)
{
    struct rest_reply reply;
    char body[CLOUD_ID_MAX + 16];

    (void)snprintf(body, sizeof(body), "{\"server\":%s}", move->target);
    enum outcome outcome =
        rest_send(call, move->must_unassign ? "{}" : body, &reply, "/floating_ips/%s/actions/%s",
                  move->resource, move->must_unassign ? "unassign" : "assign");
    if (outcome == OUTCOME_DONE) {
        outcome = rest_note_action(call, move, reply.json);
    } else if (json_field_is(json_object_get(reply.json, "error"), "code",
                             "floating_ip_assigned")) {
        move->must_unassign = true;
        outcome = OUTCOME_RETRY;
    }
    json_decref(reply.json);
    return outcome;
}

static enum outcome poll_action(struct call *call, struct move *move)
{
    struct rest_reply reply;
    enum outcome outcome = rest_send(call, nullptr, &reply, "/actions/%" PRId64, move->action);
    const json_t *action = json_object_get(reply.json, "action");
    const json_t *error = json_object_get(action, "error");

    if (json_field_is(action, "status", "error"))
        outcome = http_fail(call, OUTCOME_REFUSED, "action %" PRId64 " failed: %s", move->action,
                            json_field_text_or(error, "message", "no reason given"));
    else if (outcome == OUTCOME_DONE && !json_field_is(action, "status", "success"))
        outcome =
            http_fail(call, OUTCOME_RETRY, "action %" PRId64 " is still running", move->action);
    json_decref(reply.json);
    return outcome;
}

const struct provider hetzner_provider = {
    .name = "hetzner",
    .api = "https://api.hetzner.cloud/v1",
    .metadata = "http://169.254.169.254/hetzner/v1/metadata",
    .id_path = "/instance-id",
    .prepare = rest_prepare,
    .locate = locate,
    .assign = assign,
    .await = poll_action,
    .reject = reject,
};

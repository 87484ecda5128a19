// SPDX-License-Identifier: MIT
/*
 * aws: moves a secondary private IPv4 address of EC2, using the Query API of version 2016-11-15.
 * The credentials are those of the instance's IAM role, from the metadata service (IMDSv2).
 */
#include "http.h"

#include "common/array.h"
#include "common/number.h"
#include "shared/json_field.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LIST_MAX     2048 /* bytes in a list from the metadata service */
#define ID_LETTERS   "abcdefghijklmnopqrstuvwxyz0123456789-"
#define THROTTLED_S  2
#define SESSION_LIFE "900" /* seconds; longer than any hook_timeout */

static enum outcome read_metadata(struct call *call, const char *path, char *ret, size_t size)
{
    char url[CLOUD_URL_MAX];
    const struct http_request request = {
        .url = url, .headers = {{"X-aws-ec2-metadata-token:", call->aws.session}}};

    (void)snprintf(url, sizeof(url), "%s/meta-data/%s", call->metadata, path);
    return http_read_text(call, &request, ret, size);
}

/* Reads `key` of the network interface whose MAC address is move->resource. */
static enum outcome read_interface(struct call *call, const struct move *move, const char *key,
                                   char ret[LIST_MAX])
{
    char path[CLOUD_ID_MAX + 64];

    (void)snprintf(path, sizeof(path), "network/interfaces/macs/%s/%s", move->resource, key);
    return read_metadata(call, path, ret, LIST_MAX);
}

static enum outcome open_session(struct call *call)
{
    char url[CLOUD_URL_MAX];
    const struct http_request request = {
        .method = "PUT",
        .url = url,
        .body = "",
        .headers = {{"X-aws-ec2-metadata-token-ttl-seconds:", SESSION_LIFE}}};

    (void)snprintf(url, sizeof(url), "%s/api/token", call->metadata);
    const enum outcome outcome =
        http_read_text(call, &request, call->aws.session, sizeof(call->aws.session));
    if (outcome == OUTCOME_DONE && !http_is_word(call->aws.session))
        return http_fail(call, OUTCOME_REFUSED, "metadata service: no session token");
    return outcome;
}

static bool copy_word(char *ret, size_t size, const char *text)
{
    return http_is_word(text) && (size_t)snprintf(ret, size, "%s", text) < size;
}

static enum outcome read_credentials(struct call *call)
{
    char text[2 * CLOUD_SECRET_MAX];
    char role[CLOUD_ID_MAX + 1];
    char path[sizeof(role) + 32];
    enum outcome outcome = read_metadata(call, "iam/security-credentials/", role, sizeof(role));

    if (outcome == OUTCOME_REFUSED)
        return http_fail(call, outcome, "this instance has no IAM role");
    if (outcome != OUTCOME_DONE)
        return outcome;
    (void)snprintf(path, sizeof(path), "iam/security-credentials/%s", role);
    outcome = read_metadata(call, path, text, sizeof(text));
    if (outcome != OUTCOME_DONE)
        return outcome;
    json_t *json = json_loads(text, 0, nullptr);
    const bool is_whole =
        copy_word(call->token, sizeof(call->token), json_field_text_or(json, "Token", "")) &&
        copy_word(call->aws.secret_key, sizeof(call->aws.secret_key),
                  json_field_text_or(json, "SecretAccessKey", "")) &&
        copy_word(call->aws.key_id, sizeof(call->aws.key_id),
                  json_field_text_or(json, "AccessKeyId", ""));
    json_decref(json);
    return is_whole ? OUTCOME_DONE
                    : http_fail(call, OUTCOME_REFUSED, "role %s has no credentials", role);
}

static bool is_id(const char *text)
{
    return text[0] != '\0' && text[strspn(text, ID_LETTERS)] == '\0' && strlen(text) < CLOUD_ID_MAX;
}

/* Gets the credentials and the region. The region is validated because it becomes part of a host
 * name. It is stored last, so a stored region means that sign-in has succeeded. */
static enum outcome sign_in(struct call *call)
{
    char found[CLOUD_ID_MAX] = "";
    const char *region = call->region != nullptr ? call->region : found;
    enum outcome outcome = open_session(call);

    if (outcome == OUTCOME_DONE)
        outcome = read_credentials(call);
    if (outcome == OUTCOME_DONE && call->region == nullptr)
        outcome = read_metadata(call, "placement/region", found, sizeof(found));
    if (outcome != OUTCOME_DONE)
        return outcome;
    if (!is_id(region))
        return http_fail(call, OUTCOME_REFUSED, "'%s' is not a region", region);
    (void)copy_word(call->aws.region, sizeof(call->aws.region), region);
    return OUTCOME_DONE;
}

/* Returns true if `subnet`, such as "10.0.1.0/24", contains the address. Truncates `subnet`. */
static bool is_in_subnet(const struct move *move, char *subnet)
{
    char *slash = strchr(subnet, '/');
    const int64_t prefix = slash != nullptr ? number_leading(slash + 1, 10) : 0;
    struct conf_address network;

    if (slash == nullptr || prefix < 1 || prefix > 32)
        return false;
    *slash = '\0';
    return conf_address_parse(subnet, &network) &&
           conf_same_network(&network, &move->ip, (unsigned)prefix);
}

/* Selects the interface with this MAC address if it is the configured one or, if none is
 * configured, if it is in the address's subnet. */
static enum outcome try_interface(struct call *call, struct move *move, const char *mac)
{
    char text[LIST_MAX];
    enum outcome outcome;

    (void)snprintf(move->resource, sizeof(move->resource), "%s", mac);
    if (call->instance == nullptr) {
        outcome = read_interface(call, move, "subnet-ipv4-cidr-block", text);
        if (outcome == OUTCOME_REFUSED)
            return OUTCOME_DONE; /* the interface is in a subnet without IPv4 */
        if (outcome != OUTCOME_DONE || !is_in_subnet(move, text))
            return outcome;
    }
    outcome = read_interface(call, move, "interface-id", text);
    if (outcome == OUTCOME_DONE && is_id(text) &&
        (call->instance == nullptr || strcmp(call->instance, text) == 0))
        (void)copy_word(move->target, sizeof(move->target), text);
    return outcome;
}

/* Tries the primary interface first: another one in its subnet would need policy routing. */
static enum outcome find_interface(struct call *call, struct move *move)
{
    static const char *const lists[] = {"mac", "network/interfaces/macs/"};

    for (size_t i = 0; i < ARRAY_SIZE(lists); i++) {
        char macs[LIST_MAX];
        char *rest = nullptr;
        enum outcome outcome = read_metadata(call, lists[i], macs, sizeof(macs));

        if (outcome != OUTCOME_DONE)
            return outcome;
        for (const char *mac = strtok_r(macs, "/\n", &rest); mac != nullptr;
             mac = strtok_r(nullptr, "/\n", &rest)) {
            outcome = try_interface(call, move, mac);
            if (outcome != OUTCOME_DONE || move->target[0] != '\0')
                return outcome;
        }
    }
    if (call->instance != nullptr)
        return http_fail(call, OUTCOME_REFUSED, "this instance has no network interface %s",
                         call->instance);
    return http_fail(call, OUTCOME_REFUSED, "this instance has no interface in that subnet");
}

static enum outcome prepare(struct call *call, struct move *move)
{
    if (move->ip.family != AF_INET)
        return http_fail(call, OUTCOME_REFUSED, "EC2 can reassign IPv4 addresses only");
    const enum outcome outcome = call->aws.region[0] != '\0' ? OUTCOME_DONE : sign_in(call);
    return outcome == OUTCOME_DONE ? find_interface(call, move) : outcome;
}

/* Returns the text of the XML element whose opening `tag` is at `at`, NUL-terminated in place. The
 * replies are too simple to justify an XML library. */
static const char *cut_element(char *at, const char *tag)
{
    if (at == nullptr)
        return "";
    at += strlen(tag);
    at[strcspn(at, "<")] = '\0';
    return at;
}

static enum outcome handle_error_reply(struct call *call, const struct http_reply *reply)
{
    char *code_at = strstr(reply->body, "<Code>");
    char *message_at = strstr(reply->body, "<Message>");
    const char *code = cut_element(code_at, "<Code>");
    const enum outcome outcome =
        http_reject(call, reply->status, code, cut_element(message_at, "<Message>"));

    if (strcmp(code, "RequestLimitExceeded") != 0 && reply->status != 429)
        return outcome;
    http_throttle(call, reply->retry_after_s > 0 ? reply->retry_after_s : THROTTLED_S);
    return OUTCOME_RETRY;
}

static enum outcome request(struct call *call, const char *form, struct http_reply *ret)
{
    const char *region = call->aws.region;
    char url[CLOUD_URL_MAX];
    const struct http_request request = {
        .url = url,
        .body = form,
        .headers = {{"X-Amz-Security-Token:", call->token},
                    {"Content-Type:", "application/x-www-form-urlencoded"}},
        .sign_for_ec2 = true,
    };

    if (call->api != nullptr)
        (void)snprintf(url, sizeof(url), "%s/", call->api);
    else
        (void)snprintf(url, sizeof(url), "https://ec2.%s.amazonaws.%s/", region,
                       strncmp(region, "cn-", 3) == 0     ? "com.cn"
                       : strncmp(region, "eusc-", 5) == 0 ? "eu"
                                                          : "com");
    const enum outcome outcome = http_send(call, &request, ret);
    return outcome != OUTCOME_DONE || ret->status == 200 ? outcome : handle_error_reply(call, ret);
}

/* The reassignment is asynchronous, and complete when the metadata service lists the address. */
static enum outcome await_metadata(struct call *call, struct move *move)
{
    char addresses[LIST_MAX];
    char *rest = nullptr;
    const enum outcome outcome = read_interface(call, move, "local-ipv4s", addresses);

    move->place = PLACE_IN_TRANSIT;
    if (outcome != OUTCOME_DONE)
        return outcome;
    for (const char *address = strtok_r(addresses, "\n", &rest); address != nullptr;
         address = strtok_r(nullptr, "\n", &rest))
        if (strcmp(address, move->address) == 0)
            move->place = PLACE_HERE;
    return OUTCOME_DONE;
}

/* Finds where the address is assigned. The API is queried first, because the metadata service keeps
 * listing an address for a while after it has moved away. */
static enum outcome locate(struct call *call, struct move *move)
{
    char form[CLOUD_ID_MAX + 128];
    char element[INET6_ADDRSTRLEN + 64];
    struct http_reply reply;

    (void)snprintf(form, sizeof(form),
                   "Action=DescribeNetworkInterfaces&Version=2016-11-15&NetworkInterfaceId.1=%s",
                   move->target);
    (void)snprintf(element, sizeof(element), "<privateIpAddress>%s</privateIpAddress>",
                   move->address);
    enum outcome outcome = request(call, form, &reply);
    move->place = PLACE_NOWHERE;
    if (outcome == OUTCOME_DONE && strstr(reply.body, element) != nullptr)
        outcome = await_metadata(call, move);
    free(reply.body);
    return outcome;
}

static enum outcome assign(struct call *call, struct move *move)
{
    char form[CLOUD_ID_MAX + INET6_ADDRSTRLEN + 128];
    struct http_reply reply;

    (void)snprintf(form, sizeof(form),
                   "Action=AssignPrivateIpAddresses&Version=2016-11-15&AllowReassignment=true"
                   "&NetworkInterfaceId=%s&PrivateIpAddress.1=%s",
                   move->target, move->address);
    const enum outcome outcome = request(call, form, &reply);
    free(reply.body);
    return outcome;
}

const struct provider aws_provider = {
    .name = "aws",
    .metadata = "http://169.254.169.254/latest",
    .prepare = prepare,
    .locate = locate,
    .assign = assign,
};

// SPDX-License-Identifier: MIT
/*
 * Sets a key as its row in conf_keywords prescribes, from a file, a variable or the default. The
 * parsers for the values are here too, except those of check keys (check.c).
 */
#include "parse/setting.h"

#include "model/fail.h"
#include "model/typo.h"
#include "parse/check.h"
#include "parse/pool.h"
#include "parse/route.h"
#include "parse/value.h"

#include "common/array.h"
#include "common/name.h"
#include "conf/routed.h"
#include "conf/url.h"
#include "conf/value.h"
#include "log/log.h"
#include "text/secret.h"

#include <netinet/ether.h>
#include <stdio.h>
#include <string.h>

bool conf_draft_is_open(const struct conf_draft *draft)
{
    for (int i = 0; i < draft->conf.node_count; i++)
        if (draft->conf.nodes[i].address_count > 0)
            return draft->conf.join.count > 0;
    return true;
}

int conf_node_add(struct conf_draft *draft, const struct conf_place *place, const char *name)
{
    struct conf *conf = &draft->conf;
    if (conf->node_count == NODES_MAX)
        return conf_fail(place, "too many nodes; the limit is %d", NODES_MAX);
    struct conf_node *node = &conf->nodes[conf->node_count];
    if (conf_value_name(place, name, node->name) < 0)
        return -1;
    conf_set_defaults(&(struct conf_target){.draft = draft, .node = conf->node_count},
                      CONF_SECTION_NODE);
    draft->node_line[conf->node_count] = place->line;
    return conf->node_count++;
}

int conf_node_named(struct conf_draft *draft, const struct conf_place *place, const char *name)
{
    struct conf *conf = &draft->conf;
    int node =
        conf_draft_is_open(draft) ? conf_node_index(conf, name) : conf_match_node(conf, name);
    if (node >= 0)
        return node;
    if (!conf_draft_is_open(draft))
        return conf_fail_node(place, conf, name);
    if (strcasecmp(name, "all") == 0 || strcasecmp(name, "any") == 0)
        return conf_fail(place,
                         "\"%s\" would be read as a host name; name each node, or remove this "
                         "setting",
                         name);
    node = conf_node_add(draft, place, name);
    for (int i = 0; node >= 0 && i < conf->vip_count; i++)
        if (!conf->vips[i].is_restricted)
            conf->vips[i].candidates |= UINT64_C(1) << node;
    return node;
}

static int parse_boolean(struct conf_input *in)
{
    if (conf_boolean_parse(in->text, in->field))
        return 0;
    return conf_fail(in->place,
                     "\"%.64s\" is not a boolean; expected true, yes, on, false, no or off",
                     in->text);
}

static int parse_number(struct conf_input *in)
{
    uint64_t number;
    if (conf_value_number(in->place, in->text, in->key->range, &number) < 0)
        return -1;
    if (in->key->size == sizeof(uint8_t))
        *(uint8_t *)in->field = (uint8_t)number;
    else if (in->key->size == sizeof(uint16_t))
        *(uint16_t *)in->field = (uint16_t)number;
    else if (in->key->size == sizeof(uint32_t))
        *(uint32_t *)in->field = (uint32_t)number;
    else
        *(uint64_t *)in->field = number;
    return 0;
}

static int parse_duration(struct conf_input *in)
{
    return conf_value_duration(in->place, in->text, in->key->range, in->field);
}

static int parse_name(struct conf_input *in)
{
    return conf_value_name(in->place, in->text, in->buffer);
}

static int parse_path(struct conf_input *in)
{
    return conf_value_path(in->place, in->text, (size_t)in->key->range.max);
}

static int parse_interface(struct conf_input *in)
{
    return conf_value_interface(in->place, in->text, in->buffer);
}

/* Parses one word of a command. The first must be an absolute path, as no shell or PATH is used. */
static int parse_program(struct conf_input *in)
{
    const struct conf_words *words = in->field;
    const size_t length = strcspn(in->text, " \t,;\"'");
    const int shown = length < 128 ? (int)length : 128; /* an argument may be a password */
    if (words->count == 0 && in->text[0] != '/' && memchr(in->text, '=', length) != nullptr)
        return conf_fail(in->place, "a command cannot begin with a variable, because programs run "
                                    "without a shell; put \"/usr/bin/env\" before it");
    if (words->count == 0 && in->text[0] == '-')
        return conf_fail(in->place, "the first value is an option; list the full path of the "
                                    "program first, and then the arguments");
    if (words->count == 0 && in->text[0] != '/')
        return conf_fail(in->place,
                         "\"%.*s\" is not an absolute path; programs run without a shell or PATH, "
                         "so list the full path first and then the arguments",
                         shown, in->text);
    if (words->count == 0 && secret_has_key(in->text))
        return conf_fail(in->place, "the value looks like a key, not like the path of a program");
    if (words->count == 0 && in->target->is_last && strpbrk(in->text, " \t") != nullptr)
        return conf_fail(in->place,
                         "\"%.*s ...\" is a single string; list the program and each argument "
                         "separately: %s = {\"%.*s\", \"ARGUMENT\"}",
                         shown, in->text, in->place->key, shown, in->text);
    if (words->count == CONF_ARGUMENTS_MAX)
        return conf_fail(in->place, "too many arguments; the limit is %d, including the program",
                         CONF_ARGUMENTS_MAX);
    return 0;
}

/* The last label of a host name is not numeric (RFC 1123 2.1); such a text is a mistyped address.
 * A long word may be a Docker Swarm join token. */
static bool is_host_name(const char *text)
{
    return conf_is_dns_name(text) && text[strspn(text, "0123456789.")] != '\0' && text[0] != '-' &&
           !conf_typo_is_mistyped_address(text) &&
           (strchr(text, '.') != nullptr || !secret_has_any(text));
}

static int parse_join(struct conf_input *in)
{
    struct conf_address address;
    if (in->conf->join.count == CONF_JOIN_MAX)
        return conf_fail(in->place, "too many entries at \"%.64s\"; the limit is %d", in->text,
                         CONF_JOIN_MAX);
    if (conf_typo_is_off(in->text)) {
        in->target->draft->join_off_line = in->place->line;
        in->conf->has_join_off = true;
        in->text = nullptr;
        return 0;
    }
    if (conf_address_parse(in->text, &address))
        return conf_value_node_address(in->place, in->text, &address);
    if (!is_host_name(in->text))
        return conf_fail(in->place,
                         "\"%.64s\" is neither an address nor a DNS name; write one without "
                         "prefix or port, such as \"192.168.4.1\" or \"lb1.example.org\"",
                         in->text);
    return 0;
}

/* The range depends on the interval, which may be set later, so conf_validate() parses the text. */
static int defer_pause_tolerance(struct conf_input *in)
{
    struct conf_draft *draft = in->target->draft;
    draft->pause_tolerance.place = *in->place;
    draft->pause_tolerance.place.key =
        in->place->file != nullptr ? in->key->name : in->key->variable;
    (void)snprintf(draft->pause_tolerance.text, sizeof(draft->pause_tolerance.text), "%s",
                   in->text);
    return 0;
}

static int parse_heartbeat_interface(struct conf_input *in)
{
    if (in->conf->heartbeat_interfaces.count == CONF_PATHS_MAX)
        return conf_fail(in->place, "too many entries at \"%.64s\"; the limit is %d", in->text,
                         CONF_PATHS_MAX);
    if (parse_interface(in) < 0)
        return -1;
    if (conf_is_routed(in->text))
        return conf_fail(in->place, "lo reaches no other node; name the interface that does");
    (void)snprintf(in->conf->heartbeat_names[in->conf->heartbeat_interfaces.count],
                   sizeof(in->conf->heartbeat_names[0]), "%s", in->text);
    in->target->draft->heartbeat_interface_line = in->place->line;
    return 0;
}

/* Only the name counts, because operators copy these hooks and edit them. */
static bool is_shipped_hook(const char *name)
{
    static const char *const names[] = {"vipgossip-cloud", "move-address", "webhook",
                                        "uptime-kuma"};

    for (size_t i = 0; i < ARRAY_SIZE(names); i++)
        if (strcmp(name, names[i]) == 0)
            return true;
    return false;
}

static int parse_hook(struct conf_input *in)
{
    const char *slash = strrchr(in->text, '/');
    const char *name = slash != nullptr ? slash + 1 : in->text;

    if (in->conf->hook.count == 0) {
        if (in->text[0] != '/' && strstr(in->text, "://") != nullptr)
            return conf_fail(in->place, "takes a program; for a URL, write webhook = \"URL\"");
        in->conf->hook_id = name_id(in->text);
        in->conf->hook_is_cloud = strcmp(name, "vipgossip-cloud") == 0;
        in->conf->hook_is_custom = !is_shipped_hook(name);
    }
    return parse_program(in);
}

static int parse_hook_timeout(struct conf_input *in)
{
    in->conf->has_hook_timeout = !in->is_default;
    return parse_duration(in);
}

static int parse_webhook(struct conf_input *in)
{
    struct conf_url parts;
    const char *fault = conf_url_parse(in->text, &parts);

    if (fault != nullptr)
        return conf_fail(in->place,
                         "the value %s; expected a URL, such as https://ntfy.sh/YOUR-TOPIC", fault);
    in->conf->webhook.count = 0; /* a variable overrides VIPGOSSIP_CONFIG */
    return 0;
}

static int parse_webhook_file(struct conf_input *in)
{
    if (strstr(in->text, "://") != nullptr)
        return conf_fail(in->place, "takes the path of a file; for the URL itself, set %s",
                         in->place->file != nullptr ? "webhook" : "VIPGOSSIP_WEBHOOK");
    return parse_path(in);
}

static int parse_webhook_proxy(struct conf_input *in)
{
    struct conf_url parts;
    const char *fault = conf_url_parse(in->text, &parts);

    if (fault == nullptr && parts.path[0] != '\0' && strcmp(parts.path, "/") != 0)
        fault = "has text after the host and port " CONF_PASSWORD_HINT;
    if (fault != nullptr)
        return conf_fail(in->place,
                         "the value %s; expected a URL, such as http://proxy.example:3128", fault);
    in->conf->webhook_proxy.count = 0; /* a variable overrides VIPGOSSIP_CONFIG */
    return 0;
}

static int parse_log_level(struct conf_input *in)
{
    int level = log_level_parse(strcasecmp(in->text, "warn") == 0  ? "warning"
                                : strcasecmp(in->text, "err") == 0 ? "error"
                                                                   : in->text);
    if (level < 0)
        return conf_fail(
            in->place,
            "\"%.64s\" is not a log level; expected error, warning, notice, info or debug",
            in->text);
    in->conf->log_level = (enum log_level)level;
    return 0;
}

static int parse_node_address(struct conf_input *in)
{
    struct conf_node *node = in->record;
    if (node->address_count == CONF_PATHS_MAX)
        return conf_fail(in->place, "too many addresses at %.64s; the limit is %d per node",
                         in->text, CONF_PATHS_MAX);
    if (conf_value_node_address(in->place, in->text, &node->addresses[node->address_count]) < 0)
        return -1;
    in->target->draft->node_address_line[in->target->node][node->address_count] = in->place->line;
    node->address_count++;
    return 0;
}

static int parse_node_priority(struct conf_input *in)
{
    const struct conf_node *node = in->record;
    if (parse_number(in) < 0)
        return -1;
    if (!in->is_default)
        in->conf->settings[in->target->node].priority = node->priority;
    return 0;
}

static int parse_public_key(struct conf_input *in)
{
    struct conf_node *node = in->record;
    if (conf_key_parse(in->text, strlen(in->text), node->public_key) < 0)
        return conf_fail(in->place,
                         "\"%.64s\" is not a public key; expected 44 base64 characters, as printed "
                         "by 'vipgossip pubkey'",
                         in->text);
    node->has_public_key = true;
    return 0;
}

static int parse_vip_address(struct conf_input *in)
{
    return conf_value_add_vip_address(in, in->text);
}

static int parse_mode(struct conf_input *in)
{
    struct conf_vip *vip = in->record;
    bool quorum = strcasecmp(in->text, "quorum") == 0;
    if (!quorum && strcasecmp(in->text, "available") != 0)
        return conf_fail(in->place, "\"%.64s\" is not a mode; expected \"available\" or \"quorum\"",
                         in->text);
    vip->mode = quorum ? CONF_QUORUM : CONF_AVAILABLE;
    return 0;
}

static int parse_preempt(struct conf_input *in)
{
    struct conf_vip *vip = in->record;
    bool *is_set = in->field == &vip->preempt ? &vip->has_preempt : &vip->has_preempt_equal;

    *is_set = !in->is_default;
    return parse_boolean(in);
}

static int parse_preempt_delay(struct conf_input *in)
{
    struct conf_vip *vip = in->record;

    vip->has_preempt_delay = true;
    if (strcasecmp(in->text, "never") != 0)
        return parse_duration(in);
    *(uint64_t *)in->field = DELAY_NEVER_NS;
    return 0;
}

static int parse_lease(struct conf_input *in)
{
    struct conf_vip *vip = in->record;
    struct conf_range range = in->key->range;
    const uint64_t least_ns = 3 * in->conf->interval_ns;

    vip->has_lease = true;
    /* The error for a number without a unit suggests units. Narrow the range, so that it suggests
     * none that mode quorum would then refuse. */
    if (in->text[strspn(in->text, "0123456789")] == '\0' && least_ns <= range.max)
        range.min = least_ns;
    return conf_value_duration(in->place, in->text, range, in->field);
}

/* Accepts only whole seconds, the unit of address lifetimes in the kernel. */
static int parse_kernel_lease(struct conf_input *in)
{
    struct conf_vip *vip = in->record;
    uint64_t lease_ns = 0;
    if (strcasecmp(in->text, "off") != 0 &&
        conf_value_duration(in->place, in->text, in->key->range, &lease_ns) < 0)
        return -1;
    if (lease_ns % NS_PER_S != 0)
        return conf_fail(in->place, "%.64s is not valid; expected whole seconds or \"off\"",
                         in->text);
    vip->kernel_lease_s = (uint32_t)(lease_ns / NS_PER_S);
    vip->has_kernel_lease = true;
    return 0;
}

static int parse_keep_connections(struct conf_input *in)
{
    struct conf_vip *vip = in->record;
    vip->keep_connections_unset = false;
    return parse_duration(in);
}

static int parse_mac(struct conf_input *in)
{
    static const uint8_t zero[CONF_MAC_BYTES];
    struct conf_vip *vip = in->record;

    if (strcasecmp(in->text, "none") == 0)
        return 0;
    /* Formatting it again rules out missing digits and trailing text, which the parser accepts. */
    if (ether_aton_r(in->text, (struct ether_addr *)vip->mac) == nullptr ||
        strcasecmp(in->text, CONF_MAC_STRING(vip->mac)) != 0)
        return conf_fail(in->place,
                         "\"%.64s\" is not a MAC address; expected an address such as "
                         "02:00:5e:10:00:01, or none",
                         in->text);
    if ((vip->mac[0] & 1) != 0 || memcmp(vip->mac, zero, sizeof(zero)) == 0)
        return conf_fail(in->place, "%s is not a unicast MAC address; try one that begins with 02",
                         in->text);
    vip->has_mac = true;
    return 0;
}

static int parse_route(struct conf_input *in)
{
    if (in->conf->route_count == CONF_ROUTES_MAX)
        return conf_fail(in->place,
                         "too many routes at \"%.64s\"; the limit is %d for all VIPs together",
                         in->text, CONF_ROUTES_MAX);
    if (conf_value_route(in->place, in->text, &in->conf->routes[in->conf->route_count]) < 0)
        return -1;
    in->target->draft->route_line[in->conf->route_count++] = in->place->line;
    in->conf->vips[in->target->vip].route_count++;
    return 0;
}

/* Accepts the characters that systemd allows. The type suffix is required, or systemctl would
 * guess. */
static bool is_unit(const char *text)
{
    static const char allowed[] = CONF_ALPHANUMERIC ":_.\\@-";
    const char *type = strrchr(text, '.');
    const size_t length = strlen(text);

    return length <= CONF_UNIT_MAX && text[0] != '-' && strspn(text, allowed) == length &&
           type != nullptr && type != text && type[1] != '\0';
}

static int parse_unit(struct conf_input *in)
{
    const struct conf_words *services = in->field;
    if (!is_unit(in->text))
        return conf_fail(in->place,
                         "\"%.64s\" is not a systemd unit; expected a name such as haproxy.service",
                         in->text);
    if (strcmp(in->text, "vipgossipd.service") == 0)
        return conf_fail(in->place,
                         "vipgossipd.service cannot follow a VIP, because it manages the "
                         "VIPs; remove it from the list");
    if (services->count == CONF_ARGUMENTS_MAX)
        return conf_fail(in->place, "too many units; the limit is %d", CONF_ARGUMENTS_MAX);
    return 0;
}

static int parse_candidate(struct conf_input *in)
{
    struct conf_vip *vip = in->record;
    int node = conf_node_named(in->target->draft, in->place, in->text);
    if (node < 0)
        return -1;
    if (in->conf->nodes[node].witness)
        return conf_fail(in->place, "\"%.64s\" is a witness and cannot hold a VIP", in->text);
    if (!vip->is_restricted)
        vip->candidates = 0;
    vip->is_restricted = true;
    vip->candidates |= UINT64_C(1) << node;
    return 0;
}

static int parse_vip_node_priority(struct conf_input *in)
{
    struct conf_vip *vip = in->record;
    const int node = in->target->node;
    uint64_t priority;
    if (conf_value_number(in->place, in->text, in->key->range, &priority) < 0)
        return -1;
    if ((vip->candidates >> node & 1) == 0)
        return conf_fail(in->place,
                         "\"%.64s\" is not a candidate for this VIP, so its priority has no effect",
                         in->conf->nodes[node].name);
    vip->named_priority[node] = (uint8_t)priority;
    return 0;
}

static conf_parser *const parsers[CONF_TYPE_COUNT] = {
    [CONF_TYPE_BOOLEAN] = parse_boolean,
    [CONF_TYPE_NUMBER] = parse_number,
    [CONF_TYPE_DURATION] = parse_duration,
    [CONF_TYPE_NAME] = parse_name,
    [CONF_TYPE_PATH] = parse_path,
    [CONF_TYPE_INTERFACE] = parse_interface,
    [CONF_TYPE_PROGRAM] = parse_program,
    [CONF_TYPE_JOIN] = parse_join,
    [CONF_TYPE_HEARTBEAT_INTERFACE] = parse_heartbeat_interface,
    [CONF_TYPE_PAUSE_TOLERANCE] = defer_pause_tolerance,
    [CONF_TYPE_HOOK] = parse_hook,
    [CONF_TYPE_HOOK_TIMEOUT] = parse_hook_timeout,
    [CONF_TYPE_WEBHOOK] = parse_webhook,
    [CONF_TYPE_WEBHOOK_FILE] = parse_webhook_file,
    [CONF_TYPE_WEBHOOK_PROXY] = parse_webhook_proxy,
    [CONF_TYPE_LOG_LEVEL] = parse_log_level,
    [CONF_TYPE_NODE_ADDRESS] = parse_node_address,
    [CONF_TYPE_NODE_PRIORITY] = parse_node_priority,
    [CONF_TYPE_PUBLIC_KEY] = parse_public_key,
    [CONF_TYPE_VIP_ADDRESS] = parse_vip_address,
    [CONF_TYPE_MODE] = parse_mode,
    [CONF_TYPE_PREEMPT] = parse_preempt,
    [CONF_TYPE_PREEMPT_DELAY] = parse_preempt_delay,
    [CONF_TYPE_LEASE] = parse_lease,
    [CONF_TYPE_KERNEL_LEASE] = parse_kernel_lease,
    [CONF_TYPE_KEEP_CONNECTIONS] = parse_keep_connections,
    [CONF_TYPE_MAC] = parse_mac,
    [CONF_TYPE_ROUTE] = parse_route,
    [CONF_TYPE_UNIT] = parse_unit,
    [CONF_TYPE_CANDIDATE] = parse_candidate,
    [CONF_TYPE_VIP_NODE_PRIORITY] = parse_vip_node_priority,
    [CONF_TYPE_POOL_ADDRESS] = conf_pool_parse_addresses,
};

static void *record_of(const struct conf_target *target, enum conf_section section)
{
    struct conf *conf = &target->draft->conf;
    switch (section) {
    case CONF_SECTION_NODE:
        return &conf->nodes[target->node];
    case CONF_SECTION_VIP:
    case CONF_SECTION_VIP_NODE:
        return &conf->vips[target->vip];
    case CONF_SECTION_NOTIFY:
        return &conf->notifies[conf->notify_count - 1];
    case CONF_SECTION_POOL:
        return &conf->pools[conf->pool_count - 1];
    case CONF_SECTION_CHECK:
        return &conf->checks[target->check];
    case CONF_SECTION_TOP:
    case CONF_SECTION_COUNT:
        break;
    }
    return conf;
}

/* Sets the check's kind if the key selects one, as `tcp` does. A check has only one kind. */
static int select_kind(const struct conf_input *in)
{
    struct conf_check *check = in->record;
    if ((in->key->flags & CONF_SELECTS_KIND) == 0)
        return 0;
    if (check->kind != CONF_CHECK_NONE && check->kind != in->key->kind)
        return conf_fail(in->place, "\"%s\" already has %s; add a second check instead",
                         check->name, conf_check_kind_name(check->kind));
    check->kind = in->key->kind;
    return 0;
}

/* Appends the text to the field's string list, which must be the last list in conf.words. */
static int store_word(const struct conf_input *in)
{
    struct conf_words *words = in->field;
    size_t size = strlen(in->text) + 1;
    if (size > (size_t)(CONF_WORDS_BYTES - in->conf->words_length))
        return conf_fail(in->place,
                         "the checks and the hook together exceed the limit of %d bytes of text",
                         CONF_WORDS_BYTES);
    if (words->count == 0)
        words->first = in->conf->words_length;
    memcpy(in->conf->words + in->conf->words_length, in->text, size);
    in->conf->words_length = (uint16_t)(in->conf->words_length + size);
    words->count++;
    return 0;
}

static int apply(struct conf_input *in)
{
    const enum conf_type type = in->key->type;
    conf_parser *parse = parsers[type] != nullptr ? parsers[type] : conf_check_parser(type);

    in->conf = &in->target->draft->conf;
    in->record = record_of(in->target, in->key->section);
    in->field = (char *)in->record + in->key->offset;
    /* For exec and docker, report a conflicting kind of check before an invalid value. */
    if ((type == CONF_TYPE_PROGRAM || type == CONF_TYPE_DOCKER_SOCKET) && select_kind(in) < 0)
        return -1;
    if (parse(in) < 0 || select_kind(in) < 0)
        return -1;
    if (in->text == nullptr)
        return 0;
    if (in->key->storage == CONF_STORED_STRING)
        (void)snprintf(in->field, in->key->size, "%s", in->text);
    return in->key->storage == CONF_STORED_WORDS ? store_word(in) : 0;
}

int conf_set(struct conf_target *target, const struct conf_place *place,
             const struct conf_keyword *key, const char *text)
{
    target->is_set[key - conf_keywords] = true;
    if (key->section == CONF_SECTION_VIP)
        target->draft->vip_key_line[target->vip][key - conf_keywords] = place->line;
    if (key->kind != CONF_CHECK_NONE)
        target->key_of_kind[key->kind] = key->name;
    if ((key->flags & CONF_HTTPS_ONLY) != 0)
        target->https_key = key->name;
    return apply(&(struct conf_input){.target = target, .place = place, .key = key, .text = text});
}

int conf_set_default(struct conf_target *target, const struct conf_place *place,
                     const struct conf_keyword *key)
{
    struct conf_input in = {
        .target = target, .place = place, .key = key, .text = key->preset, .is_default = true};
    return key->preset != nullptr ? apply(&in) : 0;
}

void conf_set_defaults(struct conf_target *target, enum conf_section section)
{
    const struct conf_place place = {.error = target->draft->error};
    for (const struct conf_keyword *key = conf_keywords; key->name != nullptr; key++)
        if (key->section == section && key->storage != CONF_STORED_WORDS)
            (void)conf_set_default(target, &place, key); /* only conf_words fields can fail */
}

// SPDX-License-Identifier: MIT
#include "shared/facts.h"

#include "ipc/connections.h"

#include <stddef.h>
#include <string.h>

/* clang-format off */
static const char *const top_keys[] = {
    "version", "cluster", "node", "waits_for", "interval_ms", "uptime_ms", "starting",
    "abstains_ms", "mute", "status", "problems", "problem_codes", "problem_remedies", "vips",
    "nodes", "checks", "checker_lost", "swarm_split", "drain", "reload", "counters", NULL,
};

static const char *const vip_keys[] = {
    "name", "addresses", "interface", "group", "service", "routes", "move_error", "mac_error",
    "mode", "state", "holder", "holders", "faults", "next", "since_ms", "reason", "reason_code",
    "error", "in_kernel", "votes", "sees_majority", "tier", "foreign_removals", "link", "port_of",
    "answered_by", "verified_by", "unverified_by", "verified_ms", "conflict", "kept_connections",
    "mac_fault", "assignment", "lookup_error", "taken_by", NULL,
};

static const char *const node_keys[] = {
    "name", "self", "state", "addresses", "priority", "effective_priority", "healthy", "witness",
    "drained", "drained_vips", "last_heard_ms", "rtt_us", "loss_percent", "path", "hears_me",
    "config", "elects", "mac_failures", "unhealthy_vips", "availability", "availability_by", NULL,
};

static const char *const check_keys[] = {
    "name", "ok", "detail", "since_ms", "kind", "heard_ms", "streak", "interval_ms", "timeout_ms",
    "weight", "vips", "role", "error", NULL,
};
/* clang-format on */

const char *facts_text(const json_t *map, const char *key)
{
    return json_string_value(json_object_get(map, key));
}

const char *facts_text_or(const json_t *map, const char *key, const char *fallback)
{
    const char *text = facts_text(map, key);

    return text != NULL ? text : fallback;
}

int64_t facts_number(const json_t *map, const char *key)
{
    const json_t *value = json_object_get(map, key);

    return json_is_integer(value) ? (int64_t)json_integer_value(value) : FACTS_UNKNOWN;
}

bool facts_is(const json_t *map, const char *key, const char *text)
{
    const char *value = facts_text(map, key);

    return value != NULL && strcmp(value, text) == 0;
}

const char *facts_at_least(int64_t connections)
{
    return connections >= IPC_COUNT_CAPPED ? "at least " : "";
}

bool facts_is_true(const json_t *map, const char *key)
{
    return json_is_true(json_object_get(map, key));
}

static json_t *map_in_order(json_t *map, const char *const keys[])
{
    json_t *copy = json_object();
    const char *key;
    json_t *value;

    for (size_t i = 0; keys[i] != NULL; i++) {
        value = json_object_get(map, keys[i]);
        if (value != NULL)
            (void)json_object_set(copy, keys[i], value);
    }
    json_object_foreach(map, key, value)
    {
        if (json_object_get(copy, key) == NULL)
            (void)json_object_set(copy, key, value);
    }
    return copy;
}

static void order_list(json_t *facts, const char *key, const char *const keys[])
{
    const json_t *list = json_object_get(facts, key);
    json_t *copy = json_is_array(list) ? json_array() : NULL;

    for (size_t i = 0; i < json_array_size(list); i++)
        (void)json_array_append_new(copy, map_in_order(json_array_get(list, i), keys));
    if (copy != NULL)
        (void)json_object_set_new(facts, key, copy);
}

json_t *facts_in_order(json_t *facts)
{
    json_t *copy = map_in_order(facts, top_keys);

    order_list(copy, "vips", vip_keys);
    order_list(copy, "nodes", node_keys);
    order_list(copy, "checks", check_keys);
    return copy;
}

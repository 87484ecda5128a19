// SPDX-License-Identifier: MIT
/* Describes what a reload changes. The keys come from conf_keywords, so a new one needs no code. */
#include "conf/summary.h"

#include "common/name.h"
#include "conf/change.h"
#include "conf/keywords.h"
#include "text/buffer.h"

#include <stdio.h>
#include <string.h>

struct summary {
    const struct conf_reload *reload;
    const struct conf_change *change;
    char *text;
    size_t size;
};

static void add_count(const struct summary *summary, uint64_t set, const char *noun,
                      const char *what)
{
    const int count = __builtin_popcountll(set);

    if (count > 0)
        (void)buffer_append_or_mark(summary->text, summary->size, "%s%d %s%s %s",
                                    buffer_separator(summary->text, ", "), count, noun,
                                    count == 1 ? "" : "s", what);
}

/* Hashes the values that are stored by node name, whatever their order: those of the VIP, or with
 * nullptr those of the nodes that have not joined. */
static uint64_t hash_per_node_values(const struct conf *conf, const struct conf_vip *vip,
                                     enum conf_type type)
{
    uint64_t ret = 0;

    for (unsigned i = 0; i < conf->settings_count; i++) {
        const struct conf_settings *node = &conf->settings[i];
        const uint64_t id = name_id(node->name);

        if (vip != nullptr && type == CONF_TYPE_CANDIDATE)
            ret += vip->is_restricted ? id * (vip->named_candidates >> i & 1) : 0;
        else if (vip != nullptr)
            ret += id * vip->named_priority[i];
        else if (conf_node_index(conf, node->name) < 0)
            ret += id * (node->witness ? UINT8_MAX + 1U : node->priority);
    }
    return ret;
}

static bool is_same_in_vip(const struct summary *summary, const struct conf_keyword *key,
                           unsigned slot)
{
    const struct conf *before = summary->reload->before;
    const struct conf *after = summary->reload->after;
    const struct conf_vip *was = &before->vips[slot];
    const struct conf_vip *now = &after->vips[slot];
    bool is_same = was->notify_count == now->notify_count;

    if (key->section == CONF_SECTION_NOTIFY) {
        for (unsigned i = 0; is_same && i < now->notify_count; i++) {
            const struct conf_notify *a = &before->notifies[was->notify_first + i];
            const struct conf_notify *b = &after->notifies[now->notify_first + i];

            is_same = a->when == b->when && conf_change_is_same_value(summary->reload, key, a, b);
        }
        return is_same;
    }
    if (key->section == CONF_SECTION_VIP_NODE || key->type == CONF_TYPE_CANDIDATE)
        return hash_per_node_values(before, was, key->type) ==
               hash_per_node_values(after, now, key->type);
    if (key->type == CONF_TYPE_VIP_ADDRESS)
        return conf_vip_addresses_hash(before, (int)slot) ==
               conf_vip_addresses_hash(after, (int)slot);
    return conf_change_is_same_value(summary->reload, key, was, now) &&
           (key->type != CONF_TYPE_ROUTE ||
            memcmp(&before->routes[was->route_first], &after->routes[now->route_first],
                   now->route_count * sizeof(after->routes[0])) == 0);
}

/* Returns the name of the section in `slot` of the new configuration, if that section existed
 * before and `key` has changed in it. Otherwise returns nullptr. */
static const char *find_changed(const struct summary *summary, const struct conf_keyword *key,
                                unsigned slot)
{
    const struct conf_reload *reload = summary->reload;
    const struct conf *before = reload->before;
    const struct conf *after = reload->after;
    const void *was = nullptr;
    const char *now = nullptr; /* the struct of each section begins with its name */

    if (key->section == CONF_SECTION_NODE) {
        if (((conf_nodes(after) & ~summary->change->nodes) >> slot & 1) == 0 ||
            (key->type == CONF_TYPE_NODE_ADDRESS && before->nodes[slot].joined &&
             after->nodes[slot].joined))
            return nullptr;
        was = &before->nodes[slot];
        now = (const char *)&after->nodes[slot];
    } else if (key->section == CONF_SECTION_CHECK) {
        const int former =
            (conf_checks(after) & UINT64_C(1) << slot) != 0 &&
                    (key->kind == CONF_CHECK_NONE || key->kind == after->checks[slot].kind)
                ? conf_check_index(before, after->checks[slot].name)
                : -1;

        if (former < 0 || before->checks[former].kind != after->checks[slot].kind)
            return nullptr;
        was = &before->checks[former];
        now = (const char *)&after->checks[slot];
    } else if (key->section == CONF_SECTION_POOL) {
        if (slot >= before->pool_count || slot >= after->pool_count)
            return nullptr;
        was = &before->pools[slot];
        now = (const char *)&after->pools[slot];
    } else {
        const uint64_t kept = conf_vips(after) & ~summary->change->vips;

        return (kept >> slot & 1) != 0 && !is_same_in_vip(summary, key, slot)
                   ? after->vips[slot].name
                   : nullptr;
    }
    return conf_change_is_same_value(reload, key, was, now) ? nullptr : now;
}

static void add_key(const struct summary *summary, const struct conf_keyword *key)
{
    static const char *const nouns[CONF_SECTION_COUNT][2] = {
        [CONF_SECTION_NODE] = {"", "node"},         [CONF_SECTION_VIP] = {"", "VIP"},
        [CONF_SECTION_VIP_NODE] = {"node ", "VIP"}, [CONF_SECTION_NOTIFY] = {"notify ", "VIP"},
        [CONF_SECTION_POOL] = {"", "pool"},         [CONF_SECTION_CHECK] = {"", "check"}};
    const char *const *noun = nouns[key->section];
    const char *name = nullptr;
    unsigned count = 0;

    for (unsigned slot = 0; slot < NODES_MAX; slot++) {
        const char *changed = find_changed(summary, key, slot);

        count += changed != nullptr ? 1 : 0;
        name = changed != nullptr ? changed : name;
    }
    if (count == 1)
        (void)buffer_append_or_mark(summary->text, summary->size, "%s%s%s of %s %s changed",
                                    buffer_separator(summary->text, ", "), noun[0], key->name,
                                    noun[1], name);
    else if (count > 1)
        (void)buffer_append_or_mark(summary->text, summary->size, "%s%s%s of %u %ss changed",
                                    buffer_separator(summary->text, ", "), noun[0], key->name,
                                    count, noun[1]);
}

/* Returns the checks of `conf` that `other` lacks. An edited check is in both. */
static uint64_t checks_only_in(const struct conf *conf, const struct conf *other)
{
    uint64_t ret = conf_checks(conf);

    for (unsigned i = 0; i < conf->check_count; i++) {
        const int slot = conf_check_index(other, conf->checks[i].name);

        if (slot >= 0 && other->checks[slot].kind == conf->checks[i].kind)
            ret &= ~(UINT64_C(1) << i);
    }
    return ret;
}

void conf_change_text(const struct conf_reload *reload, const struct conf_change *change,
                      char *text, size_t size)
{
    const struct conf *before = reload->before;
    const struct conf *after = reload->after;
    const struct summary summary = {reload, change, text, size};

    text[0] = '\0';
    add_count(&summary, change->nodes & conf_nodes(after), "node", "added");
    add_count(&summary, change->nodes & conf_nodes(before), "node", "removed");
    add_count(&summary, change->vips & conf_vips(after), "VIP", "added");
    add_count(&summary, change->vips & conf_vips(before), "VIP", "removed");
    add_count(&summary, checks_only_in(after, before), "check", "added");
    add_count(&summary, checks_only_in(before, after), "check", "removed");
    for (const struct conf_keyword *key = conf_keywords; key->name != nullptr; key++)
        if (key->section != CONF_SECTION_TOP)
            add_key(&summary, key);
        else if (!conf_change_is_same_value(reload, key, before, after))
            (void)buffer_append_or_mark(text, size, "%s%s changed", buffer_separator(text, ", "),
                                        key->name);
    if (change->nodes == 0 && hash_per_node_values(before, nullptr, CONF_TYPE_COUNT) !=
                                  hash_per_node_values(after, nullptr, CONF_TYPE_COUNT))
        (void)buffer_append_or_mark(text, size, "%ssettings of an absent node changed",
                                    buffer_separator(text, ", "));
    if (text[0] == '\0')
        (void)snprintf(text, size, "same nodes, VIPs and checks");
}

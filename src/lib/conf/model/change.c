// SPDX-License-Identifier: MIT
/* Reloads: finds what changes, and refuses unsafe changes. */
#include "conf/change.h"
#include "conf/keywords.h"
#include "conf/members.h"

#include <assert.h>
#include <string.h>

#define NEEDS_RESTART "; this change requires a restart"

/* A VIP that moves to another interface, or into or out of a pool, counts as new: it must be
 * released and claimed again. */
static bool is_same_vip(const struct conf_reload *reload, unsigned before, unsigned after)
{
    return strcmp(reload->before->vips[before].name, reload->after->vips[after].name) == 0 &&
           (reload->before->vips[before].pool != 0) == (reload->after->vips[after].pool != 0) &&
           strncmp(reload->interfaces_before[before], reload->interfaces_after[after],
                   sizeof(reload->interfaces_after[0])) == 0;
}

int conf_change_find_vip(const struct conf_reload *reload, unsigned after)
{
    const int was = conf_vip_index(reload->before, reload->after->vips[after].name);

    return was >= 0 && is_same_vip(reload, (unsigned)was, after) ? was : -1;
}

static bool words_equal(const struct conf_reload *reload, const struct conf_words *before,
                        const struct conf_words *after)
{
    if (before->count != after->count)
        return false;
    for (unsigned i = 0; i < before->count; i++)
        if (strcmp(conf_word(reload->before, before, i), conf_word(reload->after, after, i)) != 0)
            return false;
    return true;
}

bool conf_change_is_same_value(const struct conf_reload *reload, const struct conf_keyword *key,
                               const void *before, const void *after)
{
    const void *was = conf_field(key, before);
    const void *now = conf_field(key, after);

    if (key->storage == CONF_STORED_WORDS)
        return words_equal(reload, was, now);
    if (key->storage == CONF_STORED_STRING)
        return strcmp(was, now) == 0;
    return memcmp(was, now, key->size) == 0;
}

bool conf_change_is_same_check(const struct conf_reload *reload, unsigned before, unsigned after)
{
    const struct conf_check *was = &reload->before->checks[before];
    const struct conf_check *now = &reload->after->checks[after];

    if (strcmp(was->name, now->name) != 0 || was->kind != now->kind)
        return false;
    for (const struct conf_keyword *key = conf_keywords; key->name != nullptr; key++)
        if (key->section == CONF_SECTION_CHECK && (key->flags & CONF_RETAINS_RESULT) == 0 &&
            !conf_change_is_same_value(reload, key, was, now))
            return false;
    return true;
}

bool conf_change_keeps_result(const struct conf_reload *reload, unsigned before, unsigned after)
{
    const struct conf_check *was = &reload->before->checks[before];
    const struct conf_check *now = &reload->after->checks[after];

    return conf_change_is_same_check(reload, before, after) ||
           (was->holder_only && now->holder_only && strcmp(was->name, now->name) == 0);
}

void conf_change_find(const struct conf_reload *reload, struct conf_change *ret)
{
    const struct conf *before = reload->before;
    const struct conf *after = reload->after;

    *ret = (struct conf_change){.nodes = conf_nodes(before) | conf_nodes(after),
                                .vips = conf_vips(before) | conf_vips(after),
                                .checks = conf_checks(before) | conf_checks(after)};
    for (unsigned i = 0; i < before->node_count && i < after->node_count; i++)
        if (strcmp(before->nodes[i].name, after->nodes[i].name) == 0)
            ret->nodes &= ~(UINT64_C(1) << i);
    /* When the local node is renamed, it keeps its slot and treats all other nodes as new. */
    if ((ret->nodes >> reload->self & 1) != 0 && before->nodes[reload->self].joined)
        ret->nodes = (conf_nodes(before) | conf_nodes(after)) & ~(UINT64_C(1) << reload->self);
    for (unsigned i = 0; i < before->vip_count && i < after->vip_count; i++)
        if (is_same_vip(reload, i, i))
            ret->vips &= ~(UINT32_C(1) << i);
    for (unsigned i = 0; i < before->check_count && i < after->check_count; i++)
        if (conf_change_keeps_result(reload, i, i))
            ret->checks &= ~(UINT32_C(1) << i);
}

static bool needs_restart(const struct conf_keyword *key, enum conf_section section)
{
    return key->section == section && (key->flags & CONF_RESTART) != 0;
}

static int self_change_is_allowed(const struct conf_reload *reload, unsigned self,
                                  struct conf_error *error)
{
    const struct conf_node *before = &reload->before->nodes[reload->self];
    const struct conf_node *after = &reload->after->nodes[self];

    for (const struct conf_keyword *key = conf_keywords; key->name != nullptr; key++) {
        if (!needs_restart(key, CONF_SECTION_NODE))
            continue;
        bool is_same = conf_change_is_same_value(reload, key, before, after);

        if (key->type == CONF_TYPE_NODE_ADDRESS) {
            if (is_same || reload->before->is_open || reload->after->is_open)
                continue;
            return conf_error_set(error, "the addresses of this node have changed" NEEDS_RESTART);
        }
        if (key->offset == offsetof(struct conf_node, witness))
            is_same = conf_stays_witness(reload->before, reload->self) ==
                      conf_stays_witness(reload->after, self);
        if (key->type == CONF_TYPE_PUBLIC_KEY && before->has_public_key != after->has_public_key)
            is_same = false;
        if (!is_same)
            return conf_error_set(error, "\"%s\" of this node has changed" NEEDS_RESTART,
                                  key->name);
    }
    return 0;
}

/* Counts the nodes of `after` that are not in `before`. */
static unsigned count_new_nodes(const struct conf *before, const struct conf *after)
{
    unsigned count = 0;

    for (unsigned i = 0; i < after->node_count; i++)
        if (after->nodes[i].name[0] != '\0' && conf_node_index(before, after->nodes[i].name) < 0)
            count++;
    return count;
}

/* Returns true if the VIP already existed with at least this lease. Only then do the votes that are
 * saved across a restart cover it. */
static bool lease_is_not_longer(const struct conf_reload *reload, unsigned vip)
{
    const int was = conf_change_find_vip(reload, vip);

    return was >= 0 && reload->before->vips[was].lease_ns >= reload->after->vips[vip].lease_ns;
}

/* Every node is a voter. To keep majorities overlapping, a reload may add or remove only one node
 * [SPEC R103]. */
static int voter_count_is_allowed(const struct conf_reload *reload, struct conf_error *error)
{
    const unsigned added = count_new_nodes(reload->before, reload->after);
    const unsigned removed = count_new_nodes(reload->after, reload->before);
    const struct conf_vip *vip = conf_find_quorum_vip(reload->after);

    if (vip == nullptr)
        vip = conf_find_quorum_vip(reload->before);
    if (added + removed > 1)
        return conf_error_set(
            error,
            "vip \"%.63s\" is in mode quorum, which allows only one voter to be added or removed "
            "at a time (%u added, %u removed); apply one change on every node, and wait until "
            "'vipgossip status' reports no configuration mismatch before the next",
            vip->name, added, removed);
    if (removed > 0 && __builtin_popcountll(conf_nodes(reload->after)) == 1)
        return conf_error_set(
            error,
            "vip \"%.63s\" is in mode quorum, where one of two voters is not a majority and cannot "
            "remove the other by a reload; stop both nodes, then start the remaining one",
            vip->name);
    return 0;
}

static int voters_are_allowed(const struct conf_reload *reload, struct conf_error *error)
{
    const struct conf *after = reload->after;

    if (conf_find_quorum_vip(reload->before) == nullptr && conf_find_quorum_vip(after) == nullptr)
        return 0;
    if (voter_count_is_allowed(reload, error) < 0)
        return -1;
    for (unsigned i = 0; i < after->vip_count; i++)
        if (after->vips[i].mode == CONF_QUORUM && !lease_is_not_longer(reload, i))
            return conf_error_set(
                error, "a VIP in mode quorum was added, moved to another interface or given a "
                       "longer lease, which a reload cannot do safely; stop all nodes, then start "
                       "them again");
    return 0;
}

static int vip_change_is_allowed(const struct conf_reload *reload, const struct conf_vip *vip,
                                 struct conf_error *error)
{
    static const char new_mode[] = ", and nodes in different modes could both hold the VIP; stop "
                                   "all nodes, then start them again";
    const int was = conf_vip_index(reload->before, vip->name);

    for (const struct conf_keyword *key = conf_keywords; was >= 0 && key->name != nullptr; key++)
        if (needs_restart(key, CONF_SECTION_VIP) &&
            !conf_change_is_same_value(reload, key, &reload->before->vips[was], vip))
            return conf_error_set(error, "\"%s\" of vip \"%.63s\" has changed%s", key->name,
                                  vip->name,
                                  key->type == CONF_TYPE_MODE ? new_mode : NEEDS_RESTART);
    return 0;
}

/* Votes are cast per VIP name. A node with the old file could hold the address under the old name
 * while another node wins the votes for the new one. */
static int move_is_allowed(const struct conf *before, const struct conf_vip *now,
                           const struct conf_address *address, struct conf_error *error)
{
    const struct conf_vip *was = conf_find_vip(before, address, now->interface);

    if (was == nullptr || strcmp(now->name, was->name) == 0 ||
        (now->mode != CONF_QUORUM && was->mode != CONF_QUORUM) ||
        (conf_address_is_link_local_v6(address) && strcmp(now->interface, was->interface) != 0))
        return 0;
    return conf_error_set(
        error,
        "%s moves from vip \"%.63s\" to vip \"%.63s\", and mode quorum cannot "
        "guarantee a single holder during the change; remove it from the first on "
        "every node, wait 10s, then add it to the second",
        CONF_ADDRESS_STRING(address), was->name, now->name);
}

static int addresses_are_allowed(const struct conf *before, const struct conf *after,
                                 struct conf_error *error)
{
    for (unsigned i = 0; i < after->address_count; i++)
        for (const struct conf_vip *vip = after->vips; vip < after->vips + after->vip_count; vip++)
            if (i >= vip->address_first && i - vip->address_first < vip->address_count &&
                move_is_allowed(before, vip, &after->addresses[i], error) < 0)
                return -1;
    return 0;
}

int conf_change_is_allowed(const struct conf_reload *reload, struct conf_error *error)
{
    const struct conf *before = reload->before;
    const struct conf *after = reload->after;
    const int self = conf_node_index(after, before->nodes[reload->self].name);

    if (self < 0 && strcmp(before->cluster, after->cluster) == 0)
        return conf_error_set(error, "this node is no longer in the configuration" NEEDS_RESTART);
    for (const struct conf_keyword *key = conf_keywords; key->name != nullptr; key++)
        if (needs_restart(key, CONF_SECTION_TOP) &&
            !conf_change_is_same_value(reload, key, before, after))
            return conf_error_set(error, "\"%s\" has changed" NEEDS_RESTART, key->name);
    assert(self >= 0);
    if (self_change_is_allowed(reload, (unsigned)self, error) < 0)
        return -1;
    for (unsigned i = 0; i < after->vip_count; i++)
        if (vip_change_is_allowed(reload, &after->vips[i], error) < 0)
            return -1;
    return voters_are_allowed(reload, error) < 0 ? -1 : addresses_are_allowed(before, after, error);
}

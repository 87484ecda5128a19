// SPDX-License-Identifier: MIT
/*
 * The checks: what the instances and sync groups track. A positive weight, which counts while a
 * script passes, becomes a higher priority and a negative weight, so the sum is always the same.
 *
 * Every node runs every check. One that only some files have is wrapped in a fixed line for the
 * shell, which gets the command as arguments: no text of the input is ever parsed by a shell.
 */
#include "track.h"

#include <stdlib.h>
#include <string.h>

/* Collects the checks of one VIP from the files of all nodes. */
struct collection {
    struct plan *plan;
    struct plan_check checks[CONF_CHECKS_MAX];
    unsigned count;
};

static bool texts_equal(const char *a, const char *b)
{
    return a == NULL || b == NULL ? a == b : strcmp(a, b) == 0;
}

/* Compares everything but the VIPs and the nodes. */
static bool is_same(const struct plan_check *a, const struct plan_check *b)
{
    return strcmp(a->name, b->name) == 0 && strcmp(a->key, b->key) == 0 &&
           plan_lists_equal(a->values, b->values) && texts_equal(a->user, b->user) &&
           a->interval_ms == b->interval_ms && a->timeout_ms == b->timeout_ms &&
           a->rise == b->rise && a->fall == b->fall && a->weight == b->weight &&
           a->rises_at_start == b->rises_at_start && a->takes_any_status == b->takes_any_status &&
           a->is_insecure == b->is_insecure;
}

static bool wrap(struct plan *plan, struct plan_check *check, const char *line)
{
    /* It now starts three processes, so it runs less often. */
    if (strcmp(check->key, "interface") == 0 && check->interval_ms < TRACK_INTERVAL_MS) {
        check->rise = (int)(check->rise * check->interval_ms / TRACK_INTERVAL_MS);
        check->interval_ms = TRACK_INTERVAL_MS;
    }
    check->key = "exec";
    check->takes_any_status = false;
    check->is_insecure = false;
    check->values = check->exec =
        plan_list(plan, (const char *const[]){"/bin/sh", "-c", line, "sh", NULL}, check->exec);
    return check->values != NULL;
}

/* Without a weight, `reverse` makes a success a fault. */
static bool invert(struct plan *plan, struct plan_check *check)
{
    const int rise = check->rise;

    check->rise = check->fall;
    check->fall = rise;
    check->rises_at_start = false;
    return wrap(plan, check, "! \"$@\"");
}

static void note_too_many(struct plan *plan, const char *name)
{
    note_add(plan->notes, &(struct note){.weight = NOTE_REVIEW},
             "%s: not converted, because a configuration has at most %d checks.", name,
             CONF_CHECKS_MAX);
}

static void collect(struct collection *all, const struct track *track,
                    const struct plan_check *check)
{
    const uint64_t node = UINT64_C(1) << track->node;
    unsigned i = 0;

    while (i < all->count && !is_same(&all->checks[i], check))
        i++;
    if (i == CONF_CHECKS_MAX) {
        note_too_many(all->plan, check->name);
        return;
    }
    if (i == all->count)
        all->checks[all->count++] = *check;
    if (track->weight > 0 && (all->checks[i].nodes & node) == 0)
        all->plan->vips[track->vip].bonus[track->node] +=
            track->is_reverse ? -track->weight : track->weight;
    all->checks[i].nodes |= node;
}

/* A node holds a VIP only while the interface of the VIP has a carrier. */
static bool is_own_interface(const struct plan *plan, const struct track *track)
{
    return strcmp(track->keyword, "track_interface") == 0 && track->weight == 0 &&
           !track->is_reverse &&
           strcmp(track->member.text, plan->vips[track->vip].devices[track->node]) == 0;
}

/* Applies keepalived's rules for weights. Returns false if it ignores the entry. */
static bool is_heeded(struct plan *plan, struct track *track, const struct statement *section)
{
    const struct statement *instance = plan->vips[track->vip].instances[track->node];
    const struct statement *group = plan_group_of(plan, track->node, instance);
    const bool is_owner = plan_base_priority(plan, instance) == PRIORITY_OWNER;
    const bool is_synced = group != NULL && section == instance &&
                           value_find(group, "sync_group_tracking_weight") == NULL &&
                           strcmp(track->keyword, "track_process") != 0;
    const bool is_plain_file =
        strcmp(track->keyword, "track_file") == 0 && track->weight == -1 && track->is_reverse;
    /* keepalived drops the weight of these, and keeps tracking them. */
    const bool stays = section == group || is_plain_file ||
                       (is_synced && strcmp(track->keyword, "track_interface") == 0);

    if (track->weight == 0 || (!is_owner && !is_synced))
        return true;
    if (is_synced && strcmp(track->keyword, "track_interface") == 0)
        note_add(
            plan->notes,
            &(struct note){.weight = NOTE_REVIEW, .place = track->member.statement->place},
            "track_interface %.64s: keepalived 2.2 applies this weight, although it logs that it "
            "does not. In the result the group leaves a node on which the interface is down.",
            track->member.text);
    else
        note_add(plan->notes,
                 &(struct note){.weight = NOTE_INFO, .place = track->member.statement->place},
                 "%s %.64s: keepalived ignores %s %s, and so does the result.", track->keyword,
                 track->member.text, stays ? "the weight" : "an entry with a weight",
                 is_synced ? "in a sync group" : "at priority 255");
    track->weight = 0;
    track->is_reverse &= !is_plain_file;
    return stays;
}

static void take_track(struct collection *all, struct track track, const struct statement *section)
{
    struct plan *plan = all->plan;
    const bool is_interface = strcmp(track.keyword, "track_interface") == 0;
    struct plan_check check;

    if (is_interface)
        track.member.text = plan_device(plan, track.node, track.member.text);
    if (!track_find(plan, &track) || !is_heeded(plan, &track, section) ||
        is_own_interface(plan, &track) || !track_convert(plan, &track, &check))
        return;
    check.name = plan_name(plan->pool, pool_format(plan->pool, "%s%.48s",
                                                   is_interface ? "link-" : "", track.member.text));
    if (check.name[0] == '\0')
        check.name = "check";
    check.weight = track.is_reverse ? abs(track.weight) : -abs(track.weight);
    if (track.weight != 0 || !track.is_reverse || invert(plan, &check))
        collect(all, &track, &check);
}

static void take_blocks(struct collection *all, struct track track, const struct statement *section)
{
    static const char *const keywords[] = {"track_script", "track_process", "track_interface",
                                           "track_file"};

    for (size_t i = 0; section != NULL && i < sizeof(keywords) / sizeof(keywords[0]); i++) {
        struct member_cursor cursor = {0};

        track.keyword = keywords[i];
        while (member_next(&cursor, section, keywords[i], &track.member))
            take_track(all, track, section);
    }
}

/* keepalived also tracks the interface that VRRP runs on, wherever the addresses are. */
static void take_primary(struct collection *all, struct track track,
                         const struct statement *instance)
{
    track.keyword = "track_interface";
    track.is_primary = true;
    track.member = (struct member){.statement = instance,
                                   .text = plan_interface(all->plan, track.node, instance)};
    for (unsigned i = 0; i < all->plan->vip_count; i++) {
        const struct plan_vip *vip = &all->plan->vips[i];

        if (vip->instances[track.node] == instance &&
            strcmp(vip->devices[track.node], track.member.text) == 0)
            return;
    }
    if (track.member.text[0] != '\0' && value_find(instance, "dont_track_primary") == NULL)
        take_track(all, track, instance);
}

/* On the other nodes the check passes. Names of nodes have no character that a shell reads. */
static bool restrict_to_nodes(struct plan *plan, struct plan_check *check)
{
    const char *pattern = "";

    for (unsigned i = 0; i < plan->node_count; i++) {
        if ((check->nodes >> i & 1) != 0)
            pattern = pool_format(plan->pool, "%s%s'%s'", pattern, pattern[0] != '\0' ? "|" : "",
                                  plan->nodes[i].name);
    }
    return wrap(plan, check,
                pool_format(plan->pool, "case $VIPGOSSIP_NODE in %s) exec \"$@\";; esac", pattern));
}

static void add_to_plan(struct plan *plan, struct plan_check *check, unsigned vip)
{
    unsigned i = 0;

    if (check->nodes != plan->vips[vip].candidates && !restrict_to_nodes(plan, check))
        return;
    while (i < plan->check_count &&
           !(is_same(&plan->checks[i], check) && plan->checks[i].nodes == check->nodes))
        i++;
    if (i == CONF_CHECKS_MAX) {
        note_too_many(plan, check->name);
        return;
    }
    if (i == plan->check_count)
        plan->checks[plan->check_count++] = *check;
    plan->checks[i].vips |= UINT32_C(1) << vip;
}

static void make_names_unique(struct plan *plan)
{
    for (unsigned i = 0; i < plan->check_count; i++) {
        for (unsigned j = 0; j < i; j++) {
            if (strcmp(plan->checks[i].name, plan->checks[j].name) == 0)
                plan->checks[i].name =
                    pool_format(plan->pool, "%s-%u", plan->checks[i].name, i + 1);
        }
    }
}

void plan_checks(struct plan *plan)
{
    for (unsigned vip = 0; vip < plan->vip_count; vip++) {
        struct collection all = {.plan = plan};

        for (unsigned node = 0; node < plan->node_count; node++) {
            const struct statement *instance = plan->vips[vip].instances[node];
            const struct track track = {.vip = vip, .node = node};

            if (instance == NULL)
                continue;
            take_primary(&all, track, instance);
            take_blocks(&all, track, instance);
            take_blocks(&all, track, plan_group_of(plan, node, instance));
        }
        for (unsigned i = 0; i < all.count; i++)
            add_to_plan(plan, &all.checks[i], vip);
    }
    make_names_unique(plan);
}

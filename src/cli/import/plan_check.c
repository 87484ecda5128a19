// SPDX-License-Identifier: MIT
/*
 * The checks: what the instances and sync groups track. keepalived's positive weights, which count
 * while all is well, become negative ones that count while it is not; what the priorities of two
 * nodes differ by stays the same.
 *
 * Each node runs every check. One that the files of two hosts do not have alike asks first on which
 * node it is.
 */
#include "program.h"
#include "track.h"

#include <stdlib.h>
#include <string.h>

#define INTERVAL_MIN_MS 100
#define INTERVAL_MAX_MS 3600000
#define TIMEOUT_MIN_MS  10
#define TIMEOUT_MAX_MS  60000
#define COUNT_MAX       100

static int64_t within(int64_t value, int64_t min, int64_t max)
{
    return value < min ? min : value > max ? max : value;
}

/* What a failure adds to the priority here; 0: it makes the node unhealthy. */
static int weight_of(const struct track *track)
{
    return track->is_reverse ? abs(track->weight) : -abs(track->weight);
}

static const char *name_of(struct plan *plan, const struct track *track)
{
    const char *prefix = strcmp(track->keyword, "track_interface") == 0 ? "link-" : "";
    const char *name =
        plan_name(plan->pool, pool_format(plan->pool, "%s%s", prefix, track->member.text));

    return name[0] != '\0' ? name : "check";
}

static bool is_free(const struct plan *plan, const char *name)
{
    for (unsigned i = 0; i < plan->check_count; i++) {
        if (strcmp(plan->checks[i].name, name) == 0)
            return false;
    }
    return true;
}

static size_t length_of(const char *const *values)
{
    size_t ret = 0;

    for (; *values != NULL; values++)
        ret += strlen(*values) + 1;
    return ret;
}

static void use_shell(struct plan *plan, struct plan_check *check, const char *line)
{
    const bool needs_bash = program_needs_bash(line);
    const char **values = pool_take(plan->pool, 4 * sizeof(*values));

    if (values == NULL)
        return;
    values[0] = needs_bash ? "/bin/bash" : "/bin/sh";
    values[1] = "-c";
    values[2] = line;
    check->key = "exec";
    check->values = values;
}

static struct plan_check *check_add(struct plan *plan, const struct track *track, const char *name)
{
    struct plan_check *check = &plan->checks[plan->check_count];

    if (plan->check_count == CONF_CHECKS_MAX)
        return NULL;
    *check = (struct plan_check){.name = name, .tracked = track->member.text};
    check->weight = weight_of(track);
    check->is_reverse = track->weight == 0 && track->is_reverse;
    if (!is_free(plan, name))
        check->name =
            plan_name(plan->pool, pool_format(plan->pool, "%.50s-%d", name, abs(track->weight)));
    if (!is_free(plan, check->name) || !track_ask(plan, track, check))
        return NULL;
    if (check->is_reverse)
        use_shell(plan, check, track_line(plan, track));
    check->interval_ms = within(check->interval_ms, INTERVAL_MIN_MS, INTERVAL_MAX_MS);
    check->timeout_ms =
        check->timeout_ms > 0 ? within(check->timeout_ms, TIMEOUT_MIN_MS, TIMEOUT_MAX_MS) : 0;
    check->rise = (int)within(check->rise, 1, COUNT_MAX);
    check->fall = (int)within(check->fall, 1, COUNT_MAX);
    plan->check_count++;
    return check;
}

/* The same check for another VIP or in the file of another node; NULL: there is none yet. */
static struct plan_check *check_find(struct plan *plan, const struct track *track)
{
    for (unsigned i = 0; i < plan->check_count; i++) {
        struct plan_check *check = &plan->checks[i];
        if (strcmp(check->tracked, track->member.text) == 0 && check->weight == weight_of(track) &&
            check->is_reverse == (track->weight == 0 && track->is_reverse))
            return check;
    }
    return NULL;
}

/* A VIP is held only where its own interface, and those of its group, have a carrier. */
static bool needs_no_check(const struct plan *plan, const struct track *track)
{
    const struct plan_vip *vip = &plan->vips[track->vip];

    if (strcmp(track->keyword, "track_interface") != 0)
        return false;
    for (unsigned i = 0; i < plan->vip_count; i++) {
        const struct plan_vip *other = &plan->vips[i];
        const bool is_together = other == vip || (vip->group != NULL && other->group != NULL &&
                                                  strcmp(other->group, vip->group) == 0);
        if (is_together && other->devices[track->node] != NULL &&
            strcmp(track->member.text, other->devices[track->node]) == 0)
            return true;
    }
    return false;
}

static void take_track(struct plan *plan, struct track *track)
{
    if (strcmp(track->keyword, "track_interface") == 0)
        track->member.text = plan_device(plan, (int)track->node, track->member.text);
    if (needs_no_check(plan, track) || !track_find(plan, track))
        return;
    struct plan_check *check = check_find(plan, track);
    if (check == NULL)
        check = check_add(plan, track, name_of(plan, track));
    if (check == NULL) {
        note_add(plan->notes,
                 &(struct note){.weight = NOTE_LOOK, .place = track->member.statement->place},
                 "%s %.64s: asks for nothing that a check could ask for, or is one check too many "
                 "(there are %d); write it by hand",
                 track->keyword, track->member.text, CONF_CHECKS_MAX);
        return;
    }
    track_note(plan, track, check);
    const uint64_t node = UINT64_C(1) << track->node;
    /* What counted while all was well counts always, and is taken away by a failure. */
    if (track->weight > 0 && (check->nodes[track->vip] & node) == 0)
        plan->vips[track->vip].bonus[track->node] +=
            track->is_reverse ? -track->weight : track->weight;
    check->vips |= UINT32_C(1) << track->vip;
    check->nodes[track->vip] |= node;
    check->lines[track->node] = track_line(plan, track);
}

static void take_blocks(struct plan *plan, const struct statement *section, struct track track)
{
    static const char *const keywords[] = {"track_script", "track_process", "track_interface",
                                           "track_file"};

    for (size_t i = 0; i < sizeof(keywords) / sizeof(keywords[0]); i++) {
        struct member_cursor cursor = {0};
        track.keyword = keywords[i];
        while (member_next(&cursor, section, keywords[i], &track.member))
            take_track(plan, &track);
    }
}

static void take_instance(struct plan *plan, unsigned vip, unsigned node,
                          const struct statement *instance)
{
    const struct statement *group = plan_group_of(plan, (int)node, instance);
    const struct track track = {.vip = vip, .node = node};

    take_blocks(plan, instance, track);
    if (group != NULL)
        take_blocks(plan, group, track);
}

/* Nodes whose file has one of the VIPs that the check is for. */
static uint64_t nodes_of(const struct plan *plan, const struct plan_check *check)
{
    uint64_t ret = 0;

    for (unsigned vip = 0; vip < plan->vip_count; vip++) {
        for (unsigned node = 0; node < plan->node_count && (check->vips >> vip & 1) != 0; node++)
            ret |= plan->vips[vip].instances[node] != NULL ? UINT64_C(1) << node : 0;
    }
    return ret;
}

/* "" of a node without the check: there it is well. */
static const char *line_of(const struct plan_check *check, unsigned node)
{
    return check->lines[node] != NULL ? check->lines[node] : "";
}

/* 'a'|'b': the nodes of `left` that do the same as `node`, which are taken out of it. */
static const char *pattern_of(struct plan *plan, const struct plan_check *check, unsigned node,
                              uint64_t *left)
{
    const char *ret = "";

    for (unsigned i = node; i < plan->node_count; i++) {
        if ((*left >> i & 1) == 0 || strcmp(line_of(check, i), line_of(check, node)) != 0)
            continue;
        ret = pool_format(plan->pool, "%s%s'%s'", ret, ret[0] != '\0' ? "|" : "",
                          plan->nodes[i].name);
        *left &= ~(UINT64_C(1) << i);
    }
    return ret;
}

/* Where a node does nothing for the check, all is well there; one without a file does as others. */
static const char *last_arm(struct plan *plan, const struct plan_check *check)
{
    bool has_all_files = true;

    for (unsigned i = 0; i < plan->node_count; i++)
        has_all_files &= plan->nodes[i].has_file;
    for (unsigned i = 0; i < plan->node_count && !has_all_files; i++) {
        if (check->lines[i] != NULL)
            return pool_format(plan->pool, " *) %s;;", check->lines[i]);
    }
    return "";
}

/* If the files differ, the check asks first on which node it is. */
static void choose_by_node(struct plan *plan, struct plan_check *check)
{
    const char *last = last_arm(plan, check);
    const char *line = "case $VIPGOSSIP_NODE in";
    uint64_t left = nodes_of(plan, check);
    unsigned kinds = 0;

    for (unsigned i = 0; i < plan->node_count; i++) {
        if ((left >> i & 1) == 0)
            continue;
        const char *pattern = pattern_of(plan, check, i, &left);
        if (line_of(check, i)[0] != '\0' || last[0] != '\0')
            line = pool_format(plan->pool, "%s %s) %s;;", line, pattern, line_of(check, i));
        kinds++;
    }
    if (kinds > 1)
        use_shell(plan, check, pool_format(plan->pool, "%s%s esac", line, last));
}

/* All checks and the hook have one room for their text. */
static void count_words(struct plan *plan, struct plan_check *check)
{
    const size_t length = length_of(check->values);

    if (plan->words_length + length <= CONF_WORDS_BYTES) {
        plan->words_length += length;
        return;
    }
    check->vips = 0;
    note_add(plan->notes, &(struct note){.weight = NOTE_LOOK},
             "%s: the commands of all checks together have more than %d bytes; write this one into "
             "a script",
             check->name, CONF_WORDS_BYTES);
}

void plan_checks(struct plan *plan)
{
    for (unsigned vip = 0; vip < plan->vip_count; vip++) {
        for (unsigned node = 0; node < plan->node_count; node++) {
            for (unsigned i = 0; plan_instance(&plan->vips[vip], node, i) != NULL; i++)
                take_instance(plan, vip, node, plan_instance(&plan->vips[vip], node, i));
        }
    }
    for (unsigned i = 0; i < plan->check_count; i++) {
        choose_by_node(plan, &plan->checks[i]);
        count_words(plan, &plan->checks[i]);
    }
}

// SPDX-License-Identifier: MIT
/*
 * Converts the objects that instances and sync groups track into checks. In keepalived a positive
 * weight applies while a script passes. It is converted to a higher priority plus a negative
 * weight, which gives the same totals.
 *
 * Every node runs every check. A check that only some files have is wrapped in a fixed shell line
 * that receives the command as arguments, so no shell ever parses text from the input.
 */
#include "plan/steps.h"

#include "keepalived/keyword.h"
#include "plan/advice.h"
#include "plan/patience.h"
#include "plan/program.h"

#include "script/script.h"

#include <stdlib.h>
#include <string.h>

struct track {
    enum track_kind kind;
    struct member member;
    const struct tracked *definition; /* nullptr for an interface */
    unsigned vip;
    unsigned node;
    int weight; /* keepalived's weight; 0: a failure is a fault */
    bool is_reverse;
    bool is_primary; /* the interface that VRRP runs on */
};

#define WEIGHT_MAX         254
#define INTERVAL_MAX_MS    3600000
#define TIMEOUT_MIN_MS     10
#define TIMEOUT_MAX_MS     60000
#define TIMEOUT_DEFAULT_MS 10000 /* timeout of checks that had none in keepalived */
#define STARTUP_ADVERTS    3
/* A shell test that passes if the file is missing or contains only 0. */
#define FILE_IS_ZERO "! grep -qsv '^[[:blank:]]*0*[[:blank:]]*$' \"$1\""
#define HAS_CARRIER  "ip -o link show dev \"$1\" | grep -q LOWER_UP"

#define LIST(...)            \
    (const char *const[])    \
    {                        \
        __VA_ARGS__, nullptr \
    }

/* The section that defines each kind; an interface needs none. */
static const char *const sections[TRACK_KINDS] = {"vrrp_script", "vrrp_track_process", nullptr,
                                                  "track_file"};

static void find_weight(struct plan *plan, struct track *track)
{
    const struct statement *own =
        track->definition != nullptr ? track->definition->weight : nullptr;
    const char *text = track->member.weight;

    track->is_reverse = track->member.is_reverse;
    if (text == nullptr && own != nullptr) {
        text = tree_word(own, 1);
        track->is_reverse |= strcmp(tree_word(own, 2), "reverse") == 0;
    }
    const bool is_file = track->kind == TRACK_FILE;
    int weight = value_number(plan->arena, text, is_file ? 1 : 0);
    /* The weight of a track_file, positive or negative, applies while the file's value is not 0.
     * That is equivalent to a script with a negative weight; `reverse` raises the priority instead
     * of lowering it. */
    if (is_file && weight > 0) {
        weight = -weight;
        track->is_reverse = !track->is_reverse;
    }
    track->weight = weight > WEIGHT_MAX ? WEIGHT_MAX : weight < -WEIGHT_MAX ? -WEIGHT_MAX : weight;
}

/* Looks up the tracked object and its weight. Returns false, after a note, if keepalived would not
 * find the object. */
static bool track_find(struct plan *plan, struct track *track)
{
    const char *section = sections[track->kind];

    track->definition = plan_find_tracked(plan, track->node, track->kind, track->member.text);
    find_weight(plan, track);
    if (track->definition != nullptr &&
        tree_comes_after(track->definition->section, track->member.statement)) {
        note_add(plan->notes, INFO_AT(track->member.statement->place),
                 "%s %.64s: keepalived ignores it, because its %s comes later in the file, and so "
                 "does the result. To use it, move that section up and import again.",
                 model_track_keywords[track->kind], track->member.text,
                 track->definition->section->words[0]);
        return false;
    }
    if (section == nullptr || track->definition != nullptr)
        return true;
    note_add(plan->notes, REVIEW_AT(track->member.statement->place),
             "%s %.64s: not converted, because no %s has that name. If another file defines it, "
             "pass that file too.",
             model_track_keywords[track->kind], track->member.text, section);
    return false;
}

static const char **equivalent_command(struct plan *plan, const char *key, const char *value)
{
    if (strcmp(key, "process") == 0)
        return plan_concat(plan, LIST("/usr/bin/env", "pidof", "-x", value), nullptr);
    return plan_concat(plan, LIST("/bin/sh", "-c", HAS_CARRIER, "sh", value), nullptr);
}

static void read_timing(struct plan *plan, const struct tracked *script, struct plan_check *ret)
{
    const char *seconds = script->interval;
    struct value_variable variable;

    ret->interval_ms = value_ms(plan->arena, seconds, TRACK_INTERVAL_MS);
    ret->timeout_ms = script->timeout_ms != 0 ? script->timeout_ms : ret->interval_ms;
    ret->rise = script->rise;
    ret->fall = script->fall;
    ret->rises_at_start = script->init_fail;
    /* An interval such as ${NAME:-3} can remain a variable in the result. */
    if (seconds != nullptr && value_variable(seconds, &variable) &&
        seconds[variable.length] == '\0' && variable.word_length > 0 &&
        strspn(variable.word, "0123456789") == variable.word_length)
        ret->interval = seconds;
}

static void use_builtin(struct plan *plan, const struct builtin_check *builtin,
                        struct plan_check *ret)
{
    ret->key = builtin->key;
    ret->values = plan_concat(plan, LIST(builtin->value), nullptr);
    ret->accepts_any_status = builtin->accepts_any_status;
    ret->is_insecure = builtin->is_insecure;
    if (builtin->timeout_ms > 0 && builtin->timeout_ms < ret->timeout_ms)
        ret->timeout_ms = builtin->timeout_ms;
    if (strcmp(builtin->key, "process") == 0)
        ret->exec =
            equivalent_command(plan, builtin->key, builtin->value); /* killall -0 would need root */
    if (strcmp(builtin->key, "tcp") == 0)
        ret->exec = plan_concat(plan,
                                LIST("/bin/bash", "-c", "</dev/tcp/\"$(echo \"$1\" | tr : /)\"",
                                     "bash", builtin->value),
                                nullptr);
}

/* Returns the timeout that the result has. */
static int64_t total_timeout_ms(const struct plan_check *check)
{
    return value_clamp(check->timeout_ms + check->sleep_ms, TIMEOUT_MIN_MS, TIMEOUT_MAX_MS);
}

static bool convert_script(struct plan *plan, const struct track *track, struct plan_check *ret)
{
    const struct program_site site = {.statement = track->definition->script,
                                      .user = track->definition->user,
                                      .node = track->node,
                                      .is_check = true};
    struct program program;
    struct builtin_check builtin;

    if (site.statement == nullptr) {
        note_add(plan->notes, REVIEW_AT(track->definition->section->place),
                 "vrrp_script %.64s: not converted, because it has no script.", track->member.text);
        return false;
    }
    if (!program_read(plan, &site, &program))
        return false;
    read_timing(plan, track->definition, ret);
    ret->is_script = true;
    ret->mentions_keepalived = program.reliance.is_found;
    ret->may_stop = program_may_stop(&program);
    ret->plainly_stops = ret->may_stop && program_find_stops(&program, STOPS_PLAIN).any.is_found;
    /* Such a script often restarts its service, and sleeps past the timeout. That only lowered the
     * priority, but without the weight it would move the VIP for good. */
    if (ret->plainly_stops && track->weight != 0)
        ret->sleep_ms = program.reliance.sleep_ms;
    advice_record(plan, &program,
                  &(struct script_use){.role = SCRIPT_CHECK,
                                       .statement = site.statement,
                                       .vips = UINT32_C(1) << track->vip,
                                       .had_weight = track->weight != 0,
                                       .has_weight = track->weight != 0 && !ret->plainly_stops,
                                       .timeout_ms = total_timeout_ms(ret)});
    ret->values = ret->exec = program.exec;
    if (builtin_find(plan->arena, &program.words, &builtin)) {
        use_builtin(plan, &builtin, ret);
        return true;
    }
    ret->user = program.user;
    program_note_user(plan, &program, &site.statement->place);
    return true;
}

static void convert_process(struct plan *plan, const struct track *track, struct plan_check *ret)
{
    const char *path = track->definition->path;
    const char *name = path != nullptr ? basename(path) : "";

    ret->key = "process";
    ret->values = name[0] != '\0' ? plan_concat(plan, LIST(name), nullptr) : nullptr;
    ret->exec = equivalent_command(plan, ret->key, name);
    ret->rise = track->definition->rise;
    ret->fall = track->definition->fall;
}

static void convert_interface(struct plan *plan, const struct track *track, struct plan_check *ret)
{
    const char *name = value_with_defaults(plan->arena, track->member.text);

    ret->key = "interface";
    /* A node must notice that its heartbeat link is down before it declares its peers dead. When
     * the link returns, `rise` gives the node time to hear its peers, as in keepalived. */
    if (track->is_primary) {
        const int64_t least_ms =
            STARTUP_ADVERTS * value_clamp(plan->interval_ms, ADVERT_DEFAULT_MS, INTERVAL_MAX_MS);
        const int64_t listen_ms = value_clamp(plan->down_ms, least_ms, INTERVAL_MAX_MS);

        ret->interval_ms = CHECK_INTERVAL_MIN_MS;
        ret->rise = (int)value_clamp(listen_ms / CHECK_INTERVAL_MIN_MS, 1, CHECK_COUNT_MAX);
    }
    ret->values =
        value_is_interface(plan->arena, name) ? plan_concat(plan, LIST(name), nullptr) : nullptr;
    ret->exec = equivalent_command(plan, ret->key, name);
}

/* Returns the user that a track_file's check needs, or nullptr. An unreadable file would count as
 * 0. keepalived creates an init_file with mode 0600. */
static const char *choose_reader(struct plan *plan, const struct tracked *file)
{
    const enum local_access found = local_find_access(file->path);

    if (found == LOCAL_PRIVATE || (found == LOCAL_ABSENT && file->init_file)) {
        note_add(plan->notes, REVIEW_AT(file->section->place),
                 "%.200s cannot be read without privileges, so its check runs as root. The file "
                 "counts as 0 until you run: " SCRIPT_ENABLE,
                 file->path);
        return "root";
    }
    if (found == LOCAL_ABSENT)
        note_add(plan->notes, INFO_AT(file->section->place),
                 "%.200s does not exist here. If only root can read it later, it counts as 0; give "
                 "its check a `user` in that case.",
                 file->path);
    return nullptr;
}

static void convert_file(struct plan *plan, const struct track *track, struct plan_check *ret)
{
    const char *path = track->definition->path;

    if (path != nullptr) {
        ret->values = ret->exec =
            plan_concat(plan, LIST("/bin/sh", "-c", FILE_IS_ZERO, "sh", path), nullptr);
        ret->user = choose_reader(plan, track->definition);
    }
    if (track->weight != 0)
        note_add(
            plan->notes, REVIEW_AT(track->definition->section->place),
            "track_file %.64s: keepalived multiplies the weight by the number in the file. The "
            "result applies it once while that number is not 0.",
            track->member.text);
}

static void limit_timing(struct plan *plan, const struct track *track, struct plan_check *check)
{
    const struct plan_check wanted = *check;

    check->interval_ms = value_clamp(check->interval_ms, CHECK_INTERVAL_MIN_MS, INTERVAL_MAX_MS);
    if (check->timeout_ms > 0)
        check->timeout_ms = value_clamp(check->timeout_ms, TIMEOUT_MIN_MS, TIMEOUT_MAX_MS);
    check->sleep_ms = value_clamp(check->sleep_ms, 0, TIMEOUT_MAX_MS - check->timeout_ms);
    check->rise = (int)value_clamp(check->rise, 1, CHECK_COUNT_MAX);
    check->fall = (int)value_clamp(check->fall, 1, CHECK_COUNT_MAX);
    if (check->interval_ms != wanted.interval_ms || check->timeout_ms < wanted.timeout_ms ||
        check->sleep_ms < wanted.sleep_ms || check->rise < wanted.rise || check->fall < wanted.fall)
        note_add(plan->notes, REVIEW_AT(track->member.statement->place),
                 "%s %.64s: the timing was adjusted. The limits are an interval of 100ms to 60m, a "
                 "timeout of 1m, and %d for rise and fall.",
                 model_track_keywords[track->kind], track->member.text, CHECK_COUNT_MAX);
}

/* Fills in the check's test and timing. Returns false, after a note, if it cannot be converted. */
static bool track_convert(struct plan *plan, const struct track *track, struct plan_check *ret)
{
    *ret = (struct plan_check){.key = "exec",
                               .interval_ms = TRACK_INTERVAL_MS,
                               .timeout_ms = TIMEOUT_DEFAULT_MS,
                               .rise = 1,
                               .fall = 1};
    if (track->kind == TRACK_PROCESS)
        convert_process(plan, track, ret);
    else if (track->kind == TRACK_FILE)
        convert_file(plan, track, ret);
    else if (track->kind == TRACK_INTERFACE)
        convert_interface(plan, track, ret);
    else if (!convert_script(plan, track, ret))
        return false;
    if (track->definition != nullptr)
        keyword_note(plan->notes, track->definition->section, nullptr);
    limit_timing(plan, track, ret);
    if (ret->values != nullptr && ret->exec != nullptr)
        return true;
    note_add(plan->notes, REVIEW_AT(track->member.statement->place),
             "%s %.64s: not converted, because it names nothing that can be checked.",
             model_track_keywords[track->kind], track->member.text);
    return false;
}

/* Collects the checks of one VIP from the files of all nodes. */
struct collection {
    struct plan *plan;
    struct plan_check checks[CHECKS_MAX];
    unsigned count;
};

static bool texts_equal(const char *a, const char *b)
{
    return a == nullptr || b == nullptr ? a == b : strcmp(a, b) == 0;
}

/* Compares everything but the VIPs, the nodes and the sleeps. */
static bool is_same(const struct plan_check *a, const struct plan_check *b)
{
    return strcmp(a->name, b->name) == 0 && strcmp(a->key, b->key) == 0 &&
           plan_lists_equal(a->values, b->values) && texts_equal(a->user, b->user) &&
           a->interval_ms == b->interval_ms && a->timeout_ms == b->timeout_ms &&
           a->rise == b->rise && a->fall == b->fall && a->weight == b->weight &&
           a->rises_at_start == b->rises_at_start &&
           a->accepts_any_status == b->accepts_any_status && a->is_insecure == b->is_insecure;
}

/* A script that only some instances track with a weight stays one check. As two checks, it would
 * restart its service twice, and the shorter timeout would still move a VIP. */
static void merge_sleeps(struct plan_check *kept, const struct plan_check *other)
{
    if (other->sleep_ms > kept->sleep_ms)
        kept->sleep_ms = other->sleep_ms;
}

static bool wrap_in_shell(struct plan *plan, struct plan_check *check, const char *line)
{
    /* The wrapped check starts three processes, so run it less often. */
    if (strcmp(check->key, "interface") == 0 && check->interval_ms < TRACK_INTERVAL_MS) {
        check->rise = (int)(check->rise * check->interval_ms / TRACK_INTERVAL_MS);
        check->interval_ms = TRACK_INTERVAL_MS;
    }
    check->key = "exec";
    check->accepts_any_status = false;
    check->is_insecure = false;
    check->values = check->exec =
        plan_concat(plan, (const char *const[]){"/bin/sh", "-c", line, "sh", nullptr}, check->exec);
    return check->values != nullptr;
}

/* Inverts a check. With `reverse` and no weight, keepalived treats success as a fault. */
static bool invert_check(struct plan *plan, struct plan_check *check)
{
    const int rise = check->rise;

    check->rise = check->fall;
    check->fall = rise;
    check->rises_at_start = false;
    return wrap_in_shell(plan, check, "! \"$@\"");
}

static void note_too_many(struct plan *plan, const char *name)
{
    note_refuse(plan->notes, nullptr, "%s exceeds the limit of %d checks", name, CHECKS_MAX);
}

static void collect_check(struct collection *all, const struct track *track,
                          const struct plan_check *check)
{
    const uint64_t node = UINT64_C(1) << track->node;
    unsigned i = 0;

    while (i < all->count && !is_same(&all->checks[i], check))
        i++;
    if (i == CHECKS_MAX) {
        note_too_many(all->plan, check->name);
        return;
    }
    if (i == all->count)
        all->checks[all->count++] = *check;
    merge_sleeps(&all->checks[i], check);
    if (track->weight > 0 && (all->checks[i].nodes & node) == 0)
        all->plan->vips[track->vip].bonus[track->node] +=
            track->is_reverse ? -track->weight : track->weight;
    all->checks[i].nodes |= node;
}

/* Returns true if the tracked interface is the VIP's own. That needs no check, because a node holds
 * a VIP only while the VIP's interface has a carrier. */
static bool is_own_interface(const struct plan *plan, const struct track *track)
{
    return track->kind == TRACK_INTERFACE && track->weight == 0 && !track->is_reverse &&
           strcmp(track->member.text, plan->vips[track->vip].devices[track->node]) == 0;
}

/* Applies keepalived's rules for weights. Returns false if keepalived ignores the entry. */
static bool apply_weight_rules(struct plan *plan, struct track *track, const struct unit *section)
{
    const struct instance *instance = plan->vips[track->vip].instances[track->node];
    const struct sync_group *group = plan_group_of(plan, track->node, instance);
    const bool is_owner = instance->priority == PRIORITY_OWNER;
    const bool is_synced = group != nullptr && section == &instance->unit && !group->uses_weights &&
                           track->kind != TRACK_PROCESS;
    const bool is_plain_file =
        track->kind == TRACK_FILE && track->weight == -1 && track->is_reverse;
    /* In these cases keepalived ignores the weight, but still tracks the object. */
    const bool stays = section != &instance->unit || is_plain_file ||
                       (is_synced && track->kind == TRACK_INTERFACE);

    if (track->weight == 0 || (!is_owner && !is_synced))
        return true;
    if (is_synced && track->kind == TRACK_INTERFACE)
        note_add(
            plan->notes, REVIEW_AT(track->member.statement->place),
            "track_interface %.64s: keepalived 2.2 applies this weight, although it logs that it "
            "does not. In the result the group leaves a node on which the interface is down.",
            track->member.text);
    else
        note_add(plan->notes, INFO_AT(track->member.statement->place),
                 "%s %.64s: keepalived ignores %s %s, and so does the result.",
                 model_track_keywords[track->kind], track->member.text,
                 stays ? "the weight" : "an entry with a weight",
                 is_synced ? "in a sync group" : "at priority 255");
    track->weight = 0;
    track->is_reverse &= !is_plain_file;
    return stays;
}

static void convert_track_entry(struct collection *all, struct track track,
                                const struct unit *section)
{
    struct plan *plan = all->plan;
    const bool is_interface = track.kind == TRACK_INTERFACE;
    struct plan_check check;

    if (note_find_refusal(plan->notes) != nullptr)
        return;
    if (is_interface)
        track.member.text = plan_device(plan, track.node, track.member.text);
    if (!track_find(plan, &track) || !apply_weight_rules(plan, &track, section) ||
        is_own_interface(plan, &track) || !track_convert(plan, &track, &check))
        return;
    check.name =
        plan_name(plan->arena, arena_format(plan->arena, "%s%.48s", is_interface ? "link-" : "",
                                            track.member.text));
    if (check.name[0] == '\0')
        check.name = "check";
    /* A stopped keepalived released the VIP at any priority, so such a weight decided no failover.
     * What it added to the priority of a healthy host still counts. */
    if (!check.plainly_stops)
        check.weight = track.is_reverse ? abs(track.weight) : -abs(track.weight);
    if (track.weight != 0 || !track.is_reverse || invert_check(plan, &check))
        collect_check(all, &track, &check);
}

static void convert_track_blocks(struct collection *all, struct track track,
                                 const struct unit *section)
{
    for (track.kind = 0; track.kind < TRACK_KINDS; track.kind++) {
        for (const struct member *one = section->tracks[track.kind]; one != nullptr;
             one = one->next) {
            track.member = *one;
            convert_track_entry(all, track, section);
        }
    }
}

/* Adds a check for the interface that VRRP runs on, which keepalived tracks even if the addresses
 * are on another one. */
static void track_primary(struct collection *all, struct track track,
                          const struct instance *instance)
{
    track.kind = TRACK_INTERFACE;
    track.is_primary = true;
    track.member = (struct member){.statement = instance->unit.section,
                                   .text = plan_interface(all->plan, track.node, instance)};
    for (unsigned i = 0; i < all->plan->vip_count; i++) {
        const struct plan_vip *vip = &all->plan->vips[i];

        if (vip->instances[track.node] != instance ||
            strcmp(vip->devices[track.node], track.member.text) != 0)
            continue;
        if (instance->dont_track_primary != nullptr)
            note_add(all->plan->notes, REVIEW_AT(instance->dont_track_primary->place),
                     "dont_track_primary: not converted. A node never holds a VIP whose own "
                     "interface has no carrier.");
        return;
    }
    if (track.member.text[0] != '\0' && instance->dont_track_primary == nullptr)
        convert_track_entry(all, track, &instance->unit);
}

/* Wraps the check so that it always passes on nodes whose files lack it. Node names contain no
 * shell metacharacters. */
static bool restrict_to_nodes(struct plan *plan, struct plan_check *check)
{
    const char *pattern = "";

    EACH_BIT (i, check->nodes)
        pattern = arena_format(plan->arena, "%s%s'%s'", pattern, pattern[0] != '\0' ? "|" : "",
                               plan->nodes[i].name);
    return wrap_in_shell(
        plan, check,
        arena_format(plan->arena, "case $VIPGOSSIP_NODE in %s) exec \"$@\";; esac", pattern));
}

static void add_to_plan(struct plan *plan, struct plan_check *check, unsigned vip)
{
    /* Every node runs every check, and a script may have side effects. */
    const bool runs_elsewhere = strcmp(check->key, "exec") == 0 && !plan_is_per_host(plan) &&
                                (unsigned)__builtin_popcountll(check->nodes) < plan->node_count;
    unsigned i = 0;

    if ((runs_elsewhere || check->nodes != plan->vips[vip].candidates) &&
        !restrict_to_nodes(plan, check))
        return;
    patience_add(plan, &plan->vips[vip], check);
    while (i < plan->check_count &&
           !(is_same(&plan->checks[i], check) && plan->checks[i].nodes == check->nodes))
        i++;
    if (i == CHECKS_MAX) {
        note_too_many(plan, check->name);
        return;
    }
    if (i == plan->check_count)
        plan->checks[plan->check_count++] = *check;
    merge_sleeps(&plan->checks[i], check);
    plan->checks[i].vips |= UINT32_C(1) << vip;
}

static void make_names_unique(struct plan *plan)
{
    for (unsigned i = 0; i < plan->check_count; i++) {
        for (unsigned j = 0; j < i; j++)
            if (strcmp(plan->checks[i].name, plan->checks[j].name) == 0)
                plan->checks[i].name =
                    arena_format(plan->arena, "%s-%u", plan->checks[i].name, i + 1);
    }
}

void plan_checks(struct plan *plan)
{
    for (unsigned vip = 0; vip < plan->vip_count; vip++) {
        struct collection all = {.plan = plan};

        EACH_BIT (node, plan->vips[vip].candidates) {
            const struct instance *instance = plan->vips[vip].instances[node];
            const struct track track = {.vip = vip, .node = node};

            track_primary(&all, track, instance);
            convert_track_blocks(&all, track, &instance->unit);
            const struct sync_group *group = plan_group_of(plan, node, instance);
            if (group != nullptr)
                convert_track_blocks(&all, track, &group->unit);
        }
        for (unsigned i = 0; i < all.count; i++)
            add_to_plan(plan, &all.checks[i], vip);
    }
    make_names_unique(plan);
}

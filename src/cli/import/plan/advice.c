// SPDX-License-Identifier: MIT
/*
 * keepalived runs the same script files until `migrate finish`, and again after a rollback. Every
 * edit that is advised here must therefore work under both daemons.
 */
#include "plan/advice.h"

#include <string.h>

/* The advised delay outlasts the sleeps of a script by COPY_MS. */
#define COPY_MS          15000
#define ADVISED_LEAST_MS 30000

#define STEP_KEEP \
    "Keep the command itself, which keepalived needs until 'finish' and for a rollback."

/* All uses of one script in one role. */
struct plan_script {
    struct plan_script *next;
    const char *name; /* its path, or the place where it mentions keepalived */
    struct program program;
    struct script_use use;
    bool has_lasting_stop;
};

static bool is_inline(const struct program *program)
{
    return program->reliance.is_found && program->reliance.place.file == nullptr;
}

static const char *name_of(struct plan *plan, const struct program *program,
                           const struct script_use *use)
{
    const struct place *place = &program->reliance.place;

    if (is_inline(program))
        return use->statement->text;
    return program->reliance.is_found ? arena_format(plan->arena, "%s:%d", place->file, place->line)
                                      : program_script(program);
}

static bool is_same(const struct plan_script *script, const char *name,
                    const struct program *program, const struct script_use *use)
{
    const struct reliance *a = &script->program.reliance;
    const struct reliance *b = &program->reliance;

    /* Two commands may begin with the same interpreter. */
    return script->use.role == use->role && strcmp(script->name, name) == 0 &&
           a->is_slow == b->is_slow && a->sleep_ms == b->sleep_ms;
}

/* A notify script chooses by its arguments as a matter of course, and notify_stop runs when
 * keepalived is stopping anyway. */
static bool has_lasting_stop(const struct program *program, const struct script_use *use)
{
    const enum stops_scope scope = use->role == SCRIPT_CHECK ? STOPS_PLAIN : STOPS_EVERYWHERE;

    return strcmp(use->statement->words[0], "notify_stop") != 0 &&
           program_find_stops(program, scope).stays_away;
}

void advice_record(struct plan *plan, const struct program *program, const struct script_use *use)
{
    if (!program_may_stop(program) && !program->reliance.is_slow)
        return;
    const char *name = name_of(plan, program, use);
    const bool stops = has_lasting_stop(program, use);
    struct plan_script **at = &plan->scripts;

    while (*at != nullptr && !is_same(*at, name, program, use))
        at = &(*at)->next;
    if (*at == nullptr) {
        *at = arena_alloc(plan->arena, sizeof(**at));
        if (*at != nullptr)
            **at = (struct plan_script){
                .name = name, .program = *program, .use = *use, .has_lasting_stop = stops};
        return;
    }
    struct script_use *all = &(*at)->use;

    (*at)->has_lasting_stop |= stops;
    all->vips |= use->vips;
    all->backup_vips |= use->backup_vips;
    /* The advice names the timeout only for the uses that had a weight. */
    if (use->had_weight && (!all->had_weight || use->timeout_ms < all->timeout_ms))
        all->timeout_ms = use->timeout_ms;
    all->had_weight |= use->had_weight;
    all->has_weight |= use->has_weight;
}

bool advice_has_mention(const struct plan *plan)
{
    for (const struct plan_script *one = plan->scripts; one != nullptr; one = one->next)
        if (one->program.reliance.is_found)
            return true;
    return false;
}

bool advice_has_lasting_stop(const struct plan *plan)
{
    for (const struct plan_script *one = plan->scripts; one != nullptr; one = one->next)
        if (one->has_lasting_stop)
            return true;
    return false;
}

/* --- scripts that stop keepalived --- */

static bool has_weight(const struct plan *plan, bool skips_stoppers)
{
    for (unsigned i = 0; i < plan->check_count; i++)
        if (plan->checks[i].weight != 0 && !(skips_stoppers && plan->checks[i].may_stop))
            return true;
    return false;
}

static const char *advise_never(const struct plan *plan, bool keeps_a_weight)
{
    bool preempts = false;

    for (unsigned i = 0; i < plan->vip_count; i++)
        preempts |= plan_preempts(&plan->vips[i]);
    if (!preempts)
        return nullptr;
    return arena_format(plan->arena,
                        "For a database, set preempt_delay = never in its vip section, or a "
                        "repaired node takes the VIP back with old data.%s",
                        keeps_a_weight ? " A lower priority then moves no VIP, so delete the "
                                         "weight of each check that must cause a failover."
                                       : "");
}

const char *advice_stay_away(const struct plan *plan)
{
    return advise_never(plan, has_weight(plan, false));
}

static bool moves_every_vip(const struct plan *plan, uint32_t checked)
{
    uint32_t moved = 0;

    EACH_BIT (i, checked)
        moved |= plan_find_companions(plan, &plan->vips[i]);
    return (unsigned)__builtin_popcount(moved) == plan->vip_count;
}

static void add_weight_steps(const struct plan *plan, const struct plan_script *script,
                             struct note_steps *steps)
{
    const bool may_sleep = script->program.reliance.is_slow || script->program.is_suspect;
    const char *reason = "";

    if (script->use.has_weight)
        note_step(steps, arena_format(plan->arena,
                                      "Delete this check's weight line from the result, or a "
                                      "failure only lowers the priority.%s",
                                      may_sleep ? " " ADVICE_ADD_SLEEPS : ""));
    else if (may_sleep)
        reason = ", because the result omits its weight. If the script sleeps in a loop or for a "
                 "variable time, raise the check's timeout to cover that";
    else
        reason = ", because the result omits its weight";
    note_step(steps, arena_format(plan->arena,
                                  "Test the script: a healthy run must now exit 0 within %s%s.",
                                  value_duration(plan->arena, script->use.timeout_ms), reason));
}

static void add_check_steps(const struct plan *plan, const struct plan_script *script,
                            struct note_steps *steps)
{
    const bool is_in_result = is_inline(&script->program);

    note_step(steps, arena_format(plan->arena,
                                  "%s 'exit 1' after that command, as in: "
                                  "{ systemctl stop keepalived; exit 1; }",
                                  is_in_result ? "In the result, add" : "Add"));
    if (!is_in_result)
        note_step(steps, STEP_KEEP);
    if (script->use.had_weight)
        add_weight_steps(plan, script, steps);
    if (!moves_every_vip(plan, script->use.vips))
        note_step(steps, "Delete this check's vip line from the result, because a stopped "
                         "keepalived released every VIP.");
    note_step(steps, advise_never(plan, has_weight(plan, true)));
}

static void add_notify_steps(const struct plan_script *script, struct note_steps *steps)
{
    if (is_inline(&script->program)) {
        note_step(steps, "In the result, run 'vipgossip drain' instead.");
    } else {
        note_step(steps, "Add a drain to that command, as in: "
                         "{ systemctl stop keepalived; vipgossip drain; }");
        note_step(steps, STEP_KEEP);
    }
    note_step(steps, "Run 'vipgossip undrain' once such a node is repaired. A drain outlasts a "
                     "reboot.");
}

static void note_stop(struct plan *plan, const struct plan_script *script)
{
    const struct reliance *found = &script->program.reliance;
    struct note what = {.severity = NOTE_REVIEW, .place = script->use.statement->place};

    if (script->use.role == SCRIPT_CHECK)
        add_check_steps(plan, script, &what.steps);
    else
        add_notify_steps(script, &what.steps);
    /* A restarted keepalived returned by itself. So does a check, but a drain would not. */
    if (found->restarts)
        note_step(&what.steps,
                  arena_format(plan->arena,
                               "Change a restart to 'systemctl try-restart keepalived', which "
                               "starts no stopped keepalived. %s",
                               script->use.role == SCRIPT_CHECK ? "Then treat it as a stop."
                                                                : "Add no drain to it."));
    if (found->is_found)
        note_add(plan->notes, &what,
                 "%.200s mentions keepalived, which no longer runs after the migration. Remove any "
                 "command that starts or looks for keepalived. Where it stops keepalived:",
                 is_inline(&script->program) ? program_quote(plan, script->use.statement)
                                             : script->name);
    else
        note_add(plan->notes, &what,
                 "%.80s cannot be read here. If it stops keepalived:", script->name);
}

/* --- scripts that need time --- */

static int64_t delay_needed_by(const struct plan_script *script)
{
    return value_clamp(script->program.reliance.sleep_ms + COPY_MS, ADVISED_LEAST_MS, DELAY_MAX_MS);
}

/* Returns the same advice for all slow scripts, so that no VIP is advised two delays. */
static const char *advise_delay(const struct plan *plan)
{
    int64_t longest_ms = 0;

    for (const struct plan_script *one = plan->scripts; one != nullptr; one = one->next) {
        if (one->use.role != SCRIPT_NOTIFY && program_may_stop(&one->program))
            return advice_stay_away(plan);
        if (one->use.backup_vips != 0 && delay_needed_by(one) > longest_ms)
            longest_ms = delay_needed_by(one);
    }
    return arena_format(plan->arena,
                        "Raise the delay in its vip section, so that it outlasts the script and a "
                        "full copy of the data. Begin with: preempt_delay = %s",
                        value_duration(plan->arena, longest_ms));
}

static void note_slow(struct plan *plan, const struct plan_script *script, const char *advice)
{
    const char *file = script->program.reliance.slow_file;

    EACH_BIT (i, script->use.backup_vips) {
        const struct plan_vip *vip = &plan->vips[i];

        if (!plan_preempts(vip))
            continue;
        const int64_t wait_ms = plan_startup_delay_ms(plan) + vip->preempt_delay_ms;

        if (wait_ms < delay_needed_by(script))
            note_add(plan->notes, REVIEW_AT(script->use.statement->place),
                     "%.200s gets BACKUP, and sleeps or starts a replication. A returning node "
                     "takes VIP %s after %s even if that has not finished, so writes can be lost. "
                     "%s",
                     file != nullptr ? file : program_quote(plan, script->use.statement), vip->name,
                     value_duration(plan->arena, wait_ms), advice);
    }
}

/* From the variables, the daemon gets only its own default delay, and not keepalived's wait. */
static void note_variables(struct plan *plan, const struct plan_vip *vip)
{
    EACH_BIT (node, vip->candidates) {
        const struct instance *instance = vip->instances[node];

        if (plan_preempts(vip) && instance->delay_includes_wait &&
            instance->preempt_delay_ms < vip->preempt_delay_ms)
            note_add(plan->notes, REVIEW_OF(nullptr),
                     "If you use the variables instead of this file, set "
                     "VIPGOSSIP_PREEMPT_DELAY=%s too. A returning keepalived waits that long "
                     "before it preempts.",
                     value_duration(plan->arena, vip->preempt_delay_ms));
    }
}

static void note_startup_delay(struct plan *plan, const struct statement *setting)
{
    const int64_t delay_ms = value_ms(plan->arena, tree_word(setting, 1), -1);

    if (delay_ms < 0)
        note_add(plan->notes, REVIEW_AT(setting->place),
                 "%s: not converted, because it has no fixed time.", setting->words[0]);
    else if (delay_ms > DELAY_MAX_MS)
        note_add(plan->notes, REVIEW_AT(setting->place),
                 "%s: shortened to %s, the longest startup_delay.", setting->words[0],
                 value_duration(plan->arena, DELAY_MAX_MS));
}

static void note_startup_delays(struct plan *plan, const struct host *host)
{
    EACH_STATEMENT (section, host->root, "global_defs")
        for (const struct statement *one = section->child; one != nullptr; one = one->next)
            if (value_is_in("vrrp_startup_delay vrrp_delay_after_boot ", one->words[0]))
                note_startup_delay(plan, one);
}

/* A delay on only some hosts decides which host gets the VIP after a power cut. */
static void note_unequal_delays(struct plan *plan)
{
    const int64_t longest_ms = plan_startup_delay_ms(plan);

    for (unsigned i = 0; i < plan->host_count; i++) {
        const struct globals *globals = &plan->hosts[i].globals;

        if (globals->startup_delay_ms < longest_ms && globals->delay_after_boot_ms < longest_ms) {
            note_add(plan->notes, REVIEW_OF(nullptr),
                     "The hosts have different startup delays, but this file gives all of them "
                     "the longest, %s. After a power cut, another host may then get the VIP. To "
                     "keep each host's delay, run 'vipgossip import' on each host.",
                     value_duration(plan->arena, longest_ms));
            return;
        }
    }
}

void advice_add_notes(struct plan *plan)
{
    const char *delay = advise_delay(plan);

    for (const struct plan_script *one = plan->scripts; one != nullptr; one = one->next) {
        if (one->use.role != SCRIPT_OF_SERVER && program_may_stop(&one->program))
            note_stop(plan, one);
        if (one->program.reliance.is_slow)
            note_slow(plan, one, delay);
    }
    for (unsigned i = 0; i < plan->vip_count; i++)
        note_variables(plan, &plan->vips[i]);
    for (unsigned i = 0; i < plan->host_count; i++)
        note_startup_delays(plan, &plan->hosts[i]);
    note_unequal_delays(plan);
}

// SPDX-License-Identifier: MIT
/*
 * A starting keepalived calls its notify scripts, and then waits for its startup delay. As a part
 * of preempt_delay, that time still covers the work of those scripts. But preempt_delay also starts
 * when a check recovers, and can then hold back a failover by weight. A VIP with a weighted check
 * therefore leaves the time to the boot order, which migrate writes. Only a script that visibly
 * needs the time outweighs that, because lost writes are worse than a late failover.
 */
#include "plan/startup.h"

#include "plan/advice.h"

#include "common/bits.h"
#include "common/span.h"

#include <string.h>

#define MANUAL     "'When a host boots' in docs/KEEPALIVED.md"
#define SEE_MANUAL "To make it wait, see " MANUAL "."
#define MAY_WAIT   "A failover by weight may then wait that long too."

/* The advice for a script that stops keepalived is to delete its weight, and migrate would then
 * write no sleep. */
enum weight {
    WEIGHT_NONE,
    WEIGHT_TO_DELETE,
    WEIGHT_KEPT,
};

/* Returns the most lasting weight among the checks of the VIP and its group. */
static enum weight find_weight(const struct plan *plan, const struct plan_vip *vip)
{
    enum weight ret = WEIGHT_NONE;

    for (const struct plan_check *check = plan->checks; check < plan->checks + plan->check_count;
         check++) {
        EACH_BIT (other, check->weight != 0 ? check->vips : 0)
            if (ret != WEIGHT_KEPT && plan_move_together(vip, &plan->vips[other]))
                ret = check->mentions_keepalived ? WEIGHT_TO_DELETE : WEIGHT_KEPT;
    }
    return ret;
}

static bool has_slow_script(const struct plan *plan, const struct plan_vip *vip)
{
    return plan_preempts(vip) && (advice_find_slow_vips(plan) >> (vip - plan->vips) & 1) != 0;
}

/* The two delays overlap. */
static int64_t find_delay_ms(const struct plan *plan, unsigned node)
{
    const struct globals globals = plan_globals(plan, node);

    return span_max_ms(globals.startup_delay_ms, globals.delay_after_boot_ms);
}

int64_t startup_added_ms(const struct plan *plan, const struct plan_vip *vip, unsigned node)
{
    return find_weight(plan, vip) == WEIGHT_KEPT ? 0 : find_delay_ms(plan, node);
}

static void note_setting(struct plan *plan, const struct statement *setting)
{
    const struct note what = {.severity = NOTE_REVIEW, .place = setting->place};
    const char *keyword = setting->words[0];
    const int64_t delay_ms = value_ms(plan->arena, tree_word(setting, 1), -1);
    bool is_added = false;
    bool is_left_out = false;
    bool is_dropped = false;

    if (delay_ms < 0)
        note_add(plan->notes, &what, "%s: not converted, because it has no fixed time.", keyword);
    if (delay_ms <= 0)
        return;
    for (const struct plan_vip *vip = plan->vips; vip < plan->vips + plan->vip_count; vip++) {
        const enum weight weight = find_weight(plan, vip);

        is_added |= weight == WEIGHT_NONE && plan_preempts(vip);
        is_left_out |= weight == WEIGHT_KEPT && !has_slow_script(plan, vip);
        is_dropped |= weight != WEIGHT_KEPT && !plan_preempts(vip);
    }
    if (is_added)
        note_add(plan->notes, &what,
                 "%s: added to the preempt_delay of each VIP without a weighted check. That delay "
                 "also starts when a check recovers. A starting node takes a VIP that has no "
                 "holder at once. " SEE_MANUAL,
                 keyword);
    if (is_left_out)
        note_add(plan->notes, &what,
                 "%s: left out of preempt_delay where it could hold back a failover by weight. "
                 "Instead, 'vipgossip migrate prepare' makes vipgossipd wait that long at boot. A "
                 "container has no boot order, so there add that time to each preempt_delay that "
                 "lacks it. On a host that does not use migrate, write the unit from " MANUAL
                 ", with: ExecStart=/bin/sleep %.10g",
                 keyword, (double)delay_ms / 1000);
    if (is_dropped && !is_left_out)
        note_add(plan->notes, &what,
                 "%s: not converted for a VIP that does not preempt. A starting node takes a VIP "
                 "that has no holder at once. " SEE_MANUAL,
                 keyword);
}

static void note_settings(struct plan *plan, const struct host *host)
{
    for (const struct statement *section = host->root->child; section != NULL;
         section = section->next) {
        if (strcmp(section->words[0], "global_defs") != 0)
            continue;
        for (const struct statement *one = section->child; one != NULL; one = one->next)
            if (value_is_in("vrrp_startup_delay vrrp_delay_after_boot ", one->words[0]))
                note_setting(plan, one);
    }
}

/* A starting keepalived reports only BACKUP or FAULT before its delay. */
static bool has_early_script(const struct plan *plan, const struct plan_vip *vip)
{
    for (unsigned i = 0; i < plan->notify_count; i++)
        if (&plan->vips[plan->notifies[i].vip] == vip &&
            !value_is_in("master stop ", plan->notifies[i].when))
            return true;
    return false;
}

/* Handles what a weight means for the startup delay of one VIP. */
static void handle_weight(struct plan *plan, struct plan_vip *vip)
{
    const enum weight weight = find_weight(plan, vip);
    int64_t delay_ms = 0;

    EACH_BIT (node, vip->candidates)
        delay_ms = span_max_ms(delay_ms, find_delay_ms(plan, node));
    if (delay_ms == 0)
        return;
    const char *delay = value_duration(plan->arena, delay_ms);

    if (weight == WEIGHT_TO_DELETE && plan_preempts(vip)) {
        note_add(plan->notes, REVIEW_OF(vip),
                 "%s: preempt_delay includes keepalived's startup delay of %s, on the assumption "
                 "that you delete the weight. If you keep the weight, that time can hold back a "
                 "failover, so subtract it unless a notify script needs it.",
                 vip->name, delay);
    } else if (weight == WEIGHT_KEPT && has_slow_script(plan, vip)) {
        vip->preempt_delay_ms = value_clamp(vip->preempt_delay_ms + delay_ms, 0, DELAY_MAX_MS);
        note_add(plan->notes, REVIEW_OF(vip),
                 "%s: the notify script sleeps or starts a replication. It would no longer have "
                 "the time of keepalived's startup delay, because the boot order sleeps before "
                 "vipgossipd starts. preempt_delay therefore includes those %s despite the "
                 "weight. " MAY_WAIT,
                 vip->name, delay);
    } else if (weight == WEIGHT_KEPT && has_early_script(plan, vip)) {
        note_add(plan->notes, REVIEW_OF(vip),
                 "%s: keepalived called the notify script before its startup delay of %s. The "
                 "script no longer has that time, because the boot order sleeps before vipgossipd "
                 "starts.%s",
                 vip->name, delay,
                 plan_preempts(vip)
                     ? " If the script starts a service or copies data, add that time to this "
                       "VIP's preempt_delay, or writes can be lost. " MAY_WAIT
                     : "");
    }
}

void startup_finish(struct plan *plan)
{
    for (unsigned i = 0; i < plan->host_count; i++)
        note_settings(plan, &plan->hosts[i]);
    for (unsigned i = 0; i < plan->vip_count; i++)
        handle_weight(plan, &plan->vips[i]);
}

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

/* The advice for a script that stops keepalived is to delete its weight, and migrate would then
 * write no sleep. So that weight does not count. */
static bool has_weighted_check(const struct plan *plan, const struct plan_vip *vip)
{
    for (const struct plan_check *check = plan->checks; check < plan->checks + plan->check_count;
         check++)
        EACH_BIT (other, check->weight != 0 && !check->mentions_keepalived ? check->vips : 0)
            if (plan_move_together(vip, &plan->vips[other]))
                return true;
    return false;
}

/* The two delays overlap. */
static int64_t find_delay_ms(const struct plan *plan, unsigned node)
{
    const struct globals globals = plan_globals(plan, node);

    return span_max_ms(globals.startup_delay_ms, globals.delay_after_boot_ms);
}

int64_t startup_added_ms(const struct plan *plan, const struct plan_vip *vip, unsigned node)
{
    return has_weighted_check(plan, vip) ? 0 : find_delay_ms(plan, node);
}

static void note_setting(struct plan *plan, const struct statement *setting)
{
    const struct note what = {.severity = NOTE_REVIEW, .place = setting->place};
    const char *keyword = setting->words[0];
    const int64_t delay_ms = value_ms(plan->arena, tree_word(setting, 1), -1);
    bool is_slept = false;
    bool is_added = false;

    if (delay_ms < 0)
        note_add(plan->notes, &what, "%s: not converted, because it has no fixed time.", keyword);
    if (delay_ms <= 0)
        return;
    for (const struct plan_vip *vip = plan->vips; vip < plan->vips + plan->vip_count; vip++) {
        is_slept |= has_weighted_check(plan, vip);
        is_added |= !has_weighted_check(plan, vip) && plan_preempts(vip);
    }
    if (is_added)
        note_add(plan->notes, &what,
                 "%s: added to the preempt_delay of each VIP without a weighted check. That delay "
                 "also starts when a check recovers, and never holds back a failover.",
                 keyword);
    if (is_slept)
        note_add(plan->notes, &what,
                 "%s: left out of the preempt_delay of each VIP with a weighted check, where it "
                 "could hold back a failover. Instead, 'vipgossip migrate prepare' makes "
                 "vipgossipd wait that long at boot. A container has no boot order, so there add "
                 "that time to preempt_delay. On a host that does not use migrate, write the unit "
                 "from 'When a host boots' in docs/KEEPALIVED.md, with: ExecStart=/bin/sleep %.10g",
                 keyword, (double)delay_ms / 1000);
    if (!is_added && !is_slept)
        note_add(plan->notes, &what,
                 "%s: not converted, because no VIP preempts. A starting node does not wait before "
                 "it takes a VIP that has no holder.",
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
static bool has_early_script(const struct plan *plan, unsigned vip)
{
    for (unsigned i = 0; i < plan->notify_count; i++)
        if (plan->notifies[i].vip == vip && !value_is_in("master stop ", plan->notifies[i].when))
            return true;
    return false;
}

static void handle_scripts(struct plan *plan, unsigned index)
{
    struct plan_vip *vip = &plan->vips[index];
    const char *advice = "";
    int64_t delay_ms = 0;

    EACH_BIT (node, vip->candidates)
        delay_ms = span_max_ms(delay_ms, find_delay_ms(plan, node));
    if (delay_ms == 0 || !has_weighted_check(plan, vip) || !has_early_script(plan, index))
        return;
    if (plan_preempts(vip) && (advice_find_slow_vips(plan) >> index & 1) != 0) {
        vip->preempt_delay_ms = value_clamp(vip->preempt_delay_ms + delay_ms, 0, DELAY_MAX_MS);
        advice = " The script sleeps or starts a replication, so the result adds that time to this "
                 "VIP's preempt_delay despite the weight. A failover by weight may then wait that "
                 "long too.";
    } else if (plan_preempts(vip)) {
        advice = " If the script starts a service or copies data, add that time to this VIP's "
                 "preempt_delay, or writes can be lost. A failover by weight may then wait that "
                 "long too.";
    }
    note_add(plan->notes, REVIEW_OF(vip),
             "%s: keepalived called the notify script before its startup delay of %s. The script "
             "no longer has that time, because the boot order sleeps before vipgossipd starts.%s",
             vip->name, value_duration(plan->arena, delay_ms), advice);
}

void startup_finish(struct plan *plan)
{
    for (unsigned i = 0; i < plan->host_count; i++)
        note_settings(plan, &plan->hosts[i]);
    for (unsigned i = 0; i < plan->vip_count; i++)
        handle_scripts(plan, i);
}

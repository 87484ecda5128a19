// SPDX-License-Identifier: MIT
/*
 * probes: when a probe on a VIP's link counts as unanswered. The keeper sends these probes and
 * reads their replies, and it may stall while the engine runs. The core therefore synchronises with
 * it twice: to learn that the probe has left, and after a wait, that the replies have been read.
 * Until then the probe is pending, and no module concludes anything from silence [SPEC R163].
 */
#include "detection/probes.h"

#include "base/outbox.h"
#include "base/timing.h"

/* Routine probes are sent while all is well. Their first sync is put off, so that the usual reply
 * makes it unnecessary and an idle node wakes no more often. */
static bool is_routine(enum probe_purpose purpose)
{
    return purpose == PURPOSE_VERIFY || purpose == PURPOSE_REACH;
}

/* The rest of the wait is for the two syncs, so that a prompt keeper delays nothing. */
static uint64_t listening_ns(uint64_t wait_ns)
{
    return wait_ns * 3 / 4;
}

void probes_await(struct core *core, uint8_t vip, enum probe_purpose purpose, uint64_t wait_ns)
{
    core->probes.pending[purpose] |= BIT(vip);
    core->probes.latest[purpose][vip] = (struct awaited_probe){
        .wait_ns = wait_ns, .due = mono_add(core->now, is_routine(purpose) ? wait_ns / 16 : 0)};
}

void probes_cancel(struct core *core, uint8_t vip, enum probe_purpose purpose)
{
    core->probes.pending[purpose] &= ~BIT(vip);
}

bool probes_is_pending(const struct core *core, uint8_t vip, enum probe_purpose purpose)
{
    return (core->probes.pending[purpose] & BIT(vip)) != 0;
}

struct mono probes_wait_ends(const struct core *core, uint8_t vip, enum probe_purpose purpose,
                             struct mono planned)
{
    if (probes_is_pending(core, vip, purpose))
        return MONO_NEVER;
    /* Not in the step of the sync: a timer first reads the queued datagrams [SPEC R31]. */
    return mono_max(planned, mono_add(core->probes.latest[purpose][vip].ended, 1));
}

static void advance(struct core *core, uint8_t vip, enum probe_purpose purpose)
{
    struct awaited_probe *probe = &core->probes.latest[purpose][vip];
    if (probe->stage == STAGE_SENDING) {
        probe->stage = STAGE_LISTENING;
        probe->due = mono_add(core->now, listening_ns(probe->wait_ns));
    } else if (probe->stage == STAGE_READING) {
        probe->ended = core->now;
        probes_cancel(core, vip, purpose);
    }
}

void probes_on_synced(struct core *core)
{
    core->probes.is_syncing = false;
    core->probes.is_keeper_stalled = false;
    for (enum probe_purpose purpose = 0; purpose < PURPOSE_COUNT; purpose++)
        EACH_BIT (vip, core->probes.pending[purpose])
            advance(core, vip, purpose);
}

/* A keeper that resumes confirms a removal before the sync. If this node were not ready in between,
 * a peer would claim the VIP just as this node does. */
void probes_on_removed(struct core *core)
{
    core->probes.is_keeper_stalled = false;
    core->probes.sync_began = core->now;
}

/* The keeper gets as long for a sync as for adding an address [SPEC R69]. */
static struct mono sync_expires(const struct core *core)
{
    return mono_add(core->probes.sync_began, timing_detection(core->config.interval_ns));
}

void probes_timer(struct core *core)
{
    if (core->probes.is_syncing && mono_reached(core->now, sync_expires(core)))
        core->probes.is_keeper_stalled = true;
}

void probes_step(struct core *core)
{
    struct probes *probes = &core->probes;
    if (probes->is_syncing)
        return;
    for (enum probe_purpose purpose = 0; purpose < PURPOSE_COUNT; purpose++) {
        EACH_BIT (vip, probes->pending[purpose]) {
            struct awaited_probe *probe = &probes->latest[purpose][vip];
            if (mono_reached(core->now, probe->due)) {
                probe->stage = probe->stage == STAGE_REQUESTED ? STAGE_SENDING : STAGE_READING;
                probes->is_syncing = true;
            }
        }
    }
    if (probes->is_syncing) {
        probes->sync_began = core->now;
        (void)outbox_action(core, ACTION_SYNC);
    }
}

struct mono probes_deadline(const struct core *core)
{
    const struct probes *probes = &core->probes;
    if (probes->is_syncing)
        return probes->is_keeper_stalled ? MONO_NEVER : sync_expires(core);
    struct mono deadline = MONO_NEVER;
    for (enum probe_purpose purpose = 0; purpose < PURPOSE_COUNT; purpose++)
        EACH_BIT (vip, probes->pending[purpose])
            deadline = mono_min(deadline, probes->latest[purpose][vip].due);
    return deadline;
}

void probes_reload(struct core *core, const struct core_reload *reload)
{
    for (enum probe_purpose purpose = 0; purpose < PURPOSE_COUNT; purpose++)
        core->probes.pending[purpose] &= ~reload->vips;
}

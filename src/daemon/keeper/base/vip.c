// SPDX-License-Identifier: MIT
#include "base/vip.h"

#include "common/clock.h"
#include "common/sole.h"

void vip_init_absent(struct vip *vip, uint32_t kernel_lease_s, uint64_t lateness_ns)
{
    *vip = (struct vip){.phase = VIP_ABSENT};
    vip_set_kernel_lease(vip, kernel_lease_s, lateness_ns);
    vip->must_renew = false;
}

void vip_set_kernel_lease(struct vip *vip, uint32_t kernel_lease_s, uint64_t lateness_ns)
{
    const uint64_t lease_ns = kernel_lease_s * NS_PER_S;

    vip->must_renew = vip->kernel_lease_ns != lease_ns || vip->lateness_ns != lateness_ns;
    vip->kernel_lease_ns = lease_ns;
    vip->lateness_ns = lateness_ns;
}

uint32_t vip_lifetime_s(const struct vip *vip, uint64_t deadline_ns, uint64_t now_ns)
{
    uint64_t most_ns = vip->kernel_lease_ns;

    if (most_ns == 0)
        return VIP_FOR_EVER;
    if (vip->is_sole && !vip->is_lease_fixed) {
        const uint64_t late_ns = now_ns > deadline_ns ? now_ns - deadline_ns : 0;

        if (late_ns < SOLE_NS && SOLE_NS - late_ns > most_ns)
            most_ns = SOLE_NS - late_ns;
    }
    if (vip->lateness_ns != 0) {
        const uint64_t end_ns = now_ns + vip->lateness_ns;
        const uint64_t left_ns = deadline_ns > end_ns ? deadline_ns - end_ns : 0;

        if (left_ns < most_ns)
            most_ns = left_ns;
    }
    return (uint32_t)(most_ns / NS_PER_S);
}

static uint64_t extended_ns(const struct vip *vip, uint64_t deadline_ns)
{
    if (!vip->is_sole || vip_is_contested(vip))
        return deadline_ns;
    return deadline_ns < CLOCK_NEVER_NS - SOLE_NS ? deadline_ns + SOLE_NS : CLOCK_NEVER_NS;
}

uint64_t vip_send_before_ns(const struct vip *vip, uint64_t deadline_ns, uint32_t lifetime_s)
{
    const uint64_t span_ns = vip->lateness_ns + lifetime_s * NS_PER_S;

    if (vip->lateness_ns == 0 || lifetime_s == VIP_FOR_EVER)
        return extended_ns(vip, deadline_ns);
    return deadline_ns >= span_ns ? deadline_ns - span_ns + 1 : 0;
}

void vip_note_added(struct vip *vip, uint64_t now_ns, uint64_t deadline_ns)
{
    vip->phase = VIP_HELD;
    vip->deadline_ns = deadline_ns;
    vip->added_ns = now_ns;
    vip->renewed_ns = now_ns;
    sweep_stop(&vip->renew);
    vip->must_renew = false;
}

void vip_set_deadline(struct vip *vip, uint64_t deadline_ns)
{
    if (vip->phase == VIP_HELD)
        vip->deadline_ns = deadline_ns;
}

void vip_set_sole(struct vip *vip, bool is_sole)
{
    if (vip->phase != VIP_HELD)
        return;
    vip->is_sole = is_sole;
    vip->must_renew = true;
}

void vip_note_conflict(struct vip *vip)
{
    vip->contested_ns = vip->deadline_ns;
}

bool vip_is_contested(const struct vip *vip)
{
    return vip->is_sole && vip->contested_ns == vip->deadline_ns;
}

uint64_t vip_probe_ns(const struct vip *vip, uint64_t spacing_ns)
{
    if (!vip->is_sole)
        return CLOCK_NEVER_NS;
    return vip->probed_ns < vip->deadline_ns ? vip->deadline_ns : vip->probed_ns + spacing_ns;
}

void vip_note_removed(struct vip *vip)
{
    vip->phase = VIP_ABSENT;
    vip->sole_end_sequence = 0;
    vip->is_sole = false;
    vip->loss_unreported = false;
    sweep_stop(&vip->renew);
    sweep_stop(&vip->announce);
}

void vip_note_remove_failed(struct vip *vip, uint64_t now_ns)
{
    vip_note_removed(vip);
    vip->phase = VIP_LEAVING;
    vip->deadline_ns = now_ns + VIP_RETRY_NS;
}

void vip_note_renewed(struct vip *vip, uint64_t now_ns, uint32_t lifetime_s)
{
    vip->former.renewed_ns = vip->renewed_ns;
    vip->former.lifetime_ns = vip->lifetime_ns;
    vip->renewed_ns = now_ns;
    vip->lifetime_ns = lifetime_s == VIP_FOR_EVER ? 0 : lifetime_s * NS_PER_S;
    vip->must_renew = false;
}

void vip_note_shortened(struct vip *vip, uint32_t lifetime_s)
{
    const uint64_t lifetime_ns = lifetime_s * NS_PER_S;

    if (lifetime_s != VIP_FOR_EVER && lifetime_ns < vip->lifetime_ns)
        vip->lifetime_ns = lifetime_ns;
}

void vip_undo_renewal(struct vip *vip)
{
    vip->renewed_ns = vip->former.renewed_ns;
    vip->lifetime_ns = vip->former.lifetime_ns;
    vip->must_renew = true; /* some addresses may have got a shorter lifetime */
}

/* Returns the time by which the addresses must be gone. */
static uint64_t end_ns(const struct vip *vip)
{
    const uint64_t lease_end_ns = vip->renewed_ns + vip->lifetime_ns;
    const uint64_t deadline_ns = extended_ns(vip, vip->deadline_ns);

    if (vip->phase == VIP_LEAVING || vip->lifetime_ns == 0)
        return deadline_ns;
    return span_min(lease_end_ns, deadline_ns);
}

/* Returns the earliest time, from `from_ns` on, at which a renewal would make the addresses expire
 * later. The lifetime that may be set shrinks as the deadline approaches. */
static uint64_t next_useful_renewal_ns(const struct vip *vip, uint64_t from_ns)
{
    const uint64_t end = vip->renewed_ns + vip->lifetime_ns;
    uint32_t left_s = vip_lifetime_s(vip, vip->deadline_ns, from_ns);

    if (vip->must_renew && left_s > 0)
        return from_ns;
    for (; left_s > 0; left_s--) {
        const uint64_t lifetime_ns = left_s * NS_PER_S;
        const uint64_t first_ns = end >= from_ns + lifetime_ns ? end - lifetime_ns + 1 : from_ns;

        if (vip_lifetime_s(vip, vip->deadline_ns, first_ns) == left_s)
            return first_ns;
    }
    return CLOCK_NEVER_NS;
}

static uint64_t renewal_interval_ns(const struct vip *vip)
{
    /* Renew an extended lifetime at the usual rate, so that most of it is left when a stall
     * begins. */
    const uint64_t span_ns = vip->is_sole ? vip->kernel_lease_ns : vip->lifetime_ns;

    return vip->renewal_max_ns != 0 ? span_min(span_ns / 2, vip->renewal_max_ns) : span_ns / 2;
}

static uint64_t renew_ns(const struct vip *vip, uint64_t now_ns)
{
    const uint64_t due_ns = vip->must_renew ? 0 : vip->renewed_ns + renewal_interval_ns(vip);

    if (vip->phase != VIP_HELD || (vip->lifetime_ns == 0 && !vip->must_renew))
        return CLOCK_NEVER_NS;
    if (vip->lateness_ns == 0)
        return due_ns;
    return next_useful_renewal_ns(vip, span_max(due_ns, now_ns));
}

bool vip_may_renew_early(const struct vip *vip, uint64_t now_ns)
{
    const uint64_t due_ns = renew_ns(vip, now_ns);

    /* A lifetime that follows the lease grows only in whole seconds. */
    return vip->lateness_ns == 0 && !vip->renew.active && vip_may_announce(vip, now_ns) &&
           due_ns != CLOCK_NEVER_NS && now_ns >= vip->renewed_ns / 2 + due_ns / 2;
}

enum vip_due vip_due(const struct vip *vip, uint64_t now_ns)
{
    if (vip->phase == VIP_ABSENT)
        return VIP_DUE_NOTHING;
    if (now_ns >= end_ns(vip))
        return VIP_DUE_REMOVE;
    return now_ns >= renew_ns(vip, now_ns) ? VIP_DUE_RENEW : VIP_DUE_NOTHING;
}

uint64_t vip_next_ns(const struct vip *vip, uint64_t now_ns)
{
    const uint64_t end = vip->phase == VIP_ABSENT ? CLOCK_NEVER_NS : end_ns(vip);

    return span_min(renew_ns(vip, now_ns), end);
}

/* The kernel may round an address's lifetime down, and the keeper may wake late, by this much. */
#define EXPIRY_SLACK_NS (50 * NS_PER_MS)

uint64_t vip_expiry_ns(const struct vip *vip, uint64_t now_ns)
{
    if (vip->phase != VIP_HELD || vip->lifetime_ns == 0)
        return CLOCK_NEVER_NS;
    /* A lifetime that follows the lease may run out while the keeper runs, and reports that. */
    return span_max(vip->renewed_ns + vip->lifetime_ns - EXPIRY_SLACK_NS,
                    vip_next_ns(vip, now_ns) + EXPIRY_SLACK_NS);
}

bool vip_may_announce(const struct vip *vip, uint64_t now_ns)
{
    return vip->phase == VIP_HELD && now_ns < end_ns(vip);
}

void sweep_start(struct sweep *sweep)
{
    *sweep = (struct sweep){.active = true};
}

static void sweep_begin(struct sweep *sweep, uint16_t end, bool to_gateway)
{
    const uint16_t next = end == 0 ? 0 : (uint16_t)(end - 1);

    *sweep = (struct sweep){.active = true, .to_gateway = to_gateway, .next = next, .end = end};
}

void sweep_start_one(struct sweep *sweep, uint16_t index)
{
    const uint16_t end = (uint16_t)(index + 1);

    if (!sweep->active)
        sweep_begin(sweep, end, false);
    else if (sweep->end != 0)
        sweep_begin(sweep, sweep->end == end ? end : 0, false);
    sweep->is_repeat = false;
}

void sweep_start_repeat(struct sweep *sweep)
{
    if (!sweep->active)
        *sweep = (struct sweep){.active = true, .is_repeat = true};
}

void sweep_start_to_gateway(struct sweep *sweep)
{
    const bool is_repeat = sweep->is_repeat;

    sweep_begin(sweep, sweep->end, true);
    sweep->is_repeat = is_repeat;
}

uint16_t sweep_end(const struct sweep *sweep, uint16_t address_count)
{
    return sweep->end == 0 || sweep->end > address_count ? address_count : sweep->end;
}

void sweep_stop(struct sweep *sweep)
{
    *sweep = (struct sweep){.active = false};
}

bool sweep_is_ready(const struct sweep *sweep, uint64_t now_ns)
{
    return sweep->active && now_ns >= sweep->not_before_ns;
}

uint64_t sweep_next_ns(const struct sweep *sweep)
{
    return sweep->active ? sweep->not_before_ns : CLOCK_NEVER_NS;
}

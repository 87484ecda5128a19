// SPDX-License-Identifier: MIT
#include "keepalived/timers.h"

#include "common/span.h"

#define DOWN_ADVERTS_DEFAULT 3 /* [RFC 5798 6.1] */
#define SECOND_MS            1000
#define ADVERT_MIN_MS        10 /* also the unit of VRRPv3's adverts */
#define ADVERT_MAX_MS        255000
#define ADVERT_V3_MAX_MS     40950

static bool is_ipv6(const struct member *member)
{
    return member != nullptr && member->is_address && member->value.ip.family == AF_INET6;
}

static bool is_version_3(const struct instance *instance, const struct globals *globals)
{
    if (instance->version != 0)
        return instance->version == 3;
    return globals->version == 3 || is_ipv6(instance->addresses) || is_ipv6(instance->peers);
}

/* VRRPv2 has whole seconds only, so "advert_int 0.2" means 1 s there. */
static int64_t round_advert(int64_t written_ms, bool is_v3)
{
    const int64_t unit_ms = is_v3 ? ADVERT_MIN_MS : SECOND_MS;

    if (written_ms < ADVERT_MIN_MS || written_ms > ADVERT_MAX_MS)
        return ADVERT_DEFAULT_MS;
    return value_clamp((written_ms + unit_ms / 2) / unit_ms * unit_ms, unit_ms,
                       is_v3 ? ADVERT_V3_MAX_MS : ADVERT_MAX_MS);
}

/*
 * A backup accepts a lower priority's adverts until its preempt_delay ends, and takes over one
 * master-down time after the last of them. State MASTER and priority 255 are no exceptions,
 * because they wait too after a fault.
 */
static int64_t compute_return_ms(const struct instance *instance, const struct timers *timers)
{
    const int64_t advert_ms = timers->advert_ms;
    const int64_t down_ms = timers->master_down_ms;

    if (instance->delay_includes_wait)
        return span_max_ms(timers->preempt_delay_ms, down_ms);
    return (timers->preempt_delay_ms + advert_ms - 1) / advert_ms * advert_ms + down_ms;
}

struct timers timers_compute(const struct instance *instance, const struct globals *globals)
{
    const bool is_v3 = is_version_3(instance, globals);
    const bool is_strict = instance->strict_mode != nullptr
                               ? !value_is_in("false off no ", instance->strict_mode)
                               : globals->is_strict;
    const int adverts =
        instance->down_adverts != 0 ? instance->down_adverts : globals->down_adverts;
    /* With AH, which only VRRPv2 has, or in strict mode, only the owner may start as MASTER.
     * A nopreempt then counts, but strict mode allows no preempt_delay. */
    const bool is_owner = instance->priority == PRIORITY_OWNER;
    const bool uses_ah = instance->has_ah && !is_v3 && !is_strict;
    const bool cancels_delay = instance->starts_as_master && (is_owner || !uses_ah);
    struct timers ret = {
        .advert_ms = round_advert(instance->advert_ms, is_v3),
        .down_adverts = adverts == 0 || is_strict ? DOWN_ADVERTS_DEFAULT : adverts,
        .preempts = !instance->nopreempt || is_owner || (cancels_delay && !is_strict),
        .preempt_delay_ms = cancels_delay ? 0 : instance->preempt_delay_ms,
    };

    /* The skew, which depends on the priority, is less than one advert. */
    ret.master_down_ms = (ret.down_adverts + 1) * ret.advert_ms;
    /* The last advert that a backup has accepted may be almost one interval old. */
    ret.patience_ms = (ret.down_adverts - 1) * ret.advert_ms;
    ret.return_ms = compute_return_ms(instance, &ret);
    return ret;
}

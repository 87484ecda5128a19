// SPDX-License-Identifier: MIT
#include "diagnosis/flapping.h"

#include "common/span.h"

/* Flapping is a few incidents in quick succession, or a longer series with wider gaps. */
#define CLOSE_INCIDENTS  3U
#define CLOSE_GAP_NS     (5 * NS_PER_M)
#define SERIES_INCIDENTS 6U
#define SERIES_GAP_NS    (15 * NS_PER_M)

/* Flapping ends after this long without a change. The time doubles whenever it resumes. */
#define CALM_NS            (20 * NS_PER_S)
#define CALM_DOUBLINGS_MAX 3U

static bool repeats(struct failures before, struct failures failure)
{
    return (before.holders & failure.holders) != 0 || (before.standbys & failure.standbys) != 0 ||
           (before.itself && failure.itself);
}

/* A long series has ended only when its next failure is overdue. */
static void begin_incident(struct flapping *flapping, uint64_t gap_ns, struct mono now)
{
    flapping->incident = (struct failures){};
    flapping->count++;
    flapping->close = gap_ns < CLOSE_GAP_NS ? flapping->close + 1 : 1;
    if (flapping->close < CLOSE_INCIDENTS && flapping->count < SERIES_INCIDENTS)
        return;
    if (!flapping_lasts(flapping, now))
        flapping->calm_ns = CALM_NS << span_min(flapping->rounds++, CALM_DOUBLINGS_MAX);
    if (flapping->count >= SERIES_INCIDENTS) {
        const uint64_t mean_gap_ns = mono_elapsed(now, flapping->first) / (flapping->count - 1);

        flapping->calm_ns = span_max(flapping->calm_ns, span_min(2 * mean_gap_ns, SERIES_GAP_NS));
    }
    flapping->until = mono_add(now, flapping->calm_ns);
}

void flapping_add(struct flapping *flapping, struct failures failure, struct mono now)
{
    const uint64_t gap_ns = mono_elapsed(now, flapping->last);
    const bool has_calmed = flapping->rounds > 0 && !flapping_lasts(flapping, now);

    if (flapping->count == 0 || gap_ns > (has_calmed ? CLOSE_GAP_NS : SERIES_GAP_NS))
        *flapping = (struct flapping){.first = now, .is_failing = flapping->is_failing};
    if (flapping->count == 0 || repeats(flapping->incident, failure))
        begin_incident(flapping, gap_ns, now);
    flapping->incident.holders |= failure.holders;
    flapping->incident.standbys |= failure.standbys;
    flapping->incident.itself |= failure.itself;
    flapping->last = now;
    flapping_prolong(flapping, now);
}

void flapping_observe(struct flapping *flapping, bool is_failing, struct mono now)
{
    if (is_failing == flapping->is_failing)
        return;
    flapping->is_failing = is_failing;
    if (is_failing)
        flapping_add(flapping, (struct failures){.itself = true}, now);
    else
        flapping_prolong(flapping, now);
}

void flapping_excuse(struct flapping *flapping, bool is_failing)
{
    flapping->is_failing = is_failing;
}

void flapping_prolong(struct flapping *flapping, struct mono now)
{
    if (flapping_lasts(flapping, now))
        flapping->until = mono_add(now, flapping->calm_ns);
}

uint64_t flapping_left_ms(const struct flapping *flapping, struct mono now)
{
    return (mono_elapsed(flapping->until, now) + NS_PER_MS - 1) / NS_PER_MS;
}

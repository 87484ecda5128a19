// SPDX-License-Identifier: MIT
/* flapping: the one rule for whether a VIP, a node or a check fails too often. */
#pragma once

#include "core/mono.h"

/* One incident can take down several nodes in turn, and then the VIP. Another incident begins only
 * when one of those failures happens again. */
struct failures {
    uint64_t holders;  /* bit per node that has failed as the holder */
    uint64_t standbys; /* bit per node that has left the VIP unprotected */
    bool itself;       /* the VIP, node or check itself has failed */
};

/* Starts zeroed. */
struct flapping {
    uint32_t count;           /* incidents of the present series */
    uint32_t close;           /* latest incidents that came in quick succession */
    uint32_t rounds;          /* times that the flapping has begun in this series */
    struct mono first;        /* when the series began */
    struct mono last;         /* its last failure */
    struct failures incident; /* the last one */
    uint64_t calm_ns;         /* the time without a change that ends the flapping */
    struct mono until;
    bool is_failing; /* as last observed */
};

/* Records a failure that is an event, such as a failover. */
void flapping_add(struct flapping *flapping, struct failures failure, struct mono now);

/* Records whether the subject itself fails now. Each onset is a failure. */
void flapping_observe(struct flapping *flapping, bool is_failing, struct mono now);

/* Records the same during planned work. A failure that begins then never counts. */
void flapping_excuse(struct flapping *flapping, bool is_failing);

/* Records a change that is no failure, but shows that the subject has not settled yet. */
void flapping_prolong(struct flapping *flapping, struct mono now);

/* Returns the time after which the flapping ends if nothing changes, rounded up; or 0. */
uint64_t flapping_left_ms(const struct flapping *flapping, struct mono now);

static inline bool flapping_lasts(const struct flapping *flapping, struct mono now)
{
    return mono_before(now, flapping->until);
}

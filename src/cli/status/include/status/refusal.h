// SPDX-License-Identifier: MIT
/* refusal: why a host that has the key cannot join, in the words of `status` and `doctor`. */
#ifndef STATUS_REFUSAL_H
#define STATUS_REFUSAL_H

#include "status/snapshot.h"

struct refusal_text {
    char problem[256];
    char remedy[1024];
};

/* For `refused_by` of the facts, which must be an object. */
struct refusal_text refusal_of_self(const struct snapshot *facts);

/* For an element of `refuses`. */
struct refusal_text refusal_of_other(const struct snapshot *facts,
                                     const struct snapshot_refusal *refusal);

#endif

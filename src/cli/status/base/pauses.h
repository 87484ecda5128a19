// SPDX-License-Identifier: MIT
/* pauses: recognizes a tolerated pause, and finds the settings that would have tolerated one. */
#pragma once

#include "status/advice.h"

/* Returns the pause_tolerance of this node, or 0. */
int64_t pauses_own_tolerance_ms(const struct snapshot *facts);

/* Returns whether a tolerated pause, of the peer or of this node, may explain the peer's silence.
 */
bool pauses_is_tolerated(const struct snapshot *facts, const struct snapshot_node *node);

/* Returns whether the VIP's last silent holder has since got a tolerance for such a pause. */
bool pauses_is_remedied(const struct snapshot *facts, const struct snapshot_vip *vip);

/* Returns the settings with which the VIP would have stayed on its last silent holder, and their
 * price. Falls back to advice_for_stalls() if no such settings are known. */
struct advice_text pauses_advise(const struct snapshot *facts, const struct snapshot_vip *vip);

/* Returns the beginning of a remedy for a stall of `node`. It is empty unless that is this node,
 * and its daemon could not lock its memory. */
struct advice_text pauses_advise_locking(const struct snapshot *facts, const char *node);

// SPDX-License-Identifier: MIT
#pragma once

#include "state.h"

/* Notes a probe that this step requests, and whose replies are due within `wait_ns`. It replaces
 * the VIP's previous probe of that purpose [SPEC R163]. */
void probes_await(struct core *core, uint8_t vip, enum probe_purpose purpose, uint64_t wait_ns);
/* Forgets a probe whose silence no longer matters, as after a reply. */
void probes_cancel(struct core *core, uint8_t vip, enum probe_purpose purpose);
/* Has the keeper yet to send the probe, or to read its replies? Silence proves nothing then. */
bool probes_is_pending(const struct core *core, uint8_t vip, enum probe_purpose purpose);
/* Returns when to act on the probe's silence: at `planned` unless the keeper was late, and
 * MONO_NEVER while the probe is pending. */
struct mono probes_wait_ends(const struct core *core, uint8_t vip, enum probe_purpose purpose,
                             struct mono planned);

/* Handles EVENT_SYNCED. */
void probes_on_synced(struct core *core);
/* Notes a confirmed removal, which shows that the keeper is running. */
void probes_on_removed(struct core *core);
/* Notices a stalled keeper. Call it only on a timer, when the keeper's messages have been read. */
void probes_timer(struct core *core);
/* Sends ACTION_SYNC if a probe needs it. Runs after all modules that request probes. */
void probes_step(struct core *core);
struct mono probes_deadline(const struct core *core);
void probes_reload(struct core *core, const struct core_reload *reload);

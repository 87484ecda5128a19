// SPDX-License-Identifier: MIT
#ifndef CORE_BEAT_H
#define CORE_BEAT_H

#include "state.h"

/* How many slow spans pass until a heartbeat asks for answers, to know the round trips. */
#define BEAT_SPANS_PER_MEASURE 8U

void beat_compose(struct core *core);
/* Until the next deadline, time alone changes nothing of what this node says of its VIPs. */
bool beat_is_steady(const struct core *core);
/* After own_compose(), unless beat_is_steady(). */
void beat_finish(struct core *core, bool beats);
/* From when on the next heartbeat may go. */
struct mono beat_deadline(const struct core *core);

#endif

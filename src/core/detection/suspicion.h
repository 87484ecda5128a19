// SPDX-License-Identifier: MIT
#pragma once

#include "state.h"

void suspicion_on_port_closed(struct core *core, uint8_t node);
void suspicion_on_record(struct core *core, uint8_t node);
void suspicion_clear(struct core *core, uint8_t node);
void suspicion_probe_relays(struct core *core, uint8_t node);

/* What the failure detector needs other parts to do. */
struct suspicion_outcome {
    uint64_t died;  /* the nodes that it has just declared dead */
    bool must_beat; /* a heartbeat is to test whether this node can send */
};
struct suspicion_outcome suspicion_timer(struct core *core);
struct mono suspicion_deadline(const struct core *core);
void suspicion_reload(struct core *core, const struct core_reload *reload);

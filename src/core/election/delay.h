// SPDX-License-Identifier: MIT
#pragma once

#include "election/group.h"

/* What keeps this node from claiming a VIP, or from preempting its holder. */
struct delay_finding {
    enum delay_kind kind; /* DELAY_NONE: nothing does */
    enum vip_ready ready; /* the most that this node may report */
    enum reason reason;
    struct mono until;
};

/* Returns the delay that applies to the VIP's group now. Compose this node's entry first. */
struct delay_finding delay_find(const struct core *core, uint8_t vip,
                                const struct group_fitness *group);
/* Returns record_vip.delay for this node's entry, which must be complete otherwise [SPEC F10]. */
struct record_delay delay_record_field(const struct core *core, uint8_t vip,
                                       const struct group_fitness *group,
                                       struct delay_finding finding);
/* Returns until when a node that has just booted listens for a holder that it does not hear. 0: it
 * does not [SPEC R40]. */
struct mono delay_listening_ends(const struct core *core, uint8_t vip);

/* Starts preempt_delay, because this node has just become able to serve. */
void delay_start(struct core *core, uint8_t vip);
/* Restarts the running delays that an unsteady check concerns. */
void delay_prolong(struct core *core, uint8_t check);
/* Starts preempt_delay for the VIPs whose checks have just got their first results. */
void delay_note_results(struct core *core);
/* Notes the holders, and ends the wait after a boot for the VIPs that an operator wants here. */
void delay_step(struct core *core);
void delay_reload(struct core *core, const struct core_reload *reload);
struct mono delay_deadline(const struct core *core);

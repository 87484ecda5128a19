// SPDX-License-Identifier: MIT
#ifndef CORE_REJOIN_H
#define CORE_REJOIN_H

#include "state.h"

/* The interface of the VIP is down, or no heartbeat can be sent. */
void rejoin_lose(struct core *core, uint8_t vip);
/* That is over, and a hello of the VIP is about to begin. */
void rejoin_begin(struct core *core, uint8_t vip);
/* The hello has ended. */
void rejoin_end(struct core *core, uint8_t vip);
/* May the kernel still be looking for its neighbours? */
bool rejoin_is_recent(const struct core *core, uint8_t vip);
/* And may that hide a holder? */
bool rejoin_waits(const struct core *core, uint8_t vip);

#endif

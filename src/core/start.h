// SPDX-License-Identifier: MIT
/* Startup and clean shutdown of a node. */
#ifndef CORE_START_H
#define CORE_START_H

#include "state.h"

/* --- start.c --- */

void start_hello(struct core *core);
void start_ask(struct core *core, uint8_t vip);
/* Asks these new nodes until they are heard, and leaves the others alone. */
void start_greet(struct core *core, uint64_t nodes);
/* The hello of a node that could send nothing until now. */
void start_unmuted(struct core *core);
/* Must this VIP not be claimed yet? */
bool start_in_hello(const struct core *core, uint8_t vip);
void start_step(struct core *core, bool timer);
struct mono start_deadline(const struct core *core);
/* Notes that the VIP's interface is down, or that heartbeats cannot be sent. */
void start_lose_link(struct core *core, uint8_t vip);

/* --- stop.c --- */

void stop_begin(struct core *core);
/* Goes on with it, in the phases stopping and leaving. */
void stop_step(struct core *core, bool timer);
void stop_retire(struct core *core, uint64_t vips);

#endif

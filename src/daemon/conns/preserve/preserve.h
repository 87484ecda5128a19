// SPDX-License-Identifier: MIT
/*
 * preserve: passes the engine's orders, the peers' messages and timeouts to the two roles (former.h
 * and holder.h), and reports the result to the engine.
 */
#pragma once

#include "preserve/preserve_vip.h"

/* Handles a validated command from the engine. The first one for a VIP allocates its state. */
void preserve_on_order(struct process *process, const struct ipc_preserve_order *order);
void preserve_on_parcel(struct process *process, const struct ipc_preserve_parcel *parcel);
void preserve_read_probes(struct preserve_vip *state);

/* Does the work that is due for all VIPs, and reports changes to the engine. */
void preserve_step_all(struct process *process);

/* Ends whatever a new configuration invalidates. Call it before replacing `process->conf`. */
void preserve_reconfigure(struct process *process, const struct conf *next);

/* Removes everything that need not outlive the daemon. */
void preserve_end_all(struct process *process);

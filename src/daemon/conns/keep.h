// SPDX-License-Identifier: MIT
/*
 * keep: one VIP in the connections process: hands each event to the role that it concerns.
 */
#ifndef CONNECTIONS_KEEP_H
#define CONNECTIONS_KEEP_H

#include "state.h"

/* Takes a valid order; the first one for a VIP allocates its state. */
void keep_order(struct process *process, const struct ipc_keep_order *order);
void keep_parcel(struct process *process, const struct ipc_keep_parcel *parcel);
void keep_read_probes(struct keep *keep);

/* Does what is due for all VIPs, and reports what has changed. */
void keep_step_all(struct process *process);

/* Ends what a new configuration invalidates. To be called before it replaces `process->conf`. */
void keep_reconfigure(struct process *process, const struct conf *next);

/* Removes all that need not outlive the daemon. */
void keep_end_all(struct process *process);

#endif

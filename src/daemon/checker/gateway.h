// SPDX-License-Identifier: MIT
#ifndef CHECKER_GATEWAY_H
#define CHECKER_GATEWAY_H

#include "task.h"

/* An answer of the gateway process: ends the task that waits for it. */
void gateway_answer(struct task *task, const struct ipc_neighbour *answer);

#endif

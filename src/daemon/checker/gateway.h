// SPDX-License-Identifier: MIT
#ifndef CHECKER_GATEWAY_H
#define CHECKER_GATEWAY_H

#include "task.h"

/* Completes the task if it is waiting for this reply from the gateway process. */
void gateway_answer(struct task *task, const struct ipc_neighbour *answer);

#endif

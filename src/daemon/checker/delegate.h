// SPDX-License-Identifier: MIT
/*
 * delegate: has `vipgossip scripts` run a program as another user (script/script.h). A child of the
 * checker stands in for the program: it ends as the program does, and killing it kills the program.
 */
#ifndef CHECKER_DELEGATE_H
#define CHECKER_DELEGATE_H

#include "spawn.h"

#include "script/script.h"

/* What to add to a failure of a program that should have had another user. */
#define DELEGATE_HINT " (ran without privileges: vipgossip-scripts.socket is not enabled)"

/* Returns true if the administrator has enabled the service. */
bool delegate_is_enabled(void);

/*
 * Makes `plan` run the request: through the service if it names a user and the service is enabled,
 * else directly. `request` must live until spawn_start() returns.
 */
void delegate_plan(const struct script_request *request, struct spawn_plan *plan);

#endif

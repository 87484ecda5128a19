// SPDX-License-Identifier: MIT
/* delegate: has the service vipgossip-scripts run a program as another user. */
#pragma once

#include "base/spawn.h"
#include "script/script.h"

/* Appended to the failure of a program that should have run as another user. */
#define DELEGATE_HINT " (ran without privileges: vipgossip-scripts.socket is not enabled)"
/* Says where the errors of a delegated program are. */
#define DELEGATE_SEE_LOG "see 'journalctl -u vipgossip-scripts'"

/* Returns true if the administrator has enabled vipgossip-scripts.socket. */
bool delegate_is_enabled(void);

/* Makes `plan` run the request, through vipgossip-scripts if it names a user and that service is
 * enabled, and directly otherwise. `request` must stay valid until spawn_start() returns. */
void delegate_prepare(const struct script_request *request, struct spawn_plan *plan);

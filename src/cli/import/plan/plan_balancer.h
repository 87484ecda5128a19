// SPDX-License-Identifier: MIT
/* plan_balancer: what a real_server tests, and what runs when that test fails. */
#pragma once

#include "keepalived/tree.h"

constexpr unsigned BALANCER_SCRIPTS = 3;

/* Finds the statements of the scripts that may stop keepalived for a dead real_server. Each may be
 * nullptr. */
void balancer_find_scripts(const struct statement *server,
                           const struct statement *ret[static BALANCER_SCRIPTS]);

/* Returns a line for vipgossip.conf that tests the server's TCP port, or nullptr if it has none. */
const char *balancer_suggest_check(struct arena *arena, const struct statement *server);

// SPDX-License-Identifier: MIT
/*
 * Checks the groups of the daemon's user.
 *
 * `vipgossipd --groups` adds the user to the groups of the checks' sockets, and nothing removes it
 * when such a check is dropped. The check "groups" finds those leftovers.
 */
#pragma once

#include "findings/line.h"

void doctor_groups(const struct doctor *doctor, struct doctor_line *line);

// SPDX-License-Identifier: MIT
/*
 * Checks the other nodes: which are members, whose heartbeats the daemon receives, and whose port a
 * probe reaches.
 */
#pragma once

#include "findings/line.h"

void doctor_members(const struct doctor *doctor, struct doctor_line *line);
void doctor_peers(const struct doctor *doctor, struct doctor_line *line);
void doctor_reachable(const struct doctor *doctor, struct doctor_line *line);

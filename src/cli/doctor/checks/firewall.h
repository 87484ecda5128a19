// SPDX-License-Identifier: MIT
/*
 * Checks whether this host's firewall drops heartbeats. The result is "ok" only if every rule could
 * be read, and each node's heartbeats certainly pass.
 */
#pragma once

#include "findings/line.h"

void doctor_firewall(const struct doctor *doctor, struct doctor_line *line);

// SPDX-License-Identifier: MIT
/* Checks the daemon's capabilities and resource limits. */
#pragma once

#include "findings/line.h"

void doctor_capabilities(const struct doctor *doctor, struct doctor_line *line);
void doctor_limits(const struct doctor *doctor, struct doctor_line *line);

// SPDX-License-Identifier: MIT
/* Reports the checks, the notify scripts and the hook that would not run as configured. */
#pragma once

#include "findings/line.h"

/* Reports each program that this node needs, but that would not run as configured. Returns true if
 * the line had no warning, and all of them can at least start. */
bool doctor_say_commands(const struct doctor *doctor, struct doctor_line *line);

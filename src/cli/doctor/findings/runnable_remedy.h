// SPDX-License-Identifier: MIT
/* runnable_remedy: the fixes for a program that would not run as asked. */
#pragma once

#include "facts/runnable.h"
#include "findings/line.h"

/* Sets the remedy of the line's last finding, which reports the obstacle in `verdict`. */
void runnable_remedy_add(const struct doctor *doctor, const struct runnable *verdict,
                         struct doctor_line *line);

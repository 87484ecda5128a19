// SPDX-License-Identifier: MIT
/* Lists the problems of the daemon's status under the checks. Only status/problems.h interprets
 * that status; a check adds what it finds on this host. */
#pragma once

#include "findings/line.h"

/* Adds the problems of the daemon's status that belong to the check of that name. */
void doctor_say_problems(const struct doctor *doctor, const char *check, struct doctor_line *line);
enum doctor_result doctor_result_of(enum status status);

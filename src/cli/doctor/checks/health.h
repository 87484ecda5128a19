// SPDX-License-Identifier: MIT
/* Explains failed health checks, and finds those that connect to their own VIP. */
#pragma once

#include "findings/line.h"

void doctor_checks(const struct doctor *doctor, struct doctor_line *line);
void doctor_targets(const struct doctor *doctor, struct doctor_line *line);

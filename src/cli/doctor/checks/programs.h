// SPDX-License-Identifier: MIT
/* Checks the programs, sockets and files that health checks and scripts need. */
#pragma once

#include "findings/line.h"

void doctor_programs(const struct doctor *doctor, struct doctor_line *line);

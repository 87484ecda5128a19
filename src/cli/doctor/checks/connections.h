// SPDX-License-Identifier: MIT
/* Checks whether this host can preserve TCP connections across a switchover. */
#pragma once

#include "findings/line.h"

void doctor_connections(const struct doctor *doctor, struct doctor_line *line);

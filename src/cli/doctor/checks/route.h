// SPDX-License-Identifier: MIT
/* Checks the routes that the VIPs and their clients need. */
#pragma once

#include "findings/line.h"

void doctor_route(const struct doctor *doctor, struct doctor_line *line);

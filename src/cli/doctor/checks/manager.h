// SPDX-License-Identifier: MIT
/* Finds network managers that may remove a VIP. */
#pragma once

#include "findings/line.h"

void doctor_manager(const struct doctor *doctor, struct doctor_line *line);

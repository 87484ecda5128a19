// SPDX-License-Identifier: MIT
/*
 * Checks the systemd units that are started and stopped with a VIP. The daemon may start them only
 * if a polkit rule allows it.
 */
#pragma once

#include "findings/line.h"

void doctor_units(const struct doctor *doctor, struct doctor_line *line);

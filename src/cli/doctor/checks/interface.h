// SPDX-License-Identifier: MIT
/* Checks the state of the VIPs' interfaces, and the MTU of the heartbeats' interfaces. */
#pragma once

#include "findings/line.h"

void doctor_interface(const struct doctor *doctor, struct doctor_line *line);
void doctor_mtu(const struct doctor *doctor, struct doctor_line *line);

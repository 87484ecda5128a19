// SPDX-License-Identifier: MIT
/* Reports the servers on this host that need a setting to work with a VIP. */
#pragma once

#include "findings/line.h"

void doctor_servers(const struct doctor *doctor, struct doctor_line *line);

// SPDX-License-Identifier: MIT
/* Checks whether this host runs in a cloud that filters VIPs. DMI names the vendor. */
#pragma once

#include "findings/line.h"

void doctor_cloud(const struct doctor *doctor, struct doctor_line *line);

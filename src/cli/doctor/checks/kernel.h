// SPDX-License-Identifier: MIT
/* Checks the kernel's features, and its tables for connection tracking and IPVS. */
#pragma once

#include "findings/line.h"

void doctor_kernel(const struct doctor *doctor, struct doctor_line *line);
void doctor_conntrack(const struct doctor *doctor, struct doctor_line *line);
void doctor_ip_vs(const struct doctor *doctor, struct doctor_line *line);
void doctor_clock(const struct doctor *doctor, struct doctor_line *line);

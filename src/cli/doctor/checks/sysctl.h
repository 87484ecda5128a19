// SPDX-License-Identifier: MIT
/* Checks the sysctls that VIP how-to guides often change, and their effect on a /32 address. */
#pragma once

#include "findings/line.h"

void doctor_arp_ignore(const struct doctor *doctor, struct doctor_line *line);
void doctor_arp_announce(const struct doctor *doctor, struct doctor_line *line);
void doctor_rp_filter(const struct doctor *doctor, struct doctor_line *line);
void doctor_nonlocal_bind(const struct doctor *doctor, struct doctor_line *line);
void doctor_promote_secondaries(const struct doctor *doctor, struct doctor_line *line);
void doctor_ipv6(const struct doctor *doctor, struct doctor_line *line);

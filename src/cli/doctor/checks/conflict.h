// SPDX-License-Identifier: MIT
/*
 * Checks for other users of the VIPs: programs on this host, hosts that reply to ARP, and VRRP
 * routers. A host with proxy ARP is recognized by its replies for addresses that nobody has.
 */
#pragma once

#include "findings/line.h"

void doctor_address(const struct doctor *doctor, struct doctor_line *line);
void doctor_other_daemons(const struct doctor *doctor, struct doctor_line *line);
void doctor_duplicate(const struct doctor *doctor, struct doctor_line *line);
void doctor_vrrp(const struct doctor *doctor, struct doctor_line *line);

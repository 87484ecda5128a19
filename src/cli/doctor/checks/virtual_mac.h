// SPDX-License-Identifier: MIT
/* Checks whether virtual MAC addresses can work with this kernel, interface and hypervisor. */
#pragma once

#include "findings/line.h"

void doctor_mac(const struct doctor *doctor, struct doctor_line *line);

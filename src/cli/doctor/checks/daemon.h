// SPDX-License-Identifier: MIT
/* Checks the running daemon, its unit, and whether it runs the current configuration. */
#pragma once

#include "findings/line.h"

void doctor_service(const struct doctor *doctor, struct doctor_line *line);
void doctor_daemon(const struct doctor *doctor, struct doctor_line *line);
void doctor_agreement(const struct doctor *doctor, struct doctor_line *line);

// SPDX-License-Identifier: MIT
/* Checks the configuration, the keys, state_dir, and which node this host is. */
#pragma once

#include "findings/line.h"

void doctor_configuration(const struct doctor *doctor, struct doctor_line *line);
void doctor_key(const struct doctor *doctor, struct doctor_line *line);
void doctor_node(const struct doctor *doctor, struct doctor_line *line);
void doctor_state_dir(const struct doctor *doctor, struct doctor_line *line);

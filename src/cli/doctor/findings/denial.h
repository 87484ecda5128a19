// SPDX-License-Identifier: MIT
/* Explains why the daemon cannot use a file or a socket. */
#pragma once

#include "facts/access.h"
#include "findings/line.h"

/* Returns a clause, such as "/srv is not accessible to user vipgossip". */
struct advice_text doctor_describe_barrier(const struct doctor_barrier *barrier);
/* Reports that the socket at `path` refuses the daemon, and how to grant access. */
void doctor_say_denied(const struct doctor *doctor, const char *subject, const char *path,
                       struct doctor_line *line);

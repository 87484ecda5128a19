// SPDX-License-Identifier: MIT
/* perfdata: the performance data of `status --perfdata`, for Nagios and its successors. */
#pragma once

#include "status/snapshot.h"

#include <stdio.h>

/* Prints Nagios performance data as one line that begins with '|'. Unknown values are omitted. */
void perfdata_print(const struct snapshot *facts, FILE *out);

/* Prints the text that precedes the performance data, replacing each "|" with U+00A6 (broken bar),
 * because monitoring systems treat everything after the first "|" as data. */
void perfdata_print_text(const char *text, FILE *out);

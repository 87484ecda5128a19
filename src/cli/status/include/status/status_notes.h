// SPDX-License-Identifier: MIT
/* status_notes: things that an operator should know, but need not fix at once. */
#pragma once

#include "status/snapshot.h"

#include <stdio.h>

/* Prints the "Note: ..." lines that come between the problems and the tables. */
void status_print_notes(const struct snapshot *facts, FILE *out);
/* Adds those of the notes that are about VIPs to a status, as `vip_notes`. */
void status_write_notes(const struct snapshot *facts, json_t *json);

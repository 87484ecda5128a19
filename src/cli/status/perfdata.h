// SPDX-License-Identifier: MIT
/*
 * perfdata: numbers for the graphs of Icinga and Nagios, in the form that their plugins use.
 */
#ifndef PERFDATA_H
#define PERFDATA_H

#include "status/snapshot.h"

#include <stdio.h>

/* One line that begins with '|'. Such a line may stand behind the text of a plugin. What is not
 * known is left out. */
void perfdata_print(const struct snapshot *facts, FILE *out);

/* Prints the text that precedes it, with a broken bar for each "|": monitoring systems take all
 * that follows the first "|" for performance data. */
void perfdata_print_text(const char *text, FILE *out);

#endif

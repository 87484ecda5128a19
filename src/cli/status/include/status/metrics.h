// SPDX-License-Identifier: MIT
/*
 * metrics: facts as text for a collector of numbers (docs/STATUS.md).
 */
#ifndef STATUS_METRICS_H
#define STATUS_METRICS_H

#include "status/snapshot.h"

#include <jansson.h>
#include <stdio.h>

enum metrics_format {
    METRICS_OPENMETRICS, /* 1.0.0; ends in # EOF */
    METRICS_PROMETHEUS,  /* the older text format, 0.0.4: node_exporter's textfile collector */
};

/* Of "openmetrics" or "prometheus"; -1: it is neither. */
int metrics_format_parse(const char *text);

/* Prints every family with its type and help, and a sample for what is known. */
void metrics_print(const json_t *json, enum metrics_format format, FILE *out);

/* One line that begins with '|'. Such a line may stand behind the text of a plugin. What is not
 * known is left out. */
void perfdata_print(const struct snapshot *facts, FILE *out);

/* Prints the text that precedes it, with a broken bar for each "|": monitoring systems take all
 * that follows the first "|" for performance data. */
void perfdata_print_text(const char *text, FILE *out);

#endif

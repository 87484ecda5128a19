// SPDX-License-Identifier: MIT
/* metrics: the status as numbers for monitoring systems (docs/reference/STATUS.md). */
#pragma once

#include "shared/invocation.h"

#include <jansson.h>
#include <stdio.h>

enum metrics_format {
    METRICS_OPENMETRICS, /* OpenMetrics 1.0.0; ends with "# EOF" */
    METRICS_PROMETHEUS,  /* text format 0.0.4, for node_exporter's textfile collector */
};

/* Prints every metric family with its TYPE and HELP lines, and a sample for each known value. */
void metrics_print(const json_t *json, enum metrics_format format, FILE *out);

/* Runs `vipgossip metrics`, and returns its exit code. */
int metrics_command(const struct invocation *invocation);

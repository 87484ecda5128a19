// SPDX-License-Identifier: MIT
/*
 * configuration: the text of a configuration as others may see it: without comments, and with
 * SECRET_SHOWN for everything that is not known to be harmless.
 */
#ifndef REPORT_CONFIGURATION_H
#define REPORT_CONFIGURATION_H

#include <jansson.h>
#include <stdio.h>

/* Prints `text`, valid or not, and adds what it hides to `secrets`. */
void configuration_print(const char *text, json_t *secrets, FILE *out);

/* `text` with the errors about lines of the file `path` cut down to their places. They quote pieces
 * of a line, perhaps of an earlier file, which no list of secrets has. A new string, or NULL
 * without memory. */
char *configuration_hide_errors(const char *text, const char *path);

#endif

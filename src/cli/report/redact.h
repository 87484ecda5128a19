// SPDX-License-Identifier: MIT
/*
 * Keeps secrets out of a report. Each value hidden in the configuration is added to a list,
 * `secrets`, and hidden elsewhere too: the output of a check may repeat a password argument.
 */
#pragma once

#include "text/secret.h"

#include <jansson.h>
#include <stdio.h>

/* Prints a configuration, valid or not, without comments. Whatever is not known to be harmless is
 * replaced by SECRET_HIDDEN and added to `secrets`. */
void redact_configuration(const char *text, json_t *secrets, FILE *out);

/* Replaces the text of each error about a line of the file `path`, keeping its location. Such an
 * error may quote a fragment or an earlier version of the line, which is not in `secrets`. Returns
 * a new string, or nullptr. */
char *redact_errors(const char *text, const char *path);

/* Adds the values of the environment variables whose names suggest a secret. */
void redact_add_environment(json_t *secrets);
/* Hides the secrets, and whatever looks like a key or token. Returns a new string, or nullptr. */
char *redact_secrets(const json_t *secrets, const char *text);

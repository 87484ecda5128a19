// SPDX-License-Identifier: MIT
/*
 * secrets: texts that must not be in a report, wherever they come from: the answer of a check may
 * repeat the password that it was called with.
 */
#ifndef REPORT_SECRETS_H
#define REPORT_SECRETS_H

#include "text/secret.h"

#include <jansson.h>
#include <stddef.h>

/* Adds `text` to the list, unless it is too short to be a secret, or an address. */
void secrets_add(json_t *secrets, const char *text, size_t length);
/* Those of the environment of this process. */
void secrets_add_environment(json_t *secrets);
/* Puts SECRET_SHOWN in the place of each of them, and of whatever looks like a key or token. A new
 * string, or NULL without memory. */
char *secrets_hide(const json_t *secrets, const char *text);

#endif

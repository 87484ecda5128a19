// SPDX-License-Identifier: MIT
/* Warnings about a valid configuration. */
#pragma once

#include "conf/model.h"

/* Reports what `-t` could not verify, and settings that are valid but unwise. Calls `note` once per
 * message, without a trailing newline. */
void conf_notes(const struct conf *conf, void (*note)(void *arg, const char *text), void *arg);

/* Calls `note` with the warning for each URL in the configuration that has one. */
void conf_notes_urls(const struct conf *conf, void (*note)(void *arg, const char *text), void *arg);

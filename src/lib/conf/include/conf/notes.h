// SPDX-License-Identifier: MIT
/* Warnings about a valid configuration. */
#pragma once

#include "conf/model.h"

/* Reports what `-t` could not verify, and settings that are valid but unwise. Calls `note` once per
 * message, without a trailing newline. */
void conf_notes(const struct conf *conf, void (*note)(void *arg, const char *text), void *arg);

#define CONF_NO_RETRY_REMEDY                                                                    \
    "remove 'fail_open = false' from the configuration of every node, which lets an unhealthy " \
    "or drained node hold a VIP when no other can"

/* Calls `note` for each holder_only check whose failure only an operator can end, because fail_open
 * is off. The text does not include CONF_NO_RETRY_REMEDY. */
void conf_notes_no_retry(const struct conf *conf, void (*note)(void *arg, const char *text),
                         void *arg);

/* Calls `note` with the warnings about URLs and fail_open, which the daemon also logs. */
void conf_notes_logged(const struct conf *conf, void (*note)(void *arg, const char *text),
                       void *arg);

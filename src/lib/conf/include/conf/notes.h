// SPDX-License-Identifier: MIT
/* Warnings about a valid configuration. */
#pragma once

#include "conf/model.h"

/* Receives one message, without a trailing newline. */
typedef void conf_noter(void *arg, const char *text);

/* Reports what `-t` could not verify, and settings that are valid but unwise. */
void conf_notes(const struct conf *conf, conf_noter *note, void *arg);

#define CONF_NO_RETRY_REMEDY                                                                    \
    "remove 'fail_open = false' from the configuration of every node, which lets an unhealthy " \
    "or drained node hold a VIP when no other can"

/* Calls `note` for each holder_only check whose failure only an operator can end, because fail_open
 * is off. The text does not include CONF_NO_RETRY_REMEDY. */
void conf_notes_no_retry(const struct conf *conf, conf_noter *note, void *arg);

/* Calls `note` with the warnings about URLs and fail_open, which the daemon also logs. */
void conf_notes_logged(const struct conf *conf, conf_noter *note, void *arg);

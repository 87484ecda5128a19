// SPDX-License-Identifier: MIT
/* The message with which a configuration is refused. */
#pragma once

#include "conf/model.h"

/* In a message for conf_fail(), separates the fault from its fix. It is shown as "; ". */
#define CONF_ADVICE "\x1e "

/* An error message: "FILE:LINE: what is wrong and what is allowed". */
struct conf_error {
    char text[512];
    uint16_t advice_at; /* where conf_fail() found CONF_ADVICE; 0: nowhere */
};

/* Replaces the message, and returns -1. */
[[gnu::format(printf, 2, 3)]]
int conf_error_set(struct conf_error *error, const char *format, ...);

// SPDX-License-Identifier: MIT
/* reply: how a request ended. */
#pragma once

#include "ipc/webhook.h"

#define REPLY_BODY_MAX 1024

struct reply {
    long status;            /* 0: no HTTP reply */
    bool was_reached;       /* the receiver's host responded, if only by refusing to connect */
    uint64_t retry_after_s; /* 0: not given */
    char outcome[IPC_OUTCOME_TEXT_MAX]; /* such as "HTTP 404"; safe for the log */
    const char *remedy;                 /* a constant, or nullptr */
    char body[REPLY_BODY_MAX];          /* its start, as received */
};

bool reply_is_success(const struct reply *reply);

/* Returns true if the receiver refuses this message, but might accept the next. */
bool reply_is_rejection(const struct reply *reply);

/* Writes the outcome, remedy and body as one printable line. Hides the words of `url` and `proxy`,
 * which many servers repeat. */
void reply_describe(const struct reply *reply, const char *url, const char *proxy,
                    char ret[static IPC_REPLY_MAX]);

/* Returns true for the receipt with which ntfy confirms a message. */
bool reply_is_from_ntfy(const struct reply *reply);

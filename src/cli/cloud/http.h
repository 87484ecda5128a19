// SPDX-License-Identifier: MIT
/*
 * http: one blocking request, bounded by the call's deadline. It uses no proxy and follows no
 * redirect, so that credentials go to the configured host only.
 */
#pragma once

#include "cloud.h"

#include "common/clock.h"

#include <stddef.h>

#define HTTP_HEADERS_MAX 2

struct http_header {
    const char *name; /* includes the colon, and any prefix of the value */
    const char *value;
};

struct http_request {
    const char *method; /* nullptr: GET, or POST if there is a body */
    const char *url;
    const char *body;
    struct http_header headers[HTTP_HEADERS_MAX]; /* headers without a value are omitted */
    bool sign_for_ec2;
};

struct http_reply {
    long status;
    char *body; /* ends with a NUL; the caller frees it, also after a failure */
    size_t length;
    int64_t retry_after_s; /* Retry-After; each of these three is 0 if absent */
    int64_t reset_s;       /* RateLimit-Reset, in seconds since 1970 */
    int64_t date_s;
};

/* Sends the request. Returns OUTCOME_DONE if there is a reply, whatever its status. */
enum outcome http_send(struct call *call, const struct http_request *request,
                       struct http_reply *ret);

/* Fetches text from the metadata service, without trailing white space. Requires status 200. */
enum outcome http_read_text(struct call *call, const struct http_request *request, char *ret,
                            size_t size);

/* Records an error reply, and returns OUTCOME_RETRY if a retry may help. */
enum outcome http_reject(struct call *call, long status, const char *code, const char *message);

/* Suspends requests for that many seconds, at least one. */
void http_throttle(struct call *call, int64_t seconds);

/* Sets call->error and returns `outcome`. A message that contains a secret is suppressed. */
[[gnu::format(printf, 3, 4)]]
enum outcome http_fail(struct call *call, enum outcome outcome, const char *format, ...);

/* Returns true if `text` is safe in a header or URL: non-empty printable ASCII without blanks. */
bool http_is_word(const char *text);

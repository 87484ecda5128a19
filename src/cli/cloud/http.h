// SPDX-License-Identifier: MIT
/*
 * http: one blocking request, bounded by the call's deadline. It uses no proxy and follows no
 * redirect, so that credentials go to the configured host only.
 */
#ifndef CLOUD_HTTP_H
#define CLOUD_HTTP_H

#include "cloud.h"

#include <stddef.h>

#define HTTP_HEADERS_MAX 2

struct http_header {
    const char *name; /* with the colon, and whatever else precedes the value */
    const char *value;
};

struct http_request {
    const char *method; /* NULL: GET, or POST if there is a body */
    const char *url;
    const char *body;
    struct http_header headers[HTTP_HEADERS_MAX]; /* one without a value is left out */
    bool sign_for_ec2;
};

struct http_reply {
    long status;
    char *body; /* ends with a NUL; the caller frees it, also after a failure */
    size_t length;
    int64_t retry_after_s; /* these three are headers; 0: not sent */
    int64_t reset_s;       /* RateLimit-Reset, in seconds since 1970 */
    int64_t date_s;
};

/* Monotonic time. */
int64_t http_now_ms(void);

/* Returns OUTCOME_DONE for a reply of any status. */
enum outcome http_send(struct call *call, const struct http_request *request,
                       struct http_reply *ret);

/* Reads the text of a metadata service's reply of status 200, without trailing white space. */
enum outcome http_read_text(struct call *call, const struct http_request *request, char *ret,
                            size_t size);

/* Describes a reply that is no success, and returns whether another try may help. */
enum outcome http_reject(struct call *call, long status, const char *code, const char *message);

/* Sends nothing for so long, or for a second if that is longer. */
void http_throttle(struct call *call, int64_t seconds);

/* Sets call->error and returns `outcome`. A text that contains a secret is not kept. */
enum outcome http_fail(struct call *call, enum outcome outcome, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* Is this text usable in a header or an URL: not empty, and printable ASCII without blanks? */
bool http_is_word(const char *text);

#endif

// SPDX-License-Identifier: MIT
/* post: one HTTP request at a time, without blocking. It follows no redirect. */
#pragma once

#include "webhook/payload.h"
#include "webhook/reply.h"

#include <curl/curl.h>

struct post {
    CURLM *multi;
    CURL *easy; /* the request in progress, or nullptr */
    struct curl_slist *headers;
    bool has_proxy;
    char error[CURL_ERROR_SIZE]; /* may quote a URL */
    struct reply reply;
    size_t body_length;
};

/* These two return false if out of memory. `proxy` is "" for a direct connection. */
bool post_open(struct post *post);
bool post_start(struct post *post, const char *url, const char *proxy,
                const struct payload *payload);

void post_close(struct post *post);
/* Returns true if a request is under way, and may have reached the receiver. */
bool post_has_connected(const struct post *post);
/* Abandons the request, if there is one. */
void post_cancel(struct post *post);

/* Waits for the request's sockets, or for input on `fds`, of which negative ones are ignored. */
void post_wait(struct post *post, const int fds[static 2], int timeout_ms);
/* Advances the request. Returns its reply once it has ended, and otherwise nullptr. */
const struct reply *post_step(struct post *post);

// SPDX-License-Identifier: MIT
/*
 * fetch: one HTTP request and its answer, over TCP, TLS or a Unix socket. No proxy, no redirect, no
 * connection is kept, so each request starts from nothing. The answer's body is kept up to a bound,
 * or passed on line by line.
 */
#ifndef CHECKER_FETCH_H
#define CHECKER_FETCH_H

#include "conf/conf.h"

#include <stdbool.h>
#include <stddef.h>
#include <uv.h>

#define FETCH_BODY_MAX (1024 * 1024)

struct fetcher;
struct fetch;

struct fetch_reply {
    const char *error; /* NULL: there is an answer */
    int os_error;      /* errno of the connection that could not be made, 0: none */
    bool is_tls_error; /* a certificate or key cannot be used, or the server's is not trusted */
    long status;
    const char *body; /* ends with a NUL that is not counted */
    size_t length;
    bool cut;            /* the body is longer than that */
    struct fetch *fetch; /* for fetch_header() */
};

/* How it went. The answer is gone when it returns. */
typedef void fetch_done(void *arg, const struct fetch_reply *reply);

/* One line of a body, without its end. Must neither start nor stop a request. */
typedef void fetch_line(void *arg, const char *line, size_t length);

/* Paths; NULL: not given. */
struct fetch_tls {
    const char *ca_file; /* trusted in place of the system's certificates */
    const char *cert_file;
    const char *key_file;
    bool insecure;
};

struct fetch_plan {
    const char *url;
    const char *socket;               /* path of a Unix socket instead of host and port, or NULL */
    const struct conf *conf;          /* where `headers` are */
    const struct conf_words *headers; /* to be sent, or NULL */
    struct fetch_tls tls;
    size_t body_max;  /* bytes of the body that are kept; 0: none */
    fetch_line *line; /* gets the body instead, line by line; or NULL */
    fetch_done *done; /* called once, from the loop */
    void *arg;
};

/* One for all questions of a loop. NULL without memory. */
struct fetcher *fetcher_new(uv_loop_t *loop);
/* When no question is under way. It must live on until the loop has run once more. */
void fetcher_close(struct fetcher *fetcher);
void fetcher_free(struct fetcher *fetcher);

/* Asks. NULL without memory. */
struct fetch *fetch_start(struct fetcher *fetcher, const struct fetch_plan *plan);
/* Gives up; `done` is not called any more. */
void fetch_stop(struct fetch *fetch);
/* A header of the answer, or NULL; within `done` only. */
const char *fetch_header(const struct fetch *fetch, const char *name);

#endif

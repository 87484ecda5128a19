// SPDX-License-Identifier: MIT
/*
 * An asynchronous HTTP client over TCP, TLS or a Unix socket. It uses no proxy, follows no redirect
 * and reuses no connection. The body is either buffered up to a limit or passed on line by line.
 */
#pragma once

#include "ipc/checker.h"

#include "conf/conf.h"

#include <stddef.h>
#include <uv.h>

#define FETCH_BODY_MAX (1024 * 1024)

struct fetcher;
struct fetch;

struct fetch_reply {
    const char *error; /* nullptr if a reply was received */
    int os_error;      /* errno of a failed connect, or 0 */
    bool is_tls_error; /* a certificate or key is unusable, or the server is not trusted */
    long status;
    const char *body; /* terminated by a NUL that `length` does not count */
    size_t length;
    bool is_truncated;   /* the body exceeded the limit */
    struct fetch *fetch; /* for fetch_header() */
};

/* Called when a request has ended. `reply` is valid only during the call. */
typedef void fetch_done(void *arg, const struct fetch_reply *reply);

/* Called for each line of the body, without its newline. Must not start or stop a request. */
typedef void fetch_line(void *arg, const char *line, size_t length);

/* Paths that are not configured are nullptr. */
struct fetch_tls {
    const char *ca_file; /* trusted in place of the system's certificates */
    const char *cert_file;
    const char *key_file;
    unsigned ca_unchanged_s; /* the longest time for which to cache the CA certificates */
    bool insecure;
};

struct fetch_plan {
    const char *url;
    const char *socket;               /* Unix socket to connect to, or nullptr */
    const struct conf *conf;          /* holds the text of `headers` */
    const struct conf_words *headers; /* extra request headers, or nullptr */
    struct fetch_tls tls;
    size_t body_max;  /* bytes of the body to buffer; 0 discards it */
    fetch_line *line; /* if set, receives the body line by line */
    fetch_done *done; /* called once, from the event loop */
    void *arg;
};

/* Creates the context for all requests on a loop. Returns nullptr if out of memory. */
struct fetcher *fetcher_new(uv_loop_t *loop);
/* Stop all requests first, and run the loop once more before fetcher_free(). */
void fetcher_close(struct fetcher *fetcher);
void fetcher_free(struct fetcher *fetcher);

/* Starts a request. Returns nullptr if out of memory. */
struct fetch *fetch_start(struct fetcher *fetcher, const struct fetch_plan *plan);
/* Cancels a request without calling `done`. Accepts nullptr. */
void fetch_stop(struct fetch *fetch);
/* Returns the value of a reply header, or nullptr. May be called only from `done`. */
const char *fetch_header(const struct fetch *fetch, const char *name);

/* The message for EACCES on a Unix socket. `vipgossip doctor` looks for this text. */
#define FETCH_DENIED IPC_DETAIL_DENIED "%s: run 'vipgossip doctor'"

// SPDX-License-Identifier: MIT
/* A client for the Docker engine's API, shared by the checks and the pools. */
#pragma once

#include "base/fetch.h"

#include <jansson.h>

/* The message for a /_ping that timed out. The argument is the timeout in milliseconds. */
#define DOCKER_HANGS_TEXT "the Docker engine hangs: no reply within %" PRIu64 " ms"

/* The message for an unexpected reply: the path, the status and docker_explain_status(). */
#define DOCKER_STATUS_TEXT "Docker replied to %s with HTTP status %ld%s"

struct docker {
    struct fetcher *fetcher;
    const char *endpoint; /* path of a socket, or "tcp://HOST:PORT" */
    char version[8];      /* API version, such as "1.41"; empty if unknown */
    bool is_podman;
};

struct docker_text {
    char text[1024];
};

/* Like fetch_start(), but derives the plan's URL and socket from `path`. */
struct fetch *docker_get(const struct docker *docker, const char *path, struct fetch_plan plan);

/* Returns why /_ping has failed. If it has not, returns "" and notes the engine's kind and API
 * version for all later requests. */
struct docker_text docker_read_ping(struct docker *docker, const struct fetch_reply *reply);

/* Explains why the request for `path` got no reply, or one with a status other than 200. */
struct docker_text docker_explain_failure(const struct docker *docker,
                                          const struct fetch_reply *reply, const char *path);

/* Returns a hint to append to a message about this HTTP status, or "". */
const char *docker_explain_status(long status);

/* Parses a reply or an event. Returns nullptr if it is not JSON. A NUL in a string becomes U+FFFD,
 * and an integer that may exceed 63 bits becomes a real number. */
json_t *docker_parse(const char *text, size_t length);

/* Returns true if the socket is a mount of a file that the host has deleted since. */
bool docker_socket_is_deleted(const struct docker *docker);

/* Returns the string under `key`, or "" if there is none. */
const char *docker_string(const json_t *object, const char *key);
bool docker_string_is(const json_t *object, const char *key, const char *text);
/* Returns true for an ID or a name that fits into `size` bytes, and is safe in a URL. */
bool docker_is_word(const char *text, size_t size);

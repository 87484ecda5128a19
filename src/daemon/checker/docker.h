// SPDX-License-Identifier: MIT
/* docker: what the checks that talk to a Docker engine have in common. */
#ifndef CHECKER_DOCKER_H
#define CHECKER_DOCKER_H

#include "fetch.h"
#include "ipc/checker.h"

#define DOCKER_VERSION_SIZE 8

/* For task_expect(), with the timeout in milliseconds. */
#define DOCKER_HANGS "the Docker engine hangs: no reply within %" PRIu64 " ms"

struct docker_text {
    char text[1024];
};

/* Explains a request that got no answer. `engine` is a socket's path, or "tcp://HOST:PORT". */
struct docker_text docker_explain(const struct fetch_answer *answer, const char *engine);

/* Returns what to add to a message about this HTTP status; it may be empty. */
const char *docker_explain_status(long status);

/* Returns the path of the engine's socket; NULL if it is reached by TCP. */
const char *docker_socket(const char *engine);

/* Copies the API version, such as "1.41", from the answer to /_ping; empty if it has none. */
void docker_note_version(const struct fetch_answer *answer, char ret[static DOCKER_VERSION_SIZE]);

/* Returns the URL of `path`. Only /_ping may go without a version: elsewhere that is deprecated. */
struct docker_text docker_url(const char *engine, const char *version, const char *path);

#endif

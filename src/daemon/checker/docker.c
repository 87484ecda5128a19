// SPDX-License-Identifier: MIT
#include "docker.h"

#include "task.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

static const char *sentence_of(const struct fetch_answer *answer)
{
    switch (answer->os_error) {
    case ENOENT:
        return "the Docker socket does not exist: is Docker installed and running?";
    case ECONNREFUSED:
        return "the Docker engine is down: connection refused";
    case EAGAIN: /* the queue of a listener that accepts nothing is full */
        return "the Docker engine hangs: it no longer accepts connections";
    default:
        return answer->error;
    }
}

struct docker_text docker_explain(const struct fetch_answer *answer, const char *socket)
{
    struct docker_text ret;

    if (answer->os_error == EACCES)
        (void)snprintf(ret.text, sizeof(ret.text), TASK_DENIED, socket);
    else
        (void)snprintf(ret.text, sizeof(ret.text), "%s", sentence_of(answer));
    return ret;
}

void docker_note_version(const struct fetch_answer *answer, char ret[static DOCKER_VERSION_SIZE])
{
    const char *version = fetch_header(answer->fetch, "Api-Version");
    const size_t length = version != NULL ? strspn(version, "0123456789.") : 0;
    const bool is_valid = length > 0 && length < DOCKER_VERSION_SIZE && version[length] == '\0';

    (void)snprintf(ret, DOCKER_VERSION_SIZE, "%s", is_valid ? version : "");
}

struct docker_text docker_url(const char *version, const char *path)
{
    struct docker_text ret;

    (void)snprintf(ret.text, sizeof(ret.text), "http://docker%s%s%s",
                   version[0] != '\0' ? "/v" : "", version, path);
    return ret;
}

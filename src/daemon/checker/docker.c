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

const char *docker_socket(const char *engine)
{
    return strncmp(engine, CONF_DOCKER_TCP, strlen(CONF_DOCKER_TCP)) != 0 ? engine : NULL;
}

const char *docker_explain_status(long status)
{
    return status == 403 ? ": allow it in the socket proxy" : "";
}

struct docker_text docker_explain(const struct fetch_answer *answer, const char *engine)
{
    struct docker_text ret;

    if (docker_socket(engine) == NULL)
        (void)snprintf(ret.text, sizeof(ret.text), "cannot reach Docker at %s: %s", engine,
                       answer->os_error != 0 ? strerror(answer->os_error) : answer->error);
    else if (answer->os_error == EACCES)
        (void)snprintf(ret.text, sizeof(ret.text), TASK_DENIED, engine);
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

struct docker_text docker_url(const char *engine, const char *version, const char *path)
{
    const char *host = docker_socket(engine) != NULL ? "docker" : engine + strlen(CONF_DOCKER_TCP);
    struct docker_text ret;

    (void)snprintf(ret.text, sizeof(ret.text), "http://%s%s%s%s", host,
                   version[0] != '\0' ? "/v" : "", version, path);
    return ret;
}

// SPDX-License-Identifier: MIT
#include "docker/docker.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define DIGITS_MAX 18 /* of an integer that always fits json_int_t */

static bool is_tcp(const struct docker *docker)
{
    return strncmp(docker->endpoint, CONF_DOCKER_TCP, strlen(CONF_DOCKER_TCP)) == 0;
}

bool docker_socket_is_deleted(const struct docker *docker)
{
    struct stat status;

    return !is_tcp(docker) && stat(docker->endpoint, &status) == 0 && status.st_nlink == 0;
}

const char *docker_explain_status(long status)
{
    return status == 403 ? ": allow it in the socket proxy" : "";
}

static struct docker_text explain_silence(const struct docker *docker,
                                          const struct fetch_reply *reply)
{
    const char *why = reply->error;
    struct docker_text ret;

    if (reply->os_error == ENOENT)
        why = "the Docker socket does not exist: is Docker installed and running?";
    else if (docker_socket_is_deleted(docker))
        why = "Docker has replaced its socket; the vipgossip container must restart to mount it";
    else if (reply->os_error == ECONNREFUSED)
        why = "the Docker engine is down: connection refused";
    else if (reply->os_error == EAGAIN) /* the listen backlog is full */
        why = "the Docker engine hangs: it no longer accepts connections";
    if (is_tcp(docker))
        (void)snprintf(ret.text, sizeof(ret.text), "cannot reach Docker at %s: %s",
                       docker->endpoint,
                       reply->os_error != 0 ? strerror(reply->os_error) : reply->error);
    else if (reply->os_error == EACCES)
        (void)snprintf(ret.text, sizeof(ret.text), FETCH_DENIED, docker->endpoint);
    else
        (void)snprintf(ret.text, sizeof(ret.text), "%s", why);
    return ret;
}

struct docker_text docker_explain_failure(const struct docker *docker,
                                          const struct fetch_reply *reply, const char *path)
{
    struct docker_text ret;

    if (reply->error != nullptr)
        return explain_silence(docker, reply);
    (void)snprintf(ret.text, sizeof(ret.text), DOCKER_STATUS_TEXT, path, reply->status,
                   docker_explain_status(reply->status));
    return ret;
}

struct docker_text docker_read_ping(struct docker *docker, const struct fetch_reply *reply)
{
    if (reply->error != nullptr || reply->status != 200)
        return docker_explain_failure(docker, reply, "/_ping");
    const char *version = fetch_header(reply->fetch, "Api-Version");
    const size_t length = version != nullptr ? strspn(version, "0123456789.") : 0;
    const bool is_valid = length > 0 && length < sizeof(docker->version) && version[length] == '\0';

    (void)snprintf(docker->version, sizeof(docker->version), "%s", is_valid ? version : "");
    docker->is_podman = fetch_header(reply->fetch, "Libpod-Api-Version") != nullptr;
    return (struct docker_text){""};
}

struct fetch *docker_get(const struct docker *docker, const char *path, struct fetch_plan plan)
{
    const char *host = is_tcp(docker) ? docker->endpoint + strlen(CONF_DOCKER_TCP) : "docker";
    /* Requests without a version are deprecated, except for /_ping. */
    const char *version = strcmp(path, "/_ping") != 0 ? docker->version : "";
    struct docker_text url;

    (void)snprintf(url.text, sizeof(url.text), "http://%s%s%s%s", host,
                   version[0] != '\0' ? "/v" : "", version, path);
    plan.url = url.text;
    plan.socket = is_tcp(docker) ? nullptr : docker->endpoint;
    return fetch_start(docker->fetcher, &plan);
}

/* Rewrites in place what is valid JSON, but beyond jansson. No flag allows a NUL in a key. */
static void make_parsable(char *text, size_t length)
{
    bool is_string = false;
    size_t digits = 0;

    for (size_t i = 0; i < length; i++) {
        if (!is_string && isdigit((unsigned char)text[i])) {
            digits++;
            continue;
        }
        if (digits > DIGITS_MAX && strchr(".eE", text[i]) == nullptr)
            memcpy(text + i - 2, (const char[]){'e', '2'}, 2);
        digits = 0;
        if (text[i] == '"')
            is_string = !is_string;
        else if (text[i] == '\\' && length - ++i > 5 && memcmp(text + i, "u0000", 5) == 0)
            memcpy(text + i + 1, (const char[]){'f', 'f', 'f', 'd'}, 4);
    }
}

json_t *docker_parse(const char *text, size_t length)
{
    json_t *ret = json_loadb(text, length, 0, nullptr);
    char *copy = ret == nullptr && length > 0 ? malloc(length) : nullptr;

    if (copy == nullptr)
        return ret;
    memcpy(copy, text, length);
    make_parsable(copy, length);
    ret = json_loadb(copy, length, 0, nullptr);
    free(copy);
    return ret;
}

const char *docker_string(const json_t *object, const char *key)
{
    const char *text = json_string_value(json_object_get(object, key));

    return text != nullptr ? text : "";
}

bool docker_string_is(const json_t *object, const char *key, const char *text)
{
    return strcmp(docker_string(object, key), text) == 0;
}

bool docker_is_word(const char *text, size_t size)
{
    const size_t length =
        strspn(text, "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_-");

    return length > 0 && length < size && text[length] == '\0';
}

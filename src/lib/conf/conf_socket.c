// SPDX-License-Identifier: MIT
/* Where a check connects to: a Unix socket, a host, or a Docker engine behind either. */
#include "conf_internal.h"

#include "common/name.h"
#include "text/secret.h"

#include <stdio.h>
#include <string.h>

#define SOCKET_MAX  107  /* sun_path of sockaddr_un, without the NUL */
#define DOCKER_PORT 2375 /* without TLS */

const char *conf_socket_path(const struct conf_place *place, const char *text)
{
    static const char scheme[] = "unix://";
    const char *path = strncmp(text, scheme, strlen(scheme)) == 0 ? text + strlen(scheme) : text;
    if (path[0] == '/' && strlen(path) <= SOCKET_MAX && !secret_has_key(path))
        return path;
    (void)conf_fail(place,
                    "\"%.64s\" is not a socket path; expected an absolute path of at most %d "
                    "bytes, such as /var/run/docker.sock",
                    text, SOCKET_MAX);
    return NULL;
}

int conf_socket_check_host(const struct conf_place *place, const char *host)
{
    const size_t length = strcspn(host, ":/?#");
    if (!conf_slip_is_octal(host, length))
        return 0;
    return conf_fail(place, "%.*s would be read as octal numbers; remove the leading zeros",
                     (int)length, host);
}

/* Takes "HOST" or "HOST:PORT", perhaps with a slash behind it. */
static bool split_engine(const char *text, char host[static CONF_HOST_MAX + 1], uint16_t *port)
{
    char whole[CONF_HOST_MAX + 16];
    const int length = (int)strspn(text, NAME_CHARACTERS "[]");
    if (length > CONF_HOST_MAX || (text[length] != '\0' && strcmp(text + length, "/") != 0))
        return false;
    (void)snprintf(whole, sizeof(whole), "%.*s", length, text);
    if (conf_split_host_port(whole, host, port))
        return true;
    (void)snprintf(whole, sizeof(whole), "%.*s:%d", length, text, DOCKER_PORT);
    return conf_split_host_port(whole, host, port);
}

int conf_socket_add_engine(struct conf *conf, const struct conf_place *place,
                           struct conf_words *words, const char *text)
{
    char host[CONF_HOST_MAX + 1];
    char engine[CONF_HOST_MAX + 16];
    uint16_t port;
    if (strstr(text, "://") == NULL || strncmp(text, "unix://", 7) == 0) {
        const char *path = conf_socket_path(place, text);
        return path != NULL ? conf_words_add(conf, place, words, path) : -1;
    }
    if (strncmp(text, CONF_DOCKER_TCP, strlen(CONF_DOCKER_TCP)) != 0 ||
        !split_engine(text + strlen(CONF_DOCKER_TCP), host, &port))
        return conf_fail(place, "expected the path of a socket, or the address of a socket proxy "
                                "without TLS, such as tcp://127.0.0.1:2375");
    const bool is_v6 = strchr(host, ':') != NULL;
    if (!is_v6 && conf_socket_check_host(place, host) < 0)
        return -1;
    (void)snprintf(engine, sizeof(engine), CONF_DOCKER_TCP "%s%s%s:%u", is_v6 ? "[" : "", host,
                   is_v6 ? "]" : "", port);
    return conf_words_add(conf, place, words, engine);
}

// SPDX-License-Identifier: MIT
#include "serve/listen.h"

#include "common/fd.h"
#include "common/number.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#define BACKLOG 1024

/* Splits "HOST:PORT" and "[HOST]:PORT"; an IPv6 address without brackets has no port. */
static bool split(const char *text, char *host, size_t size, const char **port)
{
    const bool bracket = text[0] == '[';
    const char *begin = bracket ? text + 1 : text;
    const char *end = bracket ? strchr(text, ']') : strchr(text, ':');

    if (bracket && end == nullptr)
        return false;
    if (end == nullptr || (!bracket && strchr(end + 1, ':') != nullptr))
        end = text + strlen(text);
    if ((size_t)(end - begin) >= size)
        return false;
    memcpy(host, begin, (size_t)(end - begin));
    host[end - begin] = '\0';
    end += bracket ? 1 : 0;
    *port = end[0] == ':' ? end + 1 : nullptr;
    return end[0] == '\0' || end[0] == ':';
}

bool listen_parse(const char *text, union endpoint *ret)
{
    char host[INET6_ADDRSTRLEN];
    const char *port_text;
    uint64_t port = LISTEN_PORT_DEFAULT;
    struct conf_address address;

    if (!split(text, host, sizeof(host), &port_text) ||
        (port_text != nullptr &&
         (strlen(port_text) > strlen("65535") || !number_parse(port_text, UINT16_MAX, &port))) ||
        !conf_address_parse(strcmp(host, "localhost") == 0 ? "127.0.0.1" : host, &address))
        return false;
    (void)endpoint_fill(&address, (uint16_t)port, ret);
    return true;
}

int listen_open(const union endpoint *endpoint)
{
    const int family = endpoint->any.sa_family;
    const int fd = socket(family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

    if (fd < 0)
        return -errno;
    (void)fd_set_option(fd, SOL_SOCKET, SO_REUSEADDR, 1);
    if (bind(fd, &endpoint->any, family == AF_INET ? sizeof(endpoint->v4) : sizeof(endpoint->v6)) ==
            0 &&
        listen(fd, BACKLOG) == 0)
        return fd;
    return fd_fail(fd);
}

void listen_describe(int fd, char text[static LISTEN_TEXT_MAX])
{
    union endpoint endpoint = {};
    socklen_t length = sizeof(endpoint);
    struct conf_address address = {};

    (void)getsockname(fd, &endpoint.any, &length);
    (void)endpoint_read(&endpoint.any, &address);
    if (address.family == AF_INET)
        (void)snprintf(text, LISTEN_TEXT_MAX, "http://%s:%u/", CONF_ADDRESS_STRING(&address),
                       ntohs(endpoint.v4.sin_port));
    else
        (void)snprintf(text, LISTEN_TEXT_MAX, "http://[%s]:%u/", CONF_ADDRESS_STRING(&address),
                       ntohs(endpoint.v6.sin6_port));
}

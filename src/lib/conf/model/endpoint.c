// SPDX-License-Identifier: MIT
#include "conf/endpoint.h"

#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

socklen_t endpoint_fill(const struct conf_address *address, uint16_t port, union endpoint *ret)
{
    memset(ret, 0, sizeof(*ret));
    ret->any.sa_family = address->family;
    if (address->family == AF_INET) {
        ret->v4.sin_port = htons(port);
        memcpy(&ret->v4.sin_addr, address->bytes, sizeof(ret->v4.sin_addr));
        return sizeof(ret->v4);
    }
    ret->v6.sin6_port = htons(port);
    memcpy(&ret->v6.sin6_addr, address->bytes, sizeof(ret->v6.sin6_addr));
    return sizeof(ret->v6);
}

bool endpoint_read(const struct sockaddr *name, struct conf_address *ret)
{
    union endpoint copy;

    if (name->sa_family == AF_INET) {
        memcpy(&copy.v4, name, sizeof(copy.v4));
        *ret = (struct conf_address){.family = AF_INET, .prefix = 32};
        memcpy(ret->bytes, &copy.v4.sin_addr, sizeof(copy.v4.sin_addr));
    } else if (name->sa_family == AF_INET6) {
        memcpy(&copy.v6, name, sizeof(copy.v6));
        *ret = (struct conf_address){.family = AF_INET6, .prefix = 128};
        memcpy(ret->bytes, &copy.v6.sin6_addr, sizeof(copy.v6.sin6_addr));
    }
    return name->sa_family == AF_INET || name->sa_family == AF_INET6;
}

bool endpoint_find_source(const struct conf_address *to, struct conf_address *ret)
{
    const int fd = socket(to->family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    union endpoint name;
    socklen_t length = endpoint_fill(to, ENDPOINT_ANY_PORT, &name);

    if (fd < 0)
        return false;
    const bool is_found = connect(fd, &name.any, length) == 0 &&
                          getsockname(fd, &name.any, &length) == 0 && endpoint_read(&name.any, ret);
    (void)close(fd);
    return is_found;
}

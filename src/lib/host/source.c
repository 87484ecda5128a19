// SPDX-License-Identifier: MIT
#include "host/source.h"

#include "conf/endpoint.h"

#include <sys/socket.h>
#include <unistd.h>

#define ANY_PORT 7112

bool source_find(const struct conf_address *peer, struct conf_address *ret)
{
    union endpoint name;
    socklen_t length = endpoint_fill(peer, ANY_PORT, &name);
    const int fd = socket(peer->family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    const bool found = fd >= 0 && connect(fd, &name.any, length) == 0 &&
                       getsockname(fd, &name.any, &length) == 0 && endpoint_read(&name.any, ret);

    if (fd >= 0)
        (void)close(fd);
    return found;
}

// SPDX-License-Identifier: MIT
#include "conf/endpoint.h"

#include <string.h>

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

// SPDX-License-Identifier: MIT
#include "ipc/route_error.h"

#include <errno.h>
#include <string.h>

const char *ipc_route_error(int32_t error)
{
    const char *text = strerrordesc_np(-error);

    switch (-error) {
    case EEXIST:
        return "another route has the same metric (remove it, or give this route another metric)";
    case ENETUNREACH:
    case EHOSTUNREACH:
        return "the gateway is not on a connected network (set dev, and onlink if the gateway is "
               "outside the interface's subnet)";
    case ENODEV:
        return "no such interface (correct its name, or create it)";
    case ENETDOWN:
        return "the interface is down";
    case EINVAL:
        return "the kernel rejects it as invalid ('ip route add' shows why)";
    default:
        return text != nullptr ? text : "unknown error";
    }
}

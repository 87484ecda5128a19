// SPDX-License-Identifier: MIT
/*
 * routed: a VIP on the loopback interface has no link. A routing daemon or a cloud's API brings its
 * traffic to the holder.
 */
#ifndef CONF_ROUTED_H
#define CONF_ROUTED_H

#include <stdbool.h>
#include <string.h>

/* Is a VIP on the interface of this name routed? */
static inline bool conf_is_routed(const char *interface)
{
    return strcmp(interface, "lo") == 0;
}

#endif

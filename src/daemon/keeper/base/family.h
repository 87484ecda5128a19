// SPDX-License-Identifier: MIT
/* The index of an address family in arrays that have an entry for each. */
#pragma once

#include <sys/socket.h>

#define KEEPER_FAMILIES      2 /* index 0: IPv4, 1: IPv6 */
#define KEEPER_FAMILY(index) ((index) == 0 ? AF_INET : AF_INET6)

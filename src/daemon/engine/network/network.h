// SPDX-License-Identifier: MIT
/* network: the UDP sockets. */
#pragma once

#include "network/udp.h"
#include "wire/wire.h"

struct network {
    struct udp udp;
    struct wire wire;
};

// SPDX-License-Identifier: MIT
/*
 * handshake: tests one TCP port. As in HAProxy's check, the handshake is aborted before its last
 * packet, so the service never sees the connection and logs nothing.
 */
#pragma once

#include "conf/conf.h"

enum probe_outcome {
    PROBE_PENDING,
    PROBE_ACCEPTED,
    PROBE_REFUSED,    /* with a TCP reset */
    PROBE_SILENT,     /* no reply, or the ICMP error of a firewall */
    PROBE_IMPOSSIBLE, /* there is no port, no route or no socket */
};

/* Returns a socket that is connecting, or -1. With `is_local`, an IPv4 host has to be on a local
 * link. */
int handshake_begin(const struct conf_address *address, uint16_t port, bool is_local);
/* Returns the outcome so far. The socket becomes writable when that is no longer pending. */
enum probe_outcome handshake_outcome(int fd);
/* Closes the socket, `age_ms` after the handshake began. */
void handshake_end(int fd, uint64_t age_ms);

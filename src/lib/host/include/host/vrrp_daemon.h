// SPDX-License-Identifier: MIT
/*
 * vrrp_daemon: finds out whether keepalived or another VRRP daemon runs on this host. A container
 * sees no other process, but it sees the raw sockets of the network that it shares with them.
 *
 * A keeper listens for VRRP too. Each of its sockets therefore has a marker, which is a second raw
 * socket that is bound to a reserved address. Only a process with CAP_NET_RAW can imitate one.
 */
#pragma once

#include <stdint.h>
#include <stdio.h>

/* Opens the marker for one VRRP socket of that family. The marker receives nothing. Returns its
 * descriptor, or -errno. */
[[nodiscard]] int vrrp_daemon_open_marker(uint8_t family);

/* Returns the number of VRRP sockets without a marker. `table` is /proc/net/raw or raw6. */
unsigned vrrp_daemon_count_sockets(FILE *table, uint8_t family);

/* Returns 1 if a VRRP daemon runs in this network namespace, 0 if none does, or -errno. `root` is
 * "", or a test's directory that contains proc. */
[[nodiscard]] int vrrp_daemon_is_running(const char *root);

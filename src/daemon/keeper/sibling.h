// SPDX-License-Identifier: MIT
/* sibling: the socket that finds this host's other interfaces on the link of a VIP. See sibling.c.
 */
#ifndef KEEPER_SIBLING_H
#define KEEPER_SIBLING_H

#include <poll.h>
#include <stdbool.h>
#include <stdint.h>

struct keeper;

struct sibling_socket {
    bool is_open;
    int fd;
    uint64_t quiet_ns; /* too many frames came: none is read before */
};

/* Opens it for the configured IPv4 addresses, at start and after a reload. If that fails, siblings
 * are found by their addresses only. */
void sibling_open(struct keeper *keeper);

/* For poll(). */
struct pollfd sibling_source(const struct sibling_socket *socket);
uint64_t sibling_next_ns(const struct sibling_socket *socket);

/* Notes the interfaces that have received an ARP broadcast about a VIP. */
void sibling_read(struct keeper *keeper);

#endif

// SPDX-License-Identifier: MIT
/*
 * overhear: copies the beacons of an open cluster to the engine before the host's firewall judges
 * them [SPEC J14]. The keeper only strips the IP and UDP headers; the engine checks the rest.
 */
#ifndef KEEPER_OVERHEAR_H
#define KEEPER_OVERHEAR_H

#include <poll.h>
#include <stdbool.h>
#include <stdint.h>

struct keeper;

#define OVERHEAR_SOURCES 2 /* index 0: IPv4, 1: IPv6 */

struct overhear {
    bool is_wanted[OVERHEAR_SOURCES];
    int fds[OVERHEAR_SOURCES]; /* of those that are wanted; negative: it could not be opened */
    unsigned reads;            /* in the window that ends at `window_end_ns` */
    uint64_t window_end_ns;
};

/* Opens and closes sockets as the configuration needs them. */
void overhear_update(struct keeper *keeper);
void overhear_close(struct overhear *overhear);

void overhear_sources(const struct overhear *overhear, struct pollfd ret[static OVERHEAR_SOURCES]);
/* When the sources are to be watched again after a flood; CLOCK_NEVER_NS: they are watched. */
uint64_t overhear_next_ns(const struct overhear *overhear);
void overhear_read(struct keeper *keeper, const struct pollfd sources[static OVERHEAR_SOURCES]);

#endif

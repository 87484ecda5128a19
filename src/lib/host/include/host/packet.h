// SPDX-License-Identifier: MIT
/*
 * packet: sends and receives frames on packet sockets. All descriptors are close-on-exec and
 * non-blocking.
 */
#pragma once

#include "common/array.h"
#include "common/fnv.h"
#include "host/frame.h"

#include <linux/filter.h>

#define PACKET_FRAMES_MAX 32

/* Wraps an array of BPF instructions. */
#define PACKET_FILTER(code) ((struct sock_fprog){ARRAY_SIZE(code), code})

/* Attaches a filter to any socket, and locks it. Returns 0 or -errno. */
[[nodiscard]] int packet_attach_filter(int fd, struct sock_fprog filter);

/* Opens a filtered packet socket on one interface (0: on all). SOCK_RAW receives whole frames, and
 * SOCK_DGRAM starts at the network header. Returns the descriptor or -errno. */
[[nodiscard]] int packet_open_filtered(int type, uint16_t ethertype, unsigned ifindex,
                                       struct sock_fprog filter);

/* Opens a filtered raw IP socket. Returns the descriptor or -errno. */
[[nodiscard]] int packet_open_raw_ip(uint8_t family, int protocol, struct sock_fprog filter);

/* Opens a send-only socket. Returns the descriptor or -errno. */
[[nodiscard]] int packet_open(void);

/* Sends at most PACKET_FRAMES_MAX frames. Returns 0, -EAGAIN if the queue is full (some frames may
 * have been sent), or another -errno. */
[[nodiscard]] int packet_send(int fd, unsigned ifindex, struct frame *frames, unsigned count);

/* Adds a unicast MAC address to an interface's receive filter, or removes it. Closing the socket
 * removes it too. Returns 0 or -errno. */
[[nodiscard]] int packet_accept_mac(int fd, unsigned ifindex, const uint8_t *mac, bool accepts);

/* Returns the last four bytes of an address, which are all that a socket filter compares. */
uint32_t packet_address_tail(const struct conf_address *address);

/* The addresses that a socket filter accepts, as values of packet_address_tail(). */
struct packet_wanted {
    unsigned count;
    uint32_t words[CONF_ADDRESSES_MAX];
};

/* Adds the addresses to an FNV hash. */
static inline uint32_t packet_fingerprint(uint32_t hash, const struct packet_wanted *wanted)
{
    hash = fnv_add(hash, &wanted->count, sizeof(wanted->count));
    return fnv_add(hash, wanted->words, wanted->count * sizeof(wanted->words[0]));
}

/* Opens a socket that receives only ARP (AF_INET) or neighbour advertisements (AF_INET6) on one
 * interface (0: on all). `wanted`, unless nullptr, restricts it to addresses with these last four
 * bytes. Returns the descriptor or -errno. */
[[nodiscard]] int packet_listen(unsigned ifindex, uint8_t family,
                                const struct packet_wanted *wanted);

/* Receives one frame. Returns its length, 0 if it is not for this host on that interface (0: any),
 * or -errno (-EAGAIN: none left). */
long packet_receive(int fd, unsigned ifindex, uint8_t *bytes, size_t size);

/* Opens a socket that receives, on all interfaces, ARP broadcasts whose target is a wanted address:
 * requests, probes and announcements. Returns the descriptor or -errno. */
[[nodiscard]] int packet_listen_for_requests(const struct packet_wanted *wanted);

/* Receives one ARP broadcast. Returns its interface index, or -errno (-EAGAIN: none left). */
[[nodiscard]] int packet_receive_request(int fd);

/* Opens a socket that receives a cluster's beacons (discovery packets) on all interfaces, before
 * netfilter sees them. Returns the descriptor or -errno. */
[[nodiscard]] int packet_listen_for_beacons(uint8_t family, uint16_t port, uint32_t cluster);

/* Receives a beacon's payload. Returns its length, 0 if it is malformed or exceeds `size`, or
 * -errno (-EAGAIN: none left). */
long packet_receive_beacon(int fd, uint8_t family, uint8_t *bytes, size_t size);

// SPDX-License-Identifier: MIT
/*
 * packet: sends and receives frames on packet sockets.
 */
#ifndef HOST_PACKET_H
#define HOST_PACKET_H

#include "common/fnv.h"
#include "host/frame.h"

#define PACKET_FRAMES_MAX 32

/* A socket that sends and never receives. The descriptor (close-on-exec), or -errno. */
int packet_open(void);

/* Sends at most PACKET_FRAMES_MAX frames. 0, -EAGAIN: the queue is full, some may have been sent,
 * or another -errno. */
int packet_send(int fd, unsigned ifindex, struct frame *frames, unsigned count);

/* Adds a unicast MAC address to the filter of an interface, or removes it. The entry lasts no
 * longer than the socket. 0 or -errno. */
int packet_accept_mac(int fd, unsigned ifindex, const uint8_t *mac, bool accepts);

/* The last four bytes of an address: what a filter compares. */
uint32_t packet_word(const struct conf_address *address);

/* Addresses whose frames a socket lets through; each by its packet_word(). */
struct packet_wanted {
    unsigned count;
    uint32_t words[CONF_ADDRESSES_MAX];
};

/* Continues a hash (common/fnv.h) with the filter. */
static inline uint32_t packet_fingerprint(uint32_t hash, const struct packet_wanted *wanted)
{
    hash = fnv_add(hash, &wanted->count, sizeof(wanted->count));
    return fnv_add(hash, wanted->words, wanted->count * sizeof(wanted->words[0]));
}

/* A socket that receives ARP (AF_INET) or neighbour advertisements (AF_INET6) on one interface (0:
 * on all), and nothing else; with `wanted` only those about these addresses (others that end
 * likewise may pass). The descriptor (close-on-exec, non-blocking), or -errno. */
int packet_listen(unsigned ifindex, uint8_t family, const struct packet_wanted *wanted);

/* Receives one frame. Returns its length, 0 if it is not for this host on that interface (0: any),
 * or -errno (-EAGAIN: none left). */
long packet_receive(int fd, unsigned ifindex, uint8_t *bytes, size_t size);

/* A socket that receives, on all interfaces, ARP broadcasts whose target is one of these addresses:
 * requests, probes and announcements. The descriptor (close-on-exec, non-blocking), or -errno. */
int packet_listen_for_requests(const struct packet_wanted *wanted);

/* Receives one such broadcast. Returns its interface index, or -errno (-EAGAIN: none left). */
int packet_receive_request(int fd);

/* A socket that receives, on all interfaces and before netfilter, the datagrams to that port that
 * begin like a beacon of that cluster. The descriptor (close-on-exec, non-blocking), or -errno. */
int packet_listen_for_beacons(uint8_t family, uint16_t port, uint32_t cluster);

/* Receives a beacon's payload. Returns its length, 0 if it is malformed or exceeds `size`, or
 * -errno (-EAGAIN: none left). */
long packet_receive_beacon(int fd, uint8_t family, uint8_t *bytes, size_t size);

#endif

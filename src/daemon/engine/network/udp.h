// SPDX-License-Identifier: MIT
/*
 * udp: the sockets for heartbeats.
 *
 * Each node address has one reading socket, and each path (a source address and a peer address, see
 * conf_is_path()) its own sending socket on the same port. The kernel charges datagrams for an
 * unresponsive host to their socket's buffer, so with a shared buffer seven dead hosts would
 * silence this node.
 *
 * Reading uses recvmmsg() under uv_poll instead of uv_udp, so that the timer can empty the sockets
 * before it declares a peer silent.
 */
#pragma once

#include <sys/socket.h>
#include <uv.h>

#include "conf/endpoint.h"
#include "core/limits.h"
#include "wire/wire.h"

#define PATHS_PER_PEER_MAX (CONF_PATHS_MAX * CONF_PATHS_MAX)
/* Each local address has at most one path to each address of a peer. */
#define PATHS_FROM_MAX ((NODES_MAX - 1) * CONF_PATHS_MAX)

struct path {
    uint8_t from;   /* index of the source among this node's addresses */
    uint8_t sender; /* index among the paths from that address */
    socklen_t to_length;
    union endpoint to;
};

static_assert(PATHS_FROM_MAX <= UINT8_MAX, "a path's number fits");

struct paths {
    uint8_t node_count;
    uint8_t from_count[CONF_PATHS_MAX]; /* number of paths from each local address */
    uint8_t count[NODES_MAX];
    struct path items[NODES_MAX][PATHS_PER_PEER_MAX];
};

void paths_init(struct paths *paths, const struct conf *conf, uint8_t self);

/* Returns the index of the peer with this address and port, or -1. */
int paths_peer(const struct paths *paths, const union endpoint *address);

#define UDP_BATCH 16 /* datagrams per system call */

/* The reason that ICMP gives for an undelivered datagram. */
enum udp_refusal {
    UDP_REFUSAL_NONE,
    UDP_REFUSAL_PORT,     /* the peer's port is closed */
    UDP_REFUSAL_HOST,     /* the peer's host is unreachable */
    UDP_REFUSAL_FIREWALL, /* a firewall rejected the datagram */
};

struct udp_handlers {
    void (*datagram)(void *arg, const uint8_t *bytes, size_t length);
    void (*refusal)(void *arg, uint8_t peer, enum udp_refusal why);
    void *arg;
};

/* The result of sending a datagram, from worst to best. */
enum udp_sent {
    UDP_REFUSED,
    UDP_FULL, /* the send buffer is full: the host does not respond, or the link is slow */
    UDP_SENT,
};

struct udp_socket {
    uv_poll_t poll;
    struct udp *udp;
    int fd; /* -1 until bound */
    bool warned;
    bool is_closing; /* libuv is still closing `poll` */
    struct conf_address address;
    bool warned_senders;
    uint8_t sender_count; /* open sockets in `senders` */
    int senders[PATHS_FROM_MAX];
};

struct udp_counters {
    uint64_t received;
    uint64_t receive_errors;
    uint64_t sent;
    uint64_t send_errors;
};

struct udp {
    uv_loop_t *loop;
    const struct conf *conf;
    uint8_t self;
    struct udp_handlers handlers;
    struct udp_counters counters;
    uint8_t socket_count;
    struct udp_socket sockets[CONF_PATHS_MAX];
    struct paths paths;
    struct udp_socket listeners[2]; /* IPv4 and IPv6; see udp_beacon.c */
    /* whether nodes could join by discovery when the listeners were bound */
    bool is_open;
    struct mmsghdr messages[UDP_BATCH]; /* these and `parts` lead recvmmsg() to `buffers` */
    struct iovec parts[UDP_BATCH];
    uint8_t buffers[UDP_BATCH][DATAGRAM_MAX + 1]; /* an extra byte reveals an overlong datagram */
};

/* Initializes `udp` without opening sockets, and warns about peers that have no path. `conf` must
 * outlive `udp`, which must stay valid until the loop has run after udp_close(). */
void udp_init(struct udp *udp, uv_loop_t *loop, const struct conf *conf, uint8_t self,
              const struct udp_handlers *handlers);

/* Adapts paths and sockets to a reloaded configuration. The port never changes. */
void udp_reconfigure(struct udp *udp, uint8_t self);

/* Binds the sockets that are not open yet, and warns once per missing address. Returns how many are
 * open. */
unsigned udp_bind(struct udp *udp);

/* Reads each socket until it is empty or `max` datagrams are read. ICMP errors are left to the
 * loop, because no timeout depends on them. */
void udp_read_all(struct udp *udp, unsigned max);

/* Sends to the peer on every path. */
enum udp_sent udp_send(struct udp *udp, uint8_t peer, const struct datagram *datagram);

/* Sends a discovery beacon to one host. Errors are ignored, because beacons are repeated. */
void udp_send_beacon(struct udp *udp, const struct conf_address *to,
                     const struct datagram *datagram);
void udp_broadcast(struct udp *udp, const struct datagram *datagram);
/* Sends a beacon to one host, but only if the host is on a link that udp_broadcast() covers. */
void udp_send_on_link(struct udp *udp, const struct conf_address *to, struct datagram *datagram);

/* Returns true if the host has lost one of this node's addresses. */
bool udp_has_lost_address(const struct udp *udp);

void udp_close(struct udp *udp);

struct udp_socket *udp_listener(struct udp *udp, uint8_t family);

/* Returns a new listening socket, or -errno. During the call, other sockets on the port need
 * SO_REUSEADDR. */
[[nodiscard]] int udp_open_listener(const struct conf *conf, uint8_t family, uint32_t ifindex);

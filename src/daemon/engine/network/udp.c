// SPDX-License-Identifier: MIT
#include "network/udp.h"

#include <errno.h>
#include <linux/errqueue.h>
#include <netinet/icmp6.h>
#include <netinet/ip.h>
#include <netinet/ip_icmp.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "common/fd.h"
#include "log/log.h"
#include "wire/beacon.h"

void paths_init(struct paths *paths, const struct conf *conf, uint8_t self)
{
    const struct conf_node *own = &conf->nodes[self];

    memset(paths, 0, sizeof *paths);
    paths->node_count = conf->node_count;
    for (uint8_t p = 0; p < conf->node_count; p++) {
        const struct conf_node *peer = &conf->nodes[p];

        for (uint8_t to = 0; p != self && to < peer->address_count; to++) {
            for (uint8_t from = 0; from < own->address_count; from++) {
                if (conf_is_path(own, from, peer, to)) {
                    struct path *path = &paths->items[p][paths->count[p]++];

                    path->from = from;
                    path->sender = paths->from_count[from]++;
                    path->to_length = endpoint_fill(&peer->addresses[to], conf->port, &path->to);
                }
            }
        }
    }
}

static bool same_endpoint(const union endpoint *a, const union endpoint *b)
{
    if (a->any.sa_family != b->any.sa_family)
        return false;
    if (a->any.sa_family == AF_INET)
        return a->v4.sin_port == b->v4.sin_port && a->v4.sin_addr.s_addr == b->v4.sin_addr.s_addr;
    return a->v6.sin6_port == b->v6.sin6_port &&
           memcmp(&a->v6.sin6_addr, &b->v6.sin6_addr, sizeof a->v6.sin6_addr) == 0;
}

int paths_peer(const struct paths *paths, const union endpoint *address)
{
    for (int peer = 0; peer < paths->node_count; peer++) {
        for (unsigned i = 0; i < paths->count[peer]; i++)
            if (same_endpoint(&paths->items[peer][i].to, address))
                return peer;
    }
    return -1;
}

/* Enough for two seconds of traffic from 64 nodes. net.core.rmem_max may cap the size. */
#define RECEIVE_BUFFER_BYTES (1024 * 1024)
/* Datagrams read from one socket per loop iteration. */
#define READS_MAX 256U
/* Limit on errors read at a time; more than the kernel queues. */
#define ERRORS_MAX 256U

void udp_init(struct udp *udp, uv_loop_t *loop, const struct conf *conf, uint8_t self,
              const struct udp_handlers *handlers)
{
    memset(udp, 0, sizeof *udp);
    udp->loop = loop;
    udp->conf = conf;
    udp->self = self;
    udp->handlers = *handlers;
    for (unsigned i = 0; i < CONF_PATHS_MAX; i++)
        udp->sockets[i] = (struct udp_socket){.udp = udp, .fd = -1};
    udp->listeners[0] = udp->listeners[1] = udp->sockets[0];
    for (unsigned i = 0; i < UDP_BATCH; i++) {
        udp->parts[i] = (struct iovec){udp->buffers[i], sizeof udp->buffers[i]};
        udp->messages[i].msg_hdr = (struct msghdr){.msg_iov = &udp->parts[i], .msg_iovlen = 1};
    }
    udp_reconfigure(udp, self);
}

/* Returns true for the ICMP codes "administratively prohibited" and "source failed policy". */
static bool is_prohibited(const struct sock_extended_err *error)
{
    if (error->ee_origin == SO_EE_ORIGIN_ICMP6) {
        return error->ee_type == ICMP6_DST_UNREACH &&
               (error->ee_code == ICMP6_DST_UNREACH_ADMIN || error->ee_code == 5);
    }
    return error->ee_type == ICMP_DEST_UNREACH &&
           (error->ee_code == ICMP_NET_ANO || error->ee_code == ICMP_HOST_ANO ||
            error->ee_code == ICMP_PKT_FILTERED);
}

/* Classifies an ICMP error. Errors that originate in the local kernel are ignored. */
static enum udp_refusal refusal_of(const struct cmsghdr *header)
{
    struct sock_extended_err error;
    bool is_v4 = header->cmsg_level == IPPROTO_IP && header->cmsg_type == IP_RECVERR;
    bool is_v6 = header->cmsg_level == IPPROTO_IPV6 && header->cmsg_type == IPV6_RECVERR;

    if (!is_v4 && !is_v6)
        return UDP_REFUSAL_NONE;
    memcpy(&error, CMSG_DATA(header), sizeof error);
    if (error.ee_origin != SO_EE_ORIGIN_ICMP && error.ee_origin != SO_EE_ORIGIN_ICMP6)
        return UDP_REFUSAL_NONE;
    if (is_prohibited(&error))
        return UDP_REFUSAL_FIREWALL;
    return error.ee_errno == ECONNREFUSED   ? UDP_REFUSAL_PORT
           : error.ee_errno == EHOSTUNREACH ? UDP_REFUSAL_HOST
                                            : UDP_REFUSAL_NONE;
}

/* Drains the error queue. An unread error leaves the socket ready, and makes the next send fail. */
static void drain_errors(struct udp_socket *self)
{
    for (unsigned n = 0; n < ERRORS_MAX; n++) {
        union endpoint to = {};
        union {
            struct cmsghdr align;
            uint8_t bytes[256];
        } control;
        uint8_t payload[1];
        struct iovec part = {payload, sizeof payload};
        struct msghdr message = {.msg_name = &to,
                                 .msg_namelen = sizeof to,
                                 .msg_iov = &part,
                                 .msg_iovlen = 1,
                                 .msg_control = &control,
                                 .msg_controllen = sizeof control};
        struct cmsghdr *header;
        int peer;

        if (recvmsg(self->fd, &message, MSG_ERRQUEUE | MSG_DONTWAIT) < 0)
            return;
        peer = paths_peer(&self->udp->paths, &to);
        for (header = CMSG_FIRSTHDR(&message); header != nullptr && peer >= 0;
             header = CMSG_NXTHDR(&message, header)) {
            enum udp_refusal why = refusal_of(header);

            if (why != UDP_REFUSAL_NONE)
                self->udp->handlers.refusal(self->udp->handlers.arg, (uint8_t)peer, why);
        }
    }
}

/* Reads one batch into the buffers, and returns the number of datagrams. */
static unsigned receive_batch(struct udp_socket *self)
{
    struct udp *udp = self->udp;
    int count = recvmmsg(self->fd, udp->messages, UDP_BATCH, MSG_DONTWAIT, nullptr);

    if (count < 0 && errno != EAGAIN) {
        /* A pending ICMP error is returned once, instead of the data. */
        drain_errors(self);
        count = recvmmsg(self->fd, udp->messages, UDP_BATCH, MSG_DONTWAIT, nullptr);
        if (count < 0 && errno != EAGAIN)
            udp->counters.receive_errors++;
    }
    return count < 0 ? 0 : (unsigned)count;
}

/* Reads until the socket is empty, or has delivered at least `max` datagrams. */
static void read_socket(struct udp_socket *self, unsigned max)
{
    struct udp *udp = self->udp;
    unsigned total = 0;
    unsigned count;

    do {
        count = receive_batch(self);
        for (unsigned i = 0; i < count; i++) {
            const size_t length = udp->messages[i].msg_len;

            udp->counters.received += wire_is_beacon(udp->buffers[i], length) ? 0 : 1;
            udp->handlers.datagram(udp->handlers.arg, udp->buffers[i], length);
        }
        total += count;
    } while (count == UDP_BATCH && total < max);
}

static void on_socket(uv_poll_t *poll, int status, int)
{
    struct udp_socket *self = poll->data;

    if (status < 0) {
        /* libuv mistakes the POLLERR of a queued ICMP error for a broken descriptor, and stops
         * polling. The socket works again once the error is read. */
        drain_errors(self);
        (void)uv_poll_start(&self->poll, UV_READABLE, on_socket);
    }
    read_socket(self, READS_MAX);
}

static void start_polling(struct udp_socket *self)
{
    if (self->fd < 0 || self->is_closing)
        return;
    if (uv_poll_init(self->udp->loop, &self->poll, self->fd) != 0) {
        fd_close(&self->fd);
        return;
    }
    self->poll.data = self;
    (void)uv_poll_start(&self->poll, UV_READABLE, on_socket);
}

/* A new descriptor may have been opened while the handle was closing. */
static void on_closed(uv_handle_t *handle)
{
    struct udp_socket *self = handle->data;

    self->is_closing = false;
    start_polling(self);
}

static void close_socket(struct udp_socket *self)
{
    if (self->fd >= 0 && !self->is_closing) {
        self->is_closing = true;
        uv_close((uv_handle_t *)&self->poll, on_closed);
    }
    fd_close(&self->fd);
    while (self->sender_count > 0)
        (void)close(self->senders[--self->sender_count]);
    self->warned = false;
}

/* Closes the sockets that no longer match the configuration. Returns true if there were any. */
static bool close_outdated(struct udp *udp, const struct conf_node *own)
{
    bool any = udp->is_open != udp->conf->is_open && udp->socket_count > 0;

    for (unsigned i = 0; i < CONF_PATHS_MAX; i++) {
        if (!conf_address_equal(&udp->sockets[i].address, &own->addresses[i])) {
            any |= udp->socket_count > 0;
            close_socket(&udp->sockets[i]);
            udp->sockets[i].address = own->addresses[i];
        }
    }
    if (any) {
        close_socket(&udp->listeners[0]);
        close_socket(&udp->listeners[1]);
    }
    udp->socket_count = own->address_count;
    udp->is_open = udp->conf->is_open;
    return any;
}

static int set_family_options(int fd, int family)
{
    if (family == AF_INET6 && fd_set_option(fd, IPPROTO_IPV6, IPV6_V6ONLY, 1) != 0)
        return -1;
    /* Without RECVERR, a closed port at the peer and a full queue go unreported [ip(7)]. */
    return family == AF_INET6 ? fd_set_option(fd, IPPROTO_IPV6, IPV6_RECVERR, 1)
                              : fd_set_option(fd, IPPROTO_IP, IP_RECVERR, 1);
}

typedef int bind_function(int fd, const struct sockaddr *local, socklen_t length);

/* Returns a bound socket, or -errno. */
[[nodiscard]] static int open_socket(const struct conf_address *address, uint16_t port,
                                     bind_function *bind_it)
{
    union endpoint local;
    socklen_t length = endpoint_fill(address, port, &local);
    int fd = socket(address->family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

    if (fd < 0)
        return -errno;
    if (set_family_options(fd, address->family) != 0 || bind_it(fd, &local.any, length) != 0)
        return fd_fail(fd);
    return fd;
}

/*
 * Binds a send-only socket to the reading socket's port. It is connected to its own address, so the
 * kernel delivers all datagrams and ICMP errors to the reading socket.
 *
 * SO_REUSEPORT admits only sockets of the same user. The reading socket must not have SO_REUSEADDR,
 * or the kernel would not detect port conflicts between senders.
 */
static int bind_sender(int fd, const struct sockaddr *local, socklen_t length)
{
    if (fd_set_option(fd, SOL_SOCKET, SO_REUSEADDR, 1) != 0 ||
        fd_set_option(fd, SOL_SOCKET, SO_REUSEPORT, 1) != 0 || bind(fd, local, length) != 0 ||
        connect(fd, local, length) != 0)
        return -1;
    return fd_set_option(fd, SOL_SOCKET, SO_REUSEPORT, 0);
}

/* Opens the missing send-only sockets for this local address, one per peer address. Where that
 * fails, the reading socket is used for sending. */
static void open_senders(struct udp *udp, unsigned index)
{
    struct udp_socket *self = &udp->sockets[index];
    const struct conf_address *address = &udp->conf->nodes[udp->self].addresses[index];
    uint8_t wanted = udp->paths.from_count[index];
    int fd = 0;

    if (self->fd < 0 || self->sender_count >= wanted)
        return;
    (void)fd_set_option(self->fd, SOL_SOCKET, SO_REUSEPORT, 1);
    while (fd >= 0 && self->sender_count < wanted) {
        fd = open_socket(address, udp->conf->port, bind_sender);
        if (fd >= 0)
            self->senders[self->sender_count++] = fd;
    }
    (void)fd_set_option(self->fd, SOL_SOCKET, SO_REUSEPORT, 0);
    if (fd < 0 && !self->warned_senders) {
        log_warning("cannot open a separate socket for each peer address: %s; unreachable nodes "
                    "may delay heartbeats to the others",
                    fd == -EMFILE ? "too many open files (raise ulimit -n or LimitNOFILE=)"
                                  : strerrordesc_np(-fd));
        self->warned_senders = true;
    }
}

void udp_reconfigure(struct udp *udp, uint8_t self)
{
    const struct conf *conf = udp->conf;
    const bool rebinds = close_outdated(udp, &conf->nodes[self]);

    udp->self = self;
    paths_init(&udp->paths, conf, self);
    for (uint8_t n = 0; n < conf->node_count; n++) {
        if (n != self && conf->nodes[n].name[0] != '\0' && udp->paths.count[n] == 0) {
            log_warning("cannot send heartbeats to node %s: no address family in common; give both "
                        "nodes an IPv4 address, or both an IPv6 address",
                        conf->nodes[n].name);
        }
    }
    for (unsigned i = 0; i < udp->socket_count; i++)
        open_senders(udp, i);
    if (rebinds)
        (void)udp_bind(udp);
}

static int bind_reader(int fd, const struct sockaddr *local, socklen_t length)
{
    (void)fd_set_option(fd, SOL_SOCKET, SO_RCVBUF, RECEIVE_BUFFER_BYTES);
    (void)fd_set_option(fd, SOL_SOCKET, SO_BROADCAST, 1);
    return bind(fd, local, length);
}

/* Binds a reading socket when the discovery listener is already bound to the wildcard address. */
static int bind_reader_late(int fd, const struct sockaddr *local, socklen_t length)
{
    if (fd_set_option(fd, SOL_SOCKET, SO_REUSEADDR, 1) != 0 || bind_reader(fd, local, length) != 0)
        return -1;
    return fd_set_option(fd, SOL_SOCKET, SO_REUSEADDR, 0);
}

static const char *explain_bind_error(int error)
{
    if (error == -EADDRNOTAVAIL)
        return "this host does not have that address (yet)";
    if (error == -EADDRINUSE)
        return "another program uses the port; a second vipgossipd needs its own port "
               "(VIPGOSSIP_PORT)";
    return strerrordesc_np(-error);
}

static void bind_socket(struct udp *udp, unsigned index)
{
    struct udp_socket *self = &udp->sockets[index];
    const struct conf_address *address = &udp->conf->nodes[udp->self].addresses[index];
    const bool is_late = udp->is_open && udp_listener(udp, address->family)->fd >= 0;
    int fd = open_socket(address, udp->conf->port, is_late ? bind_reader_late : bind_reader);
    const char *text = CONF_ADDRESS_STRING(address);

    if (fd < 0) {
        if (!self->warned) {
            log_warning("cannot listen on %s port %u: %s; retrying", text, udp->conf->port,
                        explain_bind_error(fd));
            self->warned = true;
        }
        return;
    }
    self->fd = fd;
    start_polling(self);
    if (self->warned)
        log_notice("now listening on %s port %u", text, udp->conf->port);
    else
        log_info("listening on %s port %u", text, udp->conf->port);
}

static void share_port(const struct udp *udp, int shares)
{
    for (unsigned i = 0; i < udp->socket_count && udp->is_open; i++)
        if (udp->sockets[i].fd >= 0)
            (void)fd_set_option(udp->sockets[i].fd, SOL_SOCKET, SO_REUSEADDR, shares);
}

/* Opens the socket that receives discovery beacons. A cluster with a fixed list of nodes works
 * without it, so a failure is not retried there. */
static void bind_listener(struct udp *udp, unsigned index)
{
    const uint8_t family = udp->sockets[index].address.family;
    struct udp_socket *self = udp_listener(udp, family);

    if (udp->sockets[index].fd < 0 || self->fd >= 0 || (self->warned && !udp->is_open))
        return;
    share_port(udp, 1);
    const int fd = udp_open_listener(udp->conf, family, udp->conf->own_links[index]);
    share_port(udp, 0);
    if (fd < 0 && udp->is_open && !self->warned) {
        log_warning("cannot listen for new nodes on port %u: %s; retrying", udp->conf->port,
                    explain_bind_error(fd));
    }
    self->warned = fd < 0;
    self->fd = fd < 0 ? -1 : fd;
    start_polling(self);
}

unsigned udp_bind(struct udp *udp)
{
    unsigned open = 0;

    for (unsigned i = 0; i < udp->socket_count; i++) {
        if (udp->sockets[i].fd < 0)
            bind_socket(udp, i);
        open_senders(udp, i);
        bind_listener(udp, i);
        open += udp->sockets[i].fd >= 0 ? 1 : 0;
    }
    return open;
}

void udp_read_all(struct udp *udp, unsigned max)
{
    for (unsigned i = 0; i < udp->socket_count; i++) {
        if (udp->sockets[i].fd >= 0) {
            /* a flood on one socket must not starve the others */
            read_socket(&udp->sockets[i], max);
        }
    }
}

static enum udp_sent send_path(struct udp *udp, const struct path *path,
                               const struct datagram *datagram)
{
    const struct udp_socket *socket = &udp->sockets[path->from];
    int fd = path->sender < socket->sender_count ? socket->senders[path->sender] : socket->fd;

    if (fd < 0)
        return UDP_REFUSED;
    ssize_t length = sendto(fd, datagram->bytes, datagram->length, MSG_DONTWAIT | MSG_NOSIGNAL,
                            &path->to.any, path->to_length);
    if (length < 0 && errno != EAGAIN) {
        /* A send can fail with the error of an earlier datagram, even one to another peer. The
         * kernel reports such an error only once, so one retry is enough. */
        length = sendto(fd, datagram->bytes, datagram->length, MSG_DONTWAIT | MSG_NOSIGNAL,
                        &path->to.any, path->to_length);
    }
    if (length < 0 && errno == EAGAIN)
        return UDP_FULL;
    return length == datagram->length ? UDP_SENT : UDP_REFUSED;
}

enum udp_sent udp_send(struct udp *udp, uint8_t peer, const struct datagram *datagram)
{
    enum udp_sent best = UDP_REFUSED;

    for (unsigned i = 0; i < udp->paths.count[peer]; i++) {
        enum udp_sent sent = send_path(udp, &udp->paths.items[peer][i], datagram);

        if (sent == UDP_SENT)
            udp->counters.sent++;
        else
            udp->counters.send_errors++;
        best = sent > best ? sent : best;
    }
    return best;
}

/* Returns true if the host no longer has the address. Tests with connect() too, because bind()
 * succeeds for any address under ip_nonlocal_bind. */
static bool is_address_lost(const struct conf_address *address)
{
    const int fd = socket(address->family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    union endpoint local;
    union endpoint remote;
    const socklen_t length = endpoint_fill(address, 0, &local);

    if (fd < 0)
        return false;
    (void)endpoint_fill(address, ENDPOINT_ANY_PORT, &remote);
    const bool is_lost = bind(fd, &local.any, length) != 0 || connect(fd, &remote.any, length) != 0;
    (void)close(fd);
    return is_lost;
}

bool udp_has_lost_address(const struct udp *udp)
{
    for (unsigned i = 0; i < udp->socket_count; i++)
        if (is_address_lost(&udp->sockets[i].address))
            return true;
    return false;
}

void udp_close(struct udp *udp)
{
    for (unsigned i = 0; i < udp->socket_count; i++)
        close_socket(&udp->sockets[i]);
    close_socket(&udp->listeners[0]);
    close_socket(&udp->listeners[1]);
}

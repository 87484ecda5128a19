// SPDX-License-Identifier: MIT
#include "links/will.h"

#include "common/fd.h"
#include "common/span.h"
#include "conf/endpoint.h"
#include "log/log.h"

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>

/* How often the last will is sent. If it is lost, the failover waits for normal failure detection.
 * Three losses in a row suggest a network outage. */
#define ROUNDS 3

/* Upper limit on the pause between rounds, so that the keeper can exit and restart soon. The pause
 * is otherwise an eighth of the heartbeat interval. */
#define SPACING_NS_MAX UINT64_C(100000000)

/* Upper bound of the kernel's memory per datagram. Datagrams to an unreachable host stay in the
 * send buffer for seconds, so it must hold all of them. */
#define DATAGRAM_COST_BYTES 1024
#define BUFFER_BYTES        (ROUNDS * NODES_MAX * CONF_PATHS_MAX * DATAGRAM_COST_BYTES)

int will_open(struct will *will, const struct conf *conf, unsigned self)
{
    const struct conf_node *own = &conf->nodes[self];

    will->conf = conf;
    will->self = self;
    for (unsigned i = 0; i < CONF_PATHS_MAX; i++)
        will->fds[i] = -1;
    for (unsigned i = 0; i < own->address_count; i++) {
        will->fds[i] =
            socket(own->addresses[i].family, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
        if (will->fds[i] < 0 && errno != EAFNOSUPPORT)
            return -errno;
        fd_force_buffer(will->fds[i], SO_SNDBUF, BUFFER_BYTES);
    }
    return 0;
}

void will_close(struct will *will)
{
    for (unsigned i = 0; will->conf != nullptr && i < CONF_PATHS_MAX; i++)
        fd_close(&will->fds[i]);
    will->conf = nullptr;
}

void will_deposit(struct will *will, const struct ipc_will *one)
{
    will->deposits[one->node] = *one;
}

void will_forget(struct will *will, uint64_t nodes)
{
    EACH_BIT (node, nodes)
        will->deposits[node] = (struct ipc_will){.length = 0};
}

/* Binds to the addresses and port that the dead engine used. If another program has taken them, the
 * kernel picks a port; peers do not check it, though a firewall might. */
static void bind_sockets(const struct will *will)
{
    const struct conf_node *own = &will->conf->nodes[will->self];

    for (unsigned i = 0; i < own->address_count; i++) {
        union endpoint from;
        const socklen_t length = endpoint_fill(&own->addresses[i], will->conf->port, &from);

        if (will->fds[i] >= 0 && bind(will->fds[i], &from.any, length) < 0)
            log_debug("last will: bind: %s", strerror(errno));
    }
}

/* Sends the node's will over every path. Returns true if any send succeeded. */
static bool send_to(const struct will *will, unsigned node)
{
    const struct conf_node *own = &will->conf->nodes[will->self];
    const struct conf_node *peer = &will->conf->nodes[node];
    const struct ipc_will *deposit = &will->deposits[node];
    bool sent = false;

    for (unsigned to = 0; to < peer->address_count; to++) {
        union endpoint target;
        const socklen_t length = endpoint_fill(&peer->addresses[to], will->conf->port, &target);

        for (unsigned from = 0; from < own->address_count; from++)
            if (will->fds[from] >= 0 && conf_is_path(own, from, peer, to) &&
                sendto(will->fds[from], deposit->bytes, deposit->length, MSG_NOSIGNAL, &target.any,
                       length) == deposit->length)
                sent = true;
    }
    return sent;
}

unsigned will_send(const struct will *will)
{
    const uint64_t spacing_ns = span_min(will->conf->interval_ns / 8, SPACING_NS_MAX);
    unsigned notified = 0;

    bind_sockets(will);
    for (unsigned round = 0; round < ROUNDS; round++) {
        unsigned sent = 0;

        for (unsigned node = 0; node < will->conf->node_count; node++)
            if (will->deposits[node].length != 0 && send_to(will, node))
                sent++;
        if (sent > notified)
            notified = sent;
        if (notified > 0 && round + 1 < ROUNDS)
            (void)poll(nullptr, 0, (int)(spacing_ns / NS_PER_MS));
    }
    return notified;
}

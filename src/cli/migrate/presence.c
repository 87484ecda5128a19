// SPDX-License-Identifier: MIT
/*
 * The requests are ordinary ones, because some networks drop probes without a sender. They bypass
 * the kernel's neighbour table, which remembers addresses that no host has any more.
 */
#include "presence.h"

#include "common/clock.h"
#include "conf/routed.h"
#include "host/host.h"
#include "host/packet.h"

#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <sys/socket.h>
#include <unistd.h>

#define SPACING_MS 100 /* stays below the ARP limits of switches */

struct target {
    const struct conf_address *address;
    const struct conf_address *sender;
    const struct kernel_link *link;
};

struct targets {
    unsigned count;
    struct target all[CONF_ADDRESSES_MAX];
};

/* Finds an address of this host in the target's network. Without one the target may be routed, as a
 * provider's floating address is, and then nobody answers for it. */
static const struct conf_address *find_sender(const struct host *host, const struct target *target)
{
    const struct local_route *route =
        local_find_route(target->address, host->routes, host->route_count);

    for (size_t i = 0; i < host->address_count; i++) {
        const struct kernel_address *one = &host->addresses[i];

        if (one->ifindex == target->link->ifindex &&
            (conf_address_is_link_local_v6(target->address)
                 ? conf_address_is_link_local_v6(&one->address)
                 : route != nullptr && local_find_route(&one->address, route, 1) != nullptr))
            return &one->address;
    }
    return nullptr;
}

/* Lists the addresses to ask for. Returns false if this host has one of the addresses itself. */
static bool list_targets(const struct host *host, const struct conf *conf, struct targets *ret)
{
    ret->count = 0;
    for (const struct conf_vip *vip = conf->vips; vip < conf->vips + conf->vip_count; vip++) {
        if (vip->pool != 0 || conf_is_routed(vip->interface))
            continue;
        const struct kernel_link *link = host_find_link(host, host_link_of_vip(host, conf, vip));

        for (unsigned i = 0; i < vip->address_count; i++) {
            struct target target = {&conf->addresses[vip->address_first + i], nullptr, link};

            if (host_link_of(host, target.address) != 0)
                return false;
            if (link != nullptr && link->ethernet && !link->isolated &&
                (target.sender = find_sender(host, &target)) != nullptr)
                ret->all[ret->count++] = target;
        }
    }
    return true;
}

/* Returns true if a host shows within SPACING_MS that it has one of the targets. */
static bool hears_reply(struct pollfd listeners[static 2], const struct targets *targets)
{
    const int64_t end_ms = clock_now_ms() + SPACING_MS;

    for (int64_t left_ms; (left_ms = end_ms - clock_now_ms()) > 0;) {
        uint8_t bytes[2 * FRAME_BYTES_MAX];
        struct frame_binding binding;

        if (poll(listeners, 2, (int)left_ms) <= 0)
            continue;
        const long length = packet_receive(listeners[listeners[0].revents != 0 ? 0 : 1].fd, 0,
                                           bytes, sizeof(bytes));

        if (length <= 0 || !frame_parse(bytes, (size_t)length, &binding))
            continue;
        for (unsigned i = 0; i < targets->count; i++)
            if (conf_address_equal(targets->all[i].address, &binding.address))
                return true;
    }
    return false;
}

static void send_request(int fd, const struct target *target)
{
    const struct frame_request request = {
        .mac = target->link->mac, .sender = target->sender, .target = target->address};
    struct frame frame;

    frame_request(&request, &frame);
    (void)packet_send(fd, target->link->ifindex, &frame, 1);
}

/* Asks for one address after the other, and for each at least once. The host is read again for each
 * request, because its own keepalived may become master meanwhile. */
static bool stays_unanswered(const struct conf *conf, int fd, struct pollfd listeners[static 2],
                             int64_t wait_ms)
{
    struct targets targets = {};
    bool ret = true;

    for (unsigned turn = 0; ret && (turn <= wait_ms / SPACING_MS || turn < targets.count); turn++) {
        struct host host;

        ret = host_read(&host) == 0 && list_targets(&host, conf, &targets) && targets.count > 0;
        if (ret) {
            send_request(fd, &targets.all[turn % targets.count]);
            ret = !hears_reply(listeners, &targets);
        }
        host_deinit(&host);
    }
    return ret;
}

static bool is_missing_here(const struct conf *conf, int64_t wait_ms)
{
    struct pollfd listeners[2] = {{.fd = packet_listen(0, AF_INET, nullptr), .events = POLLIN},
                                  {.fd = packet_listen(0, AF_INET6, nullptr), .events = POLLIN}};
    const int fd = packet_open();
    const bool ret = fd >= 0 && listeners[0].fd >= 0 && listeners[1].fd >= 0 &&
                     stays_unanswered(conf, fd, listeners, wait_ms);

    (void)close(fd);
    (void)close(listeners[0].fd);
    (void)close(listeners[1].fd);
    return ret;
}

bool presence_is_missing(const struct conf *conf, const char *network, int64_t wait_ms)
{
    const int home = open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);
    const int there = open(network, O_RDONLY | O_CLOEXEC);
    const bool ret = setns(there, CLONE_NEWNET) == 0 && is_missing_here(conf, wait_ms);

    (void)setns(home, CLONE_NEWNET);
    (void)close(there);
    (void)close(home);
    return ret;
}

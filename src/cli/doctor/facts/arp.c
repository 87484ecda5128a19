// SPDX-License-Identifier: MIT
#include "facts/arp.h"

#include "common/clock.h"
#include "facts/host.h"
#include "host/packet.h"

#include <poll.h>
#include <string.h>
#include <sys/socket.h>

#define REPLY_MS 100

bool doctor_arp_send(const struct doctor *doctor, int fd, const struct kernel_link *link,
                     struct sender_probe probe)
{
    struct frame frame;

    if (link == nullptr || !link->ethernet || !link->up || fd < 0)
        return false;
    const struct sender sender = sender_of_link(&doctor->conf, &doctor->host, link);

    if (probe.purpose == SENDER_FOR_HOST &&
        sender_choose(&sender, probe.purpose, probe.target) == nullptr)
        return false;
    (void)packet_send(fd, link->ifindex, &frame, sender_build(&sender, probe, &frame));
    return true;
}

static bool is_configured(const void *arg, const struct conf_address *address)
{
    const struct doctor *doctor = arg;

    return host_link_of(&doctor->host, address) != 0 ||
           conf_has_vip_address(&doctor->conf, address) ||
           conf_has_node_address(&doctor->conf, address);
}

const char *doctor_foreign_mac(const struct doctor *doctor, const struct conf_vip *vip)
{
    const struct snapshot_conflict *conflict = &snapshot_vip(doctor->status, vip->name)->conflict;

    return conflict->is_known && conflict->node == nullptr ? conflict->mac : nullptr;
}

/* Chooses addresses in the VIP's network that nothing is known to use. */
static struct proxy_samples choose_samples(const struct doctor *doctor,
                                           const struct conf_address *vip)
{
    const struct local_route *route =
        local_find_route(vip, doctor->host.routes, doctor->host.route_count);
    struct proxy_samples ret = {};

    /* A host with several VIPs in a row must not be taken for a proxy. */
    if (route != nullptr)
        proxy_add_distant(&ret, (struct proxy_network){route, is_configured, doctor}, vip, 16);
    return ret;
}

const struct conf_address *doctor_proxy_choose(struct doctor *doctor)
{
    EACH_CONF_VIP (vip, doctor) {
        EACH_VIP_ADDRESS (address, doctor, vip) {
            if (address->family != AF_INET || doctor_foreign_mac(doctor, vip) == nullptr)
                continue;
            doctor->scan.unused = choose_samples(doctor, address);
            return address;
        }
    }
    return nullptr;
}

void doctor_proxy_note(struct doctor_scan *scan, const struct conf_address *address,
                       const uint8_t mac[static KERNEL_MAC_BYTES])
{
    const int spare = proxy_find(&scan->unused, address);

    if (spare >= 0)
        (void)conf_mac_text(mac, scan->unused_macs[spare]);
}

bool doctor_is_proxy(const struct doctor_scan *scan, const char *mac)
{
    unsigned count = 0;

    for (unsigned i = 0; i < scan->unused.count; i++)
        count += strcmp(scan->unused_macs[i], mac) == 0;
    return count >= PROXY_SUSPECT_SAMPLES;
}

struct exchange {
    const struct doctor *doctor;
    int fd;
    const struct kernel_link *link;
    struct frame_binding reply;
};

/* Sends an ordinary request to `to`, or to all hosts if that is nullptr, and waits for the reply.
 */
static bool is_answered(struct exchange *exchange, const struct conf_address *address,
                        const uint8_t *to)
{
    struct pollfd readable = {.fd = exchange->fd, .events = POLLIN};
    const int64_t end_ms = clock_now_ms() + REPLY_MS;
    uint8_t bytes[256];

    if (!doctor_arp_send(exchange->doctor, exchange->fd, exchange->link,
                         (struct sender_probe){SENDER_FOR_HOST, address, to}))
        return false;
    for (int64_t left_ms = REPLY_MS; left_ms > 0; left_ms = end_ms - clock_now_ms()) {
        (void)poll(&readable, 1, (int)left_ms);
        const long length =
            packet_receive(exchange->fd, exchange->link->ifindex, bytes, sizeof(bytes));

        if (length > 0 && frame_parse(bytes, (size_t)length, &exchange->reply) &&
            conf_address_equal(&exchange->reply.address, address) &&
            (to == nullptr || memcmp(exchange->reply.mac, to, FRAME_MAC_BYTES) == 0))
            return true;
    }
    return false;
}

/* Finds the host that has the address. An ARP cache is ruled out because it ignores a unicast
 * request, and a proxy because it also answers for an unused address. */
static bool find_owner(const struct doctor *doctor, int fd, const struct conf_address *address,
                       uint8_t ret_mac[static FRAME_MAC_BYTES])
{
    const char *name = doctor_vip_interface(doctor, doctor_find_vip(doctor, address));
    const struct proxy_samples unused = choose_samples(doctor, address);
    struct exchange exchange = {
        .doctor = doctor, .fd = fd, .link = host_find_link_named(&doctor->host, name)};

    if (unused.count == 0 || !is_answered(&exchange, address, nullptr))
        return false;
    memcpy(ret_mac, exchange.reply.mac, FRAME_MAC_BYTES);
    return is_answered(&exchange, address, ret_mac) &&
           !is_answered(&exchange, &unused.addresses[0], ret_mac);
}

void doctor_arp_find_filtered_hosts(struct doctor *doctor, int fd)
{
    struct doctor_scan *scan = &doctor->scan;

    /* Any reply shows that the network passes probes. And a running daemon reports conflicts
     * itself. */
    if (scan->answer_count > 0 || doctor->status->is_known)
        return;
    for (unsigned i = 0; i < scan->probed_count && scan->answer_count < DOCTOR_ANSWERS_MAX; i++) {
        struct doctor_answer answer = {.address = scan->probed[i]};

        if (find_owner(doctor, fd, &doctor->conf.addresses[answer.address], answer.mac))
            scan->answers[scan->answer_count++] = answer;
    }
}

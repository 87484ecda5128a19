// SPDX-License-Identifier: MIT
/*
 * The doctor's ARP requests. Port security drops a probe from 0.0.0.0, so a VIP that nobody has
 * answered for also gets an ordinary request. Caches and proxies answer those too, and are ruled
 * out before a host is reported.
 */
#include "facts/model.h"

#include "common/clock.h"
#include "host/packet.h"

#include <poll.h>
#include <string.h>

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
    const struct proxy_samples unused = doctor_proxy_samples(doctor, address);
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

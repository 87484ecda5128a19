// SPDX-License-Identifier: MIT
#include "neighbour.h"

#include "host/packet.h"
#include "host/place.h"

#include "ipc/checker.h"

#include <arpa/inet.h>
#include <errno.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

/* Frames in one turn: a flood holds nothing up. */
#define READS_MAX 64

bool neighbour_is_needed(const struct conf *conf)
{
    bool is_needed = false;

    for (unsigned i = 0; i < conf->check_count; i++)
        is_needed |= conf->checks[i].kind == CONF_CHECK_GATEWAY;
    return is_needed;
}

int neighbour_open(struct neighbour *neighbour, const struct conf *conf)
{
    *neighbour = (struct neighbour){.conf = conf, .send_fd = -1, .listen_fds = {-1, -1}};
    if (!neighbour_is_needed(conf))
        return 0;
    neighbour->send_fd = packet_open();
    neighbour->listen_fds[0] = packet_listen(0, AF_INET, NULL);
    neighbour->listen_fds[1] = packet_listen(0, AF_INET6, NULL);
    if (neighbour->send_fd < 0)
        return neighbour->send_fd;
    return neighbour->listen_fds[0] < 0 ? neighbour->listen_fds[0] : 0;
}

void neighbour_sources(const struct neighbour *neighbour,
                       struct pollfd sources[static NEIGHBOUR_SOURCES])
{
    for (unsigned i = 0; i < NEIGHBOUR_SOURCES; i++)
        sources[i] = (struct pollfd){.fd = neighbour->listen_fds[i], .events = POLLIN};
}

/* 0 and its MAC, or -errno. */
static int look_up_mac(unsigned ifindex, uint8_t mac[static FRAME_MAC_BYTES])
{
    const int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    struct ifreq request = {0};
    int result = 0;

    if (fd < 0)
        return -errno;
    if (if_indextoname(ifindex, request.ifr_name) == NULL || ioctl(fd, SIOCGIFHWADDR, &request) < 0)
        result = -errno;
    else if (request.ifr_hwaddr.sa_family != ARPHRD_ETHER)
        result = -EAFNOSUPPORT;
    else
        memcpy(mac, request.ifr_hwaddr.sa_data, FRAME_MAC_BYTES);
    (void)close(fd);
    return result;
}

/* Sends one question to the network. 0 or -errno. */
static int ask(const struct neighbour *neighbour, const struct conf_address *address)
{
    const unsigned ifindex = place_find_neighbour(address);
    uint8_t mac[FRAME_MAC_BYTES];
    struct frame frame = {0};
    int result = ifindex == 0 ? -ENETUNREACH : look_up_mac(ifindex, mac);

    if (result < 0)
        return result;
    if (address->family == AF_INET)
        frame_arp_probe(mac, address->bytes, &frame);
    else
        frame_solicitation(mac, address->bytes, &frame);
    return packet_send(neighbour->send_fd, ifindex, &frame, 1);
}

/* Is there a check for a gateway with this address? */
static bool is_gateway(const struct neighbour *neighbour, const struct conf_address *address)
{
    struct conf_address gateway;

    for (unsigned i = 0; i < neighbour->conf->check_count; i++)
        if (conf_check_gateway(neighbour->conf, i, &gateway) &&
            conf_address_equal(&gateway, address))
            return true;
    return false;
}

void neighbour_ask(const struct neighbour *neighbour, struct ipc_neighbour *question, int fd)
{
    const int result =
        is_gateway(neighbour, &question->address) ? ask(neighbour, &question->address) : -EINVAL;

    if (result == 0)
        return;
    question->error = (int16_t)-result;
    (void)ipc_packet_send(fd, question, sizeof(*question));
}

static void take_frames(const struct neighbour *neighbour, int frames, int fd)
{
    uint8_t bytes[256];

    for (int n = 0; n < READS_MAX; n++) {
        const long length = packet_receive(frames, 0, bytes, sizeof(bytes));
        struct ipc_neighbour answer = {.error = 0};
        struct frame_binding binding;

        if (length == -EAGAIN || (length < 0 && length != -EINTR && length != -ENETDOWN))
            return;
        if (length <= 0 || !frame_parse(bytes, (size_t)length, &binding) ||
            !is_gateway(neighbour, &binding.address))
            continue;
        answer.address = binding.address;
        memcpy(answer.mac, binding.mac, sizeof(answer.mac));
        (void)ipc_packet_send(fd, &answer, sizeof(answer));
    }
}

void neighbour_listen(const struct neighbour *neighbour, int fd)
{
    for (unsigned i = 0; i < NEIGHBOUR_SOURCES; i++)
        if (neighbour->listen_fds[i] >= 0)
            take_frames(neighbour, neighbour->listen_fds[i], fd);
}

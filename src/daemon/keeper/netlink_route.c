// SPDX-License-Identifier: MIT
/* Routes of the configuration, one by one, each with the kernel's own answer. */
#include "netlink.h"

#include "host/kernel.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <netlink/attr.h>
#include <netlink/msg.h>
#include <netlink/netlink.h>
#include <netlink/socket.h>
#include <string.h>
#include <sys/socket.h>

static int put_address(struct nl_msg *message, int type, const struct conf_address *address)
{
    if (address->family == 0)
        return 0;
    return nla_put(message, type, address->family == AF_INET ? 4 : 16, address->bytes);
}

/* What the kernel knows a route by. */
static struct nl_msg *message_new(int type, int flags, const struct conf_route *route,
                                  uint8_t scope)
{
    const struct rtmsg header = {.rtm_family = route->network.family,
                                 .rtm_dst_len = route->network.prefix,
                                 .rtm_table = RT_TABLE_MAIN,
                                 .rtm_protocol = KERNEL_MARK,
                                 .rtm_scope = scope,
                                 .rtm_type = type == RTM_NEWROUTE ? RTN_UNICAST : RTN_UNSPEC,
                                 .rtm_flags = route->onlink ? RTNH_F_ONLINK : 0};
    struct nl_msg *message = nlmsg_alloc_simple(type, NLM_F_REQUEST | NLM_F_ACK | flags);

    if (message != NULL &&
        (nlmsg_append(message, (void *)(uintptr_t)&header, sizeof(header), NLMSG_ALIGNTO) < 0 ||
         put_address(message, RTA_DST, &route->network) < 0 ||
         (route->metric != 0 && nla_put_u32(message, RTA_PRIORITY, route->metric) < 0))) {
        nlmsg_free(message);
        return NULL;
    }
    return message;
}

/* The kernel has answered when send() returns, so nothing is ever waited for. */
static int read_answer(int fd, uint32_t sequence)
{
    _Alignas(struct nlmsghdr) char buffer[8192];

    for (;;) {
        const ssize_t received = recv(fd, buffer, sizeof(buffer), MSG_DONTWAIT);
        const struct nlmsghdr *message = (const struct nlmsghdr *)(const void *)buffer;
        struct nlmsgerr answer;

        if (received < 0)
            return errno == EAGAIN ? -EIO : -errno;
        if ((size_t)received < NLMSG_LENGTH(sizeof(answer)) || message->nlmsg_seq != sequence ||
            message->nlmsg_type != NLMSG_ERROR)
            continue; /* to an earlier request */
        memcpy(&answer, nlmsg_data(message), sizeof(answer));
        return answer.error;
    }
}

/* Sends the request and frees it. 0 or what the kernel says. */
static int carry_out(struct netlink *netlink, struct nl_msg *message)
{
    const int fd = nl_socket_get_fd(netlink->batch);
    struct nlmsghdr *header;
    int result;

    if (message == NULL)
        return -ENOMEM;
    header = nlmsg_hdr(message);
    header->nlmsg_seq = ++netlink->sequence;
    result =
        send(fd, header, header->nlmsg_len, 0) < 0 ? -errno : read_answer(fd, header->nlmsg_seq);
    nlmsg_free(message);
    return result;
}

int netlink_add_route(struct netlink *netlink, const struct netlink_route *route)
{
    const struct conf_route *wanted = route->route;
    const bool is_neighbour = wanted->network.family == AF_INET && wanted->gateway.family == 0;
    struct nl_msg *message =
        message_new(RTM_NEWROUTE, NLM_F_CREATE | (route->renew ? 0 : NLM_F_EXCL), wanted,
                    is_neighbour ? RT_SCOPE_LINK : RT_SCOPE_UNIVERSE);

    if (message != NULL &&
        (put_address(message, RTA_GATEWAY, &wanted->gateway) < 0 ||
         put_address(message, RTA_PREFSRC, &wanted->source) < 0 ||
         (route->ifindex != 0 && nla_put_u32(message, RTA_OIF, route->ifindex) < 0) ||
         (route->valid_s != 0 && nla_put_u32(message, RTA_EXPIRES, route->valid_s) < 0))) {
        nlmsg_free(message);
        return -ENOMEM;
    }
    return carry_out(netlink, message);
}

int netlink_remove_route(struct netlink *netlink, const struct conf_route *route)
{
    return carry_out(netlink, message_new(RTM_DELROUTE, 0, route, RT_SCOPE_NOWHERE));
}

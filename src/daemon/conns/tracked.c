// SPDX-License-Identifier: MIT
#include "listing.h"

#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_conntrack_tcp.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <netinet/in.h>

/* CTA_STATUS_MASK of Linux 5.15; an older kernel lists everything. The filter by address is not
 * used, because many kernels invert it for IPv6. */
#define ATTRIBUTE_STATUS_MASK 26

static bool is_open(struct nlattr *info)
{
    const struct netlink_attributes protocol = netlink_parse_nested(info);
    const struct netlink_attributes tcp = netlink_parse_nested(protocol.of[CTA_PROTOINFO_TCP]);
    const struct nlattr *state = tcp.of[CTA_PROTOINFO_TCP_STATE];

    if (state == NULL)
        return false;
    switch (nla_get_u8(state)) {
    case TCP_CONNTRACK_SYN_SENT:
    case TCP_CONNTRACK_SYN_RECV:
    case TCP_CONNTRACK_ESTABLISHED:
    case TCP_CONNTRACK_FIN_WAIT:
    case TCP_CONNTRACK_CLOSE_WAIT:
    case TCP_CONNTRACK_LAST_ACK:
        return true;
    default:
        return false;
    }
}

static void visit(void *arg, struct nlmsghdr *answer)
{
    const struct nfgenmsg *header = nlmsg_data(answer);
    const struct netlink_attributes all = netlink_parse(answer, sizeof(*header));
    const struct netlink_attributes tuple = netlink_parse_nested(all.of[CTA_TUPLE_ORIG]);
    const struct netlink_attributes addresses = netlink_parse_nested(tuple.of[CTA_TUPLE_IP]);
    const struct netlink_attributes ports = netlink_parse_nested(tuple.of[CTA_TUPLE_PROTO]);
    const bool ipv4 = header->nfgen_family == AF_INET;
    struct flow flow = {.family = header->nfgen_family};
    const size_t bytes = flow_bytes(flow.family);
    uint32_t status = 0;

    if (netlink_get(all.of[CTA_STATUS], &status, sizeof(status)) &&
        (ntohl(status) & IPS_DST_NAT) != 0 && is_open(all.of[CTA_PROTOINFO]) &&
        netlink_get(addresses.of[ipv4 ? CTA_IP_V4_DST : CTA_IP_V6_DST], flow.vip, bytes) &&
        netlink_get(addresses.of[ipv4 ? CTA_IP_V4_SRC : CTA_IP_V6_SRC], flow.client, bytes) &&
        netlink_get(ports.of[CTA_PROTO_DST_PORT], &flow.vip_port, sizeof(flow.vip_port)) &&
        netlink_get(ports.of[CTA_PROTO_SRC_PORT], &flow.client_port, sizeof(flow.client_port)))
        listing_add(arg, &flow);
}

static void note_entries(void *arg, struct nlmsghdr *answer)
{
    const struct netlink_attributes all = netlink_parse(answer, sizeof(struct nfgenmsg));

    (void)netlink_get(all.of[CTA_STATS_GLOBAL_ENTRIES], arg, sizeof(uint32_t));
}

void tracked_list(struct netlink *netfilter, struct listing *listing)
{
    const struct nfgenmsg header = {.nfgen_family = AF_UNSPEC, .version = NFNETLINK_V0};
    const int subsystem = NFNL_SUBSYS_CTNETLINK << 8;
    struct nl_msg *request =
        netlink_request(subsystem | IPCTNL_MSG_CT_GET_STATS, 0, &header, sizeof(header));
    uint32_t entries = 1;

    /* A dump walks all buckets, even of an empty table. */
    if (netlink_query(netfilter, request, NETLINK_VISITOR(note_entries, &entries)) < 0 ||
        entries == 0)
        return;
    request = netlink_request(subsystem | IPCTNL_MSG_CT_GET, NLM_F_DUMP, &header, sizeof(header));
    netlink_put_u32(request, CTA_STATUS, htonl(IPS_DST_NAT));
    netlink_put_u32(request, ATTRIBUTE_STATUS_MASK, htonl(IPS_DST_NAT));
    (void)netlink_query(netfilter, request, NETLINK_VISITOR(visit, listing));
}

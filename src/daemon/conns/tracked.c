// SPDX-License-Identifier: MIT
#include "listing.h"

#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_conntrack_tcp.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <netinet/in.h>
#include <string.h>

/* CTA_STATUS_MASK of Linux 5.15; an older kernel lists everything. The filter by address is not
 * used, because many kernels invert it for IPv6. */
#define ATTRIBUTE_STATUS_MASK 26

static bool is_open(const struct nlattr *info)
{
    const struct channel_nest protocol = channel_open_nest(info);
    const struct channel_nest tcp = channel_open_nest(protocol.items[CTA_PROTOINFO_TCP]);
    const struct nlattr *state = tcp.items[CTA_PROTOINFO_TCP_STATE];

    if (state == NULL)
        return false;
    switch (mnl_attr_get_u8(state)) {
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

static bool copy(const struct nlattr *from, void *to, size_t bytes)
{
    if (from == NULL || mnl_attr_get_payload_len(from) != bytes)
        return false;
    memcpy(to, mnl_attr_get_payload(from), bytes);
    return true;
}

static int visit(const struct nlmsghdr *answer, void *arg)
{
    const struct nfgenmsg *header = mnl_nlmsg_get_payload(answer);
    const struct channel_nest all = channel_attributes(answer, sizeof(*header));
    const struct channel_nest tuple = channel_open_nest(all.items[CTA_TUPLE_ORIG]);
    const struct channel_nest addresses = channel_open_nest(tuple.items[CTA_TUPLE_IP]);
    const struct channel_nest ports = channel_open_nest(tuple.items[CTA_TUPLE_PROTO]);
    const bool ipv4 = header->nfgen_family == AF_INET;
    struct flow flow = {.family = header->nfgen_family};
    const size_t bytes = flow_bytes(flow.family);
    uint32_t status = 0;

    if (copy(all.items[CTA_STATUS], &status, sizeof(status)) &&
        (ntohl(status) & IPS_DST_NAT) != 0 && is_open(all.items[CTA_PROTOINFO]) &&
        copy(addresses.items[ipv4 ? CTA_IP_V4_DST : CTA_IP_V6_DST], flow.vip, bytes) &&
        copy(addresses.items[ipv4 ? CTA_IP_V4_SRC : CTA_IP_V6_SRC], flow.client, bytes) &&
        copy(ports.items[CTA_PROTO_DST_PORT], &flow.vip_port, sizeof(flow.vip_port)) &&
        copy(ports.items[CTA_PROTO_SRC_PORT], &flow.client_port, sizeof(flow.client_port)))
        listing_add(arg, &flow);
    return MNL_CB_OK;
}

static int note_entries(const struct nlmsghdr *answer, void *arg)
{
    const struct channel_nest all = channel_attributes(answer, sizeof(struct nfgenmsg));

    (void)copy(all.items[CTA_STATS_GLOBAL_ENTRIES], arg, sizeof(uint32_t));
    return MNL_CB_OK;
}

void tracked_list(struct channel *netfilter, struct listing *listing)
{
    const struct nfgenmsg header = {.nfgen_family = AF_UNSPEC, .version = NFNETLINK_V0};
    const int subsystem = NFNL_SUBSYS_CTNETLINK << 8;
    _Alignas(struct nlmsghdr) char buffer[256];
    struct nlmsghdr *request =
        channel_request(buffer, subsystem | IPCTNL_MSG_CT_GET_STATS, 0, &header, sizeof(header));
    uint32_t entries = 1;

    /* A dump walks all buckets, even of an empty table. */
    if (channel_ask(netfilter, request, note_entries, &entries) < 0 || entries == 0)
        return;
    request =
        channel_request(buffer, subsystem | IPCTNL_MSG_CT_GET, NLM_F_DUMP, &header, sizeof(header));
    mnl_attr_put_u32(request, CTA_STATUS, htonl(IPS_DST_NAT));
    mnl_attr_put_u32(request, ATTRIBUTE_STATUS_MASK, htonl(IPS_DST_NAT));
    (void)channel_ask(netfilter, request, visit, listing);
}

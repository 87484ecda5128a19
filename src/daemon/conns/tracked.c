// SPDX-License-Identifier: MIT
#include "listing.h"

#include "routing.h"

#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_conntrack_tcp.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <netinet/in.h>
#include <string.h>

/* CTA_STATUS_MASK of Linux 5.15; an older kernel lists everything. The filter by address is not
 * used, because many kernels invert it for IPv6. */
#define ATTRIBUTE_STATUS_MASK 26

/* A release waits for the preview, which therefore skips larger tables. */
#define PREVIEW_ENTRIES_MAX 20000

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

struct search {
    struct listing *listing;
    struct routing_targets targets;
};

/* One direction of a tracked connection. */
struct tuple {
    struct conf_address source;
    struct conf_address destination;
    uint16_t source_port;
    uint16_t destination_port;
};

static bool read_tuple(struct nlattr *attribute, uint8_t family, struct tuple *ret)
{
    const struct netlink_attributes tuple = netlink_parse_nested(attribute);
    const struct netlink_attributes addresses = netlink_parse_nested(tuple.of[CTA_TUPLE_IP]);
    const struct netlink_attributes ports = netlink_parse_nested(tuple.of[CTA_TUPLE_PROTO]);
    const bool ipv4 = family == AF_INET;
    const size_t bytes = flow_bytes(family);

    *ret = (struct tuple){.source.family = family, .destination.family = family};
    return netlink_get(addresses.of[ipv4 ? CTA_IP_V4_SRC : CTA_IP_V6_SRC], ret->source.bytes,
                       bytes) &&
           netlink_get(addresses.of[ipv4 ? CTA_IP_V4_DST : CTA_IP_V6_DST], ret->destination.bytes,
                       bytes) &&
           netlink_get(ports.of[CTA_PROTO_SRC_PORT], &ret->source_port, sizeof(uint16_t)) &&
           netlink_get(ports.of[CTA_PROTO_DST_PORT], &ret->destination_port, sizeof(uint16_t));
}

/* A server on the link of a VIP may have the VIP as its gateway. Its replies are sure to come here
 * only after SNAT to this host's own address. */
static enum flow_kind kind_of(struct search *search, const struct tuple *request,
                              const struct tuple *reply)
{
    const bool replies_here = !conf_address_equal(&reply->destination, &request->source) &&
                              !conf_has_vip_address(search->listing->conf, &reply->destination);
    enum routing_target target;

    if (conf_address_equal(&reply->source, &request->destination))
        return FLOW_TRANSLATED; /* to another port of the VIP */
    target = routing_find_target(&search->targets, &reply->source);
    return target == ROUTING_HERE || (target == ROUTING_VIP_LINK && replies_here) ? FLOW_TRANSLATED
                                                                                  : FLOW_ROUTED;
}

/* Returns the connection as it arrives at the VIP, in that direction. */
static struct flow flow_of(const struct tuple *tuple)
{
    struct flow ret = {.family = tuple->source.family,
                       .vip_port = tuple->destination_port,
                       .client_port = tuple->source_port,
                       .kind = FLOW_ROUTED};

    memcpy(ret.vip, tuple->destination.bytes, sizeof(ret.vip));
    memcpy(ret.client, tuple->source.bytes, sizeof(ret.client));
    return ret;
}

static void visit(void *arg, struct nlmsghdr *answer)
{
    struct search *search = arg;
    const struct nfgenmsg *header = nlmsg_data(answer);
    const struct netlink_attributes all = netlink_parse(answer, sizeof(*header));
    const uint32_t status = ntohl(netlink_get_u32(all.of[CTA_STATUS]));
    struct tuple request;
    struct tuple reply;
    struct flows *flows;
    struct flow flow;

    if ((status & IPS_NAT_MASK) == 0 || !is_open(all.of[CTA_PROTOINFO]) ||
        !read_tuple(all.of[CTA_TUPLE_ORIG], header->nfgen_family, &request) ||
        !read_tuple(all.of[CTA_TUPLE_REPLY], header->nfgen_family, &reply))
        return;
    flow = flow_of(&request);
    flows = (status & IPS_DST_NAT) != 0 ? listing_find(search->listing, &flow) : NULL;
    if (flows != NULL) {
        flow.kind = (uint16_t)kind_of(search, &request, &reply);
        (void)flows_add(flows, &flow);
    }
    flow = flow_of(&reply);
    flows = (status & IPS_SRC_NAT) != 0 ? listing_find(search->listing, &flow) : NULL;
    if (flows != NULL && search->listing->is_preview)
        (void)flows_add(flows, &flow);
}

static void note_entries(void *arg, struct nlmsghdr *answer)
{
    const struct netlink_attributes all = netlink_parse(answer, sizeof(struct nfgenmsg));

    (void)netlink_get(all.of[CTA_STATS_GLOBAL_ENTRIES], arg, sizeof(uint32_t));
}

void tracked_list(struct channels *kernel, struct listing *listing)
{
    struct netlink *netfilter = &kernel->netfilter;
    struct search search = {listing, {.route = &kernel->route, .conf = listing->conf}};
    const struct nfgenmsg header = {.nfgen_family = AF_UNSPEC, .version = NFNETLINK_V0};
    const int subsystem = NFNL_SUBSYS_CTNETLINK << 8;
    struct nl_msg *request =
        netlink_request(subsystem | IPCTNL_MSG_CT_GET_STATS, 0, &header, sizeof(header));
    uint32_t entries = htonl(1);

    /* A dump walks all buckets, even of an empty table. */
    if (netlink_query(netfilter, request, NETLINK_VISITOR(note_entries, &entries)) < 0 ||
        entries == 0 || (listing->is_preview && ntohl(entries) > PREVIEW_ENTRIES_MAX))
        return;
    request = netlink_request(subsystem | IPCTNL_MSG_CT_GET, NLM_F_DUMP, &header, sizeof(header));
    if (!listing->is_preview) {
        netlink_put_u32(request, CTA_STATUS, htonl(IPS_DST_NAT));
        netlink_put_u32(request, ATTRIBUTE_STATUS_MASK, htonl(IPS_DST_NAT));
    }
    (void)netlink_query(netfilter, request, NETLINK_VISITOR(visit, &search));
}

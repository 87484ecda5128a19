// SPDX-License-Identifier: MIT
#include "base/conntrack.h"

#include "base/flows.h"

#include "common/array.h"

#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_conntrack_tcp.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <netinet/in.h>

static struct nl_msg *conntrack_request(int type, int flags, uint8_t family)
{
    const struct nfgenmsg header = {.nfgen_family = family, .version = NFNETLINK_V0};

    return netlink_request(NFNL_SUBSYS_CTNETLINK << 8 | type, flags, &header, sizeof(header));
}

/* --- filters --- */

/* The bits of CTA_FILTER_ORIG_FLAGS, which the kernel's headers do not export. */
constexpr uint32_t FILTER_DESTINATION = 1U << 1;
constexpr uint32_t FILTER_PROTOCOL = 1U << 3;
constexpr uint32_t FILTER_PORTS = 1U << 4 | 1U << 5;

struct conntrack_filter conntrack_filter_vips(const struct conf *conf, uint32_t vips)
{
    struct conntrack_filter ret = {};

    EACH_BIT (index, vips) {
        const struct vip_ref vip = {conf, index};

        for (unsigned i = 0; i < vip_ref_count(vip); i++) {
            const struct conf_address *address = vip_ref_address(vip, i);

            if (ret.family != AF_UNSPEC && ret.family != address->family)
                return (struct conntrack_filter){};
            ret.address = ret.family == AF_UNSPEC ? address : nullptr;
            ret.family = address->family;
        }
    }
    return ret;
}

static void put_destination(struct nl_msg *request, const struct conf_address *address)
{
    struct nlattr *nest = nla_nest_start(request, CTA_TUPLE_IP | NLA_F_NESTED);

    netlink_put(request, CTA_IP_V4_DST, address->bytes, conf_family_bytes(AF_INET));
    (void)nla_nest_end(request, nest);
}

static void put_protocol(struct nl_msg *request, const struct conntrack_filter *filter)
{
    struct nlattr *nest = nla_nest_start(request, CTA_TUPLE_PROTO | NLA_F_NESTED);
    const uint16_t port = htons(filter->port);

    netlink_put_u8(request, CTA_PROTO_NUM, filter->protocol);
    if (port != 0) {
        netlink_put(request, CTA_PROTO_SRC_PORT, &port, sizeof(port));
        netlink_put(request, CTA_PROTO_DST_PORT, &port, sizeof(port));
    }
    (void)nla_nest_end(request, nest);
}

/* Linux filters by tuple since 5.8, and by status since 5.15. Older kernels ignore the attributes.
 * A new request has room for all of them. */
static void put_filter(struct nl_msg *request, const struct conntrack_filter *filter)
{
    const bool has_address = conntrack_filters_address(filter);
    const uint32_t fields = (has_address ? FILTER_DESTINATION : 0) |
                            (filter->protocol != 0 ? FILTER_PROTOCOL : 0) |
                            (filter->port != 0 ? FILTER_PORTS : 0);

    if (filter->is_translated) {
        netlink_put_u32(request, CTA_STATUS, htonl(IPS_DST_NAT));
        netlink_put_u32(request, CTA_STATUS_MASK, htonl(IPS_DST_NAT));
    }
    if (request == nullptr || fields == 0)
        return;
    struct nlattr *nest = nla_nest_start(request, CTA_TUPLE_ORIG | NLA_F_NESTED);

    if (has_address)
        put_destination(request, filter->address);
    if (filter->protocol != 0)
        put_protocol(request, filter);
    (void)nla_nest_end(request, nest);
    nest = nla_nest_start(request, CTA_FILTER | NLA_F_NESTED);
    netlink_put_u32(request, CTA_FILTER_ORIG_FLAGS, fields);
    (void)nla_nest_end(request, nest);
}

/* --- entries --- */

/* Returns the state as one of TCP_CONNTRACK_*, or TCP_CONNTRACK_NONE for another protocol. */
static uint8_t tcp_state_of(struct nlattr *info)
{
    const struct netlink_attributes protocol = netlink_parse_nested(info);
    const struct netlink_attributes tcp = netlink_parse_nested(protocol.by_type[CTA_PROTOINFO_TCP]);
    const struct nlattr *state = tcp.by_type[CTA_PROTOINFO_TCP_STATE];

    return state != nullptr ? nla_get_u8(state) : TCP_CONNTRACK_NONE;
}

/* The range also includes SYN_RECV, ESTABLISHED, FIN_WAIT and CLOSE_WAIT. */
static bool is_open(uint8_t state)
{
    return state >= TCP_CONNTRACK_SYN_SENT && state <= TCP_CONNTRACK_LAST_ACK;
}

/* One direction of a tracked connection. */
struct tuple {
    struct conf_address source;
    struct conf_address destination;
    uint16_t source_port;
    uint16_t destination_port;
    uint8_t protocol;
    bool has_zone;
};

static bool read_tuple(struct nlattr *attribute, uint8_t family, struct tuple *ret)
{
    const struct netlink_attributes tuple = netlink_parse_nested(attribute);
    const struct netlink_attributes addresses = netlink_parse_nested(tuple.by_type[CTA_TUPLE_IP]);
    const struct netlink_attributes ports = netlink_parse_nested(tuple.by_type[CTA_TUPLE_PROTO]);
    const bool ipv4 = family == AF_INET;
    const size_t bytes = conf_family_bytes(family);

    *ret = (struct tuple){.source.family = family,
                          .destination.family = family,
                          .has_zone = tuple.by_type[CTA_TUPLE_ZONE] != nullptr};
    (void)netlink_get(ports.by_type[CTA_PROTO_SRC_PORT], &ret->source_port, sizeof(uint16_t));
    (void)netlink_get(ports.by_type[CTA_PROTO_DST_PORT], &ret->destination_port, sizeof(uint16_t));
    return netlink_get(addresses.by_type[ipv4 ? CTA_IP_V4_SRC : CTA_IP_V6_SRC], ret->source.bytes,
                       bytes) &&
           netlink_get(addresses.by_type[ipv4 ? CTA_IP_V4_DST : CTA_IP_V6_DST],
                       ret->destination.bytes, bytes) &&
           netlink_get(ports.by_type[CTA_PROTO_NUM], &ret->protocol, sizeof(ret->protocol));
}

static void read_entry_count(void *arg, struct nlmsghdr *answer)
{
    const struct netlink_attributes all = netlink_parse(answer, sizeof(struct nfgenmsg));

    (void)netlink_get(all.by_type[CTA_STATS_GLOBAL_ENTRIES], arg, sizeof(uint32_t));
}

uint32_t conntrack_count(struct netlink *netfilter)
{
    struct nl_msg *request = conntrack_request(IPCTNL_MSG_CT_GET_STATS, 0, AF_UNSPEC);
    uint32_t entries = htonl(1);

    if (netlink_query(netfilter, request, NETLINK_VISITOR(read_entry_count, &entries)) < 0)
        return 0;
    return ntohl(entries);
}

struct sweep {
    struct channels *kernel;
    struct conntrack_visitor visitor;
    bool needs_open;
};

static void visit_entry(void *arg, struct nlmsghdr *answer)
{
    /* With CTA_ID, a newer entry with the same addresses and ports stays. */
    static const int keys[] = {CTA_TUPLE_ORIG | NLA_F_NESTED, CTA_ZONE, CTA_ID};
    const struct sweep *sweep = arg;
    const struct nfgenmsg *header = nlmsg_data(answer);
    const struct netlink_attributes all = netlink_parse(answer, sizeof(*header));
    const uint32_t status = ntohl(netlink_get_u32(all.by_type[CTA_STATUS]));
    const uint8_t state = tcp_state_of(all.by_type[CTA_PROTOINFO]);
    struct tuple request;
    struct tuple reply;

    channels_note_progress(sweep->kernel);
    if ((sweep->needs_open && !is_open(state)) ||
        !read_tuple(all.by_type[CTA_TUPLE_ORIG], header->nfgen_family, &request) ||
        !read_tuple(all.by_type[CTA_TUPLE_REPLY], header->nfgen_family, &reply))
        return;
    struct conntrack_entry entry = {.client = request.source,
                                    .source = reply.destination,
                                    .address = request.destination,
                                    .target = reply.source,
                                    .client_port = ntohs(request.source_port),
                                    .source_port = ntohs(reply.destination_port),
                                    .port = ntohs(request.destination_port),
                                    .target_port = ntohs(reply.source_port),
                                    .protocol = request.protocol,
                                    .is_translated = (status & IPS_DST_NAT) != 0,
                                    .is_masqueraded = (status & IPS_SRC_NAT) != 0,
                                    .is_established = request.protocol == IPPROTO_TCP &&
                                                      (status & IPS_ASSURED) != 0,
                                    .is_connecting = state == TCP_CONNTRACK_SYN_SENT,
                                    .is_open = is_open(state),
                                    .has_zone = request.has_zone,
                                    .key = all.by_type[CTA_TUPLE_ORIG]};

    /* Open vSwitch stores arbitrary numbers in the labels of its zones. */
    if (all.by_type[CTA_ZONE] == nullptr)
        (void)netlink_get(all.by_type[CTA_LABELS], entry.labels, sizeof(entry.labels));
    if (!sweep->visitor.is_outdated(sweep->visitor.arg, &entry))
        return;
    struct nl_msg *removal = conntrack_request(IPCTNL_MSG_CT_DELETE, 0, header->nfgen_family);
    for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
        const struct nlattr *key = all.by_type[keys[i] & NLA_TYPE_MASK];

        if (key != nullptr)
            netlink_put(removal, keys[i], nla_data(key), (size_t)nla_len(key));
    }
    (void)netlink_command(&sweep->kernel->netfilter, removal);
}

void conntrack_sweep(struct channels *kernel, struct conntrack_filter filter,
                     struct conntrack_visitor visitor)
{
    struct sweep sweep = {kernel, visitor, filter.is_open};

    /* A dump walks all hash buckets even if the table is empty. */
    if (conntrack_count(&kernel->netfilter) == 0)
        return;
    struct nl_msg *request = conntrack_request(IPCTNL_MSG_CT_GET, NLM_F_DUMP, filter.family);

    put_filter(request, &filter);
    (void)netlink_query(&kernel->netfilter, request, NETLINK_VISITOR(visit_entry, &sweep));
}

void conntrack_set_label(struct netlink *netfilter, const struct conntrack_entry *entry,
                         unsigned label, bool is_set)
{
    struct nl_msg *change = conntrack_request(IPCTNL_MSG_CT_NEW, 0, entry->client.family);
    uint32_t bit[ARRAY_SIZE(entry->labels)] = {};
    const uint32_t none[ARRAY_SIZE(bit)] = {};

    bit[label / 32] = UINT32_C(1) << label % 32;
    netlink_put(change, CTA_TUPLE_ORIG | NLA_F_NESTED, nla_data(entry->key),
                (size_t)nla_len(entry->key));
    netlink_put(change, CTA_LABELS, is_set ? bit : none, sizeof(bit));
    netlink_put(change, CTA_LABELS_MASK, bit, sizeof(bit));
    (void)netlink_command(netfilter, change);
}

bool conntrack_has_label(const struct conntrack_entry *entry, unsigned label)
{
    return (entry->labels[label / 32] >> label % 32 & 1) != 0;
}

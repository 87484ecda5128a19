// SPDX-License-Identifier: MIT
#include "base/listing.h"

#include "base/topology.h"

#include "common/array.h"

#include <errno.h>
#include <linux/inet_diag.h>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_conntrack_tcp.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>

/* Returns the list for the connection's VIP, or nullptr if that VIP was not requested. struct flow
 * records no interface, so a link-local address that several VIPs share matches none of them. */
static struct flows *listing_find(struct listing *listing, const struct flow *flow)
{
    EACH_BIT (slot, listing->vips) {
        const struct vip_ref vip = {listing->conf, slot};
        const int index = vip_ref_find(vip, flow->family, flow->vip);

        if (index >= 0)
            return conf_address_is_ambiguous(vip.conf, vip_ref_address(vip, (unsigned)index))
                       ? nullptr
                       : &listing->flows[vip.index];
    }
    return nullptr;
}

/* --- sockets --- */

#define BIT(state) (1U << (state))

/* The top bit is TCP_NEW_SYN_RECV, which the kernel's headers do not export. */
#define STATES_ALL (0x1fffU & ~(BIT(TCP_CLOSE) | BIT(TCP_TIME_WAIT)))

/* One step of the inet_diag filter program: accept the socket if it has this local address,
 * otherwise continue with the next step. */
struct condition {
    struct inet_diag_bc_op compare;
    uint8_t family; /* this and the next four fields are struct inet_diag_hostcond */
    uint8_t prefix;
    uint16_t unused;
    int32_t port;
    uint8_t address[16];
    struct inet_diag_bc_op accept;
};
static_assert(sizeof(struct condition) == 32 &&
                  offsetof(struct condition, address) ==
                      sizeof(struct inet_diag_bc_op) + sizeof(struct inet_diag_hostcond),
              "as the kernel reads it");

/* The number of conditions that fit into one netlink attribute. */
#define CONDITIONS_MAX 1000
static_assert(CONDITIONS_MAX >= CONF_ADDRESSES_MAX, "the VIPs have no more addresses");

static struct condition condition_of(const struct conf_address *address, size_t after)
{
    struct condition one = {
        .compare = {INET_DIAG_BC_S_COND, offsetof(struct condition, accept), sizeof(one)},
        .family = address->family,
        .prefix = conf_address_bits(address),
        .port = -1,
        .accept = {INET_DIAG_BC_JMP, sizeof(struct inet_diag_bc_op), 0},
    };

    memcpy(one.address, address->bytes, sizeof(one.address));
    /* A jump to the exact end of the program accepts the socket, and a jump past it rejects. */
    one.accept.no = (uint16_t)(sizeof(one.accept) + after * sizeof(one));
    if (after == 0)
        one.compare.no = (uint16_t)(sizeof(one) + sizeof(struct inet_diag_bc_op));
    return one;
}

/* Returns the time since the socket last accepted a segment, or 0 if the kernel does not say. */
static uint32_t idle_ms_of(struct nlmsghdr *answer)
{
    const struct nlattr *attribute =
        nlmsg_find_attr(answer, sizeof(struct inet_diag_msg), INET_DIAG_INFO);
    struct tcp_info info = {};

    (void)nla_memcpy(&info, attribute, sizeof(info));
    return info.tcpi_last_ack_recv < info.tcpi_last_data_recv ? info.tcpi_last_ack_recv
                                                              : info.tcpi_last_data_recv;
}

static void visit_socket(void *arg, struct nlmsghdr *answer)
{
    struct listing *listing = arg;
    const struct inet_diag_msg *socket = nlmsg_data(answer);
    /* IPv4 connections accepted by a dual-stack listener appear as IPv6 sockets. */
    const bool mapped =
        socket->idiag_family == AF_INET6 && IN6_IS_ADDR_V4MAPPED(socket->id.idiag_src);
    const bool opens = socket->idiag_state == TCP_LISTEN || socket->idiag_state == TCP_SYN_SENT;
    struct flow flow = {.family = mapped ? AF_INET : socket->idiag_family,
                        .client_port = socket->id.idiag_dport,
                        .vip_port = socket->id.idiag_sport,
                        .kind = opens ? FLOW_OPENING : FLOW_SOCKET};

    memcpy(flow.client, socket->id.idiag_dst + (mapped ? 3 : 0), conf_family_bytes(flow.family));
    memcpy(flow.vip, socket->id.idiag_src + (mapped ? 3 : 0), conf_family_bytes(flow.family));
    struct flows *flows = listing_find(listing, &flow);
    if (flows != nullptr && (listing->idle_ms == 0 || idle_ms_of(answer) >= listing->idle_ms))
        (void)flows_add(flows, &flow);
}

/* Writes one condition for each address of the requested VIPs, and returns their number. */
static size_t write_filter(const struct listing *listing, struct condition *ret)
{
    const struct conf *conf = listing->conf;
    size_t count = 0;
    size_t done = 0;

    EACH_BIT (slot, listing->vips)
        count += conf->vips[slot].address_count;
    EACH_BIT (slot, listing->vips) {
        const struct conf_vip *vip = &conf->vips[slot];

        for (unsigned i = 0; i < vip->address_count; i++, done++)
            ret[done] = condition_of(&conf->addresses[vip->address_first + i], count - 1 - done);
    }
    return count;
}

[[nodiscard]] static int list_family(struct netlink *diag, struct listing *listing, uint8_t family)
{
    const struct inet_diag_req_v2 header = {.sdiag_family = family,
                                            .sdiag_protocol = IPPROTO_TCP,
                                            .idiag_ext =
                                                listing->idle_ms != 0 ? BIT(INET_DIAG_INFO - 1) : 0,
                                            .idiag_states = STATES_ALL};
    struct condition conditions[CONF_ADDRESSES_MAX];
    struct nl_msg *request =
        netlink_request(SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, &header, sizeof(header));
    const size_t count = write_filter(listing, conditions);

    netlink_put(request, INET_DIAG_REQ_BYTECODE, conditions, count * sizeof(*conditions));
    const int result = netlink_query(diag, request, NETLINK_VISITOR(visit_socket, listing));

    return result == -ENOENT && family == AF_INET6 ? 0 : result; /* a kernel without IPv6 */
}

[[nodiscard]] static int list_sockets(struct netlink *diag, struct listing *listing)
{
    const int result = list_family(diag, listing, AF_INET);

    return result < 0 ? result : list_family(diag, listing, AF_INET6);
}

static void note_cookie(void *arg, struct nlmsghdr *answer)
{
    const struct inet_diag_msg *socket = nlmsg_data(answer);
    struct inet_diag_req_v2 *request = arg;

    if (socket->idiag_state != TCP_LISTEN)
        memcpy(request->id.idiag_cookie, socket->id.idiag_cookie, sizeof(socket->id.idiag_cookie));
}

void listing_abort_socket(struct netlink *diag, const struct flow *flow)
{
    struct inet_diag_req_v2 header = {
        .sdiag_family = flow->family,
        .sdiag_protocol = IPPROTO_TCP,
        .id = {.idiag_sport = flow->vip_port,
               .idiag_dport = flow->client_port,
               .idiag_cookie = {INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE}}};

    memcpy(header.id.idiag_src, flow->vip, sizeof(flow->vip));
    memcpy(header.id.idiag_dst, flow->client, sizeof(flow->client));
    /* If the connection has gone, SOCK_DESTROY would hit the listener instead. Looking up the
     * connection's cookie first prevents that. */
    if (netlink_query(diag, netlink_request(SOCK_DIAG_BY_FAMILY, 0, &header, sizeof(header)),
                      NETLINK_VISITOR(note_cookie, &header)) == 0 &&
        header.id.idiag_cookie[0] != INET_DIAG_NOCOOKIE)
        (void)netlink_command(diag, netlink_request(SOCK_DESTROY, 0, &header, sizeof(header)));
}

void listing_abort_all(struct netlink *diag, struct vip_ref vip, uint64_t idle_ms,
                       const struct flows *spared, struct flows *aborted)
{
    struct listing listing = {
        .conf = vip.conf, .vips = UINT32_C(1) << vip.index, .idle_ms = idle_ms};
    struct flows *found = &listing.flows[vip.index];

    (void)list_sockets(diag, &listing);
    for (size_t i = 0; i < found->count; i++) {
        if (found->items[i].kind == FLOW_SOCKET && !flows_contain(spared, &found->items[i])) {
            listing_abort_socket(diag, &found->items[i]);
            (void)flows_add(aborted, &found->items[i]);
        }
    }
    flows_clear(found);
}

/* --- conntrack --- */

/* CTA_STATUS_MASK, new in Linux 5.15; older kernels ignore it and list everything. The address
 * filter is not used, because many kernels invert it for IPv6. */
#define ATTRIBUTE_STATUS_MASK 26

/* Listing the NAT connections before a release delays that release, so it is skipped if the
 * conntrack table has more entries than this. */
#define PREVIEW_ENTRIES_MAX 20000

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

/* Classifies a DNAT connection. A server on a VIP's link may use the VIP as its gateway, so its
 * replies are certain to return here only after SNAT to this host's own address. */
static enum flow_kind classify_dnat(struct search *search, const struct tuple *request,
                                    const struct tuple *reply)
{
    const bool replies_here = !conf_address_equal(&reply->destination, &request->source) &&
                              !conf_has_vip_address(search->listing->conf, &reply->destination);

    if (conf_address_equal(&reply->source, &request->destination))
        return FLOW_TRANSLATED; /* redirected to another port of the VIP */
    const enum routing_target target = routing_find_target(&search->targets, &reply->source);
    return target == ROUTING_HERE || (target == ROUTING_VIP_LINK && replies_here) ? FLOW_TRANSLATED
                                                                                  : FLOW_ROUTED;
}

/* Converts a conntrack tuple whose destination is the VIP to a struct flow. */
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

static void visit_conntrack(void *arg, struct nlmsghdr *answer)
{
    struct search *search = arg;
    const struct nfgenmsg *header = nlmsg_data(answer);
    const struct netlink_attributes all = netlink_parse(answer, sizeof(*header));
    const uint32_t status = ntohl(netlink_get_u32(all.by_type[CTA_STATUS]));
    struct tuple request;
    struct tuple reply;

    if ((status & IPS_NAT_MASK) == 0 || !is_open(tcp_state_of(all.by_type[CTA_PROTOINFO])) ||
        !read_tuple(all.by_type[CTA_TUPLE_ORIG], header->nfgen_family, &request) ||
        !read_tuple(all.by_type[CTA_TUPLE_REPLY], header->nfgen_family, &reply))
        return;
    struct flow flow = flow_of(&request);
    struct flows *flows =
        (status & IPS_DST_NAT) != 0 ? listing_find(search->listing, &flow) : nullptr;
    if (flows != nullptr) {
        flow.kind = classify_dnat(search, &request, &reply);
        (void)flows_add(flows, &flow);
    }
    flow = flow_of(&reply);
    flows = (status & IPS_SRC_NAT) != 0 ? listing_find(search->listing, &flow) : nullptr;
    if (flows != nullptr && search->listing->is_nat_only)
        (void)flows_add(flows, &flow);
}

static void read_entry_count(void *arg, struct nlmsghdr *answer)
{
    const struct netlink_attributes all = netlink_parse(answer, sizeof(struct nfgenmsg));

    (void)netlink_get(all.by_type[CTA_STATS_GLOBAL_ENTRIES], arg, sizeof(uint32_t));
}

static struct nl_msg *conntrack_request(int type, int flags, uint8_t family)
{
    const struct nfgenmsg header = {.nfgen_family = family, .version = NFNETLINK_V0};

    return netlink_request(NFNL_SUBSYS_CTNETLINK << 8 | type, flags, &header, sizeof(header));
}

/* Call this before a dump, which walks all hash buckets even if the table is empty. */
static uint32_t count_conntrack(struct netlink *netfilter)
{
    struct nl_msg *request = conntrack_request(IPCTNL_MSG_CT_GET_STATS, 0, AF_UNSPEC);
    uint32_t entries = htonl(1);

    if (netlink_query(netfilter, request, NETLINK_VISITOR(read_entry_count, &entries)) < 0)
        return 0;
    return ntohl(entries);
}

static void list_conntrack(struct channels *kernel, struct listing *listing)
{
    struct netlink *netfilter = &kernel->netfilter;
    struct search search = {listing, {.route = &kernel->route, .conf = listing->conf}};
    const uint32_t entries = count_conntrack(netfilter);

    if (entries == 0 || (listing->is_nat_only && entries > PREVIEW_ENTRIES_MAX))
        return;
    struct nl_msg *request = conntrack_request(IPCTNL_MSG_CT_GET, NLM_F_DUMP, AF_UNSPEC);
    if (!listing->is_nat_only) {
        netlink_put_u32(request, CTA_STATUS, htonl(IPS_DST_NAT));
        netlink_put_u32(request, ATTRIBUTE_STATUS_MASK, htonl(IPS_DST_NAT));
    }
    (void)netlink_query(netfilter, request, NETLINK_VISITOR(visit_conntrack, &search));
}

int listing_run(struct channels *kernel, struct listing *listing)
{
    const int result = listing->is_nat_only ? 0 : list_sockets(&kernel->diag, listing);

    list_conntrack(kernel, listing);
    return result;
}

struct purge {
    struct netlink *netfilter;
    bool (*is_outdated)(void *arg, const struct conntrack_entry *entry);
    void *arg;
};

static void visit_outdated(void *arg, struct nlmsghdr *answer)
{
    /* With CTA_ID, a newer entry with the same addresses and ports stays. */
    static const int keys[] = {CTA_TUPLE_ORIG | NLA_F_NESTED, CTA_ZONE, CTA_ID};
    const struct purge *purge = arg;
    const struct nfgenmsg *header = nlmsg_data(answer);
    const struct netlink_attributes all = netlink_parse(answer, sizeof(*header));
    const uint32_t status = ntohl(netlink_get_u32(all.by_type[CTA_STATUS]));
    struct tuple request;
    struct tuple reply;

    if (!read_tuple(all.by_type[CTA_TUPLE_ORIG], header->nfgen_family, &request) ||
        !read_tuple(all.by_type[CTA_TUPLE_REPLY], header->nfgen_family, &reply))
        return;
    const uint8_t state = tcp_state_of(all.by_type[CTA_PROTOINFO]);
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
                                    .is_established = request.protocol == IPPROTO_TCP &&
                                                      (status & IPS_ASSURED) != 0,
                                    .is_connecting = state == TCP_CONNTRACK_SYN_SENT,
                                    .is_open = is_open(state),
                                    .has_zone = request.has_zone,
                                    .key = all.by_type[CTA_TUPLE_ORIG]};

    /* Open vSwitch stores arbitrary numbers in the labels of its zones. */
    if (all.by_type[CTA_ZONE] == nullptr)
        (void)netlink_get(all.by_type[CTA_LABELS], entry.labels, sizeof(entry.labels));
    if (!purge->is_outdated(purge->arg, &entry))
        return;
    struct nl_msg *removal = conntrack_request(IPCTNL_MSG_CT_DELETE, 0, header->nfgen_family);
    for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
        const struct nlattr *key = all.by_type[keys[i] & NLA_TYPE_MASK];

        if (key != nullptr)
            netlink_put(removal, keys[i], nla_data(key), (size_t)nla_len(key));
    }
    (void)netlink_command(purge->netfilter, removal);
}

void listing_purge_conntrack(struct netlink *netfilter,
                             bool (*is_outdated)(void *arg, const struct conntrack_entry *entry),
                             void *arg)
{
    struct purge purge = {netfilter, is_outdated, arg};

    if (count_conntrack(netfilter) > 0)
        (void)netlink_query(netfilter, conntrack_request(IPCTNL_MSG_CT_GET, NLM_F_DUMP, AF_UNSPEC),
                            NETLINK_VISITOR(visit_outdated, &purge));
}

void listing_set_label(struct netlink *netfilter, const struct conntrack_entry *entry,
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

bool listing_has_label(const struct conntrack_entry *entry, unsigned label)
{
    return (entry->labels[label / 32] >> label % 32 & 1) != 0;
}

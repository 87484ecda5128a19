// SPDX-License-Identifier: MIT
#include "base/listing.h"

#include <errno.h>
#include <linux/inet_diag.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>

unsigned listing_find_vip(const struct conf *conf, uint32_t vips,
                          const struct conf_address *address)
{
    EACH_BIT (slot, vips) {
        const struct vip_ref vip = {conf, slot};
        const int index = vip_ref_find(vip, address->family, address->bytes);

        if (index >= 0)
            return conf_address_is_ambiguous(conf, vip_ref_address(vip, (unsigned)index)) ? VIPS_MAX
                                                                                          : slot;
    }
    return VIPS_MAX;
}

/* Returns the list for the connection's VIP, or nullptr if that VIP was not requested. */
static struct flows *listing_find(struct listing *listing, const struct flow *flow)
{
    const struct conf_address address = flow_address(flow, flow->vip);
    const unsigned vip = listing_find_vip(listing->conf, listing->vips, &address);

    return vip < VIPS_MAX ? &listing->flows[vip] : nullptr;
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

int listing_add_sockets(struct netlink *diag, struct listing *listing)
{
    const int result = list_sockets(diag, listing);

    EACH_BIT (vip, result == 0 ? listing->confirmed_vips : 0)
        if (listing->flows[vip].count == 0)
            return list_sockets(diag, listing);
    return result;
}

static void note_cookie(void *arg, struct nlmsghdr *answer)
{
    const struct inet_diag_msg *socket = nlmsg_data(answer);
    struct inet_diag_req_v2 *request = arg;

    if (socket->idiag_state != TCP_LISTEN)
        memcpy(request->id.idiag_cookie, socket->id.idiag_cookie, sizeof(socket->id.idiag_cookie));
}

void listing_abort_socket(struct channels *kernel, const struct flow *flow)
{
    struct netlink *diag = &kernel->diag;
    struct inet_diag_req_v2 header = {
        .sdiag_family = flow->family,
        .sdiag_protocol = IPPROTO_TCP,
        .id = {.idiag_sport = flow->vip_port,
               .idiag_dport = flow->client_port,
               .idiag_cookie = {INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE}}};

    channels_note_progress(kernel);
    memcpy(header.id.idiag_src, flow->vip, sizeof(flow->vip));
    memcpy(header.id.idiag_dst, flow->client, sizeof(flow->client));
    /* If the connection has gone, SOCK_DESTROY would hit the listener instead. Looking up the
     * connection's cookie first prevents that. */
    if (netlink_query(diag, netlink_request(SOCK_DIAG_BY_FAMILY, 0, &header, sizeof(header)),
                      NETLINK_VISITOR(note_cookie, &header)) == 0 &&
        header.id.idiag_cookie[0] != INET_DIAG_NOCOOKIE)
        (void)netlink_command(diag, netlink_request(SOCK_DESTROY, 0, &header, sizeof(header)));
}

void listing_abort_all(struct channels *kernel, struct vip_ref vip, uint64_t idle_ms,
                       const struct flows *spared, struct flows *aborted)
{
    struct listing listing = {
        .conf = vip.conf, .vips = UINT32_C(1) << vip.index, .idle_ms = idle_ms};
    struct flows *found = &listing.flows[vip.index];

    (void)list_sockets(&kernel->diag, &listing);
    for (size_t i = 0; i < found->count; i++) {
        if (found->items[i].kind == FLOW_SOCKET && !flows_contain(spared, &found->items[i])) {
            listing_abort_socket(kernel, &found->items[i]);
            (void)flows_add(aborted, &found->items[i]);
        }
    }
    flows_clear(found);
}

/* --- conntrack --- */

/* Listing the NAT connections before a release delays that release, so it is skipped if the
 * conntrack table has more entries than this. */
#define PREVIEW_ENTRIES_MAX 20000

/* A server on a VIP's link may use the VIP as its gateway, so its replies are certain to return
 * here only after SNAT to this host's own address. */
static enum flow_kind classify_dnat(struct routing_targets *targets,
                                    const struct conntrack_entry *entry)
{
    const bool replies_here = !conf_address_equal(&entry->source, &entry->client) &&
                              !conf_has_vip_address(targets->conf, &entry->source);

    if (conf_address_equal(&entry->target, &entry->address))
        return FLOW_TRANSLATED; /* redirected to another port of the VIP */
    const enum routing_target target = routing_find_target(targets, &entry->target);
    return target == ROUTING_HERE || (target == ROUTING_VIP_LINK && replies_here) ? FLOW_TRANSLATED
                                                                                  : FLOW_ROUTED;
}

bool listing_is_served(struct routing_targets *targets, const struct conntrack_entry *entry)
{
    return entry->is_translated && classify_dnat(targets, entry) == FLOW_TRANSLATED;
}

struct flow listing_flow_of(const struct conntrack_entry *entry)
{
    struct flow ret = {.family = entry->client.family,
                       .vip_port = htons(entry->port),
                       .client_port = htons(entry->client_port),
                       .kind = FLOW_ROUTED};

    memcpy(ret.vip, entry->address.bytes, sizeof(ret.vip));
    memcpy(ret.client, entry->client.bytes, sizeof(ret.client));
    return ret;
}

void listing_add_entry(struct listing *listing, struct routing_targets *targets,
                       const struct conntrack_entry *entry)
{
    if (!entry->is_open)
        return;
    struct flow flow = listing_flow_of(entry);
    struct flows *flows = entry->is_translated ? listing_find(listing, &flow) : nullptr;

    if (flows != nullptr) {
        flow.kind = classify_dnat(targets, entry);
        (void)flows_add(flows, &flow);
    }
    if (!listing->is_nat_only || !entry->is_masqueraded)
        return;
    /* After SNAT to a VIP, it is the replies that go to the VIP. */
    flow = listing_flow_of(&(struct conntrack_entry){.client = entry->target,
                                                     .address = entry->source,
                                                     .client_port = entry->target_port,
                                                     .port = entry->source_port});
    flows = listing_find(listing, &flow);
    if (flows != nullptr)
        (void)flows_add(flows, &flow);
}

struct search {
    struct listing *listing;
    struct routing_targets targets;
};

static bool visit_entry(void *arg, const struct conntrack_entry *entry)
{
    struct search *search = arg;

    listing_add_entry(search->listing, &search->targets, entry);
    return false;
}

int listing_run(struct channels *kernel, struct listing *listing)
{
    struct search search = {listing, {.route = &kernel->route, .conf = listing->conf}};
    const struct conntrack_visitor visitor = {visit_entry, &search};

    if (listing->is_nat_only) {
        if (conntrack_count(&kernel->netfilter) <= PREVIEW_ENTRIES_MAX)
            conntrack_sweep(kernel, (struct conntrack_filter){.is_open = true}, visitor);
        return 0;
    }
    const int result = listing_add_sockets(&kernel->diag, listing);
    struct conntrack_filter filter = conntrack_filter_vips(listing->conf, listing->vips);

    filter.is_translated = filter.is_open = true;
    conntrack_sweep(kernel, filter, visitor);
    return result;
}

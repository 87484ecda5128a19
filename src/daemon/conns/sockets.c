// SPDX-License-Identifier: MIT
#include "listing.h"

#include <errno.h>
#include <linux/inet_diag.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>

#define BIT(state) (1U << (state))

/* The last of them is for a handshake under way; the kernel's headers keep its name. */
#define STATES_ALL (0x1fffU & ~(BIT(TCP_CLOSE) | BIT(TCP_TIME_WAIT)))

/* The kernel compares with each address in turn. This is one piece of that program: "if it is this
 * address, go to the end; else on with the next piece". */
struct condition {
    struct inet_diag_bc_op compare;
    uint8_t family; /* from here on as struct inet_diag_hostcond */
    uint8_t prefix;
    uint16_t unused;
    int32_t port;
    uint8_t address[16];
    struct inet_diag_bc_op accept;
};
_Static_assert(sizeof(struct condition) == 32 &&
                   offsetof(struct condition, address) ==
                       sizeof(struct inet_diag_bc_op) + sizeof(struct inet_diag_hostcond),
               "as the kernel reads it");

/* What fits into one attribute. */
#define CONDITIONS_MAX 1000
_Static_assert(CONDITIONS_MAX >= CONF_ADDRESSES_MAX, "the VIPs have no more addresses");

static struct condition condition_of(const struct conf_address *address, size_t after)
{
    struct condition one = {
        .compare = {INET_DIAG_BC_S_COND, offsetof(struct condition, accept), sizeof(one)},
        .family = address->family,
        .prefix = address->family == AF_INET ? 32 : 128,
        .port = -1,
        .accept = {INET_DIAG_BC_JMP, sizeof(struct inet_diag_bc_op), 0},
    };

    memcpy(one.address, address->bytes, sizeof(one.address));
    /* A jump to just behind the program accepts, one beyond that does not. */
    one.accept.no = (uint16_t)(sizeof(one.accept) + after * sizeof(one));
    if (after == 0)
        one.compare.no = (uint16_t)(sizeof(one) + sizeof(struct inet_diag_bc_op));
    return one;
}

static bool is_mapped(const uint32_t *address)
{
    return address[0] == 0 && address[1] == 0 && address[2] == htonl(0xffff);
}

static void visit(void *arg, struct nlmsghdr *answer)
{
    const struct inet_diag_msg *socket = nlmsg_data(answer);
    /* A program that listens for both families has its IPv4 connections in sockets of IPv6. */
    const bool mapped = socket->idiag_family == AF_INET6 && is_mapped(socket->id.idiag_src);
    const bool opens = socket->idiag_state == TCP_LISTEN || socket->idiag_state == TCP_SYN_SENT;
    struct flow flow = {.family = mapped ? AF_INET : socket->idiag_family,
                        .client_port = socket->id.idiag_dport,
                        .vip_port = socket->id.idiag_sport,
                        .kind = opens ? FLOW_OPENING : FLOW_SOCKET};
    struct flows *flows;

    memcpy(flow.client, socket->id.idiag_dst + (mapped ? 3 : 0), flow_bytes(flow.family));
    memcpy(flow.vip, socket->id.idiag_src + (mapped ? 3 : 0), flow_bytes(flow.family));
    flows = listing_find(arg, &flow);
    if (flows != NULL)
        (void)flows_add(flows, &flow);
}

/* Returns how many conditions there are: one for each address of the VIPs. */
static size_t write_filter(const struct listing *listing, struct condition *ret)
{
    const struct conf *conf = listing->conf;
    size_t count = 0;
    size_t done = 0;

    for (uint32_t left = listing->vips; left != 0; left &= left - 1)
        count += conf->vips[__builtin_ctz(left)].address_count;
    for (uint32_t left = listing->vips; left != 0; left &= left - 1) {
        const struct conf_vip *vip = &conf->vips[__builtin_ctz(left)];

        for (unsigned i = 0; i < vip->address_count; i++, done++)
            ret[done] = condition_of(&conf->addresses[vip->address_first + i], count - 1 - done);
    }
    return count;
}

static int list_family(struct netlink *diag, struct listing *listing, uint8_t family)
{
    const struct inet_diag_req_v2 header = {
        .sdiag_family = family, .sdiag_protocol = IPPROTO_TCP, .idiag_states = STATES_ALL};
    struct condition conditions[CONF_ADDRESSES_MAX];
    struct nl_msg *request =
        netlink_request(SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, &header, sizeof(header));
    const size_t count = write_filter(listing, conditions);

    netlink_put(request, INET_DIAG_REQ_BYTECODE, conditions, count * sizeof(*conditions));
    return netlink_query(diag, request, NETLINK_VISITOR(visit, listing));
}

int sockets_list(struct netlink *diag, struct listing *listing)
{
    int result = list_family(diag, listing, AF_INET);

    if (result < 0)
        return result;
    result = list_family(diag, listing, AF_INET6);
    return result == -ENOENT ? 0 : result; /* a kernel without IPv6 */
}

static void note_cookie(void *arg, struct nlmsghdr *answer)
{
    const struct inet_diag_msg *socket = nlmsg_data(answer);
    struct inet_diag_req_v2 *request = arg;

    if (socket->idiag_state != TCP_LISTEN)
        memcpy(request->id.idiag_cookie, socket->id.idiag_cookie, sizeof(socket->id.idiag_cookie));
}

void sockets_abort(struct netlink *diag, const struct flow *flow)
{
    struct inet_diag_req_v2 header = {
        .sdiag_family = flow->family,
        .sdiag_protocol = IPPROTO_TCP,
        .id = {.idiag_sport = flow->vip_port,
               .idiag_dport = flow->client_port,
               .idiag_cookie = {INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE}}};

    memcpy(header.id.idiag_src, flow->vip, sizeof(flow->vip));
    memcpy(header.id.idiag_dst, flow->client, sizeof(flow->client));
    /* The kernel would fall back to the listener if the connection had gone. It never matches the
     * cookie of a connection, so the cookie is asked for first. */
    if (netlink_query(diag, netlink_request(SOCK_DIAG_BY_FAMILY, 0, &header, sizeof(header)),
                      NETLINK_VISITOR(note_cookie, &header)) == 0 &&
        header.id.idiag_cookie[0] != INET_DIAG_NOCOOKIE)
        (void)netlink_command(diag, netlink_request(SOCK_DESTROY, 0, &header, sizeof(header)));
}

// SPDX-License-Identifier: MIT
#include "pools/ports.h"

#include "base/listing.h"
#include "base/parking.h"

#include "common/array.h"
#include "common/clock.h"
#include "common/fd.h"
#include "common/span.h"
#include "ipc/alive.h"
#include "ipc/checker.h"
#include "log/log.h"

#include <errno.h>
#include <linux/filter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/rtnetlink.h>
#include <netinet/in.h>
#include <string.h>

/* How often the guard is renewed. That waits for the next regular wake-up. */
#define GUARD_RENEW_S 60U

/* The least time between two repairs of the guard, in case another program keeps removing it. */
#define GUARD_REPAIR_NS (100 * NS_PER_MS)

/* Reading a large conntrack table takes long. The delay lets a handover go first, and lets the
 * addresses that move together share one pass. */
#define SWEEP_DELAY_NS (10 * NS_PER_MS)

/* How often the host is examined while it holds a closed address. Otherwise that waits for the next
 * regular wake-up. */
#define REVIEW_EVERY_NS (4 * NS_PER_S)
/* After an address has come or gone, a handover goes first. */
#define REVIEW_DELAY_NS (250 * NS_PER_MS)

#define RESERVED_TEXT "the address belongs to a node or to the gateway"

/* The most messages to read from one socket in one loop iteration. */
#define MESSAGES_MAX 64

/* --- conntrack --- */

/* A program on this host connects from the address itself. Once that has left, its packets cannot
 * even be sent, so no reset would ever come. */
static void abort_local_client(struct channels *kernel, const struct conntrack_entry *entry)
{
    struct flow flow = {.family = entry->address.family,
                        .vip_port = htons(entry->client_port),
                        .client_port = htons(entry->port)};

    memcpy(flow.vip, entry->address.bytes, sizeof(flow.vip));
    memcpy(flow.client, entry->address.bytes, sizeof(flow.client));
    listing_abort_socket(kernel, &flow);
}

bool ports_is_outdated(void *arg, const struct conntrack_entry *entry)
{
    const struct ports_sweep *sweep = arg;
    const struct ports *ports = sweep->ports;
    const unsigned vip = conf_vip_among(ports->conf, sweep->vips, &entry->address);

    if (vip == VIPS_MAX || entry->port == 0)
        return false;
    const bool is_local = (sweep->local & BIT(vip)) != 0;
    const enum mapping_fate fate = mapping_judge(&ports->rules.mappings[vip], entry, is_local);

    if (!is_local && entry->protocol == IPPROTO_TCP &&
        conf_address_equal(&entry->client, &entry->address))
        abort_local_client(ports->kernel, entry);
    if (entry->is_translated && (sweep->cut & BIT(vip)) != 0)
        return true;
    if (fate == MAPPING_VALID_IF_HOST)
        return !rtnetlink_is_local(&ports->kernel->route, &entry->target, 0);
    return fate == MAPPING_OUTDATED;
}

struct ports_sweep ports_begin_sweep(struct ports *ports)
{
    struct ports_sweep ret = {.ports = ports, .vips = ports->needs_sweep};

    EACH_BIT (vip, ret.vips)
        if (rtnetlink_is_local(&ports->kernel->route, conf_first_address(ports->conf, vip), 0))
            ret.local |= BIT(vip);
    ports->needs_sweep = 0;
    return ret;
}

/* Deletes outdated conntrack entries. The rules already reject their packets; now the next packet
 * of a UDP client finds the new container or holder. */
static void sweep_conntrack(struct ports *ports, uint32_t cut)
{
    struct ports_sweep sweep = ports_begin_sweep(ports);

    sweep.cut = cut;
    if (sweep.vips != 0)
        conntrack_sweep(ports->kernel, conntrack_filter_vips(ports->conf, sweep.vips),
                        (struct conntrack_visitor){ports_is_outdated, &sweep});
}

static bool needs_own_sweep(const struct ports *ports)
{
    return (ports->needs_sweep & ~ports->moving) != 0;
}

/* --- notifications --- */

[[nodiscard]] static int open_monitor(int protocol, int *ret)
{
    const struct sockaddr_nl any = {.nl_family = AF_NETLINK};

    *ret = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, protocol);
    if (*ret < 0 || bind(*ret, (const struct sockaddr *)&any, sizeof(any)) < 0)
        return -errno;
    return 0;
}

/* Passes a notification if the field that `load` reads equals `value`, or if it does not. */
static void attach_filter(int fd, struct sock_filter load, uint32_t value, bool if_equal)
{
    struct sock_filter steps[] = {
        load,
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, !if_equal, if_equal),
        BPF_STMT(BPF_RET | BPF_K, UINT32_MAX),
        BPF_STMT(BPF_RET | BPF_K, 0),
    };
    const struct sock_fprog program = {ARRAY_SIZE(steps), steps};

    (void)setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof(program));
}

/* This process's own changes could overflow the socket, which would call for the next repair. And
 * an address is watched by its local route, because the address itself is renewed all the time. */
static void filter_monitors(const struct ports *ports)
{
    const struct sock_filter sender =
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct nlmsghdr, nlmsg_pid));
    const struct sock_filter type =
        BPF_STMT(BPF_LD | BPF_B | BPF_ABS, NLMSG_HDRLEN + offsetof(struct rtmsg, rtm_type));

    attach_filter(ports->tables_fd, sender, ntohl(ports->kernel->netfilter.port), false);
    attach_filter(ports->routes_fd, type, RTN_LOCAL, true);
}

static void subscribe(int fd, int group, bool is_on)
{
    (void)setsockopt(fd, SOL_NETLINK, is_on ? NETLINK_ADD_MEMBERSHIP : NETLINK_DROP_MEMBERSHIP,
                     &group, sizeof(group));
}

static void update_monitors(const struct ports *ports, const struct conf *conf)
{
    subscribe(ports->tables_fd, NFNLGRP_NFTABLES, conf->pool_count > 0);
    subscribe(ports->routes_fd, RTNLGRP_IPV4_ROUTE, ports->rules.closed != 0);
    subscribe(ports->routes_fd, RTNLGRP_IPV6_ROUTE, ports->rules.closed != 0);
}

/* Every nftables object has the name of its table as its first attribute. */
static void note_table(void *arg, struct nlmsghdr *message)
{
    struct ports *ports = arg;
    const struct nlattr *name = nlmsg_find_attr(message, sizeof(struct nfgenmsg), NFTA_TABLE_NAME);

    if (message->nlmsg_pid != ports->kernel->netfilter.port && name != nullptr &&
        (nla_strcmp(name, ports->rules.guard_name) == 0 ||
         nla_strcmp(name, ports->outgoing.egress.rules.guard_name) == 0))
        ports->is_guard_damaged = true;
}

/* Notes a change of the local routes, by which `vips` may have come or gone. */
static void note_moves(struct ports *ports, uint32_t vips)
{
    if (!ports->has_new_route)
        ports->review_ns = clock_now_ns() + REVIEW_DELAY_NS;
    ports->has_new_route = true;
    ports->needs_sweep |= vips;
    outgoing_note_moves(&ports->outgoing, vips);
}

static void note_route(void *arg, struct nlmsghdr *message)
{
    struct ports *ports = arg;
    const struct rtmsg *header = nlmsg_data(message);
    struct conf_address address = {.family = header->rtm_family};

    (void)netlink_get(nlmsg_find_attr(message, sizeof(*header), RTA_DST), address.bytes,
                      conf_family_bytes(address.family));
    const unsigned vip = conf_vip_among(ports->conf, ports->rules.closed, &address);

    note_moves(ports, vip < VIPS_MAX ? BIT(vip) : 0);
}

/* --- the rules --- */

/* Returns how long a closed address may outlive this process, or 0 for ever. */
static uint32_t guard_life_s(const struct ports *ports)
{
    uint32_t longest_s = 0;

    EACH_BIT (vip, ports->rules.closed) {
        const uint32_t lease_s = ports->conf->vips[vip].kernel_lease_s;

        if (lease_s == 0)
            return 0;
        longest_s = lease_s > longest_s ? lease_s : longest_s;
    }
    return GUARD_RENEW_S + 2 * IPC_ALIVE_SLEEP_S + longest_s;
}

[[nodiscard]] static int write_guard(struct ports *ports)
{
    struct egress_rules *egress = &ports->outgoing.egress.rules;

    if (ports->is_guard_damaged && egress->has_guard)
        (void)egress_rules_write_guard(egress, 0);
    ports->guarded_ns = clock_now_ns();
    ports->is_guard_damaged = false;
    return port_rules_write_guard(&ports->rules, guard_life_s(ports));
}

/* In this order, each step can only block too much until the next one is done. */
[[nodiscard]] static int write_rules(struct ports *ports)
{
    int result = port_rules_write_mapping(&ports->rules);

    if (result < 0)
        return result;
    result = port_rules_write_binding(&ports->rules);
    if (result < 0 && ports->rules.has_binding)
        return result;
    if (result < 0 && !ports->has_warned)
        log_warning("cannot add an nftables table of family bridge: %s; while the daemon is "
                    "stalled, a mapped port may lead to the next container with the same address",
                    strerror(-result));
    ports->has_warned |= result < 0;
    return write_guard(ports);
}

/* Makes the addresses plain VIPs again. Their connections are cut off first. */
[[nodiscard]] static int open_addresses(struct ports *ports, uint32_t vips)
{
    vips &= ports->rules.closed;
    if (vips == 0)
        return 0;
    EACH_BIT (vip, vips)
        mapping_remove_containers(&ports->rules.mappings[vip]);
    (void)port_rules_write_mapping(&ports->rules);
    ports->needs_sweep |= vips;
    sweep_conntrack(ports, vips);
    outgoing_end(&ports->outgoing, vips);
    ports->rules.closed &= ~vips;
    const int result = write_rules(ports);
    if (result < 0)
        ports->rules.closed |= vips;
    return result;
}

/* The mappings of one loop iteration. They share one write, which rewrites all rules. */
struct batch {
    uint32_t received; /* a bit for each VIP that gets a reply */
    uint32_t changed;  /* a bit for each VIP whose rules have to be written */
    uint32_t closed;   /* port_rules.closed before the batch */
};

static const char *explain(int error)
{
    if (error == -EOPNOTSUPP || error == -ENOENT || error == -EINVAL)
        return "the kernel is older than 5.12, or lacks NAT for nftables";
    return error < 0 ? strerror(-error) : nullptr;
}

static bool has_room(const struct port_rules *rules, unsigned vip, const struct ipc_mapping *wanted)
{
    unsigned pairs = (unsigned)wanted->port_count * wanted->replica_count;

    EACH_BIT (other, rules->closed & ~BIT(vip))
        pairs += rules->mappings[other].port_count * rules->mappings[other].replica_count;
    return pairs <= PORT_RULES_PAIRS_MAX;
}

/* Returns nullptr, or why the mapping will not be in effect. */
static const char *apply_mapping(struct ports *ports, unsigned vip,
                                 const struct ipc_mapping *wanted, struct batch *batch)
{
    static const struct ipc_mapping none = {.kind = IPC_MAPPING_NONE};
    struct ipc_mapping_result *reply = &ports->results[vip];
    struct mapping *mapping = &ports->rules.mappings[vip];
    const char *refusal = nullptr;

    if (wanted->kind == IPC_MAPPING_PORTS && reply->obstacle == IPC_MISTAKE_RESERVED)
        return RESERVED_TEXT;
    reply->is_deferred = wanted->kind != IPC_MAPPING_NONE && ports->services[vip] != 0 &&
                         ports->services[vip] != wanted->service && reply->obstacle == 0 &&
                         rtnetlink_is_local(&ports->kernel->route, &wanted->address, 0);
    reply->is_too_large = reply->is_deferred == 0 && !has_room(&ports->rules, vip, wanted);
    if (reply->is_deferred != 0 || reply->is_too_large != 0)
        wanted = &none;
    if (wanted->kind != IPC_MAPPING_NONE)
        ports->services[vip] = wanted->service;
    if (wanted->kind == IPC_MAPPING_PLAIN)
        return explain(open_addresses(ports, BIT(vip)));
    if (wanted->kind == IPC_MAPPING_PORTS || (ports->rules.closed & BIT(vip)) != 0) {
        mapping->address = *conf_first_address(ports->conf, vip);
        refusal = mapping_update(mapping, wanted, &ports->kernel->route, ports->conf);
        ports->rules.closed |= BIT(vip);
        ports->obstacles.forward[vip] = ports->obstacles.input[vip] = (struct hook_traffic){};
        batch->changed |= BIT(vip);
    }
    return reply->is_too_large != 0 ? PORT_RULES_FULL : refusal;
}

static void handle_mapping(struct ports *ports, const struct ipc_mapping *wanted,
                           struct batch *batch)
{
    const unsigned vip = conf_vip_among(ports->conf, conf_pool_vips(ports->conf), &wanted->address);
    struct ipc_mapping_result reply = {.type = IPC_PORTS_RESULT, .serial = wanted->serial};

    if (vip == VIPS_MAX) {
        ipc_text_set(reply.refusal, sizeof(reply.refusal), "the address is in no pool");
        (void)ipc_send(ports->checker_fd, &reply);
        return;
    }
    reply.obstacle = (ports->reserved & BIT(vip)) != 0 ? IPC_MISTAKE_RESERVED : 0;
    ports->results[vip] = reply;
    batch->received |= BIT(vip);
    const char *refusal = apply_mapping(ports, vip, wanted, batch);

    if (refusal != nullptr)
        ipc_text_set(ports->results[vip].refusal, sizeof(reply.refusal), refusal);
}

/* Writes the rules, and replies. A failure leaves no stale rule, and spares the other addresses. */
static void finish(struct ports *ports, const struct batch *batch)
{
    const uint32_t changed = batch->changed & ports->rules.closed;
    const int result = changed != 0 ? write_rules(ports) : 0;

    if (result < 0) {
        EACH_BIT (vip, changed) {
            mapping_remove_containers(&ports->rules.mappings[vip]);
            ipc_text_set(ports->results[vip].refusal, IPC_SUBJECT_MAX, explain(result));
        }
        ports->rules.closed &= batch->closed;
        (void)write_rules(ports);
    }
    ports->needs_sweep |= changed & ports->rules.closed;
    ports->held |= changed & ports->rules.closed; /* until the next review knows better */
    update_monitors(ports, ports->conf);
    outgoing_update(&ports->outgoing);
    EACH_BIT (vip, batch->received)
        (void)ipc_send(ports->checker_fd, &ports->results[vip]);
}

/* docker-proxy is reached on an address of the host, which may change. */
static void update_host_address(struct ports *ports)
{
    uint32_t moved = 0;

    EACH_BIT (vip, ports->rules.closed) {
        struct mapping *mapping = &ports->rules.mappings[vip];

        if (mapping->host.family == 0)
            continue;
        const struct conf_address host =
            routing_local_source(&ports->kernel->route, &mapping->address);

        moved |= conf_address_equal(&host, &mapping->host) ? 0 : BIT(vip);
        mapping->host = host;
    }
    ports->needs_sweep |= moved;
    if (moved != 0)
        (void)port_rules_write_mapping(&ports->rules);
}

/* Follows changes of the host, and tells the checker what is in the way of each address. */
static void review_host(struct ports *ports, uint64_t now_ns)
{
    struct netlink *route = &ports->kernel->route;

    ports->review_ns = now_ns + REVIEW_EVERY_NS;
    ports->has_new_route = false;
    ports->reserved = obstacles_find_reserved(route, ports->conf);
    const uint32_t lost = ports->reserved & ports->rules.closed;

    (void)open_addresses(ports, lost);
    update_host_address(ports);
    outgoing_update(&ports->outgoing);
    ports->held = 0;
    EACH_BIT (vip, ports->rules.closed)
        ports->held |=
            rtnetlink_is_local(route, conf_first_address(ports->conf, vip), 0) ? BIT(vip) : 0;
    if (ports->held != 0)
        obstacles_read_counters(&ports->obstacles, &ports->rules, now_ns);
    EACH_BIT (vip, conf_pool_vips(ports->conf)) {
        struct ipc_mapping_result next = ports->results[vip];

        next.obstacle = (ports->reserved & BIT(vip)) != 0 ? IPC_MISTAKE_RESERVED : 0;
        if ((ports->held & BIT(vip)) != 0)
            next.obstacle =
                obstacles_judge(&ports->obstacles, route, &ports->rules.mappings[vip], vip);
        if (next.obstacle == 0 && (ports->outgoing.egress.failed & BIT(vip)) != 0)
            next.obstacle = IPC_MISTAKE_EGRESS_FAILED;
        if ((lost & BIT(vip)) != 0)
            ipc_text_set(next.refusal, sizeof(next.refusal), RESERVED_TEXT);
        if (next.type != 0 && next.obstacle != ports->results[vip].obstacle &&
            ipc_send(ports->checker_fd, &next) == 0)
            ports->results[vip] = next;
    }
}

/* The mappings outlast the checker, so that its restart disturbs no client. */
static void read_checker(struct ports *ports)
{
    struct batch batch = {.closed = ports->rules.closed};
    struct ipc_mapping wanted;
    int type = IPC_PORTS_MAPPING;

    ports->reserved = obstacles_find_reserved(&ports->kernel->route, ports->conf);
    for (unsigned i = 0; i < MESSAGES_MAX && type == IPC_PORTS_MAPPING; i++) {
        type = ipc_receive(ports->checker_fd, IPC_CHECKER_TO_CONNS, &wanted, sizeof(wanted));
        if (type == IPC_PORTS_MAPPING)
            handle_mapping(ports, &wanted, &batch);
    }
    finish(ports, &batch);
    if (type == -EBADMSG)
        log_error("the conns process received an invalid message from the checker");
    else if (type != IPC_PORTS_MAPPING && type != -EAGAIN)
        fd_close(&ports->checker_fd);
}

/* --- the loop --- */

int ports_open(struct ports *ports)
{
    int result = open_monitor(NETLINK_NETFILTER, &ports->tables_fd);

    if (result == 0)
        result = open_monitor(NETLINK_ROUTE, &ports->routes_fd);
    if (result < 0)
        return result;
    filter_monitors(ports);
    port_rules_init(&ports->rules, &ports->kernel->netfilter, ports->conf->cluster);
    const bool was_killed =
        port_rules_find_guard(&ports->kernel->netfilter, ports->rules.guard_name);

    ports->outgoing.kernel = ports->kernel;
    ports->outgoing.ports = &ports->rules;
    outgoing_open(&ports->outgoing, ports->conf, was_killed);
    /* The keeper has already removed the addresses of the earlier run. */
    if (was_killed) {
        ports->needs_sweep = conf_pool_vips(ports->conf);
        sweep_conntrack(ports, 0);
        (void)write_guard(ports);
    }
    update_monitors(ports, ports->conf);
    return 0;
}

void ports_watch(const struct ports *ports, struct loop *loop)
{
    loop_watch(loop, ports->checker_fd, POLLIN);
    loop_watch(loop, ports->tables_fd, POLLIN);
    loop_watch(loop, ports->routes_fd, POLLIN);
    if (needs_own_sweep(ports))
        loop_wake_at(loop, ports->sweep_ns);
    if (ports->held != 0 || ports->has_new_route)
        loop_wake_at(loop, ports->review_ns);
    if (ports->is_guard_damaged)
        loop_wake_at(loop, ports->guarded_ns + GUARD_REPAIR_NS);
    outgoing_watch(&ports->outgoing, loop);
}

void ports_step(struct ports *ports, const struct loop *loop)
{
    const bool was_swept = ports->needs_sweep == 0;

    if (loop_events(loop, ports->checker_fd) != 0)
        read_checker(ports);
    if (loop_events(loop, ports->tables_fd) != 0 &&
        netlink_read_notifications(ports->tables_fd, NETLINK_VISITOR(note_table, ports),
                                   MESSAGES_MAX) < 0)
        ports->is_guard_damaged = true;
    if (loop_events(loop, ports->routes_fd) != 0) {
        if (netlink_read_notifications(ports->routes_fd, NETLINK_VISITOR(note_route, ports),
                                       MESSAGES_MAX) < 0)
            note_moves(ports, ports->rules.closed);
        outgoing_update(&ports->outgoing);
    }
    if ((ports->conf->pool_count > 0 || ports->held != 0 || ports->has_new_route) &&
        clock_now_ns() >= ports->review_ns)
        review_host(ports, clock_now_ns());
    const uint64_t age_ns = clock_now_ns() - ports->guarded_ns;
    if ((ports->is_guard_damaged && age_ns >= GUARD_REPAIR_NS) ||
        (ports->rules.closed != 0 && age_ns >= GUARD_RENEW_S * NS_PER_S))
        (void)write_guard(ports);
    if (was_swept)
        ports->sweep_ns = clock_now_ns() + SWEEP_DELAY_NS;
    else if (needs_own_sweep(ports) && clock_now_ns() >= ports->sweep_ns)
        sweep_conntrack(ports, 0);
    outgoing_step(&ports->outgoing);
}

void ports_reconfigure(struct ports *ports, const struct conf *next)
{
    uint32_t gone = 0;

    EACH_BIT (vip, ports->rules.closed)
        if (conf_vip_among(next, conf_pool_vips(next), &ports->rules.mappings[vip].address) != vip)
            gone |= BIT(vip);
    (void)open_addresses(ports, gone);
    ports->rules.closed &= ~gone;
    for (unsigned vip = 0; vip < VIPS_MAX; vip++)
        if (strcmp(ports->conf->vips[vip].name, next->vips[vip].name) != 0)
            ports->services[vip] = ports->results[vip].type = 0;
    ports->guarded_ns = 0; /* kernel_lease may change */
    update_monitors(ports, next);
}

static void close_mappings(struct ports *ports)
{
    const uint32_t closed = ports->rules.closed;

    if (closed == 0)
        return;
    /* The mapping goes first, so that no new conntrack entry follows the sweep. */
    ports->rules.closed = 0;
    (void)port_rules_write_mapping(&ports->rules);
    EACH_BIT (vip, closed) {
        struct parking parking;

        mapping_remove_containers(&ports->rules.mappings[vip]);
        if (rtnetlink_is_local(&ports->kernel->route, conf_first_address(ports->conf, vip), 0) ||
            parking_find(ports->kernel, (struct vip_ref){ports->conf, vip}, &parking) > 0)
            ports->rules.closed |= BIT(vip);
    }
    ports->needs_sweep = closed;
    sweep_conntrack(ports, 0);
    (void)write_guard(ports);
}

void ports_close(struct ports *ports)
{
    close_mappings(ports);
    outgoing_close(&ports->outgoing);
}

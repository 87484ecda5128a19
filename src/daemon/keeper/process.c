// SPDX-License-Identifier: MIT
/*
 * process: opens what the sandbox would forbid, removes leftovers and starts the event loop.
 *
 * The modules of the keeper, by part. Each calls only those below it, which test/layers.sh checks.
 *
 * ./: runs the process
 *   process        startup, and the cleanup after an earlier run
 *   keeper         the event loop and the shutdown
 *   confine        the sandbox
 *
 * inputs/: does what the engine requests
 *   request        validates and handles the engine's messages
 *   reconfigure    switches to a new configuration
 *
 * addresses/: adds and removes the addresses of VIPs, and follows the host's links and addresses
 *   placement      chooses the interface of each address from the routing table
 *   settle         acts on changes of links and addresses
 *   holding        adds and renews addresses, and enforces their deadlines
 *   addresses      sends batches of address changes, and removes addresses
 *   followers      the kernel objects that move with a VIP
 *   updates        records changes of links and addresses
 *   inspect        finds faults of the host's network that move no VIP
 *   address_order  computes the scope and position of an IPv4 address
 *   monitor        the socket for netlink notifications
 *
 * routes/: adds and removes the routes that move with a VIP
 *   routes         the configured routes
 *   network_route  the route to the VIP's network, if the host has none
 *   route_metric   the routes that carry a routed VIP's metric to a routing daemon
 *
 * arp/: sends and receives ARP and IPv6 neighbour discovery
 *   announce       sends gratuitous ARP and neighbour advertisements
 *   listen         detects other hosts that use a VIP
 *   probe          probes the addresses of VIPs
 *   link_frames    exchanges frames with the daemons of other nodes
 *   proxy_arp      distinguishes a host that has a VIP from one that answers for other hosts
 *   neighbours     the gateway and other hosts on the link of a VIP
 *   sibling        other interfaces of this host on that link
 *
 * watch/: the sockets for beacons, pings and VRRP
 *   overhear       forwards beacons that the firewall may drop
 *   pinger         verifies routed VIPs through the router
 *   vrrp_watch     detects that keepalived releases an address
 *
 * virtual_mac/: the MAC address that moves with a VIP
 *   virtual_mac    switches it on and off
 *   mac_rules      its nftables tables
 *
 * switch_port/: keeps probes and announcements within what the switch accepts
 *   switch_port    sends them, within a budget
 *   port_security  finds out whether the port drops ARP from 0.0.0.0; pure
 *   pace           counts the ARP packets of the last second; pure
 *
 * links/: the channels to the other processes
 *   services       reports the held VIPs to the checker, and waits for their services to stop
 *   parent_link    messages to and from the parent
 *   engine_link    messages to the engine
 *   will           sends the engine's last will to the peers
 *
 * base/: what all parts use
 *   interfaces     the table of interfaces
 *   vip            the deadlines and lifetimes of one VIP; pure
 *   lookup         finds the VIP of an address; pure
 */
#include "keeper/process.h"

#include "addresses/addresses.h"
#include "addresses/followers.h"
#include "addresses/monitor.h"
#include "addresses/placement.h"
#include "addresses/settle.h"
#include "addresses/updates.h"
#include "arp/listen.h"
#include "arp/sibling.h"
#include "base/interfaces.h"
#include "base/lookup.h"
#include "base/vip.h"
#include "confine.h"
#include "keeper.h"
#include "links/parent_link.h"
#include "links/will.h"
#include "state.h"
#include "virtual_mac/mac_rules.h"
#include "watch/pinger.h"
#include "watch/vrrp_watch.h"

#include "common/clock.h"
#include "conf/members.h"
#include "host/packet.h"
#include "log/log.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>

/* A witness changes no address, so it needs no privileges. */
static bool is_witness(const struct keeper *keeper)
{
    return conf_stays_witness(&keeper->conf, keeper->self);
}

static void keeper_init(struct keeper *keeper, const struct conf *conf)
{
    struct utsname system;

    keeper->conf = *conf;
    keeper->stop_end_ns = CLOCK_NEVER_NS;
    keeper->engine.alive_ns = clock_now_ns();
    keeper->engine.silent_end_ns = CLOCK_NEVER_NS;
    keeper->kernel_has_mark = uname(&system) < 0 || kernel_release_has_mark(system.release);
    lookup_build(conf, &keeper->lookup);
    for (unsigned vip = 0; vip < conf->vip_count; vip++) {
        vip_init_absent(&keeper->vips[vip], conf->vips[vip].kernel_lease_s,
                        conf_vip_lateness_ns(&conf->vips[vip]));
        keeper->vips[vip].renewal_max_ns = conf->vips[vip].renewal_max_ns;
    }
}

/* VIPs on the same interface share one entry. */
static void assign_interface(struct keeper *keeper, unsigned vip, const char *name)
{
    if (interfaces_find(keeper, name) == nullptr)
        interfaces_init(&keeper->interfaces[keeper->interface_count++], name);
    keeper->interface_of[vip] = (uint8_t)(interfaces_find(keeper, name) - keeper->interfaces);
}

[[nodiscard]] static int open_kernel(struct keeper *keeper)
{
    int result = loop_waiter_open(&keeper->waiter);

    if (result == 0)
        result = netlink_open(&keeper->netlink, NETLINK_ROUTE);
    if (result == 0)
        result = monitor_open(&keeper->updates.monitor);
    updates_open_sysctl(&keeper->copies);
    keeper->packet_fd = -1;
    keeper->vrrp_watch = (struct vrrp_watch){{-1, -1}};
    if (result == 0 && !is_witness(keeper)) {
        keeper->packet_fd = packet_open();
        result = keeper->packet_fd < 0 ? keeper->packet_fd : 0;
        vrrp_watch_open(&keeper->vrrp_watch);
        pinger_open(&keeper->pinger);
        sibling_open(keeper);
        virtual_mac_open(keeper);
    }
    if (result == 0)
        result = will_open(&keeper->will, &keeper->conf, keeper->self);
    if (result < 0)
        log_error("the keeper cannot open its sockets: %s", strerror(-result));
    return result;
}

/* Removes leftovers, then reads the current links and addresses. */
[[nodiscard]] static int read_kernel_state(struct keeper *keeper)
{
    int result = addresses_remove_leftovers(keeper);

    if (result < 0) {
        log_error("cannot clean up after an earlier run: %s", strerror(-result));
        return result;
    }
    result = updates_resync(keeper);
    if (result < 0) {
        log_error("cannot list interfaces and addresses: %s", strerror(-result));
        return result;
    }
    placement_update(keeper);
    for (unsigned i = 0; i < keeper->interface_count; i++)
        settle_begin_link(&keeper->interfaces[i]);
    settle_log_waiting(keeper);
    keeper->has_misplaced = false; /* the leftovers were just removed */
    settle_log_foreign(keeper);
    followers_step(keeper); /* loads kernel modules now, while no deadline is pending */
    return 0;
}

static int run(struct keeper *keeper, const struct keeper_setup *from)
{
    const struct ipc_setup *setup = from->setup;

    keeper_init(keeper, &setup->conf);
    keeper->self = setup->self;
    keeper->parent.fd = from->parent_fd;
    keeper->engine.fd = from->engine_fd;
    keeper->services.checker_fd = from->checker_fd;
    keeper->deadline.fd = from->due_fd;
    keeper->engine.expiry_fd = from->expiry_fd;
    keeper->engine.alive_fd = from->alive_fd;
    for (unsigned vip = 0; vip < setup->conf.vip_count; vip++)
        assign_interface(keeper, vip, setup->interfaces[vip]);
    if (open_kernel(keeper) < 0 || read_kernel_state(keeper) < 0)
        return 1;
    resident_lock(&keeper->resident, "keeper");
    if (confine_keeper(&(struct confine){is_witness(keeper), from->may_kill}) < 0)
        return 1;
    keeper->engine.pidfd = parent_link_begin(keeper);
    if (keeper->engine.pidfd < 0)
        return 1;
    settle_report_links(keeper);
    listen_report_macs(keeper);
    return keeper_run(keeper);
}

int keeper_main(const struct keeper_setup *setup)
{
    struct keeper *keeper = calloc(1, sizeof(*keeper));
    int result = 1;

    if (keeper != nullptr)
        result = run(keeper, setup);
    else
        log_error("out of memory");
    free(keeper);
    return result;
}

int keeper_clean_up(const struct conf *conf)
{
    struct keeper *keeper = calloc(1, sizeof(*keeper));
    int result = -ENOMEM;

    if (keeper != nullptr) {
        keeper_init(keeper, conf);
        keeper->services.checker_fd = -1;
        result = netlink_open(&keeper->netlink, NETLINK_ROUTE);
        if (result == 0)
            result = addresses_remove_leftovers(keeper);
        netlink_close(&keeper->netlink);
    }
    free(keeper);
    if (result < 0)
        log_error("cannot clean up after an earlier run: %s", strerror(-result));
    return result;
}

int keeper_remove_guards(void)
{
    return mac_rules_remove_guards();
}

// SPDX-License-Identifier: MIT
/*
 * The modules of the keeper. Each calls only the layers below it, which test/layers.sh checks:
 *
 *   start        opens what the sandbox would not allow, removes leftovers
 *   keeper       the loop, and its end
 *   seek         finds the interface of a VIP by the routes
 *   request      the engine's messages
 *   reload       switches to a new configuration
 *   parent_link  the parent's messages
 *   settle       acts on the kernel's messages
 *   placement    puts each address on the interface of its own network
 *   reorder      moves a VIP behind the host's own addresses
 *   link         removes a VIP whose interface is down
 *   holding      adds and renews addresses
 *   deadline     removes what is overdue
 *   withdraw     removes addresses
 *   followers    the table of what follows a VIP in the kernel
 *   metric       a follower: tells a routing daemon how new the holder of a routed VIP is
 *   routes       a follower: the configured routes
 *   network      a follower: the route to a VIP's own network
 *   announce     gratuitous ARP and neighbour advertisements
 *   services     tells the checker which VIPs are here
 *   handover     mode quorum: waits for a VIP's services to stop
 *   updates      notes the kernel's messages
 *   link_state   notes those about links
 *   copies       addresses of a VIP that another program has on another interface
 *   order        the scope and position that an IPv4 address should have
 *   listen       hears other hosts that use a VIP
 *   overhear     passes on beacons that the firewall may drop
 *   proxy        whether the gateway has a VIP, or only does proxy ARP
 *   probe        sends probes, and link probes between daemons
 *   pinger       verifies routed VIPs through the router
 *   neighbours   evidence that this host can receive
 *   sibling      other interfaces of this host on the link of a VIP
 *   vrrp_watch   hears keepalived release an address
 *   virtual_mac  a follower: the MAC address that moves with a VIP
 *   mac_rules    its nftables tables
 *   mac_leftovers  removes the one that a killed keeper leaves
 *   addresses    the state of each address, and batches of changes
 *   interfaces   the state of each interface
 *   engine_link  sends to the engine
 *   gateway      the default gateway's MAC address
 *   monitor      the socket for the kernel's messages
 *   vip          the deadlines and lifetimes of one VIP; pure
 *   lookup       finds the VIP of an address
 *   outbox       the queue of messages to the engine
 *   will         the engine's last will
 *   confine      the sandbox
 */
#include "keeper/process.h"

#include "confine.h"
#include "followers.h"
#include "keeper.h"
#include "state.h"
#include "withdraw.h"

#include "conf/members.h"
#include "host/clock.h"
#include "host/packet.h"
#include "log/log.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/timerfd.h>
#include <sys/utsname.h>

/* A witness touches no address: it needs none. */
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
    for (unsigned vip = 0; vip < conf->vip_count; vip++)
        vip_init(&keeper->vips[vip], conf->vips[vip].kernel_lease_s,
                 conf_vip_lateness_ns(&conf->vips[vip]));
}

/* One entry for each interface, however many VIPs it carries. */
static void assign_interface(struct keeper *keeper, unsigned vip, const char *name)
{
    unsigned i = 0;

    while (i < keeper->interface_count && strcmp(keeper->interfaces[i].name, name) != 0)
        i++;
    if (i == keeper->interface_count)
        interfaces_init(&keeper->interfaces[keeper->interface_count++], name);
    keeper->interface_of[vip] = (uint8_t)i;
}

static int open_kernel(struct keeper *keeper)
{
    int result;

    keeper->timer_fd = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC | TFD_NONBLOCK);
    result = keeper->timer_fd < 0 ? -errno : netlink_open(&keeper->netlink, NETLINK_ROUTE);
    if (result == 0)
        result = monitor_open(&keeper->updates.monitor);
    copies_open(&keeper->copies);
    keeper->packet_fd = -1;
    keeper->vrrp_watch = (struct vrrp_watch){{-1, -1}};
    if (result == 0 && !is_witness(keeper)) {
        keeper->packet_fd = packet_open();
        result = keeper->packet_fd < 0 ? keeper->packet_fd : 0;
        vrrp_watch_open(&keeper->vrrp_watch);
        pinger_open(&keeper->pinger);
        sibling_open(keeper);
        followers_open(keeper);
    }
    if (result == 0)
        result = will_open(&keeper->will, &keeper->conf, keeper->self);
    if (result < 0)
        log_error("the keeper cannot open its sockets: %s", strerror(-result));
    return result;
}

/* Leftovers go, and then the keeper knows what is there. */
static int look_around(struct keeper *keeper)
{
    int result = withdraw_leftovers(keeper);

    if (result < 0) {
        log_error("cannot clean up after an earlier run: %s", strerror(-result));
        return result;
    }
    result = updates_compare(keeper);
    if (result < 0) {
        log_error("cannot list interfaces and addresses: %s", strerror(-result));
        return result;
    }
    placement_update(keeper);
    for (unsigned i = 0; i < keeper->interface_count; i++)
        link_begin(&keeper->interfaces[i]);
    link_log_waiting(keeper);
    keeper->strays = false; /* there are no leftovers */
    settle_log_owners(keeper);
    followers_due(keeper); /* loading kernel modules for them delays no deadline yet */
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
    keeper->engine.alive_fd = from->alive_fd;
    for (unsigned vip = 0; vip < setup->conf.vip_count; vip++)
        assign_interface(keeper, vip, setup->interfaces[vip]);
    if (open_kernel(keeper) < 0 || look_around(keeper) < 0 ||
        confine_keeper(&(struct confine){is_witness(keeper), from->may_kill}) < 0)
        return 1;
    keeper->engine.pidfd = parent_link_begin(keeper);
    if (keeper->engine.pidfd < 0)
        return 1;
    link_tell_anew(keeper);
    listen_tell_macs(keeper);
    return keeper_run(keeper);
}

int keeper_main(const struct keeper_setup *setup)
{
    struct keeper *keeper = calloc(1, sizeof(*keeper));
    int result = 1;

    if (keeper != NULL)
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

    if (keeper != NULL) {
        keeper_init(keeper, conf);
        keeper->services.checker_fd = -1;
        result = netlink_open(&keeper->netlink, NETLINK_ROUTE);
        if (result == 0)
            result = withdraw_leftovers(keeper);
        netlink_close(&keeper->netlink);
    }
    free(keeper);
    if (result < 0)
        log_error("cannot clean up after an earlier run: %s", strerror(-result));
    return result;
}

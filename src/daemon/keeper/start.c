// SPDX-License-Identifier: MIT
#include "keeper/process.h"

#include "confine.h"
#include "keeper.h"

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
    return keeper->conf.nodes[keeper->self].witness;
}

static void keeper_init(struct keeper *keeper, const struct conf *conf)
{
    struct utsname system;

    keeper->conf = *conf;
    keeper->stop_end_ns = CLOCK_NEVER_NS;
    keeper->alive_ns = clock_now_ns();
    keeper->silent_end_ns = CLOCK_NEVER_NS;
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
        keeper_interface_init(&keeper->interfaces[keeper->interface_count++], name);
    keeper->interface_of[vip] = (uint8_t)i;
}

static int open_kernel(struct keeper *keeper)
{
    int result;

    keeper->timer_fd = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC | TFD_NONBLOCK);
    result = keeper->timer_fd < 0 ? -errno : netlink_open(&keeper->netlink, NETLINK_ROUTE);
    if (result == 0)
        result = monitor_open(&keeper->monitor);
    copies_open(&keeper->copies);
    keeper->packet_fd = -1;
    keeper->goodbye = (struct goodbye){{-1, -1}};
    if (result == 0 && !is_witness(keeper)) {
        keeper->packet_fd = packet_open();
        result = keeper->packet_fd < 0 ? keeper->packet_fd : 0;
        goodbye_open(&keeper->goodbye);
        sibling_open(keeper);
        followers_open(keeper);
    }
    if (result == 0)
        result = will_open(&keeper->will, &keeper->conf, keeper->self);
    if (result < 0)
        log_error("cannot open the kernel's interfaces: %s", strerror(-result));
    return result;
}

/* Leftovers go, and then the keeper knows what is there. */
static int look_around(struct keeper *keeper)
{
    int result = holding_remove_leftovers(keeper);

    if (result < 0) {
        log_error("cannot remove what an earlier run left: %s", strerror(-result));
        return result;
    }
    result = updates_compare(keeper);
    if (result < 0) {
        log_error("cannot list links and addresses: %s", strerror(-result));
        return result;
    }
    spread_now(keeper);
    for (unsigned i = 0; i < keeper->interface_count; i++)
        link_begin(&keeper->interfaces[i]);
    link_name_nowhere(keeper);
    keeper->strays = false; /* there are no leftovers */
    updates_name_owners(keeper);
    return 0;
}

static int run(struct keeper *keeper, const struct keeper_setup *from)
{
    const struct ipc_setup *setup = from->setup;

    keeper_init(keeper, &setup->conf);
    keeper->self = setup->self;
    keeper->parent.fd = from->parent_fd;
    keeper->engine_fd = from->engine_fd;
    keeper->checker_fd = from->checker_fd;
    keeper->due_fd = from->due_fd;
    keeper->alive_fd = from->alive_fd;
    for (unsigned vip = 0; vip < setup->conf.vip_count; vip++)
        assign_interface(keeper, vip, setup->interfaces[vip]);
    if (open_kernel(keeper) < 0 || look_around(keeper) < 0 ||
        confine_keeper(&(struct confine){is_witness(keeper), from->may_kill}) < 0)
        return 1;
    keeper->engine_pidfd = parent_link_begin(keeper);
    if (keeper->engine_pidfd < 0)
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
        keeper->checker_fd = -1;
        result = netlink_open(&keeper->netlink, NETLINK_ROUTE);
        if (result == 0)
            result = holding_remove_leftovers(keeper);
        netlink_close(&keeper->netlink);
    }
    free(keeper);
    if (result < 0)
        log_error("cannot remove what an earlier run left: %s", strerror(-result));
    return result;
}

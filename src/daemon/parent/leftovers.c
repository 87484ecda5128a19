// SPDX-License-Identifier: MIT
/* leftovers: the addresses of a killed keepalived container never expire, and no node would claim a
 * VIP that a host already has. */
#include "parent.h"

#include "common/clock.h"
#include "host/leftover.h"
#include "host/rtnetlink.h"
#include "host/vrrp_daemon.h"
#include "log/log.h"

#include <string.h>

static const char *link_name(const struct host *host, const struct kernel_address *found)
{
    return host_find_link(host, found->ifindex)->name;
}

static const char *why_keepalived_may_serve(void)
{
    const int result = vrrp_daemon_is_running("");

    if (result < 0)
        return "/proc/net, which shows a running keepalived, cannot be read";
    return result > 0 ? "keepalived or another VRRP daemon is running on this host" : nullptr;
}

/* Returns true if every leftover may be deleted. If one leftover has to stay, no node can hold its
 * VIP. Deleting the VIP's other leftovers would then cut off their clients, because no node would
 * add those addresses again. */
static bool may_delete_all(const struct conf *conf, const struct host *host)
{
    const char *why_all = why_keepalived_may_serve();

    for (size_t i = 0; i < host->address_count; i++) {
        const struct kernel_address *found = &host->addresses[i];

        if (!leftover_matches(conf, host, found))
            continue;
        const char *why = why_all != nullptr ? why_all : leftover_why_needed(conf, host, found);
        if (why != nullptr) {
            log_notice("not deleting %s from %s: %s", CONF_NETWORK_STRING(&found->address),
                       link_name(host, found), why);
            return false;
        }
    }
    return true;
}

static void delete_one(const struct host *host, const struct kernel_address *found)
{
    struct rtnetlink_item item = {.verb = RTNETLINK_REMOVE,
                                  .address = &found->address,
                                  .peer = found->peer.family != 0 ? &found->peer : nullptr,
                                  .prefix = found->address.prefix,
                                  .ifindex = found->ifindex};
    struct netlink netlink;
    int result = netlink_open(&netlink, NETLINK_ROUTE);

    if (result == 0)
        result = rtnetlink_change_addresses(&netlink, &item, 1, CLOCK_NEVER_NS);
    netlink_close(&netlink);
    if (result < 0)
        log_error("cannot delete %s from %s, where keepalived may have left it: %s",
                  CONF_NETWORK_STRING(&found->address), link_name(host, found), strerror(-result));
    else
        log_notice("deleted %s from %s, where keepalived may have left it",
                   CONF_NETWORK_STRING(&found->address), link_name(host, found));
}

void leftovers_delete(const struct conf *conf)
{
    struct host host;
    const int result = host_read(&host);

    if (result < 0) {
        log_error("cannot look for addresses that keepalived has left: %s", strerror(-result));
        return;
    }
    /* Backwards, because the kernel lists each primary address before its secondary ones. */
    if (may_delete_all(conf, &host))
        for (size_t i = host.address_count; i-- > 0;)
            if (leftover_matches(conf, &host, &host.addresses[i]))
                delete_one(&host, &host.addresses[i]);
    host_deinit(&host);
}

// SPDX-License-Identifier: MIT
#include "diagnosis/host_faults.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "common/array.h"
#include "conf/endpoint.h"
#include "ipc/status.h"

/* A host that has no default route a minute after the start is taken to need none. */
#define ROUTE_WAIT_S 64U

/* Documentation addresses (RFC 5737, RFC 9637), which only a default route covers. Nothing is sent
 * to them. */
static const struct {
    const char *name;
    struct conf_address remote;
} families[] = {
    {"IPv4", {AF_INET, 32, {203, 0, 113, 1}}},
    {"IPv6", {AF_INET6, 128, {0x3f, 0xff, [15] = 1}}},
};
#define FAMILY_COUNT ARRAY_SIZE(families)

bool host_faults_on_keeper(struct host_faults *host_faults, const struct ipc_message *message)
{
    switch ((unsigned)message->type) { /* only some of the types matter here */
    case IPC_MISPLACED:
        host_faults->misplaced[message->vip] = message->address;
        return true;
    case IPC_UNPLUGGED:
        host_faults->unplugged = message->heartbeat_links;
        return true;
    case IPC_NETWORK_LOST:
        host_faults->lost_networks[message->vip] = message->address;
        return true;
    case IPC_UNLOCKED:
        host_faults->is_keeper_unlocked = true;
        return true;
    case IPC_SWITCHED: /* the keeper reports them again, with the new indexes */
        host_faults->unplugged = 0;
        memset(host_faults->lost_networks, 0, sizeof host_faults->lost_networks);
        memset(host_faults->misplaced, 0, sizeof host_faults->misplaced);
        return false;
    default:
        return false;
    }
}

static bool has_default_route(size_t family)
{
    struct conf_address source;

    return endpoint_find_source(&families[family].remote, &source);
}

/* A sample costs as much CPU time as a heartbeat, so the time between two of them doubles. */
void host_faults_sample_routes(struct host_faults *host_faults)
{
    if (host_faults->uptime_s > ROUTE_WAIT_S)
        return;
    const unsigned uptime_s = host_faults->uptime_s++;
    if ((uptime_s & (uptime_s - 1)) != 0)
        return;
    for (size_t i = 0; i < FAMILY_COUNT; i++)
        if (!host_faults->had_default_route[i])
            host_faults->had_default_route[i] = has_default_route(i);
}

/* Returns whether a VIP has this family, and none brings a default route of its own. */
static bool needs_default_route(const struct conf *conf, uint8_t family)
{
    for (unsigned i = 0; i < conf->route_count; i++)
        if (conf->routes[i].network.family == family && conf->routes[i].network.prefix == 0)
            return false;
    for (unsigned i = 0; i < conf->address_count; i++)
        if (conf->addresses[i].family == family)
            return true;
    return false;
}

static void pack_default_routes(const struct host_faults *host_faults, const struct conf *conf,
                                struct pack *pack)
{
    pack_key_array(pack, STATUS_KEY(top, lost_default_routes));
    for (size_t i = 0; i < FAMILY_COUNT; i++)
        if (host_faults->had_default_route[i] &&
            needs_default_route(conf, families[i].remote.family) && !has_default_route(i))
            pack_text(pack, families[i].name);
    pack_end(pack);
}

/* Returns false if no interface has this name. The sandbox allows no ioctl and no netlink socket,
 * but SO_BINDTODEVICE looks a name up too, and does so before it checks for a capability. */
static bool has_interface(const char *name)
{
    const int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    bool ret = true;

    if (fd >= 0) {
        ret = setsockopt(fd, SOL_SOCKET, SO_BINDTODEVICE, name, (socklen_t)strlen(name)) == 0 ||
              errno != ENODEV;
        (void)close(fd);
    }
    return ret;
}

static void pack_missing_interfaces(const struct conf *conf, struct pack *pack)
{
    pack_key_array(pack, STATUS_KEY(top, missing_interfaces));
    for (unsigned i = 0; i < conf->heartbeat_interfaces.count; i++)
        if (!has_interface(conf->heartbeat_names[i]))
            pack_text(pack, conf->heartbeat_names[i]);
    pack_end(pack);
}

static void pack_unplugged_interfaces(const struct host_faults *host_faults,
                                      const struct conf *conf, struct pack *pack)
{
    pack_key_array(pack, STATUS_KEY(top, unplugged_interfaces));
    for (unsigned i = 0; i < conf->heartbeat_interfaces.count; i++)
        if ((host_faults->unplugged >> i & 1) != 0)
            pack_text(pack, conf->heartbeat_names[i]);
    pack_end(pack);
}

/* Packs a map from each VIP to its address with that index, unless the index is 0. */
static void pack_addresses(const char *key, const uint16_t indexes[static VIPS_MAX],
                           const struct conf *conf, struct pack *pack)
{
    pack_key_map(pack, key);
    for (unsigned i = 0; i < conf->vip_count; i++) {
        const struct conf_vip *vip = &conf->vips[i];
        const unsigned index = indexes[i];

        if (index != 0 && index < vip->address_count)
            pack_key_text(pack, vip->name,
                          CONF_ADDRESS_STRING(&conf->addresses[vip->address_first + index]));
    }
    pack_end(pack);
}

void host_faults_pack(const struct host_faults *host_faults, const struct conf *conf,
                      struct pack *pack)
{
    pack_missing_interfaces(conf, pack);
    pack_unplugged_interfaces(host_faults, conf, pack);
    pack_addresses(STATUS_KEY(top, lost_networks), host_faults->lost_networks, conf, pack);
    pack_addresses(STATUS_KEY(top, misplaced_addresses), host_faults->misplaced, conf, pack);
    pack_default_routes(host_faults, conf, pack);
}

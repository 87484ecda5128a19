// SPDX-License-Identifier: MIT
#include "facts/host.h"

#include "conf/routed.h"
#include "facts/cluster.h"
#include "facts/files.h"

#include <linux/rtnetlink.h>
#include <string.h>
#include <sys/socket.h>

#define IPV4_CONF "/proc/sys/net/ipv4/conf/%s/%s"

const char *doctor_address_interface(const struct doctor *doctor, const struct conf_vip *vip,
                                     unsigned index)
{
    const struct conf_address *addresses = &doctor->conf.addresses[vip->address_first];
    const struct host *host = &doctor->host;
    const struct kernel_link *link;

    if (!doctor_is_candidate(doctor, vip))
        return "";
    if (vip->interface[0] != '\0') { /* may be an altname; /proc has the primary name */
        link = host_find_link_named(host, vip->interface);
        return link != nullptr ? link->name : vip->interface;
    }
    link = host_find_link(host,
                          local_find_interface(&addresses[index], host->routes, host->route_count));
    if (link == nullptr)
        link = host_find_link(host,
                              local_find_interface(&addresses[0], host->routes, host->route_count));
    return link != nullptr ? link->name : "";
}

const char *doctor_vip_interface(const struct doctor *doctor, const struct conf_vip *vip)
{
    return doctor_address_interface(doctor, vip, 0);
}

bool doctor_has_own_ipv4(const struct doctor *doctor, const char *interface)
{
    const struct kernel_link *link = host_find_link_named(&doctor->host, interface);

    EACH_HOST_ADDRESS (address, doctor)
        if (link != nullptr && address->ifindex == link->ifindex &&
            address->address.family == AF_INET && address->scope < RT_SCOPE_HOST &&
            doctor_find_vip(doctor, &address->address) == nullptr)
            return true;
    return false;
}

const char *doctor_find_mac(const struct doctor *doctor, const uint8_t *mac)
{
    for (size_t i = 0; i < doctor->host.link_count; i++)
        if (doctor->host.links[i].ethernet &&
            memcmp(doctor->host.links[i].mac, mac, KERNEL_MAC_BYTES) == 0)
            return doctor->host.links[i].name;
    return nullptr;
}

bool doctor_has_family(const struct doctor *doctor, uint8_t family)
{
    EACH_CONF_VIP (vip, doctor)
        if (conf_vip_has_family(&doctor->conf, vip, family))
            return true;
    return false;
}

struct snapshot_list doctor_list_interfaces(const struct doctor *doctor, int family)
{
    const struct conf *conf = &doctor->conf;
    struct snapshot_list ret = {};

    EACH_CONF_VIP (vip, doctor)
        for (unsigned j = 0; j < vip->address_count; j++) {
            if (family != 0 && conf->addresses[vip->address_first + j].family != family)
                continue;
            const char *name = doctor_address_interface(doctor, vip, j);

            if (name[0] != '\0' && !snapshot_has(&ret, name) && ret.count < VIPS_MAX)
                snapshot_append(&ret, name);
        }
    return ret;
}

const struct conf_vip *doctor_find_vip(const struct doctor *doctor,
                                       const struct conf_address *address)
{
    return conf_find_vip(&doctor->conf, address, "");
}

long doctor_read_sysctl(const struct doctor *doctor, const char *interface, const char *name)
{
    const long own = doctor_read_number(doctor, IPV4_CONF, interface, name);
    const long all = doctor_read_number(doctor, IPV4_CONF, "all", name);

    return own > all ? own : all;
}

bool doctor_is_silent_copy(const struct doctor *doctor, const struct kernel_address *address)
{
    const struct kernel_link *there = host_find_link(&doctor->host, address->ifindex);
    const struct conf_vip *vip =
        there != nullptr ? conf_find_vip(&doctor->conf, &address->address, there->name) : nullptr;
    unsigned index = 0;

    if (vip == nullptr)
        return false;
    while (
        !conf_address_equal(&doctor->conf.addresses[vip->address_first + index], &address->address))
        index++;
    const char *name = doctor_address_interface(doctor, vip, index);
    const struct kernel_link *here =
        name[0] == '\0' ? nullptr : host_find_link_named(&doctor->host, name);
    return here != there &&
           kernel_copy_is_silent(&(struct kernel_copy){
               .family = address->address.family,
               .scope = address->scope,
               .interface = there->name,
               .kind = there->kind,
               .up = there->up,
               .isolated = there->isolated,
               .is_routed = here != nullptr && !here->ethernet,
               .is_assigned = conf_is_routed(name) && conf_is_in_cloud(&doctor->conf, vip),
               .arp_ignore =
                   doctor_read_sysctl(doctor, here != nullptr ? here->name : "all", "arp_ignore")});
}

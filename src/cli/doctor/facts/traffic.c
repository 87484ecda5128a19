// SPDX-License-Identifier: MIT
#include "facts/traffic.h"

#include "common/number.h"
#include "conns/trial.h"
#include "facts/cluster.h"
#include "facts/files.h"
#include "facts/host.h"
#include "host/rtnetlink.h"

#include <arpa/inet.h>
#include <linux/rtnetlink.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

/* Notes a detour unless `to` is reached by an interface that has an address in its network. */
static void look_up_route(struct doctor *doctor, struct netlink *netlink,
                          const struct conf_address *to)
{
    const struct host *host = &doctor->host;
    struct doctor_detour found = {.to = *to};

    EACH_HOST_ADDRESS (own, doctor) {
        const struct kernel_link *link = host_find_link(host, own->ifindex);

        if (link == nullptr || !link->carrier || link->master != 0 || own->scope >= RT_SCOPE_LINK ||
            !local_network_contains(&own->address, to))
            continue;
        const unsigned egress = RTNETLINK_PATH(netlink, .from = own->address, .to = *to).ifindex;

        if (egress == own->ifindex || egress <= KERNEL_LOOPBACK ||
            (found.actual != nullptr && found.actual->ifindex == own->ifindex))
            return;
        found.expected = link;
        found.actual = host_find_link(host, egress);
    }
    if (found.actual != nullptr)
        doctor->detour = found;
}

void doctor_find_detour(struct doctor *doctor)
{
    const struct conf *conf = &doctor->conf;
    struct netlink netlink;

    if (netlink_open(&netlink, NETLINK_ROUTE) == 0) {
        /* A held VIP is local, so two adjacent addresses stand for its clients. */
        for (unsigned i = 0; i < 2U * conf->address_count; i++) {
            struct conf_address client = conf->addresses[i / 2];

            client.bytes[client.family == AF_INET ? 3 : 15] ^= (uint8_t)(1 + i % 2);
            look_up_route(doctor, &netlink, &client);
        }
        for (unsigned i = 0; i < conf->node_count; i++)
            for (unsigned path = 0; path < conf->nodes[i].address_count; path++)
                look_up_route(doctor, &netlink, &conf->nodes[i].addresses[path]);
    }
    netlink_close(&netlink);
}

/* Parses a line such as "TCP  0A4D0064:0050 rr" or "TCP  [2001:0db8:...:0064]:0050 rr". */
static bool parse_service(const char *text, struct conf_address *ret)
{
    char ipv6[INET6_ADDRSTRLEN];
    const char *end = text + 4;
    uint64_t ipv4;

    if (strncmp(text, "TCP ", 4) != 0 && strncmp(text, "UDP ", 4) != 0)
        return false;
    if (sscanf(text + 4, " [%45[0-9a-f:]", ipv6) == 1) {
        *ret = (struct conf_address){.family = AF_INET6, .prefix = 128};
        return inet_pton(AF_INET6, ipv6, ret->bytes) == 1;
    }
    (void)number_next(&end, 16, &ipv4);
    *ret = (struct conf_address){.family = AF_INET, .prefix = 32};
    for (unsigned i = 0; i < 4; i++)
        ret->bytes[i] = (uint8_t)(ipv4 >> (24 - 8 * i));
    return *end == ':';
}

bool doctor_has_ipvs_service(const struct doctor *doctor, const struct conf_vip *vip)
{
    char table[DOCTOR_FILE_MAX];

    (void)doctor_read(doctor, table, sizeof(table), "/proc/net/ip_vs");
    for (const char *at = strchr(table, '\n'); at != nullptr; at = strchr(at + 1, '\n')) {
        struct conf_address address;

        if (parse_service(at + 1, &address) && doctor_find_vip(doctor, &address) == vip)
            return true;
    }
    return false;
}

bool doctor_preserves_connections(const struct doctor *doctor, const struct conf_vip *vip)
{
    return vip->keep_connections_ns != 0 && doctor_is_candidate(doctor, vip);
}

bool doctor_is_on_loopback(const struct doctor *doctor, const struct conf_vip *vip)
{
    return strcmp(doctor_vip_interface(doctor, vip), "lo") == 0;
}

void doctor_try_preserve_rules(struct doctor *doctor)
{
    for (unsigned i = 0; i < doctor->conf.vip_count && doctor->preserve_rules_error == 0; i++) {
        const struct conf_vip *vip = &doctor->conf.vips[i];

        if (doctor_preserves_connections(doctor, vip) && !doctor_is_on_loopback(doctor, vip))
            doctor->preserve_rules_error = -trial_check_rules(&doctor->conf, i);
    }
}

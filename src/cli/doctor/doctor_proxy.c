// SPDX-License-Identifier: MIT
/*
 * Of the doctor: a host with proxy ARP, which answers for a VIP as for any address to which it has
 * another way. It is told from a host that has the VIP by addresses that nobody has.
 */
#include "doctor.h"

#include <string.h>
#include <sys/socket.h>

/* So many it has to answer for: one may be an address of its own. */
#define ANSWERED_MIN 2

static bool is_known(const struct doctor *doctor, const struct conf_address *address)
{
    const struct conf *conf = &doctor->conf;
    bool known = false;

    for (size_t i = 0; i < doctor->host.address_count; i++)
        known = known || conf_address_equal(&doctor->host.addresses[i].address, address);
    for (unsigned i = 0; i < conf->address_count; i++)
        known = known || conf_address_equal(&conf->addresses[i], address);
    for (unsigned i = 0; i < conf->node_count; i++)
        known = known || local_has_node(&conf->nodes[i], address, 1);
    return known;
}

/* The address, with these bits of its last byte turned. */
static struct conf_address turn(const struct conf_address *address, uint8_t bits)
{
    struct conf_address ret = *address;

    ret.bytes[3] ^= bits;
    return ret;
}

static void choose(struct doctor *doctor, const struct conf_address *vip)
{
    /* Not beside the VIP, where the other addresses of one host would be. */
    static const uint8_t distances[] = {0x80, 0x40, 0xc0, 0x20, 0xa0, 0x10};
    const struct host *host = &doctor->host;
    const struct local_route *route = local_find_route(vip, host->routes, host->route_count);
    struct doctor_wire *wire = &doctor->wire;

    wire->spare_count = 0;
    for (size_t i = 0; route != NULL && i < sizeof(distances) / sizeof(distances[0]); i++) {
        const struct conf_address spare = turn(vip, distances[i]);

        if (local_find_route(&spare, route, 1) != NULL && !local_is_edge(&spare, route) &&
            !is_known(doctor, &spare) && wire->spare_count < DOCTOR_SPARES_MAX)
            wire->spares[wire->spare_count++] = (struct doctor_spare){.address = spare};
    }
}

/* The MAC address of the host outside the cluster that uses it, or NULL. */
static const char *stranger(const struct doctor *doctor, const struct conf_vip *vip)
{
    const struct snapshot_conflict *conflict = &snapshot_vip(doctor->status, vip->name)->conflict;

    return conflict->is_known && conflict->node == NULL ? conflict->mac : NULL;
}

const struct conf_address *doctor_proxy_choose(struct doctor *doctor)
{
    const struct conf *conf = &doctor->conf;

    for (unsigned i = 0; i < conf->vip_count; i++) {
        const struct conf_vip *vip = &conf->vips[i];

        for (unsigned j = 0; stranger(doctor, vip) != NULL && j < vip->address_count; j++) {
            const struct conf_address *address = &conf->addresses[vip->address_first + j];

            if (address->family != AF_INET)
                continue;
            choose(doctor, address);
            return address;
        }
    }
    return NULL;
}

void doctor_proxy_note(struct doctor_wire *wire, const struct conf_address *address,
                       const uint8_t mac[static KERNEL_MAC_BYTES])
{
    for (unsigned i = 0; i < wire->spare_count; i++)
        if (conf_address_equal(&wire->spares[i].address, address))
            memcpy(wire->spares[i].mac, mac, KERNEL_MAC_BYTES);
}

static bool is_proxy(const struct doctor_wire *wire, const char *mac)
{
    char text[DOCTOR_MAC_TEXT];
    unsigned count = 0;

    for (unsigned i = 0; i < wire->spare_count; i++) {
        doctor_mac_text(wire->spares[i].mac, text);
        count += strcmp(text, mac) == 0;
    }
    return count >= ANSWERED_MIN;
}

bool doctor_proxy_judge(const struct doctor *doctor, struct doctor_line *line)
{
    const struct conf *conf = &doctor->conf;

    for (unsigned i = 0; i < conf->vip_count; i++) {
        const char *mac = stranger(doctor, &conf->vips[i]);

        if (mac == NULL || !is_proxy(&doctor->wire, mac))
            continue;
        doctor_say(line, DOCTOR_FAIL,
                   "%s answers for VIP %s and for unused addresses, so it has proxy ARP enabled",
                   mac, conf->vips[i].name);
        doctor_remedy(line,
                      "Run 'sysctl net.ipv4.conf.all.proxy_arp=0 net.ipv4.conf.eth0.proxy_arp=0' "
                      "on the host with MAC address %s (replace eth0 with its interface)",
                      mac);
        return true;
    }
    return false;
}

// SPDX-License-Identifier: MIT
#include "decode_beacon.h"

#include "conf/members.h"
#include "wire/beacon.h"

#include <arpa/inet.h>
#include <inttypes.h>
#include <string.h>

static void show_contact(const struct decode_text *text, const char *label, struct conf *conf,
                         const struct contact *contact)
{
    struct conf_node node = {.priority = contact->priority, .joined = true};
    char addresses[CONTACT_ADDRESSES_MAX * (INET6_ADDRSTRLEN + 1)] = "";

    for (unsigned i = 0; i < contact->address_count; i++) {
        const struct ip_address *address = &contact->addresses[i];
        char *end = addresses + strlen(addresses);

        *end = ' ';
        (void)inet_ntop(address->length == 4 ? AF_INET : AF_INET6, address->bytes, end + 1,
                        INET6_ADDRSTRLEN);
    }
    decode_text_line(text, label, "%s, priority %u, at%s", contact->name, contact->priority,
                     addresses);
    memcpy(node.name, contact->name, sizeof(node.name));
    if (conf->is_open && decode_text_node(conf, contact->id) < 0)
        (void)conf_members_add(conf, &node);
}

static enum drop open_beacon(const struct conf *conf, const struct conf_keys *keys,
                             struct keyring_span datagram, struct beacon *ret)
{
    /* The discovery key is the same for a node of any name. */
    const struct keyring_config config = {.cluster = conf->cluster,
                                          .node_count = 1,
                                          .key_count = keys->cluster_count,
                                          .keys = keys->cluster,
                                          .nodes = {{.name = "decode"}}};
    struct keyring keyring;
    const enum drop drop =
        keyring_init(&keyring, &config) == 0 ? wire_open_beacon(&keyring, datagram, ret) : DROP_MAC;

    keyring_wipe(&keyring);
    return drop;
}

bool decode_beacon(const struct decode_text *text, struct conf *conf, const struct conf_keys *keys,
                   struct keyring_span datagram)
{
    struct beacon beacon;

    if (keys == NULL) {
        decode_text_line(text, "beacon", "cannot verify the sender without the key");
        return true;
    }
    const enum drop drop = open_beacon(conf, keys, datagram, &beacon);
    if (drop != DROP_NONE) {
        decode_text_line(text, "beacon", "a node of this cluster drops it: %s", drop_name(drop));
        return drop == DROP_CLUSTER;
    }
    decode_text_line(text, "beacon",
                     "%s%s, incarnation %016" PRIx64 ", counter %" PRIu64 ", digest %08" PRIx32,
                     beacon.echo != 0 ? "reply" : "call",
                     (beacon.flags & BEACON_ASKS) != 0 ? " (reply requested)" : "",
                     beacon.incarnation, beacon.counter, beacon.digest);
    decode_text_line(text, "MAC", "good");
    show_contact(text, "from", conf, &beacon.sender);
    if (beacon.refusal != REFUSAL_NONE)
        decode_text_line(text, "refuses", "%s", refusal_name(beacon.refusal));
    for (unsigned i = 0; i < beacon.contact_count; i++)
        show_contact(text, "alive", conf, &beacon.contacts[i]);
    for (unsigned i = 0; i < beacon.tombstone_count; i++)
        decode_text_line(text, "forgotten", "node %08" PRIx32 ", %" PRIu32 " s ago",
                         beacon.tombstones[i].id, beacon.tombstones[i].age_s);
    return true;
}

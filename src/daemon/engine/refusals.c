// SPDX-License-Identifier: MIT
#include "refusals.h"

#include "engine/contacts.h"

static void pack_address(const struct ip_address *ip, struct pack *pack)
{
    const struct conf_address address = contacts_address(ip);
    char text[CONF_ADDRESS_TEXT];

    pack_text(pack, ip->length != 0 ? conf_address_text(&address, false, text) : NULL);
}

static void pack_refusal(const struct discovery_refusal *refusal, struct pack *pack)
{
    pack_map(pack);
    pack_key_text(pack, "why", refusal_name(refusal->why));
    pack_key_text(pack, "name", refusal->other.name);
    pack_key_array(pack, "addresses");
    for (unsigned i = 0; i < refusal->other.address_count; i++) {
        pack_address(&refusal->other.addresses[i], pack);
    }
    pack_end(pack);
    pack_key_uint(pack, "priority", refusal->other.priority);
    pack_text(pack, "name_used_at");
    pack_address(&refusal->name_user, pack);
    pack_end(pack);
}

void refusals_pack(const struct discovery *discovery, struct pack *pack)
{
    if (discovery != NULL && discovery->refusal.why != REFUSAL_NONE) {
        pack_text(pack, "refused_by");
        pack_refusal(&discovery->refusal, pack);
    } else {
        pack_key_nil(pack, "refused_by");
    }
    pack_key_array(pack, "refuses");
    for (unsigned i = 0; discovery != NULL && i < DISCOVERY_REFUSED_MAX; i++) {
        if (discovery->refused[i].why != REFUSAL_NONE) {
            pack_refusal(&discovery->refused[i], pack);
        }
    }
    pack_end(pack);
}

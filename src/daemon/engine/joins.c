// SPDX-License-Identifier: MIT
#include "joins.h"

#include "conf/routed.h"
#include "engine/contacts.h"

static void pack_seeds(const struct discovery *discovery, const char *key, enum seed_state state,
                       struct pack *pack)
{
    pack_key_array(pack, key);
    for (unsigned i = 0; i < discovery->join.count; i++) {
        const struct conf_address address = contacts_address(&discovery->seeds[i].address);
        char text[CONF_ADDRESS_TEXT];

        if (discovery->seeds[i].state == state) {
            pack_text(pack, conf_address_text(&address, false, text));
        }
    }
    pack_end(pack);
}

static const char *find_vip_that_needs_join(const struct conf *conf)
{
    for (unsigned i = 0; i < conf->vip_count; i++) {
        if (conf_needs_join(conf, &conf->vips[i])) {
            return conf->vips[i].name;
        }
    }
    return NULL;
}

void joins_pack(const struct discovery *discovery, const struct conf *conf, struct pack *pack)
{
    if (discovery == NULL || !discovery->is_open) {
        pack_key_nil(pack, "join");
        return;
    }
    const struct discovery_join *join = &discovery->join;

    pack_text(pack, "join");
    pack_map(pack);
    pack_seeds(discovery, "answered", SEED_ANSWERED, pack);
    pack_seeds(discovery, "silent", SEED_SILENT, pack);
    pack_seeds(discovery, "self", SEED_SELF, pack);
    pack_key_uint(pack, "unresolved", join->unresolved);
    pack_key_text(pack, "needed_for", find_vip_that_needs_join(conf));
    if (join->is_silent) {
        pack_key_uint(pack, "silent_ms",
                      mono_elapsed(discovery->now, join->silent_since) / NS_PER_MS);
    } else {
        pack_key_nil(pack, "silent_ms");
    }
    pack_end(pack);
}

// SPDX-License-Identifier: MIT
#include "overlap.h"

#include <string.h>

static const struct record_vip *find_vip(const struct record *record, uint32_t id)
{
    for (unsigned i = 0; i < record->vip_count; i++) {
        if (record->vips[i].vip == id) {
            return &record->vips[i];
        }
    }
    return NULL;
}

bool overlap_has_vip(const struct core_vip *vip, const struct record *record)
{
    const struct record_vip *theirs = find_vip(record, vip->id);

    return theirs != NULL && theirs->addresses == vip->addresses &&
           theirs->mode == (uint8_t)vip->mode && theirs->lease_ms == vip->lease_ns / NS_PER_MS;
}

enum overlap overlap_of(const struct conf *conf, const struct core_config *config,
                        const struct record *record)
{
    unsigned own = 0, shared = 0;

    if (record->config == config->config) {
        return OVERLAP_SAME;
    }
    if (!conf->is_open || strcmp(conf->cluster, CONF_CLUSTER_IMPORTED) != 0) {
        return OVERLAP_DIFFERS;
    }
    for (const struct core_vip *vip = config->vips; vip < config->vips + config->vip_count; vip++) {
        if (vip->id == ID_NONE) {
            continue;
        }
        own++;
        if (overlap_has_vip(vip, record)) {
            shared++;
        } else if (find_vip(record, vip->id) != NULL) {
            return OVERLAP_DIFFERS;
        }
    }
    if (shared == 0) {
        return OVERLAP_NONE;
    }
    /* With the same VIPs on both, the hashes differ because of a setting. */
    return shared == own && shared == record->vip_count ? OVERLAP_DIFFERS : OVERLAP_SAME;
}

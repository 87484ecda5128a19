// SPDX-License-Identifier: MIT
#include "engine/paths.h"

#include <string.h>

void paths_init(struct paths *paths, const struct conf *conf, uint8_t self)
{
    const struct conf_node *own = &conf->nodes[self];

    memset(paths, 0, sizeof *paths);
    paths->node_count = conf->node_count;
    for (uint8_t p = 0; p < conf->node_count; p++) {
        const struct conf_node *peer = &conf->nodes[p];

        for (uint8_t to = 0; p != self && to < peer->address_count; to++) {
            for (uint8_t from = 0; from < own->address_count; from++) {
                if (conf_is_path(own, from, peer, to)) {
                    struct path *path = &paths->items[p][paths->count[p]++];

                    path->from = from;
                    path->sender = paths->from_count[from]++;
                    path->to_length = endpoint_fill(&peer->addresses[to], conf->port, &path->to);
                }
            }
        }
    }
}

static bool same_endpoint(const union endpoint *a, const union endpoint *b)
{
    if (a->any.sa_family != b->any.sa_family) {
        return false;
    }
    if (a->any.sa_family == AF_INET) {
        return a->v4.sin_port == b->v4.sin_port && a->v4.sin_addr.s_addr == b->v4.sin_addr.s_addr;
    }
    return a->v6.sin6_port == b->v6.sin6_port &&
           memcmp(&a->v6.sin6_addr, &b->v6.sin6_addr, sizeof a->v6.sin6_addr) == 0;
}

int paths_peer(const struct paths *paths, const union endpoint *address)
{
    for (int peer = 0; peer < paths->node_count; peer++) {
        for (unsigned i = 0; i < paths->count[peer]; i++) {
            if (same_endpoint(&paths->items[peer][i].to, address)) {
                return peer;
            }
        }
    }
    return -1;
}

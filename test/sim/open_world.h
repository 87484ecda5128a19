// SPDX-License-Identifier: MIT
/*
 * The simulated world of an open cluster. Each host runs the real core, discovery, wire format and
 * member list, with stand-ins for sockets, parent, keeper and kernel. Datagrams go to addresses,
 * not to nodes. No host answers ARP, so discovery alone must prevent a second holder.
 */
#ifndef SIM_OPEN_WORLD_H
#define SIM_OPEN_WORLD_H

#include "engine/mapping.h"
#include "journal.h"
#include "wire/wire.h"

#define WORLD_HOSTS    (NODES_MAX + 1) /* the last host of a run is the intruder */
#define WORLD_VIPS     2
#define WORLD_RECORDED 256
#define NEVER_NS       UINT64_MAX

struct world_packet {
    uint64_t at_ns;
    uint8_t host;
    uint32_t address; /* the destination; 0: a broadcast */
    struct datagram datagram;
};

struct world_daemon {
    struct conf conf; /* this node is in slot 0 */
    struct core *core;
    struct wire wire;
    struct discovery discovery;
    struct conf_members wanted;
    uint64_t reload_ns; /* when the parent applies `wanted` and the host's address */
    uint64_t second_ns;
    uint64_t until_ns[WORLD_VIPS]; /* the keeper's deadlines */
    bool mute;
};

struct world_host {
    char name[CONF_NAME_MAX + 1];
    uint8_t priority;
    uint32_t address;
    uint8_t side; /* which side of a partition the host is on */
    bool has_vip[WORLD_VIPS];
    struct conf_members stored; /* saved in state_dir */
    uint8_t tombstone_count;    /* also saved in state_dir */
    struct tombstone tombstones[TOMBSTONES_MAX];
    uint64_t down_ns;            /* when the tombstones were saved */
    struct world_daemon *daemon; /* NULL: not running */
    uint64_t next_ns;            /* the daemon's earliest timer */
};

struct world {
    struct journal *journal;
    uint64_t random;
    uint64_t now_ns;
    uint64_t hash;
    bool real_signatures;
    uint64_t forget_after_ns;
    uint32_t seed_address; /* 0: no seed, and broadcasts work */
    unsigned loss_permille;
    unsigned host_count;
    struct world_host hosts[WORLD_HOSTS];
    uint64_t dual_ns;   /* time with two holders, summed over the VIPs */
    uint64_t vacant_ns; /* time with no holder, likewise; the judge resets the totals */
    unsigned moves;
    struct world_packet **packets; /* a heap, ordered by time */
    size_t packet_count;
    size_t packet_room;
    struct datagram recorded[WORLD_RECORDED];
    uint64_t recorded_count;
};

uint64_t world_draw(struct world *world, uint64_t bound);
/* Sends to every host with that address, or to all if it is 0. Returns false if the sender has lost
 * its own address. */
bool world_send(struct world *world, const struct world_host *from, uint32_t address,
                const struct datagram *datagram);
/* Replays an earlier datagram to a random host. */
void world_replay(struct world *world);
void world_run(struct world *world, uint64_t span_ns);
void world_free(struct world *world);

uint32_t world_address_of(const struct conf_node *node);
void world_start(struct world *world, struct world_host *host);
void world_stop(struct world *world, struct world_host *host);
void world_crash(struct world *world, struct world_host *host);
void world_forget(struct world *world, struct world_host *host, uint32_t id);
void world_receive(struct world *world, struct world_host *host, const struct datagram *datagram);
void world_timer(struct world *world, struct world_host *host);

#endif

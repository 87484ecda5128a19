// SPDX-License-Identifier: MIT
/* The clock and the link of an open cluster. */
#include <stdlib.h>

#include "open_world.h"

/* splitmix64 */
uint64_t world_draw(struct world *world, uint64_t bound)
{
    uint64_t z = world->random += UINT64_C(0x9E3779B97F4A7C15);
    z = (z ^ (z >> 30)) * UINT64_C(0xBF58476D1CE4E5B9);
    z = (z ^ (z >> 27)) * UINT64_C(0x94D049BB133111EB);
    return (z ^ (z >> 31)) % bound;
}

static void push(struct world *world, uint8_t host, uint32_t address,
                 const struct datagram *datagram)
{
    struct world_packet *packet = malloc(sizeof *packet);
    size_t at = world->packet_count++;
    if (at == world->packet_room) {
        world->packet_room = 2 * at + 64;
        world->packets =
            reallocarray(world->packets, world->packet_room, sizeof(struct world_packet *));
    }
    if (packet == NULL || world->packets == NULL) {
        abort();
    }
    *packet = (struct world_packet){world->now_ns + 100000 + world_draw(world, 400000), host,
                                    address, *datagram};
    for (; at > 0 && world->packets[(at - 1) / 2]->at_ns > packet->at_ns; at = (at - 1) / 2) {
        world->packets[at] = world->packets[(at - 1) / 2];
    }
    world->packets[at] = packet;
}

static struct world_packet *pop(struct world *world)
{
    struct world_packet **heap = world->packets;
    struct world_packet *first = heap[0];
    struct world_packet *last = heap[--world->packet_count];
    size_t at = 0;
    for (size_t child = 1; child < world->packet_count; child = 2 * at + 1) {
        if (child + 1 < world->packet_count && heap[child + 1]->at_ns < heap[child]->at_ns) {
            child++;
        }
        if (last->at_ns <= heap[child]->at_ns) {
            break;
        }
        heap[at] = heap[child];
        at = child;
    }
    heap[at] = last;
    return first;
}

bool world_send(struct world *world, const struct world_host *from, uint32_t address,
                const struct datagram *datagram)
{
    if (world_address_of(&from->daemon->conf.nodes[0]) != from->address) {
        return false;
    }
    /* Record beacons more often: they are rare, and the attacker's main target. */
    if (world_draw(world, datagram->bytes[1] == 'd' ? 8 : 256) == 0) {
        world->recorded[world->recorded_count++ % WORLD_RECORDED] = *datagram;
    }
    for (uint8_t i = 0; i < world->host_count; i++) {
        const struct world_host *to = &world->hosts[i];
        bool is_meant = address == 0 ? world->seed_address == 0 : address == to->address;
        if (is_meant && to->daemon != NULL && to->side == from->side &&
            world_draw(world, 1000) >= world->loss_permille) {
            push(world, i, address, datagram);
        }
    }
    return true;
}

void world_replay(struct world *world)
{
    uint64_t count =
        world->recorded_count < WORLD_RECORDED ? world->recorded_count : WORLD_RECORDED;
    if (count > 0) {
        const struct datagram *datagram = &world->recorded[world_draw(world, count)];
        push(world, (uint8_t)world_draw(world, world->host_count), 0, datagram);
    }
}

static void advance(struct world *world, uint64_t to_ns)
{
    for (unsigned vip = 0; vip < WORLD_VIPS; vip++) {
        unsigned holders = 0;
        for (unsigned i = 0; i < world->host_count; i++) {
            holders += world->hosts[i].has_vip[vip] ? 1 : 0;
        }
        world->dual_ns += holders > 1 ? to_ns - world->now_ns : 0;
        world->vacant_ns += holders == 0 ? to_ns - world->now_ns : 0;
    }
    world->now_ns = to_ns;
}

static void deliver(struct world *world)
{
    struct world_packet *packet = pop(world);
    struct world_host *host = &world->hosts[packet->host];
    if (host->daemon != NULL && (packet->address == 0 || packet->address == host->address)) {
        world_receive(world, host, &packet->datagram);
    }
    free(packet);
}

void world_run(struct world *world, uint64_t span_ns)
{
    const uint64_t end_ns = world->now_ns + span_ns;
    for (;;) {
        uint64_t next_ns = world->packet_count > 0 ? world->packets[0]->at_ns : NEVER_NS;
        struct world_host *due = NULL;
        for (unsigned i = 0; i < world->host_count; i++) {
            if (world->hosts[i].daemon != NULL && world->hosts[i].next_ns < next_ns) {
                due = &world->hosts[i];
                next_ns = due->next_ns;
            }
        }
        if (next_ns > end_ns) {
            break;
        }
        advance(world, next_ns > world->now_ns ? next_ns : world->now_ns);
        if (due != NULL) {
            world_timer(world, due);
        } else {
            deliver(world);
        }
    }
    advance(world, end_ns);
}

void world_free(struct world *world)
{
    for (unsigned i = 0; i < world->host_count; i++) {
        world_crash(world, &world->hosts[i]);
    }
    while (world->packet_count > 0) {
        free(world->packets[--world->packet_count]);
    }
    free((void *)world->packets);
    free(world);
}

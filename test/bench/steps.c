// SPDX-License-Identifier: MIT
/*
 * bench_steps [NODES] [BEATS]: what a holder does for a heartbeat, and a standby for a datagram
 * with one, so that callgrind can count the instructions of bench_beat() and bench_datagram(). The
 * cluster is at rest; nothing here depends on a clock or on the machine.
 */
#include <stdlib.h>

#include "cluster_private.h"
#include "state.h"

#define T_NS (100 * NS_PER_MS)

/* Datagrams of one heartbeat. */
struct sent {
    unsigned count;
    struct {
        uint8_t to;
        struct datagram datagram;
    } items[NODES_MAX];
};

static void must(bool is_true)
{
    if (!is_true)
        abort();
}

void bench_beat(struct host *host, struct mono now, struct sent *ret);
void bench_datagram(struct host *host, struct mono now, const struct datagram *datagram,
                    struct message_in *message);

[[gnu::noinline]]
void bench_beat(struct host *host, struct mono now, struct sent *ret)
{
    static struct datagram made[EGRESS_DATAGRAMS_MAX];
    const struct event event = {.type = EVENT_BEAT, .now = now, .raw = now};

    ret->count = 0;
    core_step(host->core, &event, host->actions);
    for (uint64_t left = host->actions->send; left != 0; left &= left - 1) {
        uint8_t to = (uint8_t)__builtin_ctzll(left);

        must(wire_egress(host->wire, host->core, to, &host->actions->out[to], made) == 1);
        ret->items[ret->count].to = to;
        ret->items[ret->count++].datagram = made[0];
    }
}

static void receive(struct host *host, struct mono now, const struct datagram *datagram,
                    struct message_in *message)
{
    const struct event event = {.type = EVENT_MESSAGE, .now = now, .raw = now, .message = message};

    if (wire_ingress(host->wire, host->core, datagram->bytes, datagram->length, message) ==
        DROP_NONE)
        core_step(host->core, &event, host->actions);
}

[[gnu::noinline]]
void bench_datagram(struct host *host, struct mono now, const struct datagram *datagram,
                    struct message_in *message)
{
    receive(host, now, datagram, message);
}

static struct mono time_at(const struct cluster *cluster, uint8_t node, uint64_t later_ns)
{
    return (struct mono){cluster_local(cluster, node) + later_ns};
}

/* Hands over what a node sent in its last step. */
static void deliver(struct cluster *cluster, struct host *from, uint64_t later_ns)
{
    static struct datagram made[EGRESS_DATAGRAMS_MAX];

    for (uint64_t left = from->actions->send; left != 0; left &= left - 1) {
        const uint8_t to = (uint8_t)__builtin_ctzll(left);

        must(wire_egress(from->wire, from->core, to, &from->actions->out[to], made) == 1);
        receive(&cluster->hosts[to], time_at(cluster, to, later_ns), made, &cluster->message);
    }
}

/* What a standby does by itself is not counted. The others must hear it, or they would not rest. */
static void run_timers(struct cluster *cluster, uint8_t node, uint64_t later_ns)
{
    struct host *host = &cluster->hosts[node];
    const struct mono now = time_at(cluster, node, later_ns);
    const struct event event = {.type = EVENT_TIMER, .now = now, .raw = now};

    while (mono_reached(now, mono_min(core_deadline(host->core), core_beat_deadline(host->core)))) {
        core_step(host->core, &event, host->actions);
        deliver(cluster, host, later_ns);
    }
}

static struct cluster *cluster_at_rest(uint8_t nodes)
{
    struct cluster_config config = {.node_count = nodes,
                                    .vip_count = 1,
                                    .interval_ns = T_NS,
                                    .preempt = true,
                                    .fail_open = true,
                                    .real_signatures = true,
                                    .seed = 1};
    struct cluster *cluster;

    for (uint8_t node = 0; node < nodes; node++)
        config.priority[node] = (uint8_t)(250 - node);
    cluster = cluster_new(&config);
    for (uint8_t node = 0; node < nodes; node++)
        cluster_start(cluster, node);
    cluster_run(cluster, 8 * NS_PER_S);
    return cluster;
}

int main(int argc, char **argv)
{
    const uint8_t nodes = (uint8_t)(argc > 1 ? atoi(argv[1]) : 3);
    const int beats = argc > 2 ? atoi(argv[2]) : 8;
    struct cluster *cluster = cluster_at_rest(nodes);
    struct host *holder = &cluster->hosts[0];
    struct message_in *message = calloc(1, sizeof(*message));
    struct sent *sent = calloc(1, sizeof(*sent));

    must(message != nullptr && sent != nullptr && holder->core->arbiters[0].state == VIP_HOLDING);
    for (int i = 0; i < beats; i++) {
        const struct mono now = core_beat_deadline(holder->core);
        const uint64_t later_ns = now.ns - cluster_local(cluster, 0);

        bench_beat(holder, now, sent);
        for (unsigned at = 0; at < sent->count; at++) {
            const uint8_t to = sent->items[at].to;
            const struct mono there = time_at(cluster, to, later_ns);

            run_timers(cluster, to, later_ns);
            bench_datagram(&cluster->hosts[to], there, &sent->items[at].datagram, message);
        }
    }
    free(sent);
    free(message);
    cluster_free(cluster);
    return 0;
}

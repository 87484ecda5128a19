// SPDX-License-Identifier: MIT
/*
 * overhear: copies the beacons (discovery packets) of an open cluster to the engine before the
 * host's firewall can drop them [SPEC J14]. The keeper only strips the IP and UDP headers; the
 * engine validates the rest.
 */
#include "watch/overhear.h"

#include "base/lookup.h"
#include "common/clock.h"
#include "common/name.h"
#include "host/packet.h"
#include "log/log.h"

#include <string.h>
#include <unistd.h>

/* Rate limit that bounds the cost of a flood. Beacons are repeated, so a loss is harmless. */
#define READS_MAX 16U
#define WINDOW_NS (50 * NS_PER_MS)

static void close_socket(struct overhear *overhear, unsigned index)
{
    if (overhear->is_wanted[index] && overhear->fds[index] >= 0)
        (void)close(overhear->fds[index]);
    overhear->is_wanted[index] = false;
}

void overhear_update(struct overhear *overhear, const struct conf *conf, unsigned self,
                     bool may_listen)
{
    for (unsigned i = 0; i < KEEPER_FAMILIES; i++) {
        if (!conf->is_open)
            close_socket(overhear, i);
        if (overhear->is_wanted[i] || !conf->is_open || !may_listen ||
            lookup_node_address(&conf->nodes[self], KEEPER_FAMILY(i)) == nullptr)
            continue;
        overhear->is_wanted[i] = true;
        overhear->fds[i] =
            packet_listen_for_beacons(KEEPER_FAMILY(i), conf->port, name_id(conf->cluster));
        if (overhear->fds[i] < 0)
            log_warning("cannot listen for new nodes ahead of the firewall: %s; allow "
                        "incoming UDP port %u",
                        strerror(-overhear->fds[i]), conf->port);
    }
}

void overhear_close(struct overhear *overhear)
{
    for (unsigned i = 0; i < KEEPER_FAMILIES; i++)
        close_socket(overhear, i);
}

void overhear_watch(const struct overhear *overhear, struct loop *loop)
{
    for (unsigned i = 0; i < KEEPER_FAMILIES; i++)
        if (overhear->is_wanted[i])
            loop_watch_from(loop, overhear->fds[i],
                            overhear->reads == READS_MAX ? overhear->window_end_ns : 0);
}

/* Returns false if there was nothing to read. */
static bool forward_beacon(const struct overhear *overhear, unsigned index,
                           const struct engine_link *engine)
{
    struct ipc_overheard message = {.type = IPC_OVERHEARD};
    const long length = packet_receive_beacon(overhear->fds[index], KEEPER_FAMILY(index),
                                              message.bytes, sizeof(message.bytes));

    message.length = (uint16_t)length;
    /* Queued messages have priority over beacons. A dead engine is detected elsewhere. */
    if (length > 0 && engine->unsent == 0)
        (void)ipc_send(engine->fd, &message);
    return length >= 0;
}

void overhear_read(struct overhear *overhear, const struct loop *loop,
                   const struct engine_link *engine)
{
    for (unsigned i = 0; i < KEEPER_FAMILIES; i++) {
        if (!overhear->is_wanted[i] || loop_events(loop, overhear->fds[i]) == 0)
            continue;
        if (clock_now_ns() >= overhear->window_end_ns) {
            overhear->window_end_ns = clock_now_ns() + WINDOW_NS;
            overhear->reads = 0;
        }
        while (overhear->reads < READS_MAX && forward_beacon(overhear, i, engine))
            overhear->reads++;
    }
}

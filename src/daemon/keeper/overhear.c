// SPDX-License-Identifier: MIT
/*
 * overhear: copies an open cluster's beacons to the engine before the host's firewall can drop them
 * [SPEC J14]. The keeper only strips the IP and UDP headers; the engine validates the rest.
 */
#include "state.h"

#include "common/name.h"
#include "host/clock.h"
#include "host/packet.h"
#include "ipc/checker.h"
#include "log/log.h"

#include <stddef.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

/* Rate limit that bounds the cost of a flood. Beacons are repeated, so a loss is harmless. */
#define READS_MAX 16U
#define WINDOW_NS (50 * NS_PER_MS)

static bool is_needed(const struct keeper *keeper, uint8_t family)
{
    const struct conf_node *own = &keeper->conf.nodes[keeper->self];
    bool has_family = false;

    for (unsigned i = 0; i < own->address_count; i++)
        has_family |= own->addresses[i].family == family;
    return has_family && keeper->conf.is_open && keeper->packet_fd >= 0;
}

static void close_one(struct overhear *overhear, unsigned index)
{
    if (overhear->is_wanted[index] && overhear->fds[index] >= 0)
        (void)close(overhear->fds[index]);
    overhear->is_wanted[index] = false;
}

void overhear_update(struct keeper *keeper)
{
    const struct conf *conf = &keeper->conf;
    struct overhear *overhear = &keeper->overhear;

    for (unsigned i = 0; i < OVERHEAR_SOURCES; i++) {
        if (!conf->is_open)
            close_one(overhear, i);
        if (overhear->is_wanted[i] || !is_needed(keeper, KEEPER_FAMILY(i)))
            continue;
        overhear->is_wanted[i] = true;
        overhear->fds[i] =
            packet_listen_for_beacons(KEEPER_FAMILY(i), conf->port, name_id(conf->cluster));
        if (overhear->fds[i] < 0)
            log_warning("cannot watch for nodes that this host's firewall drops: %s; allow "
                        "incoming UDP port %u",
                        strerror(-overhear->fds[i]), conf->port);
    }
}

void overhear_close(struct overhear *overhear)
{
    for (unsigned i = 0; i < OVERHEAR_SOURCES; i++)
        close_one(overhear, i);
}

uint64_t overhear_next_ns(const struct overhear *overhear)
{
    const bool is_paused = overhear->reads == READS_MAX && clock_now_ns() < overhear->window_end_ns;

    return is_paused ? overhear->window_end_ns : CLOCK_NEVER_NS;
}

void overhear_sources(const struct overhear *overhear, struct pollfd ret[static OVERHEAR_SOURCES])
{
    const bool is_paused = overhear_next_ns(overhear) != CLOCK_NEVER_NS;

    for (unsigned i = 0; i < OVERHEAR_SOURCES; i++)
        ret[i] = (struct pollfd){.fd = overhear->is_wanted[i] && !is_paused ? overhear->fds[i] : -1,
                                 .events = POLLIN};
}

/* Returns false if there was nothing to read. */
static bool forward(struct keeper *keeper, unsigned index)
{
    struct ipc_overheard message = {.type = IPC_OVERHEARD};
    const long length = packet_receive_beacon(keeper->overhear.fds[index], KEEPER_FAMILY(index),
                                              message.bytes, sizeof(message.bytes));

    /* Queued messages have priority over beacons. A dead engine is detected elsewhere. */
    if (length > 0 && keeper->engine.outbox.count == 0)
        (void)ipc_packet_send(keeper->engine.fd, &message,
                              offsetof(struct ipc_overheard, bytes) + (size_t)length);
    return length >= 0;
}

void overhear_read(struct keeper *keeper, const struct pollfd sources[static OVERHEAR_SOURCES])
{
    struct overhear *overhear = &keeper->overhear;

    for (unsigned i = 0; i < OVERHEAR_SOURCES; i++) {
        if (sources[i].revents == 0)
            continue;
        if (clock_now_ns() >= overhear->window_end_ns) {
            overhear->window_end_ns = clock_now_ns() + WINDOW_NS;
            overhear->reads = 0;
        }
        while (overhear->reads < READS_MAX && forward(keeper, i))
            overhear->reads++;
    }
}

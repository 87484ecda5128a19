// SPDX-License-Identifier: MIT
/* listen: detects other hosts that use the address of a VIP. */
#pragma once

#include "conf/conf.h"
#include "host/frame.h"
#include "ipc/loop.h"

struct interface;
struct keeper;

/* The last conflict reported to the engine for one MAC address. */
struct conflict_report {
    uint8_t mac[FRAME_MAC_BYTES];
    bool has_second; /* a second IP address has been reported since then */
    uint16_t index;
    uint64_t reported_ns; /* 0: never */
};

#define LISTEN_SLOTS 4

struct listen {
    struct conflict_report conflicts[VIPS_MAX][LISTEN_SLOTS];
    uint8_t reported_macs[VIPS_MAX][FRAME_MAC_BYTES]; /* interface MACs as last reported */
    uint32_t reported_links[VIPS_MAX];
    uint16_t reported_ports[VIPS_MAX];
};

/* Opens any missing sockets on interfaces that are up. */
void listen_open_sockets(struct keeper *keeper);
/* Closes all sockets. Each close() of a packet socket blocks for 10 ms or more. */
void listen_close(struct keeper *keeper);
void listen_close_interface(struct interface *interface);
/* After a reload, closes the sockets whose filter is out of date and resets the rate limits. */
void listen_reconfigure(struct keeper *keeper);
void listen_watch(const struct keeper *keeper, struct loop *loop);
/* Reads received frames, and reports to the engine which other hosts use a VIP. */
void listen_read(struct keeper *keeper, const struct loop *loop);
/* Does the same for all frames that have arrived, even on a paused socket. */
void listen_drain(struct keeper *keeper);
/* Reports changes of the VIPs' interfaces to the engine; see IPC_MAC. */
void listen_report_macs(struct keeper *keeper);

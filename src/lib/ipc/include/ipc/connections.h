// SPDX-License-Identifier: MIT
/*
 * connections: the messages between the engine and the conns process. The engine sends orders,
 * receives reports, and carries authenticated data (parcels) between the conns processes of two
 * nodes. Orders contain no addresses: the conns process takes those from its own configuration.
 */
#pragma once

#include "conf/conf.h"
#include "ipc/channel.h"

#define IPC_COUNT_CAPPED (UINT16_MAX - 1) /* that many connections, or more */
#define IPC_PARCEL_MAX   1280

enum ipc_connections_type : uint16_t {
    IPC_PRESERVE_ORDER = IPC_TYPES_CONNS,
    IPC_PRESERVE_REPORT,
    IPC_PRESERVE_PARCEL,
    IPC_EGRESS_ORDER,
    IPC_EGRESS_COUNTS,
};

/* The wanted state of one VIP; struct preserve_order in core/preserve_order.h explains the fields.
 */
struct ipc_preserve_order {
    uint16_t type;
    uint8_t vip; /* index into conf.vips */
    uint8_t holds;
    uint8_t serves;
    uint8_t relays;
    uint8_t adopts;
    uint8_t is_last;
    uint8_t move;
    uint8_t successor; /* index into conf.nodes, or NODE_NONE */
    uint8_t standby;   /* index into conf.nodes, or NODE_NONE */
    uint8_t is_superseded;
    uint8_t unused[4];
    uint32_t vip_id; /* cross-checks `vip`, as the two processes reload at different times */
    uint32_t sequence;
    uint64_t others;
    uint64_t until_ns;  /* CLOCK_BOOTTIME */
    uint64_t issued_ns; /* conns may get to the order much later */
    char interface[16];
};

/* The state of one VIP. It is sent after each order, and whenever it changes. */
struct ipc_preserve_report {
    uint16_t type;
    uint8_t vip;
    uint8_t serves;
    uint8_t is_preparing;            /* delay removing the addresses: the handover is not ready */
    uint8_t is_busy;                 /* a handover is in progress, and needs the engine */
    enum preserve_obstacle obstacle; /* why connections are not preserved */
    uint8_t obstacle_node;
    uint8_t needs_vip; /* stopped serving: a service opened a new socket on the VIP */
    uint8_t unused[3];
    uint16_t left_behind; /* connections that a plain move left open, or PRESERVED_UNKNOWN */
    uint16_t count;       /* connections that this host serves, or PRESERVED_UNKNOWN */
    uint32_t sequence;    /* sequence number of the newest order */
    int32_t error;        /* -errno if this host cannot preserve connections, else 0 */
    uint64_t until_ns;    /* when `serves` ends */
    uint16_t forwarded[NODES_MAX]; /* connections forwarded to each node */
};

/* Data for the conns process of another node. Only the first `length` bytes are sent. */
struct ipc_preserve_parcel {
    uint16_t type;
    uint8_t node; /* index into conf.nodes: the receiver, or the sender */
    uint8_t unused;
    uint16_t length;
    uint8_t bytes[IPC_PARCEL_MAX];
};

/* Engine to conns: the facts about addresses with vipgossip.egress that only the engine knows. */
struct ipc_egress_order {
    uint16_t type;
    uint16_t wants_counts; /* not 0: reply with IPC_EGRESS_COUNTS */
    uint32_t elsewhere;    /* a bit for each VIP that another node holds */
};

struct ipc_egress_counts {
    uint16_t type;
    uint16_t unused;
    uint32_t bypassing[VIPS_MAX]; /* the senders' connections that have another source address */
};

static_assert(sizeof(struct ipc_preserve_order) == 64 &&
                  sizeof(struct ipc_preserve_report) == 32 + 2 * NODES_MAX,
              "no padding is left to the compiler");

union ipc_preserve_message {
    enum ipc_connections_type type;
    struct ipc_preserve_order order;
    struct ipc_preserve_report report;
    struct ipc_preserve_parcel parcel;
    struct ipc_egress_order egress;
    struct ipc_egress_counts counts;
};

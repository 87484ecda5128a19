// SPDX-License-Identifier: MIT
/*
 * mapping: the ports of a pool address and the containers behind them. The checker's word is not
 * enough: each container is looked up in the kernel.
 */
#pragma once

#include "base/conntrack.h"

#include "ipc/ports.h"

#define BIT(vip) (UINT32_C(1) << (vip))

struct replica {
    uint64_t id;
    struct conf_address address; /* with the prefix of its network */
    char veth[16];               /* its port of the bridge; Docker gives each a new random name */
    bool has_proxy;              /* docker-proxy serves its published ports */
    bool is_stopping;
    uint16_t host_ports[IPC_PORTS_MAX]; /* of docker-proxy; 0: not usable */
};

/* A container that connects out from the pool address. */
struct mapping_sender {
    uint64_t id;
    struct conf_address address;
    char veth[16];
    enum ipc_sender_state state;
};

struct mapping {
    struct conf_address address;
    struct conf_address host; /* where docker-proxy is reached, for replicas of the other family */
    unsigned port_count;
    unsigned replica_count;
    struct ipc_port ports[IPC_PORTS_MAX];
    struct replica replicas[IPC_REPLICAS_MAX];
    unsigned sender_count;
    struct mapping_sender senders[IPC_SENDERS_MAX];
};

/* Replaces `*mapping` with the part of `wanted` that passes the checks. Returns nullptr, or the
 * reason why none of the replicas that should get connections can. */
const char *mapping_update(struct mapping *mapping, const struct ipc_mapping *wanted,
                           struct netlink *route, const struct conf *conf);

void mapping_remove_containers(struct mapping *mapping);

bool mapping_has_udp(const struct mapping *mapping);

enum mapping_fate {
    MAPPING_VALID,
    MAPPING_VALID_IF_HOST, /* leads to docker-proxy, if its target is an address of this host */
    MAPPING_OUTDATED,      /* would bypass the mapping */
};

/* Judges a conntrack entry for the address. `is_local` says whether this host has the address. */
enum mapping_fate mapping_judge(const struct mapping *mapping, const struct conntrack_entry *entry,
                                bool is_local);

// SPDX-License-Identifier: MIT
/*
 * ports: the messages between the checker and the conns process, which maps the ports of pool
 * addresses to containers. They bypass the engine, which faces the network.
 */
#pragma once

#include "ipc/pool.h"

#define IPC_REPLICAS_MAX 16                     /* containers per address and node */
#define IPC_SENDERS_MAX  (2 * IPC_REPLICAS_MAX) /* old and new replicas during an update */

enum ipc_ports_type {
    IPC_PORTS_MAPPING = IPC_TYPES_PORTS,
    IPC_PORTS_RESULT,
};

/* A container that serves an address. */
struct ipc_replica {
    uint64_t id; /* differs between containers, and between two runs of one container */
    /* The container's address on the bridge that its ports are published through; the prefix is
     * ignored. If its family is not that of the pool address, all clients go through host_ports. */
    struct conf_address address;
    uint16_t is_stopping; /* 1: keeps its open connections, but gets no new ones */
    /* For each port of the mapping: where Docker publishes it on the wildcard address of the pool
     * address's family, or 0. */
    uint16_t host_ports[IPC_PORTS_MAX];
};

enum ipc_sender_state : uint16_t {
    IPC_SENDER_RUNNING,
    IPC_SENDER_PAUSED,
    IPC_SENDER_REPLACED, /* its successor has the clients, and needs its UDP source ports */
};

/* A container whose outgoing connections use a pool address as their source, while this host holds
 * that address. */
struct ipc_sender {
    uint64_t id;                 /* as in struct ipc_replica */
    struct conf_address address; /* as there, but always in the pool address's family */
    enum ipc_sender_state state;
};

enum ipc_mapping_kind : uint16_t {
    /* No container is ready. An address that had ports refuses all connections from now on, because
     * it may still be on this host. */
    IPC_MAPPING_NONE,
    IPC_MAPPING_PLAIN, /* a service without ports: the host answers, as on any VIP */
    IPC_MAPPING_PORTS, /* these ports lead to the replicas, and all others are closed */
};

/* Checker to conns: replaces the mapping of one address. */
struct ipc_mapping {
    uint16_t type;              /* IPC_PORTS_MAPPING */
    enum ipc_mapping_kind kind; /* the counts are 0 unless it is IPC_MAPPING_PORTS */
    uint16_t port_count;
    uint16_t replica_count;
    uint64_t serial;             /* repeated in the result */
    uint32_t service;            /* ipc_tenant.id; ignored for IPC_MAPPING_NONE */
    struct conf_address address; /* the pool address; the prefix is ignored */
    struct ipc_port ports[IPC_PORTS_MAX];
    struct ipc_replica replicas[IPC_REPLICAS_MAX];
    uint16_t sender_count;
    struct ipc_sender senders[IPC_SENDERS_MAX];
};

/* Conns to checker: the reply to a mapping. It is sent again when it changes. */
struct ipc_mapping_result {
    uint16_t type; /* IPC_PORTS_RESULT */
    /* 1: ask again soon. The address is still on this host for another service, whose clients must
     * not reach this one. */
    uint16_t is_deferred;
    uint16_t is_too_large; /* 1: do not ask again until this or another mapping has shrunk */
    uint16_t obstacle;     /* 0, or an enum ipc_mistake_kind whose subject is the address */
    uint64_t serial;
    char refusal[IPC_SUBJECT_MAX]; /* why nothing is mapped; empty if the mapping is in effect */
};

// SPDX-License-Identifier: MIT
/*
 * pool: the messages between checker and engine about the containers that request pool addresses
 * by label. Text fields hold printable characters, padded with NULs.
 */
#pragma once

#include "conf/conf.h"
#include "ipc/channel.h"

#define IPC_PORTS_MAX    32 /* mapped ports per address */
#define IPC_MISTAKES_MAX 16
#define IPC_SUBJECT_MAX  96 /* bytes of a mistake's subject, including the NUL */

/* A container lingers if it still runs this long after its stop signal. */
constexpr unsigned IPC_LINGER_S = 20;

enum ipc_pool_type {
    IPC_POOL_TENANTS = IPC_TYPES_POOL,
    IPC_POOL_MISTAKES,
    IPC_POOL_ORDER,
    IPC_POOL_SOCKET_DELETED,
};

/* One entry of the label vipgossip.ports. */
struct ipc_port {
    uint16_t port;     /* on the pool address */
    uint16_t target;   /* in the container */
    uint16_t protocol; /* IPPROTO_TCP or IPPROTO_UDP */
};

/* The state of vipgossip.egress on one node. The values travel between nodes [SPEC R137]. */
enum ipc_egress : uint8_t {
    IPC_EGRESS_UNKNOWN, /* the node's inventory has not arrived */
    IPC_EGRESS_OFF,
    IPC_EGRESS_WANTED, /* a container has the label, but none can use the address */
    IPC_EGRESS_READY,  /* a container uses it as its source while the node holds it */
};

/* A service whose containers on this node request an address. */
struct ipc_tenant {
    char service[CONF_NAME_MAX + 1];
    uint32_t id;               /* identifies the service on every node; never 0 */
    uint32_t created_s;        /* Unix time at which its oldest container here was created */
    enum tenant_health health; /* of its best container here */
    uint8_t shortfall;         /* of that container; see enum shortfall */
    uint8_t is_ready;          /* 1: it is not down, and its ports are mapped */
    uint8_t is_starting;       /* 1: a container or the mapping is expected to improve soon */
    uint8_t is_of_swarm;       /* 1: the managers know whether it is meant to run */
    enum ipc_egress egress;
    uint16_t port_count; /* 0: nothing is mapped, and the address is a plain VIP */
    struct ipc_port ports[IPC_PORTS_MAX];
};

/* Checker to engine: who requests one address on this node. Sent on every change, and replaces the
 * previous message. Only the first tenant can be ready. */
struct ipc_tenants {
    uint16_t type;  /* IPC_POOL_TENANTS */
    uint16_t count; /* 0: no container requests the address */
    char vip[CONF_NAME_MAX + 1];
    uint16_t is_stale;      /* 1: Docker cannot be read, and these are the last known tenants */
    enum stopping stopping; /* if none is ready: the best container that is stopping */
    uint8_t unused;
    struct ipc_tenant tenants[TENANTS_MAX];
};

/* The mistakes in labels, with their names in the status. Each comment says what the mistake's
 * subject is. The positions travel between nodes, so only append. */
#define IPC_MISTAKE_KINDS(X)                                             \
    /* Docker cannot be read, and there is no service: the reason */     \
    X(DOCKER, "docker")                                                  \
    /* the address that is in no pool */                                 \
    X(OUTSIDE, "outside")                                                \
    /* the value of vipgossip.address that cannot be parsed */           \
    X(BAD_ADDRESS, "bad_address")                                        \
    /* the entry of vipgossip.ports that cannot be parsed */             \
    X(BAD_PORTS, "bad_ports")                                            \
    /* the container's port as "53/udp", or "8080:80" if 80 is meant */  \
    X(UNPUBLISHED, "unpublished")                                        \
    /* the label's key */                                                \
    X(MISSPELT, "misspelt")                                              \
    /* the key of a label that only the Swarm service has */             \
    X(DEPLOY_LABELS, "deploy_labels")                                    \
    /* the key of a label that comes from the image */                   \
    X(INHERITED, "inherited")                                            \
    /* vipgossip.ports is set without vipgossip.address: empty */        \
    X(NO_ADDRESS, "no_address")                                          \
    /* the ports cannot be mapped on this host: the reason */            \
    X(NOT_MAPPED, "not_mapped")                                          \
    /* served through docker-proxy, which hides clients: the address */  \
    X(PROXIED, "proxied")                                                \
    /* the kind of network that has no published ports, or empty */      \
    X(NETWORK, "network")                                                \
    /* Docker fails a request about this service: the reason */          \
    X(LOOKUP, "lookup")                                                  \
    /* the address leads to no port: the missing vipgossip.ports */      \
    X(NO_PORTS, "no_ports")                                              \
    /* vipgossip.ports exceeds the limit: that limit */                  \
    X(MANY_PORTS, "many_ports")                                          \
    /* more containers than get clients: that limit */                   \
    X(MANY_REPLICAS, "many_replicas")                                    \
    /* a node's or the gateway's address; the service may be empty */    \
    X(RESERVED, "reserved")                                              \
    /* the address of a Swarm service that runs nowhere */               \
    X(NO_TASK, "no_task")                                                \
    /* the first TCP port on which a container refuses connections */    \
    X(CLOSED, "closed")                                                  \
    /* this node cannot connect to the holder: the port */               \
    X(UNREACHABLE, "unreachable")                                        \
    /* the firewall drops packets to the container: the address */       \
    X(FORWARD_DROP, "forward_drop")                                      \
    /* the firewall drops packets to docker-proxy: the address */        \
    X(INPUT_DROP, "input_drop")                                          \
    /* replies miss a routing rule for the address: the address */       \
    X(SOURCE_ROUTE, "source_route")                                      \
    /* replies leave by a second network: its driver */                  \
    X(BYPASS, "bypass")                                                  \
    /* the value of vipgossip.egress that is neither yes nor no */       \
    X(BAD_EGRESS, "bad_egress")                                          \
    /* vipgossip.egress needs another label: its key */                  \
    X(EGRESS_ALONE, "egress_alone")                                      \
    /* vipgossip.egress is set for a routed address: the address */      \
    X(EGRESS_ROUTED, "egress_routed")                                    \
    /* the container cannot send in the address's family: the address */ \
    X(EGRESS_FAMILY, "egress_family")                                    \
    /* the kernel refuses the rules for vipgossip.egress: the address */ \
    X(EGRESS_FAILED, "egress_failed")                                    \
    /* a container lingers after its stop signal: its name */            \
    X(LINGERS, "lingers")

enum ipc_mistake_kind : uint32_t {
    IPC_MISTAKE_UNKNOWN, /* no mistake, or one that a later release has reported */
#define X(kind, name) IPC_MISTAKE_##kind,
    IPC_MISTAKE_KINDS(X)
#undef X
    IPC_MISTAKE_KIND_COUNT,
};

struct ipc_mistake {
    enum ipc_mistake_kind kind;
    char service[CONF_NAME_MAX + 1];
    char subject[IPC_SUBJECT_MAX];
};

/* Checker to engine: all label mistakes that this node can see. Sent on every change, and once a
 * second to show that the containers are being watched. Only `count` mistakes are transmitted. */
struct ipc_mistakes {
    uint16_t type; /* IPC_POOL_MISTAKES */
    uint16_t count;
    struct ipc_mistake mistakes[IPC_MISTAKES_MAX];
};

/* Engine to checker: what the cluster has decided about one address. Sent on every change, and
 * after each report. */
struct ipc_pool_order {
    uint16_t type; /* IPC_POOL_ORDER */
    uint16_t unused;
    char vip[CONF_NAME_MAX + 1];
    uint32_t chosen; /* id of the local tenant whose ports are to be mapped, or 0 */
    uint32_t holder; /* id of the other node that serves the address, or 0 */
    /* The service that the address belongs to, on whichever node it is best. Its id may be 0. */
    struct ipc_tenant owner;
};

/* Checker to engine: the Docker socket that is mounted into this container has been deleted. Only a
 * restart of the container mounts the new one. */
struct ipc_socket_deleted {
    uint16_t type; /* IPC_POOL_SOCKET_DELETED */
};

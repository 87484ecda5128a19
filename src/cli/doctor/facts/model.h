// SPDX-License-Identifier: MIT
/* struct doctor: the facts that are gathered before any check runs. */
#pragma once

#include "conf/conf.h"
#include "host/host.h"
#include "host/proxy.h"
#include "host/vrrp.h"
#include "status/advice.h"
#include "status/problems.h"

#include <stddef.h>
#include <stdint.h>

/* --- results of probing and listening, scan.c --- */

#define DOCTOR_VRRP_ROUTERS_MAX 16
#define DOCTOR_ANSWERS_MAX      (2 * DOCTOR_PROBED_MAX)
#define DOCTOR_PROBED_MAX       VIPS_MAX /* maximum number of addresses probed with ARP */

enum doctor_reach {
    REACH_UNKNOWN,   /* not tried */
    REACH_SILENT,    /* sent, and nothing came back */
    REACH_REFUSED,   /* ICMP: no program listens on the port */
    REACH_FILTERED,  /* ICMP: rejected by a firewall on the path */
    REACH_FORBIDDEN, /* blocked by this host's firewall */
    REACH_NO_ROUTE,
    REACH_NO_HOST, /* no answer to ARP or neighbour discovery */
};

/* An ARP reply for an address of a VIP. */
struct doctor_answer {
    uint16_t address; /* index of conf.addresses */
    uint8_t mac[KERNEL_MAC_BYTES];
};

/* A node that sends heartbeats to a port other than the configured one. */
struct doctor_wrong_port {
    struct conf_address from;
    uint16_t port;
};
#define DOCTOR_WRONG_PORTS_MAX 8

/* A neighbour that the kernel routes through an interface outside its network, such as a VPN. */
struct doctor_detour {
    struct conf_address to;
    const struct kernel_link *expected; /* nullptr: there is no detour */
    const struct kernel_link *actual;
};

struct doctor_scan {
    bool listened; /* a packet socket could be opened */
    unsigned vrrp_router_count;
    unsigned answer_count;
    unsigned probed_count;              /* number of IPv4 addresses probed */
    uint16_t probed[DOCTOR_PROBED_MAX]; /* their indexes in conf.addresses */
    struct vrrp_advert vrrp_routers[DOCTOR_VRRP_ROUTERS_MAX];
    struct doctor_answer answers[DOCTOR_ANSWERS_MAX];
    enum doctor_reach reach[NODES_MAX][CONF_PATHS_MAX];
    bool has_duplicate; /* another host has the address of this node */
    uint8_t duplicate_mac[KERNEL_MAC_BYTES];
    unsigned wrong_port_count;
    struct doctor_wrong_port wrong_ports[DOCTOR_WRONG_PORTS_MAX];
    struct proxy_samples unused;                        /* none unless a foreign host uses a VIP */
    char unused_macs[PROXY_SAMPLES_MAX][CONF_MAC_TEXT]; /* who replied for each */
};

struct doctor {
    const char *root;                    /* "" except in tests */
    const char *source;                  /* the configuration's origin, for messages */
    const char *file;                    /* path of the configuration, nullptr: the environment */
    char daemon_file[CONF_PATH_MAX + 1]; /* the running daemon's file */
    /* The files of vipgossipd.service according to systemd; "" if it has named none. */
    char unit_file[CONF_PATH_MAX + 1];
    char drop_ins[16 * CONF_PATH_MAX]; /* a list, in ascending precedence */
    const char *socket;
    /* Doctor does not run as root, so its own access and limits say nothing about the daemon's. */
    bool lacks_root;
    bool has_conf;
    struct conf conf;
    struct conf_error conf_error; /* set unless has_conf */
    bool has_host;
    struct host host;
    int self;                /* index of conf.nodes, -1: not known */
    struct snapshot *status; /* the daemon's status; if none runs, only the guessed deployment */
    int socket_error;        /* errno of connecting to the daemon, or 0 */
    struct advice_footnote footnote;
    struct doctor_scan scan;
    struct doctor_detour detour;
    int preserve_rules_error; /* errno from testing the keep_connections rules, or 0 */
    struct problems problems; /* the problems found in `status` */
};

/* A host that could not be read has no array of addresses. */
#define EACH_HOST_ADDRESS(address, of)                                                        \
    for (const struct kernel_address *(address) = (of)->host.addresses;                       \
         (address) != nullptr && (address) < (of)->host.addresses + (of)->host.address_count; \
         (address)++)
#define EACH_CONF_VIP(vip, of) \
    SNAPSHOT_EACH (struct conf_vip, vip, (of)->conf.vips, (of)->conf.vip_count)
#define EACH_VIP_ADDRESS(address, of, vip)                                                    \
    SNAPSHOT_EACH (struct conf_address, address, (of)->conf.addresses + (vip)->address_first, \
                   (vip)->address_count)

// SPDX-License-Identifier: MIT
/*
 * kernel: parses rtnetlink messages into plain values, and recognizes vipgossip's own addresses.
 */
#ifndef HOST_KERNEL_H
#define HOST_KERNEL_H

#include "conf/conf.h"

#include <linux/netlink.h>
#include <stdbool.h>
#include <stdint.h>

/* Our mark: the value of IFA_PROTO of every address that vipgossip adds ("ip -d addr" shows it).
 * The kernel itself uses 1 to 3. Also the protocol of the routes that it adds. */
#define KERNEL_MARK 0x76

/* IFA_PROTO of the headers of Linux 5.18; older ones do not name it. */
#define KERNEL_IFA_PROTO 11

#define KERNEL_MAC_BYTES 6

/* With six hexadecimal digits, the name of a device on which a former holder parks a VIP. */
#define KERNEL_PARKING_PREFIX "vipgossip"

/* The loopback interface's index, in every network namespace. */
#define KERNEL_LOOPBACK 1

struct kernel_address {
    struct conf_address address;
    unsigned ifindex;
    uint8_t scope; /* RT_SCOPE_... */
    uint8_t mark;  /* IFA_PROTO; 0 if there is none */
    uint32_t flags;
    uint32_t metric;  /* 0: none */
    uint32_t valid_s; /* UINT32_MAX: for ever */
    bool is_parked;   /* on such a device */
};

struct kernel_link {
    unsigned ifindex;
    char name[16];
    char kind[16]; /* "bridge", "veth"...; empty for hardware */
    uint32_t mtu;
    unsigned master; /* ifindex, also of a VRF; 0: none */
    bool set_up;     /* administratively */
    bool carrier;
    unsigned port_of; /* ifindex of the bridge, bond or team that it is a port of; 0: of none */
    bool in_bond;     /* `port_of` is a bond */
    bool ethernet;    /* `mac` is a MAC address */
    uint8_t mac[KERNEL_MAC_BYTES];
    bool isolated;      /* see kernel_link_is_isolated() */
    bool balances_arp;  /* a bond in mode balance-alb: it replies with the MACs of its ports */
    int32_t arp_ignore; /* its own value of that sysctl */
    unsigned vlan_of;   /* ifindex of the link below a VLAN; 0: none in this namespace */
    bool only_own_mac;  /* a macvlan or ipvlan that cannot use another MAC address */
};

/* A unicast route of the main table. Of several next hops, the first is named. */
struct kernel_route {
    struct conf_address network; /* prefix 0: a default route */
    struct conf_address gateway; /* family 0: there is none of the route's family */
    unsigned ifindex;
    uint32_t metric;
    uint8_t protocol; /* RTPROT_... */
    bool is_direct;   /* one next hop, without a gateway */
};

struct kernel_neighbour {
    struct conf_address address;
    bool is_silent; /* the kernel has asked for its MAC address, and has no reply */
    bool has_mac;
    uint8_t mac[KERNEL_MAC_BYTES];
};

/* Reads RTM_NEWROUTE. False: another table, type or family. */
bool kernel_route_parse(struct nlmsghdr *message, struct kernel_route *ret);

/* Parses RTM_NEWNEIGH. Returns false for another family or a malformed message. */
bool kernel_neighbour_parse(struct nlmsghdr *message, struct kernel_neighbour *ret);

/* Parses RTM_NEWADDR or RTM_DELADDR. Returns false for another family or a malformed message. */
bool kernel_address_parse(struct nlmsghdr *message, struct kernel_address *ret);

/* Parses RTM_NEWLINK or RTM_DELLINK. Returns false for a bridge port event or a malformed
 * message. */
bool kernel_link_parse(struct nlmsghdr *message, struct kernel_link *ret);

/* True for a master that takes the frames of its ports: IP does not work on them. A VRF does
 * not. */
bool kernel_is_switch(const char *kind);

/* True for an interface that answers no neighbour: one that is down or has no carrier, lo, one
 * without ARP such as a dummy, or a bridge without ports. `flags`: IFF_..., `state`: IF_OPER_... */
bool kernel_link_is_isolated(unsigned flags, const char *kind, uint8_t state);

/* Reads RTM_NEWNETCONF: does the interface forward packets? */
bool kernel_forwarding_parse(struct nlmsghdr *message);

/*
 * Is it an address that vipgossip added? By our mark. Kernels before 5.18 keep no mark; there an
 * address counts as ours if it looks like ours and has a lifetime, which nobody else's does. With
 * `kernel_lease` off nothing that an earlier run left is recognised on such a kernel.
 */
bool kernel_address_is_ours(const struct kernel_address *address, bool kernel_has_mark);

/* True if the address looks like vipgossip's: it has `noprefixroute` or a metric on lo, and is
 * either unusable as a source (deprecated; IPv4 also with host scope or /32) or a host address. */
bool kernel_address_looks_ours(const struct kernel_address *address);

bool kernel_name_is_parking(const char *name);

/* True for an address of a VIP that this host keeps only to serve connections: a parked one, or one
 * that an earlier release left on lo, where nobody else has a deprecated one with a lifetime. */
bool kernel_address_is_parked(const struct kernel_address *address);

/* True if the release ("5.10.0-28-amd64") is at least that version, or has no number. */
bool kernel_release_is_from(const char *release, unsigned major, unsigned minor);

/* Does a kernel of this release keep IFA_PROTO? */
bool kernel_release_has_mark(const char *release);

#endif

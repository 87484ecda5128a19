// SPDX-License-Identifier: MIT
/*
 * ipc: the messages between keeper and engine. All have one size and no pointer, cross a
 * SOCK_SEQPACKET socketpair, and are checked by ipc_valid_from_*() before anybody looks at them:
 * the keeper trusts the engine for nothing but a deadline.
 *
 * The engine is started by the parent (execve of libexec/vipgossip-engine) with these descriptors:
 *   IPC_FD_KEEPER  the socketpair
 *   IPC_FD_CONF    a sealed memfd that holds one struct ipc_setup (see ipc/setup.h)
 *   IPC_FD_CONTROL the listening control socket, already bound with the right owner and mode
 *   IPC_FD_DUE     a timer of CLOCK_BOOTTIME. While it runs, the addresses that are held in mode
 *                  available live on: the engine sets it to their deadline with each heartbeat, and
 *                  the keeper sleeps until it expires. (A message each time would wake the keeper.)
 *   IPC_FD_ALIVE   a timer that shows that the keeper's loop runs, see ipc/alive.h
 *   IPC_FD_EVENTS  a socketpair with the state process: the events of earlier runs come first, then
 *                  each new one goes there (ipc/archive.h)
 *   IPC_FD_CONNECTIONS the socketpair with the connections process, see ipc/connections.h
 *   IPC_FD_CHECKER the socketpair with the checker, see ipc/checker.h
 *   IPC_FD_DRAINED another socketpair with the state process, see ipc/state.h
 *   IPC_FD_PARENT  the socketpair with the parent, see ipc/parent.h
 *   IPC_FD_OWN_ALIVE a timer that shows the parent that the engine's loop runs
 * An engine that only says what the daemon waits for has the first five, and the parent in the
 * keeper's place.
 */
#ifndef IPC_IPC_H
#define IPC_IPC_H

#include "ipc/channel.h"

#define IPC_FD_KEEPER      3
#define IPC_FD_CONF        4
#define IPC_FD_CONTROL     5
#define IPC_FD_DUE         6
#define IPC_FD_ALIVE       7
#define IPC_FD_EVENTS      8
#define IPC_FD_CONNECTIONS 9
#define IPC_FD_CHECKER     10
#define IPC_FD_DRAINED     11
#define IPC_FD_PARENT      12
#define IPC_FD_OWN_ALIVE   13

/* The engine ends so because another running daemon has proved to be this node. */
#define IPC_EXIT_TWIN 3

enum ipc_type {
    /* engine to keeper; `vip` is an index of conf.vips */
    IPC_ADD = 1,  /* add all addresses of the VIP; `deadline_ns` as in IPC_DEADLINE, and `epoch`
       for a routed VIP. Answer: IPC_ADDED */
    IPC_REMOVE,   /* remove them. Answer: IPC_REMOVED */
    IPC_DEADLINE, /* the VIP's addresses live until CLOCK_BOOTTIME is `deadline_ns`, and no moment
                     longer */
    IPC_ANNOUNCE, /* gratuitous ARP (request and reply) and unsolicited NA for all addresses of the
                     VIP, or for the VIP's `address`-th from 0 alone */
    IPC_PROBE,    /* one ARP probe or neighbour solicitation for each address; foreign answers:
                     IPC_FRAME */
    IPC_VERIFY,   /* the same for one address alone, the VIP's `address`-th from 0 */
    IPC_STOPPED,  /* the engine has shut down cleanly and exits now */
    IPC_WILL,     /* struct ipc_will */
    IPC_SWITCH,   /* to struct ipc_reload: `error` 0: every message after this one means the new
                     configuration; else -errno, and the former one stays. Answer to 0: IPC_SWITCHED
                   */
    IPC_AWAKE, /* the engine has read that it lost addresses for being late [IPC_LOST_DEADLINE] */
    IPC_LINK_PROBE,     /* a link probe for the VIP with the rank in `address` [SPEC R74] */
    IPC_LINK_REPLY,     /* the reply to the link probe of `mac`, if the VIP is here */
    IPC_ASK_NEIGHBOURS, /* probe the neighbours on the VIP's link. Answers, where they apply:
                           IPC_RECEIVED and IPC_NEIGHBOURS_ASKED */
    IPC_PING,     /* as IPC_VERIFY for a routed VIP, which `node` holds. Answers: IPC_PINGED */
    IPC_SOLE,     /* mode available: no other node could take the VIP. Until they are removed, its
                     addresses outlive deadline and kernel_lease by SOLE_NS [SPEC R48] */
    IPC_SOLE_END, /* ends that. Answer, unless the addresses go first: IPC_SHORTENED */

    /* keeper to engine */
    IPC_ADDED = 32, /* `error` 0: every address is in the kernel; else -errno, and what was added is
                       removed, as far as the kernel does that: IPC_REMOVED tells */
    IPC_REMOVED,    /* `error` 0: none of the addresses is in the kernel any more; else -errno.
                       In mode quorum it waits for the VIP's units to stop, at most for
                       service_stop_timeout */
    IPC_LOST,  /* an address that the engine holds is gone; `reason` says why; the others may remain
                */
    IPC_FRAME, /* another host, `mac`, uses address `address` of `vip`: it sent an ARP packet with
                  that sender, or a neighbour advertisement; `reason` is enum ipc_frame. Limited in
                  number */
    IPC_STOP,  /* shut down cleanly: release everything, tell the peers, answer IPC_STOPPED */
    IPC_LINK,  /* interface of `vip`, which is `interface` now: `reason` is enum ipc_link. Told at
                  the  start, after a reload, and when something of it changes */
    IPC_SWITCHED, /* the keeper's messages mean the new configuration from here on */
    IPC_MAC, /* `mac` is that of the interface of `vip` now; all zero: there is none. Told at the
                start, and when it changes */
    IPC_OTHER_MAC, /* `mac` is that of another interface of this host, in the network of a VIP. Told
                      when the keeper learns of it */
    IPC_TAKEN, /* `reason`, enum ipc_taken: another program of this host has an address of `vip`, or
                  has it no longer */
    IPC_FREED, /* a router, such as keepalived on another host, says by VRRP that it gives `vip` up
                */
    IPC_ROUTE, /* the VIP's `address`-th route from 0: `error` 0: it is there, or the VIP is not
                  here; else -errno, and it is missing. Told when that changes. After IPC_SWITCHED
                  those that are missing are told anew */
    IPC_LINK_PROBED, /* `mac` has sent a link probe with the rank in `address`. Limited in number */
    IPC_LINK_REPLIED,     /* `mac` has replied to a link probe. Likewise */
    IPC_RECEIVED,         /* a frame arrived on the VIP's link at `deadline_ns` or later */
    IPC_NEIGHBOURS_ASKED, /* there was a neighbour to probe */
    IPC_PINGED,      /* what came of IPC_PING with the same fields: `reason` is enum ipc_pinged */
    IPC_VIRTUAL_MAC, /* `reason`, enum ipc_mac_fault: what fails of the `mac` of `vip`, and `error`
                        why. Told as IPC_ROUTE is */
    IPC_SHORTENED,   /* the kernel has the usual lifetime again for all addresses of `vip` */
    IPC_OVERHEARD,   /* struct ipc_overheard */
};

#define IPC_ALL_ADDRESSES UINT16_MAX

/* Why an address is gone [IPC_LOST]. */
enum ipc_lost {
    IPC_LOST_DEADLINE = 1, /* the engine did not renew in time: all addresses of the VIP were
                              removed, and the kernel has confirmed that */
    IPC_LOST_FOREIGN,      /* somebody else removed it; the engine decides whether to put it back
                              (IPC_ADD) */
    IPC_LOST_LINK,         /* the interface is gone or was set down, and the kernel dropped it */
    IPC_LOST_CONFLICT,     /* the address is there without our mark: another program added it */
};

/* Only one of these carries addresses: IPC_LINK_UP. */
enum ipc_link {
    IPC_LINK_DOWN = 1, /* administratively, or it was down for a moment */
    IPC_LINK_UP,
    IPC_LINK_NO_CARRIER,
    IPC_LINK_GONE,    /* there is none of that name */
    IPC_LINK_PORT,    /* it is a port of `port_of`, a bridge or a bond */
    IPC_LINK_NOWHERE, /* no connected network has the VIP's address, so there is no interface */
    IPC_LINK_COUNT,
};

#define IPC_INTERFACE_BYTES 16 /* IFNAMSIZ */

enum ipc_frame {
    IPC_FRAME_HOST = 1,
    IPC_FRAME_GATEWAY, /* the default gateway, which may answer for others (proxy ARP) */
    IPC_FRAME_ROUTER,  /* the default gateway, which has the address itself */
};

enum ipc_pinged {
    IPC_PINGED_VIP = 1,   /* the VIP has replied */
    IPC_PINGED_CONFIRMED, /* the holder has received the request to the VIP */
    IPC_PINGED_NODE,      /* the holder's own address has replied */
};

enum ipc_mac_fault {
    IPC_MAC_WORKS,
    IPC_MAC_REFUSED,   /* the kernel refuses the rules, so the interface's MAC address is used */
    IPC_MAC_INTERFACE, /* the interface cannot use it; likewise */
    IPC_MAC_FLOODED,   /* it is used without the rules for a bridge */
    IPC_MAC_UNGUARDED, /* it is used without the rules that outlive the keeper */
    IPC_MAC_FAULT_COUNT,
};

enum ipc_taken {
    IPC_TAKEN_HERE = 1,
    IPC_TAKEN_GONE,
};

struct ipc_message {
    uint16_t type;    /* enum ipc_type */
    uint16_t vip;     /* index of conf.vips */
    uint16_t address; /* IPC_FRAME, IPC_LOST: index of conf.addresses. IPC_VERIFY, IPC_ANNOUNCE: of
                         the VIP's, from 0; or IPC_ALL_ADDRESSES */
    uint16_t reason;  /* enum ipc_lost, enum ipc_frame, enum ipc_link, enum ipc_taken */
    union {
        struct {
            int32_t error;     /* 0 or -errno */
            uint8_t mac[6];    /* IPC_FRAME, IPC_MAC, IPC_OTHER_MAC: of one host */
            uint8_t unused[2]; /* zero; no padding is left to the compiler */
            union {
                uint32_t epoch; /* IPC_ADD [SPEC E1] */
                uint32_t node;  /* IPC_PING, IPC_PINGED: index of conf.nodes */
            };
            uint64_t deadline_ns; /* CLOCK_BOOTTIME */
            uint64_t sequence;    /* of IPC_ADD, IPC_REMOVE and IPC_SOLE_END; the answer carries
                                     the same: an old answer is recognised */
        };
        struct {                                 /* IPC_LINK; both end in a zero */
            char interface[IPC_INTERFACE_BYTES]; /* empty: a witness has none */
            char port_of[IPC_INTERFACE_BYTES];   /* empty but for IPC_LINK_PORT */
        };
    };
};

_Static_assert(sizeof(struct ipc_message) == 40, "ipc messages have one size");

/*
 * The engine's last will for one node: a datagram that the keeper sends to it when the engine has
 * ended by itself, and never while the engine may still run [SPEC R44]. A later one for the same
 * node replaces it. The keeper checks its size only; the configuration says where it goes.
 */
#define IPC_WILL_BYTES_MAX 250

struct ipc_will {
    uint16_t type;                     /* IPC_WILL */
    uint16_t node;                     /* index of conf.nodes, not the engine's own */
    uint16_t length;                   /* of the datagram, not 0 */
    uint8_t bytes[IPC_WILL_BYTES_MAX]; /* zero beyond `length` */
};

_Static_assert(sizeof(struct ipc_will) == 256, "no padding is left to the compiler");

/* A datagram that looks like a beacon, as it came to the host [SPEC J14]. The message ends with the
 * datagram. Limited in number. */
struct ipc_overheard {
    uint16_t type; /* IPC_OVERHEARD */
    uint16_t length;
    uint8_t bytes[1400];
};

/* Any message of the keeper. */
union ipc_report {
    uint16_t type;
    struct ipc_message message;
    struct ipc_overheard overheard;
};

/* Any message of the engine. `type` is at the same place in all of them. */
union ipc_request {
    uint16_t type;
    struct ipc_message message;
    struct ipc_will will;
};

/* Is this a message that the engine may send (towards the keeper)? It has the right length and a
 * known type, its indexes are in range, and every field that its type does not use is zero. */
bool ipc_valid_from_engine(const void *bytes, size_t length, unsigned vip_count);
/* Is this a last will that the engine of node `self` may deposit? */
bool ipc_valid_will(const void *bytes, size_t length, unsigned node_count, unsigned self);
/* Is this a message that the keeper may send? */
bool ipc_valid_from_keeper(const void *bytes, size_t length, unsigned vip_count,
                           unsigned address_count);

/* Why a route is missing [IPC_ROUTE], and what to do, for -errno. */
const char *ipc_route_error(int32_t error);

/* Does a message of that type, from the keeper, name a VIP? */
bool ipc_names_vip(uint16_t type);

#endif

// SPDX-License-Identifier: MIT
/*
 * keeper: the privileged process. It adds, removes and announces the addresses of the VIPs, and
 * listens for other hosts that use them. The engine tells it when, and how long an address may
 * live. It adds only addresses of the configuration and decides nothing: whatever happens, the
 * answer is to remove.
 *
 * One turn of the loop: the engine's messages, the kernel's netlink messages, what is due by time,
 * received frames, one piece of each round of work (`struct sweep`). Nothing waits; the end of the
 * engine is seen in the same poll() as everything else.
 */
#ifndef KEEPER_KEEPER_H
#define KEEPER_KEEPER_H

#include "copies.h"
#include "followers.h"
#include "gateway.h"
#include "goodbye.h"
#include "handover.h"
#include "host/kernel.h"
#include "keeper/lookup.h"
#include "keeper/outbox.h"
#include "keeper/vip.h"
#include "keeper/will.h"
#include "monitor.h"
#include "parent_link.h"
#include "pinger.h"
#include "sibling.h"
#include "virtual_mac.h"

#include "conf/conf.h"

#include <poll.h>
#include <sys/types.h>

#define KEEPER_FAMILIES 2 /* index 0: IPv4, 1: IPv6 */

/* Hosts on the link of an interface, to be probed for a sign of reception; see neighbours.c. */
#define NEIGHBOURS_MAX 4
struct neighbours {
    bool is_open;
    int fds[KEEPER_FAMILIES]; /* collect all ARP and neighbour advertisements; never polled */
    uint64_t read_ns;         /* when they were emptied last */
    uint64_t received_ns;     /* the newest frame arrived then or later; 0: there was none */
    uint64_t asked_ns;
    unsigned count;
    struct frame_binding hosts[NEIGHBOURS_MAX]; /* IPv4; the newest first */
};

/* An interface that carries VIPs, see link.c. */
struct interface {
    char name[16];
    unsigned ifindex; /* 0: there is none of that name */
    uint16_t state;   /* enum ipc_link, IPC_LINK_GONE at first */
    unsigned port_of; /* ifindex, in state IPC_LINK_PORT */
    bool up;          /* it is in state IPC_LINK_UP */
    bool went_down;   /* since the engine was last told, even if it is up again */
    bool came_up;
    bool ethernet;
    uint8_t mac[FRAME_MAC_BYTES];
    struct gateway gateways[KEEPER_FAMILIES];
    struct neighbours neighbours;
    int listen_fds[KEEPER_FAMILIES]; /* -1: not listening */
    unsigned listen_ifindex;         /* on which they listen */
    unsigned goodbye_ifindex;        /* on which goodbyes to all routers are heard */
    uint64_t listen_retry_ns;
    uint64_t quiet_ns[KEEPER_FAMILIES]; /* too much came: nothing is read before */
};

/* A MAC of which the engine was told, and when, and of which address. */
struct heard {
    uint8_t mac[FRAME_MAC_BYTES];
    bool of_others; /* of a second address too, since then */
    uint16_t index;
    uint64_t told_ns; /* 0: never */
};
#define LISTEN_SLOTS 4

/* Link probes and replies that the engine was told of since `since_ns`. */
struct link_budget {
    uint64_t since_ns;
    unsigned used;
};

/* Another interface of this host in the network of a VIP. */
struct sibling {
    unsigned ifindex;              /* 0: none */
    uint8_t mac[FRAME_MAC_BYTES];  /* all zero: not known, or it has none */
    uint8_t told[FRAME_MAC_BYTES]; /* to the engine */
};
#define SIBLINGS_VIRTUAL_MAX 2
#define SIBLINGS_MAX         (CONF_VIPS_MAX + 8) /* the interfaces of the VIPs are among them */

struct address {
    bool ours;                /* in the kernel, with our mark, on the VIP's interface */
    unsigned foreign_ifindex; /* in the kernel without our mark, there; 0: nowhere */
    bool seen;                /* while a dump is compared: on the VIP's interface */
    bool foreign_seen;        /* while a dump is compared: without our mark */
    uint8_t place; /* 0: it belongs on the VIP's interface; else on interfaces[place - 1], see
                      spread.c */
};

/* A route of the configuration, see routes.c. */
struct route {
    bool ours; /* it was there when it was last looked at */
    int error; /* -errno: why it is missing */
};

/* News of one VIP that the engine has to hear. */
struct loss {
    uint16_t reason;  /* enum ipc_lost; 0: none */
    uint16_t address; /* index of conf.addresses */
    uint32_t
        remover; /* netlink port of the program that removed it: mostly its pid; 0: not known */
};

struct reload {
    struct ipc_reload *offer; /* the engine has it too, and has not answered; NULL: there is none */
    bool renamed;             /* in this turn: the interfaces have other indexes now */
    uint32_t generation;      /* of the configuration: how many reloads were applied */
    uint32_t answered;        /* how many the engine has taken or refused */
};

struct keeper {
    struct conf conf;
    uint8_t self;

    struct interface interfaces[CONF_VIPS_MAX];
    unsigned interface_count;
    uint8_t interface_of[CONF_VIPS_MAX];
    struct vip vips[CONF_VIPS_MAX];
    struct loss losses[CONF_VIPS_MAX];
    struct address addresses[CONF_ADDRESSES_MAX];
    struct route routes[CONF_ROUTES_MAX];
    uint64_t routes_ns;              /* when those of the VIPs that are held are looked at */
    bool owner_named[CONF_VIPS_MAX]; /* the log has said that another program owns an address */
    bool taken_told[CONF_VIPS_MAX];  /* the engine knows of that */
    struct lookup lookup;
    bool kernel_has_mark;
    bool resync;      /* netlink messages were lost: compare with a dump */
    uint32_t remover; /* of the message that is read: who caused it, as in struct loss */
    bool strays; /* an interface lost its name: addresses of ours may be where they do not belong */
    uint64_t seek_ns;  /* where the network of a VIP is now is looked for no sooner */
    uint32_t here;     /* bit per VIP: it is here, or about to be */
    uint64_t here_ns;  /* from then on a VIP that is not here has not just been away */
    bool here_settled; /* that was told */
    uint32_t here_told[CONF_VIPS_MAX]; /* as `vips` of struct ipc_held */
    bool here_unsent;                  /* the checker has yet to get that */
    uint64_t spared_ns[CONF_VIPS_MAX]; /* its services are another program's until then; 0: ours */
    uint64_t spread_ns; /* when networks are looked for that addresses belong to; 0: not due */
    struct ipc_message links_told[CONF_VIPS_MAX];
    uint16_t asked_for[CONF_VIPS_MAX]; /* address that the engine asked about, where the VIP's first
                                          one was asked in its place; 0: none */

    struct netlink netlink;
    struct monitor monitor;
    int packet_fd; /* sends frames; -1: a witness, which sends none */
    struct goodbye goodbye;
    struct pinger pinger;
    struct heard heard[CONF_VIPS_MAX][LISTEN_SLOTS];
    struct link_budget link_budgets[CONF_VIPS_MAX];
    uint8_t macs_told[CONF_VIPS_MAX][FRAME_MAC_BYTES]; /* of the VIPs' interfaces, to the engine */
    struct sibling siblings[SIBLINGS_MAX];
    struct sibling_socket sibling_socket;
    struct copies copies;
    struct virtual_macs virtual_macs;
    uint8_t virtual_macs_told[SIBLINGS_VIRTUAL_MAX][FRAME_MAC_BYTES];
    uint64_t verify_end_ns[CONF_VIPS_MAX]; /* a verification waits for its reply until then */
    int timer_fd;
    int due_fd;        /* that of IPC_FD_DUE */
    int alive_fd;      /* that of IPC_FD_ALIVE */
    uint64_t due_ns;   /* it expires then, as was read last; 0: it does not run */
    uint64_t alive_ns; /* when the next sign of life is due */

    struct parent_link parent;
    int checker_fd; /* -1: no checker will come any more */
    int engine_fd;
    int engine_pidfd;
    struct outbox outbox;
    struct will will;
    struct handover handover;
    struct reload reload;

    bool stop_wanted; /* the parent has said so, or has ended */
    bool stopping;
    bool stopped;           /* the engine said so */
    uint64_t stop_end_ns;   /* patience ends; CLOCK_NEVER_NS: not stopping */
    uint64_t silent_end_ns; /* an engine that lost addresses for being late says something until
                               then, or is killed; CLOCK_NEVER_NS: it is not late */
    bool ended;
    bool engine_gone; /* it ended by itself; else it has to be killed */
};

/* keeper.c */

/* Runs until the engine has ended, or has to end; no address is left then. The exit code. */
int keeper_run(struct keeper *keeper);

/* Ends the loop after this turn: the engine has sent something invalid. */
void keeper_fail(struct keeper *keeper);

/* Ends the loop after this turn: the engine has closed its socket or ended. */
void keeper_engine_gone(struct keeper *keeper);

/* Sends a message to the engine; one that cannot be sent ends the loop. */
void keeper_tell(struct keeper *keeper, const struct ipc_message *message);

/* One that is not known yet. */
void keeper_interface_init(struct interface *interface, const char *name);

/* That of the VIP's first address. */
struct interface *keeper_interface(struct keeper *keeper, unsigned vip);
/* That of this address, an index of conf.addresses. */
struct interface *keeper_place(struct keeper *keeper, unsigned vip, unsigned address);

/* Removes, or renews, whatever is due by time. */
void keeper_due(struct keeper *keeper);

/* The same after a call that may have waited in the kernel, for a lock say: the engine's messages
 * are read before an address is removed, because they may have moved its deadline. Not to be called
 * while a request is handled. */
void keeper_due_after_wait(struct keeper *keeper);

/* due.c */

/* The timer has expired: it wakes nobody any more. */
void due_clear(struct keeper *keeper);

/* Takes the newest deadline of what is held in mode available. */
void due_read(struct keeper *keeper);

/* When this process has to look at the VIP next, if nothing wakes it before. */
uint64_t due_next_ns(const struct keeper *keeper, unsigned vip, uint64_t now_ns);

/* request.c */

/* Carries out all messages of the engine that have come. */
void request_read(struct keeper *keeper);

/* Did an engine that has ended shut down cleanly? Reads its last messages without carrying anything
 * out, but keeps the wills in them. */
bool request_was_stopped(struct keeper *keeper);

/* holding.c */

/* Adds the addresses of a VIP. 0: all are in the kernel; else -errno, and none is. */
int holding_add(struct keeper *keeper, unsigned vip, uint64_t deadline_ns);

/* Removes the addresses of a VIP. 0: none is in the kernel; else -errno, and it is tried again. */
int holding_remove(struct keeper *keeper, unsigned vip);

/* Removes one address of a VIP, which goes with a reload. */
void holding_remove_one(struct keeper *keeper, unsigned vip, unsigned index);

/* Renews a piece of the kernel's lifetimes. */
void holding_renew(struct keeper *keeper, unsigned vip);

/* Removes everything: the end. 0: the kernel has confirmed it; else -errno, and something is left.
 */
int holding_remove_all(struct keeper *keeper);

/*
 * Before the engine starts: removes what an earlier run left, on any interface, and names what
 * others own. 0 or -errno: something of ours could not be removed.
 */
int holding_remove_leftovers(struct keeper *keeper);

/* Removes what is ours and not on the interface of its VIP. 0 or -errno: it is tried again. */
int holding_remove_strays(struct keeper *keeper);

/* reload.c */

/* The engine's answer: 0, all its messages from here on mean the new configuration; or -errno. */
void reload_answer(struct keeper *keeper, int error);

/* link.c */

/* Writes down what the kernel says of a link; acts on nothing. */
void link_note(struct keeper *keeper, const struct kernel_link *link, bool gone);
/* The interface of this name is gone. */
void link_lost(struct keeper *keeper, struct interface *interface);
/* Acts on what was written down: VIPs whose interface carries nothing are removed. */
void link_settle(struct keeper *keeper);
bool link_is_pending(const struct keeper *keeper);
/* Of one that the start or a reload brought, once it was looked at: what is down now was never up,
 * and the log says so. */
void link_begin(struct interface *interface);
/* Says in the log which VIPs have no interface, because their network is not there. */
void link_name_nowhere(const struct keeper *keeper);
/* Tells the engine what it does not know of the interfaces; or all. */
void link_tell(struct keeper *keeper);
void link_tell_anew(struct keeper *keeper);
/* When the routes are asked where a VIP belongs whose interface is of no use any more. */
uint64_t link_next_ns(const struct keeper *keeper);
void link_due(struct keeper *keeper);

/* An entry for the interface of that name, or NULL: there are too many. */
struct interface *link_place(struct keeper *keeper, const char *name);
/* Gives the VIP up, as if its interface had been down for a moment. */
void link_release(struct keeper *keeper, unsigned vip);
/* The first interface of the VIP that carries nothing, or else the one of its first address. */
struct interface *link_weakest(struct keeper *keeper, unsigned vip);

/* network.c */

/* Adds routes to the networks of a VIP that is held, where the host has none. */
void network_add(struct keeper *keeper, unsigned vip);

/* here.c */

/* The VIP is about to be added, or has gone: its services follow it. */
void here_note(struct keeper *keeper, unsigned vip, bool is_here);
/* Says which VIPs are here, if that has changed or the checker does not have it. */
void here_tell(struct keeper *keeper);
uint64_t here_next_ns(const struct keeper *keeper);
void here_due(struct keeper *keeper);

/* routes.c */

/* Adds the routes of a VIP that is held, and what has gone of them. */
void routes_add(struct keeper *keeper, unsigned vip);
/* Removes them. */
void routes_remove(struct keeper *keeper, unsigned vip);
/* Before the engine starts: removes what an earlier run left. */
void routes_remove_leftovers(struct keeper *keeper);
/* Before a reload: removes those that `after` does not have, and keeps in mind those that stay. Bit
 * per VIP: another one has its slot. */
void routes_before_reload(struct keeper *keeper, const struct conf *after, uint32_t replaced);
/* Tells the engine which are missing, after a reload. */
void routes_after_reload(struct keeper *keeper);
uint64_t routes_next_ns(const struct keeper *keeper);
void routes_due(struct keeper *keeper);

/* spread.c */

/* Puts the addresses of each VIP where their networks are. */
void spread_now(struct keeper *keeper);
/* The same within a second: a network may have come or gone. */
void spread_later(struct keeper *keeper);
uint64_t spread_next_ns(const struct keeper *keeper);
void spread_due(struct keeper *keeper);

/* updates.c */

/* Reads the kernel's netlink messages into the keeper's state; acts on nothing. */
void updates_read(struct keeper *keeper);

/* Acts on these messages: a VIP that lost an address is removed as a whole where needed, and the
 * engine is told. */
void updates_settle(struct keeper *keeper);

/* Is there something left to settle? */
bool updates_are_pending(const struct keeper *keeper);

/* Compares everything with the kernel. 0 or -errno. */
int updates_compare(struct keeper *keeper);

/* Has another program an address of the VIP on this host? */
bool updates_is_taken(const struct keeper *keeper, unsigned vip);

/* Says once per VIP that another program owns one of its addresses, and once when that is over. */
void updates_name_owners(struct keeper *keeper);

/* announce.c */

/* Sends a piece of a round of claims. */
void announce_step(struct keeper *keeper, unsigned vip);

/* probe.c */

/* Starts a round of questions. */
void probe_start(struct keeper *keeper, unsigned vip);
/* Sends a piece of it. */
void probe_step(struct keeper *keeper, unsigned vip);
/* One question, for the VIP's `index`-th address; nothing if it has fewer. */
void probe_start_of(struct keeper *keeper, unsigned vip, uint16_t index);

/* Repeats a verification that was answered with the virtual MAC address, to that address alone: a
 * network may pass the reply and drop frames to it. False: no verification was waiting. */
bool probe_virtual_mac(struct keeper *keeper, const struct lookup_entry *entry);

/* Sends a link probe for the VIP [SPEC R74]. */
void probe_link(struct keeper *keeper, unsigned vip, uint8_t rank);
/* Replies to the link probe of `mac`, if this node may hold the VIP. */
void probe_reply(struct keeper *keeper, unsigned vip, const uint8_t *mac);
/* Handles a frame of another node's daemon. */
void probe_take(struct keeper *keeper, struct interface *interface, const struct frame_link *link);

/* neighbours.c */

/* Opens the sockets that collect the neighbours' frames, beside those of listen.c. */
void neighbours_open(struct interface *interface);
void neighbours_close(struct interface *interface);
/* Reads the collected frames and remembers their senders. */
void neighbours_read(struct keeper *keeper, struct interface *interface);
/* Remembers a host, unless it is a node or has the address of a VIP. */
void neighbours_add(const struct keeper *keeper, struct interface *interface,
                    const struct frame_binding *host);
/* Is there a gateway or another host to probe? */
bool neighbours_exist(struct keeper *keeper, struct interface *interface);
/* Tells the engine whether anything was received, and probes the neighbours [SPEC R75]. */
void neighbours_ask(struct keeper *keeper, unsigned vip);

/* sibling.c */

/* The kernel says that an interface has this address, which is of no VIP. */
void sibling_note_address(struct keeper *keeper, const struct kernel_address *address);
/* What it says of a link. */
void sibling_note_link(struct keeper *keeper, const struct kernel_link *link, bool gone);
/* Is it that of an interface in the network of a VIP? */
bool sibling_has_mac(const struct keeper *keeper, const uint8_t *mac);
/* Tells the engine the MAC addresses that it does not know. */
void sibling_tell(struct keeper *keeper);

/* listen.c */

/* Opens the sockets that are missing and can be opened. */
void listen_open(struct keeper *keeper);
void listen_close(struct keeper *keeper);
/* After a reload: closes the sockets and forgets what the engine was told, for both belong to the
 * former configuration. */
void listen_reconfigure(struct keeper *keeper);
/* For poll(); KEEPER_FAMILIES per interface. Returns how many. */
unsigned listen_sources(const struct keeper *keeper, struct pollfd *ret);
/* When a socket that was left alone is read again. */
uint64_t listen_next_ns(const struct keeper *keeper);
/* Reads received frames, and tells the engine which other hosts use a VIP. */
void listen_read(struct keeper *keeper, const struct pollfd *sources, unsigned count);
/* Tells the engine the MAC addresses of the VIPs' interfaces that it does not know. */
void listen_tell_macs(struct keeper *keeper);

#endif

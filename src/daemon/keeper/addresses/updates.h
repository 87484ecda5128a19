// SPDX-License-Identifier: MIT
/* Tracking the host's links, addresses and networks, and reacting to their changes. */
#pragma once

#include "base/interfaces.h"

#include "conf/conf.h"
#include "host/kernel.h"
#include "host/rtnetlink.h"
#include "ipc/ipc.h"

/* --- monitor.c --- */

struct monitor {
    struct nl_sock *socket;
};

/* Subscribes to link and address notifications. Returns 0 or -errno. */
int monitor_open(struct monitor *monitor);
void monitor_close(struct monitor *monitor);
int monitor_fd(const struct monitor *monitor);

/* Visits the pending notifications without blocking. Returns 0, or -ENOBUFS if some were lost and
 * the caller needs a dump. */
int monitor_read(struct monitor *monitor, netlink_visit *visit, void *arg);

/* --- inspect.c --- */

/* What the engine was last told. */
struct inspection {
    uint32_t unplugged;
    uint16_t lost_networks[VIPS_MAX];
};

/* Tells the engine of each heartbeat_interface, and each network of a VIP's further addresses, that
 * has been lost or has returned. */
void inspect_host(struct keeper *keeper);
/* True if the VIP's address needs the host's route to its network. With `interface` and an IPv4
 * prefix it brings its own (routes.c). */
bool inspect_needs_network(const struct conf_vip *vip, const struct conf_address *address);

/* --- updates.c --- */

/* A lost address, still to be reported to the engine. */
struct loss {
    uint16_t reason;  /* enum ipc_lost; 0: none */
    uint16_t address; /* index into conf.addresses */
    uint32_t remover; /* netlink port of the program that removed it; 0: unknown */
};

struct updates {
    struct monitor monitor;
    struct loss losses[VIPS_MAX];
    bool resync;              /* the state may be stale: compare it with a dump */
    uint32_t address_changes; /* host address changes seen in notifications, not dumps */
    bool networks_changed;    /* a non-VIP address, or perhaps a heartbeat link, has changed */
    uint32_t remover;         /* netlink port that caused the current message */
};

/* Records pending notifications in the keeper's state, without acting on them. */
void updates_read(struct keeper *keeper);

/* Resynchronizes links and addresses from a dump. Returns 0 or -errno. */
int updates_resync(struct keeper *keeper);

/* Finds or creates the entry for the named interface. Returns NULL if the table is full. */
struct interface *updates_watch_interface(struct keeper *keeper, const char *name);

/* Size of the cache in struct copies. An address that does not fit counts as a conflict. */
#define COPIES_MAX (4 * VIPS_MAX)

/* Caches whether a copy of a VIP's address on another interface is silent (see host/kernel.h). All
 * copies with these values share the entry. */
struct copy {
    unsigned ifindex;
    uint8_t place; /* index of the VIP's interface in keeper.interfaces */
    uint8_t vip;   /* a routed VIP's index (it may be a cloud VIP); otherwise 0 */
    uint8_t family;
    uint8_t scope;
    bool is_silent;
};

struct copies {
    bool has_sysctl;
    int sysctl_fd;   /* net.ipv4.conf.all.arp_ignore, which netlink does not report */
    uint64_t due_ns; /* time of the next check */
    unsigned count;
    struct copy all[COPIES_MAX];
};

/* Opens the sysctl before the keeper loses file access. If that fails, only the per-interface
 * values are used. */
void updates_open_sysctl(struct copies *copies);

uint64_t copies_next_ns(const struct copies *copies);
/* Checks again whether the copies attract traffic, and requests a resync if that has changed. */
void copies_step(struct keeper *keeper);

/* --- address_order.c --- */

struct order {
    /* Indexed like conf.addresses: the address has the wrong scope or precedes the host's own. */
    bool misplaced[CONF_ADDRESSES_MAX];
};

/* Dumps the IPv4 addresses and records each interface's widest scope. Returns 0, or -errno if the
 * dump was incomplete; the recorded scopes are then still safe to use. */
int order_survey(struct keeper *keeper, struct order *ret);
/* True if the recorded scopes may be stale. The event loop refreshes them in advance, so that a
 * failover does not wait for a dump. */
bool order_is_stale(const struct keeper *keeper);

/* Makes order_scope() valid before a VIP is added. */
void order_prepare(struct keeper *keeper, unsigned vip);
/* Returns the scope (RT_SCOPE_*) that conf.addresses[index] should have. */
uint8_t order_scope(struct keeper *keeper, unsigned vip, unsigned index);

/* Records that a non-VIP address was added, changed or removed. */
void order_note_address(struct keeper *keeper, const struct kernel_address *address);

/* Records that any address may have changed. */
void order_invalidate(struct keeper *keeper);

/* --- settle.c --- */

struct settle {
    struct ipc_message links[VIPS_MAX]; /* the last IPC_LINK of each VIP */
    bool foreign_logged[VIPS_MAX];      /* another program's address was logged */
    bool foreign_reported[VIPS_MAX];    /* that address was reported to the engine */
};

bool settle_is_pending(const struct keeper *keeper);
void settle_all(struct keeper *keeper);

/* Logs when an address of a VIP that another program added appears or disappears. */
void settle_log_foreign(struct keeper *keeper);

/* Starts watching an interface after a start or reload, and warns if it is down. */
void settle_begin_link(struct interface *interface);

/* Warns of VIPs that have no interface because no connected network contains them. */
void settle_log_waiting(const struct keeper *keeper);

/* Releases the VIP, as if its interface had briefly gone down. */
void settle_release_vip(struct keeper *keeper, unsigned vip);

void settle_report_links(struct keeper *keeper);

/* --- placement.c --- */

struct placement {
    uint64_t due_ns;       /* next scan of the networks; 0: none scheduled */
    uint64_t search_ns;    /* earliest time of the next search for VIPs without an interface */
    uint64_t spent_ns;     /* time that the current search has taken */
    bool searches_ipv6;    /* the current search has finished IPv4 */
    uint32_t lost_address; /* bit per VIP: the host has lost an address in its network */
    uint32_t lost_network; /* bit per VIP: since then, no search has found that network */
};

/* Assigns each address of a VIP to the interface of its network. */
void placement_update(struct keeper *keeper);

uint64_t placement_next_ns(const struct keeper *keeper);
/* Reads the routes if that is due. Returns true if it did, because that can be slow and the caller
 * must then check the deadlines. */
bool placement_due(struct keeper *keeper);

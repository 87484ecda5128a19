// SPDX-License-Identifier: MIT
/* Tracking the host's links, addresses and networks, and reacting to their changes. */
#ifndef KEEPER_UPDATES_H
#define KEEPER_UPDATES_H

#include "interfaces.h"

#include "conf/conf.h"
#include "host/kernel.h"
#include "host/rtnetlink.h"
#include "ipc/ipc.h"

struct keeper;

/* --- monitor.c --- */

struct monitor {
    struct nl_sock *socket;
};

/* From here on messages queue up. 0 or -errno. */
int monitor_open(struct monitor *monitor);
void monitor_close(struct monitor *monitor);
int monitor_fd(const struct monitor *monitor);

/*
 * Calls `visit` for all waiting messages; never waits. 0, or -ENOBUFS: messages were lost, and only
 * a dump tells the present state.
 */
int monitor_read(struct monitor *monitor, netlink_visit *visit, void *arg);

/* --- updates.c --- */

/* A lost address, still to be reported to the engine. */
struct loss {
    uint16_t reason;  /* enum ipc_lost; 0: none */
    uint16_t address; /* index of conf.addresses */
    uint32_t
        remover; /* netlink port of the program that removed it: mostly its pid; 0: not known */
};

struct updates {
    struct monitor monitor;
    struct loss losses[CONF_VIPS_MAX];
    bool resync;              /* messages were lost: compare with a dump */
    uint32_t address_changes; /* announced by the kernel; a dump counts none */
    bool networks_changed;    /* an address of the host itself has come or gone */
    uint32_t remover;         /* netlink port behind the current message */
};

/* Reads the kernel's messages into the keeper's state; acts on nothing. */
void updates_read(struct keeper *keeper);

/* Compares everything with the kernel. 0 or -errno. */
int updates_compare(struct keeper *keeper);

/* Returns an entry for the interface of that name, or NULL: there are too many. */
struct interface *updates_watch_interface(struct keeper *keeper, const char *name);

/* Further kinds of copies count as conflicts. */
#define COPIES_MAX (4 * CONF_VIPS_MAX)

/* One verdict for all addresses that have these values in common. */
struct copy {
    unsigned ifindex;
    uint8_t place; /* the VIP's interface in keeper.interfaces */
    uint8_t vip;   /* index of a routed VIP, since the hook may move only some; else 0 */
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

/* Opens the sysctl, before the keeper gives up its access to files. If that fails, only the
 * interfaces' own values count. */
void updates_open_sysctl(struct copies *copies);

uint64_t copies_next_ns(const struct copies *copies);
/* Asks for a dump of the addresses if a verdict has changed. */
void copies_due(struct keeper *keeper);

/* --- order.c --- */

struct order {
    /* By the index of conf.addresses: it has another scope, or precedes the host's address. */
    bool misplaced[CONF_ADDRESSES_MAX];
};

/* Lists the IPv4 addresses, and notes the scopes with each interface. 0, or -errno: the list was
 * incomplete, and the scopes are safe ones. */
int order_survey(struct keeper *keeper, struct order *ret);
/* True if the noted scopes may be out of date. The loop renews them, so a failover need not. */
bool order_is_stale(const struct keeper *keeper);

/* Makes order_scope() valid before a VIP is added. */
void order_prepare(struct keeper *keeper, unsigned vip);
/* Returns the scope (RT_SCOPE_...) that an address, an index of conf.addresses, should have. */
uint8_t order_scope(struct keeper *keeper, unsigned vip, unsigned index);

/* Notes that an address which belongs to no VIP was added, changed or removed. */
void order_note_address(struct keeper *keeper, const struct kernel_address *address);

/* Notes that any address may have changed. */
void order_note_all(struct keeper *keeper);

/* --- settle.c --- */

struct settle {
    bool owner_named[CONF_VIPS_MAX]; /* another program's address was logged */
    bool taken_told[CONF_VIPS_MAX];  /* and reported to the engine */
};

bool settle_is_pending(const struct keeper *keeper);
void settle_all(struct keeper *keeper);

/* Logs once per VIP that another program owns one of its addresses, and once when that is over. */
void settle_log_owners(struct keeper *keeper);

struct link_reports {
    struct ipc_message told[CONF_VIPS_MAX]; /* the last IPC_LINK of each VIP */
};

/* Starts watching an interface after a start or reload, and warns if it is down. */
void settle_begin_link(struct interface *interface);

/* Logs the VIPs that have no interface, because their network is not there. */
void settle_log_waiting(const struct keeper *keeper);

/* Gives the VIP up, as if its interface had been down for a moment. */
void settle_release_vip(struct keeper *keeper, unsigned vip);

void settle_report_links(struct keeper *keeper);

/* --- placement.c --- */

struct placement {
    uint64_t due_ns;   /* when the networks are looked up; 0: not due */
    uint64_t seek_ns;  /* earliest time of the next search for VIPs without an interface */
    uint64_t spent_ns; /* time that the current search has taken */
    bool seeks_ipv6;   /* the current search has finished IPv4 */
};

/* Puts the addresses of each VIP where their networks are. */
void placement_update(struct keeper *keeper);

uint64_t placement_next_ns(const struct keeper *keeper);
/* Returns true if it may have read the routes, which may take long. */
bool placement_due(struct keeper *keeper);

#endif

// SPDX-License-Identifier: MIT
/* updates: records changes of the host's links and addresses. */
#pragma once

#include "addresses/monitor.h"

#include "conf/conf.h"
#include "ipc/ipc.h"

struct interface;
struct keeper;

/* A lost address, still to be reported to the engine. */
struct loss {
    enum ipc_lost reason;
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
[[nodiscard]] int updates_resync(struct keeper *keeper);

/* Finds or creates the entry for the named interface. Returns nullptr if the table is full. */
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

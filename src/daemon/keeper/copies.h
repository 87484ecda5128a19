// SPDX-License-Identifier: MIT
/*
 * copies: addresses of a VIP that another program keeps on another interface of this host. A copy
 * is a conflict unless it is silent (host/silent.h). That depends on arp_ignore, whose changes the
 * kernel does not announce, so the verdicts are checked every second while there are any copies.
 */
#ifndef KEEPER_COPIES_H
#define KEEPER_COPIES_H

#include "host/kernel.h"

/* Further kinds of copies count as conflicts. */
#define COPIES_MAX (4 * CONF_VIPS_MAX)

struct interface;
struct keeper;

/* One verdict for all addresses that have these values in common. */
struct copy {
    unsigned ifindex;
    uint8_t place; /* the VIP's interface, an index of keeper.interfaces */
    uint8_t vip;   /* its index if it is routed, as the hook may move only some VIPs; else 0 */
    uint8_t family;
    uint8_t scope;
    bool is_silent;
};

struct copies {
    bool has_sysctl;
    int sysctl_fd;   /* net.ipv4.conf.all.arp_ignore, which netlink does not report */
    uint64_t due_ns; /* of the next check */
    unsigned count;
    struct copy all[COPIES_MAX];
};

/* Opens the sysctl, before the keeper gives up its access to files. If that fails, only the
 * interfaces' own values count. */
void copies_open(struct copies *copies);

/* Judges an address of `vip` that belongs on `place` and was found on another interface. */
bool copies_is_silent(struct keeper *keeper, const struct kernel_address *found, uint8_t vip,
                      const struct interface *place);

/* Notes that a link has changed or lost an address of a VIP. */
void copies_note_change(struct keeper *keeper, unsigned ifindex);

/* Forgets the verdicts, before a dump of the addresses renews them. */
void copies_forget(struct copies *copies);

uint64_t copies_next_ns(const struct copies *copies);
/* Asks for a dump of the addresses if a verdict has changed. */
void copies_due(struct keeper *keeper);

#endif

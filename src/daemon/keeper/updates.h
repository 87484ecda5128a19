// SPDX-License-Identifier: MIT
/*
 * updates: the kernel's netlink messages about links and addresses. They are first written down,
 * however many there are; then settle.c acts on the result. So a thousand messages about
 * one VIP become one removal and one message to the engine.
 *
 * The keeper's own changes come back as messages too, except renewals (monitor.c filters them).
 * They change nothing here, because they were written down when the kernel confirmed them.
 * holding_add() reads the messages before it adds, so that a removal before is never taken for one
 * after.
 */
#ifndef KEEPER_UPDATES_H
#define KEEPER_UPDATES_H

#include "monitor.h"

struct keeper;

/* News of one VIP that the engine has to hear. */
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
    uint32_t remover;         /* of the message that is read: who caused it, as in struct loss */
};

/* Reads the kernel's messages into the keeper's state; acts on nothing. */
void updates_read(struct keeper *keeper);

/* Compares everything with the kernel. 0 or -errno. */
int updates_compare(struct keeper *keeper);

#endif

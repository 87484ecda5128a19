// SPDX-License-Identifier: MIT
/* The keeper's side of the services that follow a VIP. */
#ifndef KEEPER_SERVICES_H
#define KEEPER_SERVICES_H

#include "conf/conf.h"
#include "ipc/held.h"
#include "ipc/ipc.h"

struct keeper;

/* --- services.c --- */

struct services {
    int checker_fd;               /* -1: no checker will come any more */
    uint32_t held;                /* bit per VIP: it is here, or about to be */
    uint64_t settle_ns;           /* from then on a VIP that is not here has not just been away */
    bool is_settled;              /* that was told */
    uint32_t told[CONF_VIPS_MAX]; /* as `vips` of struct ipc_held */
    bool is_unsent;               /* the checker has yet to get that */
    uint64_t spared_ns[CONF_VIPS_MAX]; /* its services are another program's until then; 0: ours */
};

/* Notes that the VIP is about to be added, or has gone. */
void services_note(struct keeper *keeper, unsigned vip, bool is_here);
/* Tells the checker which VIPs are here, if that has changed. */
void services_tell(struct keeper *keeper);

uint64_t services_next_ns(const struct keeper *keeper);
void services_due(struct keeper *keeper);

struct handover {
    uint32_t serial;         /* of the newest list of held VIPs that the checker was sent */
    struct ipc_stops report; /* its newest report */
    struct {
        uint64_t until_ns; /* the wait for the units ends then; 0: there is none */
        bool is_owed;      /* the engine waits for IPC_REMOVED */
        uint64_t sequence; /* of its newest request */
    } vips[CONF_VIPS_MAX];
};

/* Takes over a request IPC_REMOVE that was carried out. False: the caller answers it at once. */
bool services_defer_reply(struct keeper *keeper, const struct ipc_message *request);

/* Reads the checker's reports. */
void handover_read(struct keeper *keeper);

/* The longest time for which this configuration may defer an answer. */
uint64_t handover_patience_ns(const struct keeper *keeper);

uint64_t handover_next_ns(const struct keeper *keeper);
/* Sends the answers that wait no longer. */
void handover_due(struct keeper *keeper);

#endif

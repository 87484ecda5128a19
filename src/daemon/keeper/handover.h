// SPDX-License-Identifier: MIT
/*
 * handover: in mode quorum the units of a VIP have to stop here before they start on the next
 * holder. The addresses go at once, but the engine's request to remove them is answered only when
 * the checker reports the units stopped, or after service_stop_timeout. Until then the node goes on
 * saying "releasing" and keeps its votes, so that no node that hears it takes the VIP.
 */
#ifndef KEEPER_HANDOVER_H
#define KEEPER_HANDOVER_H

#include "ipc/held.h"
#include "ipc/ipc.h"

struct keeper;

struct handover {
    uint32_t serial;         /* of the newest list of held VIPs that the checker was sent */
    struct ipc_stops report; /* its newest report */
    struct {
        uint64_t until_ns; /* the wait for the units ends then; 0: there is none */
        bool is_owed;      /* the engine waits for IPC_REMOVED */
        uint64_t sequence; /* of its newest request */
    } vips[CONF_VIPS_MAX];
};

/* Notes that the VIP is about to be added, or has gone. */
void handover_note(struct keeper *keeper, unsigned vip, bool is_here);

/* Takes over a request IPC_REMOVE that was carried out. False: the caller answers it at once. */
bool handover_defer(struct keeper *keeper, const struct ipc_message *request);

/* Reads the checker's reports. */
void handover_read(struct keeper *keeper);

/* The longest time for which this configuration may defer an answer. */
uint64_t handover_patience_ns(const struct keeper *keeper);

uint64_t handover_next_ns(const struct keeper *keeper);
/* Sends the answers that wait no longer. */
void handover_due(struct keeper *keeper);

#endif

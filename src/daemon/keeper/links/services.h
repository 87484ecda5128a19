// SPDX-License-Identifier: MIT
/* services: the keeper's side of the services that follow a VIP. */
#pragma once

#include "conf/conf.h"
#include "ipc/checker.h"
#include "ipc/ipc.h"

struct keeper;

struct services {
    int checker_fd;                  /* -1: the checker has exited permanently */
    uint32_t held;                   /* bit per VIP that is held or about to be added */
    uint64_t settle_ns;              /* end of the grace period after startup */
    bool is_settled;                 /* the grace period is over */
    uint32_t reported[VIPS_MAX];     /* the latest `vips` of struct ipc_held */
    uint32_t started[VIPS_MAX];      /* see struct ipc_stops */
    bool is_unsent;                  /* the list still has to be sent */
    uint64_t grace_end_ns[VIPS_MAX]; /* end of the grace period for each VIP's services */
};

/* Records that the VIP is about to be added, or has been removed. */
void services_note_vip(struct keeper *keeper, unsigned vip, bool is_here);
/* Tells the checker which VIPs are held, if that has changed. */
void services_report(struct keeper *keeper);

uint64_t services_next_ns(const struct keeper *keeper);
/* Ends the grace periods, and sends the deferred replies, that are due. */
void services_step(struct keeper *keeper);

struct handover {
    uint32_t serial;         /* serial number of the last list sent */
    struct ipc_stops report; /* the checker's latest report */
    struct {
        uint64_t until_ns; /* end of the wait for the units; 0: not waiting */
        bool is_owed;      /* the engine waits for IPC_REMOVED */
        uint64_t sequence; /* sequence number of the engine's latest request */
    } vips[VIPS_MAX];
};

/* Defers the reply to a completed IPC_REMOVE. Returns false if the caller should reply now. */
bool services_defer_reply(struct keeper *keeper, const struct ipc_message *request);

/* Reads the checker's reports. */
void services_read(struct keeper *keeper);

/* Returns the longest time for which a reply may be deferred. */
uint64_t services_stop_wait_ns(const struct keeper *keeper);

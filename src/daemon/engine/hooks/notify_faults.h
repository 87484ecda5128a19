// SPDX-License-Identifier: MIT
/* notify_faults: the notify scripts whose latest call could not run as configured. Only the status
 * uses them. The engine keeps them, so that they outlive a checker. */
#pragma once

#include "ipc/checker.h"
#include "ipc/status.h"

struct notify_faults {
    uint32_t since; /* generation of the last reload */
    unsigned count;
    struct ipc_notify_result results[STATUS_NOTIFY_FAULTS_MAX]; /* further faults are only logged */
};

/* Records how a call has ended, in place of that script's previous result for the same VIP. */
void notify_faults_note(struct notify_faults *faults, const struct ipc_notify_result *result);

/* Forgets all faults at a reload, and ignores the calls that began before it: their section may be
 * gone, so that no later call would end the fault. */
void notify_faults_reset(struct notify_faults *faults, uint32_t generation);

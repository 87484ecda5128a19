// SPDX-License-Identifier: MIT
/* hooks: decides when the operator's programs are called. */
#pragma once

#include "base/text.h"
#include "hooks/assignment.h"
#include "hooks/hook_event.h"
#include "hooks/notify_scripts.h"
#include "ipc/status.h"

struct engine;

/* The notify scripts whose latest call could not run as configured. Only the status uses them. The
 * engine keeps them, so that they outlive a checker. */
struct notify_faults {
    uint32_t since; /* generation of the last reload; calls that began earlier are ignored */
    unsigned count;
    struct ipc_notify_result results[STATUS_NOTIFY_FAULTS_MAX]; /* further faults are only logged */
};

struct hooks {
    struct vrrp_state vrrp_states[VIPS_MAX];
    struct notify_faults notify_faults;
    struct assignment assignments[VIPS_MAX];
    struct absences absences;
    uint32_t failed_checks[CHECKS_MAX]; /* ids of the checks that were reported as failed */
    struct ipc_hook_result test;        /* of the last test message; `end` is 0 meanwhile */
};

/* --- hook_calls.c --- */

/* Calls the hook if the change has an event. `detail` is appended to the cause. */
void hook_calls_change(struct engine *engine, const struct change *change,
                       const struct cause *cause, const char *detail);

/* Returns the call that the hook would get for a change of a VIP's state, with the VIP's current
 * reason. The caller frees it. nullptr: the change has no event, or there is no memory. */
struct ipc_hook_call *hook_calls_describe(const struct engine *engine, const struct change *change);

/* Calls the hook for nodes that were lost or have returned. Call every second. */
void hook_calls_absences(struct engine *engine);

/* Calls the hook with the event `test`. Returns false if that is not possible. */
bool hook_calls_test(struct engine *engine);

/* --- notify_scripts.c --- */

/* Reports changed VRRP states to the notify scripts. Call after each core step and at the
 * deadline. */
void notify_scripts_step(struct engine *engine);

/* Forgets the states if a reload has removed the last notify section. */
void notify_scripts_reconfigure(struct engine *engine);

struct mono notify_scripts_deadline(const struct engine *engine);

/* Reports STOP to the notify scripts at a clean shutdown. */
void notify_scripts_stop(struct engine *engine);
/* Records how a call has ended, in place of that script's previous result for the same VIP. */
void notify_faults_note(struct notify_faults *faults, const struct ipc_notify_result *result);

// SPDX-License-Identifier: MIT
/*
 * assignment: in a cloud, a VIP gets traffic only after the hook has assigned its addresses to this
 * node. This module tracks the hook's results for one VIP and schedules the next call. Calls are
 * repeated only for vipgossip-cloud and for a hook that has exited with IPC_HOOK_MOVED or
 * IPC_HOOK_NOT_MOVED. They continue indefinitely only if the hook reports where the addresses were.
 */
#pragma once

#include "core/view.h"
#include "ipc/checker.h"

/* Identifies a VIP and its hook, so that a change by a reload can be detected. */
struct assignment_subject {
    uint32_t vip;       /* id of the VIP's name */
    uint32_t addresses; /* hash of the VIP's addresses */
    uint32_t hook;      /* id of the hook's path; ID_NONE: no hook */
    bool is_cloud;      /* the hook is vipgossip-cloud */
};

/* The cluster-wide facts that determine the call rate. */
struct assignment_cluster {
    uint32_t address_count; /* addresses that share the provider's rate limit */
    uint8_t live;           /* live nodes, this one included */
    uint8_t silent;         /* silent nodes that may still be running */
};

/* The assignment state of one VIP. Must be zero-initialized. */
struct assignment {
    struct assignment_subject subject;
    bool hook_moves;   /* the hook moves this VIP's addresses; survives a release */
    bool hook_locates; /* the hook reports where it found the addresses; survives a release */
    bool is_held;      /* this node holds the VIP; the fields below are valid only then */
    enum assigned state;
    bool is_calling;          /* a call is in progress; it times out at `due` */
    bool is_incumbent;        /* a peer has died since the addresses were assigned */
    uint8_t failures;         /* consecutive failed calls */
    uint8_t confirmations;    /* successful calls since the last assignment_recheck() */
    uint8_t losses;           /* consecutive calls that had to take the addresses back */
    struct mono due;          /* time of the next call, or MONO_NEVER */
    struct mono earliest;     /* the rate limit allows no call before this */
    struct mono budget_until; /* token bucket: the call budget is spent up to this time */
    struct mono final_at;     /* a former holder may undo the move until this time */
    char detail[IPC_DETAIL_MAX];
};

struct assignment_subject assignment_subject(const struct conf *conf,
                                             const struct core_config *config, uint8_t vip);

/* Records that this node has become the holder, and that the hook was called with `holding`. */
void assignment_begin(struct assignment *assignment, struct assignment_subject subject,
                      struct mono now);

/* Records a hook call for `reassert`, made because another host has had the addresses. */
void assignment_reassert(struct assignment *assignment, struct mono now);

/* Updates the state after a reload, a release of the VIP, or the timeout of a hook call. */
void assignment_update(struct assignment *assignment, struct assignment_subject subject, bool holds,
                       struct mono now);

/* Records the result of a call for `holding` or `reassert`, and schedules the next call. */
void assignment_note_result(struct assignment *assignment, const struct ipc_hook_result *result,
                            const struct assignment_cluster *cluster, struct mono now);

/* Verifies the assignment again after a peer has died, left or returned, because the peer may have
 * taken the addresses while it was unreachable. */
void assignment_recheck(struct assignment *assignment, bool has_died);

/* Returns true if the hook has succeeded without reporting a move, so no lookups are needed. */
bool assignment_is_unused(const struct assignment *assignment);

/* Returns the time of the next hook call, or MONO_NEVER. */
struct mono assignment_due(const struct assignment *assignment);

/* Records that the due call is being made, and returns a readable reason for it. */
const char *assignment_begin_call(struct assignment *assignment, struct mono now);

/* Returns why the addresses are not assigned to this node, or nullptr. */
const char *assignment_move_error(const struct assignment *assignment);

/* Returns why the lookups keep failing while the addresses were last seen here, or nullptr. */
const char *assignment_lookup_error(const struct assignment *assignment);

/* Returns the name of the assignment state on the VIP's holder, which may be another node. Returns
 * nullptr if there is no holder, or if the VIP does not appear to need an assignment. */
const char *assignment_status(const struct assignment *assignment, const struct vip_view *view);

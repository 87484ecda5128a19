// SPDX-License-Identifier: MIT
/*
 * assignment: in a cloud, a VIP gets traffic only after the hook has assigned its addresses to this
 * node. This module tracks the hook's results for one VIP and schedules the next call. Calls are
 * repeated only for vipgossip-cloud and for a hook that has exited with IPC_HOOK_MOVED or
 * IPC_HOOK_NOT_MOVED. They continue indefinitely only if the hook reports the result of its lookup.
 */
#ifndef ENGINE_ASSIGNMENT_H
#define ENGINE_ASSIGNMENT_H

#include "core/view.h"
#include "ipc/checker.h"

/* What the configuration says about one VIP and its hook. */
struct assignment_subject {
    uint32_t vip;       /* id of its name */
    uint32_t addresses; /* hash of its addresses */
    uint32_t hook;      /* id of the program's path; ID_NONE: there is none */
    bool is_cloud;      /* the program is vipgossip-cloud */
};

/* The cluster-wide facts that determine the call rate. */
struct assignment_cluster {
    uint32_t address_count; /* of all VIPs that may be looked up: they share one rate limit */
    uint8_t heard;          /* live nodes, this one included */
    uint8_t unheard;        /* other nodes that may be running */
};

/* All zero: nothing is known. */
struct assignment {
    struct assignment_subject subject;
    bool hook_moves; /* the hook assigns this VIP; remembered across tenures */
    bool hook_looks; /* the hook reports its lookups, so it gets routine calls; also remembered */
    bool is_held;    /* the fields below describe the current tenure */
    enum assigned state;
    bool is_called;        /* the result of a call is outstanding, until `due` */
    bool is_incumbent;     /* a peer has died since the first result */
    uint8_t failures;      /* in a row */
    uint8_t confirmations; /* since the last assignment_doubt() */
    uint8_t losses;        /* calls in a row that had to take the addresses back */
    struct mono due;       /* the next call, or MONO_NEVER */
    struct mono earliest;  /* the rate limit allows no call before this */
    struct mono spent;     /* the budget for calls is used up to this time */
    struct mono settled;   /* end of the period in which the move is confirmed */
    char detail[IPC_DETAIL_MAX];
};

struct assignment_subject assignment_subject(const struct conf *conf,
                                             const struct core_config *config, uint8_t vip);

/* Notes that the hook is called for `holding`. */
void assignment_begin(struct assignment *assignment, struct assignment_subject subject,
                      struct mono now);

/* Notes that the hook is called for `reassert`, because another host has had the addresses. */
void assignment_contest(struct assignment *assignment, struct mono now);

/* Handles a reload, the end of a tenure, and a call that timed out. */
void assignment_update(struct assignment *assignment, struct assignment_subject subject, bool holds,
                       struct mono now);

/* Takes the result of a call for `holding` or `reassert`. */
void assignment_note(struct assignment *assignment, const struct ipc_hook_result *result,
                     const struct assignment_cluster *cluster, struct mono now);

/* Restarts the confirmations after a peer has died, left or returned: it may have taken the
 * addresses while it was unreachable. */
void assignment_doubt(struct assignment *assignment, bool has_died);

/* Returns true if the VIP is known to need no lookups. */
bool assignment_is_needless(const struct assignment *assignment);

/* Returns when the hook is to be called again, or MONO_NEVER. */
struct mono assignment_due(const struct assignment *assignment);

/* Records that the due call is being made, and returns a readable reason for it. */
const char *assignment_call(struct assignment *assignment, struct mono now);

/* Returns why the addresses are not assigned to this node, or NULL. */
const char *assignment_move_error(const struct assignment *assignment);

/* Returns why the lookups keep failing while the addresses were last seen here, or NULL. */
const char *assignment_lookup_error(const struct assignment *assignment);

/* Returns assigned_name() of the holder's assignment, whichever node that is; NULL if there is no
 * holder, or no sign that the VIP needs an assignment. */
const char *assignment_status(const struct assignment *assignment, const struct vip_view *view);

#endif

// SPDX-License-Identifier: MIT
/*
 * assignment: in a cloud, a held VIP gets traffic only after the hook has assigned its addresses to
 * this node. This tracks what the hook has reported for one VIP, and when to call it again. Only a
 * hook that has exited with IPC_HOOK_MOVED or IPC_HOOK_NOT_MOVED, or vipgossip-cloud, is called
 * again; and without end only one that has said what its lookup found.
 */
#ifndef ENGINE_ASSIGNMENT_H
#define ENGINE_ASSIGNMENT_H

#include "core/view.h"
#include "ipc/checker.h"

/* What the configuration says about one VIP and its hook. */
struct assignment_subject {
    uint32_t vip;       /* id of its name */
    uint32_t addresses; /* their hash */
    uint32_t hook;      /* id of the program's path; ID_NONE: there is none */
    bool is_cloud;      /* the program is vipgossip-cloud */
};

/* What sets the pace of the calls. */
struct assignment_cluster {
    uint32_t address_count; /* of all VIPs that may be looked up: they share one rate limit */
    uint8_t heard;          /* live nodes, this one included */
    uint8_t unheard;        /* other nodes that may be running */
};

/* All zero: nothing is known. */
struct assignment {
    struct assignment_subject subject;
    bool hook_moves; /* the hook assigns this VIP; still known after this node has released it */
    bool hook_looks; /* it has said what it found, so it gets routine calls; likewise still known */
    bool is_held;    /* what follows is about the present tenure */
    enum assigned state;
    bool is_called;        /* the result of a call is outstanding, until `due` */
    bool is_incumbent;     /* a peer has died since the first result */
    uint8_t failures;      /* in a row */
    uint8_t confirmations; /* since the last reason for doubt */
    uint8_t losses;        /* calls in a row that had to take the addresses back */
    struct mono due;       /* the next call, or MONO_NEVER */
    struct mono earliest;  /* the rate limit allows no call before this */
    struct mono spent;     /* the budget for calls is used up to this time */
    struct mono settled;   /* the confirmations of the move end */
    char detail[IPC_DETAIL_MAX];
};

struct assignment_subject assignment_subject(const struct conf *conf,
                                             const struct core_config *config, uint8_t vip);

/* Notes that the hook is called for `holding`. */
void assignment_begin(struct assignment *assignment, struct assignment_subject subject,
                      struct mono now);

/* Notes that the hook is called for `reassert`, because another host has had the addresses. */
void assignment_contest(struct assignment *assignment, struct mono now);

/* Follows a reload, and the end of a tenure or of a lost call. */
void assignment_update(struct assignment *assignment, struct assignment_subject subject, bool holds,
                       struct mono now);

/* Takes the result of a call for `holding` or `reassert`. */
void assignment_note(struct assignment *assignment, const struct ipc_hook_result *result,
                     const struct assignment_cluster *cluster, struct mono now);

/* Starts the confirmations anew: a peer has died, left or returned, and may have had the addresses
 * assigned while it was not heard. */
void assignment_doubt(struct assignment *assignment, bool has_died);

/* Is this node sure that no lookups are spent on the VIP? */
bool assignment_is_needless(const struct assignment *assignment);

/* Returns when the hook is to be called again, or MONO_NEVER. */
struct mono assignment_due(const struct assignment *assignment);

/* Notes that call, and returns its reason for people. */
const char *assignment_call(struct assignment *assignment, struct mono now);

/* Returns why the addresses are not assigned to this node, or NULL. */
const char *assignment_move_error(const struct assignment *assignment);

/* Returns why the lookups keep failing while the addresses were last seen here, or NULL. */
const char *assignment_lookup_error(const struct assignment *assignment);

/* Returns assigned_name() of the holder's assignment, whichever node that is; NULL if there is no
 * holder, or no sign that the VIP needs an assignment. */
const char *assignment_word(const struct assignment *assignment, const struct vip_view *view);

#endif

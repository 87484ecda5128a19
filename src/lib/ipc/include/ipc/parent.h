// SPDX-License-Identifier: MIT
/*
 * parent: the messages between vipgossipd and its children. Keys may travel this way, because a
 * queued message is kernel memory, which is never swapped out.
 *
 * A reload goes to the keeper and then to the engine. The two agree on when to switch [IPC_SWITCH],
 * so they cannot end up with different configurations if the parent dies in between.
 */
#pragma once

#include "conf/change.h"
#include "conf/members.h"
#include "ipc/setup.h"

#define IPC_SENTENCE_MAX 512
#define IPC_SEEDS_MAX    112

/* A message is a struct ipc_order unless noted otherwise. */
enum ipc_parent_type {
    /* To the engine. */
    IPC_PARENT_KEYS = IPC_TYPES_PARENT, /* at startup, with the keyring */
    IPC_PARENT_RELOAD,  /* struct ipc_reload; only the engine gets the keyring too */
    IPC_PARENT_FAILURE, /* struct ipc_failure */
    IPC_PARENT_SEEDS,   /* struct ipc_seeds */

    /* From the engine. */
    IPC_PARENT_REREAD,   /* reread the configuration; answered by a reload or a failure */
    IPC_PARENT_RESTART,  /* the engine has given up on another process: exit with an error */
    IPC_PARENT_MEMBERS,  /* struct ipc_members; answered by a reload */
    IPC_PARENT_RESCAN,   /* choose the node's addresses again; a change causes a reload */
    IPC_PARENT_YIELD,    /* the node gave up its name; a new name causes a reload */
    IPC_PARENT_ACTIVITY, /* `sequence` is the new enum conf_activity */
    IPC_PARENT_HOLDS,    /* the node has begun to hold a VIP */

    /* To and from the keeper. */
    IPC_PARENT_PIDFD,        /* at startup, with the engine's pidfd */
    IPC_PARENT_STOP,         /* shut down cleanly */
    IPC_PARENT_ABORT,        /* remove the addresses and exit without waiting for the engine */
    IPC_PARENT_KEEPER_STATE, /* struct ipc_keeper_state */

    /* To and from the other children. */
    IPC_PARENT_READY,    /* the conns process has started */
    IPC_PARENT_SETUP,    /* struct ipc_setup, to conns and gateway after a reload */
    IPC_PARENT_SETUP_FD, /* to the checker after a reload, with the setup in a sealed memfd */
    IPC_PARENT_RETIRE,   /* the checker must exit, so that a new one can start */
};

struct ipc_order {
    uint16_t type;
    uint16_t unused[3]; /* zero */
    uint64_t sequence;  /* serial number of an IPC_PARENT_REREAD request */
};

/* A new configuration. The engine releases the VIPs that are gone, and sends IPC_SWITCH. */
struct ipc_reload {
    uint16_t type;                   /* IPC_PARENT_RELOAD */
    uint16_t is_automatic;           /* 1: an automatic update of members or own addresses */
    uint32_t generation;             /* generation of the new configuration */
    uint64_t sequence;               /* the last IPC_PARENT_REREAD that this reload covers */
    struct conf_change change;       /* the slots that are emptied or reused */
    char text[IPC_SENTENCE_MAX / 2]; /* a human-readable list of the changes */
    struct ipc_setup setup;
};

/* A reload has failed; the running configuration remains in effect. */
struct ipc_failure {
    uint16_t type;               /* IPC_PARENT_FAILURE */
    uint16_t unused[3];          /* zero */
    uint64_t sequence;           /* as in struct ipc_reload */
    char text[IPC_SENTENCE_MAX]; /* the reason, beginning with the position in the file */
};

/* The resolved addresses of the `join` setting. */
struct ipc_seeds {
    uint16_t type; /* IPC_PARENT_SEEDS */
    uint16_t count;
    uint16_t unresolved; /* names that have no address yet */
    struct conf_address addresses[IPC_SEEDS_MAX];
};

/* The nodes that an open cluster should have in addition to the configured ones. */
struct ipc_members {
    uint16_t type;      /* IPC_PARENT_MEMBERS */
    uint16_t unused[3]; /* zero */
    struct conf_members members;
};

/* Any message to the engine or the keeper. */
union ipc_parent_message {
    uint16_t type;
    struct ipc_order order;
    struct ipc_failure failure;
    struct ipc_seeds seeds;
    struct ipc_reload reload;
};

/* The keeper's state, sent when the keeper is ready and after each change. */
struct ipc_keeper_state {
    uint16_t type; /* IPC_PARENT_KEEPER_STATE */
    uint16_t unused;
    uint32_t generation;           /* generation of the configuration in use */
    uint32_t answered;             /* reloads that the engine has accepted or refused */
    uint32_t address_changes;      /* counts changes of the host's own addresses */
    char interfaces[VIPS_MAX][16]; /* the current interface of each VIP */
};

static_assert(sizeof(union ipc_parent_message) == sizeof(struct ipc_reload),
              "the keys begin where the union ends");

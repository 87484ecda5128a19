// SPDX-License-Identifier: MIT
/*
 * parent: the messages between vipgossipd and its children, each over a SOCK_SEQPACKET socketpair
 * of its own. What waits there is the kernel's memory, which is never swapped out, so keys may take
 * this way. The checker has its own messages, see ipc/checker.h.
 *
 *   to the engine      its keyring, first of all; struct ipc_reload followed by the new keyring, in
 *                      one datagram; struct ipc_failure; struct ipc_seeds
 *   from the engine    struct ipc_order: IPC_PARENT_READ, IPC_PARENT_RESTART,
 *                      IPC_PARENT_LOOK_AROUND, IPC_PARENT_YIELD, IPC_PARENT_ACTIVITY;
 *                      struct ipc_members
 *   to the keeper      the engine's pidfd, first of all; struct ipc_reload; struct ipc_order:
 *                      IPC_PARENT_STOP, IPC_PARENT_ABORT
 *   from the keeper    struct ipc_places
 *   to conns, gateway  struct ipc_setup, after each reload
 *
 * A reload goes to the keeper and then to the engine. These two switch to it between themselves
 * [IPC_SWITCH], so a parent that dies meanwhile cannot leave them with different configurations.
 */
#ifndef IPC_PARENT_H
#define IPC_PARENT_H

#include "conf/change.h"
#include "conf/members.h"
#include "ipc/setup.h"

#define IPC_SENTENCE_MAX 512
#define IPC_SEEDS_MAX    112

enum ipc_parent_type {
    IPC_PARENT_RELOAD = 1,  /* struct ipc_reload */
    IPC_PARENT_FAILURE,     /* struct ipc_failure */
    IPC_PARENT_READ,        /* read the configuration. Answer: one of the two above */
    IPC_PARENT_RESTART,     /* the engine does not listen to another process any more */
    IPC_PARENT_STOP,        /* shut down cleanly */
    IPC_PARENT_ABORT,       /* remove the addresses and end, without waiting for the engine */
    IPC_PARENT_SEEDS,       /* struct ipc_seeds */
    IPC_PARENT_MEMBERS,     /* struct ipc_members. Answer: a reload */
    IPC_PARENT_LOOK_AROUND, /* this host may have other addresses. Answer: a reload, if so */
    IPC_PARENT_YIELD,    /* this node has yielded its name. Answer: a reload, if it gets another */
    IPC_PARENT_ACTIVITY, /* `sequence` is an enum conf_activity; sent with each change */
};

struct ipc_order {
    uint16_t type;
    uint16_t unused[3]; /* zero */
    uint64_t sequence;  /* IPC_PARENT_READ: one more each time */
};

/* A new configuration. The engine releases the VIPs that are gone, and sends IPC_SWITCH. */
struct ipc_reload {
    uint16_t type;             /* IPC_PARENT_RELOAD */
    uint16_t of_members;       /* 1: only members or own addresses change; nobody asked for it */
    uint32_t generation;       /* of the configuration: one more each time */
    uint64_t sequence;         /* of the newest IPC_PARENT_READ before it was read */
    struct conf_change change; /* which slots have another owner */
    char text[IPC_SENTENCE_MAX / 2]; /* what changes, for people */
    struct ipc_setup setup;
};

/* There is no new configuration; the former one stays. */
struct ipc_failure {
    uint16_t type;               /* IPC_PARENT_FAILURE */
    uint16_t unused[3];          /* zero */
    uint64_t sequence;           /* as above */
    char text[IPC_SENTENCE_MAX]; /* why, a sentence that begins with the place in the file */
};

/* The addresses of `join`. */
struct ipc_seeds {
    uint16_t type; /* IPC_PARENT_SEEDS */
    uint16_t count;
    uint16_t unresolved; /* names that have no address yet */
    struct conf_address addresses[IPC_SEEDS_MAX];
};

/* The nodes that an open cluster is to have beside the listed ones. */
struct ipc_members {
    uint16_t type;      /* IPC_PARENT_MEMBERS */
    uint16_t unused[3]; /* zero */
    struct conf_members members;
};

/* Room for any of them. */
union ipc_parent_message {
    uint16_t type;
    struct ipc_order order;
    struct ipc_failure failure;
    struct ipc_seeds seeds;
    struct ipc_reload reload;
};

/* The keeper's state. It is sent when the keeper is ready, and then with each change. */
struct ipc_places {
    uint32_t generation;      /* of the configuration in use */
    uint32_t answered;        /* how many struct ipc_reload the engine has taken or refused */
    uint32_t address_changes; /* counts those of the host's own addresses */
    char interfaces[CONF_VIPS_MAX][16]; /* where each VIP is now */
};

/* Sends `reload` and `keys_size` bytes of keys as one datagram. 0 or -errno. */
int ipc_reload_send(int fd, struct ipc_reload *reload, void *keys, size_t keys_size);

/* Receives one message. Keys go straight to `ret_keys` and do not count for the length. Returns as
 * ipc_packet_receive(); -EBADMSG: a reload without exactly `keys_size` bytes of keys. */
long ipc_parent_receive(int fd, union ipc_parent_message *ret, void *ret_keys, size_t keys_size);

/* Are length and type right, the configuration sound, and all texts ended? */
bool ipc_valid_reload(const struct ipc_reload *reload, size_t length);
bool ipc_valid_failure(const struct ipc_failure *failure, size_t length);
bool ipc_valid_seeds(const struct ipc_seeds *seeds, size_t length);
bool ipc_valid_places(const struct ipc_places *places, size_t length);

#endif

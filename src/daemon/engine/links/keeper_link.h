// SPDX-License-Identifier: MIT
/*
 * keeper_link: the engine's socket to the keeper.
 *
 * The keeper does not read while it is busy with the kernel, and no message to it may be lost.
 * Unsent messages wait in slots per VIP, where a newer one replaces an older one. The backlog is
 * therefore bounded, and never stale.
 */
#pragma once

#include "conf/change.h"
#include "core/action.h"
#include "core/event.h"
#include "core/limits.h"
#include "ipc/channel_uv.h"
#include "ipc/ipc.h"

struct keeper_link_handlers {
    void (*message)(void *arg, const struct ipc_message *message);
    /* Called when the keeper is gone or faulty, which ends the engine. `why` is a phrase for the
     * log. */
    void (*gone)(void *arg, const char *why);
    /* Builds the last will for one node, at the moment when it can be sent. */
    void (*will)(void *arg, uint8_t node, struct ipc_will *ret);
    /* Receives a datagram that the keeper captured ahead of the firewall. May be nullptr. */
    void (*overheard)(void *arg, const uint8_t *bytes, size_t length);
    void *arg;
};

/* The messages that can wait for each VIP, in the order in which they are sent. */
enum keeper_link_slot {
    KEEPER_SLOT_REQUEST, /* IPC_ADD or IPC_REMOVE */
    KEEPER_SLOT_DEADLINE,
    KEEPER_SLOT_SOLE, /* IPC_SOLE or IPC_SOLE_END */
    KEEPER_SLOT_ANNOUNCE,
    KEEPER_SLOT_PROBE,
    KEEPER_SLOT_VERIFY, /* IPC_VERIFY or IPC_PING */
    KEEPER_SLOT_NEIGHBOURS,
    KEEPER_SLOT_LINK_PROBE,
    KEEPER_SLOT_ECHO,
    KEEPER_SLOT_COUNT,
};

struct keeper_link {
    int due_fd;   /* see IPC_FD_DEADLINE; may be -1 */
    int alive_fd; /* see IPC_FD_ALIVE; may be -1 */
    struct {
        uint32_t vips;     /* VIPs that the keeper may hold */
        uint32_t unsent;   /* those whose deadline has not been sent in a message */
        uint64_t timer_ns; /* the current expiry of `due_fd` */
        uint64_t until_ns[VIPS_MAX];
    } due;
    struct channel channel;
    union ipc_from_keeper inbox;
    uint8_t vip_count;
    uint16_t address_count;
    bool ended;      /* the link was lost because the keeper exited or stalled */
    bool is_stalled; /* the keeper has stalled */
    unsigned
        silent_seconds; /* keeper_link_check_alive() calls since the keeper's last sign of life */
    bool awake;         /* IPC_AWAKE is unsent */
    bool sync;          /* IPC_SYNC is unsent; it follows the probes */
    bool stopped;       /* IPC_STOPPED is unsent; it goes last */
    uint64_t wills;     /* one bit per node whose last will is unsent */
    uint64_t sequence;
    uint64_t latest[VIPS_MAX];      /* the sequence number of each VIP's last request */
    uint64_t latest_sole[VIPS_MAX]; /* the same for keeper_link_set_sole() */
    uint32_t removing;              /* VIPs whose last request is an unanswered IPC_REMOVE */
    uint32_t epochs[VIPS_MAX];      /* sent with IPC_ADD; set before keeper_link_add() */
    struct ipc_message waiting[VIPS_MAX][KEEPER_SLOT_COUNT]; /* type 0 if empty */
    struct {
        bool waits;           /* IPC_SWITCH is unsent */
        int error;            /* sent with IPC_SWITCH: 0, or -errno to refuse the reload */
        bool pending;         /* the keeper's messages still use the former configuration */
        uint32_t vips;        /* added or removed VIPs; ignored while `pending` */
        uint8_t former_count; /* number of VIPs in the former configuration */
        uint16_t former_address_count;
    } change;
    struct keeper_link_handlers handlers;
};

/* Starts reading `fd`, which the caller still owns. Returns 0 or -errno. `link` must stay allocated
 * until the loop has run after channel_close(). */
[[nodiscard]] int keeper_link_open(struct keeper_link *link, uv_loop_t *loop, int fd,
                                   const struct keeper_link_handlers *handlers);

/* These send the requests of ipc/ipc.h. They never fail: what cannot be sent now is sent later. */
void keeper_link_add(struct keeper_link *link, uint8_t vip, struct mono until);
void keeper_link_remove(struct keeper_link *link, uint8_t vip);
/* Passes the deadline on at once if it is earlier than the last one, and otherwise does nothing. */
void keeper_link_shorten_deadline(struct keeper_link *link, uint8_t vip, struct mono until);
/* Moves a VIP's deadline; keeper_link_share_deadlines() must follow. `wakes` forces a message. */
void keeper_link_deadline(struct keeper_link *link, uint8_t vip, struct mono until, bool wakes);
/* Gives the keeper the deadlines: the earliest through the timer that does not wake it
 * (IPC_FD_DEADLINE), and any later ones in messages. */
void keeper_link_share_deadlines(struct keeper_link *link);
void keeper_link_set_sole(struct keeper_link *link, uint8_t vip, bool is_sole);
/* Announces one address of the VIP, or ALL_ADDRESSES. Unsent requests for two different addresses
 * are merged into ALL_ADDRESSES. */
void keeper_link_announce(struct keeper_link *link, uint8_t vip, uint16_t index);
/* Sends a message, or queues it in place of an older one in `slot`. Use it for probes: one that was
 * dropped would count as unanswered [SPEC R163]. */
void keeper_link_send(struct keeper_link *link, enum keeper_link_slot slot,
                      struct ipc_message message);
void keeper_link_sync(struct keeper_link *link);
/* Sends a message now, or drops it if the socket is full. For messages that are useless when late,
 * such as replies to link probes. */
void keeper_link_try_send(struct keeper_link *link, const struct ipc_message *message);
void keeper_link_awake(struct keeper_link *link);
void keeper_link_stopped(struct keeper_link *link);
/* Gives the keeper a last will for each node in the bit mask [SPEC R44]. */
void keeper_link_send_wills(struct keeper_link *link, uint64_t nodes);

/* Refuses the configuration that the parent has offered. `error` is -errno. */
void keeper_link_refuse(struct keeper_link *link, int error);
/* Switches to the configuration `conf`, and discards unsent messages about removed VIPs. */
void keeper_link_switch(struct keeper_link *link, const struct conf *conf,
                        const struct conf_change *change);

/* Returns true if nothing is waiting to be sent. */
bool keeper_link_is_flushed(const struct keeper_link *link);

/* Reads a bounded number of the keeper's messages and passes them to the handlers. */
void keeper_link_read_all(struct keeper_link *link);

/* Call this once a second. After `timeout_s` calls without a sign of life the keeper counts as
 * stalled. Calls are counted instead of time, because this process may itself have been
 * suspended. */
void keeper_link_check_alive(struct keeper_link *link, unsigned timeout_s);

/* Converts a message to an event for the core, except for its time. Returns false if there is no
 * event, as for the reply to a superseded request. */
bool keeper_link_to_event(const struct keeper_link *link, const struct ipc_message *message,
                          struct event *ret);

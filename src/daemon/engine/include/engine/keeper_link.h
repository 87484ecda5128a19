// SPDX-License-Identifier: MIT
/*
 * keeper_link: the connection to the keeper.
 *
 * A keeper that is busy with the kernel does not read for a while, and no message to it may be
 * lost. What waits is kept per VIP and not as a queue: a newer request or deadline replaces the
 * older one. So the amount is bounded, and the keeper never reads a stale message.
 */
#ifndef ENGINE_KEEPER_LINK_H
#define ENGINE_KEEPER_LINK_H

#include "conf/change.h"
#include "core/action.h"
#include "core/event.h"
#include "core/limits.h"
#include "ipc/channel_uv.h"
#include "ipc/ipc.h"

struct keeper_link_handlers {
    void (*message)(void *arg, const struct ipc_message *message);
    /* The keeper is gone, or sends invalid messages: the engine cannot go on. `why` is a phrase. */
    void (*gone)(void *arg, const char *why);
    /* Makes the last will for one node, now that the keeper takes it. */
    void (*will)(void *arg, uint8_t node, struct ipc_will *ret);
    /* Takes the datagram of an IPC_OVERHEARD. May be NULL. */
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
    KEEPER_SLOT_VERIFY,
    KEEPER_SLOT_COUNT,
};

struct keeper_link {
    int due_fd;      /* -1: none */
    int alive_fd;    /* likewise */
    uint64_t due_ns; /* it is set to */
    struct channel channel;
    union ipc_report inbox;
    uint8_t vip_count;
    uint16_t address_count;
    bool ended;       /* it is gone because its process has ended, or stands still */
    bool silent;      /* it stands still */
    unsigned silence; /* calls of keeper_link_watch() since it said something */
    bool awake;       /* IPC_AWAKE waits to be sent */
    bool stopped;     /* IPC_STOPPED waits to be sent, after everything else */
    uint64_t wills;   /* bit per node: its last will waits to be sent, before everything else */
    uint64_t sequence;
    uint64_t latest[VIPS_MAX];      /* sequence of the newest request of each VIP */
    uint64_t latest_sole[VIPS_MAX]; /* the same of keeper_link_sole() */
    uint32_t epochs[VIPS_MAX];      /* for IPC_ADD; set before keeper_link_add() */
    struct ipc_message waiting[VIPS_MAX][KEEPER_SLOT_COUNT]; /* type 0 if empty */
    struct {
        bool waits;   /* IPC_SWITCH waits to be sent, before everything else */
        int error;    /* that it carries */
        bool pending; /* until the keeper has switched too, it speaks of what was before */
        uint32_t
            vips; /* bit per slot whose VIP went, or is new: nothing is heard of it until then */
        uint8_t former_count; /* of VIPs */
        uint16_t former_address_count;
    } change;
    struct keeper_link_handlers handlers;
};

/* Starts to listen on `fd`, which stays the caller's. Returns 0 or -errno. `link` must live until
 * the loop has run after keeper_link_close(). */
int keeper_link_open(struct keeper_link *link, uv_loop_t *loop, int fd,
                     const struct keeper_link_handlers *handlers);
void keeper_link_close(struct keeper_link *link);

/* Requests; see ipc/ipc.h. They never fail: what cannot be sent now waits. */
void keeper_link_add(struct keeper_link *link, uint8_t vip, struct mono until);
void keeper_link_remove(struct keeper_link *link, uint8_t vip);
void keeper_link_deadline(struct keeper_link *link, uint8_t vip, struct mono until);
void keeper_link_sole(struct keeper_link *link, uint8_t vip, bool is_sole);
/* One address of the VIP, or ALL_ADDRESSES. Two that wait are all. */
void keeper_link_announce(struct keeper_link *link, uint8_t vip, uint16_t index);
/* The same for all that are held in mode available, by the timer that both processes have
 * [IPC_FD_DUE]. False if there is none. */
bool keeper_link_renew(struct keeper_link *link, struct mono until);
void keeper_link_probe(struct keeper_link *link, uint8_t vip);
void keeper_link_verify(struct keeper_link *link, uint8_t vip, uint16_t index);
/* Sends a message that is worthless when late, such as a link probe; drops it if the keeper does
 * not read. */
void keeper_link_try(struct keeper_link *link, const struct ipc_message *message);
void keeper_link_awake(struct keeper_link *link);
void keeper_link_stopped(struct keeper_link *link);
/* Deposits the last will for each of these nodes (bit each) [SPEC R44]. */
void keeper_link_deposit(struct keeper_link *link, uint64_t nodes);

/* The configuration that the parent has offered is not taken: -errno. */
void keeper_link_refuse(struct keeper_link *link, int error);
/* From here on the new configuration counts, which is `conf`. What waits to be sent about a VIP
 * that went is forgotten. */
void keeper_link_switch(struct keeper_link *link, const struct conf *conf,
                        const struct conf_change *change);

/* Is everything sent? */
bool keeper_link_is_flushed(const struct keeper_link *link);

/* Reads what the keeper has sent, bounded, and hands it to the handlers. */
void keeper_link_read_all(struct keeper_link *link);

/* To be called each second: after `patience` calls without a message the keeper counts as ended. It
 * counts calls and not time, because while this process is suspended the keeper's messages are
 * unknown. */
void keeper_link_watch(struct keeper_link *link, unsigned patience);

/* The message as an event for the core, without its time. False if it is none: the answer to a
 * request that a newer one has replaced. */
bool keeper_link_event(const struct keeper_link *link, const struct ipc_message *message,
                       struct event *ret);

#endif

// SPDX-License-Identifier: MIT
/* bulletin: writes one message from the items that are due together. */
#pragma once

#include "ipc/checker.h"
#include "ipc/webhook.h"

/* With its frame and escapes, this stays below Discord's limit of 2,000 characters. */
#define BULLETIN_TEXT_MAX 800

/* A message lists its facts in this order. Programs rely on that, because the first fact determines
 * the name of the event. */
enum item_kind {
    ITEM_DOWN,
    ITEM_STILL_DOWN,
    ITEM_SERVED,       /* the end of an outage */
    ITEM_MAYBE_SERVED, /* the same, as far as a holder that hears nobody can tell */
    ITEM_MOVED,
    ITEM_FLAPPING,
    ITEM_STABLE,
    ITEM_NODE_LOST,
    ITEM_NODE_BACK,
    ITEM_NODE_REMOVED,
    ITEM_ISOLATED,
    ITEM_CONNECTED,
    ITEM_SINGLE, /* ends an isolation without any contact: the other nodes were forgotten */
    ITEM_SEVERAL_PRIMARIES,
    ITEM_ONE_PRIMARY,
    ITEM_FAULT,
    ITEM_FAULT_OVER,
    ITEM_CHECK_FAILED,
    ITEM_CHECK_PASSES,
    ITEM_CHECK_REMOVED,
    ITEM_UNPROTECTED,
    ITEM_STILL_UNPROTECTED,
    ITEM_PROTECTED,
    ITEM_AS_INTENDED, /* still without a standby, but no longer through a failure */
    ITEM_UNUSED,
    ITEM_HELD, /* corrects or confirms an earlier message */
    /* Only among the hook's events. */
    ITEM_GAINED,
    ITEM_RELEASED,
    ITEM_CONFLICT,
    ITEM_REASSERTED,
    ITEM_KIND_COUNT,
};

struct item {
    enum item_kind kind;
    unsigned failures; /* for ITEM_FLAPPING and ITEM_STABLE */
    const struct ipc_subject *subject;
    const char *reason;      /* may be empty */
    const char *past_outage; /* an outage that the previous run did not report, or nullptr */
    bool follows_crash;      /* the first item about a VIP after an unclean shutdown */
    const struct ipc_hook_call *call; /* the hook's event, if the item is one */
};

/* An item as data for programs. A text is empty if it does not apply. */
struct fact {
    const char *event;
    bool is_first_hold; /* the sender was the first holder after a start, and nothing has moved */
    char state[IPC_HOOK_STATE_MAX];
    char vip[CONF_NAME_MAX + 1];
    char service[CONF_NAME_MAX + 1];
    char holder[CONF_NAME_MAX + 1];
    char check[CONF_NAME_MAX + 1];
    char peer[CONF_NAME_MAX + 1];
    char reason[IPC_REASON_MAX];
    struct conf_address
        *addresses; /* nullptr: those in the configuration, which a VIP may have left */
    unsigned address_count;
};

/* A message. Release it with bulletin_free(). */
struct bulletin {
    int64_t wall_ms;   /* set by the caller */
    bool is_one_sided; /* it may blame the wrong nodes, as the sender heard no peer */
    bool is_overdue;   /* it waited while this node was cut off from a running peer */
    char node[CONF_NAME_MAX + 1];
    char text[BULLETIN_TEXT_MAX];
    struct fact first;
    struct fact *others; /* nullptr if there are none, or if memory ran out */
    size_t other_count;
};

/* Writes the message, and decides whether it is one-sided and so can be withdrawn. Items that
 * differ only in their name share a sentence. A message without items needs no bulletin_free(). */
void bulletin_write(const struct ipc_situation *now, const struct item *items, size_t count,
                    struct bulletin *ret);
void bulletin_write_test(const struct ipc_situation *now, struct bulletin *ret);
bool bulletin_is_test(const struct bulletin *bulletin);

/* Call before each attempt to deliver. If the VIP is elsewhere by now, renames `holding` to `held`
 * in an overdue message and for a first holder. A program that follows the sender of `holding`
 * would otherwise end up with the wrong node. Other moves keep the name that programs expect. */
void bulletin_update(struct bulletin *bulletin, const struct ipc_situation *now);

void bulletin_free(struct bulletin *bulletin);

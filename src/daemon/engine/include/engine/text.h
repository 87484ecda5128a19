// SPDX-License-Identifier: MIT
/*
 * text: describes changes and their causes. The core reports what it did ("the holder handed the
 * VIP over"), and the former holder's record says why, so every node gives the same reason.
 */
#ifndef ENGINE_TEXT_H
#define ENGINE_TEXT_H

#include <stddef.h>

#include "conf/conf.h"
#include "core/action.h"
#include "core/record.h"
#include "ipc/ipc.h"

/* Room for any of the texts below. */
#define TEXT_MAX 512

#define TEXT_MAC 18
/* Formats a MAC address into `text`, of at least TEXT_MAC bytes, and returns `text`. */
const char *text_mac(const uint8_t mac[static 6], char *text);

/* The node's name, or NULL for NODE_NONE. */
const char *text_node(const struct conf *conf, uint8_t node);

/* Returns the `kind` of an event, such as "state" or "holder". */
const char *text_change_kind(enum change_type type);

/* Return the old and the new value: a state, or for CHANGE_HOLDER a node's name or NULL. */
const char *text_change_from(const struct conf *conf, const struct change *change);
const char *text_change_to(const struct conf *conf, const struct change *change);

/* Returns the state in an IPC_LINK, such as "no carrier"; NULL before the keeper's first report. */
const char *text_link_state(const struct ipc_message *link);

/* Describes an interface: "eth0 is a port of br0". */
void text_link(const struct ipc_message *link, char text[static TEXT_MAX / 2]);

/* Returns the text for an errno. */
const char *text_error(int32_t error);

/* Joins `why` and `detail`. An empty `detail` is replaced by the change's error or MAC address. */
void text_reason(const struct change *change, const char *why, const char *detail,
                 char text[static TEXT_MAX / 2]);

/* The line for the log: "vip ingress: standby -> holding: swarm-2 stopped responding". */
const char *text_change(const struct conf *conf, const struct change *change, const char *why,
                        char text[static TEXT_MAX]);

#define CAUSE_TEXT 224

struct cause {
    enum reason reported; /* by the core */
    enum reason reason;   /* shown to users and scripts */
    char text[CAUSE_TEXT];
};

/* The two nodes of a move, either of which may be NODE_NONE, and their records, which may be NULL.
 */
struct cause_move {
    uint8_t from;
    uint8_t to;
    const struct record *from_record;
    const struct record *to_record;
};

/* Returns the nodes of a change, without records. */
struct cause_move cause_move_of(const struct change *change, uint8_t self);

struct cause cause_find(const struct conf *conf, const struct change *change,
                        const struct cause_move *move);

/* Returns the check that the record names as failed, or NULL if this node has none of that name. */
const struct conf_check *cause_failed_check(const struct conf *conf, const struct record *record);

#endif

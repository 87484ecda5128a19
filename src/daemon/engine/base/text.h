// SPDX-License-Identifier: MIT
/*
 * text: describes changes and their causes. The core reports what it did ("the holder handed the
 * VIP over"), and the former holder's record says why, so every node gives the same reason.
 */
#pragma once

#include "conf/conf.h"
#include "core/action.h"
#include "core/record.h"
#include "ipc/ipc.h"

/* Buffer size for the functions below. */
#define TEXT_MAX 512

/* Returns the node's name, or nullptr for NODE_NONE. */
const char *text_node(const struct conf *conf, uint8_t node);

#define TEXT_USER_MAX 32

/* Returns "root", "uid 1000" (in `text`) or, for -1, "an operator". */
const char *text_user(int64_t uid, char text[static TEXT_USER_MAX]);

/* Returns the `kind` of an event, such as "state" or "holder". */
const char *text_change_kind(enum change_type type);

/* Returns a change's `from` or `to` as text: a state, a node's name, or nullptr. */
const char *text_change_value(const struct conf *conf, enum change_type type, uint8_t value);

/* Returns the state in an IPC_LINK, such as "no carrier"; nullptr before the keeper's first report.
 */
const char *text_link_state(const struct ipc_message *link);

/* Describes the state of an interface, such as "eth0 is a port of br0". */
void text_link(const struct ipc_message *link, char text[static TEXT_MAX / 2]);

/* Returns the description of an errno value; never nullptr. */
const char *text_error(int32_t error);

/* Joins `why` and `detail`. An empty `detail` is replaced by the change's error or MAC address. */
void text_reason(const struct change *change, const char *why, const char *detail,
                 char text[static TEXT_MAX / 2]);

/* Returns `why` for a record that is read later: in the past tense, if it is the core's text for
 * `reason`. That text also describes present states. */
const char *text_past(enum reason reason, const char *why);

/* Why a change has happened. Either text may be empty. */
struct explanation {
    const char *why;    /* such as "the interface went down" */
    const char *detail; /* such as "eth0 has no carrier" */
};

/* Formats a log line, such as "vip ingress: standby -> holding: swarm-2 stopped responding". */
const char *text_change(const struct conf *conf, const struct change *change,
                        struct explanation explanation, char text[static TEXT_MAX]);

#define CAUSE_TEXT 224

struct cause {
    enum reason reported; /* the reason that the core gave */
    enum reason reason;   /* the refined reason, shown to users and scripts */
    char text[CAUSE_TEXT];
};

/* The former and the next holder (or NODE_NONE), and their records (or nullptr). */
struct cause_move {
    uint8_t from;
    uint8_t to;
    const struct record *from_record;
    const struct record *to_record;
    const char *service; /* the service that last had a pool address, or "" */
};

/* Returns the nodes between which a change moves the VIP. The caller fills in the records. */
struct cause_move cause_move_of(const struct change *change, uint8_t self);

struct cause cause_find(const struct conf *conf, const struct change *change,
                        const struct cause_move *move);

/* Returns the check that the record reports as failed, or nullptr if it is not configured here. */
const struct conf_check *cause_failed_check(const struct conf *conf, const struct record *record);

/* Returns true if the check applies to the VIP, or to another VIP of its group. */
bool cause_check_applies(const struct conf *conf, const struct conf_check *check, uint8_t vip);

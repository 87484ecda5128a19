// SPDX-License-Identifier: MIT
/* Reads the output of `systemctl show`, and decides whether a VIP's units are down. No I/O. */
#pragma once

#include <stdint.h>

/* The option of `systemctl show` that requests what unit_state_read() needs. */
#define UNIT_PROPERTIES "--property=ActiveState,Type,RemainAfterExit,Job,NRestarts"

/* From best to worst. */
enum unit_condition {
    UNIT_UP,        /* active, or a oneshot unit that has done its work */
    UNIT_UNDECIDED, /* starting, stopping or restarting; or systemctl did not say */
    UNIT_LOOPING,   /* systemd keeps restarting it; only from unit_history_judge() */
    UNIT_STOPPED,
    UNIT_FAILED,
};

struct unit_state {
    enum unit_condition condition;
    uint64_t restarts; /* how often systemd has restarted the unit after a crash */
};

/* Returns the state of the unit that was argument number `index`, counted from 0. */
struct unit_state unit_state_read(const char *output, unsigned index);

/* What earlier polls have shown of a VIP's units. It starts out zeroed. */
struct unit_history {
    bool is_polled;
    bool was_down;            /* at the last poll */
    uint64_t restarts;        /* at the last poll */
    uint64_t steady_restarts; /* when the units were last up from one poll to the next */
};

/* Adds a poll, with the worst condition of a VIP's units and the sum of their restarts. Returns the
 * condition to report, or UNIT_UNDECIDED if the previous report stands. */
enum unit_condition unit_history_judge(struct unit_history *history, struct unit_state units);

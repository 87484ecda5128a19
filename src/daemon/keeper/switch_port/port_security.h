// SPDX-License-Identifier: MIT
/*
 * port_security: finds out whether the switch port drops ARP from 0.0.0.0, from the replies to echo
 * requests in both forms. Only daemons answer those, so no proxy or cache can mislead the test
 * [SPEC R161]. Does no I/O; the time is a parameter. A zeroed struct is due at once.
 */
#pragma once

#include "host/sender.h"

struct port_security {
    enum sender_port result;
    unsigned misses;      /* attempts since the result changed, or the anonymous form passed */
    bool awaits_ordinary; /* the last attempt's ordinary request is unanswered */
    uint64_t next_ns;     /* the next attempt, or CLOCK_NEVER_NS */
    uint64_t prompted_ns; /* the last attempt that port_security_prompt() asked for */
};

/* Records an attempt, which sends an anonymous echo request. Returns whether it also sends an
 * ordinary one. */
bool port_security_attempt(struct port_security *test, uint64_t now_ns);

/* Records a peer's reply to an echo request. */
void port_security_note_reply(struct port_security *test, bool was_ordinary, uint64_t now_ns);

/* Asks for an attempt at `at_ns` or soon after, because the result may be out of date. */
void port_security_prompt(struct port_security *test, uint64_t at_ns);

/* Cancels the attempts on an open port, because a probe has been answered. */
void port_security_reassure(struct port_security *test);

// SPDX-License-Identifier: MIT
#include "switch_port/port_security.h"

#include "common/array.h"
#include "common/clock.h"

/* The wait after each unanswered attempt. The last one repeats. */
static const uint16_t waits_ms[] = {125, 1000, 4000, 30000};

#define LAST_WAIT (ARRAY_SIZE(waits_ms) - 1)

#define PROMPT_SPACING_NS (2 * NS_PER_S)

bool port_security_attempt(struct port_security *test, uint64_t now_ns)
{
    test->awaits_ordinary = test->misses > 0 && test->result != SENDER_PORT_FILTERED;
    test->next_ns = now_ns + waits_ms[test->misses] * NS_PER_MS;
    test->misses += test->misses < LAST_WAIT;
    return test->awaits_ordinary;
}

/* Packet loss can leave only the ordinary request answered. So an open port is tested again before
 * it counts as filtered, and a filtered port keeps trying the anonymous form. */
void port_security_note_reply(struct port_security *test, bool was_ordinary, uint64_t now_ns)
{
    if (!was_ordinary) {
        test->result = SENDER_PORT_OPEN;
        port_security_reassure(test);
    } else if (test->awaits_ordinary) {
        const bool was_open = test->result == SENDER_PORT_OPEN;

        test->result = was_open ? SENDER_PORT_UNTESTED : SENDER_PORT_FILTERED;
        test->misses = 1;
        test->awaits_ordinary = false;
        test->next_ns = now_ns + waits_ms[0] * NS_PER_MS;
    }
}

void port_security_prompt(struct port_security *test, uint64_t at_ns)
{
    if (test->prompted_ns != 0)
        at_ns = span_max(at_ns, test->prompted_ns + PROMPT_SPACING_NS);
    if (test->result != SENDER_PORT_FILTERED && at_ns < test->next_ns)
        test->next_ns = test->prompted_ns = at_ns;
}

void port_security_reassure(struct port_security *test)
{
    if (test->result != SENDER_PORT_OPEN)
        return;
    if (test->prompted_ns == test->next_ns)
        test->prompted_ns = 0; /* the prompted attempt is cancelled */
    test->misses = 0;
    test->awaits_ordinary = false;
    test->next_ns = CLOCK_NEVER_NS;
}

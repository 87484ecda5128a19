// SPDX-License-Identifier: MIT
/*
 * unit: a check of a unit that follows the VIP. The unit is stopped on every standby, so the check
 * fails there, and a holder whose unit ends finds no better node.
 */
#ifndef CONF_UNIT_H
#define CONF_UNIT_H

#include <stdbool.h>

/* For printf, with the unit twice. */
#define CONF_UNIT_ADVICE                                                                           \
    "appears to test %s, which the service key stops on every standby, so the check fails there "  \
    "too and the VIP cannot move; remove service and run the unit on every node, or write exec = " \
    "{\"/bin/sh\", \"-c\", \"! systemctl -q is-failed %s\"}"

/* Does this process name or command seem to ask whether `unit` runs? It goes by the name alone. */
bool conf_unit_is_asked(const char *text, const char *unit);

#endif

// SPDX-License-Identifier: MIT
/*
 * demand: whether the judge requires a VIP's client to be served, or why it does not [SPEC S8]. A
 * campaign prints the share of each, because a rule that rarely applies proves little.
 */
#ifndef SIM_DEMAND_H
#define SIM_DEMAND_H

#include <stdint.h>
#include <stdio.h>

#define DEMANDS(X)                                                            \
    X(SERVICE, "the client must reach a working service")                     \
    X(NO_HOST, "no host could serve")                                         \
    X(BAD_NETWORK, "the network is outside the conditions of S2")             \
    X(RECOVERING, "the network or the host has only just recovered")          \
    X(FAILOVER, "the time for a failover of this VIP is running")             \
    X(DISPUTED, "services compete for the address, or configurations differ") \
    X(EXCUSED, "an excuse applies")

enum demand {
#define X(name, text) DEMAND_##name,
    DEMANDS(X)
#undef X
    DEMAND_COUNT,
};

/* Prints the share of each in the time of all VIPs. */
void demand_print(const double seconds[static DEMAND_COUNT], FILE *to);

#endif

// SPDX-License-Identifier: MIT
/*
 * cheap: stands in for libsodium's hash, which took a quarter of a campaign's time, and derives
 * each key pair once. The linker redirects the calls (--wrap). The stand-in notices random damage,
 * which is all that the simulated attacker does. It is no cryptographic hash. Ids and the hashes of
 * configurations stay real, because their values shape the history of a seed.
 */
#ifndef SIM_CHEAP_H
#define SIM_CHEAP_H

/* Replaces the hash for the rest of the process. Call it before any cluster exists. */
void cheap_enable(void);

#endif

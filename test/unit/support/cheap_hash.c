// SPDX-License-Identifier: MIT
/* Gives every test that links this file the simulator's hash. Tests of simulated clusters are about
 * the core's rules, and would spend much of their time in libsodium. */
#include "cheap.h"

[[gnu::constructor]]
static void enable_cheap_hash(void)
{
    cheap_enable();
}

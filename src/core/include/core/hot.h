// SPDX-License-Identifier: MIT
#pragma once

/* Marks a function that runs for every heartbeat. An idle daemon finds the TLB cold each time that
 * it wakes, and the linker puts these functions on a few adjacent pages. */
#define HOT __attribute__((hot))

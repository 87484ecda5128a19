// SPDX-License-Identifier: MIT
/*
 * keeper: the privileged process. It adds, removes and announces the addresses of the VIPs, and
 * detects other hosts that use them. The engine decides when, and how long an address may live. The
 * keeper adds only configured addresses, and responds to any failure by removing them.
 *
 * Each loop iteration handles the engine's messages, netlink messages, timers, received frames, and
 * one step of each `struct sweep`. Nothing blocks, so the engine's exit is noticed at once.
 */
#pragma once

struct keeper;

/* Runs until the engine exits or fails, and removes all addresses. Returns the exit code. */
int keeper_run(struct keeper *keeper);

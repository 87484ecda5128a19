// SPDX-License-Identifier: MIT
/*
 * keeper: the privileged process. It adds, removes and announces the addresses of the VIPs, and
 * listens for other hosts that use them. The engine tells it when, and how long an address may
 * live. It adds only addresses of the configuration and decides nothing: whatever happens, the
 * answer is to remove.
 *
 * One turn of the loop: the engine's messages, the kernel's netlink messages, what is due by time,
 * received frames, one piece of each round of work (`struct sweep`). Nothing waits; the end of the
 * engine is seen in the same poll() as everything else.
 */
#ifndef KEEPER_KEEPER_H
#define KEEPER_KEEPER_H

struct keeper;

/* Runs until the engine has ended, or has to end; no address is left then. The exit code. */
int keeper_run(struct keeper *keeper);

#endif

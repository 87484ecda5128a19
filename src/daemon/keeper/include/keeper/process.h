// SPDX-License-Identifier: MIT
/* The parent's interface to vipgossip-keeper. */
#pragma once

#include "common/span.h"
#include "ipc/setup.h"

/* Time limit for a clean shutdown, not counting the wait for services to stop. */
#define KEEPER_STOP_TIMEOUT_NS (10 * NS_PER_S)

struct keeper_setup {
    const struct ipc_setup *setup;
    int parent_fd;  /* see ipc/parent.h */
    int engine_fd;  /* see ipc/ipc.h */
    int checker_fd; /* see ipc/checker.h */
    int due_fd;     /* see IPC_FD_DEADLINE */
    int expiry_fd;  /* see IPC_FD_EXPIRY */
    int alive_fd;   /* see ipc/alive.h */
    bool may_kill;  /* see privilege_drop_keeper() */
};

/*
 * Runs the keeper in a child process that has CAP_NET_ADMIN and CAP_NET_RAW. Cleans up after an
 * earlier run, then reports to the parent, which starts the engine. Returns the exit code: 0 after
 * a clean shutdown. The keeper also shuts down cleanly if the parent dies.
 */
int keeper_main(const struct keeper_setup *setup);

/* Removes leftovers of an earlier run, and nothing else. Returns 0, or -errno after logging it. */
[[nodiscard]] int keeper_clean_up(const struct conf *conf);

/* Removes the nftables guard tables (see mac_rules.h) left by killed keepers, and the addresses
 * listed in them. Needs no configuration and skips a running keeper's tables. Returns 0 or
 * -errno. */
[[nodiscard]] int keeper_remove_guards(void);

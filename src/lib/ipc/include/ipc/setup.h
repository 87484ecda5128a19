// SPDX-License-Identifier: MIT
/*
 * setup: the configuration as the parent passes it to its children. It contains no keys. The engine
 * and the checker receive it in a sealed memfd.
 */
#pragma once

#include "conf/conf.h"
#include "ipc/state.h"

#define IPC_SETUP_MAGIC 0x76695047U

/* How the daemon is deployed, which determines the wording of suggested fixes. */
enum ipc_deployment {
    IPC_FROM_ENVIRONMENT = 1U << 0,
    IPC_IN_CONTAINER = 1U << 1,
    IPC_LACKS_UNITS = 1U << 2,
};

struct ipc_setup {
    uint16_t type; /* IPC_PARENT_SETUP */
    uint32_t magic;
    uint32_t generation; /* counts the reloads that have been applied */
    uint32_t build;      /* ipc_build_id() of the parent */
    uint8_t self;        /* this node's index in conf.nodes */
    /* 1: the engine only answers status requests, while the parent waits until `retry_ns` or for
     * the node to get an address (in which case `self` is not valid) */
    uint8_t waits;
    uint8_t own_address_is_vip; /* 1: waiting, and this host already has a VIP's address */
    uint8_t verbose;
    uint8_t deployment;       /* enum ipc_deployment */
    uint8_t is_booting;       /* 1: no earlier run has held a VIP since the host booted */
    uint8_t drained;          /* 1: an earlier run saved this node as drained */
    uint32_t drained_vips;    /* one bit per drained VIP */
    int64_t drained_since_ms; /* ms since 1970; 0 if not drained */
    uint64_t retry_ns;        /* when the wait for a duplicate node ends (CLOCK_BOOTTIME), or 0 */
    uint64_t booted_ns;       /* the first start after a reboot (CLOCK_BOOTTIME), or 0 */
    uint64_t abstain_ns;      /* how long a vote of an earlier run may remain valid */
    uint32_t epoch;           /* the highest epoch saved by an earlier run [SPEC E1] */
    struct ipc_forgotten forgotten; /* removed nodes, saved by earlier runs */
    struct conf conf;
    char interfaces[VIPS_MAX][16]; /* each VIP's interface; empty if not found yet */
};

/* Returns a digest of the version and of the ipc and conf headers. Another build may lay these
 * structs out differently, so a program refuses to run for a parent with another digest. */
uint32_t ipc_build_id(void);

/* Writes `setup` to a new sealed memfd. Returns the descriptor (close-on-exec) or -errno. */
[[nodiscard]] int ipc_setup_write(const struct ipc_setup *setup);
/* Reads a setup from a memfd. Returns 0 or -errno; -EBADMSG means that it is from another build. */
[[nodiscard]] int ipc_setup_read(int fd, struct ipc_setup *ret);

/* Returns true if the setup is from this build, is consistent, and has terminated names. */
bool ipc_setup_is_valid(const struct ipc_setup *setup);

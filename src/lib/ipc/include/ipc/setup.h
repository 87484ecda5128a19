// SPDX-License-Identifier: MIT
/*
 * setup: the configuration as the parent hands it to its children, without any key. The engine
 * gets its first one in a sealed memfd.
 */
#ifndef IPC_SETUP_H
#define IPC_SETUP_H

#include "conf/conf.h"
#include "ipc/state.h"

#define IPC_SETUP_MAGIC 0x76695047U

/* How the daemon is deployed, which decides what remedies can say. */
enum ipc_deployment {
    IPC_FROM_ENVIRONMENT = 1U << 0,
    IPC_IN_CONTAINER = 1U << 1,
};

struct ipc_setup {
    uint16_t type; /* IPC_PARENT_SETUP */
    uint32_t magic;
    uint32_t generation; /* counts the reloads that have been applied */
    uint32_t build;      /* ipc_build() of the parent */
    uint8_t self;        /* index of conf.nodes */
    uint8_t waits;       /* 1: the engine only says what it waits for: an address of a node, so that
                            `self` means nothing yet, or `retry_ns` */
    uint8_t has_vip;     /* 1: it `waits` on a host whose own address is a VIP */
    uint8_t verbose;
    uint8_t deployment;       /* enum ipc_deployment */
    uint8_t drained;          /* 1: this node is drained, as an earlier run was told */
    uint32_t drained_vips;    /* bit per VIP that it is drained for */
    int64_t drained_since_ms; /* in ms since 1970; 0: it is not */
    uint64_t retry_ns;        /* `waits` for the name, which another host has, and until then in
                                 CLOCK_BOOTTIME; 0: it does not */
    uint64_t abstain_ns;      /* an earlier run may have promised its vote for that long */
    uint32_t epoch;           /* the highest that an earlier run knew of [SPEC E1] */
    struct ipc_forgotten forgotten; /* by earlier runs */
    struct conf conf;
    char interfaces[CONF_VIPS_MAX]
                   [16]; /* of each VIP, as the parent found it; empty: not found yet */
};

/* The number of this build: equal in programs of one version that were compiled with the same
 * headers of ipc and conf. Another build may lay out these structs differently, so a program that
 * another build starts refuses to run. */
uint32_t ipc_build(void);

/* Writes `setup` into a new sealed memfd. The descriptor (close-on-exec), or
 * -errno. */
int ipc_setup_write(const struct ipc_setup *setup);
/* Reads it back from `fd`. 0, or -errno (-EBADMSG: not of this build). */
int ipc_setup_read(int fd, struct ipc_setup *ret);

/* Is it of this build, with a sound configuration and ended names? */
bool ipc_setup_is_sound(const struct ipc_setup *setup);

#endif

// SPDX-License-Identifier: MIT
/* probes: keeps testing on which of their TCP ports hosts accept connections. */
#pragma once

#include "base/handshake.h"

#include "ipc/pool.h"

#include <uv.h>

/* It has no padding, because targets are compared byte by byte. */
struct probe_target {
    uint64_t id; /* a new one discards the earlier results */
    struct conf_address address;
    uint16_t is_remote;  /* 1: a pool address on another node; 0: a container on a local bridge */
    uint8_t is_new;      /* 1: it has just started, so its ports are expected to open soon */
    uint8_t is_stopping; /* 1: it has had its stop signal, so they are expected to close soon */
    uint16_t port_count;
    uint16_t ports[IPC_PORTS_MAX];
};

struct probe_result {
    enum probe_outcome outcome; /* accepted by any port, or refused by all */
    uint16_t port;              /* the first that was silent, or else the first */
    uint32_t refused; /* one bit per port of the target that has replied with a TCP reset */
};

struct probes {
    uv_loop_t *loop;
    void (*changed)(void *arg); /* called from the loop when a result has changed */
    void *arg;
    struct probe *first;
    unsigned local_count; /* number of probes of containers */
    unsigned connecting;  /* number of open sockets */
};

/* Returns the latest result for the target, which is probed from now on. */
struct probe_result probes_request(struct probes *probes, const struct probe_target *target);

/* Ends the probes that have not been asked for since the last call. */
void probes_end_unused(struct probes *probes);

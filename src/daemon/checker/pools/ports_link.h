// SPDX-License-Identifier: MIT
/*
 * ports_link: the checker's end of ipc/ports.h. It keeps the wanted mapping of each pool address,
 * sends changes to the conns process, retries after a refusal, and remembers the results.
 */
#pragma once

#include "ipc/channel_uv.h"
#include "ipc/ports.h"

enum ports_state {
    PORTS_PENDING, /* no result yet, and no earlier mapping of the same ports is in effect */
    PORTS_MAPPED,  /* stays so while only the replicas change; a plain address needs no nftables */
    PORTS_REFUSED,
};

struct ports_entry {
    struct ipc_mapping wanted; /* its type is 0 if the entry is unused */
    bool is_sent;
    enum ports_state state;
    struct ipc_mapping_result result; /* the last one, without its serial number */
};

struct ports_link {
    /* Called from the loop, never from ports_link_set(), when an entry has changed. */
    void (*changed)(void *arg);
    void *arg;

    struct channel channel;
    uv_timer_t retry;
    uint64_t retry_ms;
    uint64_t serial;
    struct ipc_mapping_result inbox;
    struct ports_entry entries[VIPS_MAX];
};

/* Set `changed` and `arg` first, and zero the rest. `fd` is IPC_CHECKER_FD_CONNS, or -1. Returns 0
 * or -errno. The link must stay allocated until the loop has run after ports_link_close(). */
[[nodiscard]] int ports_link_open(struct ports_link *link, uv_loop_t *loop, int fd);
void ports_link_close(struct ports_link *link);

/*
 * States the wanted mapping of the VIP with index `vip`. Zero `mapping` before filling it in; the
 * link sets `type` and `serial`. Repeating a mapping costs nothing.
 *
 * Call this for every pool VIP once Docker's containers are known, also for unused ones: the
 * mappings of an earlier checker stay in effect until then.
 */
void ports_link_set(struct ports_link *link, unsigned vip, const struct ipc_mapping *mapping);

/* Forgets the VIPs that `conf` no longer has in a pool. Call it after each reload. */
void ports_link_reconfigure(struct ports_link *link, const struct conf *conf);

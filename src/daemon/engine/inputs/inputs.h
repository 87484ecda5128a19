// SPDX-License-Identifier: MIT
/* inputs: turns what arrives into events for the core. */
#pragma once

#include "core/core.h"
#include "ipc/parent.h"
#include "links/checker_link.h"
#include "network/udp.h"

struct engine;

enum reload_phase {
    RELOAD_IDLE,
    RELOAD_RELEASING, /* removed VIPs are being released */
    RELOAD_SWITCHING, /* waiting for the keeper to switch too */
};

struct reload {
    enum reload_phase phase;
    uint64_t requests; /* reload requests received */
    uint64_t number;   /* requests answered so far; a reload by SIGHUP does not count */
    bool has_result;   /* a reload has finished, so `failed` and `text` are valid */
    bool failed;
    char text[IPC_SENTENCE_MAX];
    uint64_t retired;  /* bit per removed VIP */
    struct mono until; /* deadline for the release */
    struct ipc_reload next;
};

/* The keeper's last report of a problem with a VIP's virtual MAC address. */
struct mac_status {
    enum ipc_mac_fault fault;
    int32_t error;
};

struct inputs {
    struct message_in message;
    struct reload reload;
    struct check_status checks[CHECKS_MAX];
    struct service_status services[VIPS_MAX];
    struct swarm_report swarm;               /* the report last passed to the core */
    uint8_t swarm_check;                     /* the check that produced `swarm` */
    struct ipc_message interfaces[VIPS_MAX]; /* the last IPC_LINK of each VIP */
    struct mono link_changed[VIPS_MAX];      /* when it last went up or down */
    struct mono no_network_since[VIPS_MAX];  /* since when it is held without its network, or 0 */
    /* per route: 0, or -errno if it is missing */
    int32_t routes[CONF_ROUTES_MAX];
    struct mac_status mac_status[VIPS_MAX];
    uint32_t foreign_vips;     /* bit per VIP that another program has configured on this host */
    uint8_t macs[VIPS_MAX][6]; /* interface MACs, buffered until the core runs */
    uint32_t bypassed_links[VIPS_MAX];
    uint8_t other_macs[OTHER_MACS][6];
    uint8_t other_mac_count;
    uint64_t peers_seen; /* fingerprint of the live peers, to detect changes */
    uint64_t deaths_seen;
    bool orphaned;             /* the keeper is lost; see orphan.c */
    bool orphan_never_expires; /* an address will never expire */
    struct mono orphan_until;  /* when orphan_step() is due, or MONO_NEVER */
    int expiry_fd;             /* IPC_FD_EXPIRY, or -1 */
    uv_poll_t expiry;
};

/* --- driver.c --- */

/* Starts the core, and with it the heartbeats. */
void driver_start(struct engine *engine);
/* Returns the time of the next timeout, or MONO_NEVER. */
struct mono driver_deadline(const struct engine *engine);

void driver_on_timer(void *arg);
void driver_on_datagram(void *arg, const uint8_t *bytes, size_t length);
void driver_on_unreachable(void *arg, uint8_t peer, enum udp_refusal why);

/* --- from_keeper.c --- */

/* Passes to a new core what the keeper reported before the core started. */
void from_keeper_start(struct engine *engine);
void from_keeper_every_second(struct engine *engine);
void from_keeper_message(void *arg, const struct ipc_message *message);

/* --- from_checker.c --- */

void from_checker_message(void *arg, const union ipc_checker_report *report);
void from_checker_gone(void *arg, const char *why);
/* Fails the checks while the checker is stalled [SPEC R55]. Call every second. */
void from_checker_every_second(struct engine *engine);

/* --- reload.c --- */

/* Starts a reload. Returns its number, which the status shows as reload.number when done. */
uint64_t reload_request(struct engine *engine);
/* Handles a new configuration from the parent. Must not be called from within step_feed(). */
void reload_on_configuration(void *arg, const struct ipc_reload *from);
void reload_on_failure(void *arg, const struct ipc_failure *failure);
void reload_on_switched(struct engine *engine);
/* Applies the new configuration once the removed VIPs are released. Call outside step_feed(). */
void reload_advance(struct engine *engine);

/* --- cloud_hook.c --- */

/* Calls the hook when a cloud assignment is due. Call every second, outside step_feed(). */
void cloud_hook_step(struct engine *engine);

/* Processes the result of a hook call. */
void cloud_hook_on_result(struct engine *engine, const struct ipc_hook_result *result);

/* --- orphan.c --- */

/* Starts the shutdown after the keeper is lost. The node keeps reporting itself as the holder until
 * the kernel has removed its addresses [SPEC R46]. Must not be called from within step_feed(). */
void orphan_begin(struct engine *engine);
/* Starts watching IPC_FD_EXPIRY, unless `fd` is -1. Returns 0 or -errno. */
[[nodiscard]] int orphan_open(struct engine *engine, int fd);
void orphan_close(struct engine *engine);
/* Checks that the keeper is alive. Call every second. */
void orphan_watch(struct engine *engine);
void orphan_step(struct engine *engine, struct mono now);

// SPDX-License-Identifier: MIT
/*
 * state: the engine's own memory. Everything is allocated once, at start; engine.c owns its life.
 */
#ifndef ENGINE_INTERNAL_H
#define ENGINE_INTERNAL_H

#include "core/discovery.h"
#include "engine/assignment.h"
#include "engine/checker_link.h"
#include "engine/clock.h"
#include "engine/connections_link.h"
#include "engine/control.h"
#include "engine/events.h"
#include "engine/evidence.h"
#include "engine/facts.h"
#include "engine/keeper_link.h"
#include "engine/news.h"
#include "engine/notifier.h"
#include "engine/parent_link.h"
#include "engine/state_link.h"
#include "engine/text.h"
#include "engine/udp.h"
#include "ipc/setup.h"

enum reload_phase {
    RELOAD_IDLE,
    RELOAD_RELEASING, /* VIPs that go are given up */
    RELOAD_SWITCHING, /* done here, and not by the keeper yet */
};

/* See reload.c. */
struct reload {
    enum reload_phase phase;
    uint64_t asked;  /* how often */
    uint64_t number; /* the last result covers this many of them; SIGHUP may cause others */
    bool any;        /* one has ended; the last one: */
    bool failed;
    char text[IPC_SENTENCE_MAX];
    uint64_t retired;  /* bit per VIP that goes */
    struct mono until; /* patience with the kernel ends */
    struct ipc_reload next;
};

/* See members.c. */
struct members {
    struct discovery discovery;
    struct discovery_actions actions;
    struct ipc_seeds seeds;
    uint32_t manager_count;
    struct conf_address managers[IPC_MANAGERS_MAX];
    struct ipc_forgotten forgotten; /* as last read or stored */
    bool was_mute;
    struct mono rests_until; /* beacons are ignored until then */
    uint64_t dropped;        /* beacons */
};

/* See keyprobe.c. */
struct keyprobe {
    uint64_t round;
    uint64_t replied;   /* bit per node: it accepts the key of this round */
    uint64_t use_first; /* bit per node: its reply was made with this node's first key */
};

struct engine {
    uv_loop_t loop;
    uv_prepare_t prepare;     /* sets the timer before the loop waits */
    uv_timer_t bind;          /* until the first own address is open */
    struct mono second_due;   /* checks each second: addresses that come late, hints for people */
    struct clock_timer timer; /* for those, and for driver_deadline() */
    struct udp udp;
    struct parent_link parent;
    int alive_fd; /* IPC_FD_OWN_ALIVE, or -1 */
    struct keeper_link keeper;
    struct connections_link connections;
    struct checker_link checker;
    struct checker_note checks[CONF_CHECKS_MAX];
    struct service_note services[CONF_VIPS_MAX];
    struct vrrp_state vrrp_states[CONF_VIPS_MAX];
    struct assignment assignments[CONF_VIPS_MAX];
    uint64_t peers_seen; /* see reconcile.c */
    uint64_t deaths_seen;
    struct swarm_report swarm; /* of the last EVENT_SWARM */
    uint8_t swarm_check;       /* the check that it came from */
    struct control control;
    struct conf conf;
    struct ipc_message links[CONF_VIPS_MAX]; /* IPC_LINK of each VIP, as it was told last */
    int32_t routes[CONF_ROUTES_MAX];         /* -errno: why one is missing, as IPC_ROUTE says */
    struct mac_note mac_notes[CONF_VIPS_MAX];
    struct core_config core_config;
    struct core *core;
    struct wire wire;
    struct events events;
    struct state_link state;
    struct evidence evidence;
    struct redundancy redundancy;
    struct absences absences;
    struct cause causes[CONF_VIPS_MAX]; /* of the reason that the core gives for each VIP */
    uint8_t deployment;                 /* enum ipc_deployment */
    struct {
        bool node;     /* for every VIP */
        uint32_t vips; /* bit per VIP, beside `node` */
        int64_t since; /* of the newest order to drain, in ms since 1970; 0: not known */
        int64_t by;    /* the user that gave it, -1: an earlier run was told */
    } drain;
    struct reload reload;
    struct members members;
    struct mono yield_next; /* the parent is told again from then on, see naming.c */
    unsigned told_activity; /* 1 + the enum conf_activity that the parent has; 0: none */
    struct keyprobe keyprobe;
    struct mono started;
    struct mono now;          /* of the last event: the core's time never runs backwards */
    bool has_vip;             /* `nameless`, because this host's own address is a VIP */
    bool nameless;            /* this host has no address of a node, or another one has its name:
                                 the engine only reports that */
    struct mono retry;        /* until then, for the name; 0: for the address */
    bool running;             /* an own address is open: the core lives */
    bool ending;              /* nothing reaches the core any more */
    bool orphaned;            /* the keeper has ended, nobody can remove an address; see orphan.c */
    struct mono orphan_until; /* the kernel's lifetimes are over; MONO_NEVER: said already */
    bool orphan_endless;      /* an address has no lifetime */
    int exit_code;            /* once it ends */
    uint64_t mac_hinted;      /* bit per node: the hint about its MACs was given */
    bool cluster_hinted;
    struct message_in message;
    struct actions actions;
    struct datagram datagrams[EGRESS_DATAGRAMS_MAX];
    uint32_t taken;            /* bit per VIP that another program of this host has */
    uint8_t macs[VIPS_MAX][6]; /* of their interfaces, likewise; until the core runs */
    uint8_t other_macs[OTHER_MACS][6];
    uint8_t other_mac_count;
    bool mute; /* the last heartbeat could not be sent to any node */
};

/* --- driver.c --- */

/* Starts the core; it says hello from now on. */
void driver_start(struct engine *engine);
/* When driver_on_timer() has to be called. */
struct mono driver_deadline(const struct engine *engine);

void driver_on_timer(void *arg);
void driver_on_datagram(void *arg, const uint8_t *bytes, size_t length);
void driver_on_unreachable(void *arg, uint8_t peer, enum udp_refusal why);
void driver_on_result(void *arg, const struct ipc_result *result);
void driver_on_swarm(void *arg, const struct ipc_swarm *swarm);
void driver_on_service(void *arg, const struct ipc_service *service);
/* No check asks the Docker engine any more: this node's statement counts no longer. */
void driver_lose_swarm(struct engine *engine);
void driver_on_keeper(void *arg, const struct ipc_message *message);

/* --- engine_reload.c --- */

/* See control_source.reload. */
uint64_t reload_request(void *arg);
bool reload_is_pending(const struct engine *engine);
/* A message of the parent. Not from within a step. */
void reload_on_configuration(void *arg, const struct ipc_reload *from);
void reload_on_failure(void *arg, const struct ipc_failure *failure);
void reload_on_switched(struct engine *engine);
/* Switches over once every VIP that goes is released. Not from within a step. */
void reload_step(struct engine *engine);

/* --- peering.c --- */

/* After core_init(), before the core's first event. */
void peering_start(struct engine *engine);

/* After a reload. */
void peering_reconfigure(struct engine *engine);

/* Takes the datagram if it is a beacon. False: it is none. */
bool peering_receive(struct engine *engine, const uint8_t *bytes, size_t length);

/* Takes a datagram that the keeper saw before the firewall. */
void peering_on_overheard(void *arg, const uint8_t *bytes, size_t length);

/* Does what is due, before the loop waits. Returns when it has to be called again. */
struct mono peering_step(struct engine *engine);
void peering_second(struct engine *engine);

/* Stores the tombstones if they have changed. For each second, and for the end. */
void peering_store_tombstones(struct engine *engine);

/* The interface of a VIP has come up: this host may have other addresses, and other neighbours. */
void peering_on_link(struct engine *engine);

void peering_on_seeds(void *arg, const struct ipc_seeds *seeds);
void peering_on_swarm(struct engine *engine, const struct ipc_swarm *swarm);

/* `vipgossip forget`. NULL, or why not. */
const char *peering_forget(void *arg, const char *name);

/* Runs in each turn of the loop, after discovery. */
void peering_step_name(struct engine *engine);

/* --- orphan.c --- */

/* The keeper has ended: shuts down, but defends what it holds until the kernel has removed it [SPEC
 * R46]. Not from within a step. */
void orphan_begin(struct engine *engine);
/* Each second: does the keeper still run? */
void orphan_watch(struct engine *engine);
/* When orphan_step() has something to do; MONO_NEVER: never. */
struct mono orphan_deadline(const struct engine *engine);
void orphan_step(struct engine *engine, struct mono now);

/* --- sideband.c --- */

/* Opens the link on `fd`. Returns 0 or -errno. */
int parcels_open(struct engine *engine, int fd);

/* Passes a datagram on if it is a parcel. False: it is something else. */
bool parcels_receive(struct engine *engine, const uint8_t *bytes, size_t length);

/* Orders the removals that have waited long enough. Runs each time before the loop waits. */
void parcels_step(struct engine *engine);

/* Answers the request "keys". With "first" or "second" it probes the peers with that key. */
void keyprobe_request(void *arg, const char *which, struct pack *pack);

/* Notes a reply in `engine->message`, which wire_ingress() has made of this datagram. */
void keyprobe_receive(struct engine *engine, const uint8_t *bytes, size_t length);

/* Replaces the last wills [SPEC R44] that the keeper has for the peers in the set `nodes`. */
void will_deposit(struct engine *engine, uint64_t nodes);
/* See keeper_link_handlers.will; `arg` is the engine. */
void will_compose(void *arg, uint8_t node, struct ipc_will *ret);

/* --- drain.c --- */

/* Tells the core the orders of an earlier run, once it runs. */
void drain_begin(struct engine *engine, const struct ipc_setup *setup);
void drain_start(struct engine *engine);
/* See control_source.drain. Not from within a step. */
const char *drain_set(void *arg, const struct drain_order *order, int64_t uid);

/* --- reconcile.c --- */

/* Runs each second, and never within a step of the core. */
void reconcile_step(struct engine *engine);

/* Takes the result of a call of the hook; `arg` is the engine. */
void reconcile_on_hook(void *arg, const struct ipc_hook_result *result);

/* --- step.c --- */

/* Not from within a step. */
void step_feed(struct engine *engine, struct event *event);

/* No event reaches the core any more, and the process ends with this code. The first code stays. */
void step_end(struct engine *engine, int exit_code);

/* Tells the parent that the engine runs. The parent must not kill a stalled sole holder. */
void step_show_alive(const struct engine *engine);

/* --- notifier.c --- */

/* Reports every state that has changed. Call it after each step of the core, and at the deadline.
 */
void notifier_step(struct engine *engine);

struct mono notifier_deadline(const struct engine *engine);

/* Reports STOP, at a clean shutdown. */
void notifier_stop(struct engine *engine);

/* --- report.c --- */

void report_change(struct engine *engine, const struct change *change);

/* Calls the hook for nodes that are lost or back. Runs each second. */
void report_absences(struct engine *engine);

void report_forgotten(struct engine *engine, const char *node, const char *why);

/* The daemon has started (REASON_STARTED) or shuts down (REASON_LEFT). */
void report_daemon(struct engine *engine, enum reason reason, const char *text);

/* `user` has drained or undrained this node, or for that VIP, which may be NULL. */
void report_drain(struct engine *engine, bool drained, const char *vip, const char *user);

#endif

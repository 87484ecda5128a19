// SPDX-License-Identifier: MIT
/*
 * internal: the engine's state, which engine.c allocates once, and the modules that work on it. In
 * every callback `arg` is the engine.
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
    RELOAD_RELEASING, /* removed VIPs are being released */
    RELOAD_SWITCHING, /* waiting for the keeper to switch too */
};

struct reload {
    enum reload_phase phase;
    uint64_t asked;  /* number of requests */
    uint64_t number; /* requests covered by the last result; SIGHUP also causes reloads */
    bool any;        /* a reload has finished; `failed` and `text` describe the last */
    bool failed;
    char text[IPC_SENTENCE_MAX];
    uint64_t retired;  /* bit per removed VIP */
    struct mono until; /* deadline for the release */
    struct ipc_reload next;
};

/* The state of peering.c. */
struct members {
    struct discovery discovery;
    struct discovery_actions actions;
    struct ipc_seeds seeds;
    uint32_t manager_count;
    struct conf_address managers[IPC_MANAGERS_MAX];
    struct ipc_forgotten forgotten; /* as last read or stored */
    bool was_mute;
    struct mono rests_until; /* beacons are ignored until then */
    uint64_t dropped;        /* invalid beacons */
};

/* The current round of key probes [SPEC K10]. */
struct keyprobe {
    uint64_t round;
    uint64_t replied;   /* bit per node: it accepts the key of this round */
    uint64_t use_first; /* bit per node: its reply was made with this node's first key */
};

struct engine {
    uv_loop_t loop;
    uv_prepare_t prepare;     /* sets the timer before the loop waits */
    uv_timer_t bind;          /* retries until the first node address is bound */
    struct mono second_due;   /* next run of on_second() */
    struct clock_timer timer; /* for `second_due` and all other deadlines */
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
    struct ipc_message links[CONF_VIPS_MAX]; /* the last IPC_LINK of each VIP */
    /* from IPC_ROUTE: 0, or -errno if the route is missing */
    int32_t routes[CONF_ROUTES_MAX];
    struct mac_note mac_notes[CONF_VIPS_MAX];
    struct core_config core_config;
    struct core *core;
    struct wire wire;
    struct events events;
    struct state_link state;
    struct evidence evidence;
    struct redundancy redundancy;
    struct absences absences;
    struct cause causes[CONF_VIPS_MAX]; /* explains each VIP's current reason */
    uint8_t deployment;                 /* enum ipc_deployment */
    struct {
        bool node;     /* for every VIP */
        uint32_t vips; /* bit per VIP, independent of `node` */
        int64_t since; /* last drain request, in ms since 1970; 0: unknown */
        int64_t by;    /* uid of that request; -1: from an earlier run */
    } drain;
    struct reload reload;
    struct members members;
    struct mono yield_next; /* earliest time to repeat parent_link_yield() */
    unsigned told_activity; /* 1 + the enum conf_activity that the parent has; 0: none */
    struct keyprobe keyprobe;
    struct mono started;
    struct mono now; /* of the last event: the core's time never runs backwards */
    bool has_vip;    /* `nameless`, because this host's own address is a VIP */
    /* no node address, or another host uses the name: only status works */
    bool nameless;
    struct mono retry;        /* next attempt to use the name; 0: waiting for an address */
    bool running;             /* a node address is bound and the core runs */
    bool ending;              /* nothing reaches the core any more */
    bool orphaned;            /* the keeper is lost; see orphan.c */
    struct mono orphan_until; /* when the address lifetimes end; MONO_NEVER: handled */
    bool orphan_endless;      /* an address has no lifetime */
    int exit_code;            /* valid once `ending` */
    uint64_t mac_hinted;      /* bit per node: already warned about bad MACs */
    bool cluster_hinted;
    struct message_in message;
    struct actions actions;
    struct datagram datagrams[EGRESS_DATAGRAMS_MAX];
    uint32_t taken;            /* bit per VIP that another program of this host has */
    uint8_t macs[VIPS_MAX][6]; /* interface MACs, buffered until the core runs */
    uint8_t other_macs[OTHER_MACS][6];
    uint8_t other_mac_count;
    bool mute; /* the last heartbeat could not be sent to any node */
};

/* --- driver.c --- */

/* Starts the core, and with it the heartbeats. */
void driver_start(struct engine *engine);
/* Returns when driver_on_timer() is due. */
struct mono driver_deadline(const struct engine *engine);

void driver_on_timer(void *arg);
void driver_on_datagram(void *arg, const uint8_t *bytes, size_t length);
void driver_on_unreachable(void *arg, uint8_t peer, enum udp_refusal why);
void driver_on_result(void *arg, const struct ipc_result *result);
void driver_on_swarm(void *arg, const struct ipc_swarm *swarm);
void driver_on_service(void *arg, const struct ipc_service *service);
/* Withdraws this node's swarm report, because no check queries Docker any more. */
void driver_lose_swarm(struct engine *engine);
void driver_on_keeper(void *arg, const struct ipc_message *message);

/* --- engine_reload.c --- */

/* Implements control_source.reload. */
uint64_t reload_request(void *arg);
bool reload_is_pending(const struct engine *engine);
/* Handlers for the parent's messages. Must not be called during a step. */
void reload_on_configuration(void *arg, const struct ipc_reload *from);
void reload_on_failure(void *arg, const struct ipc_failure *failure);
void reload_on_switched(struct engine *engine);
/* Applies the new configuration once the removed VIPs are released. Must not be called during a
 * step. */
void reload_step(struct engine *engine);

/* --- peering.c --- */

/* Call after core_init(), before the core's first event. */
void peering_start(struct engine *engine);

/* Call after a reload. */
void peering_reconfigure(struct engine *engine);

/* Handles the datagram and returns true if it is a beacon. */
bool peering_receive(struct engine *engine, const uint8_t *bytes, size_t length);

/* Takes a datagram that the keeper saw before the firewall. */
void peering_on_overheard(void *arg, const uint8_t *bytes, size_t length);

/* Does the work that is due, and returns the next deadline. */
struct mono peering_step(struct engine *engine);
void peering_second(struct engine *engine);

/* Saves the tombstones if they have changed. Call every second, and at shutdown. */
void peering_store_tombstones(struct engine *engine);

/* Looks for new addresses and neighbours after the interface of a VIP has come up. */
void peering_on_link(struct engine *engine);

void peering_on_seeds(void *arg, const struct ipc_seeds *seeds);
void peering_on_swarm(struct engine *engine, const struct ipc_swarm *swarm);

/* Implements control_source.forget. */
const char *peering_forget(void *arg, const char *name);

/* Tells the parent and the state process the standing of this node's name [SPEC J20, J21]. Call
 * after peering_step(). */
void peering_step_name(struct engine *engine);

/* --- orphan.c --- */

/* Starts the shutdown after the keeper is lost. The node keeps claiming its VIPs until the kernel
 * has removed them [SPEC R46]. Must not be called during a step. */
void orphan_begin(struct engine *engine);
/* Checks that the keeper is alive. Call every second. */
void orphan_watch(struct engine *engine);
/* Returns when orphan_step() is due, or MONO_NEVER. */
struct mono orphan_deadline(const struct engine *engine);
void orphan_step(struct engine *engine, struct mono now);

/* --- sideband.c --- */

/* Opens the link on `fd`. Returns 0 or -errno. */
int parcels_open(struct engine *engine, int fd);

/* Forwards a parcel to the conns process. Returns false if the datagram is not a parcel. */
bool parcels_receive(struct engine *engine, const uint8_t *bytes, size_t length);

/* Sends the deferred address removals that are due. Call before each wait. */
void parcels_step(struct engine *engine);

/* Answers the request "keys". With "first" or "second" it probes the peers with that key. */
void keyprobe_request(void *arg, const char *which, struct pack *pack);

/* Records a reply to a key probe. `engine->message` must have been decoded from this datagram. */
void keyprobe_receive(struct engine *engine, const uint8_t *bytes, size_t length);

/* Replaces the last wills [SPEC R44] that the keeper has for the peers in the set `nodes`. */
void will_deposit(struct engine *engine, uint64_t nodes);
/* Implements keeper_link_handlers.will. */
void will_compose(void *arg, uint8_t node, struct ipc_will *ret);

/* --- drain.c --- */

/* Loads the saved drain state. drain_start() passes it to the core. */
void drain_begin(struct engine *engine, const struct ipc_setup *setup);
void drain_start(struct engine *engine);
/* Implements control_source.drain. Must not be called during a step. */
const char *drain_set(void *arg, const struct drain_order *order, int64_t uid);

/* --- reconcile.c --- */

/* Call every second, but not during a step. */
void reconcile_step(struct engine *engine);

/* Takes the result of a call of the hook; `arg` is the engine. */
void reconcile_on_hook(void *arg, const struct ipc_hook_result *result);

/* --- step.c --- */

/* Passes an event to the core, and carries out the actions in the order of core/action.h. Not
 * reentrant. */
void step_feed(struct engine *engine, struct event *event);

/* Stops feeding the core, and sets the exit code. Only the first call counts. */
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

/* Reports the daemon's start (REASON_STARTED) or shutdown (REASON_LEFT). */
void report_daemon(struct engine *engine, enum reason reason, const char *text);

/* Reports a drain or undrain by `user`. `vip` is NULL for the whole node. */
void report_drain(struct engine *engine, bool drained, const char *vip, const char *user);

#endif

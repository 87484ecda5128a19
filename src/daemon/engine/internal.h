// SPDX-License-Identifier: MIT
/*
 * internal: the engine's state, and the interfaces of the modules that share it. In every callback,
 * `arg` is the engine.
 */
#pragma once

#include "base/clock.h"
#include "base/text.h"
#include "core/discovery.h"
#include "core/view.h"
#include "diagnosis/failures.h"
#include "diagnosis/host_faults.h"
#include "diagnosis/moves.h"
#include "diagnosis/symptoms.h"
#include "diagnosis/verdict_text.h"
#include "history/events.h"
#include "hooks/assignment.h"
#include "hooks/hook_event.h"
#include "hooks/notify_scripts.h"
#include "ipc/setup.h"
#include "ipc/status.h"
#include "links/checker_link.h"
#include "links/connections_link.h"
#include "links/control.h"
#include "links/keeper_link.h"
#include "links/parent_link.h"
#include "links/state_link.h"
#include "network/udp.h"
#include "pools/pools.h"
#include "report/webhook_link.h"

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

/* State of peering.c. */
struct members {
    struct discovery discovery;
    struct discovery_actions actions;
    struct ipc_seeds seeds;
    uint32_t manager_count;
    struct conf_address managers[IPC_MANAGERS_MAX];
    struct ipc_forgotten forgotten; /* forgotten nodes, as last loaded or saved */
    bool could_not_send;
    struct mono paused_until; /* beacons are ignored until this time */
    uint64_t dropped;         /* invalid beacons */
};

/* The current round of key probes [SPEC K10]. */
struct keyprobe {
    uint64_t round;
    uint64_t replied;   /* bit per node that accepts the probed key */
    uint64_t use_first; /* bit per node that replied with this node's first key */
};

/* State of hook_calls.c. */
struct hook_history {
    uint32_t failed_checks[CHECKS_MAX]; /* ids of the checks that were reported as failed */
    struct ipc_hook_result test;        /* of the last test message; `end` is 0 meanwhile */
};

/* The keeper's last report of a problem with a VIP's virtual MAC address. */
struct mac_status {
    uint16_t fault; /* enum ipc_mac_fault */
    int32_t error;
};

#define VERDICT_NO_CHECK UINT8_MAX

struct engine {
    uv_loop_t loop;
    uv_prepare_t prepare;     /* arms `timer` before the loop waits */
    uv_timer_t bind;          /* retries until the first node address is bound */
    struct mono second_due;   /* next run of on_second() */
    struct clock_timer timer; /* for `second_due` and all other deadlines */
    struct mono now;          /* time of the last event; never decreases */
    bool running;             /* a node address is bound and the core runs */
    bool ending;              /* shutting down: the core gets no more events */
    bool orphaned;            /* the keeper is lost; see orphan.c */
    bool cannot_send;         /* the last heartbeat could not be sent to any node */
    bool has_changed;         /* something has changed since the last review */
    struct mono review_due;
    struct core *core;
    int alive_fd; /* IPC_FD_OWN_ALIVE, or -1 */
    struct webhook_link webhook;
    struct udp udp;
    struct parent_link parent;
    struct symptoms symptoms;
    struct keeper_link keeper;
    struct connections_link connections;
    struct reload reload;
    struct checker_link checker;
    struct check_status checks[CHECKS_MAX];
    struct service_status services[VIPS_MAX];
    struct vrrp_state vrrp_states[VIPS_MAX];
    struct assignment assignments[VIPS_MAX];
    uint64_t peers_seen; /* fingerprint of the live peers, to detect changes */
    uint64_t deaths_seen;
    struct swarm_report swarm; /* the report last passed to the core */
    uint8_t swarm_check;       /* the check that produced `swarm` */
    struct control control;
    struct wire wire;
    struct conf conf;
    struct ipc_message links[VIPS_MAX];     /* the last IPC_LINK of each VIP */
    struct mono link_changed[VIPS_MAX];     /* when it last went up or down */
    struct mono no_network_since[VIPS_MAX]; /* since when it is held without its network, or 0 */
    /* per route: 0, or -errno if it is missing */
    int32_t routes[CONF_ROUTES_MAX];
    struct mac_status mac_status[VIPS_MAX];
    struct host_faults host_faults;
    struct core_config core_config;
    struct events events;
    struct state_link state;
    struct redundancy redundancy;
    struct verdict_state verdicts[VIPS_MAX];
    char verdict_reasons[VIPS_MAX][VERDICT_TEXT];
    uint8_t verdict_checks[VIPS_MAX]; /* the check that each reason names, or VERDICT_NO_CHECK */
    struct absences absences;
    struct hook_history hook;
    int64_t saved_ms;                /* time of the last event in `events`, since 1970 */
    int64_t suspected_ms[NODES_MAX]; /* when each node became suspect, likewise */
    struct move moves[VIPS_MAX];
    struct recent_failures failures;
    struct cause causes[VIPS_MAX]; /* the cause of each VIP's current state */
    uint8_t deployment;            /* enum ipc_deployment */
    struct {
        bool node;     /* the whole node is drained */
        uint32_t vips; /* bit per drained VIP, independent of `node` */
        int64_t since; /* last drain request, in ms since 1970; 0: unknown */
        int64_t by;    /* uid that requested the drain; -1: unknown */
    } drain;
    struct pools pools;
    struct members members;
    struct mono yield_next; /* earliest time to repeat IPC_PARENT_YIELD */
    unsigned sent_activity; /* 1 + the enum conf_activity last sent to the parent; 0: none */
    struct keyprobe keyprobe;
    struct mono started;
    bool own_address_is_vip; /* `status_only` because the host's own address is a VIP */
    /* The node cannot run: it has no node address, or another host uses its name. */
    bool status_only;
    struct mono retry;         /* when to retry the node name; 0: waiting for an address */
    struct mono orphan_until;  /* when orphan_step() is due, or MONO_NEVER */
    bool orphan_never_expires; /* an address will never expire */
    int exit_code;             /* valid once `ending` is set */
    uint64_t warned_of_key;    /* bit per node: already warned about bad MACs */
    bool warned_of_cluster;
    struct message_in message;
    struct actions actions;
    struct datagram datagrams[EGRESS_DATAGRAMS_MAX];
    uint32_t foreign_vips;     /* bit per VIP that another program has configured on this host */
    uint8_t macs[VIPS_MAX][6]; /* interface MACs, buffered until the core runs */
    uint32_t bypassed_links[VIPS_MAX];
    uint8_t other_macs[OTHER_MACS][6];
    uint8_t other_mac_count;
};

static inline struct vip_view engine_vip(const struct engine *engine, uint8_t vip)
{
    struct vip_view view;

    core_view_vip(engine->core, vip, engine->now, &view);
    return view;
}

static inline struct check_view engine_check(const struct engine *engine, uint8_t check)
{
    struct check_view view;

    core_view_check(engine->core, check, engine->now, &view);
    return view;
}

/* Accepts NODE_NONE, for which the state is unknown and there is no record. */
static inline struct node_view engine_node(const struct engine *engine, uint8_t node)
{
    struct node_view view = {.state = MEMBER_UNKNOWN};

    if (node != NODE_NONE)
        core_view_node(engine->core, node, engine->now, &view);
    return view;
}

static inline uint64_t engine_peers(const struct engine *engine)
{
    return conf_nodes(&engine->conf) & ~(UINT64_C(1) << engine->core_config.self);
}

static inline bool engine_is_live(const struct engine *engine, uint8_t node)
{
    const enum member_state state = engine_node(engine, node).state;

    return state == MEMBER_ALIVE || state == MEMBER_SUSPECT;
}

/* --- driver.c --- */

/* Starts the core, and with it the heartbeats. */
void driver_start(struct engine *engine);
/* Returns the time of the next timeout, or MONO_NEVER. */
struct mono driver_deadline(const struct engine *engine);

void driver_on_timer(void *arg);
void driver_on_datagram(void *arg, const uint8_t *bytes, size_t length);
void driver_on_unreachable(void *arg, uint8_t peer, enum udp_refusal why);

/* --- from_checker.c --- */

void from_checker_result(void *arg, const struct ipc_result *result);
void from_checker_swarm(void *arg, const struct ipc_swarm *swarm);
void from_checker_service(void *arg, const struct ipc_service *service);
/* Withdraws this node's swarm report after the checker has been lost. */
void from_checker_lose_swarm(struct engine *engine);

/* --- from_keeper.c --- */

/* Tells a new core what the keeper has reported before its start. */
void from_keeper_start(struct engine *engine);
void from_keeper_every_second(struct engine *engine);
void from_keeper_message(void *arg, const struct ipc_message *message);

/* --- reload.c --- */

/* Implements control_source.reload. */
uint64_t reload_request(void *arg);
/* Handles a new configuration from the parent. Must not be called from within step_feed(). */
void reload_on_configuration(void *arg, const struct ipc_reload *from);
void reload_on_failure(void *arg, const struct ipc_failure *failure);
void reload_on_switched(struct engine *engine);
/* Applies the new configuration once the removed VIPs are released. Call outside step_feed(). */
void reload_advance(struct engine *engine);

/* --- peering.c --- */

/* Starts discovery. Call after core_init(), before the core's first event. */
void peering_start(struct engine *engine);

/* Passes a reloaded configuration to discovery, and saves the members. */
void peering_reconfigure(struct engine *engine);

/* Processes a discovery beacon. Returns false if the datagram is not a beacon. */
bool peering_receive(struct engine *engine, const uint8_t *bytes, size_t length);

/* Processes a beacon that the keeper captured ahead of the firewall. */
void peering_on_overheard(void *arg, const uint8_t *bytes, size_t length);

/* Runs discovery's timers, and returns the next deadline. */
struct mono peering_step(struct engine *engine);
void peering_every_second(struct engine *engine);
/* Lets discovery expire what it remembers, and send a round that is due. */
void peering_review(struct engine *engine);

/* Saves the list of forgotten nodes if it has changed. Call every second, and at shutdown. */
void peering_store_tombstones(struct engine *engine);

/* Looks for new addresses and neighbours after the interface of a VIP has come up. */
void peering_on_link(struct engine *engine);

void peering_on_seeds(void *arg, const struct ipc_seeds *seeds);
void peering_on_swarm(struct engine *engine, const struct ipc_swarm *swarm);

/* Implements control_source.forget. */
const char *peering_forget(void *arg, const char *name);

/* Reports to the parent and the state process whether this node may use its name [SPEC J20, J21].
 * Call after peering_step(). */
void peering_step_name(struct engine *engine);

/* --- demand.c --- */

/* Returns who wants a pool address. The result is valid until an inventory changes. */
struct demand demand_find(const struct engine *engine, uint8_t vip);
/* Notes the service that the inventories now show for the address. */
void demand_note_service(struct engine *engine, uint8_t vip, const struct pool_service *service);
/* Returns true if a container that was lost with its node is no longer missed. Call every second.
 */
bool demand_every_second(struct engine *engine);

/* --- pools.c --- */

void pools_on_tenants(void *arg, const struct ipc_tenants *tenants);
void pools_on_mistakes(void *arg, const struct ipc_mistakes *mistakes);
/* Notices when the checker no longer watches the containers. Call every second. */
void pools_every_second(struct engine *engine);
/* Forgets the tenants of the slots in `vips`, after a reload has changed them. */
void pools_reconfigure(struct engine *engine, uint64_t vips);
/* Acts on all changes since the last call, and returns the next deadline. Call before the loop
 * waits. */
struct mono pools_step(struct engine *engine);

/* --- egress_link.c --- */

/* Call before the loop waits, also during the shutdown. */
void egress_link_step(struct engine *engine);
/* Implements control_source.count. */
bool egress_link_request_counts(void *arg);
void egress_link_on_counts(void *arg, const struct ipc_egress_counts *counts);

/* --- tenant_event.c --- */

/* Reports that a pool address goes to another service or ports. An `id` of 0 means no service. */
void tenant_event_report(struct engine *engine, uint8_t vip, const struct ipc_tenant *from,
                         const struct ipc_tenant *to);

/* --- orphan.c --- */

/* Starts the shutdown after the keeper is lost. The node keeps reporting itself as the holder until
 * the kernel has removed its addresses [SPEC R46]. Must not be called from within step_feed(). */
void orphan_begin(struct engine *engine);
/* Checks that the keeper is alive. Call every second. */
void orphan_watch(struct engine *engine);
void orphan_step(struct engine *engine, struct mono now);

/* --- sideband.c --- */

/* Opens the link to the conns process on `fd`. Returns 0 or -errno. */
int parcels_open(struct engine *engine, int fd);

/* Sends a parcel, unless the peer's incarnation is unknown. Implements inventories.send. */
void parcels_send(void *arg, const struct ipc_preserve_parcel *parcel);

/* Passes a parcel to the inventories or to the conns process. Returns false if the datagram is not
 * a parcel. */
bool parcels_receive(struct engine *engine, const uint8_t *bytes, size_t length);

/* Requests the deferred address removals that are due. Call before the loop waits. */
void parcels_step(struct engine *engine);

/* Gives the keeper a new last will [SPEC R44] for each peer in the set `nodes`. */
void will_refresh(struct engine *engine, uint64_t nodes);
/* Implements keeper_link_handlers.will. */
void will_compose(void *arg, uint8_t node, struct ipc_will *ret);

/* --- keyprobe.c --- */

/* Serves the "keys" request. If `which` is "first" or "second", probes the peers with that key. */
void keyprobe_request(void *arg, const char *which, struct pack *pack);

/* Records a reply to a key probe. `engine->message` must have been decoded from this datagram. */
void keyprobe_receive(struct engine *engine, const uint8_t *bytes, size_t length);

/* --- drain.c --- */

/* Loads the saved drain state. drain_start() passes it to the core. */
void drain_begin(struct engine *engine, const struct ipc_setup *setup);
void drain_start(struct engine *engine);
/* Ends the drain of the VIPs that a reload has replaced. */
void drain_reconfigure(struct engine *engine, uint32_t replaced);
/* Implements control_source.drain. Must not be called from within step_feed(). */
const char *drain_set(void *arg, const struct drain_request *order, int64_t uid);

/* --- take_request.c --- */

/* Implements control_source.take. Must not be called from within step_feed(). */
void take_request_serve(void *arg, const struct take_request *request, struct pack *pack);

/* --- message_request.c --- */

/* Implements control_source.test. */
void message_request_serve(void *arg, bool sends, struct pack *pack);

/* --- cloud_hook.c --- */

/* Calls the hook when a cloud assignment is due. Call every second, outside step_feed(). */
void cloud_hook_step(struct engine *engine);

/* Processes the result of a hook call. */
void cloud_hook_on_result(void *arg, const struct ipc_hook_result *result);

/* --- step.c --- */

/* Passes one event to the core, and executes the resulting actions in the order that core/action.h
 * specifies. Not reentrant. */
void step_feed(struct engine *engine, struct event *event);

/* Stops passing events to the core, and sets the exit code. Only the first call has an effect. */
void step_end(struct engine *engine, int exit_code);

/* Resets the parent's watchdog. The timeout is longer if no other node could take over this node's
 * VIPs, so that it keeps them through a stall. */
void step_reset_watchdog(const struct engine *engine);

/* --- changes.c --- */

/* Finds the cause of a change, and passes both to the webhook, the hook and the history. */
void changes_publish(struct engine *engine, const struct change *change);

/* --- notify_scripts.c --- */

/* Reports changed VRRP states to the notify scripts. Call after each core step and at the
 * deadline. */
void notify_scripts_step(struct engine *engine);

/* Forgets the states if a reload has removed the last notify section. */
void notify_scripts_reconfigure(struct engine *engine);

struct mono notify_scripts_deadline(const struct engine *engine);

/* Reports STOP to the notify scripts at a clean shutdown. */
void notify_scripts_stop(struct engine *engine);

/* --- hook_calls.c --- */

/* Calls the hook if the change has an event. `detail` is appended to the cause. */
void hook_calls_change(struct engine *engine, const struct change *change,
                       const struct cause *cause, const char *detail);

/* Calls the hook for nodes that were lost or have returned. Call every second. */
void hook_calls_absences(struct engine *engine);

/* Calls the hook with the event `test`. Returns false if that is not possible. */
bool hook_calls_test(struct engine *engine);

/* --- verdicts.c --- */

/* Starts over for the slots in `vips`, at startup or after a reload has changed them. */
void verdicts_reset(struct engine *engine, uint32_t vips);
/* Updates one verdict. `service` is the one that wants a pool address, or "". */
void verdicts_judge(struct engine *engine, uint8_t vip, const char *service);

/* --- review.c --- */

/* Judges all VIPs now. Call every second, and before the verdicts are shown. */
void review_run(struct engine *engine);
/* Does so if it is due, and returns the next deadline. Call before the loop waits. */
struct mono review_step(struct engine *engine);

/* --- webhook_link.c; without a webhook, these do nothing --- */

void webhook_link_note(struct engine *engine, const struct change *change);
/* Returns the next deadline. Call before the loop waits. */
struct mono webhook_link_step(struct engine *engine);
void webhook_link_every_second(struct engine *engine);
/* Brings `link->delivery` up to date. */
void webhook_link_read(struct webhook_link *link);
/* Requests a test message. Returns false if that is not possible. */
bool webhook_link_test(struct engine *engine);
/* Sends the last situation. */
void webhook_link_close(struct engine *engine);

/* --- webhook_view.c; these need `engine->webhook.situation` --- */

/* Records what the next description could not see any more, such as a peer's return. */
void webhook_view_note(const struct engine *engine, const struct change *change);
/* Fills in all of `message` but `is_last`, `reunions` and `test`. */
void webhook_view_describe(const struct engine *engine, struct ipc_situation *message);

/* --- event_log.c --- */

void event_log_change(struct engine *engine, const struct change *change, const struct cause *cause,
                      const char *detail);

/* Saves and publishes any other event. The caller logs it. */
void event_log_fields(struct engine *engine, const struct events_fields *fields);

void event_log_verdict(struct engine *engine, uint8_t vip, enum verdict from);

void event_log_forgotten(struct engine *engine, const char *node, const char *why);

/* Reports the daemon's start (REASON_STARTED) or shutdown (REASON_LEFT), or the unclean end of its
 * previous run (REASON_ENDED). */
void event_log_daemon(struct engine *engine, enum reason reason, const char *text);

/* Reports a drain or undrain by user `uid`. `vip` is NULL for the whole node. */
void event_log_drain(struct engine *engine, bool drained, const char *vip, int64_t uid);

/* --- status_reply.c, status_vips.c, status_nodes.c, status_pools.c --- */

/* Packs the status map that STATUS.md describes, as of `engine->now`. The command-line tool, not
 * the engine, derives problems from it. */
void status_reply_pack(const struct engine *engine, struct pack *pack);

void status_pack_vips(const struct engine *engine, struct pack *pack);
void status_pack_nodes(const struct engine *engine, struct pack *pack);
/* Packs the keys that only a pool address has, and its "service". */
void status_pack_pool(const struct engine *engine, uint8_t vip, struct pack *pack);
void status_pack_mistakes(const struct engine *engine, struct pack *pack);
/* Packs the names of a set of VIPs, in configuration order. */
void status_pack_vip_names(const struct engine *engine, struct pack *pack, const char *key,
                           uint32_t vips);

/* --- moves.c --- */

/* Records a change of the core, and returns its cause. */
struct cause moves_note(struct engine *engine, const struct change *change);

/* --- failures.c --- */

/* Counts the failures that have begun. Call after each update of the verdicts. */
void failures_observe(struct engine *engine);
/* Returns true if this node holds a VIP to which the check applies. */
bool failures_affect_holder(const struct engine *engine, uint8_t check);
/* Returns true if the check fails on this node, and that means that something is wrong. */
bool failures_include_check(const struct engine *engine, uint8_t index);
/* Returns true if this node is drained for the check's VIPs, as services then often restart. */
bool failures_are_expected(const struct engine *engine, uint8_t check);
/* Forgets the VIPs, nodes and checks that a reload has changed. */
void failures_forget(struct recent_failures *failures, const struct conf_change *reload);

/* --- isolation.c --- */

enum own_fault {
    OWN_FAULT_NO,
    OWN_FAULT_POSSIBLE,
    OWN_FAULT_CERTAIN,
};

bool isolation_hears_a_peer(const struct engine *engine);
/* Returns true if this node hears no other, and the fault may be its own. */
bool isolation_is_possible(const struct engine *engine);
/* Answers the same for a CHANGE_HOLDER as it happens, before any verdict has settled. */
enum own_fault isolation_explains(const struct engine *engine, const struct change *move);

/* --- confine.c --- */

/* Restricts file access and system calls. Call after opening everything, before reading from the
 * network. Tolerates missing kernel support: the engine has no capabilities. Returns 0 or -errno.
 */
int confine_engine(void);

// SPDX-License-Identifier: MIT
/*
 * status: the schema of the daemon's status, which STATUS.md describes. The engine names its
 * keys with STATUS_KEY(), and the command derives its structs and its parser from the same rows
 * (status/snapshot.h). A new fact is a row here, and the line in engine/status/ that packs it.
 *
 * A row is X(kind, key, ...). A missing or null value reads as shown:
 *
 *   TEXT, NAME         a string: nullptr, "?"
 *   NUMBER, REAL       a number that is not negative: -1
 *   SIGNED             an integer: 0
 *   FLAG, TRUTH        a boolean: false, TRUTH_UNKNOWN
 *   LIST, MAP          strings; names with a number or a string each: empty
 *   ENUM, type         one of the words in the array `types`: the first value of `enum type`
 *   OBJECT, name       the object STATUS_name
 *   ARRAY, name, max   up to `max` such objects
 *   AS, kind, member   a plain value that the command calls `member`
 */
#pragma once

#include "ipc/ipc.h"
#include "ipc/pool.h"

#include <stddef.h>

/* What a node waits for before it joins. */
enum ipc_wait {
    IPC_WAIT_NONE,
    IPC_WAIT_NAME,          /* another host uses its name */
    IPC_WAIT_OTHER_ADDRESS, /* its own address is a VIP */
    IPC_WAIT_ADDRESS,       /* the host has no address that a node could use */
    IPC_WAIT_BIND,          /* its address is not assigned, or its port is in use */
    IPC_WAIT_COUNT,
};

/* Each first entry is nullptr. */
extern const char *const ipc_waits[IPC_WAIT_COUNT];
extern const char *const ipc_links[IPC_LINK_COUNT];
extern const char *const ipc_mac_faults[IPC_MAC_FAULT_COUNT];
extern const char *const ipc_mistake_kinds[IPC_MISTAKE_KIND_COUNT];

#define STATUS_RELAYED "relayed via " /* begins a node's `path`; the relay's name follows */

#define STATUS_NOTIFY_FAULTS_MAX VIPS_MAX

/* clang-format off */
#define STATUS_service(X) X(TEXT, state) X(TEXT, detail) X(TEXT, unit)
#define STATUS_route(X)   X(NAME, route) X(TEXT, error)
#define STATUS_delay(X)   X(NAME, node) X(NAME, cause) X(NUMBER, left_ms)
#define STATUS_silence(X) X(TEXT, node) X(NUMBER, count) X(NUMBER, last_ms) X(NUMBER, length_ms)

#define STATUS_votes(X) \
    X(NUMBER, needed) X(NUMBER, granted) X(NUMBER, lease_ms) X(LIST, former) \
    X(NUMBER, former_needed) X(NUMBER, default_lease_ms)

#define STATUS_conflict(X) \
    X(NAME, mac) X(TEXT, node) X(FLAG, gateway) X(NUMBER, count) X(NUMBER, last_ms) X(FLAG, ended)

#define STATUS_kept(X) \
    X(NUMBER, here) X(FLAG, counting) X(NUMBER, ends_ms) X(MAP, elsewhere) X(FLAG, capped) \
    X(TEXT, error) X(NUMBER, error_number) X(LIST, not_with) X(MAP, obstacles) \
    X(TRUTH, configured) X(NUMBER, left_behind)

#define STATUS_tenant(X) \
    X(NAME, node) X(NAME, service) X(FLAG, ready) X(FLAG, starting) X(FLAG, competes) \
    X(LIST, ports)

#define STATUS_mistake(X) \
    X(ENUM, kind, ipc_mistake_kind) X(TEXT, service) X(TEXT, subject) X(LIST, nodes)

/* The further keys of a VIP that is a pool's address. Its "service" is a string. */
#define STATUS_pool(X) \
    X(AS, service, TEXT, pool_service) X(NUMBER, service_ms) X(FLAG, reserved) X(LIST, ports) \
    X(FLAG, egress) X(TEXT, egress_state) X(NUMBER, egress_bypassing) \
    X(ARRAY, tenants, tenant, SNAPSHOT_TENANTS_MAX)

#define STATUS_vip(X) \
    X(NAME, name) X(LIST, addresses) X(TEXT, pool) X(TEXT, group) X(TEXT, mode) \
    X(TEXT, verdict) X(TEXT, verdict_cause) X(TEXT, verdict_reason) X(FLAG, verdict_intended) \
    X(NUMBER, verdict_since_ms) X(TEXT, verdict_check) \
    X(FLAG, flapping) X(NUMBER, flapping_ends_ms) \
    X(TEXT, interface) X(ENUM, link, ipc_link) X(TEXT, port_of) \
    X(OBJECT, service, service) X(ARRAY, routes, route, CONF_ROUTES_MAX) \
    X(TEXT, move_error) X(TEXT, lookup_error) X(TEXT, assignment) \
    X(ENUM, mac_fault, ipc_mac_fault) X(TEXT, mac_error) X(NUMBER, mac_error_number) \
    X(ENUM, state, snapshot_vip_state) X(FLAG, in_kernel) X(LIST, faults) X(TEXT, error) \
    X(TEXT, holder) X(LIST, holders) X(LIST, candidates) X(NUMBER, tier) X(TEXT, taken_by) \
    X(TEXT, next) X(NUMBER, standbys) X(NUMBER, no_standby_ms) X(TEXT, stands_back) \
    X(ARRAY, delays, delay, NODES_MAX) X(NUMBER, since_ms) X(FLAG, since_is_minimum) \
    X(TEXT, reason) X(TEXT, reason_code) X(TEXT, preferred) X(TEXT, stays_for) \
    X(LIST, primaries) X(OBJECT, votes, votes) X(TRUTH, sees_majority) \
    X(LIST, verified_by) X(LIST, unverified_by) X(LIST, cut_off) X(NUMBER, verified_ms) \
    X(NUMBER, foreign_removals) X(TEXT, answered_by) X(OBJECT, conflict, conflict) \
    X(LIST, taken_on) X(LIST, other_addresses_on) X(LIST, other_checks_on) X(LIST, unchecked_on) \
    X(OBJECT, kept_connections, kept) X(NUMBER, kernel_lease_ms) \
    X(OBJECT, fell_silent, silence) X(NUMBER, moves) X(NUMBER, moves_ms) X(TRUTH, move_planned)

#define STATUS_node(X) \
    X(NAME, name) X(LIST, addresses) X(FLAG, witness) X(FLAG, joined) X(FLAG, self) \
    X(ENUM, state, snapshot_node_state) X(NUMBER, alive_ms) X(FLAG, crashed) \
    X(AS, doubled, FLAG, duplicate) X(NUMBER, pause_tolerance_ms) \
    X(FLAG, flapping) X(NUMBER, flapping_ends_ms) \
    X(NUMBER, priority) X(MAP, effective_priority) X(MAP, elects) X(FLAG, lossy) X(TRUTH, webhook) \
    X(TRUTH, healthy) X(LIST, unhealthy_vips) X(TEXT, failed_check) \
    X(TRUTH, drained) X(LIST, drained_vips) X(NUMBER, drained_ms) X(NUMBER, drained_by) \
    X(ENUM, availability, snapshot_swarm_state) X(TEXT, availability_by) \
    X(NUMBER, last_heard_ms) X(NUMBER, rtt_us) X(REAL, loss_percent) X(NUMBER, lapses) \
    X(TEXT, path) X(TRUTH, hears_me) X(LIST, unheard) X(ENUM, refusal, snapshot_icmp_error) \
    X(NUMBER, mac_failures) X(NUMBER, wrong_key_ms) X(NUMBER, other_cluster_ms) \
    X(ENUM, config, snapshot_config) X(TEXT, config_hash) X(LIST, config_vips)

#define STATUS_check(X) \
    X(NAME, name) X(TEXT, kind) X(TRUTH, ok) X(TEXT, detail) X(FLAG, error) \
    X(FLAG, flapping) X(NUMBER, flapping_ends_ms) \
    X(NUMBER, since_ms) X(NUMBER, heard_ms) X(NUMBER, streak) X(TRUTH, decides) X(FLAG, on_holder) \
    X(NUMBER, interval_ms) X(NUMBER, timeout_ms) X(SIGNED, weight) X(FLAG, role) X(LIST, vips) \
    X(FLAG, holder_only) X(TRUTH, running) X(FLAG, starting) X(FLAG, lingers) X(FLAG, awaits_task)

#define STATUS_refusal(X) \
    X(ENUM, why, snapshot_refusal_reason) X(NAME, name) X(LIST, addresses) X(NUMBER, priority) \
    X(TEXT, name_used_at)

#define STATUS_missing(X) X(NAME, name) X(NUMBER, since_ms) X(FLAG, has_task)
#define STATUS_reload(X)  X(NUMBER, number) X(FLAG, pending) X(TEXT, applied) X(TEXT, error)
#define STATUS_webhook(X) X(NUMBER, queued) X(NUMBER, dropped) X(TEXT, error) X(NUMBER, failing_ms)
#define STATUS_drain(X)   X(FLAG, node) X(LIST, vips) X(AS, kept, TRUTH, saved) X(TEXT, error)

#define STATUS_notify(X) \
    X(NAME, vip) X(NAME, state) X(NAME, script) X(FLAG, started) X(TEXT, detail)

#define STATUS_join(X) \
    X(LIST, answered) X(LIST, silent) X(LIST, self) X(NUMBER, unresolved) X(TEXT, needed_for) \
    X(NUMBER, silent_ms)

#define STATUS_counters(X) \
    X(NUMBER, received) X(NUMBER, receive_errors) X(NUMBER, beacons_dropped) X(MAP, drops) \
    X(NUMBER, sent) X(NUMBER, send_errors) X(NUMBER, takeovers) X(NUMBER, handovers) \
    X(NUMBER, suspicions) X(NUMBER, deaths) X(NUMBER, conflicts) \
    X(NUMBER, lateness_max_us) X(NUMBER, stalls)

#define STATUS_top(X) \
    X(TEXT, version) X(TEXT, cluster) X(FLAG, open) X(TEXT, node) X(NUMBER, uptime_ms) \
    X(TEXT, waits_for) X(ENUM, waits_for_code, ipc_wait) X(NUMBER, retry_ms) \
    X(FLAG, starting) X(NUMBER, abstains_ms) X(FLAG, mute) X(FLAG, isolated) X(FLAG, checker_lost) \
    X(FLAG, checker_stalled) X(TRUTH, memory_locked) \
    X(NUMBER, interval_ms) X(NUMBER, port) X(TEXT, key_file) X(TEXT, state_dir) \
    X(TEXT, config_file) X(NUMBER, config_mtime_ms) X(FLAG, environment) X(FLAG, container) \
    X(FLAG, lacks_units) X(MAP, secret_mtimes_ms) \
    X(TEXT, alias_of) X(LIST, unmatched_names) X(LIST, ambiguous_names) \
    X(MAP, misplaced_addresses) \
    X(LIST, missing_interfaces) X(LIST, unplugged_interfaces) X(MAP, lost_networks) \
    X(LIST, lost_default_routes) \
    X(AS, stranger_ms, NUMBER, unlisted_ms) X(AS, stalls_lately, NUMBER, recent_stalls) \
    X(FLAG, spread) X(LIST, spread_waits_for) X(NUMBER, min_nodes) \
    X(ARRAY, vips, vip, VIPS_MAX) \
    X(ARRAY, nodes, node, NODES_MAX) \
    X(ARRAY, checks, check, CHECKS_MAX) \
    X(ARRAY, label_mistakes, mistake, SNAPSHOT_MISTAKES_MAX) \
    X(OBJECT, refused_by, refusal) X(ARRAY, refuses, refusal, SNAPSHOT_REFUSALS_MAX) \
    X(LIST, swarm_split) X(ARRAY, swarm_missing, missing, NODES_MAX) \
    X(OBJECT, join, join) X(OBJECT, drain, drain) X(OBJECT, reload, reload) \
    X(ARRAY, notify_faults, notify, STATUS_NOTIFY_FAULTS_MAX) \
    X(OBJECT, webhook, webhook) X(OBJECT, counters, counters)

/* The objects that contain no other. */
#define STATUS_LEAVES(Y) \
    Y(delay) Y(service) Y(route) Y(silence) Y(votes) Y(conflict) Y(kept) Y(tenant) Y(mistake) \
    Y(node) Y(check) Y(refusal) Y(missing) Y(reload) Y(drain) Y(join) Y(webhook) Y(notify) \
    Y(counters)

#define STATUS_FIRST(key, ...)       key
#define STATUS_KEY_MEMBER(kind, ...) char STATUS_FIRST(__VA_ARGS__, );
#define STATUS_KEYS(object) struct status_keys_##object { STATUS_##object(STATUS_KEY_MEMBER) };
STATUS_LEAVES(STATUS_KEYS) STATUS_KEYS(pool) STATUS_KEYS(vip) STATUS_KEYS(top)

/* Yields the key as a string constant. Does not compile unless the object has that key. */
#define STATUS_KEY(object, key) \
    _Generic(offsetof(struct status_keys_##object, key), default: #key)
    /* clang-format on */

// SPDX-License-Identifier: MIT
/*
 * snapshot: the daemon's status (docs/STATUS.md), parsed once. Members are named after their keys,
 * unless noted; a new key needs a member here and a row in snapshot.c.
 *
 * An older daemon omits keys, which is not an error. A key that is missing, null or of another type
 * reads as NULL, -1, false, an empty list or the first value of its enum. Names read as "?".
 */
#ifndef STATUS_SNAPSHOT_H
#define STATUS_SNAPSHOT_H

#include "conf/conf.h"
#include "shared/client.h"
#include "shared/invocation.h"

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define SNAPSHOT_LIST_MAX     CONF_NODES_MAX
#define SNAPSHOT_REFUSALS_MAX 8
#define SNAPSHOT_TENANTS_MAX  (2 * (size_t)CONF_NODES_MAX)
#define SNAPSHOT_MISTAKES_MAX 128

/* A boolean for which "not known" differs from false. */
enum truth {
    TRUTH_UNKNOWN,
    TRUTH_NO,
    TRUTH_YES,
};

/* A list of strings. Only a VIP's addresses can overflow it; `total` counts them all. */
struct snapshot_list {
    bool is_known;
    size_t count;
    size_t total;
    const char *items[SNAPSHOT_LIST_MAX];
};

/* Maps the name of a node or VIP to a number or a string. */
struct snapshot_map {
    size_t count;
    struct snapshot_entry {
        const char *name;
        const char *text;
        int64_t number;
    } entries[SNAPSHOT_LIST_MAX];
};

enum snapshot_vip_state {
    VIP_IS_UNKNOWN,
    VIP_IS_STANDBY,
    VIP_IS_CLAIMING,
    VIP_IS_HOLDING,
    VIP_IS_RELEASING,
    VIP_IS_FAULT,
    VIP_STATES,
};

enum snapshot_link {
    LINK_IS_UNKNOWN, /* also on a node that never holds the VIP */
    LINK_IS_UP,
    LINK_IS_DOWN,
    LINK_IS_NO_CARRIER,
    LINK_IS_MISSING,
    LINK_IS_PORT,
    LINK_IS_NO_NETWORK,
};

enum snapshot_mac_fault {
    MAC_IS_FINE,
    MAC_IS_REFUSED,
    MAC_IS_INTERFACE,
    MAC_IS_FLOODED,
    MAC_IS_UNGUARDED,
};

enum snapshot_node_state {
    NODE_IS_UNSTATED,
    NODE_IS_ALIVE,
    NODE_IS_SUSPECT,
    NODE_IS_DEAD,
    NODE_IS_LEFT,
    NODE_IS_UNKNOWN, /* never heard */
    NODE_STATES,
};

/* The ICMP error that came back in place of a reply. */
enum snapshot_bounce {
    BOUNCE_IS_NONE,
    BOUNCE_IS_PORT_CLOSED,
    BOUNCE_IS_NO_HOST,
    BOUNCE_IS_FIREWALL,
};

enum snapshot_availability {
    SWARM_IS_ACTIVE, /* also outside a swarm */
    SWARM_IS_PAUSE,
    SWARM_IS_DRAIN,
};

enum snapshot_config {
    CONFIG_IS_UNKNOWN,
    CONFIG_IS_SAME,
    CONFIG_IS_DIFFERS,
};

enum snapshot_why {
    REFUSED_IS_NAME,
    REFUSED_IS_UNLISTED,
    REFUSED_IS_FULL,
};

enum snapshot_mistake_kind {
    MISTAKE_IS_UNKNOWN, /* reported by a later release */
    MISTAKE_IS_DOCKER,
    MISTAKE_IS_OUTSIDE,
    MISTAKE_IS_BAD_ADDRESS,
    MISTAKE_IS_BAD_PORTS,
    MISTAKE_IS_UNPUBLISHED,
    MISTAKE_IS_MISSPELT,
    MISTAKE_IS_DEPLOY_LABELS,
    MISTAKE_IS_INHERITED,
    MISTAKE_IS_NO_ADDRESS,
    MISTAKE_IS_NOT_MAPPED,
    MISTAKE_IS_PROXIED,
    MISTAKE_IS_NETWORK,
    MISTAKE_IS_LOOKUP,
};

/* Each struct below begins with `is_known`: whether the status has that object. */

struct snapshot_service {
    bool is_known;
    const char *state;
    const char *detail;
};

struct snapshot_route {
    bool is_known;
    const char *route;
    const char *error;
};

struct snapshot_votes {
    bool is_known;
    int64_t needed;
    int64_t former_needed;
    struct snapshot_list former;
};

struct snapshot_conflict {
    bool is_known;
    bool gateway;
    const char *mac;
    const char *node;
    int64_t count;
    int64_t last_ms;
};

struct snapshot_kept {
    bool is_known;
    bool counting;
    int64_t here;
    int64_t ends_ms;
    const char *error;
    struct snapshot_map elsewhere;
    struct snapshot_map obstacles;
};

struct snapshot_silence {
    bool is_known;
    const char *node;
    int64_t count;
    int64_t last_ms;
};

/* A service whose containers on one node request a pool's address. */
struct snapshot_tenant {
    bool is_known;
    bool ready;
    bool starting;
    bool competes;
    const char *node;
    const char *service;
};

struct snapshot_mistake {
    bool is_known;
    enum snapshot_mistake_kind kind;
    const char *service;
    const char *subject;
    struct snapshot_list nodes;
};

struct snapshot_vip {
    bool is_known;
    const char *name;
    struct snapshot_list addresses;
    const char *interface;
    enum snapshot_link link;
    const char *port_of;
    const char *group;
    const char *mode;
    enum snapshot_vip_state state;
    bool in_kernel;
    const char *holder;
    const char *next;
    const char *taken_by;
    struct snapshot_list holders;
    struct snapshot_list faults;
    struct snapshot_list taken_on;
    struct snapshot_list other_addresses_on;
    int64_t since_ms; /* of a pool's address without a holder: at most service_ms */
    int64_t tier;
    int64_t standbys;
    int64_t no_standby_ms;
    const char *reason;
    const char *reason_code;
    const char *error;
    const char *move_error;
    const char *lookup_error;
    const char *assignment;
    const char *mac_error;
    enum snapshot_mac_fault mac_fault;
    enum truth sees_majority;
    int64_t foreign_removals;
    const char *answered_by;
    struct snapshot_list verified_by;
    struct snapshot_list unverified_by;
    int64_t verified_ms;
    int64_t moves;
    int64_t moves_ms;
    struct snapshot_service service;
    struct snapshot_votes votes;
    struct snapshot_conflict conflict;
    struct snapshot_kept kept_connections;
    struct snapshot_silence fell_silent;
    size_t routes_count;
    struct snapshot_route routes[CONF_ROUTES_MAX];
    const char *pool;
    const char *pool_service; /* key "service", which is a string for a pool's address */
    int64_t service_ms;
    struct snapshot_list ports;
    size_t tenants_count;
    struct snapshot_tenant tenants[SNAPSHOT_TENANTS_MAX];
};

struct snapshot_node {
    bool is_known;
    const char *name;
    struct snapshot_list addresses;
    bool self;
    bool witness;
    bool joined;
    bool crashed;
    bool duplicate; /* key "doubled" */
    enum snapshot_node_state state;
    int64_t priority;
    struct snapshot_map effective_priority;
    struct snapshot_map elects;
    enum truth healthy;
    const char *failed_check;
    struct snapshot_list unhealthy_vips;
    enum truth drained;
    struct snapshot_list drained_vips;
    int64_t drained_ms;
    int64_t drained_by;
    enum snapshot_availability availability;
    const char *availability_by;
    int64_t last_heard_ms;
    int64_t rtt_us;
    double loss_percent;
    int64_t lapses;
    const char *path;
    enum truth hears_me;
    struct snapshot_list unheard;
    enum snapshot_bounce refusal;
    int64_t wrong_key_ms;
    int64_t other_cluster_ms;
    enum snapshot_config config;
    const char *config_hash;
    struct snapshot_list config_vips;
};

struct snapshot_check {
    bool is_known;
    const char *name;
    const char *kind;
    enum truth ok;
    const char *detail;
    bool role;
    bool error;
    int64_t since_ms;
    int64_t heard_ms;
    int64_t streak;
    int64_t interval_ms;
    int64_t timeout_ms;
    int weight; /* may be negative; 0 if not known */
    struct snapshot_list vips;
};

struct snapshot_refusal {
    bool is_known;
    enum snapshot_why why;
    const char *name;
    struct snapshot_list addresses;
    int64_t priority;
    const char *name_used_at;
};

/* A Docker Swarm node on which vipgossip should run, but from which no heartbeats arrive. */
struct snapshot_missing {
    bool is_known;
    bool has_task;
    const char *name;
    int64_t since_ms;
};

struct snapshot_join {
    bool is_known;
    struct snapshot_list silent;
    struct snapshot_list self;
    int64_t silent_ms;
    const char *needed_for;
};

struct snapshot_reload {
    bool is_known;
    int64_t number;
    const char *applied;
    const char *error;
};

struct snapshot_drain {
    bool is_known;
    enum truth saved; /* key "kept" */
    const char *error;
};

struct snapshot_counters {
    bool is_known;
    int64_t takeovers;
    int64_t deaths;
    int64_t beacons_dropped;
    struct snapshot_map drops;
};

struct snapshot {
    bool is_known;
    json_t *json;       /* owns the strings */
    const char *socket; /* the control socket that was queried, or NULL */
    bool is_file_newer; /* see snapshot_check_file() */
    const char *version;
    const char *cluster;
    const char *node;
    bool open;
    bool environment;
    bool container;
    const char *key_file;
    const char *config_file;
    int64_t config_mtime_ms;
    int64_t port;
    int64_t interval_ms;
    int64_t uptime_ms;
    const char *waits_for;
    int64_t retry_ms;
    bool starting;
    bool mute;
    int64_t abstains_ms;
    int64_t unlisted_ms;   /* key "stranger_ms" */
    int64_t recent_stalls; /* key "stalls_lately" */
    const char *state_dir;
    const char *alias_of;
    struct snapshot_list unmatched_names;
    struct snapshot_list ambiguous_names;
    struct snapshot_list swarm_split;
    struct snapshot_list spread_waits_for;
    int64_t min_nodes;
    size_t swarm_missing_count;
    struct snapshot_missing swarm_missing[CONF_NODES_MAX];
    struct snapshot_reload reload;
    struct snapshot_drain drain;
    struct snapshot_counters counters;
    struct snapshot_join join;
    struct snapshot_refusal refused_by;
    size_t refuses_count;
    struct snapshot_refusal refuses[SNAPSHOT_REFUSALS_MAX];
    size_t vips_count;
    struct snapshot_vip vips[CONF_VIPS_MAX];
    size_t nodes_count;
    struct snapshot_node nodes[CONF_NODES_MAX];
    size_t checks_count;
    struct snapshot_check checks[CONF_CHECKS_MAX];
    size_t label_mistakes_count;
    struct snapshot_mistake label_mistakes[SNAPSHOT_MISTAKES_MAX];
    struct snapshot_vip no_vip; /* returned by failed lookups */
    struct snapshot_node no_node;
};

#define SNAPSHOT_EACH(type, item, array, count) \
    for (const type *(item) = (array); (item) < (array) + (count); (item)++)
/* Skips the free addresses of pools: they have no holder by design, and nothing waits for one. */
#define EACH_VIP(vip, of)                                                                      \
    for (const struct snapshot_vip *(vip) = snapshot_skip_free(of, (of)->vips); (vip) != NULL; \
         (vip) = snapshot_skip_free(of, (vip) + 1))
#define EACH_CONFIGURED_VIP(vip, of) \
    SNAPSHOT_EACH (struct snapshot_vip, vip, (of)->vips, (of)->vips_count)
#define EACH_TENANT(tenant, vip) \
    SNAPSHOT_EACH (struct snapshot_tenant, tenant, (vip)->tenants, (vip)->tenants_count)
#define EACH_MISTAKE(mistake, of)                                          \
    SNAPSHOT_EACH (struct snapshot_mistake, mistake, (of)->label_mistakes, \
                   (of)->label_mistakes_count)
#define EACH_NODE(node, of) \
    SNAPSHOT_EACH (struct snapshot_node, node, (of)->nodes, (of)->nodes_count)
#define EACH_CHECK(check, of) \
    SNAPSHOT_EACH (struct snapshot_check, check, (of)->checks, (of)->checks_count)
#define EACH_ENTRY(entry, map) \
    SNAPSHOT_EACH (struct snapshot_entry, entry, (map)->entries, (map)->count)

/* The state names used in the status. The entry for an unknown state is NULL. */
extern const char *const snapshot_vip_states[VIP_STATES];
extern const char *const snapshot_node_states[NODE_STATES];

/* Parses a copy of `json`; NULL yields an empty snapshot. Returns NULL if out of memory. */
struct snapshot *snapshot_parse(const json_t *json);
/* Fetches the status from the daemon at `socket`. On failure returns NULL, and sets `error` as
 * client_query() does. */
struct snapshot *snapshot_fetch(const char *socket, struct client_error *error);
/* Fetches the status. Returns CLI_DONE, or prints an error, sets `ret` to NULL and returns an exit
 * code. */
int snapshot_query(const struct invocation *invocation, struct snapshot **ret);
void snapshot_free(struct snapshot *snapshot);
/* Sets `is_file_newer` if the configuration file has changed since the daemon read it. A file that
 * a reload has refused is reported as reload_failed instead. */
void snapshot_check_file(struct snapshot *snapshot);

/* Lookups. A failed lookup returns an empty entry, never NULL. `name` may be NULL. */
const struct snapshot_vip *snapshot_vip(const struct snapshot *snapshot, const char *name);
const struct snapshot_node *snapshot_node(const struct snapshot *snapshot, const char *name);
const struct snapshot_node *snapshot_self(const struct snapshot *snapshot);
struct snapshot_entry snapshot_entry(const struct snapshot_map *map, const char *name);

/* Returns true if `name` is the VIP's name, or another spelling of a pool's address. */
bool snapshot_vip_is(const struct snapshot_vip *vip, const char *name);
/* Returns true for a pool's address that no container requests and no node holds. */
bool snapshot_is_free(const struct snapshot_vip *vip);
/* Returns the first VIP at or after `from` that is not free, or NULL. */
const struct snapshot_vip *snapshot_skip_free(const struct snapshot *snapshot,
                                              const struct snapshot_vip *from);
/* Counts the VIPs that are not free. */
size_t snapshot_count_vips(const struct snapshot *snapshot);

/* Returns whether both strings are known and equal. */
bool snapshot_is(const char *text, const char *other);
const char *snapshot_or(const char *text, const char *fallback);

bool snapshot_has(const struct snapshot_list *list, const char *text);
/* Returns the first item, or "?". */
const char *snapshot_first(const struct snapshot_list *list);
void snapshot_append(struct snapshot_list *list, const char *text);

#endif

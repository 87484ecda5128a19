// SPDX-License-Identifier: MIT
/*
 * snapshot: the daemon's status, parsed once. The structs follow from the schema in ipc/status.h.
 * The daemon of the previous release omits new keys, which is not an error. A value of another type
 * counts as missing.
 */
#pragma once

#include "conf/conf.h"
#include "host/host.h"
#include "ipc/status.h"
#include "shared/client.h"
#include "shared/invocation.h"

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

#define SNAPSHOT_LIST_MAX     NODES_MAX
#define SNAPSHOT_REFUSALS_MAX 8
#define SNAPSHOT_TENANTS_MAX  (2 * (size_t)NODES_MAX)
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
enum snapshot_icmp_error {
    ICMP_IS_NONE,
    ICMP_IS_PORT_CLOSED,
    ICMP_IS_NO_HOST,
    ICMP_IS_FIREWALL,
};

enum snapshot_swarm_state {
    SWARM_IS_ACTIVE, /* also outside a swarm */
    SWARM_IS_PAUSE,
    SWARM_IS_DRAIN,
};

enum snapshot_config {
    CONFIG_IS_UNKNOWN,
    CONFIG_IS_SAME,
    CONFIG_IS_DIFFERENT,
};

enum snapshot_refusal_reason {
    REFUSED_IS_NAME,
    REFUSED_IS_UNLISTED,
    REFUSED_IS_FULL,
};

/* clang-format off */
#define SNAPSHOT_TEXT(key)               const char *key;
#define SNAPSHOT_NAME(key)               const char *key;
#define SNAPSHOT_NUMBER(key)             int64_t key;
#define SNAPSHOT_SIGNED(key)             int key;
#define SNAPSHOT_REAL(key)               double key;
#define SNAPSHOT_FLAG(key)               bool key;
#define SNAPSHOT_TRUTH(key)              enum truth key;
#define SNAPSHOT_LIST(key)               struct snapshot_list key;
#define SNAPSHOT_MAP(key)                struct snapshot_map key;
#define SNAPSHOT_ENUM(key, type)         enum type key;
#define SNAPSHOT_OBJECT(key, object)     struct snapshot_##object key;
#define SNAPSHOT_ARRAY(key, object, max) size_t key##_count; struct snapshot_##object key[max];
#define SNAPSHOT_AS(key, kind, member)   SNAPSHOT_##kind(member)
#define SNAPSHOT_MEMBER(kind, ...)       SNAPSHOT_##kind(__VA_ARGS__)

/* Each struct begins with `is_known`: whether the status has that object. */
#define SNAPSHOT_STRUCT(object) \
    struct snapshot_##object { bool is_known; STATUS_##object(SNAPSHOT_MEMBER) };
STATUS_LEAVES(SNAPSHOT_STRUCT)

/* For a pool's address without a holder, since_ms is at most service_ms. */
struct snapshot_vip { bool is_known; STATUS_vip(SNAPSHOT_MEMBER) STATUS_pool(SNAPSHOT_MEMBER) };

struct snapshot {
    bool is_known;
    json_t *json;               /* owns the strings */
    const char *socket;         /* the control socket that was queried, or nullptr */
    bool is_file_newer;         /* see snapshot_check_files() */
    struct snapshot_list changed_secrets; /* likewise */
    struct host host;           /* empty, unless strays_read_host() has read it */
    struct advice_footnote *footnote; /* see advice.h; nullptr: commands are written in full */
    struct snapshot_vip no_vip; /* returned by failed lookups */
    struct snapshot_node no_node;
    STATUS_top(SNAPSHOT_MEMBER)
};
/* clang-format on */

#define SNAPSHOT_EACH(type, item, array, count) \
    for (const type *(item) = (array); (item) < (array) + (count); (item)++)
/* Skips the free addresses of pools: they have no holder by design, and nothing waits for one. */
#define EACH_VIP(vip, of)                                                                         \
    for (const struct snapshot_vip *(vip) = snapshot_skip_free(of, (of)->vips); (vip) != nullptr; \
         (vip) = snapshot_skip_free(of, (vip) + 1))
#define EACH_CONFIGURED_VIP(vip, of) \
    SNAPSHOT_EACH (struct snapshot_vip, vip, (of)->vips, (of)->vips_count)
#define EACH_DELAY(delay, vip) \
    SNAPSHOT_EACH (struct snapshot_delay, delay, (vip)->delays, (vip)->delays_count)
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

/* The `tier` of a VIP's holder. */
enum snapshot_tier {
    TIER_UNHEALTHY = 1,
    TIER_DRAINED = 2,
};

/* The state names used in the status. The entry for an unknown state is nullptr. */
extern const char *const snapshot_vip_states[VIP_STATES];
extern const char *const snapshot_node_states[NODE_STATES];

/* Parses a copy of `json`; nullptr yields an empty snapshot. Returns nullptr if out of memory. */
struct snapshot *snapshot_parse(const json_t *json);
/* Fetches the status from the daemon at `socket`. On failure returns nullptr, and sets `error` as
 * client_query() does. */
struct snapshot *snapshot_fetch(const char *socket, struct client_error *error);
/* Replaces a fetched snapshot with one that has `egress_bypassing`, if the daemon replies. */
void snapshot_add_counts(struct snapshot **snapshot);
/* Fetches the status. Returns CLI_DONE, or prints an error, sets `ret` to nullptr and returns an
 * exit code. */
int snapshot_query(const struct invocation *invocation, struct snapshot **ret);
void snapshot_free(struct snapshot *snapshot);
/* Sets `is_file_newer` if the configuration file has changed since the daemon read it, and lists
 * the key and webhook files that have in `changed_secrets`. A file that a reload has refused is
 * reported as reload_failed instead. */
void snapshot_check_files(struct snapshot *snapshot);

/* A failed lookup returns an empty entry, never nullptr. `name` may be nullptr. */
const struct snapshot_vip *snapshot_vip(const struct snapshot *snapshot, const char *name);
const struct snapshot_node *snapshot_node(const struct snapshot *snapshot, const char *name);
const struct snapshot_node *snapshot_self(const struct snapshot *snapshot);
struct snapshot_entry snapshot_entry(const struct snapshot_map *map, const char *name);

/* Returns nullptr if this node has no check of that name. */
const struct snapshot_check *snapshot_find_check(const struct snapshot *snapshot, const char *name);
/* Returns the name of this node, or "this node" if it has none yet. */
const char *snapshot_own_name(const struct snapshot *snapshot);
/* Returns true if `name` is the VIP's name, or another spelling of a pool's address. */
bool snapshot_vip_is(const struct snapshot_vip *vip, const char *name);
bool snapshot_is_second_primary(const struct snapshot_vip *vip, const char *node);
/* Returns true for a pool's address that no container requests and no node holds. */
bool snapshot_is_free(const struct snapshot_vip *vip);
/* Returns the first VIP at or after `from` that is not free, or nullptr. */
const struct snapshot_vip *snapshot_skip_free(const struct snapshot *snapshot,
                                              const struct snapshot_vip *from);
/* Returns true between `migrate prepare` and `migrate finish`, while keepalived may serve the VIP,
 * or any VIP if that is nullptr. */
bool snapshot_is_migrating(const struct snapshot *snapshot, const struct snapshot_vip *vip);
/* Counts the VIPs that are not free. */
size_t snapshot_count_vips(const struct snapshot *snapshot);

/* Returns whether both strings are known and equal. */
bool snapshot_equals(const char *text, const char *other);
const char *snapshot_text_or(const char *text, const char *fallback);

bool snapshot_has(const struct snapshot_list *list, const char *text);
/* Returns the first item, or "?". */
const char *snapshot_first(const struct snapshot_list *list);
void snapshot_append(struct snapshot_list *list, const char *text);

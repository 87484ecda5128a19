// SPDX-License-Identifier: MIT
/*
 * plan: the content of the result. The steps in plan_*.c build it from the files of all hosts.
 *
 * Each step reproduces keepalived's behaviour, or adds a NOTE_REVIEW that explains the difference.
 */
#pragma once

#include "base/local_host.h"
#include "base/note.h"
#include "keepalived/model.h"
#include "keepalived/timers.h"

#include "common/bits.h"
#include "conf/conf.h"

#define HOSTS_MAX             64
#define DELAY_NEVER           (-1)
#define DELAY_MAX_MS          3600000
#define CHECK_INTERVAL_MIN_MS 100
#define CHECK_COUNT_MAX       100 /* of `rise` and `fall` */

/* A cluster node: a host whose keepalived configuration was passed to import. */
struct plan_node {
    const char *name;
    const char *addresses[CONF_PATHS_MAX];
    unsigned address_count;
    int priority;                  /* the priority if it is the same for every VIP; otherwise 0 */
    const char *devices[VIPS_MAX]; /* those that have an address; the daemon watches no more */
    unsigned device_count;
};

struct plan_address {
    const char *text; /* as printed: may have a prefix or a variable */
    struct value_address value;
};

/* Whether a repaired node takes a VIP back. */
enum plan_failback {
    FAILBACK_AS_CONFIGURED, /* by `preempt` and `preempt_delay_ms` */
    FAILBACK_NEVER,
    FAILBACK_BY_WEIGHT, /* the daemon's rule for a VIP with a script, which a delay would lift */
};

struct plan_vip {
    const char *name;
    struct plan_address *addresses; /* room for CONF_ADDRESSES_MAX */
    unsigned address_count;
    const struct instance *instances[NODES_MAX]; /* per node; nullptr: the node lacks this VIP */
    const char *devices[NODES_MAX];
    const char *macs[NODES_MAX]; /* "": the device's own MAC address */
    uint64_t candidates;         /* bit per node that has an instance */
    int priorities[NODES_MAX];
    int bonus[NODES_MAX];  /* added by keepalived's weights while every check passes */
    const char *group;     /* nullptr: none */
    const char *interface; /* nullptr: chosen by the routing table */
    const char *mac;       /* nullptr: none */
    const char *routes[CONF_ROUTES_MAX];
    unsigned route_count;
    bool source;    /* the host may use the VIP as a source address */
    bool is_merged; /* merged from several instances because of the limit on VIPs */
    bool preempt;
    int64_t preempt_delay_ms; /* may be DELAY_NEVER */
    enum plan_failback failback;
    int64_t refresh_s; /* 0: default */
};

struct plan_check {
    const char *name;
    const char *key;      /* the kind of check: "exec", "process"... */
    const char **values;  /* the values of `key`; ends with nullptr */
    const char **exec;    /* an equivalent command, for when a shell wrapper is needed */
    const char *user;     /* nullptr: needs no privileges */
    const char *interval; /* a template variable, in seconds; may be nullptr */
    int64_t interval_ms;
    int64_t timeout_ms; /* 0: default */
    int64_t sleep_ms;   /* what the result adds to `timeout_ms` for the script's sleeps */
    int rise;
    int fall;
    int added_rise; /* the runs that patience_add() has added to `rise` */
    int added_fall; /* the runs that patience_add() has added to `fall` */
    int weight;     /* 0: none */
    bool rises_at_start;
    bool accepts_any_status;
    bool is_insecure;
    bool is_script;           /* it was a vrrp_script, even if it is built in now */
    bool mentions_keepalived; /* its script does */
    bool may_stop;            /* the same, or its script cannot be read */
    bool plainly_stops;       /* its script has a plain command that stops keepalived */
    uint32_t vips;            /* bit per VIP */
    uint64_t nodes;           /* bit per node whose file has this check for these VIPs */
};

struct plan_notify {
    unsigned vip;
    const char *when; /* title of the notify section, such as "master" */
    const char **exec;
    const char *user; /* nullptr: needs no privileges */
};

struct plan {
    struct arena *arena;
    struct notes *notes;
    struct host hosts[HOSTS_MAX];
    unsigned host_count;
    struct plan_node nodes[NODES_MAX];
    unsigned node_count;
    const char *join[NODES_MAX]; /* empty in a closed cluster */
    unsigned join_count;
    const char *heartbeat_interfaces[CONF_PATHS_MAX];
    unsigned heartbeat_interface_count;
    const struct local_address *local_addresses; /* nullptr unless this host's own file was given */
    struct plan_vip vips[VIPS_MAX];
    unsigned vip_count;
    unsigned address_count; /* total for all VIPs */
    bool has_too_many_devices;
    unsigned route_count;
    struct plan_check checks[CHECKS_MAX];
    unsigned check_count;
    struct plan_notify notifies[CONF_NOTIFIES_MAX];
    unsigned notify_count;
    struct plan_script *scripts; /* those that need advice (advice.h) */
    int64_t interval_ms;         /* the shortest advert_int */
    int64_t down_ms;             /* the shortest advert_int times down_timer_adverts, as written */
    int64_t longest_down_ms;     /* the longest, after keepalived has rounded advert_int */
};

/* --- lookups that the steps share --- */

/* Returns true if only one host's configuration is being converted. The other hosts are then
 * converted separately, so settings that must match on all nodes must not depend on names in this
 * host's file. */
bool plan_is_per_host(const struct plan *plan);

/* Returns true if the node is the host that import runs on. */
bool plan_is_local(const struct plan *plan, unsigned node);

/* Returns true if import is running on that node, and the interface exists there. */
bool plan_sees_interface(const struct plan *plan, unsigned node, const char *interface);

/* Returns true if this host has an address other than a VIP on the interface. `family` may be
 * AF_UNSPEC. */
bool plan_has_host_address(const struct plan *plan, const char *interface, int family);

/* Returns true if `address` is in the network of one of this host's own addresses on `interface`,
 * or on any interface if that is nullptr. */
bool plan_is_on_link(const struct plan *plan, const char *interface,
                     const struct value_address *address);

/* Reduces `text` to a name that vipgossip.conf accepts. The result may be "". */
const char *plan_name(struct arena *arena, const char *text);

/* Concatenates two nullptr-terminated lists; `second` may be nullptr. Returns nullptr if out of
 * memory. */
const char **plan_concat(struct plan *plan, const char *const *first, const char *const *second);
bool plan_lists_equal(const char *const *a, const char *const *b);

/* Returns the tracked object of that kind and name in the node's files, or nullptr. */
const struct tracked *plan_find_tracked(const struct plan *plan, unsigned node,
                                        enum track_kind kind, const char *name);

/* Returns the global_defs of the node's files; later files win. `router_id` and the startup delays
 * are not filled in. */
struct globals plan_globals(const struct plan *plan, unsigned node);

/* Returns startup_delay. keepalived's two delays overlap, so the longest of all files counts. */
int64_t plan_startup_delay_ms(const struct plan *plan);

struct timers plan_timers(const struct plan *plan, unsigned node, const struct instance *instance);

/* Returns the sync group of an instance, or nullptr. */
const struct sync_group *plan_group_of(const struct plan *plan, unsigned node,
                                       const struct instance *instance);

bool plan_vip_has(const struct plan_vip *vip, const char *address);

/* Returns the index of the node with that address, or -1. */
int plan_find_node(const struct plan *plan, const char *address);

/* Returns true if a node has an address that shares its first `prefix` bits with `address`. */
bool plan_has_node_in(const struct plan *plan, const struct value_address *address,
                      unsigned prefix);

/* Returns a bit for the VIP, and for each other one in its group. All have the same candidates. */
uint32_t plan_find_companions(const struct plan *plan, const struct plan_vip *vip);

/* Returns true if a returning node takes the VIP back. Call it after plan_failback(). */
bool plan_preempts(const struct plan_vip *vip);

/* Returns the interface for addresses that have no `dev`, or "" if none is configured. */
const char *plan_interface(const struct plan *plan, unsigned node, const struct instance *instance);

/* Returns the interface `name`, or its parent if keepalived creates it (use_vmac). */
const char *plan_device(const struct plan *plan, unsigned node, const char *name);

// SPDX-License-Identifier: MIT
/*
 * plan: what the result will say, made in this order of the files of all hosts: nodes
 * (plan_node.c), VIPs (plan_vip.c, then plan_group.c and plan_route.c), checks (plan_check.c),
 * priorities (plan_priority.c) and the hook (plan_hook.c). write.c puts it into words.
 */
#ifndef IMPORT_PLAN_H
#define IMPORT_PLAN_H

#include "note.h"
#include "unit.h"
#include "value.h"

#include "conf/conf.h"

#define HOSTS_MAX   64
#define UNKNOWN_MAX 99

/* A file as one host reads it. */
struct host {
    const char *file;
    const char *id; /* of its lines @ID; "" if it has none, or is not named by any */
    struct statement *root;
    int node;          /* index of plan->nodes, -1: it has no instance; its scripts are for all */
    bool is_container; /* its list of peers names all hosts, itself included */
};

struct plan_node {
    const char *name; /* NULL: until its address is known */
    const char *addresses[CONF_PATHS_MAX];
    unsigned address_count;
    bool has_file;   /* one of the files is this node's */
    bool is_unknown; /* its address is in no file */
    int priority;    /* on every VIP; 0: it has another one on each */
};

struct plan_address {
    const char *text; /* as the result has it: with or without prefix, or a variable */
    struct value_address value;
};

struct plan_vip {
    const char *name;
    struct plan_address *addresses; /* CONF_ADDRESSES_MAX of all VIPs together */
    unsigned address_count;
    /* Per node: the instance that has it, NULL if none of the files says; and its interface. */
    const struct statement *instances[CONF_NODES_MAX];
    const struct statement *partners[CONF_NODES_MAX]; /* the instance of the other family */
    const char *devices[CONF_NODES_MAX];
    uint64_t candidates; /* bit per node that may hold it */
    int priorities[CONF_NODES_MAX];
    int bonus[CONF_NODES_MAX]; /* what positive weights add while all is well */
    const char *group;         /* VIPs that move together; NULL: it is in none */
    const char *interface;     /* NULL: by the route */
    struct units services;     /* that run where the VIP is */
    const char *routes[CONF_ROUTES_MAX];
    unsigned route_count;
    bool source;   /* the host may send from it */
    bool is_mixed; /* of several instances, on several interfaces */
    bool preempt;
    int64_t preempt_delay_ms;
    int64_t refresh_s; /* 0: default */
};

struct plan_check {
    const char *name;
    const char *tracked;               /* what keepalived calls it */
    const char *key;                   /* what kind it is: "exec", "process" ... */
    const char **values;               /* of the key, ended by NULL */
    const char *lines[CONF_NODES_MAX]; /* per node: for a shell, NULL: its file does not have it */
    const char *advice;                /* what to know of it, NULL: nothing */
    int64_t interval_ms;
    const char *interval; /* a variable that says it in seconds; NULL: none */
    int64_t timeout_ms;   /* 0: default */
    int rise;
    int fall;
    int weight;                    /* 0: none */
    bool is_reverse;               /* it is well while that fails */
    uint32_t vips;                 /* bit per VIP; none: it is left out */
    uint64_t nodes[CONF_VIPS_MAX]; /* per VIP a bit per node whose file has it */
};

struct plan {
    struct pool *pool;
    struct notes *notes;
    struct host hosts[HOSTS_MAX];
    unsigned host_count;
    struct plan_node nodes[CONF_NODES_MAX];
    unsigned node_count;
    struct plan_vip vips[CONF_VIPS_MAX];
    unsigned vip_count;
    unsigned address_count;           /* of all VIPs */
    const char *unknown[UNKNOWN_MAX]; /* words that stand for an address of a VIP */
    unsigned unknown_count;
    unsigned route_count;
    struct plan_check checks[CONF_CHECKS_MAX];
    unsigned check_count;
    size_t words_length; /* text of the checks and the hook */
    const char *hook;    /* for the shell; NULL: none */
    int64_t interval_ms; /* 0: default */
};

/* Each adds its part, and notes on what it cannot know. */
void plan_nodes(struct plan *plan);
void plan_vips(struct plan *plan);
void plan_groups(struct plan *plan);
void plan_routes(struct plan *plan);
void plan_checks(struct plan *plan);
void plan_priorities(struct plan *plan);
void plan_hook(struct plan *plan);

/* plan.c: what several of them need */

/* A name that vipgossip.conf takes, from any text; "" if nothing is left of it. */
const char *plan_name(struct pool *pool, const char *text);

/* The next section of that keyword of a host, after `before` or the first one. */
const struct statement *plan_next_section(const struct host *host, const char *keyword,
                                          const struct statement *before);

/* The section `keyword NAME`, in the file of this node or else in any. */
const struct statement *plan_find_section(const struct plan *plan, int node, const char *keyword,
                                          const char *name);

/* The instances that a VIP has on a node: number 0 and 1, NULL if there are not so many. */
const struct statement *plan_instance(const struct plan_vip *vip, unsigned node, unsigned number);

/* The sync group of an instance, NULL if it is in none. */
const struct statement *plan_group_of(const struct plan *plan, int node,
                                      const struct statement *instance);

/* The interface that an address without dev is on; "" if the files do not say. */
const char *plan_interface(const struct plan *plan, int node, const struct statement *instance);

/* The interface `name`, or the one below it if it is keepalived's own and goes with it (use_vmac).
 */
const char *plan_device(const struct plan *plan, int node, const char *name);

#endif

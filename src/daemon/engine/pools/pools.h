// SPDX-License-Identifier: MIT
/* pools: what the engine knows about the services that request pool addresses. */
#pragma once

#include "pools/egress_link.h"
#include "pools/inventories.h"

/* Who wants a pool address. */
struct demand {
    const char *name; /* of the service; NULL if the address is free */
    struct pool_service service;
    bool is_starting; /* its best container is expected to improve soon */
};

/* The last container that an inventory has listed for a pool address. */
struct last_tenant {
    struct ipc_tenant tenant; /* its id is 0 if there is none */
    uint32_t node_id;         /* ID_NONE once that node has reported the container's end */
    unsigned missed_s;        /* seconds for which it still counts as lost with its node */
};

struct pool_address {
    struct last_tenant last;
    bool is_wanted;   /* from the demand, which is too costly to find for every verdict */
    bool is_starting; /* likewise */
    struct ipc_tenants reported; /* the checker's last report */
    struct ipc_pool_order order;
    bool is_order_due;
    struct tenancy_view view;    /* the core's view when `shown_id` was last updated */
    struct ipc_tenant announced; /* the service in the last event; `id` is 0 for a free address */
    char last_service[CONF_NAME_MAX +
                      1]; /* the last announced service, even if the address is free */
    uint32_t shown_id;    /* id of the service that status shows */
    bool is_ready;        /* that service has a ready container */
    struct mono since;    /* when `shown_id` or `is_ready` last changed */
};

struct pools {
    struct pool_address addresses[VIPS_MAX];
    struct inventories inventories;
    struct egress_link egress;
    struct ipc_mistakes mistakes; /* the checker's last report */
    unsigned silent_s;            /* seconds since that report, capped */
    bool is_silent;               /* that has lasted too long to trust the report */
    bool is_changed;              /* core and peers have yet to learn of a report */
    uint64_t changes_seen;        /* `inventories.changes` when `shown_id` was last updated */
};

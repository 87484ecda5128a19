// SPDX-License-Identifier: MIT
/* pools: what the engine knows about the services that request pool addresses. */
#pragma once

#include "ipc/connections.h"
#include "pools/inventories.h"

/* Who wants a pool address. */
struct demand {
    const char *name; /* of the service; nullptr if the address is free */
    struct pool_service service;
    bool is_starting; /* its best container is expected to improve soon */
};

/* The last container that an inventory has listed for a pool address. */
struct last_tenant {
    struct ipc_tenant tenant; /* its id is 0 if there is none */
    uint32_t node_id;         /* ID_NONE once that node has reported the container's end */
    unsigned missed_s;        /* seconds for which it still counts as lost with its node */
    struct mono unlisted_at;  /* when the last inventory dropped it, or 0 */
    bool lingers;             /* it still runs, IPC_LINGER_S after its stop signal */
};

struct pool_address {
    struct last_tenant last;
    bool is_wanted;   /* from the demand, which is too costly to find for every verdict */
    bool is_starting; /* likewise */
    bool is_removed;  /* the managers of its last service's swarm miss no task of it */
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

/* State of egress_link.c. */
struct egress_link {
    uint32_t vips;      /* bit per VIP for which a container on this node has had the label */
    uint32_t elsewhere; /* those of them that another node holds, as last sent */
    const struct ipc_egress_counts *counts; /* nullptr unless a status reply is being packed */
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

struct engine;

/* --- pools.c --- */

void pools_on_tenants(struct engine *engine, const struct ipc_tenants *tenants);
void pools_on_mistakes(struct engine *engine, const struct ipc_mistakes *mistakes);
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

/* --- demand.c --- */

/* Returns who wants a pool address. The result is valid until an inventory changes. */
struct demand demand_find(const struct engine *engine, uint8_t vip);
/* Notes the service that the inventories now show for the address. */
void demand_note_service(struct engine *engine, uint8_t vip, const struct pool_service *service);
/* Returns true if the demand has changed, as when a container that was lost with its node is no
 * longer missed. Call every second. */
bool demand_every_second(struct engine *engine);

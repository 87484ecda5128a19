// SPDX-License-Identifier: MIT
/*
 * inventories: the inventory of every live node. A record carries only the version of its author's
 * inventory, and a node that has another version fetches the bytes in parcels [SPEC R136]. Loss,
 * restarts and late joins therefore need no special handling, and an idle cluster sends nothing.
 */
#pragma once

#include "core/view.h"
#include "pools/inventory.h"

/* A peer's inventory, and the transfer of a newer one. */
struct inventories_peer {
    struct inventory *inventory; /* nullptr: none */
    uint32_t version;            /* of `inventory`, or of the transfer if one runs */
    bool is_fetching;
    uint8_t *bytes;  /* allocated when the first chunk arrives */
    uint32_t length; /* bytes received */
    uint32_t total;
    uint64_t wait_ns; /* the timeout of the next request */
    struct mono next; /* when to send it */
};

/* Zero-initialize, and set the first three fields. */
struct inventories {
    void (*send)(void *arg, const struct ipc_preserve_parcel *parcel);
    void *arg;
    uint8_t self;     /* this node's slot */
    uint64_t changes; /* incremented whenever an inventory changes */
    struct inventory own;
    struct inventory_bytes encoded; /* `own` */
    struct inventories_peer peers[NODES_MAX];
};

void inventories_free(struct inventories *all);

/* Offers `own` to the peers, after the caller has changed it. */
void inventories_publish(struct inventories *all);

/* Notes the version in a peer's record (0 if the peer is not alive), and requests that inventory if
 * necessary. Returns when to call again, or MONO_NEVER. */
struct mono inventories_sync(struct inventories *all, uint8_t peer, uint32_t version,
                             struct mono now);

/* Returns false if the parcel is not a valid message about an inventory. */
bool inventories_receive(struct inventories *all, const struct ipc_preserve_parcel *parcel);

/* Returns the inventory of a node, which is empty if none is known. */
const struct inventory *inventories_of(const struct inventories *all, uint8_t node);

/* Returns a mistake of any node with this kind and subject, or nullptr. */
const struct ipc_mistake *inventories_find_mistake(const struct inventories *all, uint32_t kind,
                                                   const char *subject);
/* Returns false for a report that is nobody's mistake, or follows from another. */
bool inventories_should_show(const struct inventories *all, const struct ipc_mistake *mistake);

/* The service that a pool address belongs to. */
struct pool_service {
    uint32_t id;                     /* ID_NONE: the address is free */
    bool is_ready;                   /* it has a ready container on some node */
    const struct ipc_tenant *tenant; /* its name and ports; nullptr if no inventory lists it */
    uint8_t node;                    /* whose inventory has `tenant` */
};

/* Describes the service that has the address or would get it. `id` is the id of the VIP's name. */
struct pool_service inventories_service(const struct inventories *all, const struct core *core,
                                        uint8_t vip, uint32_t id);

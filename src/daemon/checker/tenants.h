// SPDX-License-Identifier: MIT
/*
 * Derives from a table of containers which services request each pool address, where its ports
 * lead, and which labels are wrong. It does no I/O.
 */
#ifndef CHECKER_TENANTS_H
#define CHECKER_TENANTS_H

#include "docker_containers.h"

#include "ipc/ports.h"

struct tenants {
    /* Set by the caller. */
    struct containers *containers;
    const struct conf *conf;
    uint32_t vips; /* one bit per VIP of the pools on this Docker socket */
    uint64_t now_ns;
    struct ipc_mistakes *mistakes; /* is added to */

    uint32_t pending; /* one bit per VIP whose tenants may change with a lookup that is due */
    uint64_t next_ns; /* when the passing of time may change the result; 0: never */
};

/* Reads the labels of all containers, and marks the facts that are wanted. Call it first. */
void tenants_survey(struct tenants *tenants);

/* What one address is used for. The first tenant is ready as soon as a container is. The caller has
 * to wait for the mapping. */
struct tenancy {
    struct ipc_tenants report;
    struct ipc_mapping mapping;
};

/* Derives the tenancy of a VIP. The services with the IDs `preferred` come first, in that order,
 * and the others from the oldest to the newest. */
void tenants_derive(struct tenants *tenants, unsigned vip, const uint32_t preferred[static 2],
                    struct tenancy *ret);

#endif

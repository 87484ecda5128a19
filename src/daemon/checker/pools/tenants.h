// SPDX-License-Identifier: MIT
/*
 * tenants: groups the surveyed containers of a pool address into services, and derives where its
 * ports lead. The core chooses among the services. This module does no I/O.
 */
#pragma once

#include "pools/survey.h"

#include "ipc/ports.h"

/* What one address is used for. The first tenant is ready as soon as a container is. The caller has
 * to wait for the mapping. */
struct tenancy {
    struct ipc_tenants report;
    struct ipc_mapping mapping;
};

/* Derives the tenancy of a VIP. The service with the ID `chosen` comes first, and the others from
 * the oldest to the newest. */
void tenants_derive(const struct survey *survey, unsigned vip, uint32_t chosen,
                    struct tenancy *ret);

/* Notes whether the ports of a service could be mapped. After a refusal it counts as down even
 * while another service comes first, or the two would take turns for ever. */
void tenants_note_refusal(const struct survey *survey, unsigned vip, uint32_t id, bool is_refused);

// SPDX-License-Identifier: MIT
/* Reads the labels with which a container requests pool addresses, and finds their mistakes. */
#pragma once

#include "ipc/pool.h"

#include <jansson.h>

#define LABEL_ADDRESS         "vipgossip.address"
#define LABEL_PORTS           "vipgossip.ports"
#define LABEL_EGRESS          "vipgossip.egress"
#define LABEL_SWARM_SERVICE   "com.docker.swarm.service.name"
#define LABEL_COMPOSE_SERVICE "com.docker.compose.service"

/* What a container requests. */
struct labels {
    char service[CONF_NAME_MAX + 1];
    uint32_t id; /* see struct ipc_tenant */
    bool is_of_swarm;
    unsigned address_count;
    struct conf_address addresses[2]; /* one of each family */
    uint16_t port_count;
    struct ipc_port ports[IPC_PORTS_MAX];
    bool wants_egress;
};

/* Returns true if any label is meant for vipgossip, even a misspelt one. */
bool labels_are_ours(json_t *labels);

/* Containers from `docker compose run` carry their service's labels but are not part of it. */
bool labels_are_one_off(const json_t *labels);

/* Reads an entry of /containers/json. A label that is also among `inherited`, those of the image,
 * does not count. After a mistake in the ports, `ret` has no address. */
void labels_read(const json_t *entry, const json_t *inherited, struct labels *ret,
                 struct ipc_mistakes *mistakes);

/* Reads the name and the addresses of an entry of /services. A job, or a service that is scaled to
 * 0, has no address. */
void labels_read_service(const json_t *service, struct labels *ret);

/* Finds the labels that the services in a reply to /services have, but their containers lack. */
void labels_check_services(const json_t *services, struct ipc_mistakes *mistakes);

/* Adds a mistake, unless the list has it already. A full list is shared among the services. */
void labels_add_mistake(struct ipc_mistakes *mistakes, enum ipc_mistake_kind kind,
                        const char *service, const char *subject);

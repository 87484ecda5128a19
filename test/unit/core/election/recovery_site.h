// SPDX-License-Identifier: MIT
/* A simulated cluster whose service runs only on the holder, with a holder_only check at its
 * defaults. The site stands in for systemd and the checker, and judges as a client would. */
#pragma once

#include "cluster.h"

#define SITE_NODES_MAX 4
#define START_PERIOD_S 30
#define TRY_S          (START_PERIOD_S + 6) /* the longest time that one broken node may cost */
#define GOOD_MINUTE_S  60
#define REACTION_S     (START_PERIOD_S + 4)
#define FIRST_PAUSE_S  (2 * REACTION_S)

enum service {
    WORKS,
    STARTS_SLOWLY,
    FAILS_TO_START,
    HANGS,
    CRASHES, /* a few seconds after each start */
    SERVICE_COUNT,
};

/* Clients use the last VIP. */
enum layout {
    ONE_VIP,
    GROUP,        /* two VIPs in a group; the check names only the last */
    SHARED_CHECK, /* two VIPs without a group; the check applies to both */
    OTHER_VIP,    /* the first of two VIPs has nothing to do with the service */
    LAYOUT_COUNT,
};

enum site_check {
    SERVICE_CHECK,
    ORDINARY_CHECK, /* runs on every node, for the last VIP */
};

struct site_node {
    enum service service;
    unsigned start_s; /* how long a service that WORKS needs to start */
    bool has_exited;  /* the service is gone until the node's next takeover */
    bool fails_ordinary_check;
    bool is_starting;
    uint64_t started_ns;
};

struct site {
    /* Set before site_start(): */
    struct cluster_config config;
    enum layout layout;
    bool is_first_vip_closed; /* it has fail_open = no */

    struct cluster *cluster;
    struct site_node nodes[SITE_NODES_MAX];
    uint8_t vip;
    unsigned moves[2]; /* of each VIP */
};

/* Starts the nodes, and lets a good minute pass. The caller frees `site->cluster`. */
void site_start(struct site *site);
void site_run(struct site *site, unsigned seconds);
void site_stall_checker(struct site *site, uint8_t node, bool is_stalled);

/* Returns the holder of the clients' VIP, or NODE_NONE unless there is exactly one. */
uint8_t site_holder(const struct site *site);
bool site_is_served(const struct site *site);
/* Do the node's status and its record both show that the service's check has failed? */
bool site_warns_of(const struct site *site, uint8_t node);

// SPDX-License-Identifier: MIT
/*
 * vipgossip-cloud: a hook that has a cloud's API move the addresses of a VIP to this node.
 *
 *   main          arguments, environment, exit code
 *   move          the order of the requests, which is the same for every provider
 *   aws, digitalocean, hetzner   the requests
 *   rest          what the JSON APIs have in common: a bearer token, errors, actions
 *   http          one request
 */
#pragma once

#include "conf/conf.h"

#include <curl/curl.h>
#include <netinet/in.h>
#include <stddef.h>
#include <stdint.h>

#define CLOUD_ID_MAX     64
#define CLOUD_SECRET_MAX 8192 /* session tokens of AWS have no documented limit */
#define CLOUD_URL_MAX    512

enum outcome {
    OUTCOME_DONE,
    OUTCOME_RETRY,   /* in progress, or a transient failure */
    OUTCOME_REFUSED, /* needs an operator, so this call does not try again */
};

struct call {
    const struct provider *provider;
    const char *api;        /* base URL; nullptr: AWS derives it from the region */
    const char *metadata;   /* base URL */
    const char *token_file; /* may be nullptr */
    const char *instance;   /* --instance; nullptr: query the metadata service */
    const char *region;     /* --region, or nullptr; AWS only */
    const char *vip;
    const char *socket; /* the daemon's control socket */
    bool is_reassert;   /* `reassert` event: the addresses may already be assigned here */
    bool is_routed;     /* the VIP was on lo when the call began */

    CURL *curl;
    int64_t deadline_ms;  /* on the clock of clock_now_ms() */
    int64_t timeout_ms;   /* hook_timeout */
    int64_t throttled_ms; /* rate limit: send no request before this time */
    char token[CLOUD_SECRET_MAX];
    struct {
        char session[CLOUD_SECRET_MAX]; /* session token for the metadata service */
        char key_id[256];
        char secret_key[256];
        char region[CLOUD_ID_MAX];
    } aws;
    char error[256];  /* why the last unsuccessful step failed */
    char warning[64]; /* appended to the success message; may be empty */
};

enum place {
    PLACE_NOWHERE, /* unassigned, or the API does not say */
    PLACE_ELSEWHERE,
    PLACE_IN_TRANSIT,
    PLACE_HERE,
};

struct move {
    char address[INET6_ADDRSTRLEN];
    struct conf_address ip;
    char target[CLOUD_ID_MAX];   /* this node's server, droplet or network interface */
    char resource[CLOUD_ID_MAX]; /* Hetzner: id of the floating IP; AWS: MAC address of `target` */
    enum place place;
    int64_t action;       /* id of the running asynchronous action; 0: none */
    bool must_unassign;   /* the API requires unassigning the address from its server first */
    int64_t owner;        /* with PLACE_ELSEWHERE: id of the server that has the address */
    int64_t former_owner; /* id of the server that this call took the address from; 0: none */
    int64_t listed_by_ms; /* deadline for the API to list the assignment */
    bool is_rejected;     /* the last request to assign the address failed */
    bool is_completed;    /* DigitalOcean: the last action has completed */
    bool is_located;      /* the last lookup has succeeded */
    bool was_elsewhere;   /* an earlier lookup in this call did not find the address here */
    enum outcome outcome;
};

/* A step that does not return OUTCOME_DONE puts the reason into call->error. */
typedef enum outcome provider_step(struct call *call, struct move *move);

struct rest_reply;

struct provider {
    const char *name;
    const char *api;
    const char *metadata;
    const char *id_path;    /* for rest_prepare(): where the metadata service has the server's id */
    provider_step *prepare; /* gets the credentials and sets `target` */
    provider_step *locate;  /* sets `place` */
    provider_step *assign;  /* assigns, or unassigns if `must_unassign`; may set it or `action` */
    provider_step *await;   /* polls `action` once; nullptr if the API has no actions */
    /* For rest_send(): records a reply whose status is not 2xx. */
    enum outcome (*reject)(struct call *call, const struct rest_reply *reply);
};

extern const struct provider aws_provider;
extern const struct provider digitalocean_provider;
extern const struct provider hetzner_provider;

/* Moves the addresses concurrently, while this node holds their VIP and until call->deadline_ms at
 * the latest. Prints one line and returns the hook's exit code. */
int move_all(struct call *call, struct move *moves, size_t count);

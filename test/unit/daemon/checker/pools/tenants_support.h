// SPDX-License-Identifier: MIT
/* A host with a pool and scripted replies from Docker, for survey.c and tenants.c.
 */
#ifndef TEST_TENANTS_SUPPORT_H
#define TEST_TENANTS_SUPPORT_H

#include "docker/docker.h"
#include "pools/outages.h"
#include "pools/tenants.h"

#include "common/span.h"

#include <arpa/inet.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

enum {
    V4,
    OTHER,
    V6,
    PLAIN
};

#define AT_V4   "'vipgossip.address':'10.0.0.1'"
#define WEB     "'com.docker.swarm.service.name':'web'," AT_V4
#define PORT_80 ",'vipgossip.ports':'80'"

/* A host, and what Docker would reply there. The JSON in this file has ' for ". */
struct host {
    struct conf conf;
    struct containers containers;
    json_t *list;
    const char *replies[CONTAINER_FACTS]; /* nullptr: no reply yet */
    long status;                          /* of the replies about images */
    unsigned lookups[CONTAINER_FACTS];
    uint64_t now_ns;
    uint32_t chosen;
    bool is_podman;
    struct probes probes;             /* only leads back to the host */
    enum probe_outcome outcomes[256]; /* by the last byte of the address */
    uint32_t refused[256]; /* likewise: the ports that refuse, although another accepts */
    int exit_code;         /* for the events */
    struct tenancy of[PLAIN];
    struct ipc_mistakes mistakes;
    char text[1024];
};

[[gnu::format(printf, 1, 2)]]
json_t *parse(const char *format, ...);
/* Returns a reply to a request that has just been sent. The caller frees its `json`. */
struct containers_reply reply_of(struct host *host, const json_t *json);
void take_list(struct host *host, struct containers_reply reply);
struct survey survey_of(struct host *host);
void derive(struct host *host);
/* Answers the lookups that become due, `wait_ms` from now. */
void settle(struct host *host, uint64_t wait_ms);
void list(struct host *host);
/* Applies an event, without any lookup. */
void emit(struct host *host, const char *id, const char *action);
/* Adds a healthy container to the list. The first one has the address 172.17.0.2. */
json_t *add(struct host *host, const char *name, const char *labels);
void set(json_t *entry, const char *members);
void clear(struct host *host);
/* Describes an address as "healthy! degraded? other 80>80 172.17.0.2 (stopping)", followed by the
 * mistakes. */
const char *describe(struct host *host, unsigned vip);
int set_up(void **state);
int tear_down(void **state);

#define EXPECT(vip, text) assert_string_equal(describe(host, vip), text)
#define TEST(name)        cmocka_unit_test_setup_teardown(name, set_up, tear_down)

#endif

// SPDX-License-Identifier: MIT
/* From Docker's replies and events to the tenants, mappings and mistakes of a pool. */
#include "tenants.h"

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
    const char *replies[CONTAINER_FACTS]; /* NULL: no reply yet */
    long status;                          /* of the replies about images */
    unsigned lookups[CONTAINER_FACTS];
    uint64_t now_ns;
    uint32_t preferred[2];
    struct tenancy of[PLAIN];
    struct ipc_mistakes mistakes;
    char text[1024];
};

static json_t *parse(const char *format, ...) __attribute__((format(printf, 1, 2)));

static json_t *parse(const char *format, ...)
{
    char text[2048];
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    for (char *quote = strchr(text, '\''); quote != NULL; quote = strchr(quote, '\''))
        *quote = '"';
    json_t *json = json_loads(text, 0, NULL);

    assert_non_null(json);
    return json;
}

/* Returns a reply to a request that has just been sent. The caller frees its `json`. */
static struct containers_reply reply_of(struct host *host, const json_t *json)
{
    const char *text = json_dumps(json, 0);

    host->now_ns++;
    return (struct containers_reply){200, text, strlen(text), host->now_ns, host->now_ns};
}

static void take_list(struct host *host, struct containers_reply reply)
{
    assert_true(containers_take_list(&host->containers, &reply));
    containers_end_listing(&host->containers, reply.sent_ns);
    free((void *)(uintptr_t)reply.json);
}

static void derive(struct host *host)
{
    struct tenants tenants = {.containers = &host->containers,
                              .conf = &host->conf,
                              .vips = (1U << PLAIN) - 1,
                              .now_ns = host->now_ns,
                              .mistakes = &host->mistakes};

    host->mistakes.count = 0;
    tenants_survey(&tenants);
    for (unsigned vip = 0; vip < PLAIN; vip++)
        tenants_derive(&tenants, vip, host->preferred, &host->of[vip]);
}

static void look_up(struct host *host, const struct container *container, enum container_fact fact)
{
    json_t *json =
        fact == CONTAINER_ENTRY ? json_incref(host->list) : parse("%s", host->replies[fact]);
    struct containers_reply reply = reply_of(host, json);

    reply.status = fact == CONTAINER_IMAGE ? host->status : 200;
    host->lookups[fact]++;
    assert_true(containers_take_fact(&host->containers, container->id, fact, &reply));
    free((void *)(uintptr_t)reply.json);
    json_decref(json);
}

/* Answers the lookups that become due, `wait_ms` from now. */
static void settle(struct host *host, uint64_t wait_ms)
{
    host->now_ns += wait_ms * NS_PER_MS;
    for (unsigned fact = 0; fact < CONTAINER_FACTS; fact++) {
        derive(host);
        for (const struct container *each = host->containers.first; each != NULL; each = each->next)
            if ((container_due(each) >> fact & 1) != 0 && host->replies[fact] != NULL)
                look_up(host, each, (enum container_fact)fact);
    }
    derive(host);
}

static void list(struct host *host)
{
    take_list(host, reply_of(host, host->list));
    settle(host, 0);
}

/* Applies an event, without any lookup. */
static void emit(struct host *host, const char *id, const char *action)
{
    json_t *event =
        parse("{'Type':'%s','Action':'%s','Actor':{'ID':'%s','Attributes':"
              "{'signal':'15','container':'%s','name':'bridge'}}}",
              strstr(action, "connect") != NULL ? "network" : "container", action, id, id);

    assert_true(containers_take_event(&host->containers, event, ++host->now_ns));
    json_decref(event);
    derive(host);
}

/* Adds a healthy container to the list. The first one has the address 172.17.0.2. */
static json_t *add(struct host *host, const char *name, const char *labels)
{
    const size_t n = json_array_size(host->list);
    json_t *entry =
        parse("{'Id':'%s','Names':['/%s'],'ImageID':'sha256:1','Created':%zu,'State':'running',"
              "'Status':'Up (healthy)','Labels':{%s},'NetworkSettings':{'Networks':{'bridge':"
              "{'Gateway':'172.17.0.1','IPAddress':'172.17.0.%zu'}}},'Ports':["
              "{'IP':'0.0.0.0','PrivatePort':80,'PublicPort':32768,'Type':'tcp'},"
              "{'IP':'::','PrivatePort':80,'PublicPort':32769,'Type':'tcp'},"
              "{'IP':'0.0.0.0','PrivatePort':53,'PublicPort':53,'Type':'udp'},"
              "{'IP':'127.0.0.1','PrivatePort':81,'PublicPort':81,'Type':'tcp'},"
              "{'PrivatePort':82,'Type':'tcp'}]}",
              name, name, 100 + n, labels, n % 250 + 2);

    assert_int_equal(json_array_append_new(host->list, entry), 0);
    return entry;
}

static void set(json_t *entry, const char *members)
{
    assert_int_equal(json_object_update_new(entry, parse("{%s}", members)), 0);
}

static void clear(struct host *host)
{
    containers_free(&host->containers);
    host->containers.is_listed = false;
    assert_int_equal(json_array_clear(host->list), 0);
}

/* Describes an address as "ready! other 80>80 172.17.0.2 (stopping)", followed by the mistakes. */
static const char *describe(struct host *host, unsigned vip)
{
    static const char *const kinds[IPC_MISTAKE_KIND_COUNT] = {
        "",       "docker",    "outside",    "address",  "ports",   "unpublished", "misspelt",
        "deploy", "inherited", "no-address", "unmapped", "proxied", "network",     "lookup"};
    const struct ipc_tenants *report = &host->of[vip].report;
    const struct ipc_mapping *mapping = &host->of[vip].mapping;
    FILE *out = fmemopen(host->text, sizeof(host->text), "w");
    char text[CONF_ADDRESS_TEXT];

    assert_non_null(out);
    (void)fputc(' ', out);
    for (const struct ipc_tenant *each = report->tenants; each < report->tenants + report->count;
         each++)
        (void)fprintf(out, "%s%s ", each->service, each->is_ready != 0 ? "!" : "");
    for (const struct ipc_port *each = mapping->ports; each < mapping->ports + mapping->port_count;
         each++)
        (void)fprintf(out, "%u>%u%s ", each->port, each->target,
                      each->protocol == IPPROTO_UDP ? "u" : "");
    for (unsigned i = 0; i < mapping->replica_count; i++)
        (void)fprintf(out, mapping->replicas[i].is_stopping != 0 ? "(%s) " : "%s ",
                      conf_address_text(&mapping->replicas[i].address, false, text));
    for (unsigned i = 0; i < host->mistakes.count; i++)
        (void)fprintf(out, "%s[%s] ", kinds[host->mistakes.mistakes[i].kind],
                      host->mistakes.mistakes[i].subject);
    assert_int_equal(fclose(out), 0);
    host->text[strlen(host->text) - 1] = '\0';
    return host->text[0] != '\0' ? host->text + 1 : "";
}

#define EXPECT(vip, text) assert_string_equal(describe(host, vip), text)

static int set_up(void **state)
{
    static const char *const names[] = {"10.0.0.1", "10.0.0.2", "fd00::1", "10.0.0.9"};
    struct host *host = calloc(1, sizeof(*host));

    if (host == NULL)
        return -1;
    for (unsigned vip = 0; vip <= PLAIN; vip++) {
        (void)snprintf(host->conf.vips[vip].name, CONF_NAME_MAX, "%s", names[vip]);
        host->conf.vips[vip].address_first = (uint16_t)vip;
        assert_true(conf_address_parse(names[vip], &host->conf.addresses[vip]));
    }
    for (unsigned fact = 0; fact < CONTAINER_FACTS; fact++)
        host->replies[fact] = "{}";
    host->list = json_array();
    host->status = 200;
    host->now_ns = NS_PER_S;
    *state = host;
    return 0;
}

static int tear_down(void **state)
{
    struct host *host = *state;

    containers_free(&host->containers);
    json_decref(host->list);
    free(host);
    return 0;
}

static void test_labels_give_a_tenant_or_a_mistake(void **state)
{
    static const char *const cases[][2] = {
        {AT_V4, "a!"},
        {"'vipgossip.address':' FD00:0::1 , 10.0.0.1,10.0.0.1,'", "a!"},
        {"'vipgossip.address':'10.0.0.1,fd00::2'", "a! outside[fd00::2]"},
        {"'vipgossip.address':'10.0.0.9'", "outside[10.0.0.9]"},
        {"'vipgossip.address':'10.0.0.1,10.0.0.2'", "address[10.0.0.1,10.0.0.2]"},
        {"'vipgossip.address':'10.0.0.1/24'", "address[10.0.0.1/24]"},
        {"'vipgossip.address':''", "address[]"},
        {"'vipgossip.ports':'80'", "no-address[]"},
        {AT_V4 ",'vipgossip.ports':'80, 80/TCP,443 : 80,5:53/udp,'",
         "a! 80>80 443>80 5>53u 172.17.0.2"},
        {AT_V4 ",'vipgossip.ports':'80,80:81'", "ports[80:81]"},
        {AT_V4 ",'vipgossip.ports':'65616'", "ports[65616]"},
        {AT_V4 ",'vipgossip.ports':'0'", "ports[0]"},
        {AT_V4 ",'vipgossip.ports':'80 443'", "ports[80 443]"},
        {AT_V4 ",'vipgossip.ports':'80/sctp'", "ports[80/sctp]"},
        {AT_V4 ",'vipgossip.ports':''", "ports[]"},
        {AT_V4 ",'vipgossip.ports':'80,53,80/udp'", "unpublished[53] unpublished[80/udp]"},
        {AT_V4 ",'vipgossip.ports':'81,82,80:22'",
         "unpublished[81] unpublished[82] unpublished[22]"},
        {"'vipgosip.address':'10.0.0.1'" PORT_80, "misspelt[vipgosip.address]"},
        {"'vipgossip_address':'10.0.0.1'", "misspelt[vipgossip_address]"},
        {"'VIPGOSSIP.ADDRESS':'10.0.0.1'", "misspelt[VIPGOSSIP.ADDRESS]"},
        {"'vipgossip.ip':'10.0.0.1'", "misspelt[vipgossip.ip]"},
        {AT_V4 ",'vipgossip.port':'80'", "misspelt[vipgossip.port]"},
        {AT_V4 ",'vipgossip.note':'x'", "a! misspelt[vipgossip.note]"},
        {"'vipgossip':'true','traefik.http.services.vipgossip.port':'1','vip.address':'1'", ""},
        {AT_V4 ",'com.docker.compose.service':'web'", "web!"},
        {AT_V4 ",'com.docker.compose.service':'web','com.docker.compose.oneoff':'True'", ""},
    };
    struct host *host = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        clear(host);
        (void)add(host, "a", cases[i][0]);
        list(host);
        EXPECT(V4, cases[i][1]);
    }
}

static void test_a_label_from_the_image_does_not_count(void **state)
{
    static const char *const cases[][2] = {
        {"{'Config':{'Labels':{" AT_V4 "}}}", "inherited[vipgossip.address] no-address[]"},
        {"{'Config':{'Labels':{'a':'b'" PORT_80 "}}}", "inherited[vipgossip.ports]"},
        {"{'Config':{'Labels':{'vipgossip.address':'10.0.0.2'}}}", "web! 80>80 172.17.0.2"},
        {NULL, ""},
    };
    struct host *host = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        clear(host);
        host->replies[CONTAINER_IMAGE] = cases[i][0];
        (void)add(host, "a", WEB PORT_80);
        list(host);
        EXPECT(V4, cases[i][1]);
    }
    host->replies[CONTAINER_IMAGE] = "{}";
    host->status = 500;
    settle(host, 0);
    EXPECT(V4, "lookup[Docker replied to /images/ID/json with HTTP status 500]");
    assert_string_equal(host->mistakes.mistakes[0].service, "web");
    clear(host);
    (void)add(host, "a", WEB PORT_80);
    host->status = 403;
    list(host);
    EXPECT(V4, "docker[Docker replied to /images/ID/json with HTTP status 403: allow it in the "
               "socket proxy]");
    host->status = 404;
    settle(host, 0);
    EXPECT(V4, "web! 80>80 172.17.0.2");
}

static void test_a_replica_leaves_with_its_event(void **state)
{
    static const char *const cases[][2] = {
        {"kill", "80>80 (172.17.0.2)"},
        {"pause", "web 80>80 (172.17.0.2)"},
        {"health_status: unhealthy", "web 80>80 (172.17.0.2)"},
        {"die", ""},
        {"disconnect", ""},
    };
    struct host *host = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        clear(host);
        (void)add(host, "a", WEB PORT_80);
        list(host);
        emit(host, "a", cases[i][0]);
        EXPECT(V4, cases[i][1]);
    }
    list(host); /* Docker still lists the address that it has freed */
    EXPECT(V4, "");
    emit(host, "a", "connect");
    assert_int_equal(host->of[V4].mapping.replica_count, 0);
    settle(host, 100);
    EXPECT(V4, "web! 80>80 172.17.0.2");
}

static void test_a_slow_list_revives_no_container_and_loses_none(void **state)
{
    struct host *host = *state;

    list(host);
    (void)add(host, "a", WEB PORT_80);
    const struct containers_reply slow = reply_of(host, host->list);

    (void)add(host, "b", WEB PORT_80);
    assert_int_equal(json_array_remove(host->list, 0), 0);
    emit(host, "a", "die");
    emit(host, "b", "start");
    settle(host, 0);
    take_list(host, slow);
    settle(host, 0);
    EXPECT(V4, "web! 80>80 172.17.0.3");
}

static void test_a_replica_without_a_health_check_gets_time_to_listen(void **state)
{
    struct host *host = *state;

    list(host);
    set(add(host, "a", WEB PORT_80), "'Status':'Up'");
    emit(host, "a", "start");
    settle(host, 140);
    EXPECT(V4, "web");
    assert_true(host->of[V4].report.tenants[0].is_starting);
    settle(host, 20);
    EXPECT(V4, "web! 80>80 172.17.0.2");
    assert_true(host->of[V4].report.tenants[0].is_starting);
    set(add(host, "b", WEB PORT_80), "'Status':'Up'");
    emit(host, "b", "start");
    settle(host, 900);
    assert_false(host->of[V4].report.tenants[0].is_starting);
    EXPECT(V4, "web! 80>80 172.17.0.2");
    settle(host, 200);
    EXPECT(V4, "web! 80>80 172.17.0.3 172.17.0.2");
    set(add(host, "c", WEB PORT_80), "'Status':'Up'");
    emit(host, "c", "start");
    settle(host, 300);
    emit(host, "a", "kill");
    emit(host, "b", "die");
    EXPECT(V4, "web! 80>80 172.17.0.4 (172.17.0.2)");
}

static void test_a_restart_that_no_event_tells_of_makes_a_new_replica(void **state)
{
    struct host *host = *state;
    json_t *entry = add(host, "a", WEB PORT_80);

    host->replies[CONTAINER_GATEWAY] = "{'Containers':{'a':{'IPv4Address':'172.18.0.5/16'}}}";
    set(entry, "'NetworkSettings':{'Networks':{'overlay':{'Gateway':'','EndpointID':'1'}}}");
    list(host);
    EXPECT(V4, "web! 80>80 172.18.0.5");
    host->replies[CONTAINER_GATEWAY] = NULL;
    set(entry, "'NetworkSettings':{'Networks':{'overlay':{'Gateway':'','EndpointID':'2'}}}");
    const uint64_t id = host->of[V4].mapping.replicas[0].id;

    list(host);
    EXPECT(V4, "web");
    host->replies[CONTAINER_GATEWAY] =
        "{'Containers':{'a':{'IPv4Address':'172.18.0.5/16','EndpointID':'3'}}}";
    settle(host, 0);
    EXPECT(V4, "web! 80>80 172.18.0.5");
    assert_int_not_equal(host->of[V4].mapping.replicas[0].id, id);
}

static void test_podman_is_asked_for_the_health_but_not_forever(void **state)
{
    struct host *host = *state;

    host->replies[CONTAINER_DETAILS] = NULL;
    set(add(host, "a", AT_V4), "'Status':''");
    list(host);
    EXPECT(V4, "a");
    settle(host, 1001);
    EXPECT(V4, "a!");
    host->replies[CONTAINER_DETAILS] = "{'State':{'Health':{'Status':'unhealthy'}}}";
    settle(host, 0);
    EXPECT(V4, "a");
}

static void test_the_service_that_has_the_address_comes_first(void **state)
{
    struct host *host = *state;

    (void)add(host, "a", AT_V4 PORT_80);
    set(add(host, "b", AT_V4 PORT_80), "'Status':'Up (unhealthy)'");
    (void)add(host, "c", AT_V4 PORT_80);
    list(host);
    EXPECT(V4, "a! b c 80>80 172.17.0.2");
    const struct ipc_tenants before = host->of[V4].report;

    host->preferred[1] = before.tenants[2].id;
    derive(host);
    EXPECT(V4, "c! a b 80>80 172.17.0.4");
    host->preferred[0] = before.tenants[1].id;
    derive(host);
    EXPECT(V4, "b c a 80>80 (172.17.0.4)");
}

static void test_compose_projects_are_different_services(void **state)
{
    struct host *host = *state;

    (void)add(host, "a",
              AT_V4 ",'com.docker.compose.service':'w','com.docker.compose.project':'a'");
    (void)add(host, "b",
              AT_V4 ",'com.docker.compose.service':'w','com.docker.compose.project':'b'");
    list(host);
    assert_int_equal(host->of[V4].report.count, 2);
}

static void test_ports_lead_to_the_network_that_publishes_them(void **state)
{
    static const char *const cases[][2] = {
        {"'overlay':{'Gateway':'','IPAddress':'10.0.1.2'}", "web! 80>80 172.18.0.5"},
        {"'inner':{'Gateway':'1.0.0.1','IPAddress':'1.0.0.2'},'z':{'Gateway':'2.0.0.1',"
         "'IPAddress':'2.0.0.2'},'m':{'Gateway':'3.0.0.1','IPAddress':'3.0.0.2'}",
         "web! 80>80 3.0.0.2"},
        {"'a':{'Gateway':'1.0.0.1','IPAddress':'1.0.0.2'},'z':{'Gateway':'2.0.0.1',"
         "'IPAddress':'2.0.0.2','GwPriority':1}",
         "web! 80>80 2.0.0.2"},
    };
    struct host *host = *state;

    host->replies[CONTAINER_GATEWAY] = "{'Containers':{'a':{'IPv4Address':'172.18.0.5/16'}}}";
    host->replies[CONTAINER_NETWORKS] = "[{'Name':'inner','Internal':true}]";
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        clear(host);
        assert_int_equal(json_object_set_new(add(host, "a", WEB PORT_80), "NetworkSettings",
                                             parse("{'Networks':{%s}}", cases[i][0])),
                         0);
        list(host);
        EXPECT(V4, cases[i][1]);
        host->replies[CONTAINER_GATEWAY] = "{}"; /* only the first case has an overlay network */
    }
    clear(host);
    set(add(host, "b", WEB PORT_80),
        "'NetworkSettings':{'Networks':{'overlay':{'Gateway':'','IPAddress':'10.0.1.2'}}}");
    list(host);
    EXPECT(V4, "network[]");
}

static void test_a_network_without_published_ports_is_named_instead_of_the_ports(void **state)
{
    static const char *const cases[][2] = {
        {"'Ports':[],'NetworkSettings':{'Networks':{'host':{}}}", "network[host]"},
        {"'Ports':[],'HostConfig':{'NetworkMode':'host'}", "network[host]"},
        {"'Ports':[],'HostConfig':{'NetworkMode':'container:1'}", "network[container]"},
        {"'Ports':[],'NetworkSettings':{'Networks':{'lan':{}}}", "network[macvlan]"},
        {"'NetworkSettings':{'Networks':{'bridge':{},'lan':{}}}", "unpublished[22]"},
        {"'Ports':[]", "unpublished[22]"},
    };
    struct host *host = *state;

    host->replies[CONTAINER_NETWORKS] =
        "[{'Name':'bridge','Driver':'bridge'},{'Name':'lan','Driver':'macvlan'}]";
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        clear(host);
        set(add(host, "a", WEB ",'vipgossip.ports':'22'"), cases[i][0]);
        list(host);
        EXPECT(V4, cases[i][1]);
    }
}

static void test_a_start_that_no_event_tells_of_is_noticed_after_an_exit(void **state)
{
    struct host *host = *state;
    json_t *entry = add(host, "a", WEB PORT_80);

    host->replies[CONTAINER_GATEWAY] = "{'Containers':{'a':{'IPv4Address':'172.18.0.5/16'}}}";
    set(entry, "'Status':'Up','NetworkSettings':{'Networks':{'overlay':{'Gateway':''}}}");
    list(host);
    emit(host, "a", "die");
    list(host); /* Docker's list may lag behind the event */
    EXPECT(V4, "");
    containers_forget_events(&host->containers);
    host->replies[CONTAINER_GATEWAY] = "{'Containers':{'a':{'IPv4Address':'172.18.0.6/16'}}}";
    list(host);
    EXPECT(V4, "web");
    settle(host, 160);
    EXPECT(V4, "web! 80>80 172.18.0.6");
}

static void test_the_mistakes_of_one_service_do_not_hide_those_of_another(void **state)
{
    struct host *host = *state;

    (void)add(host, "a", "'vipgossip.address':'10.0.0.9'");
    (void)add(host, "b", AT_V4 ",'vipgossip.ports':'1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16,17'");
    (void)add(host, "c", "'vipgossip.address':'10.0.0.8'");
    list(host);
    assert_non_null(strstr(describe(host, V4), "outside[10.0.0.8] unpublished[1] "));
    assert_non_null(strstr(describe(host, V4), " unpublished[14] outside[10.0.0.9]"));
}

static void test_ipv6_goes_through_the_proxy_unless_the_container_has_an_address(void **state)
{
    struct host *host = *state;
    json_t *entry = add(host, "a", "'vipgossip.address':'fd00::1'" PORT_80);

    list(host);
    EXPECT(V6, "a! 80>80 172.17.0.2 proxied[fd00::1]");
    assert_int_equal(host->of[V6].mapping.replicas[0].host_ports[0], 32769);
    set(entry, "'NetworkSettings':{'Networks':{'six':{'Gateway':'172.19.0.1',"
               "'IPAddress':'172.19.0.2','GlobalIPv6Address':'fd06::2'}}}");
    list(host);
    EXPECT(V6, "a! 80>80 fd06::2");
}

static void test_many_bad_containers_cost_a_good_one_nothing(void **state)
{
    struct host *host = *state;
    char name[16];

    for (unsigned i = 0; i < 400; i++) {
        (void)snprintf(name, sizeof(name), "c%u", i);
        (void)add(host, name, i == 200 ? AT_V4 : AT_V4 ",'vipgossip.ports':'22'");
    }
    list(host);
    assert_string_equal(host->of[V4].report.tenants[0].service, "c200");
    assert_true(host->of[V4].report.tenants[0].is_ready);
    assert_int_equal(host->mistakes.count, IPC_MISTAKES_MAX);
    list(host);
    assert_int_equal(host->lookups[CONTAINER_IMAGE], 1);
    assert_int_equal(host->lookups[CONTAINER_DETAILS], 1);
}

static void test_a_label_that_only_the_swarm_service_has_is_a_mistake(void **state)
{
    struct host *host = *state;
    json_t *services = parse("[{'Spec':{'Name':'a','Labels':{'x':'y'," AT_V4 "}}},"
                             "{'Spec':{'Name':'b','Labels':{" AT_V4 PORT_80 "},"
                             "'TaskTemplate':{'ContainerSpec':{'Labels':{" AT_V4 "}}}}}]");

    labels_check_services(services, &host->mistakes);
    json_decref(services);
    EXPECT(V4, "deploy[vipgossip.address] deploy[vipgossip.ports]");
    assert_string_equal(host->mistakes.mistakes[1].service, "b");
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_labels_give_a_tenant_or_a_mistake),
        TEST(test_a_label_from_the_image_does_not_count),
        TEST(test_a_replica_leaves_with_its_event),
        TEST(test_a_slow_list_revives_no_container_and_loses_none),
        TEST(test_a_replica_without_a_health_check_gets_time_to_listen),
        TEST(test_a_restart_that_no_event_tells_of_makes_a_new_replica),
        TEST(test_podman_is_asked_for_the_health_but_not_forever),
        TEST(test_the_service_that_has_the_address_comes_first),
        TEST(test_compose_projects_are_different_services),
        TEST(test_ports_lead_to_the_network_that_publishes_them),
        TEST(test_a_network_without_published_ports_is_named_instead_of_the_ports),
        TEST(test_a_start_that_no_event_tells_of_is_noticed_after_an_exit),
        TEST(test_the_mistakes_of_one_service_do_not_hide_those_of_another),
        TEST(test_ipv6_goes_through_the_proxy_unless_the_container_has_an_address),
        TEST(test_many_bad_containers_cost_a_good_one_nothing),
        TEST(test_a_label_that_only_the_swarm_service_has_is_a_mistake),
    };

    return cmocka_run_group_tests_name("checker_tenants", tests, NULL, NULL);
}

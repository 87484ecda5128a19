// SPDX-License-Identifier: MIT
/* From Docker's replies and events to the tenants, mappings and mistakes of a pool. */
#include "tenants_support.h"

static void test_labels_give_a_tenant_or_a_mistake(void **state)
{
    static const char *const cases[][2] = {
        {AT_V4, "a!"},
        {"'vipgossip.address':' FD00:0::1 , 10.0.0.1,10.0.0.1,'", "a!"},
        {"'vipgossip.address':'10.0.0.1,fd00::2'", "a! outside[fd00::2]"},
        {"'vipgossip.address':'10.0.0.9'", "outside[10.0.0.9]"},
        {"'vipgossip.address':'10.0.0.1,10.0.0.2'", "address[10.0.0.1,10.0.0.2]"},
        {"'vipgossip.address':'10.0.0.1/24'", "a!"},
        {"'vipgossip.address':'10.0.0.1/33x'", "address[10.0.0.1/33x]"},
        {"'vipgossip.address':'[\\'10.0.0.1\\' fd00::1/64]'", "a!"},
        {"'vipgossip.address':''", "address[]"},
        {"'vipgossip.ports':'80'", "no-address[]"},
        {AT_V4 ",'vipgossip.ports':'80, 80/TCP,443 : 80,5:53/udp,'",
         "a! 80>80 443>80 5>53u 172.17.0.2"},
        {AT_V4 ",'vipgossip.ports':'80,80:81'", "ports[80:81]"},
        {AT_V4 ",'vipgossip.ports':'65616'", "ports[65616]"},
        {AT_V4 ",'vipgossip.ports':'0'", "ports[0]"},
        {AT_V4 ",'vipgossip.ports':'80 443'", "unpublished[443]"},
        {AT_V4 ",'vipgossip.ports':'\\'80\\n53 / udp\\n\\''", "a! 80>80 53>53u 172.17.0.2"},
        {AT_V4 ",'vipgossip.ports':'80-81,90 - 91:80-81/tcp'",
         "a! 80>80 81>81 90>80 91>81 172.17.0.2"},
        {AT_V4 ",'vipgossip.ports':'81-80'", "ports[81-80]"},
        {AT_V4 ",'vipgossip.ports':'80-81:80'", "ports[80-81:80]"},
        {AT_V4 ",'vipgossip.ports':'80-'", "ports[80-]"},
        {AT_V4 ",'vipgossip.ports':'1-33'", "many-ports[32]"},
        {AT_V4 ",'vipgossip.ports':'1-65535/udp'", "many-ports[32]"},
        {AT_V4 ",'vipgossip.ports':'32768'", "unpublished[32768:80]"},
        {AT_V4 ",'vipgossip.ports':'80/sctp'", "ports[80/sctp]"},
        {AT_V4 ",'vipgossip.ports':''", "ports[]"},
        {AT_V4 ",'vipgossip.ports':'80,53,80/udp'", "unpublished[53] unpublished[80/udp]"},
        {AT_V4 ",'vipgossip.ports':'81,82,80:22'", "unpublished[82] unpublished[22]"},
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
        {nullptr, ""},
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
        {"kill", "80>80 172.17.0.2"},
        {"pause", "web 80>80 (172.17.0.2)"},
        {"health_status: unhealthy", "web 80>80 (172.17.0.2)"},
        {"die", "web"},
        {"disconnect", "web"},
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
    EXPECT(V4, "web");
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

static void test_a_restart_that_no_event_tells_of_makes_a_new_replica(void **state)
{
    struct host *host = *state;
    json_t *entry = add(host, "a", WEB PORT_80);

    host->replies[CONTAINER_GATEWAY] = "{'Containers':{'a':{'IPv4Address':'172.18.0.5/16'}}}";
    set(entry, "'NetworkSettings':{'Networks':{'overlay':{'Gateway':'','EndpointID':'1'}}}");
    list(host);
    EXPECT(V4, "web! 80>80 172.18.0.5");
    host->replies[CONTAINER_GATEWAY] = nullptr;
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

    host->replies[CONTAINER_DETAILS] = nullptr;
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

    host->chosen = before.tenants[2].id;
    derive(host);
    EXPECT(V4, "c! a b 80>80 172.17.0.4");
    host->chosen = before.tenants[1].id;
    derive(host);
    EXPECT(V4, "b a c 80>80 (172.17.0.4)");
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
    EXPECT(V4, "web");
    containers_forget_events(&host->containers);
    host->replies[CONTAINER_GATEWAY] = "{'Containers':{'a':{'IPv4Address':'172.18.0.6/16'}}}";
    list(host);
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

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_labels_give_a_tenant_or_a_mistake),
        TEST(test_a_label_from_the_image_does_not_count),
        TEST(test_a_replica_leaves_with_its_event),
        TEST(test_a_slow_list_revives_no_container_and_loses_none),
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

    return cmocka_run_group_tests_name("checker_tenants", tests, nullptr, nullptr);
}

// SPDX-License-Identifier: MIT
/* How well containers can serve a pool address, and what keeps clients from them. */
#include "tenants_support.h"

/* Starts a container that has no health check. */
static json_t *start(struct host *host, const char *name, const char *labels)
{
    json_t *entry = add(host, name, labels);

    set(entry, "'Status':'Up'");
    emit(host, name, "start");
    settle(host, 0);
    return entry;
}

static void test_a_replica_without_a_health_check_serves_once_it_accepts(void **state)
{
    struct host *host = *state;

    list(host);
    host->outcomes[2] = PROBE_PENDING;
    host->outcomes[3] = PROBE_REFUSED;
    (void)start(host, "a", WEB PORT_80);
    EXPECT(V4, "web");
    assert_true(host->of[V4].report.tenants[0].is_starting);
    host->outcomes[2] = PROBE_ACCEPTED;
    (void)start(host, "b", WEB PORT_80);
    settle(host, 9000);
    EXPECT(V4, "web! 80>80 172.17.0.2");
    settle(host, 2000);
    EXPECT(V4, "web! 80>80 172.17.0.2 closed[80]");
    host->outcomes[3] = PROBE_ACCEPTED;
    emit(host, "a", "kill");
    EXPECT(V4, "web! 80>80 172.17.0.3 (172.17.0.2)");
    assert_int_equal(host->of[V4].report.stopping, STOPPING_NONE);
    emit(host, "a", "die");
    host->outcomes[3] = PROBE_REFUSED;
    settle(host, 0);
    EXPECT(V4, "web 80>80 (172.17.0.3) closed[80]");
    assert_false(host->of[V4].report.tenants[0].is_starting);
    emit(host, "b", "kill");
    assert_int_equal(host->of[V4].report.stopping, STOPPING_SERVES);
}

/* Swarm does not say how long a task may take to stop. */
static void test_a_container_is_stopping_from_its_stop_signal_until_it_restarts(void **state)
{
    struct host *host = *state;

    host->replies[CONTAINER_DETAILS] = "{'State':{'StartedAt':'first'}}";
    (void)add(host, "a", WEB PORT_80);
    list(host);
    emit(host, "a", "kill");
    settle(host, 19'000);
    EXPECT(V4, "80>80 172.17.0.2");
    settle(host, 3'600'000);
    containers_forget_events(&host->containers);
    list(host);
    EXPECT(V4, "80>80 172.17.0.2 lingers[a]");

    host->replies[CONTAINER_DETAILS] = "{'State':{'StartedAt':'second'}}"; /* without an event */
    list(host);
    settle(host, 1000);
    EXPECT(V4, "web! 80>80 172.17.0.2");
}

static void test_the_probe_decides_whether_a_lingering_container_serves(void **state)
{
    static const enum probe_outcome failures[] = {PROBE_REFUSED, PROBE_SILENT, PROBE_IMPOSSIBLE};
    struct host *host = *state;

    (void)add(host, "a", WEB PORT_80);
    list(host);
    emit(host, "a", "kill");
    host->outcomes[2] = PROBE_REFUSED;
    settle(host, 19'000);
    assert_int_equal(host->of[V4].report.stopping, STOPPING_SERVES); /* it may be a removal */
    for (size_t i = 0; i < sizeof failures / sizeof *failures; i++) {
        host->outcomes[2] = failures[i];
        settle(host, 2000);
        assert_int_equal(host->of[V4].report.stopping, STOPPING_UNSERVED);
        host->outcomes[2] = PROBE_ACCEPTED;
        settle(host, 3'600'000);
        assert_int_equal(host->of[V4].report.stopping, STOPPING_SERVES);
    }
    emit(host, "a", "die");
    assert_int_equal(host->of[V4].report.stopping, STOPPING_NONE);
}

static void test_a_container_that_cannot_be_tested_is_trusted_after_a_second(void **state)
{
    static const struct {
        const char *labels;
        enum probe_outcome outcome;
        const char *before;
        const char *after;
    } cases[] = {
        {WEB ",'vipgossip.ports':'53/udp'", PROBE_REFUSED, "web? 53>53u 172.17.0.2",
         "web! 53>53u 172.17.0.2"},
        {WEB PORT_80, PROBE_SILENT, "web? 80>80 172.17.0.2", "web! 80>80 172.17.0.2"},
        {WEB ",'vipgossip.ports':'80,53/udp'", PROBE_REFUSED, "web",
         "web? 80>80 53>53u 172.17.0.2"}, /* it may yet open its TCP port */
        {WEB, PROBE_REFUSED, "web", "web!"},
    };
    struct host *host = *state;

    host->conf.vips[V4].fail_open = true;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        clear(host);
        list(host);
        host->outcomes[2] = cases[i].outcome;
        (void)start(host, "a", cases[i].labels);
        EXPECT(V4, cases[i].before);
        settle(host, 1001);
        EXPECT(V4, cases[i].after);
    }
}

static void test_with_fail_open_health_ranks_the_replicas_that_accept(void **state)
{
    struct host *host = *state;
    json_t *second;

    set(add(host, "a", WEB PORT_80), "'Status':'Up (unhealthy)'");
    set(second = add(host, "b", WEB PORT_80), "'Status':'Up (health: starting)'");
    host->outcomes[3] = PROBE_REFUSED;
    list(host);
    EXPECT(V4, "web");
    host->conf.vips[V4].fail_open = true;
    derive(host);
    EXPECT(V4, "web? 80>80 172.17.0.2");
    set(second, "'Status':'Up (healthy)'");
    list(host);
    EXPECT(V4, "web? 80>80 172.17.0.2");
    host->outcomes[3] = PROBE_ACCEPTED;
    derive(host);
    EXPECT(V4, "web! 80>80 172.17.0.3 (172.17.0.2)");
}

static void test_a_crash_loop_is_a_tenant_that_is_down_and_not_starting(void **state)
{
    struct host *host = *state;
    json_t *entry = add(host, "a", WEB PORT_80);
    json_t *ports = json_incref(json_object_get(entry, "Ports"));

    host->exit_code = 1;
    set(entry, "'State':'restarting','Status':'','Ports':[]");
    host->outcomes[2] = PROBE_REFUSED;
    list(host);
    EXPECT(V4, "web");
    assert_false(host->of[V4].report.tenants[0].is_starting);
    set(entry, "'State':'running'");
    assert_int_equal(json_object_set_new(entry, "Ports", ports), 0);
    for (unsigned round = 0; round < 2; round++) {
        emit(host, "a", "start");
        settle(host, 0);
        EXPECT(V4, "web");
        assert_int_equal(host->of[V4].report.tenants[0].is_starting, round == 0);
        emit(host, "a", "die");
        EXPECT(V4, "web");
    }
    assert_int_equal(json_array_clear(host->list), 0);
    emit(host, "a", "destroy");
    settle(host, 0);
    EXPECT(V4, "");
}

static void test_an_address_that_leads_to_no_port_is_a_mistake(void **state)
{
#define DYNAMIC "{'IP':'0.0.0.0','PrivatePort':80,'PublicPort':32768,'Type':'tcp'}"
    static const char *const cases[][3] = {
        {"'Ports':[{'IP':'::','PrivatePort':90,'PublicPort':32769,'Type':'udp'}," DYNAMIC
         "," DYNAMIC "]",
         "{}", "a! no-ports[80,90/udp]"},
        {"'Ports':[{'PrivatePort':82,'Type':'tcp'}]", "{}", "a! no-ports[82]"},
        {"'Ports':[{'IP':'127.0.0.1','PrivatePort':80,'PublicPort':80}]", "{}", "a! no-ports[80]"},
        {"'Ports':[]", "{}", "a! no-ports[]"},
        {"'Ports':[" DYNAMIC "]",
         "{'State':{},'HostConfig':{'PortBindings':{'80/tcp':[{'HostPort':'32768'}]}}}", "a!"},
        {"'Ports':[{'IP':'10.0.0.1','PrivatePort':80,'PublicPort':8080}]", "{}", "a!"},
        {"'Ports':[],'HostConfig':{'NetworkMode':'host'}", "{}", "a!"},
        {"'Ports':[],'NetworkSettings':{'Networks':{'ingress':{}}}", "{}", "a!"},
    };
    struct host *host = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        clear(host);
        host->replies[CONTAINER_DETAILS] = cases[i][1];
        set(add(host, "a", AT_V4), cases[i][0]);
        list(host);
        EXPECT(V4, cases[i][2]);
    }
}

static void test_a_second_network_in_the_lan_is_named(void **state)
{
    static const char *const cases[][2] = {{"10.0.0.77", "web! 80>80 172.17.0.2 bypass[macvlan]"},
                                           {"10.0.1.77", "web! 80>80 172.17.0.2"}};
    struct host *host = *state;

    host->replies[CONTAINER_NETWORKS] = "[{'Name':'a-lan','Driver':'macvlan'}]";
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        clear(host);
        json_t *settings = json_object_get(add(host, "a", WEB PORT_80), "NetworkSettings");

        assert_int_equal(
            json_object_set_new(
                json_object_get(settings, "Networks"), "a-lan",
                parse("{'Gateway':'10.0.0.254','IPAddress':'%s','IPPrefixLen':24}", cases[i][0])),
            0);
        list(host);
        EXPECT(V4, cases[i][1]);
    }
}

static void test_only_a_wildcard_port_of_docker_leads_to_docker_proxy(void **state)
{
    struct host *host = *state;
    const uint16_t *ports = host->of[V4].mapping.replicas[0].host_ports;

    (void)add(host, "a", WEB ",'vipgossip.ports':'80,81'");
    list(host);
    assert_true(ports[0] == 32768 && ports[1] == 0);
    host->is_podman = true;
    derive(host);
    assert_int_equal(ports[0], 0);
}

static void test_the_limit_of_replicas_is_named(void **state)
{
    struct host *host = *state;
    char name[16];

    for (unsigned i = 0; i <= IPC_REPLICAS_MAX; i++) {
        assert_null(strstr(describe(host, V4), "many-replicas"));
        (void)snprintf(name, sizeof(name), "c%u", i);
        (void)add(host, name, WEB PORT_80);
        list(host);
    }
    assert_non_null(strstr(describe(host, V4), "many-replicas[16]"));
}

static void test_a_service_whose_ports_were_refused_is_down_behind_another(void **state)
{
    struct host *host = *state;

    (void)add(host, "a", AT_V4 PORT_80);
    (void)add(host, "b", AT_V4 PORT_80);
    list(host);
    const struct survey survey = survey_of(host);

    tenants_note_refusal(&survey, V4, host->of[V4].report.tenants[0].id, true);
    host->chosen = host->of[V4].report.tenants[1].id;
    derive(host);
    assert_int_equal(host->of[V4].report.tenants[1].health, TENANT_DOWN);
}

static void test_compose_labels_of_an_image_name_no_service(void **state)
{
#define BUILT "'com.docker.compose.service':'w','com.docker.compose.project':'p'"
    struct host *host = *state;

    host->replies[CONTAINER_IMAGE] = "{'Config':{'Labels':{" BUILT "}}}";
    (void)add(host, "a", AT_V4 "," BUILT);
    (void)add(host, "b", AT_V4 "," BUILT);
    (void)add(host, "c", AT_V4 "," BUILT ",'com.docker.compose.container-number':'1'");
    list(host);
    EXPECT(V4, "a! b w");
}

static void test_replies_may_have_huge_numbers_and_nul(void **)
{
    static const char text[] = "{\"a\\u0000\":\"\\\\u0000\\u0000\",\"n\":18446744073709551613,"
                               "\"s\":\"\\\"18446744073709551613\",\"i\":7}";
    json_t *json = docker_parse(text, strlen(text));

    assert_string_equal(docker_string(json, "a\xef\xbf\xbd"), "\\u0000\xef\xbf\xbd");
    assert_string_equal(docker_string(json, "s"), "\"18446744073709551613");
    assert_true(json_real_value(json_object_get(json, "n")) > 1.8e19);
    assert_int_equal(json_integer_value(json_object_get(json, "i")), 7);
    json_decref(json);
    assert_null(docker_parse("\"\\", 2));
}

static const char *judge_outage(struct host *host, struct outage *outage, uint64_t wait_s)
{
    host->now_ns += wait_s * NS_PER_S;
    struct survey survey = survey_of(host);

    outages_judge(outage, &survey, V4);
    return describe(host, V4);
}

static void test_a_swarm_service_with_replicas_needs_a_ready_task(void **state)
{
    static const char *const cases[][2] = {{"'Replicated':{'Replicas':1}", "no-task[10.0.0.1]"},
                                           {"'Global':{}", "no-task[10.0.0.1]"},
                                           {"'Replicated':{'Replicas':0}", ""},
                                           {"'ReplicatedJob':{}", ""}};
    struct host *host = *state;
    struct outage outages[VIPS_MAX] = {{.order.type = IPC_POOL_ORDER}};

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        json_t *services = parse("[{'Spec':{'Name':'a','Mode':{%s},"
                                 "'TaskTemplate':{'ContainerSpec':{'Labels':{" AT_V4 "}}}}}]",
                                 cases[i][0]);

        outages_note_services(outages, &host->conf, 1U << V4, services);
        json_decref(services);
        outages[V4].order.owner = (struct ipc_tenant){.id = 0};
        assert_string_equal(judge_outage(host, outages, 0), "");
        assert_string_equal(judge_outage(host, outages, 9), "");
        assert_string_equal(judge_outage(host, outages, 2), cases[i][1]);
        outages[V4].order.owner.id = 1;
        assert_string_equal(judge_outage(host, outages, 1), cases[i][1]);
        outages[V4].order.owner = (struct ipc_tenant){.id = 1, .is_ready = 1, .is_starting = 1};
        assert_string_equal(judge_outage(host, outages, 1), "");
        outages[V4].order.owner.is_ready = 0;
        assert_string_equal(judge_outage(host, outages, 1), cases[i][1]);
        outages[V4].order.owner = (struct ipc_tenant){.id = 1, .is_ready = 1};
        assert_string_equal(judge_outage(host, outages, 1), "");
    }
}

static void test_the_replicas_with_the_most_ports_get_the_clients(void **state)
{
    struct host *host = *state;

    (void)add(host, "a", WEB ",'vipgossip.ports':'80,81'");
    (void)add(host, "b", WEB ",'vipgossip.ports':'80,81'");
    host->refused[2] = host->refused[3] = 1U << 1;
    list(host);
    settle(host, 11000);
    EXPECT(V4, "web! 80>80 81>81 172.17.0.3 172.17.0.2 closed[81]");
    assert_int_equal(host->of[V4].report.tenants[0].shortfall, 1);
    host->refused[3] = 0;
    derive(host);
    EXPECT(V4, "web! 80>80 81>81 172.17.0.3 (172.17.0.2) closed[81]");
    assert_int_equal(host->of[V4].report.tenants[0].shortfall, 0);
}

static void test_a_refusing_container_keeps_the_address_but_replaces_no_stopping_one(void **state)
{
    struct host *host = *state;

    host->conf.vips[V4].fail_open = true;
    list(host);
    (void)start(host, "a", WEB PORT_80);
    host->outcomes[2] = PROBE_REFUSED;
    derive(host);
    EXPECT(V4, "web? 80>80 172.17.0.2");
    (void)start(host, "b", WEB PORT_80);
    emit(host, "b", "kill");
    EXPECT(V4, "web 80>80 172.17.0.3 (172.17.0.2)");
    assert_int_equal(host->of[V4].report.stopping, STOPPING_SERVES);
}

static void test_a_list_that_lags_behind_an_event_is_requested_again(void **state)
{
    static const char *const steps[][3] = {
        {"pause", "'State':'paused'", "web"},
        {"unpause", "'State':'running'", "web!"},
        {"health_status: unhealthy", "'Status':'Up (unhealthy)'", "web"},
        {"health_status: healthy", "'Status':'Up (healthy)'", "web!"},
        {"die", "'State':'restarting'", "web"},
        {"start", "'State':'running'", "web!"},
    };
    struct host *host = *state;
    json_t *entry = add(host, "a", WEB);

    list(host);
    for (size_t i = 0; i < sizeof(steps) / sizeof(steps[0]); i++) {
        emit(host, "a", steps[i][0]);
        list(host);
        settle(host, 1000);
        EXPECT(V4, "web");
        set(entry, steps[i][1]);
        settle(host, 250);
        EXPECT(V4, steps[i][2]);
    }
    emit(host, "a", "pause"); /* and the next event is lost */
    settle(host, 5000);
    EXPECT(V4, "web!");
}

/* Lets the only container exit without a stop signal. */
static void end_with(struct host *host, const char *name, int exit_code)
{
    host->exit_code = exit_code;
    assert_int_equal(json_array_clear(host->list), 0);
    emit(host, name, "die");
    list(host);
}

static void test_the_tasks_of_a_crash_loop_are_degraded_until_one_outlasts_them(void **state)
{
    static const char *const names[] = {"a", "b", "c", "d"};
    struct host *host = *state;
    const struct ipc_tenant *tenant = &host->of[V4].report.tenants[0];

    host->conf.vips[V4].fail_open = true;
    list(host);
    for (unsigned run = 0; run < 4; run++) {
        (void)start(host, names[run], WEB ",'vipgossip.ports':'53/udp'");
        settle(host, 20000);
        assert_int_equal(tenant->health, run < 2 ? TENANT_HEALTHY : TENANT_DEGRADED);
        end_with(host, names[run], 1);
        EXPECT(V4, run == 0 ? "" : "web");
    }
    settle(host, 15000);
    EXPECT(V4, "");
    (void)start(host, "e", WEB PORT_80);
    EXPECT(V4, "web? 80>80 172.17.0.2");
    assert_false(tenant->is_starting);
    host->conf.vips[V4].fail_open = false;
    derive(host);
    assert_true(tenant->is_ready && tenant->shortfall == SHORTFALL_CRASH_LOOP);
    settle(host, 31000);
    assert_int_equal(tenant->shortfall, 0);
}

static void test_only_a_failed_container_is_missed_until_it_is_removed_or_replaced(void **state)
{
    struct host *host = *state;
    struct outage served = {.order.owner = {.id = 1, .is_ready = 1}};

    list(host);
    (void)start(host, "finished", AT_V4);
    end_with(host, "finished", 0);
    (void)start(host, "stopped", AT_V4);
    emit(host, "stopped", "kill");
    end_with(host, "stopped", 143);
    EXPECT(V4, "");
    (void)start(host, "removed", AT_V4);
    end_with(host, "removed", 1);
    settle(host, 86400000);
    EXPECT(V4, "removed");
    emit(host, "removed", "destroy");
    EXPECT(V4, "");
    (void)start(host, "replaced", AT_V4);
    end_with(host, "replaced", 1);
    for (uint64_t wait_s = 0; wait_s <= 5; wait_s += 5) {
        (void)judge_outage(host, &served, wait_s);
        derive(host);
        EXPECT(V4, wait_s == 0 ? "replaced" : "");
    }
}

static void test_the_latest_task_tells_whether_a_service_has_ended_on_purpose(void **)
{
#define TASK(time, desired, actual) \
    "{'UpdatedAt':'" #time "','DesiredState':'" #desired "','Status':{'State':'" #actual "'}}"
    static const struct {
        const char *tasks;
        bool has_ended;
    } cases[] = {
        {"[]", true},
        {"[" TASK(2, shutdown, complete) "," TASK(1, shutdown, failed) "]", true},
        {"[" TASK(1, shutdown, shutdown) "]", true},
        {"[" TASK(1, shutdown, complete) "," TASK(2, shutdown, failed) "]", false},
        {"[" TASK(2, shutdown, complete) "," TASK(1, ready, ready) "]", false},
        {"[" TASK(1, running, pending) "]", false},
        {"[" TASK(1, shutdown, running) "]", false},
        {"{'message':'forbidden'}", false},
    };
    struct outage outage = {.is_global = true};

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        json_t *tasks = parse("%s", cases[i].tasks);

        outages_note_tasks(&outage, tasks);
        assert_int_equal(outage.has_ended, cases[i].has_ended);
        json_decref(tasks);
    }
}

static void test_an_untested_replica_is_as_good_as_the_best_tested_one(void **state)
{
    struct host *host = *state;

    (void)add(host, "a", WEB ",'vipgossip.ports':'80,81'");
    (void)add(host, "b", WEB ",'vipgossip.ports':'80,81'");
    host->refused[2] = 1U << 1;
    host->outcomes[3] = PROBE_SILENT;
    list(host);
    EXPECT(V4, "web! 80>80 81>81 172.17.0.3 172.17.0.2");
    assert_int_equal(host->of[V4].report.tenants[0].shortfall, 1);
}

static void test_tasks_that_a_swarm_keeps_replacing_are_a_crash_loop(void **state)
{
    static const char *const names[] = {"a", "b", "c"};
    struct host *host = *state;

    host->conf.vips[V4].fail_open = true;
    for (int is_unhealthy = 0; is_unhealthy < 2; is_unhealthy++) {
        clear(host);
        list(host);
        for (unsigned run = 0; run < 3; run++) {
            (void)start(host, names[run], WEB);
            EXPECT(V4, run < 2 ? "web!" : "web?");
            if (is_unhealthy) {
                settle(host, 90000); /* the default: three checks, 30 s apart */
                emit(host, names[run], "health_status: unhealthy");
                emit(host, names[run], "kill");
                EXPECT(V4, run < 2 ? "" : "web");
            }
            end_with(host, names[run], 0);
        }
        EXPECT(V4, "web");
    }
    (void)add(host, "repaired", WEB);
    list(host);
    EXPECT(V4, "web!");
}

static void test_an_exit_after_ctrl_c_is_no_failure(void **state)
{
    struct host *host = *state;
    json_t *event = parse(
        "{'Type':'container','Action':'kill','Actor':{'ID':'a','Attributes':{'signal':'2'}}}");

    list(host);
    (void)start(host, "a", AT_V4);
    assert_true(containers_apply_event(&host->containers, event, ++host->now_ns));
    json_decref(event);
    end_with(host, "a", 130);
    EXPECT(V4, "");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_a_replica_without_a_health_check_serves_once_it_accepts),
        TEST(test_a_container_is_stopping_from_its_stop_signal_until_it_restarts),
        TEST(test_the_probe_decides_whether_a_lingering_container_serves),
        TEST(test_a_container_that_cannot_be_tested_is_trusted_after_a_second),
        TEST(test_with_fail_open_health_ranks_the_replicas_that_accept),
        TEST(test_a_crash_loop_is_a_tenant_that_is_down_and_not_starting),
        TEST(test_an_address_that_leads_to_no_port_is_a_mistake),
        TEST(test_a_second_network_in_the_lan_is_named),
        TEST(test_only_a_wildcard_port_of_docker_leads_to_docker_proxy),
        TEST(test_the_limit_of_replicas_is_named),
        TEST(test_a_service_whose_ports_were_refused_is_down_behind_another),
        TEST(test_compose_labels_of_an_image_name_no_service),
        TEST(test_replies_may_have_huge_numbers_and_nul),
        TEST(test_a_swarm_service_with_replicas_needs_a_ready_task),
        TEST(test_the_replicas_with_the_most_ports_get_the_clients),
        TEST(test_a_refusing_container_keeps_the_address_but_replaces_no_stopping_one),
        TEST(test_a_list_that_lags_behind_an_event_is_requested_again),
        TEST(test_the_tasks_of_a_crash_loop_are_degraded_until_one_outlasts_them),
        TEST(test_only_a_failed_container_is_missed_until_it_is_removed_or_replaced),
        TEST(test_the_latest_task_tells_whether_a_service_has_ended_on_purpose),
        TEST(test_an_untested_replica_is_as_good_as_the_best_tested_one),
        TEST(test_tasks_that_a_swarm_keeps_replacing_are_a_crash_loop),
        TEST(test_an_exit_after_ctrl_c_is_no_failure),
    };

    return cmocka_run_group_tests_name("checker_survey", tests, nullptr, nullptr);
}

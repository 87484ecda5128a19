// SPDX-License-Identifier: MIT
#include "tenants_support.h"

json_t *parse(const char *format, ...)
{
    char text[2048];
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    for (char *quote = strchr(text, '\''); quote != nullptr; quote = strchr(quote, '\''))
        *quote = '"';
    json_t *json = json_loads(text, 0, nullptr);

    assert_non_null(json);
    return json;
}

struct containers_reply reply_of(struct host *host, const json_t *json)
{
    const char *text = json_dumps(json, 0);

    host->now_ns++;
    return (struct containers_reply){200, text, strlen(text), host->now_ns, host->now_ns};
}

void take_list(struct host *host, struct containers_reply reply)
{
    assert_true(containers_apply_list(&host->containers, &reply));
    containers_end_listing(&host->containers, reply.sent_ns);
    free((void *)(uintptr_t)reply.json);
}

static struct probe_result probe(struct probes *probes, const struct probe_target *target)
{
    const struct host *host = probes->arg;
    const uint8_t last = target->address.bytes[target->address.family == AF_INET ? 3 : 15];
    struct probe_result ret = {host->outcomes[last], target->ports[0], host->refused[last]};

    if (target->port_count == 0)
        return (struct probe_result){.outcome = PROBE_IMPOSSIBLE};
    if (ret.outcome == PROBE_REFUSED)
        ret.refused = UINT32_MAX >> (32 - target->port_count);
    return ret;
}

struct survey survey_of(struct host *host)
{
    host->mistakes.count = 0;
    return (struct survey){.containers = &host->containers,
                           .conf = &host->conf,
                           .vips = (1U << PLAIN) - 1,
                           .is_podman = host->is_podman,
                           .now_ns = host->now_ns,
                           .mistakes = &host->mistakes,
                           .probe = probe,
                           .probes = &host->probes};
}

void derive(struct host *host)
{
    struct survey survey = survey_of(host);

    survey_run(&survey);
    for (unsigned vip = 0; vip < PLAIN; vip++)
        tenants_derive(&survey, vip, host->chosen, &host->of[vip]);
}

static void look_up(struct host *host, const struct container *container, enum container_fact fact)
{
    json_t *json =
        fact == CONTAINER_ENTRY ? json_incref(host->list) : parse("%s", host->replies[fact]);
    struct containers_reply reply = reply_of(host, json);

    reply.status = fact == CONTAINER_IMAGE ? host->status : 200;
    host->lookups[fact]++;
    assert_true(containers_apply_fact(&host->containers, container->id, fact, &reply));
    free((void *)(uintptr_t)reply.json);
    json_decref(json);
}

void settle(struct host *host, uint64_t wait_ms)
{
    host->now_ns += wait_ms * NS_PER_MS;
    for (unsigned fact = 0; fact < CONTAINER_FACTS; fact++) {
        derive(host);
        for (const struct container *each = host->containers.first; each != nullptr;
             each = each->next)
            if ((container_due_facts(each) >> fact & 1) != 0 && host->replies[fact] != nullptr)
                look_up(host, each, (enum container_fact)fact);
    }
    derive(host);
}

void list(struct host *host)
{
    take_list(host, reply_of(host, host->list));
    settle(host, 0);
}

void emit(struct host *host, const char *id, const char *action)
{
    json_t *event = parse("{'Type':'%s','Action':'%s','Actor':{'ID':'%s','Attributes':"
                          "{'signal':'15','exitCode':'%d','container':'%s','name':'bridge'}}}",
                          strstr(action, "connect") != nullptr ? "network" : "container", action,
                          id, host->exit_code, id);

    assert_true(containers_apply_event(&host->containers, event, ++host->now_ns));
    json_decref(event);
    derive(host);
}

json_t *add(struct host *host, const char *name, const char *labels)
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

void set(json_t *entry, const char *members)
{
    assert_int_equal(json_object_update_new(entry, parse("{%s}", members)), 0);
}

void clear(struct host *host)
{
    containers_free(&host->containers);
    host->containers.is_listed = false;
    host->containers.endings.count = 0;
    assert_int_equal(json_array_clear(host->list), 0);
}

const char *describe(struct host *host, unsigned vip)
{
    static const char *const kinds[IPC_MISTAKE_KIND_COUNT] = {"",
                                                              "docker",
                                                              "outside",
                                                              "address",
                                                              "ports",
                                                              "unpublished",
                                                              "misspelt",
                                                              "deploy",
                                                              "inherited",
                                                              "no-address",
                                                              "unmapped",
                                                              "proxied",
                                                              "network",
                                                              "lookup",
                                                              "no-ports",
                                                              "many-ports",
                                                              "many-replicas",
                                                              "reserved",
                                                              "no-task",
                                                              "closed",
                                                              "unreachable",
                                                              "forward",
                                                              "input",
                                                              "route",
                                                              "bypass",
                                                              [IPC_MISTAKE_LINGERS] = "lingers"};
    const struct ipc_tenants *report = &host->of[vip].report;
    const struct ipc_mapping *mapping = &host->of[vip].mapping;
    FILE *out = fmemopen(host->text, sizeof(host->text), "w");
    char text[CONF_ADDRESS_TEXT];

    assert_non_null(out);
    (void)fputc(' ', out);
    for (const struct ipc_tenant *each = report->tenants; each < report->tenants + report->count;
         each++)
        (void)fprintf(out, "%s%s ", each->service,
                      each->is_ready == 0              ? ""
                      : each->health < TENANT_DEGRADED ? "!"
                                                       : "?");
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

int set_up(void **state)
{
    static const char *const names[] = {"10.0.0.1", "10.0.0.2", "fd00::1", "10.0.0.9"};
    struct host *host = calloc(1, sizeof(*host));

    if (host == nullptr)
        return -1;
    for (unsigned vip = 0; vip <= PLAIN; vip++) {
        (void)snprintf(host->conf.vips[vip].name, CONF_NAME_MAX, "%s", names[vip]);
        host->conf.vips[vip].address_first = (uint16_t)vip;
        assert_true(conf_address_parse(names[vip], &host->conf.addresses[vip]));
    }
    for (unsigned fact = 0; fact < CONTAINER_FACTS; fact++)
        host->replies[fact] = "{}";
    for (unsigned i = 0; i < 256; i++)
        host->outcomes[i] = PROBE_ACCEPTED;
    host->probes.arg = host;
    host->list = json_array();
    host->status = 200;
    host->now_ns = NS_PER_S;
    *state = host;
    return 0;
}

int tear_down(void **state)
{
    struct host *host = *state;

    containers_free(&host->containers);
    json_decref(host->list);
    free(host);
    return 0;
}

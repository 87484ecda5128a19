// SPDX-License-Identifier: MIT
/* The table of configuration keys. test/man/keys.py compares it with vipgossip.conf(5). */
#include "conf/keywords.h"

#include "common/array.h"
#include "common/span.h"

#include <assert.h>
#include <string.h>

#define FIELD(in, record, member)                                                               \
    .section = (in), .offset = offsetof(record, member), .size = sizeof(((record *)0)->member), \
    .storage = _Generic(((record *)0)->member,                                                  \
        struct conf_words: CONF_STORED_WORDS,                                                   \
        char *: CONF_STORED_STRING,                                                             \
        default: CONF_STORED_PLAIN)
#define TOP(member)      FIELD(CONF_SECTION_TOP, struct conf, member)
#define NODE(member)     FIELD(CONF_SECTION_NODE, struct conf_node, member)
#define VIP(member)      FIELD(CONF_SECTION_VIP, struct conf_vip, member)
#define VIP_NODE(member) FIELD(CONF_SECTION_VIP_NODE, struct conf_vip, member)
#define NOTIFY(member)   FIELD(CONF_SECTION_NOTIFY, struct conf_notify, member)
#define POOL(member)     FIELD(CONF_SECTION_POOL, struct conf_pool, member)
#define CHECK(member)    FIELD(CONF_SECTION_CHECK, struct conf_check, member)

const struct conf_section_syntax conf_sections[CONF_SECTION_COUNT] = {
    [CONF_SECTION_NODE] = {"node", CONF_SECTION_TOP},
    [CONF_SECTION_VIP] = {"vip", CONF_SECTION_TOP},
    [CONF_SECTION_VIP_NODE] = {"node", CONF_SECTION_VIP},
    [CONF_SECTION_NOTIFY] = {"notify", CONF_SECTION_VIP},
    [CONF_SECTION_POOL] = {"pool", CONF_SECTION_TOP},
    [CONF_SECTION_CHECK] = {"check", CONF_SECTION_TOP},
};

/* Nodes of different releases compare their configuration hashes, so never change a `hash` that has
 * been released. Give a new hashed key the next position in its section, and CONF_HASH_IF_SET. */
// clang-format off
const struct conf_keyword conf_keywords[] = {
    {"cluster", TOP(cluster), .type = CONF_TYPE_NAME, .flags = CONF_SHOW | CONF_RESTART, .hash = 1,
     .required = "\"NAME\"", .variable = "VIPGOSSIP_CLUSTER"},
    {"key_file", TOP(key_file), .type = CONF_TYPE_PATH, .flags = CONF_SHOW,
     .range = {1, CONF_PATH_MAX}, .preset = "/etc/vipgossip/cluster.key"},
    {"node_key_file", TOP(node_key_file), .type = CONF_TYPE_PATH, .flags = CONF_SHOW,
     .range = {1, CONF_PATH_MAX}},
    {"join", TOP(join), .type = CONF_TYPE_JOIN, .flags = CONF_SHOW | CONF_LIST,
     .variable = "VIPGOSSIP_JOIN"},
    {"heartbeat_interface", TOP(heartbeat_interfaces), .type = CONF_TYPE_HEARTBEAT_INTERFACE,
     .flags = CONF_SHOW | CONF_LIST},
    {"priority", TOP(own_priority), .type = CONF_TYPE_NUMBER, .flags = CONF_SHOW,
     .range = {1, 255}},
    {"forget_after", TOP(forget_after_ns), .type = CONF_TYPE_DURATION, .flags = CONF_SHOW,
     .range = {NS_PER_S, 365 * 24 * 60 * NS_PER_M}, .preset = "24h"},
    {"min_nodes", TOP(min_nodes), .type = CONF_TYPE_NUMBER, .flags = CONF_SHOW,
     .range = {1, NODES_MAX}, .preset = "2", .variable = "VIPGOSSIP_MIN_NODES"},
    {"port", TOP(port), .type = CONF_TYPE_NUMBER, .flags = CONF_SHOW | CONF_RESTART,
     .range = {1, 65535}, .preset = "7112"},
    {"interval", TOP(interval_ns), .type = CONF_TYPE_DURATION, .flags = CONF_SHOW,
     .range = {10 * NS_PER_MS, 10 * NS_PER_S}, .preset = "200ms", .variable = "VIPGOSSIP_INTERVAL"},
    {"pause_tolerance", TOP(pause_tolerance_ns), .type = CONF_TYPE_PAUSE_TOLERANCE,
     .flags = CONF_SHOW, .variable = "VIPGOSSIP_PAUSE_TOLERANCE"},
    {"startup_delay", TOP(startup_delay_ns), .type = CONF_TYPE_DURATION, .flags = CONF_SHOW,
     .range = {0, 60 * NS_PER_M}, .variable = "VIPGOSSIP_STARTUP_DELAY"},
    {"control_socket", TOP(control_socket), .type = CONF_TYPE_PATH,
     .flags = CONF_SHOW | CONF_RESTART, .range = {1, CONF_SOCKET_PATH_MAX},
     .preset = "/run/vipgossip/control.sock"},
    {"state_dir", TOP(state_dir), .type = CONF_TYPE_PATH, .flags = CONF_SHOW | CONF_RESTART,
     .range = {1, CONF_PATH_MAX}, .preset = CONF_STATE_DIR},
    {"fail_open", TOP(fail_open), .type = CONF_TYPE_BOOLEAN, .flags = CONF_SHOW, .preset = "true"},
    {"spread", TOP(spread), .type = CONF_TYPE_BOOLEAN, .flags = CONF_SHOW | CONF_HASH_IF_SET,
     .hash = 2, .variable = "VIPGOSSIP_SPREAD"},
    {"hook", TOP(hook), .type = CONF_TYPE_HOOK, .flags = CONF_SHOW_PROGRAM | CONF_LIST},
    {"hook_timeout", TOP(hook_timeout_ns), .type = CONF_TYPE_HOOK_TIMEOUT, .flags = CONF_SHOW,
     .range = {100 * NS_PER_MS, 10 * NS_PER_M}, .preset = "10s"},
    {"webhook", TOP(webhook), .type = CONF_TYPE_WEBHOOK, .variable = "VIPGOSSIP_WEBHOOK"},
    {"webhook_file", TOP(webhook_file), .type = CONF_TYPE_WEBHOOK_FILE, .range = {1, CONF_PATH_MAX},
     .variable = "VIPGOSSIP_WEBHOOK_FILE"},
    {"webhook_proxy", TOP(webhook_proxy), .type = CONF_TYPE_WEBHOOK_PROXY,
     .variable = "VIPGOSSIP_WEBHOOK_PROXY"},
    {"realtime", TOP(realtime), .type = CONF_TYPE_BOOLEAN, .flags = CONF_SHOW | CONF_RESTART},
    {"log_level", TOP(log_level), .type = CONF_TYPE_LOG_LEVEL, .flags = CONF_SHOW, .preset = "info",
     .variable = "VIPGOSSIP_LOG_LEVEL"},

    {"address", NODE(addresses), .type = CONF_TYPE_NODE_ADDRESS,
     .flags = CONF_SHOW | CONF_LIST | CONF_RESTART, .hash = 1},
    {"priority", NODE(priority), .type = CONF_TYPE_NODE_PRIORITY, .flags = CONF_SHOW,
     .range = {1, 255}, .preset = "100"},
    {"witness", NODE(witness), .type = CONF_TYPE_BOOLEAN, .flags = CONF_SHOW | CONF_RESTART,
     .hash = 2},
    {"public_key", NODE(public_key), .type = CONF_TYPE_PUBLIC_KEY,
     .flags = CONF_SHOW | CONF_RESTART, .hash = 3},

    {"address", VIP(address_count), .type = CONF_TYPE_VIP_ADDRESS, .flags = CONF_SHOW | CONF_LIST,
     .hash = 1, .required = "\"192.168.4.3\""},
    {"interface", VIP(interface), .type = CONF_TYPE_INTERFACE, .flags = CONF_SHOW,
     .variable = "VIPGOSSIP_INTERFACE"},
    {"mode", VIP(mode), .type = CONF_TYPE_MODE, .flags = CONF_SHOW | CONF_RESTART, .hash = 2,
     .preset = "available", .variable = "VIPGOSSIP_MODE"},
    {"preempt", VIP(preempt), .type = CONF_TYPE_PREEMPT, .flags = CONF_SHOW, .hash = 5,
     .preset = "true", .variable = "VIPGOSSIP_PREEMPT"},
    {"preempt_delay", VIP(preempt_delay_ns), .type = CONF_TYPE_PREEMPT_DELAY, .flags = CONF_SHOW,
     .range = {0, 60 * NS_PER_M}, .variable = "VIPGOSSIP_PREEMPT_DELAY"},
    {"fail_open", VIP(fail_open), .type = CONF_TYPE_BOOLEAN, .flags = CONF_SHOW},
    {"preempt_equal", VIP(preempt_equal), .type = CONF_TYPE_PREEMPT, .flags = CONF_SHOW, .hash = 5},
    {"lease", VIP(lease_ns), .type = CONF_TYPE_LEASE, .flags = CONF_SHOW, .hash = 3,
     .range = {30 * NS_PER_MS, CONF_LEASE_MAX_NS}},
    {"kernel_lease", VIP(kernel_lease_s), .type = CONF_TYPE_KERNEL_LEASE, .flags = CONF_SHOW,
     .range = {NS_PER_S, 60 * NS_PER_M}, .variable = "VIPGOSSIP_KERNEL_LEASE"},
    {"announce_refresh", VIP(announce_refresh_ns), .type = CONF_TYPE_DURATION, .flags = CONF_SHOW,
     .range = {NS_PER_S, 60 * NS_PER_M}, .preset = "60s"},
    {"keep_connections", VIP(keep_connections_ns), .type = CONF_TYPE_KEEP_CONNECTIONS,
     .flags = CONF_SHOW, .range = {0, 24 * 60 * NS_PER_M},
     .variable = "VIPGOSSIP_KEEP_CONNECTIONS"},
    {"allow_two_servers", VIP(allow_two_servers), .type = CONF_TYPE_BOOLEAN, .flags = CONF_SHOW},
    {"tickle", VIP(tickle), .type = CONF_TYPE_BOOLEAN, .flags = CONF_SHOW,
     .variable = "VIPGOSSIP_TICKLE"},
    {"source", VIP(source), .type = CONF_TYPE_BOOLEAN, .flags = CONF_SHOW},
    {"mac", VIP(mac), .type = CONF_TYPE_MAC, .flags = CONF_SHOW | CONF_HASH_IF_SET, .hash = 7},
    {"route", VIP(route_count), .type = CONF_TYPE_ROUTE, .flags = CONF_SHOW | CONF_LIST},
    {"service", VIP(services), .type = CONF_TYPE_UNIT, .flags = CONF_SHOW | CONF_LIST},
    {"service_stop_timeout", VIP(service_stop_timeout_ns), .type = CONF_TYPE_DURATION,
     .flags = CONF_SHOW, .range = {0, 60 * NS_PER_M}, .preset = "30s"},
    {"group", VIP(group), .type = CONF_TYPE_NAME, .flags = CONF_SHOW | CONF_HASH_IF_SET, .hash = 6},
    {"priority", VIP(own_priority), .type = CONF_TYPE_NUMBER, .flags = CONF_SHOW,
     .range = {1, 255}},
    {"nodes", VIP(candidates), .type = CONF_TYPE_CANDIDATE, .flags = CONF_SHOW | CONF_LIST,
     .hash = 4},

    {"priority", VIP_NODE(named_priority), .type = CONF_TYPE_VIP_NODE_PRIORITY, .flags = CONF_SHOW,
     .range = {1, 255}, .required = "100"},

    {"exec", NOTIFY(exec), .type = CONF_TYPE_PROGRAM, .flags = CONF_SHOW_PROGRAM | CONF_LIST,
     .required = "{\"/PATH\", \"ARGUMENT\"}"},
    {"user", NOTIFY(user), .type = CONF_TYPE_NAME, .flags = CONF_SHOW},

    {"address", .section = CONF_SECTION_POOL, .type = CONF_TYPE_POOL_ADDRESS,
     .flags = CONF_SHOW | CONF_LIST, .hash = 1, .required = "\"192.168.4.100-192.168.4.115\""},
    {"docker_socket", POOL(socket), .type = CONF_TYPE_DOCKER_SOCKET, .flags = CONF_SHOW_URL,
     .preset = "/var/run/docker.sock"},

    {"docker", CHECK(target), .type = CONF_TYPE_DOCKER_SOCKET, .kind = CONF_CHECK_DOCKER,
     .flags = CONF_SHOW_URL | CONF_SELECTS_KIND},
    {"container", CHECK(target), .type = CONF_TYPE_CONTAINER, .kind = CONF_CHECK_CONTAINER,
     .flags = CONF_SHOW | CONF_SELECTS_KIND},
    {"docker_socket", CHECK(socket), .type = CONF_TYPE_DOCKER_SOCKET, .kind = CONF_CHECK_CONTAINER,
     .flags = CONF_SHOW_URL, .preset = "/var/run/docker.sock"},
    {"http", CHECK(target), .type = CONF_TYPE_URL, .kind = CONF_CHECK_HTTP,
     .flags = CONF_SHOW_URL | CONF_SELECTS_KIND},
    {"unix_socket", CHECK(socket), .type = CONF_TYPE_UNIX_SOCKET, .kind = CONF_CHECK_HTTP,
     .flags = CONF_SHOW},
    {"status", .section = CONF_SECTION_CHECK, .offset = offsetof(struct conf_check, status_min),
     .size = 2 * sizeof(uint16_t) /* includes status_max */, .type = CONF_TYPE_STATUS,
     .kind = CONF_CHECK_HTTP, .flags = CONF_SHOW, .range = {100, 599}, .preset = "200-399"},
    {"contains", CHECK(contains), .type = CONF_TYPE_CONTAINS, .kind = CONF_CHECK_HTTP},
    {"header", CHECK(headers), .type = CONF_TYPE_HEADER, .kind = CONF_CHECK_HTTP,
     .flags = CONF_LIST},
    {"grace", CHECK(grace_ns), .type = CONF_TYPE_DURATION, .kind = CONF_CHECK_HTTP,
     .flags = CONF_SHOW | CONF_RETAINS_RESULT, .range = {0, 10 * NS_PER_M}},
    {"ca_file", CHECK(ca_file), .type = CONF_TYPE_PATH, .kind = CONF_CHECK_HTTP,
     .flags = CONF_SHOW | CONF_HTTPS_ONLY, .range = {1, CONF_PATH_MAX}},
    {"cert_file", CHECK(cert_file), .type = CONF_TYPE_PATH, .kind = CONF_CHECK_HTTP,
     .flags = CONF_SHOW | CONF_HTTPS_ONLY, .range = {1, CONF_PATH_MAX}},
    {"cert_key_file", CHECK(cert_key_file), .type = CONF_TYPE_PATH, .kind = CONF_CHECK_HTTP,
     .flags = CONF_SHOW | CONF_HTTPS_ONLY, .range = {1, CONF_PATH_MAX}},
    {"insecure", CHECK(insecure), .type = CONF_TYPE_BOOLEAN, .kind = CONF_CHECK_HTTP,
     .flags = CONF_SHOW | CONF_HTTPS_ONLY},
    {"dns", CHECK(target), .type = CONF_TYPE_DNS_NAME, .kind = CONF_CHECK_DNS,
     .flags = CONF_SHOW | CONF_SELECTS_KIND},
    {"server", CHECK(server), .type = CONF_TYPE_DNS_SERVER, .kind = CONF_CHECK_DNS,
     .flags = CONF_SHOW, .preset = "127.0.0.1"},
    {"tcp", CHECK(target), .type = CONF_TYPE_HOST_PORT, .kind = CONF_CHECK_TCP,
     .flags = CONF_SHOW_URL | CONF_SELECTS_KIND},
    {"exec", CHECK(target), .type = CONF_TYPE_PROGRAM, .kind = CONF_CHECK_EXEC,
     .flags = CONF_SHOW_PROGRAM | CONF_SELECTS_KIND | CONF_LIST},
    {"user", CHECK(user), .type = CONF_TYPE_NAME, .kind = CONF_CHECK_EXEC, .flags = CONF_SHOW},
    {"process", CHECK(target), .type = CONF_TYPE_PROCESS, .kind = CONF_CHECK_PROCESS,
     .flags = CONF_SHOW_PROGRAM | CONF_SELECTS_KIND},
    {"interface", CHECK(target), .type = CONF_TYPE_INTERFACE, .kind = CONF_CHECK_INTERFACE,
     .flags = CONF_SHOW | CONF_SELECTS_KIND},
    {"gateway", CHECK(target), .type = CONF_TYPE_GATEWAY, .kind = CONF_CHECK_GATEWAY,
     .flags = CONF_SHOW | CONF_SELECTS_KIND},
    {"interval", CHECK(interval_ns), .type = CONF_TYPE_DURATION, .preset = "1s",
     .flags = CONF_SHOW | CONF_RETAINS_RESULT, .range = {100 * NS_PER_MS, 60 * NS_PER_M}},
    {"timeout", CHECK(timeout_ns), .type = CONF_TYPE_DURATION, .preset = "1s",
     .flags = CONF_SHOW | CONF_RETAINS_RESULT, .range = {10 * NS_PER_MS, NS_PER_M}},
    {"rise", CHECK(rise), .type = CONF_TYPE_NUMBER, .flags = CONF_SHOW | CONF_RETAINS_RESULT,
     .range = {1, 100}, .preset = "2"},
    {"rise_at_start", CHECK(rise_at_start), .type = CONF_TYPE_BOOLEAN,
     .flags = CONF_SHOW | CONF_RETAINS_RESULT, .preset = "true"},
    {"fall", CHECK(fall), .type = CONF_TYPE_NUMBER, .flags = CONF_SHOW | CONF_RETAINS_RESULT,
     .range = {1, 100}, .preset = "3"},
    {"weight", CHECK(weight), .type = CONF_TYPE_WEIGHT, .flags = CONF_SHOW | CONF_RETAINS_RESULT,
     .range = {1, 254}},
    {"role", CHECK(role), .type = CONF_TYPE_BOOLEAN, .flags = CONF_SHOW | CONF_RETAINS_RESULT},
    {"holder_only", CHECK(holder_only), .type = CONF_TYPE_BOOLEAN, .flags = CONF_SHOW},
    {"start_period", CHECK(start_period_ns), .type = CONF_TYPE_DURATION,
     .flags = CONF_SHOW | CONF_RETAINS_RESULT, .range = {0, 60 * NS_PER_M}, .preset = "30s"},
    {"vip", CHECK(vips), .type = CONF_TYPE_VIP_NAME,
     .flags = CONF_SHOW | CONF_RETAINS_RESULT | CONF_LIST},

    {.name = nullptr},
};
// clang-format on

static_assert(ARRAY_SIZE(conf_keywords) <= CONF_KEYWORDS_MAX, "raise CONF_KEYWORDS_MAX");

const struct conf_keyword *conf_keyword(enum conf_section section, const char *name)
{
    const struct conf_keyword *key = conf_keywords;

    while (key->name != nullptr && (key->section != section || strcmp(key->name, name) != 0))
        key++;
    assert(key->name != nullptr);
    return key;
}

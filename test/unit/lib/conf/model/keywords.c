// SPDX-License-Identifier: MIT
/* Walks the table of keys: a change of each key has exactly the effects that its row declares. */
#include "conf_support.h"

#include "common/span.h"
#include "conf/change.h"
#include "conf/keywords.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define TEXT_BYTES 1024

/* Two different values of each type. Numbers and durations use the ends of their range instead. */
static const char *const samples[CONF_TYPE_COUNT][2] = {
    [CONF_TYPE_BOOLEAN] = {"false", "true"},
    [CONF_TYPE_NAME] = {"one", "two"},
    [CONF_TYPE_PATH] = {"/one", "/two"},
    [CONF_TYPE_INTERFACE] = {"eth1", "eth2"},
    [CONF_TYPE_PROGRAM] = {"/bin/one", "{/bin/one, two}"},
    [CONF_TYPE_JOIN] = {"10.0.0.8", "10.0.0.9"},
    [CONF_TYPE_HEARTBEAT_INTERFACE] = {"eth1 join = 10.0.0.8", "eth2 join = 10.0.0.8"},
    [CONF_TYPE_PAUSE_TOLERANCE] = {"140ms", "10s"},
    [CONF_TYPE_HOOK] = {"/bin/one", "{/bin/one, two}"},
    [CONF_TYPE_HOOK_TIMEOUT] = {"1s", "2s"},
    [CONF_TYPE_WEBHOOK] = {"'http://a/one'", "'http://a/two'"},
    [CONF_TYPE_WEBHOOK_PROXY] = {"'http://one:3128'", "'http://two:3128/'"},
    [CONF_TYPE_WEBHOOK_FILE] = {"/one", "/two"},
    [CONF_TYPE_LOG_LEVEL] = {"error", "debug"},
    [CONF_TYPE_NODE_ADDRESS] = {"10.0.0.8", "{10.0.0.8, 10.0.0.9}"},
    [CONF_TYPE_NODE_PRIORITY] = {"1", "2"},
    [CONF_TYPE_PUBLIC_KEY] = {"'AQIDBAUGBwgJCgsMDQ4PEBESExQVFhcYGRobHB0eHyA='",
                              "'BQIDBAUGBwgJCgsMDQ4PEBESExQVFhcYGRobHB0eHyA='"},
    [CONF_TYPE_VIP_ADDRESS] = {"10.0.0.8", "10.0.0.9"},
    [CONF_TYPE_MODE] = {"available", "quorum"},
    [CONF_TYPE_PREEMPT] = {"false", "true"},
    [CONF_TYPE_PREEMPT_DELAY] = {"1s", "never"},
    [CONF_TYPE_LEASE] = {"1s", "2s"},
    [CONF_TYPE_KERNEL_LEASE] = {"1s", "off"},
    [CONF_TYPE_KEEP_CONNECTIONS] = {"1s", "2s"},
    [CONF_TYPE_MAC] = {"02:00:00:00:00:01", "02:00:00:00:00:02"},
    [CONF_TYPE_ROUTE] = {"10.1.0.0/16", "10.2.0.0/16"},
    [CONF_TYPE_UNIT] = {"one.service", "two.service"},
    [CONF_TYPE_CANDIDATE] = {"b", "{a, b}"},
    [CONF_TYPE_VIP_NODE_PRIORITY] = {"1", "2"},
    [CONF_TYPE_POOL_ADDRESS] = {"10.0.1.8", "10.0.1.8-10.0.1.9"},
    [CONF_TYPE_DOCKER_SOCKET] = {"/one", "tcp://two"},
    [CONF_TYPE_CONTAINER] = {"one", "two"},
    [CONF_TYPE_URL] = {"https://one", "https://two"},
    [CONF_TYPE_UNIX_SOCKET] = {"/one", "/two"},
    [CONF_TYPE_STATUS] = {"200", "200-204"},
    [CONF_TYPE_CONTAINS] = {"one", "two"},
    [CONF_TYPE_HEADER] = {"A:1", "A:2"},
    [CONF_TYPE_DNS_NAME] = {"one", "two"},
    [CONF_TYPE_DNS_SERVER] = {"10.0.0.8", "10.0.0.8:54"},
    [CONF_TYPE_HOST_PORT] = {"one:1", "one:2"},
    [CONF_TYPE_PROCESS] = {"one", "two"},
    [CONF_TYPE_GATEWAY] = {"10.0.0.8", "10.0.0.9"},
    [CONF_TYPE_WEIGHT] = {"1", "-1"},
    [CONF_TYPE_VIP_NAME] = {"v", "w"},
};

/* The settings that the base configuration needs, unless the key under test is that setting. */
static const struct {
    enum conf_section section;
    enum conf_check_kind kind;
    const char *name;
    const char *value;
} base[] = {
    {CONF_SECTION_TOP, CONF_CHECK_NONE, "cluster", "c"},
    {CONF_SECTION_NODE, CONF_CHECK_NONE, "address", "10.0.0.1"},
    {CONF_SECTION_VIP, CONF_CHECK_NONE, "address", "10.0.0.3"},
    {CONF_SECTION_VIP_NODE, CONF_CHECK_NONE, "priority", "9"},
    {CONF_SECTION_NOTIFY, CONF_CHECK_NONE, "exec", "/bin/true"},
    {CONF_SECTION_POOL, CONF_CHECK_NONE, "address", "10.0.1.1"},
    {CONF_SECTION_CHECK, CONF_CHECK_NONE, "process", "p"},
    {CONF_SECTION_CHECK, CONF_CHECK_CONTAINER, "container", "c"},
    {CONF_SECTION_CHECK, CONF_CHECK_HTTP, "http", "https://h"},
    {CONF_SECTION_CHECK, CONF_CHECK_HTTP, "cert_file", "/c"},
    {CONF_SECTION_CHECK, CONF_CHECK_DNS, "dns", "d"},
    {CONF_SECTION_CHECK, CONF_CHECK_EXEC, "exec", "/bin/true"},
};

static void print_section(FILE *out, enum conf_section section, const struct conf_keyword *key,
                          unsigned sample)
{
    const uint64_t bound = sample == 0 ? key->range.min : key->range.max;

    for (size_t i = 0; i < sizeof(base) / sizeof(base[0]); i++) {
        if (base[i].section == section &&
            (section != CONF_SECTION_CHECK || base[i].kind == key->kind) &&
            conf_keyword(section, base[i].name) != key)
            (void)fprintf(out, "%s = %s\n", base[i].name, base[i].value);
    }
    if (key->section != section)
        return;
    if (key == conf_keyword(CONF_SECTION_CHECK, "start_period"))
        (void)fputs("holder_only = yes\n", out);
    if (key->type == CONF_TYPE_NUMBER) {
        (void)fprintf(out, "%s = %" PRIu64 "\n", key->name, bound);
    } else if (key->type == CONF_TYPE_DURATION) {
        const bool is_whole = bound % NS_PER_S == 0;

        (void)fprintf(out, "%s = %" PRIu64 "%s\n", key->name,
                      bound / (is_whole ? NS_PER_S : NS_PER_MS), is_whole ? "s" : "ms");
    } else {
        assert_non_null(samples[key->type][sample]);
        (void)fprintf(out, "%s = %s\n", key->name, samples[key->type][sample]);
    }
}

static void read_sample(const struct conf_keyword *key, unsigned sample, struct conf *ret)
{
    static const char *const after_section[CONF_SECTION_COUNT] = {
        [CONF_SECTION_TOP] = "node a {\n",
        [CONF_SECTION_NODE] = "} node b { address = 10.0.0.2 } vip v {\n",
        [CONF_SECTION_VIP] = "node b {\n",
        [CONF_SECTION_VIP_NODE] = "} notify master {\n",
        [CONF_SECTION_NOTIFY] = "} } vip w { address = 10.0.0.4 } pool p {\n",
        [CONF_SECTION_POOL] = "} check k {\n",
        [CONF_SECTION_CHECK] = "}\n",
    };
    char text[TEXT_BYTES];
    FILE *out = fmemopen(text, sizeof(text), "w");

    assert_non_null(out);
    for (unsigned section = 0; section < CONF_SECTION_COUNT; section++) {
        print_section(out, (enum conf_section)section, key, sample);
        (void)fputs(after_section[section], out);
    }
    assert_int_equal(fclose(out), 0);
    read_good(text, ret);
    ret->file_mtime_ms = 0;
}

static void expect(const struct conf_keyword *key, const char *what, bool got, bool expected)
{
    if (got != expected)
        fail_msg("%s (row %d): \"%s\" is %s", key->name, (int)(key - conf_keywords), what,
                 got ? "true" : "false");
}

static void test_a_change_of_each_key_has_the_effects_of_its_row(void **)
{
    static const char interfaces[VIPS_MAX][16];
    static struct conf before, after;
    const struct conf_reload reload = {&before, &after, 0, interfaces, interfaces};
    struct conf_error error;

    for (const struct conf_keyword *key = conf_keywords; key->name != nullptr; key++) {
        /* The default lease, which is hashed, follows from the top-level interval. */
        const bool is_hashed = key->hash != 0 || key == conf_keyword(CONF_SECTION_TOP, "interval");

        read_sample(key, 0, &before);
        read_sample(key, 1, &after);
        assert_memory_not_equal(&before, &after, sizeof(before));
        expect(key, "the hash changes", conf_hash(&before) != conf_hash(&after), is_hashed);
        expect(key, "a reload is refused", conf_change_is_allowed(&reload, &error) < 0,
               (key->flags & CONF_RESTART) != 0);
        expect(key, "the check restarts", !conf_change_is_same_check(&reload, 0, 0),
               key->section == CONF_SECTION_CHECK && (key->flags & CONF_RETAINS_RESULT) == 0);
    }
}

/* conf_set_defaults() ignores errors, so an invalid default would silently become zero. */
static void test_each_default_is_valid(void **)
{
    static struct conf conf;

    read_good(GOOD "check k { http = http://h }\n", &conf);
    const void *const records[CONF_SECTION_COUNT] = {
        [CONF_SECTION_TOP] = &conf,
        [CONF_SECTION_NODE] = &conf.nodes[1],
        [CONF_SECTION_VIP] = &conf.vips[0],
        [CONF_SECTION_CHECK] = &conf.checks[0],
    };
    for (const struct conf_keyword *key = conf_keywords; key->name != nullptr; key++) {
        static const char zero[CONF_PATH_MAX + 1];

        /* The default mode is stored as zero; errors in the defaults of words are reported. */
        if (key->preset != nullptr && key->type != CONF_TYPE_MODE &&
            key->storage != CONF_STORED_WORDS)
            expect(key, "the default is zero",
                   memcmp(conf_field(key, records[key->section]), zero, key->size) == 0, false);
    }
}

/* A report redacts invalid files too, so it looks keys up by name alone. */
static void test_keys_of_the_same_name_are_redacted_alike(void **)
{
    const unsigned mask = CONF_SHOW | CONF_SHOW_URL | CONF_SHOW_PROGRAM;

    for (const struct conf_keyword *key = conf_keywords; key->name != nullptr; key++) {
        for (const struct conf_keyword *other = conf_keywords; other < key; other++) {
            if (strcmp(key->name, other->name) == 0)
                assert_int_equal(key->flags & mask, other->flags & mask);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_change_of_each_key_has_the_effects_of_its_row),
        cmocka_unit_test(test_each_default_is_valid),
        cmocka_unit_test(test_keys_of_the_same_name_are_redacted_alike),
    };
    return cmocka_run_group_tests(tests, directory_enter, directory_leave);
}

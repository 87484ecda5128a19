// SPDX-License-Identifier: MIT
#include "metrics/metrics.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

/* Facts as JSON with ' for ". */
static char *metrics_in(enum metrics_format format, const char *facts)
{
    char *text = strdup(facts);
    char *ret = nullptr;
    size_t size = 0;
    FILE *out = open_memstream(&ret, &size);

    assert_non_null(text);
    assert_non_null(out);
    for (char *at = text; *at != '\0'; at++)
        if (*at == '\'')
            *at = '"';
    json_t *json = json_loads(text, 0, nullptr);
    assert_non_null(json);
    metrics_print(json, format, out);
    assert_int_equal(fclose(out), 0);
    json_decref(json);
    free(text);
    return ret;
}

static char *metrics_of(const char *facts)
{
    return metrics_in(METRICS_OPENMETRICS, facts);
}

static void assert_has(const char *metrics, const char *line)
{
    const char *at = strstr(metrics, line);

    if (at == nullptr)
        fail_msg("no line %s in:\n%s", line, metrics);
    assert_true(at == metrics || at[-1] == '\n');
    assert_int_equal(at[strlen(line)], '\n');
}

#define FACTS                                                                                    \
    "{'version':'1','cluster':'c','node':'a','uptime_ms':1500,'starting':false,"                 \
    "'vips':[{'name':'v','state':'holding','holder':'a','holders':['a'],'faults':[],"            \
    "'since_ms':2500,'in_kernel':true,'tier':0,'verified_by':['b','c'],'unverified_by':[],"      \
    "'votes':{'needed':2,'granted':3,'lease_ms':250},'sees_majority':null,'foreign_removals':4," \
    "'conflict':{'mac':'02:00:00:00:00:09','count':7,'last_ms':1}}],"                            \
    "'nodes':[{'name':'a','self':true,'state':'alive','last_heard_ms':null},"                    \
    "{'name':'b','state':'suspect','last_heard_ms':37,'rtt_us':210,'loss_percent':2.5,"          \
    "'hears_me':true,'healthy':false,'mac_failures':1,'path':'direct','config':'same'}],"        \
    "'checks':[{'name':'k','ok':null,'heard_ms':20}],"                                           \
    "'counters':{'received':10,'lateness_max_us':1500,'drops':{'mac':3,'replayed':0}}}"

static void test_facts_become_samples_in_base_units(void **)
{
    char *metrics = metrics_of(FACTS);

    assert_has(metrics, "vipgossip_build_info{version=\"1\",cluster=\"c\",node=\"a\"} 1");
    assert_has(metrics, "vipgossip_uptime_seconds 1.5");
    assert_has(metrics, "vipgossip_vip_holder{vip=\"v\",node=\"a\"} 1");
    assert_has(metrics, "vipgossip_vip_holder_age_seconds{vip=\"v\"} 2.5");
    assert_has(metrics, "vipgossip_vip_state{vip=\"v\",vipgossip_vip_state=\"holding\"} 1");
    assert_has(metrics, "vipgossip_vip_state{vip=\"v\",vipgossip_vip_state=\"fault\"} 0");
    assert_has(metrics, "vipgossip_vip_verified{vip=\"v\"} 2");
    assert_has(metrics, "vipgossip_vip_unverified{vip=\"v\"} 0");
    assert_has(metrics, "vipgossip_vip_lease_seconds{vip=\"v\"} 0.25");
    assert_has(metrics, "vipgossip_vip_foreign_removals_total{vip=\"v\"} 4");
    assert_has(metrics, "vipgossip_node_state{node=\"b\",vipgossip_node_state=\"suspect\"} 1");
    assert_has(metrics, "vipgossip_node_rtt_seconds{node=\"b\"} 0.00021");
    assert_has(metrics, "vipgossip_node_loss_ratio{node=\"b\"} 0.025");
    assert_has(metrics, "vipgossip_node_healthy{node=\"b\"} 0");
    assert_has(metrics, "vipgossip_received_datagrams_total 10");
    assert_has(metrics, "vipgossip_lateness_max_seconds 0.0015");
    assert_has(metrics, "vipgossip_drops_total{reason=\"mac\"} 3");
    free(metrics);
}

static void test_only_a_vip_that_is_served_or_down_has_a_verdict(void **)
{
    char *metrics = metrics_of("{'vips':[{'name':'a','verdict':'served'},"
                               "{'name':'b','verdict':'unprotected'},"
                               "{'name':'c','verdict':'unprotected','verdict_intended':true},"
                               "{'name':'d','verdict':'down','pool':'p'},"
                               "{'name':'x1','verdict':'unused','pool':'p'},"
                               "{'name':'x2','verdict':'unknown'},{'name':'x3'}]}");

    assert_has(metrics, "vipgossip_vip_served{vip=\"a\"} 1");
    assert_has(metrics, "vipgossip_vip_served{vip=\"b\"} 1");
    assert_has(metrics, "vipgossip_vip_served{vip=\"d\"} 0");
    assert_null(strstr(metrics, "vipgossip_vip_served{vip=\"x"));
    assert_has(metrics, "vipgossip_vip_standby_missing{vip=\"a\"} 0");
    assert_has(metrics, "vipgossip_vip_standby_missing{vip=\"b\"} 1");
    assert_has(metrics, "vipgossip_vip_standby_missing{vip=\"c\"} 0");
    free(metrics);
}

static void test_a_foreign_host_is_named_by_its_mac_and_makes_the_status_critical(void **)
{
    char *metrics = metrics_of(FACTS);

    assert_has(metrics, "vipgossip_vip_conflict{vip=\"v\",mac=\"02:00:00:00:00:09\"} 7");
    assert_has(metrics, "vipgossip_status 2");
    free(metrics);
}

static void test_what_is_not_known_has_no_sample(void **)
{
    char *metrics = metrics_of(FACTS);
    char *nothing = metrics_of("{}");

    assert_null(strstr(metrics, "\nvipgossip_vip_sees_majority{"));
    assert_null(strstr(metrics, "\nvipgossip_node_last_heard_seconds{node=\"a\"}"));
    assert_null(strstr(metrics, "\nvipgossip_check_ok{"));
    assert_has(metrics, "# TYPE vipgossip_check_ok gauge");
    assert_null(strstr(nothing, "\nvipgossip_vip"));
    assert_has(nothing, "# EOF");
    free(metrics);
    free(nothing);
}

static void test_each_family_has_its_type_and_help_once_before_its_samples(void **)
{
    char *metrics = metrics_of(FACTS);
    char *rest = metrics;
    char family[128] = "";
    unsigned families = 0;

    for (char *line = strsep(&rest, "\n"); line != nullptr && *line != '\0';
         line = strsep(&rest, "\n")) {
        if (strncmp(line, "# TYPE ", 7) == 0) {
            assert_int_equal(sscanf(line + 7, "%127s", family), 1);
            families++;
            assert_null(strstr(rest, line)); /* once */
        } else if (strncmp(line, "# HELP ", 7) == 0) {
            assert_int_equal(strncmp(line + 7, family, strlen(family)), 0);
        } else if (strcmp(line, "# EOF") != 0) {
            assert_int_equal(strncmp(line, family, strlen(family)), 0);
            assert_non_null(strchr(line, ' '));
        } else {
            assert_string_equal(rest, "");
        }
    }
    assert_true(families > 30);
    free(metrics);
}

/* The text without the lines that announce a family, and without the end. */
static void keep_samples(char *metrics)
{
    char *to = metrics;

    for (const char *at = metrics; *at != '\0';) {
        const size_t length = strcspn(at, "\n") + 1;

        if (*at != '#') {
            memmove(to, at, length);
            to += length;
        }
        at += length;
    }
    *to = '\0';
}

static void test_the_older_format_has_the_same_samples_and_only_types_that_it_knows(void **)
{
    char *metrics = metrics_in(METRICS_PROMETHEUS, FACTS);
    char *open = metrics_of(FACTS);

    assert_has(metrics, "# TYPE vipgossip_build_info gauge");
    assert_has(metrics, "# TYPE vipgossip_vip_state gauge");
    assert_has(metrics, "# TYPE vipgossip_takeovers_total counter");
    assert_has(metrics, "# TYPE vipgossip_drops_total counter");
    assert_has(open, "# TYPE vipgossip_build info");
    assert_has(open, "# TYPE vipgossip_vip_state stateset");
    assert_has(open, "# TYPE vipgossip_drops counter");
    assert_null(strstr(metrics, "# EOF"));
    keep_samples(metrics);
    keep_samples(open);
    assert_string_equal(metrics, open);
    free(metrics);
    free(open);
}

static void test_a_name_cannot_end_its_label(void **)
{
    char *metrics =
        metrics_of("{'nodes':[{'name':'a\\u0022} 9\\n#\\\\','state':'alive','mac_failures':1}]}");

    assert_has(metrics, "vipgossip_node_wrong_macs_total{node=\"a\\\"} 9\\n#\\\\\"} 1");
    free(metrics);
}

static void test_the_holder_alone_says_how_many_connections_it_passes_to_whom(void **)
{
    char *metrics = metrics_of(
        "{'vips':[{'name':'v','state':'holding','kept_connections':{'elsewhere':{'b':3,'c':1}}},"
        "{'name':'w','state':'standby','kept_connections':{'elsewhere':{'b':2}}}]}");

    assert_has(metrics, "vipgossip_vip_passed_connections{vip=\"v\",node=\"b\"} 3");
    assert_has(metrics, "vipgossip_vip_passed_connections{vip=\"v\",node=\"c\"} 1");
    assert_null(strstr(metrics, "vipgossip_vip_passed_connections{vip=\"w\""));
    free(metrics);
}

static void *no_memory(size_t)
{
    return nullptr;
}

static void test_without_memory_the_status_is_unknown(void **)
{
    json_t *json = json_object();
    char text[256] = "";
    FILE *out = fmemopen(text, sizeof(text), "w");

    assert_non_null(out);
    json_set_alloc_funcs(no_memory, free);
    metrics_print(json, METRICS_OPENMETRICS, out);
    json_set_alloc_funcs(malloc, free);
    assert_int_equal(fclose(out), 0);
    assert_non_null(strstr(text, "\nvipgossip_status 3\n# EOF\n"));
    json_decref(json);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_without_memory_the_status_is_unknown),
        cmocka_unit_test(test_facts_become_samples_in_base_units),
        cmocka_unit_test(test_only_a_vip_that_is_served_or_down_has_a_verdict),
        cmocka_unit_test(test_a_foreign_host_is_named_by_its_mac_and_makes_the_status_critical),
        cmocka_unit_test(test_what_is_not_known_has_no_sample),
        cmocka_unit_test(test_each_family_has_its_type_and_help_once_before_its_samples),
        cmocka_unit_test(test_the_older_format_has_the_same_samples_and_only_types_that_it_knows),
        cmocka_unit_test(test_a_name_cannot_end_its_label),
        cmocka_unit_test(test_the_holder_alone_says_how_many_connections_it_passes_to_whom),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}

// SPDX-License-Identifier: MIT
/*
 * The daemon and import give the variables of the keepalived images the same meaning. Each example
 * follows the manual of an image. Both readers get it, and their configurations are compared in all
 * that the variables decide.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "common/array.h"
#include "common/span.h"
#include "conf/conf.h"
#include "conf/stay.h"
#include "import/command.h"
#include "text/buffer.h"

#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#define TEXT_BYTES 4096
#define KEY        "AQIDBAUGBwgJCgsMDQ4PEBESExQVFhcYGRobHB0eHyA="

struct example {
    const char *variables[12]; /* without their prefix */
    const char *meaning;
    const char *note; /* what both readers must report, or nullptr */
};

struct reading {
    struct conf conf;
    char notes[TEXT_BYTES];
};

static struct reading reading;

static void collect(void *arg, const char *text)
{
    (void)buffer_append(arg, TEXT_BYTES, "%s\n", text);
}

static void read_as_daemon(const struct example *example)
{
    struct conf_error error;

    assert_int_equal(clearenv(), 0);
    assert_int_equal(setenv("VIPGOSSIP_KEY", KEY, 1), 0);
    for (const char *const *one = example->variables; *one != nullptr; one++) {
        char name[64] = "";

        (void)buffer_append(name, sizeof(name), "KEEPALIVED_%.*s", (int)strcspn(*one, "="), *one);
        assert_int_equal(setenv(name, strchr(*one, '=') + 1, 1), 0);
    }
    if (conf_read_environment(nullptr, &reading.conf, &error) < 0)
        fail_msg("%s", error.text);
    reading.notes[0] = '\0';
    conf_environment_notes(nullptr, collect, reading.notes);
    assert_int_equal(clearenv(), 0);
}

static void read_by_import(const struct example *example)
{
    char text[TEXT_BYTES] = "", path[32] = "";
    const int fd = memfd_create("vipgossip.conf", MFD_CLOEXEC);
    struct conf_error error;

    for (const char *const *one = example->variables; *one != nullptr; one++)
        (void)buffer_append(text, sizeof(text), "KEEPALIVED_%s\n", *one);
    const struct import_file file = {"-", fmemopen(text, strlen(text), "r")};
    FILE *out = fdopen(fd, "w");
    FILE *err = fmemopen(reading.notes, sizeof(reading.notes), "w");
    assert_true(file.stream != nullptr && out != nullptr && err != nullptr);
    const enum import_result result = import_files(&file, 1, out, err);
    assert_int_equal(fclose(err) | fclose(file.stream) | fflush(out), 0);
    if (result == IMPORT_FAILED)
        fail_msg("%s", reading.notes);
    (void)buffer_append(path, sizeof(path), "/proc/self/fd/%d", fd);
    if (conf_read_file(path, nullptr, &reading.conf, &error) < 0)
        fail_msg("%s", error.text);
    assert_int_equal(fclose(out), 0);
}

/* --- a configuration as text --- */

#define ADD(...) (void)buffer_append(ret, TEXT_BYTES, __VA_ARGS__)

static void describe_words(const struct conf *conf, const struct conf_words *words, char *ret)
{
    for (unsigned i = 0; i < words->count; i++)
        ADD(" %s", conf_word(conf, words, i));
}

static void describe_vips(const struct conf *conf, char *ret)
{
    for (const struct conf_vip *vip = conf->vips; vip < conf->vips + conf->vip_count; vip++) {
        ADD("; vip");
        for (unsigned i = 0; i < vip->address_count; i++)
            ADD(" %s", CONF_ADDRESS_STRING(&conf->addresses[vip->address_first + i]));
        ADD("%s%s%s", vip->interface[0] != '\0' ? " on " : "", vip->interface,
            vip->group[0] != '\0' ? " grouped" : "");
        const bool stays = conf_vip_stay(conf, (unsigned)(vip - conf->vips)) == CONF_STAY_NOTIFY;
        if (vip->preempt_delay_ns == DELAY_NEVER_NS || (stays && conf->had_nopreempt))
            ADD(" never");
        else
            ADD(" after %us", (unsigned)(vip->preempt_delay_ns / NS_PER_S));
    }
}

/* Import checks the link of one VIP for the others in its group, which changes nothing. */
static bool checks_link_of_vip(const struct conf *conf, const struct conf_check *check)
{
    for (unsigned i = 0; i < conf->vip_count && check->kind == CONF_CHECK_INTERFACE; i++)
        if (strcmp(conf->vips[i].interface, conf_word(conf, &check->target, 0)) == 0)
            return true;
    return false;
}

static void describe_checks(const struct conf *conf, char *ret)
{
    for (const struct conf_check *one = conf->checks; one < conf->checks + conf->check_count;
         one++) {
        if (checks_link_of_vip(conf, one))
            continue;
        ADD("; check %s", one->name);
        describe_words(conf, &one->target, ret);
        if (one->kind != CONF_CHECK_INTERFACE)
            ADD(" every %us within %us", (unsigned)(one->interval_ns / NS_PER_S),
                (unsigned)(one->timeout_ns / NS_PER_S));
        ADD(" rise %u fall %u weight %d", one->rise, one->fall, one->weight);
    }
}

/* Omits the shell with which the daemon starts a script. */
static void describe_notifies(const struct conf *conf, char *ret)
{
    for (unsigned i = 0; i < conf->notify_count; i++) {
        const struct conf_notify *notify = &conf->notifies[i];
        const bool has_shell = strcmp(conf_word(conf, &notify->exec, 0), "/bin/sh") == 0;

        ADD("; %s runs",
            notify->when == CONF_NOTIFY_ANY ? "any state" : conf_notify_state_name(notify->when));
        for (unsigned word = has_shell ? 3 : 0; word < notify->exec.count; word++)
            ADD(" %s", conf_word(conf, &notify->exec, word));
    }
}

/* The daemon lists the peers as nodes, and import in `join`. */
static void describe(const struct conf *conf, char *ret)
{
    const unsigned priority = conf->self_priority != 0 ? conf->self_priority : conf->own_priority;

    ADD("priority %u%s", priority, conf->node_count + conf->join.count > 0 ? "; peers" : "");
    for (unsigned i = 0; i < conf->node_count; i++)
        ADD(" %s", conf->nodes[i].name);
    describe_words(conf, &conf->join, ret);
    describe_vips(conf, ret);
    describe_checks(conf, ret);
    describe_notifies(conf, ret);
}

static void assert_reading(const struct example *example, const char *reader)
{
    char found[TEXT_BYTES] = "";

    describe(&reading.conf, found);
    if (strcmp(found, example->meaning) != 0)
        fail_msg("%s reads\n  %s\nand not\n  %s", reader, found, example->meaning);
    if (example->note != nullptr && strstr(reading.notes, example->note) == nullptr)
        fail_msg("%s does not report \"%s\":\n%s", reader, example->note, reading.notes);
}

/* Only import keeps keepalived's wait. It must then say how the variables get the same delay. */
static void remove_advised_delay(struct conf *conf)
{
    for (unsigned i = 0; i < conf->vip_count; i++) {
        char advice[64] = "";

        (void)buffer_append(advice, sizeof(advice), "set VIPGOSSIP_PREEMPT_DELAY=%us too",
                            (unsigned)(conf->vips[i].preempt_delay_ns / NS_PER_S));
        if (strstr(reading.notes, advice) != nullptr)
            conf->vips[i].preempt_delay_ns = 0;
    }
}

/* Only import raises the counts of a check with a weight. It must then report the difference. */
static void remove_reported_patience(struct conf *conf)
{
    for (struct conf_check *one = conf->checks; one < conf->checks + conf->check_count; one++) {
        char report[128] = "";
        char *rest = nullptr;

        (void)buffer_append(report, sizeof(report), "check %s has rise = ", one->name);
        const char *found = strstr(reading.notes, report);
        if (found == nullptr)
            continue;
        one->rise = (uint8_t)strtol(found + strlen(report), &rest, 10);
        one->fall = (uint8_t)strtol(rest + strlen(" and fall = "), nullptr, 10);
    }
}

static void assert_both_readers(const struct example *examples, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        read_as_daemon(&examples[i]);
        assert_reading(&examples[i], "the daemon");
        read_by_import(&examples[i]);
        remove_advised_delay(&reading.conf);
        remove_reported_patience(&reading.conf);
        assert_reading(&examples[i], "import");
    }
}

/* --- the images --- */

static void test_the_examples_of_osixia(void **)
{
    static const struct example examples[] = {
        {{"INTERFACE=ens3", "PASSWORD=wh1sper", "PRIORITY=90", "ROUTER_ID=17", "STATE=MASTER",
          "UNICAST_PEERS=#PYTHON2BASH:['198.51.100.1', '198.51.100.2']",
          "VIRTUAL_IPS=#PYTHON2BASH:['198.51.100.8', '198.51.100.9']", "NOTIFY=/bin/echo",
          "COMMAND_LINE_ARGUMENTS=--log-detail"},
         "priority 90; peers 198.51.100.1 198.51.100.2; vip 198.51.100.8 198.51.100.9 on ens3 "
         "after 15s; any state runs /bin/echo INSTANCE VI_1",
         "KEEPALIVED_COMMAND_LINE_ARGUMENTS is not"},
        {{"UNICAST_PEERS=\"198.51.100.1 198.51.100.2\"", "VIRTUAL_IPS=\"198.51.100.9\"",
          "NOTIFY_SCRIPT=\"/bin/echo web\""},
         .meaning = "priority 150; peers 198.51.100.1 198.51.100.2; vip 198.51.100.9 never; "
                    "any state runs /bin/echo web INSTANCE VI_1"},
        {{"VIRTUAL_IPS=198.51.100.9", "STATE=MASTER"},
         .meaning = "priority 151; vip 198.51.100.9 after 15s"},
        {{"VIRTUAL_IPS=198.51.100.9", "STATE=BACKUP"},
         .meaning = "priority 149; vip 198.51.100.9 after 15s"},
    };

    assert_both_readers(examples, ARRAY_SIZE(examples));
}

#define ARCTS                                                                                \
    "AUTOCONF=true", "INTERFACE=ens3", "VIRTUAL_ROUTER_ID=7", "UNICAST_SRC_IP=198.51.100.1", \
        "UNICAST_PEER_0=198.51.100.2", "VIRTUAL_IPADDRESS_1=\"198.51.100.9/24 dev ens3\""
#define ARCTS_MEANING "; peers 198.51.100.1 198.51.100.2; vip 198.51.100.9 on ens3"

static void test_the_examples_of_arcts(void **)
{
    static const struct example examples[] = {
        {{ARCTS, "STATE=MASTER", "TRACK_INTERFACE_1=ens3", "TRACK_INTERFACE_2=ens4",
          "VIRTUAL_IPADDRESS_EXCLUDED_1=\"203.0.113.9/24 dev ens4\""},
         .meaning = "priority 200" ARCTS_MEANING
                    " grouped after 15s; vip 203.0.113.9 on ens4 grouped after 15s"},
        {{ARCTS, "STATE=backup", "TRACK_INTERFACE_1=ens3", "TRACK_INTERFACE_2=ens4"},
         .meaning = "priority 100" ARCTS_MEANING
                    " after 15s; check link-ens4 ens4 rise 1 fall 1 weight 0"},
        {{ARCTS, "TRACK_INTERFACE_1=ens4 weight 20", "TRACK_INTERFACE_2=ens5 weight -5 reverse"},
         .meaning = "priority 200" ARCTS_MEANING " after 15s; check link-ens4 ens4 rise 1 fall 1 "
                    "weight -20; check link-ens5 ens5 rise 1 fall 1 weight 5"},
        {{ARCTS, "TRACK_INTERFACE_1=ens4 # lan, weight 9", "TRACK_INTERFACE_2=ens5 weight 5! wan",
          "TRACK_INTERFACE_3=#ens6"},
         .meaning = "priority 200" ARCTS_MEANING " after 15s; check link-ens4 ens4 rise 1 fall 1 "
                    "weight 0; check link-ens5 ens5 rise 1 fall 1 weight -5"},
        {{ARCTS, "PRIORITY=180", "KUBE_APISERVER_CHECK=true"},
         "priority 180" ARCTS_MEANING " after 15s",
         "KEEPALIVED_KUBE_APISERVER_CHECK is "},
    };

    assert_both_readers(examples, ARRAY_SIZE(examples));
}

#define SPOTS                                                                                     \
    "INTERFACE=ens3", "STATE=BACKUP", "ROUTER_ID=30", "PRIORITY=120", "VIRTUAL_IPS=198.51.100.9", \
        "UNICAST_PEERS=198.51.100.1 - 198.51.100.2"
#define SPOTS_MEANING \
    "priority 120; peers 198.51.100.1 198.51.100.2; vip 198.51.100.9 on ens3 never"

static void test_the_examples_of_visibilityspots(void **)
{
    static const struct example examples[] = {
        {{SPOTS, "NOTIFY=notify \"/bin/echo\"", "VIRTUAL_ROUTES=198.51.100.0/24 dev ens3"},
         SPOTS_MEANING "; any state runs /bin/echo INSTANCE VI_1",
         "KEEPALIVED_VIRTUAL_ROUTES is "},
        {{SPOTS, "NOTIFY='notify /bin/echo root'"},
         .meaning = SPOTS_MEANING "; any state runs /bin/echo INSTANCE VI_1"},
        {{SPOTS, "NOTIFY=notify_master \"/bin/echo 'a b' c\""},
         .meaning = SPOTS_MEANING "; MASTER runs /bin/echo a b c"},
        {{SPOTS, "NOTIFY=notify_backup \"/bin/echo\""},
         .meaning = SPOTS_MEANING "; BACKUP runs /bin/echo"},
        {{SPOTS, "NOTIFY=notify_fault \"/bin/echo\""},
         .meaning = SPOTS_MEANING "; FAULT runs /bin/echo"},
        {{SPOTS, "NOTIFY=notify_stop \"/bin/echo\""},
         .meaning = SPOTS_MEANING "; STOP runs /bin/echo"},
    };

    assert_both_readers(examples, ARRAY_SIZE(examples));
}

#define RUNS_ECHO "; any state runs /bin/echo INSTANCE VI_1"

static void test_a_notify_script_keeps_nopreempt_unless_the_container_preempted(void **)
{
    static const struct example examples[] = {
        {{"VIRTUAL_IP=198.51.100.9", "NOTIFY=/bin/echo", "CHECK_PORT=81"},
         .meaning = "priority 150; vip 198.51.100.9 never; check port 127.0.0.1:81 every 1s within "
                    "1s rise 2 fall 3 weight 0" RUNS_ECHO},
        {{"VIRTUAL_IP=198.51.100.9", "NOTIFY=/bin/echo", "CHECK_PORT=81", "CHECK_WEIGHT=-60"},
         .meaning = "priority 150; vip 198.51.100.9 after 0s; check port 127.0.0.1:81 every 1s "
                    "within 1s rise 2 fall 3 weight -60" RUNS_ECHO},
        {{"VIRTUAL_IPS=198.51.100.9", "NOTIFY=/bin/echo", "TRACK_INTERFACE_1=ens4 weight -5"},
         .meaning = "priority 150; vip 198.51.100.9 after 15s; check link-ens4 ens4 rise 1 fall 1 "
                    "weight -5" RUNS_ECHO},
        {{ARCTS, "STATE=BACKUP", "NOTIFY=/bin/echo"},
         .meaning = "priority 100" ARCTS_MEANING " after 15s" RUNS_ECHO},
    };

    assert_both_readers(examples, ARRAY_SIZE(examples));
}

#define COMMAND_OF(name) "priority 150; vip 198.51.100.9 after 0s; check " name " /bin/sh -c "

static void test_a_check_command_has_the_defaults_of_its_image(void **)
{
    static const struct example examples[] = {
        {{"VIRTUAL_IPS=198.51.100.9", "CHECK_COMMAND=test -e /a || exit 1"},
         .meaning = COMMAND_OF(
             "command") "test -e /a || exit 1 every 2s within 2s rise 2 fall 2 weight 0"},
        {{"VIRTUAL_IPS=198.51.100.9", "CHECK_COMMAND=true", "CHECK_INTERVAL=9", "CHECK_FALL=4"},
         .meaning = COMMAND_OF("command") "true every 9s within 2s rise 2 fall 4 weight 0"},
        {{"VIRTUAL_IPS=198.51.100.9", "CHECK_COMMAND=true", "CHECK_INTERVAL=1"},
         .meaning = COMMAND_OF("command") "true every 1s within 2s rise 2 fall 2 weight 0"},
        {{"VIRTUAL_IPS=198.51.100.9", "CHECK_SCRIPT=false", "CHECK_COMMAND=true",
          "CHECK_TIMEOUT=1"},
         .meaning = COMMAND_OF(
             "script") "false every 1s within 1s rise 2 fall 3 weight 0; check "
                       "command /bin/sh -c true every 2s within 1s rise 2 fall 2 weight 0"},
    };

    assert_both_readers(examples, ARRAY_SIZE(examples));
}

#define SHAWLY            "VIRTUAL_IP=198.51.100.9", "VIRTUAL_MASK=24", "VRID=40"
#define TIMING            " every 1s within 1s rise 2 fall 3 weight 0"
#define PORT_AT(endpoint) "priority 150; vip 198.51.100.9 after 0s; check port " endpoint TIMING

static void test_the_examples_of_shawly(void **)
{
    static const struct example examples[] = {
        {{SHAWLY, "CHECK_PORT=8443"}, .meaning = PORT_AT("127.0.0.1:8443")},
        {{SHAWLY, "CHECK_IP=any", "CHECK_PORT=81", "INTERFACE=ens3", "AUTH_TYPE=PASS",
          "AUTH_PASS=wh1sper"},
         .meaning =
             "priority 150; vip 198.51.100.9 on ens3 after 0s; check port 127.0.0.1:81" TIMING},
        {{SHAWLY, "INTERFACE=auto", "STATE=MASTER", "CHECK_IP=any", "CHECK_PORT=", "CHECK_SCRIPT="},
         "priority 151; vip 198.51.100.9 after 15s",
         "KEEPALIVED_CHECK_IP is not"},
        {{SHAWLY, "CHECK_SCRIPT=test ! -e '/a b' && grep -q \"x\\{2\\}#\" /c; exit 0",
          "CHECK_INTERVAL=4", "CHECK_FALL=2", "CHECK_WEIGHT=30"},
         .meaning = "priority 150; vip 198.51.100.9 after 0s; check script /bin/sh -c test ! -e "
                    "'/a b' && grep -q \"x\\{2\\}#\" /c; exit 0 every 4s within 4s rise 2 fall 2 "
                    "weight -30"},
    };

    assert_both_readers(examples, ARRAY_SIZE(examples));
}

static void test_check_ip_never_selects_another_host_on_the_network(void **)
{
    static const struct example examples[] = {
        {{SHAWLY, "CHECK_PORT=53", "CHECK_IP=198.51.100.2"},
         PORT_AT("127.0.0.1:53"),
         "198.51.100.2 is not known to be this host, so 127.0.0.1:53 is checked instead"},
        {{SHAWLY, "CHECK_PORT=53", "CHECK_IP=198.51.100.9"}, .meaning = PORT_AT("198.51.100.9:53")},
        {{SHAWLY, "CHECK_PORT=53", "CHECK_IP=127.0.0.53"}, .meaning = PORT_AT("127.0.0.53:53")},
        {{SHAWLY, "CHECK_PORT=53", "CHECK_IP=203.0.113.2"},
         PORT_AT("203.0.113.2:53"),
         "if that is another node, remove the variable"},
        {{SHAWLY, "CHECK_PORT=53", "CHECK_IP=203.0.113.2", "UNICAST_PEERS=203.0.113.2"},
         "priority 150; peers 203.0.113.2; vip 198.51.100.9 after 0s; check port "
         "127.0.0.1:53" TIMING,
         "on purpose"},
        {{"VIRTUAL_IP=2001:db8::9", "CHECK_PORT=53", "CHECK_IP=2001:db8::2"},
         "priority 150; vip 2001:db8::9 after 0s; check port [::1]:53" TIMING,
         "[2001:db8::2]:53"},
    };

    assert_both_readers(examples, ARRAY_SIZE(examples));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_examples_of_osixia),
        cmocka_unit_test(test_the_examples_of_arcts),
        cmocka_unit_test(test_the_examples_of_visibilityspots),
        cmocka_unit_test(test_a_notify_script_keeps_nopreempt_unless_the_container_preempted),
        cmocka_unit_test(test_a_check_command_has_the_defaults_of_its_image),
        cmocka_unit_test(test_the_examples_of_shawly),
        cmocka_unit_test(test_check_ip_never_selects_another_host_on_the_network),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}

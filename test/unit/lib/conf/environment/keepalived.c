// SPDX-License-Identifier: MIT
/* The variables of keepalived's images, as people have them. */
#include "conf_support.h"
#include "skip.h"

#include "common/span.h"
#include "conf/environment.h"
#include "conf/key.h"
#include "conf/stay.h"
#include "text/buffer.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define KEY "AQIDBAUGBwgJCgsMDQ4PEBESExQVFhcYGRobHB0eHyA="

static struct conf conf;

/* "NAME=VALUE" each, up to nullptr; they stay set. */
static int read_environment(const char *const *variables, struct conf_error *error)
{
    environment_set(variables);
    return conf_read_environment(nullptr, &conf, error);
}

static void read_good_environment(const char *const *variables)
{
    struct conf_error error;
    if (read_environment(variables, &error) != 0)
        fail_msg("%s", error.text);
}

static void read_bad_environment(const char *const *variables, const char *message)
{
    struct conf_error error;
    assert_int_equal(read_environment(variables, &error), -1);
    if (strstr(error.text, message) == nullptr)
        fail_msg("not \"%s\" in: %s", message, error.text);
}

/* "10.0.0.1 10.0.0.2 | 10.0.0.9/32" */
static void assert_addresses(const char *expected)
{
    char found[512] = "";
    char text[CONF_ADDRESS_TEXT];
    for (int i = 0; i < conf.node_count; i++) {
        strcat(found, conf_address_text(&conf.nodes[i].addresses[0], false, text));
        strcat(found, " ");
    }
    strcat(found, "|");
    for (int i = 0; i < conf.address_count; i++) {
        strcat(found, " ");
        strcat(found, conf_address_text(&conf.addresses[i], true, text));
    }
    assert_string_equal(found, expected);
}

#define COMPOSE                                                                         \
    "KEEPALIVED_INTERFACE=ens19", "KEEPALIVED_ROUTER_ID=83", "KEEPALIVED_STATE=BACKUP", \
        "KEEPALIVED_PRIORITY=120", "KEEPALIVED_PASSWORD=wh1sper",                       \
        "KEEPALIVED_UNICAST_PEERS=#PYTHON2BASH:['10.0.0.1', '10.0.0.2']",               \
        "KEEPALIVED_VIRTUAL_IPS=#PYTHON2BASH:['10.0.0.8/24', '10.0.0.9/24']",           \
        "KEEPALIVED_NOTIFY=/container/service/keepalived/assets/notify.sh",             \
        "KEEPALIVED_COMMAND_LINE_ARGUMENTS=--log-detail --dump-conf"

static void skip_beside_a_default_file(void)
{
    if (access(CONF_FILE_DEFAULT, F_OK) == 0)
        SKIP_BECAUSE("this host has " CONF_FILE_DEFAULT);
}

static void test_a_compose_file_is_taken_as_it_is(void **)
{
    skip_beside_a_default_file();
    static const char *const variables[] = {COMPOSE, nullptr};
    read_good_environment(variables);
    assert_true(conf_environment_is_source());
    assert_addresses("10.0.0.1 10.0.0.2 | 10.0.0.8/32 10.0.0.9/32");
    assert_int_equal(conf.vip_count, 1);
    assert_string_equal(conf.vips[0].interface, "ens19");
    assert_true(conf_environment_guesses_interface());
    assert_true(conf_environment_may_lack_self());
    assert_int_equal(conf.self_priority, 120);
    assert_int_equal(strlen(conf.key_text), CONF_KEY_TEXT - 1);
    assert_int_equal(conf.hook.count, 0);
}

static void test_lists_are_read_however_the_images_want_them(void **)
{
    static const struct {
        const char *variables[8];
        const char *addresses;
    } cases[] = {
        {{"KEEPALIVED_UNICAST_PEERS=10.0.0.2", "KEEPALIVED_VIRTUAL_IPS=10.0.0.9"},
         "10.0.0.2 | 10.0.0.9/32"},
        {{"KEEPALIVED_UNICAST_PEERS=10.0.0.1 10.0.0.2", "KEEPALIVED_VIRTUAL_IPS=10.0.0.8,10.0.0.9"},
         "10.0.0.1 10.0.0.2 | 10.0.0.8/32 10.0.0.9/32"},
        {{"KEEPALIVED_UNICAST_PEERS=#JSON2BASH:[\"10.0.0.1\",\"10.0.0.1\"]",
          "KEEPALIVED_VIRTUAL_IPS=#PYTHON2BASH:[u'fd00::9/64']"},
         "10.0.0.1 | fd00::9/128"},
        {{"KEEPALIVED_UNICAST_SRC_IP=10.0.0.1", "KEEPALIVED_UNICAST_PEER_0=10.0.0.2",
          "KEEPALIVED_VIRTUAL_IPADDRESS_1=\"10.0.0.9/24 brd 10.0.0.255 dev eth0 label eth0:vip\"",
          "KEEPALIVED_VIRTUAL_IPADDRESS_EXCLUDED_12=10.1.0.9 dev eth1"},
         "10.0.0.1 10.0.0.2 | 10.0.0.9/32 10.1.0.9/32"},
        {{"KEEPALIVED_UNICAST_PEERS=10.0.0.1 - 10.0.0.2", "KEEPALIVED_VIRTUAL_IP=10.0.0.9"},
         "10.0.0.1 10.0.0.2 | 10.0.0.9/32"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const char *variables[9] = {"KEEPALIVED_PASSWORD=wh1sper"};
        memcpy(variables + 1, cases[i].variables, sizeof(cases[i].variables));
        read_good_environment(variables);
        assert_addresses(cases[i].addresses);
    }
}

static void test_the_key_of_a_password_is_the_same_on_every_node(void **)
{
    static const char *const one[] = {COMPOSE, nullptr};
    static const char *const two[] = {"KEEPALIVED_UNICAST_PEERS=10.0.0.1",
                                      "KEEPALIVED_VIRTUAL_IPS=10.0.0.9",
                                      "KEEPALIVED_AUTH_PASS=wh1sper", nullptr};
    static const char *const other[] = {"KEEPALIVED_UNICAST_PEERS=10.0.0.1",
                                        "KEEPALIVED_VIRTUAL_IPS=10.0.0.9",
                                        "KEEPALIVED_PASSWORD=whisper", nullptr};
    char key[CONF_KEY_TEXT];
    read_good_environment(one);
    strcpy(key, conf.key_text);
    read_good_environment(two);
    assert_string_equal(conf.key_text, key);
    read_good_environment(other);
    assert_string_not_equal(conf.key_text, key);
}

static void test_nodes_that_list_each_other_agree_once_each_has_added_itself(void **)
{
    static const char *const one[] = {
        "KEEPALIVED_UNICAST_PEERS=10.0.0.2", "KEEPALIVED_VIRTUAL_IPS=10.0.0.9/24",
        "KEEPALIVED_PASSWORD=wh1sper", "KEEPALIVED_PRIORITY=200", nullptr};
    static const char *const two[] = {
        "KEEPALIVED_UNICAST_PEERS=10.0.0.1", "KEEPALIVED_VIRTUAL_IPS=10.0.0.9",
        "KEEPALIVED_PASSWORD=wh1sper", "KEEPALIVED_PRIORITY=100", nullptr};
    read_good_environment(one);
    struct conf_address self = conf.nodes[0].addresses[0];
    self.bytes[3] = 1;
    assert_int_equal(conf_add_self(&conf, &self), 1);
    conf_set_self(&conf, 1);
    assert_string_equal(conf.self_name, "10.0.0.1");
    assert_int_equal(conf.vips[0].priority[1], 200);
    assert_int_equal(conf.vips[0].candidates, 3);
    const uint32_t hash = conf_hash(&conf);
    read_good_environment(two);
    self.bytes[3] = 2;
    assert_int_equal(conf_add_self(&conf, &self), 1);
    assert_int_equal(conf_hash(&conf), hash);
}

static void test_our_own_names_win(void **)
{
    static const char *const variables[] = {COMPOSE,
                                            "VIPGOSSIP_KEY=" KEY,
                                            "VIPGOSSIP_VIRTUAL_IPS=10.0.0.7",
                                            "VIPGOSSIP_PEERS=10.0.0.3=7,10.0.0.4=8",
                                            "VIPGOSSIP_INTERFACE=eth9",
                                            nullptr};
    read_good_environment(variables);
    assert_addresses("10.0.0.3 10.0.0.4 | 10.0.0.7/32");
    assert_string_equal(conf.key_text, KEY);
    assert_int_equal(conf.self_priority, 0); /* the list has one for each */
    assert_string_equal(conf.vips[0].interface, "eth9");
    assert_false(conf_environment_guesses_interface());
    assert_false(conf_environment_may_lack_self());
}

static void test_nodes_without_a_priority_have_that_of_the_images(void **)
{
    static const char *const variables[] = {"KEEPALIVED_UNICAST_PEERS=10.0.0.1",
                                            "KEEPALIVED_VIRTUAL_IPS=10.0.0.9",
                                            "KEEPALIVED_PASSWORD=wh1sper", nullptr};
    read_good_environment(variables);
    assert_int_equal(conf.self_priority, 150);
}

static void test_the_state_breaks_the_tie_in_our_own_list_of_peers(void **)
{
    static const struct {
        const char *variable;
        int priority;
    } cases[] = {{"KEEPALIVED_STATE=MASTER", 101}, {"KEEPALIVED_STATE=BACKUP", 99}, {nullptr, 0}};
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        read_good_environment(
            (const char *const[]){"VIPGOSSIP_KEY=" KEY, "VIPGOSSIP_PEERS=10.0.0.1",
                                  "KEEPALIVED_VIRTUAL_IPS=10.0.0.9", cases[i].variable, nullptr});
        assert_int_equal(conf.self_priority, cases[i].priority);
    }
}

/* Returns the notify section's words after the shell that starts it, or "" if there is none. */
static const char *notify_words(const char *variable)
{
    static char ret[256];

    read_good_environment((const char *const[]){"KEEPALIVED_VIRTUAL_IPS=192.168.4.3",
                                                "KEEPALIVED_PASSWORD=wh1sper", variable, nullptr});
    assert_int_equal(conf.hook.count, 0);
    assert_int_equal(conf.vips[0].notify_count, conf.notify_count);
    ret[0] = '\0';
    for (unsigned i = 3; i < conf.notifies[0].exec.count; i++) {
        (void)buffer_append(ret, sizeof(ret), "%s%s", buffer_separator(ret, " "),
                            conf_word(&conf, &conf.notifies[0].exec, i));
    }
    return ret;
}

static void test_a_script_is_found_in_each_usual_form(void **)
{
    static const char *const forms[][2] = {
        {"KEEPALIVED_NOTIFY_SCRIPT=notify \"/bin/echo\"", "/bin/echo INSTANCE VI_1"},
        {"KEEPALIVED_NOTIFY=sh /bin/echo a", "/bin/echo a INSTANCE VI_1"},
        {"KEEPALIVED_NOTIFY=env PATH=/bin /bin/echo", "/bin/echo INSTANCE VI_1"},
        {"KEEPALIVED_NOTIFY=./bin/echo", "/bin/echo INSTANCE VI_1"},
        {"KEEPALIVED_NOTIFY=./bin/echo /bin/true", "/bin/echo /bin/true INSTANCE VI_1"},
        {"KEEPALIVED_NOTIFY=notify_fault \"bin/echo a\"", "/bin/echo a"},
        {"KEEPALIVED_NOTIFY=nowhere/bin/echo", ""},
        {"KEEPALIVED_NOTIFY=/nowhere /bin/echo", ""},
        {"KEEPALIVED_NOTIFY=/bin", ""},
        {"KEEPALIVED_NOTIFY=notify.sh", ""},
    };

    for (size_t i = 0; i < sizeof(forms) / sizeof(forms[0]); i++) {
        assert_string_equal(notify_words(forms[i][0]), forms[i][1]);
    }
}

static void test_a_script_that_runs_keeps_the_old_images_timing_unless_overridden(void **)
{
    static const char script[] = "KEEPALIVED_NOTIFY=/bin/echo";
    static const struct {
        const char *variables[2];
        enum conf_stay stay;
        uint64_t tolerance_ms;
    } cases[] = {
        {{script}, CONF_STAY_NOTIFY, 2800},
        {{nullptr}, CONF_STAY_PEER, 0},
        {{"KEEPALIVED_NOTIFY=/container/service/keepalived/assets/notify.sh"}, CONF_STAY_PEER, 0},
        {{"KEEPALIVED_NOTIFY=/nowhere"}, CONF_STAY_PEER, 0},
        {{script, "KEEPALIVED_STATE=MASTER"}, CONF_STAY_NO, 2800},
        {{script, "KEEPALIVED_ADVERT_INT=2"}, CONF_STAY_NOTIFY, 5800},
        {{script, "KEEPALIVED_ADVERT_INT=99999999999"}, CONF_STAY_NOTIFY, 10000},
        {{script, "VIPGOSSIP_PREEMPT=yes"}, CONF_STAY_NO, 2800},
        {{script, "VIPGOSSIP_PREEMPT=no"}, CONF_STAY_NO, 2800},
        {{script, "VIPGOSSIP_PREEMPT_DELAY=1s"}, CONF_STAY_PEER, 2800},
        {{script, "VIPGOSSIP_PAUSE_TOLERANCE=140ms"}, CONF_STAY_NOTIFY, 140},
        {{script, "VIPGOSSIP_INTERVAL=1s"}, CONF_STAY_NOTIFY, 2000},
        {{script, "VIPGOSSIP_INTERVAL=5s"}, CONF_STAY_NOTIFY, 0},
        {{script, "VIPGOSSIP_MODE=quorum"}, CONF_STAY_NOTIFY, 0},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        read_good_environment(
            (const char *const[]){"KEEPALIVED_UNICAST_PEERS=10.0.0.1 10.0.0.2 10.0.0.3",
                                  "VIPGOSSIP_KEY=" KEY, "KEEPALIVED_VIRTUAL_IPS=10.0.0.9",
                                  cases[i].variables[0], cases[i].variables[1], nullptr});
        assert_int_equal(conf_vip_stay(&conf, 0), cases[i].stay);
        assert_int_equal(conf_may_promote(&conf), cases[i].stay == CONF_STAY_NOTIFY);
        assert_int_equal(conf.pause_tolerance_ns, cases[i].tolerance_ms * NS_PER_MS);
    }
}

static void test_a_node_without_a_script_heeds_a_peers_unless_it_is_to_preempt(void **)
{
    const char *const more[] = {nullptr, "VIPGOSSIP_PREEMPT_DELAY=4s", "KEEPALIVED_STATE=MASTER",
                                "VIPGOSSIP_PREEMPT=yes"};

    for (size_t i = 0; i < sizeof(more) / sizeof(more[0]); i++) {
        read_good_environment((const char *const[]){
            "KEEPALIVED_UNICAST_PEERS=10.0.0.1 10.0.0.2", "VIPGOSSIP_KEY=" KEY,
            "KEEPALIVED_VIRTUAL_IPS=10.0.0.9", more[i], nullptr});
        assert_int_equal(conf_vip_stay(&conf, 0), i < 2 ? CONF_STAY_PEER : CONF_STAY_NO);
    }
}

static void test_spread_takes_no_vip_back_that_keepalived_would_have_left(void **)
{
    read_good_environment((const char *const[]){
        "KEEPALIVED_UNICAST_PEERS=10.0.0.1 10.0.0.2", "VIPGOSSIP_KEY=" KEY,
        "KEEPALIVED_VIRTUAL_IPS=10.0.0.9", "KEEPALIVED_NOTIFY=/bin/echo",
        "VIPGOSSIP_POOL=10.0.0.100-10.0.0.101", "VIPGOSSIP_SPREAD=yes", nullptr});
    for (unsigned vip = 0; vip < conf.vip_count; vip++)
        assert_int_equal(conf_vip_moves_among_equals(&conf, vip), conf.vips[vip].pool != 0);
}

/* Otherwise nodes would report different configurations during an upgrade. */
static void test_a_script_changes_no_setting_that_must_match_on_all_nodes(void **)
{
    const char *variables[] = {COMPOSE, nullptr, nullptr};

    read_good_environment(variables);
    const uint32_t hash = conf_hash(&conf);
    variables[sizeof(variables) / sizeof(variables[0]) - 2] = "KEEPALIVED_NOTIFY_SCRIPT=/bin/echo";
    read_good_environment(variables);
    assert_int_equal(conf_vip_stay(&conf, 0), CONF_STAY_NOTIFY);
    assert_int_equal(conf_hash(&conf), hash);
}

static void test_the_addresses_of_a_pool_get_the_script_only_without_a_vip(void **)
{
    const char *variables[] = {"KEEPALIVED_UNICAST_PEERS=192.168.4.1 192.168.4.2",
                               "KEEPALIVED_PASSWORD=wh1sper",
                               "KEEPALIVED_NOTIFY=/bin/echo",
                               "VIPGOSSIP_POOL=192.168.4.100-192.168.4.101",
                               nullptr,
                               nullptr};

    read_good_environment(variables);
    assert_int_equal(conf.vip_count, 2);
    assert_true(conf.vips[0].notify_count == 1 && conf.vips[1].notify_count == 1);
    variables[4] = "KEEPALIVED_VIRTUAL_IPS=192.168.4.3";
    read_good_environment(variables);
    assert_int_equal(conf.vip_count, 3);
    for (unsigned i = 0; i < conf.vip_count; i++) {
        assert_int_equal(conf.vips[i].notify_count, conf.vips[i].pool == 0);
    }
}

static void test_what_cannot_be_is_refused_with_the_remedy(void **)
{
    static const struct {
        const char *variables[6];
        const char *message;
    } cases[] = {
        {{"KEEPALIVED_UNICAST_PEERS=10.0.0.1", "KEEPALIVED_VIRTUAL_IPS=10.0.0.9"},
         "VIPGOSSIP_KEY or VIPGOSSIP_KEY_FILE is required"},
        {{"KEEPALIVED_UNICAST_PEERS=10.0.0.1", "KEEPALIVED_VIRTUAL_IPS=10.0.0.9",
          "KEEPALIVED_PASSWORD=d0cker"},
         "KEEPALIVED_PASSWORD: this is the publicly known default"},
        {{"KEEPALIVED_UNICAST_PEERS=web-1.lan", "KEEPALIVED_PASSWORD=wh1sper"},
         "KEEPALIVED_UNICAST_PEERS: \"web-1.lan\" is not an IP address"},
        {{"KEEPALIVED_UNICAST_PEERS=10.0.0.1", "KEEPALIVED_PASSWORD=wh1sper"},
         "KEEPALIVED_VIRTUAL_IPS: not set"},
        {{"KEEPALIVED_UNICAST_PEERS=10.0.0.1", "KEEPALIVED_VIRTUAL_IPS=10.0.0.9",
          "KEEPALIVED_PRIORITY=300", "KEEPALIVED_PASSWORD=wh1sper"},
         "KEEPALIVED_PRIORITY: 300 is out of range"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        read_bad_environment(cases[i].variables, cases[i].message);
}

static void test_a_missing_key_names_the_command_that_generates_one(void **)
{
    skip_beside_a_default_file();
    static const char *const without[] = {"KEEPALIVED_UNICAST_PEERS=10.0.0.1",
                                          "KEEPALIVED_VIRTUAL_IPS=10.0.0.9", nullptr};
    read_bad_environment(without, "vipgossip keygen");
}

static void collect(void *arg, const char *text)
{
    strcat(arg, text);
    strcat(arg, "\n");
}

static void test_every_variable_is_taken_or_named(void **)
{
    static const char *const variables[] = {COMPOSE, "KEEPALIVED_GARP_DELAY=443",
                                            "KEEPALIVED_NOPREEMPT=true", nullptr};
    static const char *const named[] = {"its own VIPGOSSIP_PORT",
                                        "KEEPALIVED_STATE is not needed",
                                        "KEEPALIVED_COMMAND_LINE_ARGUMENTS is not needed",
                                        "KEEPALIVED_NOTIFY is ignored",
                                        "KEEPALIVED_GARP_DELAY is ignored",
                                        "is ignored: its equivalent is VIPGOSSIP_PREEMPT=no",
                                        "set VIPGOSSIP_KEY to its output"};
    static const char *const taken[] = {"KEEPALIVED_PRIORITY", "KEEPALIVED_VIRTUAL_IPS",
                                        "KEEPALIVED_UNICAST_PEERS", "wh1sper"};
    char notes[8192] = "";
    read_good_environment(variables);
    conf_environment_notes(nullptr, collect, notes);
    for (size_t i = 0; i < sizeof(named) / sizeof(named[0]); i++) {
        if (strstr(notes, named[i]) == nullptr)
            fail_msg("not \"%s\" in:\n%s", named[i], notes);
    }
    for (size_t i = 0; i < sizeof(taken) / sizeof(taken[0]); i++)
        assert_null(strstr(notes, taken[i]));
}

static void test_a_tracked_interface_that_no_check_can_express_is_reported(void **)
{
    static const char *const variables[] = {"VIPGOSSIP_KEY=" KEY,
                                            "KEEPALIVED_VIRTUAL_IPS=10.0.0.9",
                                            "KEEPALIVED_TRACK_INTERFACE_1=eth0:1",
                                            "KEEPALIVED_TRACK_INTERFACE_2=eth2 reverse",
                                            "KEEPALIVED_TRACK_INTERFACE_3=eth3 weight 999",
                                            nullptr};
    char notes[8192] = "";
    read_good_environment(variables);
    assert_int_equal(conf.check_count, 0);
    conf_environment_notes(nullptr, collect, notes);
    assert_non_null(strstr(notes, "_1: \"eth0:1\" is not monitored"));
    assert_non_null(strstr(notes, "_2: \"eth2\" is not monitored"));
    assert_non_null(strstr(notes, "_3: \"eth3\" is not monitored"));
}

static void test_the_password_does_not_stay_in_the_environment(void **)
{
    static const char *const variables[] = {COMPOSE, nullptr};
    read_good_environment(variables);
    const char *before = getenv("KEEPALIVED_PASSWORD");
    conf_environment_wipe_key();
    assert_string_equal(before, "");
    assert_null(getenv("KEEPALIVED_PASSWORD"));
}

static void test_a_mounted_keepalived_conf_is_named_with_what_to_do(void **)
{
    static const char *const variables[] = {COMPOSE, "KEEPALIVED_CONF=/etc/passwd", nullptr};
    char notes[8192] = "";
    read_good_environment(variables);
    conf_environment_notes(nullptr, collect, notes);
    assert_non_null(strstr(notes, "vipgossip import /etc/passwd"));
}

#define PAIR   "VIPGOSSIP_KEY=" KEY, "KEEPALIVED_UNICAST_PEERS=10.0.0.1 10.0.0.2"
#define ROUTER "KEEPALIVED_VIRTUAL_IPS=['10.0.0.100/24 dev eth0','203.0.113.5/29 dev eth1']"

static void test_addresses_on_two_interfaces_are_a_group_of_vips(void **)
{
    static const char *const one[] = {PAIR, ROUTER, "VIPGOSSIP_MODE=quorum", nullptr};
    static const char *const two[] = {
        PAIR, "KEEPALIVED_VIRTUAL_IPS=203.0.113.5/29 dev ens2, 10.0.0.100",
        "KEEPALIVED_INTERFACE=ens1", "VIPGOSSIP_MODE=quorum", nullptr};
    read_good_environment(one);
    assert_addresses("10.0.0.1 10.0.0.2 | 10.0.0.100/32 203.0.113.5/29");
    assert_int_equal(conf.vip_count, 2);
    assert_string_equal(conf.vips[0].interface, "eth0");
    assert_string_equal(conf.vips[1].interface, "eth1");
    for (int i = 0; i < 2; i++) {
        assert_string_equal(conf.vips[i].group, "vip");
        assert_int_equal(conf.vips[i].mode, CONF_QUORUM);
    }
    const uint32_t hash = conf_hash(&conf);
    read_good_environment(two);
    assert_string_equal(conf.vips[0].interface, "ens1");
    assert_string_equal(conf.vips[1].interface, "ens2");
    assert_int_equal(conf_hash(&conf), hash);
}

static void test_addresses_on_one_interface_stay_one_vip(void **)
{
    static const char *const ours[] = {PAIR, ROUTER, "VIPGOSSIP_INTERFACE=eth9", nullptr};
    static const char *const same[] = {PAIR, "KEEPALIVED_INTERFACE=eth0",
                                       "KEEPALIVED_VIRTUAL_IPS=10.0.0.9 dev eth0, 203.0.113.0/29",
                                       nullptr};
    static const char *const cut[] = {PAIR, "KEEPALIVED_VIRTUAL_IPS=10.0.0.9 dev", nullptr};
    static const char *const some[] = {PAIR, "KEEPALIVED_VIRTUAL_IPS=10.0.0.9 dev eth0,10.0.0.8",
                                       nullptr};
    read_bad_environment(some, "set KEEPALIVED_INTERFACE");
    read_good_environment(ours);
    assert_int_equal(conf.vip_count, 1);
    assert_string_equal(conf.vips[0].interface, "eth9");
    read_good_environment(same);
    assert_int_equal(conf.vip_count, 1);
    assert_addresses("10.0.0.1 10.0.0.2 | 10.0.0.9/32 203.0.113.0/32");
    read_bad_environment(cut, "dev must be between an address and its interface");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_compose_file_is_taken_as_it_is),
        cmocka_unit_test(test_lists_are_read_however_the_images_want_them),
        cmocka_unit_test(test_the_key_of_a_password_is_the_same_on_every_node),
        cmocka_unit_test(test_nodes_that_list_each_other_agree_once_each_has_added_itself),
        cmocka_unit_test(test_our_own_names_win),
        cmocka_unit_test(test_nodes_without_a_priority_have_that_of_the_images),
        cmocka_unit_test(test_the_state_breaks_the_tie_in_our_own_list_of_peers),
        cmocka_unit_test(test_a_script_is_found_in_each_usual_form),
        cmocka_unit_test(test_a_script_that_runs_keeps_the_old_images_timing_unless_overridden),
        cmocka_unit_test(test_spread_takes_no_vip_back_that_keepalived_would_have_left),
        cmocka_unit_test(test_a_node_without_a_script_heeds_a_peers_unless_it_is_to_preempt),
        cmocka_unit_test(test_a_script_changes_no_setting_that_must_match_on_all_nodes),
        cmocka_unit_test(test_the_addresses_of_a_pool_get_the_script_only_without_a_vip),
        cmocka_unit_test(test_what_cannot_be_is_refused_with_the_remedy),
        cmocka_unit_test(test_a_missing_key_names_the_command_that_generates_one),
        cmocka_unit_test(test_every_variable_is_taken_or_named),
        cmocka_unit_test(test_a_tracked_interface_that_no_check_can_express_is_reported),
        cmocka_unit_test(test_the_password_does_not_stay_in_the_environment),
        cmocka_unit_test(test_a_mounted_keepalived_conf_is_named_with_what_to_do),
        cmocka_unit_test(test_addresses_on_two_interfaces_are_a_group_of_vips),
        cmocka_unit_test(test_addresses_on_one_interface_stay_one_vip),
    };
    return cmocka_run_group_tests(tests, directory_enter, directory_leave);
}

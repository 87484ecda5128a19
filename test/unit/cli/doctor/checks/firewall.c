// SPDX-License-Identifier: MIT
/* The doctor's verdict on real rules, in a network namespace of its own. The peer is 10.0.0.2. */
#include "checks/firewall.h"
#include "fixture.h"
#include "namespace.h"
#include "skip.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define TABLE(rest) "nft 'table inet f { " rest "; }'"
#define CHAIN(policy, rules) \
    "chain in { type filter hook input priority 0; policy " policy "; " rules "; }"
#define CLOSED(rules) TABLE(CHAIN("drop", rules))
#define OPEN(rules)   TABLE(CHAIN("accept", rules))
#define STATEFUL(program)                \
    program " -P INPUT DROP && " program \
            " -A INPUT -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT"
#define THEN(rule) STATEFUL("iptables-nft") " && iptables-nft -A INPUT " rule

static const struct {
    const char *command;
    enum doctor_result result;
} cases[] = {
    {"true", DOCTOR_OK},
    {CLOSED("ct state established,related accept; iif lo accept; tcp dport 22 accept"),
     DOCTOR_WARN},
    {CLOSED("ct state vmap { established : accept, invalid : drop }"), DOCTOR_WARN},
    {CLOSED("ct state invalid drop; ct state new udp dport { 53, 7100-7200 } accept"), DOCTOR_OK},
    {CLOSED("ip protocol icmp accept; meta l4proto { tcp, icmpv6 } accept"), DOCTOR_FAIL},
    {CLOSED("iifname \"docker*\" accept; ip saddr 10.1.0.0/16 accept"), DOCTOR_FAIL},
    {CLOSED("iifname \"eth*\" ip saddr 10.0.0.0/24 accept"), DOCTOR_OK},
    {CLOSED("meta nfproto ipv6 accept; ip6 nexthdr udp accept; udp dport < 1024 accept"),
     DOCTOR_FAIL},
    {CLOSED("udp dport 7112 return; accept"), DOCTOR_FAIL},
    {CLOSED("udp dport 7112 limit rate 1/minute accept"), DOCTOR_SKIP},
    {CLOSED("meta mark 1 accept"), DOCTOR_SKIP},
    {OPEN("ip saddr 10.0.0.2 drop"), DOCTOR_FAIL},
    {OPEN("ip saddr != 10.0.0.1-10.0.0.9 reject"), DOCTOR_OK},
    {OPEN("ct state established accept; reject"), DOCTOR_WARN},
    {TABLE("set s { type inet_service; elements = { 7112 }; }; " CHAIN("drop",
                                                                       "udp dport @s accept")),
     DOCTOR_OK},
    {TABLE("chain lan { accept; }; " CHAIN("drop", "iifname vmap { eth0 : goto lan }")), DOCTOR_OK},
    {TABLE("chain pre { type filter hook prerouting priority -300; udp dport 7112 drop; }"),
     DOCTOR_FAIL},
    {"nft 'table ip6 f { " CHAIN("drop", "drop") "; }'", DOCTOR_OK},
    {STATEFUL("iptables-nft"), DOCTOR_WARN},
    {THEN("-p udp -m multiport --dports 53,7000:7200 -m comment --comment 'a -j DROP' -j ACCEPT"),
     DOCTOR_OK},
    {THEN("! -s 10.0.0.0/8 -p udp -j ACCEPT"), DOCTOR_WARN},
    {THEN("-i eth+ -j ACCEPT"), DOCTOR_OK},
    {THEN("-m limit --limit 1/min -j ACCEPT"), DOCTOR_SKIP},
    {"iptables-nft -A INPUT -p udp --dport 7112 -j REJECT", DOCTOR_FAIL},
};

static void enter(const char *command)
{
    if (!namespace_enter())
        SKIP_BECAUSE("no network namespace can be made");
    if (system("nft list ruleset && iptables-nft -V >/dev/null") != 0)
        SKIP_BECAUSE("nft or iptables is not installed");
    assert_int_equal(system(command), 0);
}

/* Runs the command of a remedy, which has to open the port. */
static void assert_verdict(const struct patient *patient, const char *name,
                           enum doctor_result result)
{
    static struct doctor_line line;
    char *command = line.remedy + strlen("Run '");

    line = (struct doctor_line){};
    doctor_firewall(&patient->doctor, &line);
    if (line.result != result)
        fail_msg("%s: %d, %s", name, (int)line.result, line.detail);
    if (result < DOCTOR_WARN)
        return;
    assert_int_equal(line.finding_count, 1);
    command[strcspn(command, "'")] = '\0';
    assert_int_equal(system(command), 0);
    expect(patient, doctor_firewall, DOCTOR_OK, "no firewall rule", "");
}

static void test_ok_needs_heartbeats_to_pass_and_the_remedy_lets_them(void **state)
{
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        enter(cases[i].command);
        assert_verdict(*state, cases[i].command, cases[i].result);
    }
}

static void test_rules_that_nft_does_not_show_count(void **state)
{
    enter("true");
    if (system(STATEFUL("iptables-legacy")) != 0)
        SKIP_BECAUSE("iptables-legacy does not work here");
    lay(*state, "/proc/net/ip_tables_names", "filter\n");
    assert_verdict(*state, "legacy", DOCTOR_WARN);
}

static void test_rules_that_cannot_be_read_are_not_ok(void **state)
{
    assert_int_equal(setenv("PATH", "/nonexistent", 1), 0);
    expect(*state, doctor_firewall, DOCTOR_SKIP, "read the firewall rules", "'");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CHECKED(test_ok_needs_heartbeats_to_pass_and_the_remedy_lets_them),
        CHECKED(test_rules_that_nft_does_not_show_count),
        CHECKED(test_rules_that_cannot_be_read_are_not_ok), /* last: it changes PATH */
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}

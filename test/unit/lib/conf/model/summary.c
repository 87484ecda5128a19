// SPDX-License-Identifier: MIT
/* What a reload says that it has changed. */
#include "conf_support.h"

#include "conf/slots.h"
#include "conf/summary.h"

#include <stdio.h>
#include <string.h>

#define NODES "node a { address = 10.0.0.1 }\nnode b { address = 10.0.0.2 }\n"
#define WEB   "vip web { address = 10.0.0.9 "
#define DB    "vip db { address = 10.0.0.8 "
#define CHECK WEB "}\ncheck up { "

static void read_text(const char *text, struct conf *ret)
{
    struct conf_error error = {};
    char variable[512];

    (void)snprintf(variable, sizeof variable, "VIPGOSSIP_CONFIG=cluster = c\n%s", text);
    environment_set((const char *const[]){
        variable, "VIPGOSSIP_KEY=AQIDBAUGBwgJCgsMDQ4PEBESExQVFhcYGRobHB0eHyA=", nullptr});
    (void)conf_read_environment(nullptr, ret, &error);
    assert_string_equal(error.text, "");
}

static void test_each_changed_key_is_named(void **)
{
    static const char *const cases[][3] = {
        {NODES WEB "}\n" DB "}", NODES DB "}\n" WEB "}", "same nodes, VIPs and checks"},
        {NODES WEB "}", "min_nodes = 1\n" NODES WEB "}", "min_nodes changed"},
        {"hook = /bin/a\n" WEB "}", "hook = /bin/b\n" WEB "}", "hook changed"},
        {NODES WEB "}",
         "node a { address = 10.0.0.1 priority = 9 }\nnode b { address = 10.0.0.3 }\n" WEB "}",
         "address of node b changed, priority of node a changed"},
        {NODES WEB "}", NODES "node c { address = 10.0.0.3 }\n" WEB "}", "1 node added"},
        {WEB "}", "node c { priority = 5 }\n" WEB "}", "settings of an absent node changed"},
        {NODES WEB "mode = quorum lease = 4s }", NODES WEB "mode = quorum lease = 3s }",
         "lease of VIP web changed"},
        {WEB "}\n" DB "}", WEB "tickle = yes }\n" DB "tickle = yes }", "tickle of 2 VIPs changed"},
        {NODES WEB "nodes = {a} }", NODES WEB "nodes = {b} }", "nodes of VIP web changed"},
        {NODES WEB "}", NODES WEB "node b { priority = 7 } }", "node priority of VIP web changed"},
        {WEB "route = \"10.1.0.0/16\" }", WEB "route = \"10.2.0.0/16\" }",
         "route of VIP web changed"},
        {CHECK "exec = /bin/a }", CHECK "exec = /bin/b fall = 9 }",
         "exec of check up changed, fall of check up changed"},
        {CHECK "exec = /bin/a }", CHECK "process = a }", "1 check added, 1 check removed"},
    };
    static struct conf before, after;
    static char interfaces[VIPS_MAX][16];
    const struct conf_reload reload = {&before, &after, 0, (const char (*)[16])interfaces,
                                       (const char (*)[16])interfaces};
    struct conf_change change;
    char text[256];

    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        read_text(cases[i][0], &before);
        read_text(cases[i][1], &after);
        conf_slots_preserve(&reload, &after, interfaces);
        conf_change_find(&reload, &change);
        conf_change_text(&reload, &change, text, sizeof text);
        assert_string_equal(text, cases[i][2]);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_each_changed_key_is_named)};

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}

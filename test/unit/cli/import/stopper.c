// SPDX-License-Identifier: MIT
/* Which check scripts rely on stopping keepalived, and would never fail after the migration. */
#include "import/stopper.h"

#include "common/array.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define STOP "systemctl stop keepalived"
#define DEAD "if ! pidof nginx; then "

static void assert_each(const char *const *scripts, size_t count, bool is_found)
{
    for (size_t i = 0; i < count; i++)
        if ((stopper_find_line(scripts[i], true) != 0) != is_found)
            fail_msg("%s", scripts[i]);
}

static void test_a_stop_that_ends_in_success_is_found(void **)
{
    static const char *const scripts[] = {
        "pidof nginx >/dev/null 2>&1 || " STOP,
        "pidof nginx || sudo -n /usr/bin/systemctl stop keepalived.service &>/dev/null",
        "pidof nginx || service keepalived stop",
        "pidof nginx || /etc/init.d/keepalived stop",
        "pidof nginx || systemctl disable --now keepalived",
        "pidof nginx || systemctl kill keepalived",
        "pidof nginx || $CTL stop \\\n 'keepalived'",
        "pidof nginx || " STOP " || exit 1",
        "pidof nginx || { " STOP "; echo \"down; exit 1\"; } # exit 1",
        "test -e /run/off && exit 1\n" DEAD STOP "; fi",
        DEAD STOP "; exit; fi; exit 1",
        DEAD STOP "; exit 0; fi; exit 1",
        DEAD STOP "; else test -e /run/off && exit 1; fi",
        DEAD STOP "; systemctl stop nginx; NOW=$(date); logger $NOW; fi",
        DEAD STOP "; /usr/bin/curl -d down alerts; fi; exit 0",
        "log() { echo \"$1\"; }\n" DEAD STOP "; log stopped; fi; exit 0",
        DEAD STOP "; curl -d down alerts; fi",
        DEAD STOP "; T=$(date); fi",
        DEAD STOP "; /opt/alert; fi; exit 0",
        DEAD STOP "; exit $?; fi",
        "for i in 1 2; do " DEAD STOP "; break; fi; done",
        "pidof nginx || " STOP ">/dev/null",
        "pidof nginx || systemctl kill keepalived > /dev/null 2>&1",
        "main() { " DEAD STOP "; return 0; fi; }\nmain \"$@\"",
        "again() { again; }\nagain\n" STOP,
        DEAD "killall keepalived; fi; exit 0",
        DEAD "pkill -9 keepalived; logger down; fi",
        DEAD "kill $(cat /run/keepalived.pid); sleep 1; fi",
        DEAD "kill -15 `pidof keepalived` || true; fi",
        DEAD "ps ax | grep keepalived | grep -v grep | awk '{print $1}' | xargs kill; fi; exit 0",
        "A=`ps -C nginx --no-header |wc -l`\nif [ $A -eq 0 ];then\n /usr/sbin/nginx\n sleep 2\n"
        " if [ `ps -C nginx --no-header |wc -l` -eq 0 ];then\n  " STOP "\n fi\nfi\n",
        "for i in 1 2 3; do pidof nginx && exit 0; sleep 1; done\n" STOP,
        "case $(curl -so /dev/null -w '%{http_code}' a) in 000) " STOP ";; 5*) exit 1;; esac",
        "down() {\n" STOP "\n}\ntest -e /run/off && exit 1\npidof nginx || down",
        "function down {\n" STOP "\n}\npidof nginx || down",
        "pidof a || " STOP "\npidof b || { " STOP "; exit 1; }",
        "mail root <<EOF\nit's down\nEOF\n" STOP,
    };

    assert_each(scripts, ARRAY_SIZE(scripts), true);
    assert_int_equal(stopper_find_line("#!/bin/sh\n\n" DEAD "\n" STOP "\nfi\n", true), 4);
}

static void test_a_script_that_may_fail_or_drain_afterwards_is_accepted(void **)
{
    static const char *const scripts[] = {
        "pidof nginx || { " STOP "; exit 1; }",
        "pidof nginx || (" STOP "; exit 2)",
        "pidof nginx || { " STOP " && exit 1; }",
        "pidof nginx || { " STOP "; false; }",
        "pidof nginx || { " STOP "; vipgossip drain; }; exit 0",
        "pidof nginx || { vipgossip drain; " STOP "; }",
        "pidof nginx || " STOP "\npidof nginx",
        "pidof nginx || " STOP "\npidof nginx && exit 0\nexit 1",
        DEAD STOP "; rc=1; fi; echo done; exit $rc",
        DEAD STOP "; rc=1; fi; if [ $rc = 1 ]; then exit 1; fi; exit 0",
        DEAD "killall keepalived; fi",
        "pidof nginx || { killall keepalived; } 2>/dev/null",
        DEAD STOP "; killall keepalived; exit 1; fi",
        "leave() { vipgossip drain; }\n" DEAD "leave; " STOP "; fi",
        "down() { " STOP "; return 0; }\npidof nginx || { down; exit 1; }",
        "die() { exit 1; }\n" DEAD STOP "; die; fi; exit 0",
        "down() { " STOP "; }\npidof nginx || { down; exit 1; }\nexit 0",
        "down() { " STOP "; exit 1; }\npidof nginx || down\nexit 0",
        "unused() { " STOP "; }\npidof nginx || exit 1\nexit 0",
        "set -e\n" DEAD "killall keepalived; fi; exit 0",
    };

    assert_each(scripts, ARRAY_SIZE(scripts), false);
}

static void test_what_stops_no_keepalived_is_accepted(void **)
{
    static const char *const scripts[] = {
        "# " STOP,
        "echo 'then run: ; " STOP "'",
        "logger " STOP,
        "mail root <<-'EOF'\n" STOP "\n\tEOF\n",
        "systemctl restart keepalived",
        "systemctl is-active keepalived; exit 0",
        "systemctl stop keepalived-exporter",
        "systemctl kill -s USR1 keepalived",
        "killall -0 keepalived; exit 0",
        "kill -HUP $(cat /run/keepalived.pid); exit 0",
        "kill $(cat /etc/keepalived/nginx.pid); exit 0",
        "ps ax | grep nginx | grep -v keepalived | xargs kill; exit 0",
        "ssh peer " STOP,
        "case $1 in check) pidof nginx;; fault) " STOP ";; esac",
        "if [ \"$3\" = FAULT ]; then " STOP "; fi",
        "'unclosed $( ;; ) << \\",
    };

    assert_each(scripts, ARRAY_SIZE(scripts), false);
}

static void test_only_a_drain_counts_if_the_weight_is_too_small(void **)
{
    assert_int_equal(stopper_find_line(DEAD "killall keepalived; fi", false), 1);
    assert_int_equal(stopper_find_line(DEAD STOP "; exit 1; fi", false), 1);
    assert_int_equal(stopper_find_line(DEAD STOP "; vipgossip drain; exit 1; fi", false), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_stop_that_ends_in_success_is_found),
        cmocka_unit_test(test_a_script_that_may_fail_or_drain_afterwards_is_accepted),
        cmocka_unit_test(test_what_stops_no_keepalived_is_accepted),
        cmocka_unit_test(test_only_a_drain_counts_if_the_weight_is_too_small),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}

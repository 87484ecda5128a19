// SPDX-License-Identifier: MIT
/* Which scripts stop or start keepalived, and which of them would not fail after the migration. */
#include "plan/stops.h"

#include "common/array.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#define STOP "systemctl stop keepalived"
#define DEAD "if ! pidof nginx; then "

#define RESTART "systemctl restart keepalived"

struct folder {
    char path[32];
    char check[64];
    char helper[64];
};

static int make_folder(void **state)
{
    struct folder *folder = malloc(sizeof(*folder));

    assert_non_null(folder);
    *folder = (struct folder){.path = "/tmp/vg-stops-XXXXXX"};
    assert_non_null(mkdtemp(folder->path));
    (void)snprintf(folder->check, sizeof(folder->check), "%s/check", folder->path);
    (void)snprintf(folder->helper, sizeof(folder->helper), "%s/helper", folder->path);
    *state = folder;
    return 0;
}

static int remove_folder(void **state)
{
    struct folder *folder = *state;

    (void)unlink(folder->check);
    (void)unlink(folder->helper);
    assert_int_equal(rmdir(folder->path), 0);
    free(folder);
    return 0;
}

static void write_script(const char *path, const char *text)
{
    FILE *file = fopen(path, "we");

    assert_non_null(file);
    assert_true(fprintf(file, "%s\n", text) > 0);
    assert_int_equal(fclose(file), 0);
    assert_int_equal(chmod(path, S_IRWXU), 0);
}

static struct stops search(const struct folder *folder, const char *text, enum stops_scope scope)
{
    write_script(folder->check, text);
    return stops_find((const char *const[]){folder->check, nullptr}, scope);
}

enum verdict {
    HARMLESS,
    FAILS,
    SILENT,
    STARTS
};

static enum verdict judge(const struct folder *folder, const char *text)
{
    const struct stops found = search(folder, text, STOPS_PLAIN);

    if (found.start.is_found)
        return STARTS;
    if (found.silent.is_found)
        return SILENT;
    return found.any.is_found ? FAILS : HARMLESS;
}

static void assert_each(void **state, const char *const *scripts, size_t count, enum verdict wanted)
{
    for (size_t i = 0; i < count; i++)
        if (judge(*state, scripts[i]) != wanted)
            fail_msg("verdict %d: %s", judge(*state, scripts[i]), scripts[i]);
}

static void test_a_stop_that_ends_in_success_is_found(void **state)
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
        "pidof nginx || systemctl try-restart keepalived",
        "pidof nginx || killall keepalived && exit 1; exit 0",
        "pidof nginx || killall keepalived 2>&1 | logger",
        "pidof nginx || pgrep keepalived | xargs -r kill",
        "down() { " STOP "; }\nexit 1",
        "if [ \"$1\" = -v ]; then set -x; fi\npidof nginx || { " STOP "; }",
        "log() { if [ \"$1\" = err ]; then logger x; fi; }\ndown() { " STOP "; }\nfalse || down",
        "function down { " STOP "; }\nmain() { down; }\ncase $1 in -v) set -x;; esac\nmain",
        DEAD "kill -s TERM $(pidof keepalived); fi; exit 0",
    };

    assert_each(state, scripts, ARRAY_SIZE(scripts), SILENT);
}

static void test_no_wrapper_hides_a_stop(void **state)
{
    static const char *const scripts[] = {
        "sudo -u root nice -n 5 flock /run/lock/ka timeout -s KILL 5 " STOP,
        "setsid ionice -c 3 stdbuf -oL " STOP " &",
        "LANG=C doas chroot / nsenter -t 1 -m " STOP,
        "systemd-run --unit=down --no-block " STOP,
        "su root -c '" STOP "'",
        "runuser -u root -- bash -lc \"sh -c '" STOP "'\"",
        "eval '" STOP "'",
        "echo secret | sudo -S " STOP,
        "echo secret |\n sudo -S " STOP,
        "OUT=$(" STOP " 2>&1)",
        "OUT=`" STOP "`",
        "su --command='" STOP "'",
        "bash -c -- '" STOP "'",
        "KEEPALIVED=/usr/sbin/keepalived " STOP,
        "busybox pkill -u root keepalived; exit 0",
    };

    assert_each(state, scripts, ARRAY_SIZE(scripts), SILENT);
}

static void test_a_script_that_fails_at_once_is_accepted(void **state)
{
    static const char *const scripts[] = {
        "pidof nginx || { " STOP "; exit 1; }",
        "pidof nginx || (" STOP "; exit 2)",
        "pidof nginx || { " STOP " && exit 1; }",
        "pidof nginx || { systemctl try-restart keepalived; exit 1; }",
        "pidof nginx || { sudo sh -c '" STOP "'; exit 1; }",
        "pidof nginx || killall keepalived || exit 1\nexit 0",
        "pidof nginx || { killall keepalived; } 2>/dev/null",
        DEAD STOP "; logger stopped; exit 1; fi",
        DEAD "killall keepalived; fi",
        "down() { " STOP "; exit 1; }\npidof nginx || down\nexit 0",
    };

    assert_each(state, scripts, ARRAY_SIZE(scripts), FAILS);
}

static void test_a_start_is_found(void **state)
{
    static const char *const scripts[] = {
        "pidof nginx || { " RESTART "; exit 1; }",
        "pidof nginx || { " STOP "; sleep 5; sudo service keepalived start; exit 1; }",
        "/etc/init.d/keepalived restart",
        "systemctl reload-or-restart keepalived.service",
        "systemctl enable --now keepalived",
        "killall keepalived; /usr/sbin/keepalived",
        "nohup keepalived -D",
    };

    assert_each(state, scripts, ARRAY_SIZE(scripts), STARTS);
}

static void test_what_stops_no_keepalived_is_accepted(void **state)
{
    static const char *const scripts[] = {
        "# " STOP,
        "echo 'then run: ; " STOP "'",
        "logger " STOP,
        "mail root <<-'EOF'\n" STOP "\n\tEOF\n",
        "echo \"$(date) " STOP "\" | tee -a /var/log/check",
        "systemctl reload keepalived",
        "systemctl enable keepalived",
        "DAEMON=/usr/sbin/keepalived",
        "pidof /usr/sbin/keepalived && /usr/sbin/keepalived --version",
        "flock /run/lock/keepalived systemctl stop nginx",
        "sudo -u keepalived systemctl restart nginx",
        "leave() {\n" STOP "\n}\ncase $1 in check) pidof nginx;; maintenance) leave;; esac",
        "function up {\n" RESTART "\n}\nif [ \"$1\" = up ]; then up; fi",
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

    assert_each(state, scripts, ARRAY_SIZE(scripts), HARMLESS);
}

static void test_the_failure_of_a_helper_must_reach_the_check(void **state)
{
    const struct folder *folder = *state;

    write_script(folder->helper, "#!/bin/sh\n" STOP);
    const struct stops found = search(folder, "pidof nginx || ./helper", STOPS_PLAIN);

    assert_string_equal(strrchr(found.silent.place, '/'), "/helper:2");
    assert_int_equal(judge(folder, "pidof nginx || { $DIR/helper; exit 1; }"), FAILS);
    assert_int_equal(judge(folder, "cd /etc/keepalived; pidof nginx || sh helper"), SILENT);
    assert_int_equal(judge(folder, "[ -x ./helper ] && pidof nginx"), HARMLESS);
    write_script(folder->helper, STOP "; exit 1");
    assert_int_equal(judge(folder, "pidof nginx || ./helper"), FAILS);
    assert_int_equal(judge(folder, "pidof nginx || exec ./helper\nexit 0"), FAILS);
    assert_string_equal(
        strrchr(search(folder, "\n\n./helper\nexit 0", STOPS_PLAIN).silent.place, '/'), "/check:3");
}

static void test_a_script_may_name_itself(void **state)
{
    assert_int_equal(judge(*state, "flock ./check true\n" STOP "; exit 1"), FAILS);
}

static void test_only_a_stop_keeps_keepalived_away(void **state)
{
    const char *notify = "case $3 in FAULT) " STOP ";; esac";

    assert_true(search(*state, STOP "; exit 1", STOPS_PLAIN).stays_away);
    assert_false(search(*state, RESTART, STOPS_PLAIN).stays_away);
    assert_false(search(*state, notify, STOPS_PLAIN).stays_away);
    assert_true(search(*state, notify, STOPS_EVERYWHERE).stays_away);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_stop_that_ends_in_success_is_found),
        cmocka_unit_test(test_no_wrapper_hides_a_stop),
        cmocka_unit_test(test_a_script_that_fails_at_once_is_accepted),
        cmocka_unit_test(test_a_start_is_found),
        cmocka_unit_test(test_what_stops_no_keepalived_is_accepted),
        cmocka_unit_test(test_the_failure_of_a_helper_must_reach_the_check),
        cmocka_unit_test(test_a_script_may_name_itself),
        cmocka_unit_test(test_only_a_stop_keeps_keepalived_away),
    };

    return cmocka_run_group_tests(tests, make_folder, remove_folder);
}

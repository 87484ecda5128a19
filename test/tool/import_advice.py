#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""import_advice.py DIRECTORY: what `vipgossip import` advises for scripts that stop keepalived or
need time."""
import re
import unittest

from import_support import Conversions, instance, refusal, run

TRACKER = instance("10.1.0.9", inside="track_script { c }")


def sync_group(inside, *members):
    """A sync group with an instance for each text in `members`."""
    instances = "".join(instance(f"10.1.0.{i}", number=i, inside=text)
                        for i, text in enumerate(members, 8))
    names = "\n".join(re.findall(r"vrrp_instance (\S+)", instances))
    return f"vrrp_sync_group g {{\ngroup {{\n{names}\n}}\n{inside}\n}}\n{instances}"


def balancer(*servers, more=""):
    """A virtual_server with a real_server for each (port, lines)."""
    return (f"virtual_server 10.1.0.9 8080 {{\n{more}\n"
            + "".join(f"real_server 10.1.0.1 {port} {{\n{lines}\n}}\n" for port, lines in servers)
            + "}\n")


class Advice(Conversions):
    def write(self, name, text):
        (self.directory / name).write_text(f"#!/bin/sh\n{text}\n")
        return self.directory / name

    def stopping_check(self, keys="", command="systemctl stop keepalived"):
        script = self.write("check", f"pidof nginx || {command}")
        return f"vrrp_script c {{\nscript {script}\ninterval 2\n{keys}\n}}\n"

    def assert_steps(self, said, *wanted):
        steps = re.findall(r"^    - (.*)", said, re.M)
        self.assertEqual(len(steps), len(wanted), steps)
        for step, words in zip(steps, wanted):
            self.assertIn(words, step)

    def test_a_check_that_stops_keepalived_gets_only_the_steps_that_apply(self):
        def convert(keys="", inside="", other="", **more):
            return self.convert(1, self.stopping_check(keys, **more) + other
                                + instance("10.1.0.9", inside=f"track_script {{ c }}\n{inside}"))

        edit, never = ("; exit 1; }", "Keep the command"), "preempt_delay = never"
        self.assert_steps(convert(), *edit)
        self.assert_steps(convert(inside="nopreempt"), *edit)
        self.assert_steps(convert("weight 2"), *edit, "exit 0 within 2s, because the result omits")
        self.assert_steps(convert("weight 2", command="halt_unit keepalived"), *edit,
                          "weight line", "exit 0 within 2s.", never)
        self.assert_steps(convert(other=instance("10.1.0.8", number=52)), *edit, "vip line")
        self.assert_steps(convert(inside="track_interface { eth1 weight -5 }"), *edit,
                          "then moves no VIP")
        self.assert_steps(convert(command="service keepalived restart"), *edit, never,
                          "try-restart")
        self.assert_steps(self.check(1, "sh -c 'pidof a || killall keepalived'"),
                          "In the result, add 'exit 1'")

    def delays(self, text):
        return re.findall(r"^ *preempt_delay = (\w+)", run("-", data=text.encode()).stdout.decode(),
                          re.M)

    def test_a_repaired_host_stays_away_if_its_keepalived_did(self):
        stop = self.write("stop", "case $3 in FAULT) sudo pkill keepalived;; esac")
        tracked, notify = "track_script { c }\n", "notify_master /bin/true\n"
        for keys, inside, wanted in (
                ("", tracked, ["never"]),
                ("", tracked + notify, ["never"]),
                ("", f"notify {stop}", ["never"]),
                ("", f"notify_stop {stop}", ["4s"]),
                ("", "", ["4s"]),
                ("weight -20", tracked, ["never"]),
                ("weight -20", tracked + notify, ["never"]),
                ("weight 20", tracked, ["never"]),
                ("weight 20 reverse", tracked, ["never"]),
                ("", "track_script { c weight -20 }", ["never"]),
                ("weight -20", tracked + notify + "track_interface { eth1 weight -5 }", []),
                ("", tracked + notify + "track_interface { eth1 weight 5 reverse }", ["4s"]),
                ("", tracked + "track_interface { eth1 weight -5 }", ["4s"]),
                ("", f"notify {stop}\ntrack_interface {{ eth1 weight -5 }}", [])):
            with self.subTest((keys, inside)):
                self.assertEqual(self.delays(
                    self.stopping_check(keys) + instance("10.1.0.9", inside=inside)), wanted)
        self.assertEqual(self.delays(self.stopping_check(command="systemctl restart keepalived")
                                     + instance("10.1.0.9", inside=tracked)), ["4s"])
        for server in (f"notify_down {stop}", f"MISC_CHECK {{\nmisc_path {stop}\n}}"):
            self.assertEqual(self.delays(instance("10.1.0.9") + balancer((80, server))), ["never"])

    def test_only_a_check_that_plainly_stops_keepalived_loses_its_weight(self):
        def settings(weight, command):
            text = (self.stopping_check(f"weight {weight}", command)
                    + instance("10.1.0.9", inside="track_script { c }"))
            return dict(re.findall(r"^ *(priority|weight|fall) = (\S+)",
                                   run("-", data=text.encode()).stdout.decode(), re.M))

        for weight, priority in (("-5", "100"), ("5", "105"), ("5 reverse", "95"),
                                 ("-5 reverse", "100")):
            for command in ("killall keepalived", "systemctl restart keepalived"):
                with self.subTest((weight, command)):
                    self.assertEqual(settings(weight, command), {"priority": priority, "fall": "1"})
        for command in ("systemctl is-active keepalived", "exit 1",
                        "case $1 in stop) killall keepalived;; esac"):
            with self.subTest(command):
                self.assertEqual(settings("-5", command)["weight"], "-5")

    def test_a_check_of_two_instances_gets_one_list(self):
        said = self.convert(1, self.stopping_check() + "".join(
            instance(f"10.1.0.{i}", number=i, inside=f"track_script {{\nc weight {i - 8}\n}}")
            for i in (8, 9)))
        self.assert_steps(said, "exit 1", "Keep the command", "omits its weight")

    def sleeping_check(self, keys="weight -5", sleeps="sleep 3", stop="killall keepalived"):
        return self.stopping_check(keys, f"{{ nginx; {sleeps}; pidof nginx || {stop}; }}")

    def timeouts(self, *texts):
        """Returns the timeouts of the result, which the daemon must accept."""
        files = [self.directory / f"10.1.0.{i + 1}.conf" for i in range(len(texts))]
        for file, text in zip(files, texts):
            file.write_text(text)
        result = run(*map(str, files)).stdout
        self.assertIsNone(refusal(result))
        return re.findall(r"^ *timeout = (\w+)", result.decode(), re.M)

    def test_only_a_check_whose_weight_is_omitted_gets_time_for_its_sleeps(self):
        for keys, entry, wanted in (("weight -5", "c", "5s"), ("weight 2", "c", "5s"),
                                    ("weight 2 reverse", "c", "5s"), ("", "c weight -5", "5s"),
                                    ("weight -5\ntimeout 10", "c", "13s"), ("", "c", "2s"),
                                    ("weight -5", "c weight 0", "2s")):
            with self.subTest((keys, entry)):
                self.assertEqual(self.timeouts(self.sleeping_check(keys) + instance(
                    "10.1.0.9", inside=f"track_script {{\n{entry}\n}}")), [wanted])
        for stop in ("exit 1", "halt_unit keepalived"):
            with self.subTest(stop):
                self.assertEqual(self.timeouts(self.sleeping_check(stop=stop) + TRACKER), ["2s"])

    def test_each_sleep_of_a_known_length_counts_once(self):
        for sleeps, wanted in (("true", "2s"), ("sleep 1; /bin/sleep 2s", "5s"),
                               ("sleep 0.5; sleep .25", "2750ms"), ("sleep 0.5m", "32s"),
                               ("sleep $WAIT", "2s"), ("sleep 500ms", "2s"), ("echo sleep 9", "2s"),
                               ("for i in 1 2 3; do sleep 1; done", "3s")):
            with self.subTest(sleeps):
                self.assertEqual(self.timeouts(self.sleeping_check(sleeps=sleeps) + TRACKER),
                                 [wanted])

    def test_sleeps_beyond_the_longest_timeout_are_reported(self):
        for keys, sleeps, is_cut in (("", "sleep 58", False), ("", "sleep 59", True),
                                     ("", "sleep 1h", True), ("", "sleep 9999999d", True),
                                     ("timeout 90", "sleep 1", True)):
            with self.subTest((keys, sleeps)):
                text = self.sleeping_check(f"weight -5\n{keys}", sleeps) + TRACKER
                self.assertEqual(self.timeouts(text), ["60s"])
                said = self.convert(1, text)
                self.assertIn("exit 0 within 60s", said)
                self.assertEqual("the timing was adjusted" in said, is_cut)

    def test_a_script_with_a_weight_in_only_some_places_stays_one_check(self):
        check = self.sleeping_check("")
        for weights in ((0, -5), (-5, 0)):
            blocks = [f"track_script {{\nc weight {weight}\n}}" for weight in weights]
            with self.subTest(weights):
                text = check + "".join(instance(f"10.1.0.{i}", number=i, inside=block)
                                       for i, block in enumerate(blocks, 8))
                self.assertEqual(self.timeouts(text), ["5s"])
                self.assertIn("exit 0 within 5s", self.convert(1, text))
                self.assertEqual(self.timeouts(*(check + instance("10.1.0.9", inside=block)
                                                 for block in blocks)), ["5s"])

    def test_sleeps_count_in_a_sync_group_only_where_the_weight_did(self):
        for in_group, in_instance, wanted in (
                ("sync_group_tracking_weight\ntrack_script { c }", "", ["5s"]),
                ("sync_group_tracking_weight", "track_script { c }", ["5s"]),
                ("", "track_script { c }", [])):
            with self.subTest((in_group, in_instance)):
                self.assertEqual(self.timeouts(
                    self.sleeping_check() + sync_group(in_group, in_instance, in_instance)), wanted)

    def test_the_steps_name_the_sleeps_that_import_could_not_add(self):
        edit = ("; exit 1; }", "Keep the command")
        self.assert_steps(self.convert(1, self.sleeping_check() + TRACKER), *edit,
                          "within 5s, because the result omits its weight. If the script sleeps in")
        self.assert_steps(
            self.convert(1, self.sleeping_check(stop="halt_unit keepalived") + TRACKER), *edit,
            "add that time to the check's timeout", "within 2s.", "never")

    def test_a_notify_script_that_stops_keepalived_keeps_the_command(self):
        script = self.write("fault", "systemctl stop keepalived")
        self.assert_steps(self.convert(1, instance("10.1.0.9", inside=f"notify_fault {script}")),
                          "stop keepalived; vipgossip drain; }", "Keep the command", "undrain")

    def test_a_notify_script_that_restarts_keepalived_gets_no_drain(self):
        script = self.write("fault", "systemctl restart keepalived")
        self.assertIn("Add no drain",
                      self.convert(1, instance("10.1.0.9", inside=f"notify_fault {script}")))

    def test_a_database_that_must_stay_away_is_warned_of_a_weight_that_may_remain(self):
        said = self.convert(1, self.stopping_check("weight -20", "pidof keepalived") + instance(
            "10.1.0.9", inside="notify_backup 'sleep 5'\ntrack_script { c }"))
        self.assertRegex(said, "gets BACKUP.*never.*then moves no VIP")

    def advised_delays(self, text, inside="notify_backup {}", before=""):
        said = self.convert(1, before + instance(
            "10.1.0.9", inside=inside.replace("{}", str(self.write("role", text)))))
        notes = said.partition("vipgossip: differences to review:")[2]
        return set(re.findall(r"preempt_delay = (\w+)", notes))

    def test_a_slow_backup_script_is_advised_a_delay_that_outlasts_it(self):
        for text, wanted in (("sleep 2", "30s"), ("sleep 15; x; /bin/sleep 10s", "40s"),
                             ("sleep 2m", "135s"), ("sleep $WAIT", "30s"),
                             ("time.sleep(45)", "60s"), ("redis-cli SLAVEOF a 6379", "30s"),
                             ("pgrep keepalived\nredis-cli replicaof a 6379", "30s"),
                             ('mysql -e "START SLAVE"', "30s"), ("/usr/bin/pg_rewind", "30s")):
            with self.subTest(text):
                self.assertEqual(self.advised_delays(text), {wanted})
        self.assertEqual(self.advised_delays("sleep 2", "notify {}"), {"30s"})
        for text, inside in (("# sleep 5\necho going to sleep", "notify_backup {}"),
                             ("redis-cli replicaof no one", "notify {}"),
                             ("sleep 5", "notify_master {}"), ("sleep 5", "notify {}\nnopreempt"),
                             ("sleep 5", "notify {}\npreempt_delay 60")):
            with self.subTest((text, inside)):
                self.assertEqual(self.advised_delays(text, inside), set())

    def test_no_vip_is_advised_two_delays(self):
        self.assertEqual(self.advised_delays("sleep 5", "notify {}\ntrack_script { c }",
                                             self.stopping_check()), {"never"})
        self.assertEqual(self.advised_delays("sleep 5", before=balancer(
            (80, "notify_down 'killall keepalived'"))), {"never"})
        self.assertEqual(self.advised_delays("sleep 5", "notify {}\nnotify_backup 'sleep 60'"),
                         {"75s"})

    def test_a_real_server_that_may_stop_keepalived_gets_a_check_per_port(self):
        def checks(*servers, more=""):
            text = instance("10.1.0.9") + balancer(*servers, more=more)
            said = self.convert(1, text, text.replace("10.1.0.1 ", "10.1.0.2 "))
            self.assertEqual(said.count("Run 'systemctl enable --now keepalived'.\n"), 2)
            return re.findall(r'^    - Add this line to the result: (.*)', said, re.M)

        def lines(*ports):
            return [f'check "port-{port}" {{ tcp = "127.0.0.1:{port}" }}' for port in ports]

        stops = f"notify_down {self.write('down', 'pkill keepalived')}"
        logs = f"notify_down {self.write('log', 'logger down')}"
        self.assertEqual(checks((3306, stops), (3306, stops), (80, stops)), lines(3306, 80))
        self.assertEqual(checks((80, "notify_down '/bin/sh /absent/down.sh'")), lines(80))
        self.assertEqual(checks((80, stops + "\nTCP_CHECK {\nconnect_port 81\n}")), lines(81))
        self.assertEqual(checks(("", stops)), lines(8080))
        self.assertEqual(checks((80, ""), more=stops.replace("notify", "quorum")), lines(80))
        self.assertEqual(checks((80, logs), (81, "")), [])
        self.assertEqual(checks((53, stops), more="protocol UDP"), [])
        result = run("-", data=instance("10.1.0.9").encode()).stdout
        self.assertIsNone(refusal(result + lines(80)[0].encode()))


if __name__ == "__main__":
    unittest.main(verbosity=2)

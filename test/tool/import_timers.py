# SPDX-License-Identifier: MIT
"""The times that `vipgossip import` derives from keepalived's timers."""
import re
import unittest

from import_support import Conversions, delays_of, instance, run


def defaults(line):
    return f"global_defs {{\n{line}\n}}\n"


def web(inside=""):
    return instance("10.1.0.9", inside=inside)


class Delays(Conversions):
    def assert_delays(self, code, *cases):
        for text, wanted in cases:
            with self.subTest(text):
                self.assertEqual(delays_of(self.convert(code, text)), wanted.split())


class StartupDelay(Delays):
    TOP = (defaults("vrrp_startup_delay 30\nscript_user nobody")
           + 'vrrp_script c {\nscript "killall -0 haproxy"\n}\n')

    def startup_delays(self, code, *texts):
        return re.findall(r"^startup_delay = (\w+)", self.convert(code, *texts), re.M)

    def test_the_longer_of_the_two_delays_is_converted(self):
        for lines, wanted in (("vrrp_startup_delay 5.5", ["5500ms"]), ("vrrp_startup_delay 0", []),
                              ("vrrp_delay_after_boot 30\nvrrp_startup_delay 5", ["30s"])):
            self.assertEqual(self.startup_delays(0, defaults(lines) + web()), wanted)

    def test_preempt_delay_does_not_include_it(self):
        for inside, wanted in (("", "4s"), ("track_script { c weight 2 }", "4s"),
                               ("preempt_delay 2", "6s"), ("nopreempt", "never")):
            self.assert_delays(0, (self.TOP + web(inside), wanted))
            self.assertEqual(self.startup_delays(0, self.TOP + web(inside)), ["30s"])

    def test_a_shared_result_has_the_longest_delay(self):
        first, second = web("priority 150"), self.TOP + web("priority 100")
        self.assertEqual(self.startup_delays(1, first, second), ["30s"])
        self.assertIn("different startup delays", self.convert(1, first, second))
        self.assertEqual(self.startup_delays(0, self.TOP + first, second), ["30s"])

    def test_a_delay_that_cannot_be_converted_is_reported(self):
        self.assertIn("no fixed time", self.convert(1, defaults("vrrp_startup_delay x") + web()))
        too_long = defaults("vrrp_startup_delay 4000") + web()
        self.assertIn("shortened to 3600s", self.convert(1, too_long))
        self.assertEqual(self.startup_delays(1, too_long), ["3600s"])

    def test_it_counts_towards_the_time_of_a_slow_script(self):
        script = web('notify_backup "/usr/bin/redis-cli replicaof 10.1.0.2 6379"')
        self.convert(0, self.TOP.replace("30", "300") + script)
        self.assertIn("after 6s even if", self.convert(1, self.TOP.replace("30", "2") + script))


class Preemption(Delays):
    def test_every_vip_that_preempts_keeps_the_wait(self):
        for inside in ("", "notify_backup /bin/true", "state MASTER", "priority 255",
                       "state MASTER\nnopreempt", "priority 255\nstate BACKUP\nnopreempt"):
            self.assert_delays(0, (web(inside), "4s"))
        self.assert_delays(0, (web("nopreempt\npreempt_delay 5"), "never"))

    def test_a_plain_file_gets_no_note(self):
        done = run("-", data=web("down_timer_adverts 10").encode())
        self.assertEqual((done.returncode, done.stderr), (0, b""))

    def test_a_check_that_sleeps_adds_nothing(self):
        self.assert_delays(0, ('vrrp_script c {\nscript "sleep 3"\ntimeout 5\nuser nobody\n}\n'
                               + web("track_script { c }\nnotify /bin/true"), "4s"))

    def test_version_2_has_whole_seconds(self):
        for advert, wanted in (("0.2", "4s"), ("1.4", "4s"), ("1.5", "8s"), ("10", "40s"),
                               ("0", "4s"), ("256", "4s")):
            self.assert_delays(0, (web(f"advert_int {advert}"), wanted))

    def test_version_3_has_fractions(self):
        fast = "advert_int 0.2\n"
        self.assert_delays(0, (web(fast + "version 3"), "800ms"),
                           (web(fast) + defaults("vrrp_version 3"), "800ms"),
                           (defaults("vrrp_version 3") + web(fast + "version 2"), "4s"),
                           (instance("fd00::9", inside=fast), "800ms"),
                           (web("version 3\nadvert_int 10"), "40s"))

    def test_down_timer_adverts_counts_where_keepalived_accepts_it(self):
        ten = defaults("vrrp_down_timer_adverts 10")
        for count, wanted in (("1", "2s"), ("10", "11s"), ("100", "101s"), ("0", "4s"),
                              ("101", "4s"), ("-5", "4s"), ("many", "4s")):
            self.assert_delays(0, (web(f"down_timer_adverts {count}"), wanted))
        self.assert_delays(0, (ten + web(), "11s"), (web() + ten, "4s"),
                           (ten + web("down_timer_adverts 5"), "6s"),
                           (ten + web("down_timer_adverts 0"), "11s"),
                           (defaults("down_timer_adverts 10") + web(), "4s"))

    def test_preempt_delay_is_added_in_whole_adverts_unless_state_master_cancels_it(self):
        self.assert_delays(0, (web("preempt_delay 5"), "9s"), (web("preempt_delay 9999"), "3600s"),
                           (web("preempt_delay 5\nadvert_int 2"), "14s"))
        said = self.convert(0, web("preempt_delay 5\nstate MASTER"))
        self.assertEqual(delays_of(said), ["4s"])
        self.assertIn("keepalived ignores preempt_delay with state MASTER", said)

    def test_strict_mode_cancels_down_timer_adverts(self):
        ten, strict = "down_timer_adverts 10\n", defaults("vrrp_strict")
        self.assert_delays(1, (strict + web(ten), "4s"), (web(ten + "strict_mode"), "4s"),
                           (strict + web(ten + "strict_mode off"), "11s"))

    def test_strict_mode_and_ah_cancel_state_master_below_priority_255(self):
        master = "state MASTER\npriority 150\n"
        ah = "authentication {\nauth_type AH\nauth_pass secret\n}\n"
        self.assert_delays(1, (web(master + "strict_mode\nnopreempt"), "never"),
                           (web(master + ah + "strict_mode\npreempt_delay 5"), "4s"))
        self.assert_delays(0, (web(master + ah + "nopreempt"), "never"),
                           (web(master + ah + "preempt_delay 5"), "9s"),
                           (web(master + ah + "version 3\nnopreempt"), "4s"),
                           (web("state MASTER\n" + ah + "preempt_delay 5"), "4s"))

    def test_a_long_wait_needs_no_review_for_a_slow_script(self):
        for inside in ("advert_int 8", "preempt_delay 1800"):
            self.convert(0, defaults("script_user nobody")
                         + web(f'{inside}\nnotify_backup "/bin/sleep 10"'))

    def test_a_sync_group_waits_for_its_slowest_instance(self):
        self.assert_delays(0, ("vrrp_sync_group g {\ngroup { v51eth0 v52eth0 }\n}\n"
                               + web("preempt_delay 5")
                               + instance("10.1.0.8", number=52, inside="down_timer_adverts 10")
                               + instance("10.1.0.7", number=53), "11s 11s 4s"))

    def test_a_sync_group_does_not_preempt_if_one_of_its_instances_never_outranks(self):
        said = self.convert(1, *(
            "vrrp_sync_group g {\ngroup { v51eth0 v52eth0 }\n}\n" + web(f"priority {priority}")
            + instance("10.1.0.8", number=52) for priority in (100, 90)))
        self.assertEqual((said.count("preempt = false"), delays_of(said)), (2, []))

    def test_one_configuration_has_the_longest_wait_of_the_preferred_nodes(self):
        def delays(code, *insides):
            return delays_of(self.convert(code, *(
                'vrrp_script c {\nscript "pidof a"\nweight -50\n}\n'
                + web(f"priority {100 - i}\ntrack_script {{ c }}\n{inside}")
                for i, inside in enumerate(insides))))

        self.assertEqual(delays(0, "", "down_timer_adverts 10", "down_timer_adverts 20"), ["11s"])
        self.assertEqual(delays(0, "version 3", "version 3\nadvert_int 8"), ["32s"])
        self.assertEqual(delays(1, "preempt_delay 60", ""), ["64s"])
        self.assertEqual(delays(1, "state MASTER", "preempt_delay 300"), ["4s"])
        self.assertEqual(delays(1, "nopreempt", "preempt_delay 5"), ["9s"])

    def test_variables_are_advised_the_wait_unless_the_default_delay_covers_it(self):
        for variable, delay, is_advised in (("PRIORITY=200", "15s", False),
                                            ("NOTIFY=/bin/true", "never", False),
                                            ("NOTIFY=/container/service/notify.sh", "15s", False),
                                            ("CHECK_PORT=80", "4s", True),
                                            ("ADVERT_INT=10", "40s", True)):
            done = run("-", data=f"KEEPALIVED_VIRTUAL_IPS=10.1.0.9\nKEEPALIVED_{variable}".encode())
            self.assertEqual(delays_of(done.stdout.decode()), [delay])
            self.assertEqual(re.findall(r"VIPGOSSIP_PREEMPT_DELAY=(\w+)", done.stderr.decode()),
                             [delay] * is_advised)


class Failover(Conversions):
    def test_pause_tolerance_has_the_missed_adverts_and_says_where_it_differs(self):
        other = instance("10.1.0.8", number=52)
        for text, wanted, remark in (
                (web("down_timer_adverts 10"), "9800ms", "as with keepalived"),
                (defaults("vrrp_down_timer_adverts 5") + web(), "4800ms", "as with keepalived"),
                (web("down_timer_adverts 1"), "800ms", "as with keepalived"),
                (web("down_timer_adverts 11"), "10s", "this is the limit"),
                (web("down_timer_adverts 1\nadvert_int 2"), "1400ms", "the minimum"),
                (web("down_timer_adverts 10") + other, "2800ms", "in other instances"),
                (web("advert_int 0.5"), "1s", "rounded advert_int")):
            with self.subTest(text):
                said = self.convert(0, text).replace("\n# ", " ")
                self.assertRegex(said, f"{remark}.*\npause_tolerance = {wanted}\n")

    def test_a_returning_link_listens_for_as_long_as_keepalived(self):
        for count, rise in ((1, 30), (3, 30), (8, 80), (100, 100)):
            self.assertIn(f"rise = {rise}\n", self.convert(0, instance(
                "10.1.0.9/24 dev eth1", inside=f"down_timer_adverts {count}")))


def script(lines, command="/bin/true"):
    """Commas separate the lines."""
    lines = lines.replace(", ", "\n")
    return f'vrrp_script c {{\nscript "{command}"\nuser nobody\n{lines}\n}}\n'


def master(inside):
    return web(f"state MASTER\npriority 101\n{inside}")


TRACK = "track_script { c }\n"


class Patience(Conversions):
    """A check with a weight rides out the failures that keepalived's backup did."""

    def counts(self, *texts, code=0):
        """Returns "RISE FALL" for each check."""
        found = re.findall(r"^    (?:rise|fall) = (\d+)", self.convert(code, *texts), re.M)
        return [" ".join(pair) for pair in zip(found[::2], found[1::2])]

    def test_a_script_gets_the_runs_that_fit_into_all_missed_adverts_but_one(self):
        for lines, inside, wanted in (
                ("interval 2", "", "1 2"), ("interval 1", "", "1 3"), ("interval 3", "", "1 1"),
                ("interval 0.5", "", "1 5"), ("interval 2, fall 3", "", "1 4"),
                ("interval 1, rise 2, fall 2", "", "2 3"), ("interval 2, rise 2", "", "2 1"),
                ("rise 9", "", "9 1"), ("interval 2", "advert_int 3", "1 4"),
                ("", "down_timer_adverts 10", "1 10"), ("", "down_timer_adverts 1", "1 1"),
                ("", "advert_int 0.2", "1 3"), ("", "advert_int 0.2\nversion 3", "1 1"),
                ("interval 2", "preempt_delay 300", "1 2"), ("fall 99", "", "1 100")):
            with self.subTest(f"{lines}; {inside}"):
                text = script(f"weight 2, {lines}") + master(TRACK + inside)
                self.assertEqual(self.counts(text), [wanted])

    def test_a_comment_has_the_former_value(self):
        said = self.convert(0, script("weight -20, fall 2") + master(TRACK))
        self.assertRegex(said, r"\n    # Raised from 2, because .*\n(    #.*\n)*    fall = 4\n")
        self.assertNotIn("Raised", self.convert(0, script("weight 2, interval 5") + web(TRACK)))

    def test_a_standby_needs_two_successes_unless_that_takes_longer_than_keepalived_did(self):
        for lines, wanted in (("interval 2", "2 2"), ("interval 4", "2 1"), ("interval 5", "1 1"),
                              ("rise 2", "2 2")):
            self.assertEqual(self.counts(script(f"weight 2, {lines}") + web(TRACK)), [wanted])
        cross = master(TRACK) + instance("10.1.0.8", number=52, inside=TRACK)
        self.assertEqual(self.counts(script("weight 2") + cross), ["2 3"])

    def test_a_check_that_ends_up_without_a_weight_is_left_alone(self):
        self.assertEqual(self.counts(script("") + master(TRACK)), ["1 1"])
        self.assertEqual(self.counts(script("weight 2") + master("track_script { c weight 0 }")),
                         ["1 1"])
        group = "vrrp_sync_group g {\ngroup { v51eth0 }\n}\n"
        self.assertEqual(self.counts(group + master("track_interface { eth1 weight -5 }"), code=1),
                         ["1 1"])

    def test_a_script_is_left_alone_only_if_it_is_known_to_stop_keepalived(self):
        stops = script("weight 2", "/bin/sh -c 'pidof nginx || systemctl stop keepalived'")
        unreadable = script("weight 2, user root", "/no/such/check")
        self.assertEqual(self.counts(stops + master(TRACK), code=1), ["1 1"])
        self.assertEqual(self.counts(unreadable + master(TRACK), code=1), ["1 3"])

    def test_a_long_timeout_limits_the_runs_unless_the_check_cannot_hang(self):
        for timeout, wanted in ((2, "1 3"), (3, "1 2"), (5, "1 2"), (6, "1 1")):
            text = script(f"weight 2, timeout {timeout}") + master(TRACK)
            self.assertEqual(self.counts(text), [wanted])
            self.assertEqual("set fall = 3 and" in self.convert(0, text), wanted != "1 3")
        built_in = script("weight 2, timeout 9", "pidof a")
        self.assertEqual(self.counts(built_in + master(TRACK)), ["1 3"])

    def test_a_rise_above_1_limits_the_runs_so_that_a_crash_loop_is_noticed(self):
        self.assertEqual(self.counts(script("weight 2, rise 2") + master(TRACK + "advert_int 5")),
                         ["2 2"])

    def test_a_raised_fall_warns_of_a_crash_loop_only_if_keepalived_had_a_rise_above_1(self):
        for rise, vip, counts, warns in ((2, master, "2 2", True), (1, master, "1 3", False),
                                         (1, web, "2 3", False)):
            with self.subTest(f"rise {rise}, {vip.__name__}"):
                text = script(f"weight 2, rise {rise}") + vip(TRACK)
                said = self.convert(0, text).replace("\n    # ", " ")
                self.assertEqual(self.counts(text), [counts])
                self.assertEqual("lower it if the service may fail and recover" in said, warns)

    def test_a_process_keeps_its_own_delays(self):
        for lines, inside, wanted in (("", "", "1 3"), ("terminate_delay 4", "", "1 7"),
                                      ("fork_delay 1", "", "2 2"), ("delay 2", "", "3 3"),
                                      ("", "advert_int 0.2\nversion 3", "1 2")):
            process = f"vrrp_track_process p {{\nprocess a\nweight 9\n{lines}\n}}\n"
            self.assertEqual(self.counts(process + master(f"track_process {{ p }}\n{inside}")),
                             [wanted])

    def test_a_link_is_polled_as_often_as_adverts_were_sent(self):
        for advert, interval, fall in (("1", "1s", 3), ("0.2", "200ms", 3), ("2", "1s", 5),
                                       ("0.02", "100ms", 2)):
            said = self.convert(0, master("track_interface { eth1 weight -5 }\nversion 3\n"
                                          f"advert_int {advert}"))
            self.assertRegex(said, f"(?s)    interval = {interval}\n.*    fall = {fall}\n")

    def test_a_positive_weight_in_the_result_waits_in_both_directions(self):
        self.assertEqual(self.counts(script("weight -5 reverse") + master(TRACK)), ["3 3"])
        for weight, wanted in ((-5, "1 3"), (5, "3 3")):
            file = f"track_file f {{\nfile /no/such\nweight {weight}\n}}\n"
            self.assertEqual(self.counts(file + master("track_file { f }"), code=1), [wanted])

    def test_each_vip_has_the_patience_of_its_instance_or_sync_group(self):
        def two(inside):
            return script("weight 2") + master(TRACK) + instance(
                "10.1.0.8", number=52, inside=f"state MASTER\npriority 101\n{inside}")

        group = "vrrp_sync_group g {\ngroup { v51eth0 v52eth0 }\nsync_group_tracking_weight\n}\n"
        self.assertEqual(self.counts(two(TRACK)), ["1 3"])
        self.assertEqual(self.counts(two("track_script { c weight 0 }")), ["1 3", "1 1"])
        self.assertEqual(self.counts(two(TRACK + "advert_int 2")), ["1 3", "1 5"])
        self.assertEqual(self.counts(group + two(TRACK + "advert_int 2")), ["1 5"])

    def test_the_files_of_all_nodes_share_one_check_with_the_shortest_patience(self):
        self.assertEqual(self.counts(script("weight 2") + master(TRACK + "down_timer_adverts 9"),
                                     script("weight 2") + web(TRACK + "down_timer_adverts 4")),
                         ["2 4"])


if __name__ == "__main__":
    unittest.main(verbosity=2)

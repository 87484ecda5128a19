# SPDX-License-Identifier: MIT
"""The times that `vipgossip import` derives from keepalived's timers."""
import re
import unittest

from import_support import Conversions, delays_of, instance, run


def defaults(line):
    return f"global_defs {{\n{line}\n}}\n"


def web(inside=""):
    return instance("10.1.0.9", inside=inside)


class Preemption(Conversions):
    def assert_delays(self, code, *cases):
        for text, wanted in cases:
            with self.subTest(text):
                self.assertEqual(delays_of(self.convert(code, text)), wanted.split())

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

    def test_a_startup_delay_is_not_added(self):
        self.assert_delays(
            1, (defaults("vrrp_startup_delay 5.5") + web("preempt_delay 2"), "6s"),
            (defaults("vrrp_delay_after_boot 30\nvrrp_startup_delay 5") + web(), "4s"),
            (defaults("vrrp_startup_delay 5") + web("nopreempt"), "never"))

    def test_a_sync_group_waits_for_its_slowest_instance(self):
        self.assert_delays(0, ("vrrp_sync_group g {\ngroup { v51eth0 v52eth0 }\n}\n"
                               + web("preempt_delay 5")
                               + instance("10.1.0.8", number=52, inside="down_timer_adverts 10")
                               + instance("10.1.0.7", number=53), "11s 11s 4s"))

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
        for variable, delay, is_advised in (("NOTIFY=/bin/true", "15s", False),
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


if __name__ == "__main__":
    unittest.main(verbosity=2)

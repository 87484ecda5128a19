#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""Tests that the baselines of campaign.py notice more excused time, and ignore other seeds."""
import json
import random
import re
import unittest

import campaign

RUNS = 60


def draw(chance, runs, factor=1.0):
    """Returns runs in which an excuse often applies, with a heavy tail."""
    return [{"X seconds": factor * chance.paretovariate(0.7)} if chance.random() < 0.7 else {}
            for _ in range(runs)]


class Baselines(unittest.TestCase):
    def test_the_output_is_read(self):
        output = ("excuse REJOIN       2.695000 s, longest 1.348000 s [R40]: a reason\n"
                  "excuse REJOIN       3 episodes [R40]: a reason\n")
        self.assertEqual(campaign.parse(output), {"REJOIN seconds": 2.695, "REJOIN longest": 1.348,
                                                  "REJOIN episodes": 3})

    def test_other_seeds_pass(self):
        chance = random.Random(1)
        for _ in range(100):
            baselines = campaign.record(draw(chance, 10 * RUNS))
            self.assertEqual(campaign.compare(draw(chance, RUNS), baselines), [])

    def test_more_time_in_as_many_runs_fails(self):
        chance = random.Random(1)
        baselines = campaign.record(draw(chance, 10 * RUNS))
        self.assertTrue(campaign.compare(draw(chance, RUNS, factor=20), baselines))

    def test_a_rare_excuse_that_becomes_common_fails(self):
        baselines = campaign.record([{"X seconds": 30.0}] * 20 + [{}] * (10 * RUNS - 20))
        for count, fails in ((4, False), (15, True)):
            runs = [{"X seconds": 30.0}] * count + [{}] * (RUNS - count)
            self.assertEqual(bool(campaign.compare(runs, baselines)), fails)

    def test_a_longer_leftover_fails(self):
        baselines = json.loads(campaign.SHARES.read_text(encoding="utf-8"))["available"]
        runs = [{"BOTH_STAND longest": 31.2}] + [{}] * (RUNS - 1)
        self.assertIn("BOTH_STAND longest", campaign.compare(runs, baselines)[0])

    def test_an_excuse_without_a_baseline_may_only_be_rare(self):
        self.assertFalse(campaign.compare([{"X seconds": 9.0}] * 3 + [{}] * (RUNS - 3), {}))
        self.assertTrue(campaign.compare([{"X seconds": 0.1}] * 4 + [{}] * (RUNS - 4), {}))


class Manual(unittest.TestCase):
    def setUp(self):
        text = campaign.EXCUSES.with_name("documented.txt").read_text("utf-8")
        self.cases = re.findall(r"^([A-Z_ ]+): (.+)$", text, re.M)

    def test_each_excuse_that_clients_notice_has_a_case(self):
        noticed, _ = campaign.EXCUSES.read_text("utf-8").split("No client notices these")
        self.assertCountEqual([name for names, _ in self.cases for name in names.split()],
                              re.findall(r"^ +X\((\w+),", noticed, re.M))

    def test_the_manual_describes_each_case(self):
        page = (campaign.EXCUSES.parents[2] / "docs/reference/RARE.md").read_text("utf-8")
        page = " ".join(page.split())
        self.assertEqual([words for _, words in self.cases if words not in page], [])


if __name__ == "__main__":
    unittest.main()

#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""The release's search, in a small tree with a scripted simulator."""
import collections
import contextlib
import io
import pathlib
import tempfile
import unittest
from unittest import mock

import search as runner
from runner import search, tree

FIRST = 7000
# A file named after a seed holds the violation of that seed.
SIMULATOR = """#!/bin/sh
cd "$(dirname "$0")"
[ ! -e "kill-$2" ] || kill -KILL $$
echo "$2" >>ran
if [ -e "$2" ]; then cat "$2"; echo '{"violations":1,}'; exit 1; fi
cat features
echo '{"violations":0,}'
"""


class Search(unittest.TestCase):
    def setUp(self):
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        self.root = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        stack.enter_context(mock.patch.object(tree, "ROOT", self.root))
        stack.enter_context(mock.patch.object(search, "HISTORIES", 4))
        stack.enter_context(mock.patch.object(search, "HISTORIES_AFTER_A_FIX", 2))
        self.clock = stack.enter_context(mock.patch("time.time", return_value=FIRST / 1000))
        stack.enter_context(contextlib.redirect_stdout(io.StringIO()))
        for name in (search.FAILED_SEEDS, "test/sim/excuses.h", "test/unit/new.c", "features"):
            self.write(name, "")
        self.write("sim", SIMULATOR).chmod(0o755)

    def write(self, name, text):
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def search(self, minutes="10"):
        self.write("ran", "")
        code = runner.main(str(self.root / "sim"), minutes, str(self.root / "junit.xml"))
        self.clock.return_value += 1
        return code

    def ran(self):
        return sorted(int(seed) - FIRST for seed in (self.root / "ran").read_text().split())

    def violate(self, rule, text="text"):
        self.write(str(FIRST), f"VIOLATION of {rule} (seed {FIRST}): {text}\n")
        self.assertEqual(self.search(), 1)

    def fix(self):
        (self.root / str(FIRST)).unlink()

    def explain(self, text):
        self.write(search.FAILED_SEEDS, f"{text}\n  vipgossip-sim --seed {FIRST} --runs 1\n")
        return self.objections()

    def move_to_a_test(self):
        self.write(search.FAILED_SEEDS, "")
        self.write("test/unit/new.c", f"/* Found with seed {FIRST}. */")

    def objections(self):
        return "; ".join(search.objections(search.read()))

    def test_pieces_add_up_to_the_count(self):
        self.assertEqual(self.search("0"), 0)
        self.assertFalse(search.is_complete())
        self.assertEqual((self.search(), self.ran()), (0, [1, 2, 3]))
        self.assertTrue(search.is_complete())
        self.assertEqual((self.search(), self.ran()), (0, []))

    def test_a_killed_history_does_not_count(self):
        self.write(f"kill-{FIRST + 2}", "")
        self.assertRaises(SystemExit, self.search)
        self.assertEqual(search.read().histories, 2)

    def test_only_a_new_release_gets_a_new_search(self):
        self.search()
        self.write("src/core/holding/claim.c", "a new comment")
        self.assertEqual((self.search(), self.ran()), (0, []))
        self.write(tree.EARLIER_VERSION, "12345678")
        self.assertFalse(search.is_complete())
        self.assertEqual((self.search(), self.ran()), (0, [2000, 2001, 2002, 2003]))

    def test_a_fix_costs_the_failing_seeds_and_a_few_new_ones(self):
        self.violate("S8")
        self.explain("S8 outage: a cause")
        self.assertEqual((self.search(), self.ran()), (1, [0]))
        self.fix()
        self.move_to_a_test()
        self.assertEqual((self.search(), self.ran()), (0, [0, 4, 5]))

    def test_a_small_violation_may_stay_once_it_is_explained(self):
        self.violate("S6")
        self.assertEqual(self.ran(), [0, 1, 2, 3])
        self.assertIn("needs a cause", self.objections())
        self.assertIn("expected 'RULE", self.explain("S6 minor:"))
        self.assertIn("is not listed", self.explain("S8 minor: another rule"))
        self.assertFalse(self.explain("S6 minor: a cause"))
        self.assertFalse(self.explain("S6 judge: a cause"))
        self.assertEqual(self.search(), 0)

    def test_a_serious_violation_needs_a_fix_and_a_test(self):
        self.violate("S8")
        for kind in ("two-holders", "crash", "outage"):
            self.assertIn("fix it", self.explain(f"S8 {kind}: a cause"))
        self.move_to_a_test()
        self.assertIn("is not listed", self.objections())
        self.fix()
        self.assertEqual(self.search(), 0)

    def test_seeds_share_a_cause(self):
        self.write(search.FAILED_SEEDS, "# a comment\n\nS6 minor: a cause\nof two lines\n"
                   "  vipgossip-sim --seed 1 --runs 1\n  vipgossip-sim --seed 2 --runs 1\n\n"
                   "S8 judge: another\n  vipgossip-sim --seed 3 --runs 1\n")
        self.assertEqual(search.listed(), {"1 S6", "2 S6", "3 S8"})

    def test_a_violation_that_vanishes_still_needs_its_cause(self):
        self.violate("S8")
        self.fix()
        self.write(search.FAILED_SEEDS, "")
        self.assertEqual(self.search(), 1)
        self.assertIn("is not listed", self.objections())

    def test_two_holders_in_mode_quorum_are_never_minor(self):
        self.violate("S1")
        self.assertIn("classes two-holders, judge", self.explain("S1 minor: a cause"))

    def test_a_crash_is_never_the_judges_fault(self):
        rules = pathlib.Path(__file__).with_name("judge.h").read_text()
        self.violate(*rules.partition("X(ASSERTED,")[2].split('"')[1:4:2])
        self.assertIn("classes crash", self.explain("crash judge: a cause"))

    def test_a_feature_that_no_history_exercised_fails(self):
        self.write("features", "feature pools drawn in 1, exercised in 0\n")
        self.assertEqual((self.search("0"), self.search()), (0, 1))

    def test_each_campaign_gets_its_share(self):
        drawn = (runner.arguments_of(seed).split(maxsplit=4)[4] for seed in range(1000))
        self.assertEqual(collections.Counter(drawn), runner.CAMPAIGNS)


if __name__ == "__main__":
    unittest.main()

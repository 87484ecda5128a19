#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""Tests what mutants.py counts as a kill: mutants_test.py BUILD/test/sim/mutants.json"""
import argparse
import contextlib
import io
import pathlib
import sys
import tempfile
import unittest
from xml.etree import ElementTree

import mutants

SETTINGS = sys.argv.pop()


def violates(*seeds):
    """Returns a script that fails at these seeds, as the simulator or the voters' test would."""
    return f"""first=${{4:-$VG_SEED}}
        for seed in {" ".join(map(str, seeds))}; do
            if [ $seed -ge $first ] && [ $seed -lt $((first + ${{6:-1}})) ]; then
                echo "VIOLATION of S1 (seed $seed): two holders"; exit 1
            fi
        done"""


FAILS = "echo '[  FAILED  ] test_a_rule'; exit 1"


class Scripts:
    """Stands in for mutants.Builder: the changes of a mutant are its shell script."""

    def __init__(self, control):
        self.control = control

    def program(self, _test, changes, directory):
        program = directory / "program"
        # Another process writes it, or a child of a second thread could keep it open for writing.
        mutants.execute(["sh", "-c", 'printf "#!/bin/sh\\n%s\\n" "$1" >program; chmod +x program',
                         "sh", changes or self.control], directory, 60)
        return program


def failures(builder, test, *changes, seconds=60):
    """Returns the failure of each JUnit case, or None if it passed."""
    tried = [mutants.Mutant(f"m{i}", test, change) for i, change in enumerate(changes)]
    with tempfile.TemporaryDirectory() as directory, contextlib.redirect_stdout(io.StringIO()):
        junit = pathlib.Path(directory) / "junit.xml"
        code = mutants.try_all(builder, tried,
                               argparse.Namespace(runs=70, seconds=seconds, junit=junit))
        found = {case.get("name"): next((failure.get("message") for failure in case), None)
                 for case in ElementTree.parse(junit).iter("testcase")}
    assert code == (1 if any(found.values()) else 0)
    return found


class Kills(unittest.TestCase):
    def test_a_failure_where_the_control_passes_kills(self):
        for test in mutants.SEEDED:
            self.assertEqual(failures(Scripts(violates(3)), test, violates(60)), {"m0": None})
        self.assertEqual(failures(Scripts("true"), "unit", FAILS, "kill -ABRT $$"),
                         {"m0": None, "m1": None})

    def test_a_failure_of_the_control_kills_nothing_and_fails(self):
        for test in mutants.SEEDED:
            found = failures(Scripts(violates(3)), test, violates(3), violates(3, 4))
            self.assertEqual(list(found), ["m0", "m1", "control, seed 3"])
            self.assertIn("NOT KILLED", found["m0"])
            self.assertIsNone(found["m1"])
            self.assertIn("two holders", found["control, seed 3"])
        found = failures(Scripts(FAILS), "unit", FAILS)
        self.assertIn("NOT KILLED", found["m0"])
        self.assertIn("a rule", found["control"])

    def test_a_survivor_hides_no_other_mutant(self):
        self.assertEqual(failures(Scripts("true"), "available", violates(71), violates(70)),
                         {"m0": "SURVIVES", "m1": None})

    def test_a_hang_or_an_unexplained_exit_is_no_kill(self):
        for test in ("available", "unit"):
            found = failures(Scripts("true"), test, "exec sleep 60", "exit 2", "kill -KILL $$",
                             seconds=0.2)
            self.assertEqual([text[:10] for text in found.values()], ["UNDECIDED:"] * 3)

    def test_a_mutant_that_cannot_be_built_is_no_kill(self):
        found = failures(mutants.Builder(SETTINGS), "available",
                         {"core/trim.c": [('#include "trim.h"', "#error")]},
                         {"core/trim.c": [("no such text", "")]})
        self.assertIn("cannot be built", found["m0"])
        self.assertIn("0 times", found["m1"])


if __name__ == "__main__":
    unittest.main()

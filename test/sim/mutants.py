#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""Do the tests find bugs? A mutant is a test program with one rule broken on purpose, linked from
the objects of a build and the broken file. Its control is the same program with nothing broken.

A mutant is killed only if it fails where its control passes: with the same seed, or in the same
unit test. A control that fails is a failure of its own. So is a mutant that survives, cannot be
built, or does not end. Exit 1 after any failure. Unit tests need a build by Ninja.

Some mutants take hundreds of seeds, so the seed that killed each (kills.json) is tried first.
"""
import argparse
import concurrent.futures
import dataclasses
import json
import os
import pathlib
import re
import shlex
import signal
import subprocess
import sys
import tempfile
import threading
import time
from xml.etree import ElementTree

from mutations import MUTANTS, QUORUM, VOTERS
from mutations_units import UNITS

HOURS = "0.05"
BATCH = 50  # seeds for each start of the simulator, so that a hang is noticed soon
CRASHES = (signal.SIGABRT, signal.SIGSEGV, signal.SIGBUS, signal.SIGFPE, signal.SIGILL)
KILLS = pathlib.Path(__file__).with_name("kills.json")
SEEDED = {"available": MUTANTS, "quorum": QUORUM, "voters": VOTERS}


class Undecided(Exception):
    """The program could not be built, or its run shows neither a pass nor a detected fault."""


@dataclasses.dataclass
class Mutant:
    name: str
    test: str  # a key of SEEDED, or a unit test
    changes: dict
    killed_by: int = 0  # a seed, or 0 if none is known

    @property
    def mode(self):
        return self.test if self.test in SEEDED else "units"


@dataclasses.dataclass
class Result:
    test: str
    name: str
    passed: bool
    text: str
    seconds: float = 0.0


def all_mutants():
    kills = json.loads(KILLS.read_text(encoding="utf-8"))
    return [Mutant(name, test, changes, kills.get(test, {}).get(name, 0))
            for test, mutants in (*SEEDED.items(), *UNITS.items())
            for name, changes in mutants.items()]


def execute(command, directory, seconds, environment=None):
    """Returns the exit code and the output."""
    try:
        done = subprocess.run(command, cwd=directory, env=os.environ | (environment or {}),
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              errors="replace", timeout=seconds, check=False)
    except subprocess.TimeoutExpired:
        raise Undecided(f"does not end within {seconds} s") from None
    return done.returncode, done.stdout


class Builder:
    """Links test programs as mutants.json and compile_commands.json describe."""

    def __init__(self, path):
        self.settings = json.loads(pathlib.Path(path).read_text(encoding="utf-8"))
        self.build = pathlib.Path(self.settings["build"])
        database = json.loads((self.build / "compile_commands.json").read_text(encoding="utf-8"))
        self.commands = {pathlib.Path(entry["file"]): entry["command"] for entry in database[::-1]}

    def tool(self, command):
        code, output = execute(command, self.build, 300)
        if code != 0:
            raise Undecided(f"cannot be built:\n{output}")
        return output

    def break_file(self, name, replacements):
        """Returns the path of the source, and its broken text."""
        source = pathlib.Path(self.settings["source"]) / "src" / name
        text = source.read_text(encoding="utf-8")
        for before, after in replacements:
            if text.count(before) != 1:
                raise Undecided(f"{name} has this {text.count(before)} times, not once:\n{before}")
            text = text.replace(before, after)
        return source, text

    def compile(self, name, replacements, directory):
        source, text = self.break_file(name, replacements)
        broken = directory / source.name
        broken.write_text(text, encoding="utf-8")
        command = shlex.split(self.commands[source])
        command[command.index("-o") + 1] = f"{broken}.o"
        command[command.index("-c") + 1] = str(broken)
        # Breaking a rule leaves unused names behind, hence -w.
        self.tool([*command, "-w", "-O1", "-g0", "-fno-lto", "-I", str(source.parent)])
        return f"{broken}.o"

    def link_command(self, test):
        """Returns the command without its output."""
        if test not in SEEDED:
            line = self.tool(["ninja", "-t", "commands", f"test_{test}"]).splitlines()[-1]
            command = shlex.split(line.removeprefix(": && ").removesuffix(" && :"))
            output = command.index("-o")
            return command[:output] + command[output + 2:]
        settings = self.settings
        return [settings["compiler"], *settings["flags"].split(),
                *settings["voters" if test == "voters" else "objects"].split(";"),
                *settings["libraries"].split(";"),
                "-Wl,--wrap=crypto_sign_detached,--wrap=crypto_sign_verify_detached",
                *settings["links"].split(";")]

    def program(self, test, changes, directory):
        objects = [self.compile(name, pairs, directory) for name, pairs in changes.items()]
        compiler, *rest = self.link_command(test)
        # Objects come before the libraries, so that they replace their namesakes there.
        self.tool([compiler, *objects, *rest, "-s", "-o", str(directory / "program")])
        return directory / "program"


def first_failure(program, test, seeds, seconds):
    """Runs the seeds, or a unit test. Returns the seed that fails and how, or None if all pass."""
    if test in ("available", "quorum"):
        code, output = execute([program, "--mode", test, "--seed", str(seeds[0]), "--runs",
                                str(len(seeds)), "--hours", HOURS, "--cheap-signatures"],
                               program.parent, seconds)
    else:
        assert len(seeds) == 1
        environment = {"VG_SEED": str(seeds[0])} if test == "voters" else {}
        environment["CMOCKA_TEST_ABORT"] = "1"  # the first failure is enough
        code, output = execute([program], program.parent, seconds, environment)
    if code == 0:
        return None
    if found := re.search(r"VIOLATION of (\S+) \(seed (\d+)\): (.*)$", output, re.MULTILINE):
        return int(found[2]), f"seed {found[2]}, {found[1]}: {found[3]}"
    if found := re.search(r"^\[  FAILED  \] (?:test_)?(\w+)$", output, re.MULTILINE):
        return seeds[0], found[1].replace("_", " ")
    if -code in CRASHES and len(seeds) == 1:
        begun = re.findall(r"^\[ RUN      \] (?:test_)?(\w+)$", output, re.MULTILINE)
        return seeds[0], begun[-1].replace("_", " ") if begun else signal.Signals(-code).name
    raise Undecided(f"exit code {code} without a failed test:\n{output[-2000:]}")


class Trials:
    """Tries mutants, from any number of threads, and runs each control once."""

    def __init__(self, builder, scratch, runs, seconds):
        self.builder = builder
        self.scratch = scratch
        self.runs = runs
        self.seconds = seconds
        self.lock = threading.Lock()
        self.programs = {}
        self.controls = {}  # by test and seed: how the control fails, or None

    def control_passes(self, test, seed):
        with self.lock:
            if (test, seed) not in self.controls:
                self.controls[test, seed] = self.control_fault(test, seed)
            return self.controls[test, seed] is None

    def control_fault(self, test, seed):
        try:
            if test not in self.programs:
                directory = pathlib.Path(tempfile.mkdtemp(dir=self.scratch))
                self.programs[test] = self.builder.program(test, {}, directory)
            failure = first_failure(self.programs[test], test, range(seed, seed + 1), self.seconds)
        except Undecided as error:
            return str(error)
        return failure and failure[1]

    def failed_controls(self):
        return [Result(test, f"control, seed {seed}" if test in SEEDED else "control", False,
                       f"FAILS WITHOUT A MUTATION: {fault}")
                for (test, seed), fault in sorted(self.controls.items()) if fault]

    def hunt(self, program, mutant, left):
        """Returns whether one of these seeds killed the program, and how."""
        test = mutant.test
        void = 0
        # A control that fails this often proves nothing with any seed.
        while left and void < 3:
            seeds = left[:BATCH if test in ("available", "quorum") else 1]
            failure = first_failure(program, test, seeds, self.seconds)
            if failure and self.control_passes(test, failure[0]):
                mutant.killed_by = failure[0]
                return True, failure[1]
            void += failure is not None
            left = range((failure[0] if failure else seeds[-1]) + 1, left.stop)
        return False, "NOT KILLED: fails only where its control fails" if void else "SURVIVES"

    def attempt(self, mutant):
        began = time.monotonic()
        with tempfile.TemporaryDirectory(dir=self.scratch) as directory:
            try:
                program = self.builder.program(mutant.test, mutant.changes, pathlib.Path(directory))
                known = mutant.killed_by
                killed, text = self.hunt(program, mutant, range(max(known, 1), known + 1))
                if not killed:
                    runs = self.runs if mutant.test in SEEDED else 1
                    killed, text = self.hunt(program, mutant, range(1, 1 + runs))
            except Undecided as error:
                killed, text = False, f"UNDECIDED: {error}"
        return Result(mutant.test, mutant.name, killed, text, time.monotonic() - began)


def write_junit(results, path):
    suite = ElementTree.Element("testsuite", name="mutants", tests=str(len(results)),
                                failures=str(sum(not result.passed for result in results)))
    for result in results:
        case = ElementTree.SubElement(suite, "testcase", classname=f"mutants.{result.test}",
                                      name=result.name, time=f"{result.seconds:.1f}")
        if not result.passed:
            ElementTree.SubElement(case, "failure", message=result.text.splitlines()[0])
    ElementTree.ElementTree(suite).write(path, encoding="utf-8")


def try_all(builder, mutants, options):
    """Returns the exit code."""
    def show(result):
        print(f"{result.test:16} {result.name:60} {result.seconds:5.1f} s  {result.text}",
              flush=True)
        return result

    with tempfile.TemporaryDirectory() as scratch, \
            concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        trials = Trials(builder, scratch, options.runs, options.seconds)
        results = [show(result) for result in pool.map(trials.attempt, mutants)]
    killed = sum(result.passed for result in results)
    controls = [show(result) for result in trials.failed_controls()]
    print(f"{killed} of {len(mutants)} mutants killed, {len(controls)} controls failed")
    if options.junit:
        write_junit(results + controls, options.junit)
    return 0 if killed == len(mutants) and not controls else 1


def write_kills(mutants):
    kills = {test: {} for test in ("available", "quorum")}
    for mutant in mutants:
        if mutant.test in kills and mutant.killed_by:
            kills[mutant.test][mutant.name] = mutant.killed_by
    KILLS.write_text(json.dumps(kills, indent=2) + "\n", encoding="utf-8")


def check(builder, mutants):
    """Returns the exit code."""
    code = 0
    for mutant in mutants:
        try:
            for name, replacements in mutant.changes.items():
                builder.break_file(name, replacements)
        except Undecided as error:
            print(f"{mutant.name}: {error}")
            code = 1
    return code


def main():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("settings", metavar="BUILD/test/sim/mutants.json")
    parser.add_argument("--mode", choices=(*SEEDED, "units"), help="only the mutants of this mode")
    parser.add_argument("--only", default="", metavar="NAME,...", help="only these mutants")
    parser.add_argument("--runs", type=int, default=2000, help="seeds for each mutant [2000]")
    parser.add_argument("--seconds", type=int, default=300, help="ends a program that hangs [300]")
    parser.add_argument("--junit", metavar="FILE", help="write one test case for each mutant")
    parser.add_argument("--write", action="store_true", help="update the seeds in kills.json")
    parser.add_argument("--check", action="store_true",
                        help="only check that each mutant's text still occurs in the sources")
    options = parser.parse_args()
    mutants = all_mutants()
    wanted = set(filter(None, options.only.split(",")))
    if unknown := wanted - {mutant.name for mutant in mutants}:
        parser.error(f"no such mutant: {', '.join(sorted(unknown))}")
    chosen = [mutant for mutant in mutants
              if (mutant.name in wanted if wanted else options.mode in (None, mutant.mode))]
    builder = Builder(options.settings)
    code = check(builder, chosen) if options.check else try_all(builder, chosen, options)
    if options.write:
        write_kills(mutants)
    return code


if __name__ == "__main__":
    sys.exit(main())

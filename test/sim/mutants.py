#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""Does the simulator find bugs? Each mutant is the program with one rule broken on purpose; it is
built from the objects of a build and the broken file, and run until the judge catches it. Those of
a unit test are that test with the broken file, and it has to fail.

Usage: mutants.py BUILD/test/sim/mutants.json [--mode available|quorum|voters|units]
                  [--only NAME,...] [--runs N] [--seconds N] [--markdown]
       mutants.py BUILD/test/sim/mutants.json --check
Prints a table: mutant, runs and seconds of user time until it was caught, and by which rule. A
mutant has N runs [2000], whatever the machine does meanwhile; --seconds only ends a program that
hangs. --check only looks whether each can be made of these sources. --mode takes the mutants of one
mode only; --markdown prints the rows of a table in Markdown. Unit tests need a build by Ninja,
which knows how they are linked, and run on every processor.
Exit 1 if one survives, or if the text that it replaces is gone: then the mutant has to be written
again.
"""
import argparse
import concurrent.futures
import json
import os
import pathlib
import re
import resource
import shlex
import subprocess
import sys
import tempfile

from mutations import MUTANTS, QUORUM, VOTERS
from mutations_units import UNITS

HOURS = "0.05"
TEST_OF = {name: test for test, mutants in UNITS.items() for name in mutants}
UNIT_MUTANTS = {name: changes for mutants in UNITS.values() for name, changes in mutants.items()}


def compile_command(database, source):
    for entry in database:
        if pathlib.Path(entry["file"]) == source:
            return shlex.split(entry["command"]), entry["directory"]
    raise SystemExit(f"{source} is not part of the build")


def break_file(source, replacements):
    text = source.read_text(encoding="utf-8")
    for before, after in replacements:
        if text.count(before) != 1:
            raise SystemExit(f"{source}: found {text.count(before)} times, not once:\n{before}")
        text = text.replace(before, after)
    return text


def build_object(database, source, text, directory):
    command, where = compile_command(database, source)
    broken = directory / source.name
    broken.write_text(text, encoding="utf-8")
    target = directory / (source.name + ".o")
    command[command.index("-o") + 1] = str(target)
    command[command.index("-c") + 1] = str(broken)
    for flag in ("-MF", "-MT"):
        if flag in command:
            command[command.index(flag) + 1] = str(directory / "dependencies")
    # Breaking a rule leaves unused names behind; headers beside the source are found all the same.
    command += ["-Wno-error", "-w", "-I", str(source.parent)]
    subprocess.run(command, cwd=where, check=True, timeout=120)
    return target


def build_objects(build, changes, directory):
    root = pathlib.Path(build["source"])
    database = json.loads((pathlib.Path(build["build"]) / "compile_commands.json").read_text())
    objects = []
    for name, replacements in changes.items():
        source = root / "src" / name
        text = break_file(source, replacements)
        objects.append(str(build_object(database, source, text, directory)))
    return objects


def build_mutant(build, changes, directory, objects_of):
    objects = build_objects(build, changes, directory)
    program = directory / "mutant"
    # Objects come before the libraries: what they define is not looked for there any more.
    command = [build["compiler"], *build["flags"].split(), "-o", str(program), *objects,
               *build[objects_of].split(";"), *build["libraries"].split(";"),
               "-Wl,--wrap=crypto_sign_detached,--wrap=crypto_sign_verify_detached",
               "-Wl,--wrap=timing_lifetime,--wrap=sole_step",
               *build["links"].split(";")]
    subprocess.run(command, cwd=build["build"], check=True, timeout=120)
    return program


def build_test(build, name, directory):
    """The test with the broken file, linked as Ninja links it."""
    objects = build_objects(build, UNIT_MUTANTS[name], directory)
    target = f"test_{TEST_OF[name]}"
    told = subprocess.run(["ninja", "-C", build["build"], "-t", "commands", target],
                          capture_output=True, text=True, check=True, timeout=120).stdout
    command = shlex.split(told.splitlines()[-1].removeprefix(": && ").removesuffix(" && :"))
    program = directory / target
    output = command.index("-o")
    command[output + 1] = str(program)
    command[output:output] = objects
    subprocess.run(command, cwd=build["build"], check=True, timeout=120)
    return program


def catch(program, mode, runs, seconds):
    """(rule and sentence, runs, user seconds); (None, runs, ...): it survives; (None, None, ...):
    the time was over."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime
    try:
        done = subprocess.run([str(program), "--mode", mode, "--seed", "1", "--runs", str(runs),
                               "--hours", HOURS, "--cheap-signatures"],
                              capture_output=True, text=True, timeout=seconds, check=False)
    except subprocess.TimeoutExpired:
        return None, None, seconds
    spent = resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime - before
    facts = json.loads(done.stdout.splitlines()[-1])
    found = re.search(r"^VIOLATION of (\S+) \(seed \d+\): (.*)$", done.stdout, re.M)
    if done.returncode == 0 or found is None:
        return None, facts["runs"], spent
    return f"{found.group(1)}: {found.group(2)}", facts["runs"], spent


def catch_voters(program, runs, seconds):
    """The same of test/unit/core_voters.c, which tells the seed: its first is 1."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime
    try:
        done = subprocess.run([str(program)], env=dict(os.environ, VG_RUNS=str(runs)),
                              capture_output=True, text=True, timeout=seconds, check=False)
    except subprocess.TimeoutExpired:
        return None, None, seconds
    spent = resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime - before
    found = re.search(r"VIOLATION of (\S+) \(seed (\d+)\): (.*)$", done.stdout + done.stderr, re.M)
    if done.returncode == 0 or found is None:
        return None, runs, spent
    return f"{found.group(1)}: {found.group(3)}", int(found.group(2)), spent


def catch_in_test(build, name, seconds):
    """What of the test fails; None: the mutant survives."""
    with tempfile.TemporaryDirectory() as directory:
        program = build_test(build, name, pathlib.Path(directory))
        try:
            done = subprocess.run([str(program)], cwd=directory, capture_output=True, text=True,
                                  timeout=min(seconds, 60), check=False)
        except subprocess.TimeoutExpired:
            return "does not end"
    if done.returncode == 0:
        return None
    failed = re.search(r"^\[  FAILED  \] .*?test_(\w+)$", done.stdout + done.stderr, re.M)
    return failed.group(1).replace("_", " ") if failed else f"exit code {done.returncode}"


def try_units(build, names, options):
    """How many survive."""
    survivors = 0
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        caught = pool.map(lambda name: catch_in_test(build, name, options.seconds), names)
        for name, failed in zip(names, caught):
            survivors += failed is None
            what = f"{TEST_OF[name]}: {failed}" if failed else "SURVIVES"
            print(f"| {name} | {what} |" if options.markdown else f"{name:60}  {what}", flush=True)
    return survivors


def row(name, result, options):
    rule, runs, spent = result
    if runs is None:
        rule, runs = f"NOT CAUGHT within {options.seconds} s", "-"
    rule = rule or "SURVIVES"
    if options.markdown:
        return f"| {name} | {rule} | {runs} | {spent:.1f} |"
    return f"{name:44} {runs:>5} runs {spent:7.1f} s  {rule}"


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("build")
    parser.add_argument("--mode", choices=("available", "quorum", "voters", "units"))
    parser.add_argument("--only", default="")
    parser.add_argument("--runs", type=int, default=2000)
    parser.add_argument("--seconds", type=int, default=3600)
    parser.add_argument("--markdown", action="store_true")
    parser.add_argument("--check", action="store_true")
    options = parser.parse_args()
    build = json.loads(pathlib.Path(options.build).read_text(encoding="utf-8"))
    wanted = [name for name in options.only.split(",") if name]
    mutants = {**MUTANTS, **QUORUM, **VOTERS, **UNIT_MUTANTS}
    unknown = set(wanted) - mutants.keys()
    if unknown:
        raise SystemExit(f"no such mutant: {', '.join(sorted(unknown))}")
    chosen = {"available": MUTANTS, "quorum": QUORUM, "voters": VOTERS,
              "units": UNIT_MUTANTS, None: mutants}[options.mode]
    names = wanted or list(chosen)
    if options.check:
        for name in names:
            for file, replacements in mutants[name].items():
                break_file(pathlib.Path(build["source"]) / "src" / file, replacements)
        return 0
    survivors = try_units(build, [name for name in names if name in UNIT_MUTANTS], options)
    for name in names:
        if name in UNIT_MUTANTS:
            continue
        with tempfile.TemporaryDirectory() as directory:
            objects_of = "voters" if name in VOTERS else "objects"
            program = build_mutant(build, mutants[name], pathlib.Path(directory), objects_of)
            if name in VOTERS:
                result = catch_voters(program, options.runs, options.seconds)
            else:
                mode = "quorum" if name in QUORUM else "available"
                result = catch(program, mode, options.runs, options.seconds)
        survivors += result[0] is None
        print(row(name, result, options), flush=True)
    print(f"{len(names)} mutants, {survivors} not caught")
    return 1 if survivors else 0


if __name__ == "__main__":
    sys.exit(main())

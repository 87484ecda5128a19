#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""Sums up JUnit files of ctest and pytest: tally.py [--hint TEXT]... FILE...

Prints each test that failed, each retry, and the skipped tests with their reasons and the hints on
how to run them. Then it prints `N passed, N failed, N skipped`, and last the same line with
`, N retries`. A file that is missing or unreadable counts as one failure: the run that should have
written it broke. With VG_STRICT set, so does a skip that allowed-skips.txt does not list. Exit 1 if
a test failed, or if none passed.

To ctest a whole program is one test, which passes although it skips cases. Those are found in its
output, and count as one skipped test each.
"""
import argparse
import collections
import fnmatch
import os
import pathlib
import re
import sys
import xml.etree.ElementTree

ALLOWED_SKIPS = pathlib.Path(__file__).with_name("allowed-skips.txt")
NAMED_MAX = 3  # of the tests, or their files, that were skipped for one reason
# The lines of SKIP_BECAUSE() in test/unit/support/skip.h and of cmocka, which repeats them in its
# summary.
CMOCKA_SKIP = re.compile(r"^(?:skipped: (?P<reason>.*)\n)?\[  SKIPPED \] (?P<name>\S+)$", re.M)
# Those of unittest.main(verbosity=2), which may show a docstring's first line below the name.
UNITTEST_SKIP = re.compile(r"^ *(?P<name>\w+) \(.*\)(?:\n(?! *\w+ \().*)? \.\.\. "
                           r"skipped (['\"])(?P<reason>.*)\2$", re.M)


def skipped_cases(output):
    """Name to reason, for each case that a program has skipped."""
    found = {}
    for match in (*CMOCKA_SKIP.finditer(output), *UNITTEST_SKIP.finditer(output)):
        found.setdefault(match["name"], match["reason"] or "no reason given")
    return found


def skip_reason(skipped, output):
    """ctest gives only the exit code; the program's last line says why."""
    message = skipped.get("message") or ""
    if message.startswith("SKIP_RETURN_CODE") and output.strip():
        return output.strip().splitlines()[-1].removeprefix("skipped: ")
    # A module that pytest skips as a whole has its reason in the text.
    if message == "collection skipped" and skipped.text:
        return skipped.text
    return message or "no reason given"


def outcome_of(case):
    kinds = {child.tag for child in case}
    if kinds & {"failure", "error"} or case.get("status") == "fail":
        return "failed"
    if "skipped" not in kinds:
        return "passed"
    # ctest also calls a test skipped whose program it cannot find.
    is_meant = case.get("status") != "notrun" or "SKIP_" in case.find("skipped").get("message", "")
    return "skipped" if is_meant else "failed"


def outcomes(path):
    """(name, outcome, reason of a skip, reasons of retries) of every test case in the file."""
    try:
        tree = xml.etree.ElementTree.parse(path)
    except (OSError, xml.etree.ElementTree.ParseError) as error:
        yield f"{path}: {error}", "failed", "", []
        return
    for case in tree.iter("testcase"):
        name = f"{case.get('classname')}: {case.get('name')}"
        if case.get("classname") == case.get("name"):  # ctest, which runs it in several builds
            name = f"{pathlib.Path(path).stem}: {case.get('name')}"
        output = case.findtext("system-out") or ""
        retries = [one.get("value") for one in case.iter("property") if one.get("name") == "retry"]
        outcome = outcome_of(case)
        reason = skip_reason(case.find("skipped"), output) if outcome == "skipped" else ""
        yield name, outcome, reason, retries
        for inner, reason in skipped_cases(output).items():
            yield f"{name}: {inner}", "skipped", reason, []


def summary(counts):
    return ", ".join(f"{counts[outcome]} {outcome}" for outcome in ("passed", "failed", "skipped"))


def may_skip(name, reason):
    if not os.environ.get("VG_STRICT"):
        return True
    return any(fnmatch.fnmatchcase(f"{name}: {reason}", line)
               for line in ALLOWED_SKIPS.read_text(encoding="utf-8").splitlines())


def print_skips(reason, names):
    if len(names) <= NAMED_MAX:
        for name in names:
            print(f"SKIPPED {name}: {reason}")
        return
    homes = [home for home, _ in collections.Counter(
        name.partition("[")[0].rpartition(": ")[0] for name in names).most_common()]
    more = f" and {len(homes) - NAMED_MAX} more" if len(homes) > NAMED_MAX else ""
    print(f"SKIPPED {len(names)} tests in {', '.join(homes[:NAMED_MAX])}{more}: {reason}")


def report(tests, hints=()):
    """Prints the tally of what outcomes() yields. Returns the number of tests by outcome."""
    counts = collections.Counter()
    skips = collections.defaultdict(list)
    failures = []
    retried = 0
    for name, outcome, reason, retries in tests:
        if outcome == "skipped" and not may_skip(name, reason):
            name, outcome = f"{name}: may not be skipped: {reason}", "failed"
        counts[outcome] += 1
        retried += len(retries)
        for retry in retries:
            print(f"RETRIED {name}: {retry}")
        if outcome == "failed":
            failures.append(name)
        elif outcome == "skipped":
            skips[reason].append(name)
    for reason, names in skips.items():
        print_skips(reason, names)
    if skips and hints:
        print(*hints, sep="\n")
    for name in failures:
        print(f"FAILED {name}")
    print(summary(counts))  # CI reads a line of exactly this form
    print(f"{summary(counts)}, {retried} retries", flush=True)
    return counts


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--hint", action="append", default=[])
    parser.add_argument("files", nargs="*")
    arguments = parser.parse_args()
    counts = report((test for path in arguments.files for test in outcomes(path)), arguments.hint)
    return 1 if counts["failed"] > 0 or counts["passed"] == 0 else 0


if __name__ == "__main__":
    sys.exit(main())

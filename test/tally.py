#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""Sums up JUnit files of ctest and pytest: tally.py FILE...

Prints each test that failed, each that was skipped with its reason, and each retry. Then it prints
`N passed, N failed, N skipped`, and last the same line with `, N retries`. A file that is missing
or unreadable counts as one failure: the run that should have written it broke. Exit 1 if a test
failed, or if none passed.
"""
import sys
import xml.etree.ElementTree


def outcomes(path):
    """(name, outcome, reason of a skip, reasons of retries) of every test case in the file."""
    try:
        tree = xml.etree.ElementTree.parse(path)
    except (OSError, xml.etree.ElementTree.ParseError) as error:
        yield f"{path}: {error}", "failed", "", []
        return
    for case in tree.iter("testcase"):
        kinds = {child.tag for child in case}
        if kinds & {"failure", "error"} or case.get("status") == "fail":
            outcome = "failed"
        elif "skipped" in kinds:
            outcome = "skipped"
        else:
            outcome = "passed"
        skipped = case.find("skipped")
        reason = skipped.get("message") or "" if skipped is not None else ""
        retries = [one.get("value") for one in case.iter("property") if one.get("name") == "retry"]
        yield f"{case.get('classname')}: {case.get('name')}", outcome, reason, retries


def main():
    counts = {"passed": 0, "failed": 0, "skipped": 0}
    retried = 0
    for path in sys.argv[1:]:
        for name, outcome, reason, retries in outcomes(path):
            counts[outcome] += 1
            retried += len(retries)
            for retry in retries:
                print(f"RETRIED {name}: {retry}")
            if outcome == "failed":
                print(f"FAILED {name}")
            elif outcome == "skipped":
                print(f"SKIPPED {name}{': ' if reason else ''}{reason}")
    total = ", ".join(f"{count} {outcome}" for outcome, count in counts.items())
    print(total)  # CI reads a line of exactly this form
    print(f"{total}, {retried} retries")
    return 1 if counts["failed"] > 0 or counts["passed"] == 0 else 0


if __name__ == "__main__":
    sys.exit(main())

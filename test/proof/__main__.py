# SPDX-License-Identifier: MIT
"""The long parts and their record. scripts/test builds the tree, and then calls `run` or `all`."""
import argparse
import collections
import signal
import sys
import time

import tally
from proof import changes, gate, parts, record, run, search


def expected_seconds(part: parts.Part) -> int:
    """The header's estimate, unless the last run shows that machines here are slower."""
    return max(60 * part.minutes, min(record.read()[part.name].seconds, 60 * parts.MINUTES_MAX))


def show_record() -> int:
    entries = record.read()
    print(record.HEADER.splitlines()[-1], *(one.line() for one in entries.values()), sep="\n")
    if left := gate.due():
        minutes = sum(map(expected_seconds, left)) // 60
        print(f"still due, about {minutes} minutes: {' '.join(part.name for part in left)}")
    counts = collections.Counter(entry.result for entry in entries.values())
    print(f"parts: {tally.summary(counts)}")
    return 1 if counts["failed"] else 0


def run_all(arguments: argparse.Namespace) -> int:
    deadline = time.monotonic() + arguments.seconds
    for part in gate.due():
        if time.monotonic() + expected_seconds(part) <= deadline:
            print(f"== {part.name}, up to {expected_seconds(part) // 60} minutes", flush=True)
            run.run(part, parts.MINUTES_DEFAULT)
    return show_record()


def run_one(arguments: argparse.Namespace) -> int:
    record.read()  # a broken record would lose the result
    return int(run.run(parts.by_name()[arguments.part], arguments.minutes).result != "passed")


def list_due(arguments: argparse.Namespace) -> int:
    for part in gate.due():
        if expected_seconds(part) <= arguments.seconds:
            print(part.name)
    return 0


def check_release(_: argparse.Namespace) -> int:
    if state := search.read():
        print(f"{parts.SEARCH}: {state.summary()}")
    due = gate.due()
    for part, reason in due.items():
        print(f"{parts.RECORD}: {part.name} {reason}")
    if not due:
        return 0
    print("run scripts/test --all, and commit the record" if changes.has_history()
          else "this check needs a clone with the full git history")
    return 1


def list_unanalyzed(_: argparse.Namespace) -> int:
    """Goes by content: a moved file stays analyzed, and one that was exempt never was."""
    entry = record.read()["analyzer"]
    changed = changes.since(entry.commit,
                            lambda name: name.startswith(("src/", "test/", ".clang-tidy")))
    if changed is None and not changes.has_history():
        return run.SKIPPED
    if (changed is None or entry.result != "passed" or entry.changes != parts.UNCHANGED
            or ".clang-tidy" in changed):
        return 1
    then = changes.blob_ids(entry.commit, ("src", "test")) or {}
    exempt = (changes.git("show", f"{entry.commit}:test/c-exempt.txt") or "").splitlines()
    analyzed = {blob for name, blob in then.items() if name not in exempt}
    for name, blob in sorted((then | changed).items()):
        if blob and blob not in analyzed:
            print(name)
    return 0


def main() -> int:
    parser = argparse.ArgumentParser(prog="proof", description=__doc__)
    commands = parser.add_subparsers(required=True)
    for name, function, summary in (
            ("run", run_one, "run one part"),
            ("all", run_all, "run the parts that are due, and print the record"),
            ("due", list_due, "list the parts that are due"),
            ("check", check_release, "fail if any part is due, and say why"),
            ("unanalyzed", list_unanalyzed, "list the files that changed since the part analyzer "
                                            "passed; fail if any file may need analysis, with 77 "
                                            "if the history is missing")):
        command = commands.add_parser(name, help=summary)
        command.set_defaults(function=function)
        if function is run_one:
            command.add_argument("part", choices=parts.by_name())
            command.add_argument("minutes", type=int)
        elif function in (run_all, list_due):
            command.add_argument("seconds", type=float, nargs="?", default=float("inf"))
    arguments = parser.parse_args()
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda number, _frame: sys.exit(128 + number))
    return int(arguments.function(arguments))


if __name__ == "__main__":
    sys.exit(main())

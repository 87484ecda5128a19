# SPDX-License-Identifier: MIT
"""Runs the long parts. scripts/test builds the tree, and then calls `run`, `all` or `release`."""
import argparse
import os
import pathlib
import signal
import sys
import time

from runner import analysis, parts, release, results, run, table, tree

# These replace the number of cases that a part runs.
SIZE_VARIABLES = ("VG_ONLY", "VG_PARITY_COUNT", "VG_ROUNDS")


def run_and_store(part: parts.Part, minutes: int) -> results.Result:
    """A whole run replaces the part's result in a release's run too, as after a fix. That run
    accepts only the listed skips, so this one then does the same."""
    is_whole = minutes >= parts.MINUTES_DEFAULT and os.environ.keys().isdisjoint(SIZE_VARIABLES)
    in_release = results.of_release()  # exits now if the file is damaged, not after the run
    if is_whole and part.name in in_release:
        return release.run_part(part, minutes)
    result = run.run(part, minutes)
    if is_whole:
        results.store(part.name, result)
    return result


def run_one(arguments: argparse.Namespace) -> int:
    return int(run_and_store(parts.by_name()[arguments.part], arguments.minutes).outcome
               != "passed")


def run_all(arguments: argparse.Namespace) -> int:
    """Begins with the part whose last run is oldest, so that runs with a time limit take turns."""
    deadline, last = time.monotonic() + arguments.seconds, results.read()
    rows: dict[str, results.Result | None] = dict.fromkeys(parts.by_name())
    for part in sorted(parts.by_name().values(),
                       key=lambda part: last[part.name].ended if part.name in last else 0):
        # The last run may have shown that this machine is slower than the estimate.
        measured = last[part.name].seconds if part.name in last else 0
        expected = max(60 * part.minutes, min(measured, 60 * parts.MINUTES_MAX))
        if time.monotonic() + expected <= deadline:
            print(f"== {part.name}, up to {expected // 60} minutes", flush=True)
            rows[part.name] = run_and_store(part, parts.MINUTES_DEFAULT)
    return int(table.show(rows)["failed"] > 0)


def run_release(_: argparse.Namespace) -> int:
    for name in SIZE_VARIABLES:
        os.environ.pop(name, None)
    return release.main()


def list_unanalyzed(arguments: argparse.Namespace) -> int:
    if not tree.has_history():
        return run.SKIPPED
    for name in analysis.unanalyzed(arguments.cache):
        print(name)
    return 0


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="runner", description=__doc__)
    commands = parser.add_subparsers(required=True)

    command = commands.add_parser("run", help="run one part")
    command.add_argument("part", choices=parts.by_name())
    command.add_argument("minutes", type=int)
    command.set_defaults(function=run_one)

    command = commands.add_parser("all", help="run every part that fits into the time")
    command.add_argument("seconds", type=float, nargs="?", default=float("inf"))
    command.set_defaults(function=run_all)

    command = commands.add_parser("release", help="run the parts that a release still needs")
    command.set_defaults(function=run_release)

    command = commands.add_parser("unanalyzed", help="list the C files that need analysis; exit "
                                                     "with 77 if the history is missing")
    command.add_argument("cache", type=pathlib.Path)
    command.set_defaults(function=list_unanalyzed)
    return parser.parse_args()


def main() -> int:
    arguments = parse_arguments()
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda number, _frame: sys.exit(128 + number))
    return int(arguments.function(arguments))


if __name__ == "__main__":
    sys.exit(main())

# SPDX-License-Identifier: MIT
"""Runs situations beside keepalived and the previous release. Fails where either serves better."""
import argparse
import concurrent.futures
import functools
import os
import pathlib
import pickle
import shutil
import signal
import subprocess
import sys
import time

from lab import earlier, netns, paths, stalls
from lab.profiles import names as profiles
from versus import model, report, table

# Situations mostly wait. Each one is two or three runs.
SITUATIONS_PER_PROCESSOR = 2
RUN_LIMIT_S = 180


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/long/versus", description=__doc__)
    parser.add_argument("names", nargs="*", metavar="SITUATION", help="default: all")
    parser.add_argument("--list", action="store_true", help="list the situations")
    parser.add_argument("--logs", type=pathlib.Path, metavar="DIRECTORY",
                        help="save the logs of the daemons there")
    parser.add_argument("--jobs", type=int, metavar="N", help="situations to run at a time",
                        default=SITUATIONS_PER_PROCESSOR * len(os.sched_getaffinity(0)))
    arguments = parser.parse_args()
    if only := os.environ.get("VG_ONLY"):  # a name from the tally of scripts/test
        arguments.names = [only.removeprefix("versus: ")]
    for name in set(arguments.names) - set(table.BY_NAME):
        parser.error(f"no situation is named {name}; see --list")
    if arguments.jobs < 1:
        parser.error("--jobs must be at least 1")
    return arguments


def run_apart(name: str, product: str) -> model.Result:
    """Runs one situation with one product, in a process of its own."""
    try:
        done = subprocess.run([sys.executable, "-m", "versus.worker", name, product],
                              capture_output=True, timeout=RUN_LIMIT_S, check=False)
    except subprocess.TimeoutExpired:
        netns.sweep()
        return model.Result(error=f"the run took more than {RUN_LIMIT_S} s")
    if done.returncode != 0:
        return model.Result(error=f"the run exited with {done.returncode}: {done.stderr.decode()}")
    return pickle.loads(done.stdout)


def compare(name: str) -> report.Outcome:
    """Runs the products at the same time, so that a busy machine slows all of them."""
    situation = table.BY_NAME[name]
    products = ("vipgossip", *situation.baselines)
    since_ns = time.monotonic_ns()
    with concurrent.futures.ThreadPoolExecutor(len(products)) as pool:
        vipgossip, *baselines = pool.map(functools.partial(run_apart, name), products)
    return report.Outcome(situation, dict(zip(situation.baselines, baselines)), vipgossip,
                          stalls.witness().longest_ms(since_ns, time.monotonic_ns()))


def prepare(names: list[str]) -> dict[str, str]:
    """Gets the machine ready. Returns the situations that cannot run here, with the reason."""
    absent = paths.missing() + [name for name in ("keepalived", "curl") if not shutil.which(name)]
    if absent or os.geteuid() != 0:
        sys.exit(f"versus: needs {', '.join(absent) or 'root'}; try scripts/test --long versus")
    netns.sweep()
    stalls.witness()
    skipped: dict[str, str] = {}
    for name in names:
        situation = table.BY_NAME[name]
        reasons = [earlier.missing() if situation.needs_previous else None,
                   *(one.missing() for one in profiles.parse(situation.network or "plain"))]
        if reason := next(filter(None, reasons), None):
            skipped[name] = reason
            continue
        if situation.needs_previous:
            earlier.programs()  # builds them the first time
    return skipped


def save_logs(directory: pathlib.Path, outcome: report.Outcome) -> None:
    directory.mkdir(parents=True, exist_ok=True)
    for label, result in {**outcome.baselines, "vipgossip": outcome.vipgossip}.items():
        (directory / f"{outcome.situation.name}.{label}.log").write_text(result.logs)


def main() -> int:
    arguments = parse_arguments()
    names = arguments.names or list(table.BY_NAME)
    if arguments.list:
        for name in names:
            print(f"{name:{report.NAME_WIDTH}}{table.BY_NAME[name].summary}")
        return 0
    skipped = prepare(names)
    # No further situation starts then; those under way finish and remove their namespaces.
    signal.signal(signal.SIGTERM, lambda number, _frame: sys.exit(128 + number))
    print(report.heading(), flush=True)
    outcomes = []
    pool = concurrent.futures.ThreadPoolExecutor(arguments.jobs)
    try:
        for outcome in pool.map(compare, (name for name in names if name not in skipped)):
            outcomes.append(outcome)
            print(*report.rows(outcome), sep="\n", flush=True)
            if arguments.logs:
                save_logs(arguments.logs, outcome)
    finally:
        pool.shutdown(cancel_futures=True)
    for name, reason in skipped.items():
        print(f"{name:{report.NAME_WIDTH}}skipped: {reason}")
    failed = [outcome for outcome in outcomes if outcome.problems]
    for outcome in failed:
        print(f"\n{report.failure(outcome)}")
    print(f"\n{len(failed)} of {len(outcomes)} situations failed")
    if "VG_JUNIT" in os.environ:
        report.write_junit(os.environ["VG_JUNIT"], outcomes, skipped)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())

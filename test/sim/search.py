#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""Continues the release's search for violations, on every processor.

Usage: PYTHONPATH=test search.py VIPGOSSIP-SIM MINUTES [JUNIT-FILE]
A release has one range of seeds. Each run first repeats the seeds that have failed, and then goes
on where the last one stopped. Each violation is added to failed.txt. Exit 1 if that list blocks
the release, or if no history of a complete search exercised some feature.
"""
import collections
import concurrent.futures
import os
import re
import subprocess
import sys
import time
from xml.etree import ElementTree

from runner import search, tree

# Of every 1,000 seeds. In the first four, an even seed draws 2 to 4 nodes at the default interval.
CAMPAIGNS = {
    "--hours 0.1 --cheap-signatures": 520,
    "--hours 0.1 --cheap-signatures --open": 150,
    "--hours 0.1 --cheap-signatures --mode quorum": 319,
    "--hours 0.05": 6,
    "--hours 0.05 --cheap-signatures --nodes 16": 4,
    "--hours 0.01 --cheap-signatures --open --nodes 64": 1,
}
SLOTS = [options for options, count in CAMPAIGNS.items() for _ in range(count)]
STRIDE = 387  # coprime to the number of slots, so that neighbouring seeds differ in their campaigns
QUEUED_PER_WORKER = 128  # keeps the other workers busy during a long history


def arguments_of(seed: int) -> str:
    return f"--seed {seed} --runs 1 {SLOTS[seed * STRIDE % len(SLOTS)]}"


def simulate(program: str, seed: int) -> str:
    """Returns the output. Exits if the history was not judged, for example after a kill."""
    done = subprocess.run([program, *arguments_of(seed).split()], stdout=subprocess.PIPE, text=True,
                          check=False)
    if f'"violations":{done.returncode},' not in done.stdout:
        sys.exit(f"{program} {arguments_of(seed)}: exit code {done.returncode} without a result")
    return done.stdout


def resume() -> search.Search:
    return search.read() or search.Search(tree.previous_release(), int(time.time()) * 1000,
                                          search.HISTORIES)


def note_violation(state: search.Search, output: str) -> None:
    found = re.search(r"^VIOLATION of (\w+) \(seed (\d+)\): (.*)", output, re.M)
    if not found:
        return
    print(output, flush=True)
    seed, rule = int(found[2]), found[1]
    violation = f"{seed} {search.CRASH if found[3].startswith('an assertion failed') else rule}"
    state.failing.append(violation)
    if violation not in state.found:
        state.found.append(violation)
    if violation not in search.listed():
        path = tree.ROOT / search.FAILED_SEEDS
        heading = f"{violation.split()[1]} {search.UNEXPLAINED}: {found[3]}"
        tree.replace(path, f"{path.read_text('utf-8')}\n{heading}\n"
                           f"  vipgossip-sim {arguments_of(seed)}\n")


def repeat_failing(state: search.Search, program: str) -> None:
    """A seed that now passes shows that the code has changed, so new seeds test that change."""
    before, state.failing = state.failing, []
    for violation in before:
        note_violation(state, simulate(program, int(violation.split()[0])))
    if set(before) - set(state.failing):
        state.wanted = max(state.wanted, state.histories + search.HISTORIES_AFTER_A_FIX)
    search.write(state)


def note_history(state: search.Search, output: str) -> None:
    note_violation(state, output)
    for name, runs in re.findall(r"^feature (\S+) .* exercised in (\d+)$", output, re.M):
        state.features[name] = state.features.get(name, 0) + int(runs)
    for name in sorted(set(re.findall(r"^excuse (\w+)", output, re.M))):
        state.excuses[name] = state.excuses.get(name, 0) + 1
    for name, percent, total in re.findall(r"^demand (\w+) +(\S+) % of (\d+)", output, re.M):
        seconds = round(float(percent) / 100 * int(total))
        state.demand_seconds[name] = state.demand_seconds.get(name, 0) + seconds
    state.histories += 1


def advance(state: search.Search, program: str, seconds: float) -> None:
    """Records the histories in the order of their seeds, so that one count says where to resume."""
    end = time.monotonic() + seconds
    workers = len(os.sched_getaffinity(0))
    queue: collections.deque[concurrent.futures.Future[str]] = collections.deque()
    pool = concurrent.futures.ThreadPoolExecutor(workers)
    try:
        while state.histories < state.wanted:
            while len(queue) < min(workers * QUEUED_PER_WORKER, state.wanted - state.histories):
                seed = state.first_seed + state.histories + len(queue)
                queue.append(pool.submit(simulate, program, seed))
            note_history(state, queue.popleft().result())
            search.write(state)
            if time.monotonic() >= end:
                break
    finally:
        pool.shutdown(cancel_futures=True)


def report(state: search.Search) -> None:
    for name, count in state.features.items():
        print(f"feature {name:24} {count:6} histories")
    excuses = (tree.ROOT / "test/sim/excuses.h").read_text("utf-8")
    for name in re.findall(r"^ +X\((\w+),", excuses, re.M):
        print(f"excuse {name:25} {state.excuses.get(name, 0):6} histories")
    total = sum(state.demand_seconds.values())
    for name, seconds in state.demand_seconds.items():
        print(f"demand {name:25} {100 * seconds / total:6.1f} % of the time")
    print(state.summary())


def write_junit(path: str, state: search.Search, failures: list[str]) -> None:
    suite = ElementTree.Element("testsuite", name="sim")
    case = ElementTree.SubElement(suite, "testcase", classname="sim", name=state.summary())
    if failures:
        ElementTree.SubElement(case, "failure", message="; ".join(failures))
    ElementTree.ElementTree(suite).write(path, encoding="utf-8")


def main(program: str, minutes: str, junit: str | None = None) -> int:
    state = resume()
    repeat_failing(state, program)
    advance(state, program, 60 * float(minutes))
    report(state)
    is_complete = state.histories >= state.wanted
    failures = [f"{search.FAILED_SEEDS}: {objection}" for objection in search.objections(state)]
    failures += [f"no history exercised {name}" for name, count in state.features.items()
                 if is_complete and count == 0]
    for failure in failures:
        print(failure)
    if junit:
        write_junit(junit, state, failures)
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))

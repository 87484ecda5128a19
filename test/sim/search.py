#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""Searches for violations with fresh seeds, on every processor.

Usage: search.py VIPGOSSIP-SIM MINUTES [JUNIT-FILE]
Goes on after a violation, and then exits with 1. So it does if no run exercised some feature.
VG_SEED sets the first seed. A failed run is kept in failed.txt, and repeated until it passes.
"""
import collections
import concurrent.futures
import dataclasses
import itertools
import json
import os
import pathlib
import re
import subprocess
import sys
import threading
import time
from xml.etree import ElementTree


@dataclasses.dataclass
class Campaign:
    options: str
    percent: int  # of the time
    batch: int  # runs for each start of the simulator
    is_small: bool = False  # an even seed draws 2 to 4 nodes at the default interval
    seconds: float = 0.0
    running: int = 0
    runs: int = 0
    hours: float = 0.0
    failures: list[str] = dataclasses.field(default_factory=list)
    failed_seeds: list[int] = dataclasses.field(default_factory=list)

    @property
    def name(self) -> str:
        return self.options + (" (small)" if self.is_small else "")

    def progress(self) -> float:
        """Returns the time used for each percent. A batch that still runs counts as 10 s."""
        return (self.seconds + 10 * self.running) / self.percent


CAMPAIGNS = [
    Campaign("--hours 0.1 --cheap-signatures", 18, 40),
    Campaign("--hours 0.1 --cheap-signatures --open", 9, 20),
    Campaign("--hours 0.05 --cheap-signatures --mode quorum", 13, 20),
    Campaign("--hours 0.05", 2, 3),
    Campaign("--hours 0.05 --cheap-signatures --nodes 16", 3, 3),
    Campaign("--hours 0.01 --cheap-signatures --open --nodes 64", 5, 1),
    Campaign("--hours 0.1 --cheap-signatures", 32, 1, is_small=True),
    Campaign("--hours 0.1 --cheap-signatures --mode quorum", 18, 1, is_small=True),
]
SEEDS_PER_BATCH = max(campaign.batch for campaign in CAMPAIGNS)
FAILED = pathlib.Path(__file__).with_name("failed.txt")
LOCK = threading.Lock()
# By feature, the number of runs that exercised it.
EXERCISED: collections.Counter[str] = collections.Counter()
# By reason, the simulated seconds in which the judge demanded service, or did not.
DEMANDS: dict[str, float] = collections.defaultdict(float)
UNUSED_EXCUSES = set(re.findall(
    r"^ +X\((\w+),", pathlib.Path(__file__).with_name("excuses.h").read_text("utf-8"), re.M))


def run_batch(program: str, campaign: Campaign, seed: int, count: int) -> None:
    done = subprocess.run([program, *campaign.options.split(), "--seed", str(seed), "--runs",
                           str(count)], stdout=subprocess.PIPE, text=True, check=False)
    lines = done.stdout.splitlines()
    with LOCK:
        if lines and lines[-1].startswith("{"):
            summary = json.loads(lines[-1])
            campaign.runs += summary["runs"]
            campaign.hours += summary["simulated_hours"]
        for name, runs in re.findall(r"^feature (\S+) .* exercised in (\d+)$", done.stdout, re.M):
            EXERCISED[name] += int(runs)
        for name, percent, total in re.findall(r"^demand (\w+) +(\S+) % of (\d+)", done.stdout,
                                               re.M):
            DEMANDS[name] += float(percent) / 100 * int(total)
        UNUSED_EXCUSES.difference_update(re.findall(r"^excuse (\w+)", done.stdout, re.M))
        if done.returncode != 0:
            print(done.stdout, flush=True)
            found = re.search(r"^VIOLATION .*\(seed (\d+)\).*", done.stdout, re.M)
            campaign.failures.append(found[0] if found else f"exit code {done.returncode}")
            campaign.failed_seeds.append(int(found[1]) if found else seed)
            keep_failed()


def run_next(program: str, seed: int) -> None:
    """Runs a batch of the campaign that is furthest behind its share of the time."""
    with LOCK:
        campaign = min(CAMPAIGNS, key=Campaign.progress)
        campaign.running += 1
    began = time.monotonic()
    run_batch(program, campaign, seed + seed % 2 if campaign.is_small else seed, campaign.batch)
    with LOCK:
        campaign.running -= 1
        campaign.seconds += time.monotonic() - began


def keep_failed() -> None:
    FAILED.write_text("".join(f"{seed} {campaign.options}\n" for campaign in CAMPAIGNS
                              for seed in campaign.failed_seeds), "utf-8")


def repeat_failed(program: str) -> None:
    if not FAILED.exists():
        return
    for line in FAILED.read_text("utf-8").splitlines():
        seed, options = line.split(maxsplit=1)
        campaign = next(one for one in CAMPAIGNS if one.options == options)
        run_batch(program, campaign, int(seed), 1)
    if not any(campaign.failures for campaign in CAMPAIGNS):
        FAILED.unlink()


def write_junit(path: str) -> None:
    suite = ElementTree.Element("testsuite", name="sim")
    for campaign in CAMPAIGNS:
        case = ElementTree.SubElement(suite, "testcase", classname="sim", name=campaign.name)
        for failure in campaign.failures:
            ElementTree.SubElement(case, "failure", message=failure)
    for name, runs in EXERCISED.items():
        case = ElementTree.SubElement(suite, "testcase", classname="sim", name=name)
        if runs == 0:
            ElementTree.SubElement(case, "failure", message="no run exercised this feature")
    ElementTree.ElementTree(suite).write(path, encoding="utf-8")


def main() -> int:
    program, minutes, *junit = sys.argv[1:]
    first = int(os.environ.get("VG_SEED", int(time.time()) * 1000))
    end = time.monotonic() + 60 * float(minutes)
    batches = itertools.count()

    def work(_: int) -> None:
        # Each campaign runs at least once, however slow the machine.
        while (batch := next(batches)) < len(CAMPAIGNS) or time.monotonic() < end:
            run_next(program, first + batch * SEEDS_PER_BATCH)

    repeat_failed(program)
    print(f"first seed {first}", flush=True)
    workers = len(os.sched_getaffinity(0))
    with concurrent.futures.ThreadPoolExecutor(workers) as pool:
        list(pool.map(work, range(workers)))
    for campaign in CAMPAIGNS:
        print(f"{campaign.name:54} {campaign.runs:6} runs {campaign.hours:7.1f} h",
              *campaign.failures, sep="\n    ")
    for name, runs in EXERCISED.items():
        print(f"{name:54} {runs:6} runs")
    for name, seconds in DEMANDS.items():
        print(f"demand {name:47} {100 * seconds / sum(DEMANDS.values()):6.1f} % of the time")
    print("excuses that no run needed:", *sorted(UNUSED_EXCUSES))
    if junit:
        write_junit(junit[0])
    return 0 if all(EXERCISED.values()) and not any(one.failures for one in CAMPAIGNS) else 1


if __name__ == "__main__":
    sys.exit(main())

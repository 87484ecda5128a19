#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""Measures vipgossip and keepalived on the same network, at the same interval, in the same run.
A full run takes about an hour and needs an otherwise idle machine."""
import argparse
import json
import os
import pathlib
import platform
import re
import signal
import statistics
import subprocess
import sys
import time

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "integration"), str(pathlib.Path(__file__).parent)]

import forming  # noqa: E402
import page  # noqa: E402
import schedule  # noqa: E402
from lab import netns, paths  # noqa: E402


def arguments():
    names = [entry.name for entry in schedule.TABLE]
    parser = argparse.ArgumentParser(prog="bench", description=__doc__)
    parser.add_argument("--rounds", type=int, default=5,
                        help="rounds per scenario; the slow ones run fewer [5]")
    parser.add_argument("--only", help="scenarios, separated by commas: " + ", ".join(names))
    parser.add_argument("--nodes", type=int, default=forming.nodes,
                        help="size of the cluster in the forming scenarios [%(default)s]")
    parser.add_argument("--minutes", type=float, default=120,
                        help="start no scenario after this time [120]")
    parser.add_argument("--json", type=pathlib.Path, default=paths.BUILD / "bench.json",
                        help="where results are saved after each scenario [build/bench.json]")
    source = parser.add_mutually_exclusive_group()
    source.add_argument("--resume", action="store_true",
                        help="continue the saved run: measure what is missing or named by --only")
    source.add_argument("--saved", action="store_true",
                        help="use the saved results and measure nothing")
    parser.add_argument("--write", action="store_true", help="write docs/internals/BENCH.md")
    options = parser.parse_args()
    options.only = options.only.split(",") if options.only else []
    if unknown := set(options.only) - set(names):
        parser.error(f"unknown scenario: {', '.join(sorted(unknown))}")
    if not 2 <= options.nodes <= forming.nodes or (options.write and options.nodes < forming.nodes):
        parser.error(f"--nodes must be 2 to {forming.nodes}, and {forming.nodes} with --write")
    forming.nodes = options.nodes
    if options.rounds < 1:
        parser.error("--rounds must be at least 1")
    if (options.resume or options.saved) and not options.json.is_file():
        parser.error(f"no saved results in {options.json}")
    return options


def save(path, saved):
    draft = path.with_name(path.name + ".new")
    draft.write_text(json.dumps(saved, indent=1) + "\n", encoding="utf-8")
    draft.replace(path)


def measure(options, saved):
    """Adds to the saved results: scenario -> program -> figure -> one value per round. A scenario
    is saved only when complete, because its first rounds cover only part of the interval.
    Returns the names of those that failed."""
    names = options.only or [entry.name for entry in schedule.TABLE
                             if entry.default and entry.name not in saved["results"]]
    begin, failed = time.monotonic(), []
    for batch in schedule.batches(names):
        if time.monotonic() - begin > options.minutes * 60:
            print(f"bench: stopped after {options.minutes:g} minutes; continue with --resume",
                  file=sys.stderr)
            break
        for name, programs in schedule.measure(batch, saved["rounds"]):
            if programs is None:
                failed.append(name)
            else:
                saved["results"][name] = programs
                save(options.json, saved)
            print(f"bench: {name} {'failed' if programs is None else 'done'} at "
                  f"{time.monotonic() - begin:.0f} s", file=sys.stderr)
    return failed


def number(value):
    return f"{value:.0f}" if value >= 100 else f"{value:.1f}" if value >= 10 else f"{value:.2f}"


def cell(values):
    if not values:
        return "-"
    if len(values) == 1:
        return number(values[0])
    return f"{number(statistics.median(values))} / {number(max(values))}"


def rows(results):
    """(scenario, figure, rounds, keepalived, vipgossip, ratio of medians, disturbed rounds)"""
    for name, programs in results.items():
        ours, theirs = programs.get("vipgossip", {}), programs.get("keepalived", {})
        stalls = ours.get("_stall_ms_max", []) + theirs.get("_stall_ms_max", [])
        disturbed = sum(1 for value in stalls if value > page.STALL_MS)
        for figure in dict.fromkeys([*theirs, *ours]):
            if figure.startswith("_"):
                continue
            a, b = theirs.get(figure, []), ours.get(figure, [])
            base = statistics.median(a) if a else 0
            ratio = f"{statistics.median(b) / base:.2f}" if b and base > 0 else "-"
            yield (name, figure, str(max(len(a), len(b))), cell(a), cell(b), ratio,
                   f"{disturbed}/{len(stalls)}" if stalls else "-")


HEAD = ("scenario", "figure", "rounds", "keepalived", "vipgossip", "ratio", "disturbed")


def print_table(results):
    table = [HEAD, *rows(results)]
    widths = [max(len(row[i]) for row in table) for i in range(len(HEAD))]
    for row in table:
        print("  ".join(text.ljust(width) for text, width in zip(row, widths)).rstrip())


def processor():
    text = pathlib.Path("/proc/cpuinfo").read_text(encoding="utf-8").partition("\n\n")[0]
    facts = {key.strip(): value.strip()
             for key, _, value in (line.partition(":") for line in text.splitlines())}
    name = facts.get("model name", platform.machine())
    if "cpu family" in facts:  # a hypervisor often reports only the brand as the name
        name += f" (family {facts['cpu family']}, model {facts['model']})"
    return name + (", virtual machine" if "hypervisor" in facts.get("flags", "").split() else "")


def compiler():
    """Names the compiler of the build, which need not be the one in PATH."""
    found = max(paths.BUILD.glob("CMakeFiles/*/CMakeCCompiler.cmake"), key=os.path.getmtime)
    facts = dict(re.findall(r'^set\(CMAKE_C_COMPILER_(ID|VERSION) "(.*)"\)$',
                            found.read_text(encoding="utf-8"), re.M))
    return f"{facts['ID'].replace('GNU', 'GCC')} {'.'.join(facts['VERSION'].split('.')[:2])}"


def machine():
    keepalived = subprocess.run(["keepalived", "--version"], capture_output=True, text=True,
                                check=False).stderr.splitlines()[0]
    vipgossip = subprocess.run([paths.DAEMON, "-V"], capture_output=True, text=True,
                               check=False).stdout.strip()
    return {"kernel": platform.release(), "processor": processor(), "processors": os.cpu_count(),
            "keepalived": keepalived.partition(" (")[0],
            "vipgossip": f"{vipgossip}, built with {compiler()}"}


def load(options):
    if not options.resume and not options.saved:
        return {"machine": machine(), "rounds": options.rounds, "results": {}}
    saved = json.loads(options.json.read_text(encoding="utf-8"))
    if options.resume and saved["machine"] != machine():
        sys.exit(f"bench: {options.json} is from another machine or version")
    return saved


def stop(_number, _frame):
    raise KeyboardInterrupt


def main():
    options = arguments()
    saved, failed = load(options), []
    if not options.saved:
        signal.signal(signal.SIGTERM, stop)
        netns.sweep()
        try:
            failed = measure(options, saved)
        except KeyboardInterrupt:
            print("\nbench: interrupted; continue with --resume", file=sys.stderr)
            return 130
    print_table(saved["results"])
    if options.write:
        if missing := page.missing(saved["results"]):
            sys.exit(f"bench: docs/internals/BENCH.md needs results for {', '.join(missing)}")
        page.write(ROOT / "docs/internals/BENCH.md", saved)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())

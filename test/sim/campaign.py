#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""Runs a short campaign with fixed seeds, and checks how often the judge had to excuse something.

Usage: campaign.py VIPGOSSIP-SIM available|quorum [--write]
Exit 1 at a violation, if an excuse has no baseline in shares.json, or if it covers a larger share
of the episodes than its baseline allows. --write records the present shares; say in the commit why
no user notices a larger one.
"""
import json
import math
import pathlib
import re
import subprocess
import sys

SHARES = pathlib.Path(__file__).with_name("shares.json")
EXCUSES = pathlib.Path(__file__).with_name("excuses.h")
RUNS = {"available": 60, "quorum": 30}
# Any change of the core gives the seeds other histories, so the shares scatter: by three standard
# deviations of a count, or a few episodes where the baseline is 0, but never by many points.
GROWTH_FACTOR = 1.5
SCATTER_EPISODES = 3
SCATTER_POINTS_MAX = 0.3


def measure(program: str, mode: str) -> tuple[dict[str, float], int]:
    """Returns the share of every excuse in percent, and the number of episodes."""
    done = subprocess.run([program, "--mode", mode, "--seed", "1", "--runs", str(RUNS[mode]),
                           "--hours", "0.05", "--cheap-signatures"],
                          stdout=subprocess.PIPE, text=True, check=False)
    print(done.stdout, end="")
    if done.returncode != 0:
        sys.exit(1)
    used = re.findall(r"^excuse (\w+) +([\d.]+) % of (\d+) ", done.stdout, re.MULTILINE)
    if not used:
        sys.exit("the campaign printed no shares")
    names = re.findall(r"^ +X\((\w+),", EXCUSES.read_text(encoding="utf-8"), re.MULTILINE)
    shares = dict.fromkeys(names, 0.0) | {name: float(share) for name, share, _ in used}
    return shares, int(used[0][2])


def allowed(baseline: float, episodes: int) -> float:
    """Returns the largest share that passes, in percent."""
    one = 100 / episodes
    scatter = max(3 * math.sqrt(baseline * one), (SCATTER_EPISODES + 0.5) * one)
    return baseline * GROWTH_FACTOR + min(scatter, SCATTER_POINTS_MAX)


def main() -> None:
    program, mode = sys.argv[1:3]
    shares, episodes = measure(program, mode)
    recorded = json.loads(SHARES.read_text(encoding="utf-8"))
    if "--write" in sys.argv:
        SHARES.write_text(json.dumps({**recorded, mode: shares}, indent=2, sort_keys=True) + "\n",
                          encoding="utf-8")
        return
    baselines = recorded[mode]
    faults = [f"{name} has a baseline, but is no excuse" for name in baselines.keys() - shares]
    for name, share in shares.items():
        if name not in baselines:
            faults.append(f"{name} has no baseline")
        elif share > allowed(baselines[name], episodes):
            faults.append(f"{name} covers {share} % of the episodes, up from {baselines[name]} %")
    if faults:
        sys.exit("\n".join(faults))


if __name__ == "__main__":
    main()

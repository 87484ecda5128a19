#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""Runs a short campaign with fixed seeds, and checks how often the judge had to excuse something.

Usage: campaign.py VIPGOSSIP-SIM available|quorum [--write]
Exit 1 at a violation, or if an excuse covers a larger share of the episodes than shares.json
allows. --write records the present shares; say in the commit why no user notices a larger one.
"""
import json
import pathlib
import re
import subprocess
import sys

SHARES = pathlib.Path(__file__).with_name("shares.json")
RUNS = {"available": 60, "quorum": 30}
# Any change of the core gives the seeds other histories, so the shares scatter a little.
GROWTH_FACTOR = 1.5
GROWTH_POINTS = 0.3


def measure(program: str, mode: str) -> dict[str, float]:
    """Returns each excuse's share of the episodes, in percent."""
    done = subprocess.run([program, "--mode", mode, "--seed", "1", "--runs", str(RUNS[mode]),
                           "--hours", "0.05", "--cheap-signatures"],
                          stdout=subprocess.PIPE, text=True, check=False)
    print(done.stdout, end="")
    if done.returncode != 0:
        sys.exit(1)
    return {name: float(share)
            for name, share in re.findall(r"^excuse (\w+) +([\d.]+) %", done.stdout, re.MULTILINE)}


def main() -> None:
    program, mode = sys.argv[1:3]
    shares = measure(program, mode)
    recorded = json.loads(SHARES.read_text(encoding="utf-8"))
    if "--write" in sys.argv:
        SHARES.write_text(json.dumps({**recorded, mode: shares}, indent=2, sort_keys=True) + "\n",
                          encoding="utf-8")
        return
    if not shares:
        sys.exit("the campaign printed no shares")
    grown = [f"{name} covers {share} % of the episodes, up from {recorded[mode].get(name, 0)} %"
             for name, share in shares.items()
             if share > recorded[mode].get(name, 0) * GROWTH_FACTOR + GROWTH_POINTS]
    if grown:
        sys.exit("\n".join(grown))


if __name__ == "__main__":
    main()

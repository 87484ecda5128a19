#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""Counts the instructions of a heartbeat with callgrind, which gives the same number each time.

Usage: instructions.py BENCH_STEPS. Exit 1 if one has grown by 5 %. Only our own code counts:
which one of its functions libsodium takes depends on the processor.
"""
import pathlib
import re
import subprocess
import sys
import tempfile

BEATS = 8
MARGIN = 1.05
# (function, nodes) -> (how often it is called, instructions of one call). Where a change makes it
# cheaper, write the new number here.
KNOWN = {
    ("bench_beat", 3): (BEATS, 5170),
    ("bench_beat", 20): (BEATS, 26070),
    ("bench_datagram", 3): (2 * BEATS, 2715),
    ("bench_datagram", 20): (19 * BEATS, 2540),
}


def count(program, function, nodes):
    with tempfile.TemporaryDirectory() as directory:
        out = pathlib.Path(directory, "out")
        subprocess.run(["valgrind", "--tool=callgrind", f"--callgrind-out-file={out}",
                        f"--toggle-collect={function}", program, str(nodes), str(BEATS)],
                       check=True, capture_output=True, timeout=300)
        text = subprocess.run(["callgrind_annotate", "--threshold=100", out], check=True,
                              capture_output=True, text=True, timeout=60).stdout
    name = re.escape(pathlib.Path(program).name)
    lines = re.findall(rf"^ *([\d,]+) .*\[\S*/{name}\]$", text, re.M)
    return sum(int(line.replace(",", "")) for line in lines)


def main():
    is_worse = False
    for (function, nodes), (calls, known) in KNOWN.items():
        each = count(sys.argv[1], function, nodes) / calls
        is_grown = each > known * MARGIN
        is_worse |= is_grown or each == 0
        print(f"{function}, {nodes} nodes: {each:.0f} instructions, known are {known}"
              + (": it has grown by more than 5 %" if is_grown else ""))
    return 1 if is_worse else 0


sys.exit(main())

# SPDX-License-Identifier: MIT
"""Every help text fits 80 columns.

Usage: help.py VIPGOSSIP PROGRAM... Prints each line that is wider; exit 1 if there is one.
"""
import re
import subprocess
import sys


def help_of(*command):
    return subprocess.check_output([*command, "--help"], text=True, timeout=20)


def main():
    tool = sys.argv[1]
    commands = re.findall(r"^  ([a-z]+)", help_of(tool), re.M)
    assert "status" in commands
    texts = [*map(help_of, sys.argv[1:]), *(help_of(tool, name) for name in commands)]
    wide = [line for text in texts for line in text.splitlines() if len(line) > 80]
    for line in wide:
        print(line)
    return 1 if wide else 0


if __name__ == "__main__":
    sys.exit(main())

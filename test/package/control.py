#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""The Debian package is built with what `scripts/install-deps build` installs.

Usage: control.py ROOT. Exit 1 with what differs.
"""
import pathlib
import re
import subprocess
import sys

# What every Debian package is built with, what the generator of its build needs, and debhelper.
ESSENTIAL = {"build-essential", "gcc", "libc6-dev", "ninja-build"}
DEBHELPER = {"debhelper-compat", "dh-sequence-installsysusers"}


def main():
    root = pathlib.Path(sys.argv[1])
    listed = subprocess.run([root / "scripts/install-deps", "--list", "build"], text=True,
                            capture_output=True, timeout=20, check=True).stdout.split()
    control = (root / "scripts/deb/control").read_text(encoding="utf-8")
    field = re.search(r"^Build-Depends:((?:.*\n)(?: .*\n)*)", control, re.M).group(1)
    # Of several names for one, install-deps lists that of this machine.
    wanted = [re.findall(r"(?:^|\|)\s*(\S+)", item.strip()) for item in field.split(",")]
    named = {next((name for name in names if name in listed), names[0]) for names in wanted}
    difference = (named - DEBHELPER) ^ (set(listed) - ESSENTIAL)
    if difference:
        print(f"only in one of scripts/deb/control and scripts/install-deps: {sorted(difference)}")
    return 1 if difference else 0


if __name__ == "__main__":
    sys.exit(main())

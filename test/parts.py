#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""Checks that each part of a library, which is a folder, writes only its own state.

Usage: parts.py COMPILER FOLDER INCLUDE... Compiles each part against a struct in which the members
that state.h lists under other names are const.
"""
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile


def as_seen_by(part: str, state: str) -> str:
    """Returns state.h with const before the members that the part may not write."""
    lines = []
    writers = None
    for line in state.splitlines():
        if heading := re.fullmatch(r"    /\* Written by: (.*) \*/", line):
            writers = heading[1].split()
        elif line == "};":
            writers = None
        elif writers and not {part, "any"} & set(writers) and re.match(r"    \w", line):
            line = f"    const {line.lstrip()}"
        lines.append(line)
    return "\n".join(lines) + "\n"


def compiles(compiler: str, includes: list, files: list) -> bool:
    command = [compiler, "-std=c23", "-fsyntax-only", "-Werror", "-Wcast-qual", "-D_GNU_SOURCE",
               '-DVG_VERSION=""', *(f"-I{path}" for path in includes), *files]
    return subprocess.run(command, check=False).returncode == 0


def main() -> int:
    compiler, source, includes = sys.argv[1], pathlib.Path(sys.argv[2]), sys.argv[3:]
    with tempfile.TemporaryDirectory() as scratch:
        top = pathlib.Path(shutil.copytree(source, f"{scratch}/{source.name}"))
        state = (top / "state.h").read_text()
        sources = set(top.rglob("*.c")) - {top / "main.c"}
        faults = []
        for folder in sorted({path.parent for path in sources}):
            seen = as_seen_by(folder.name, state)
            assert seen != state, "state.h names no writers"
            (top / "state.h").write_text(seen)
            if not compiles(compiler, [top, *includes], [*folder.glob("*.c")]):
                faults.append(f"{folder.name} writes the state of another part")
    for fault in faults:
        print(fault)
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())

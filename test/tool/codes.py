# SPDX-License-Identifier: MIT
"""docs/reference/STATUS.md lists exactly the reason codes and problem codes that the source has."""
import pathlib
import re
import sys

ROOT = pathlib.Path(sys.argv[1])


def found(pattern, files):
    return [code for file in ROOT.glob(files) for code in re.findall(pattern, file.read_text())]


def listed(heading):
    page = (ROOT / "docs/reference/STATUS.md").read_text()
    section = page.split(f"\n## {heading}\n")[1].split("\n## ")[0]
    cells = re.findall(r"(?m)^\| (`[^|]*)\|", section)
    return {code for cell in cells for code in re.findall(r"`(\w+)`", cell)}


core = found(r'X\(\w+,[\s\\]+"([a-z_]+)",', "src/core/include/core/action.h")
values = found(r"\.reason_code = ([^,;}]*)", "src/daemon/engine/*/*.c")
reasons = {*core, *re.findall(r'"(\w+)"', " ".join(values))}
problems = {*found(r'(?:WARNING\(|CRITICAL\(|PROBLEM\(status,)\s*"(\w+)"', "src/cli/status/*/*.c"),
            *found(r'\[IPC_MISTAKE_\w+\] =\s+\{"(\w+)"', "src/cli/status/*/*.c"),
            *found(r'"problem_codes",\s*"(\w+)"', "src/cli/serve/*.c")}
legacy = set(found(r'\{"(\w+)",', "src/cli/shared/legacy.c"))

assert len(core) == len(set(core)), "two reasons share a code"
assert legacy and legacy <= reasons, legacy - reasons
assert reasons == listed("Reason codes"), reasons ^ listed("Reason codes")
assert problems == listed("Problem codes"), problems ^ listed("Problem codes")

# SPDX-License-Identifier: MIT
"""test/proof.txt: the last result of each long part."""
import contextlib
import dataclasses
import fcntl
import os
import re

from proof import changes, parts

FILE = changes.ROOT / parts.RECORD
NEVER = "never"
HEADER = """\
# The last run of each part in scripts/long; scripts/test --long and --all write it.
# CHANGES is a digest of what was uncommitted, or "short" after a run with fewer --minutes.
# A part that has not run yet has the date "never".
# PART        RESULT  COMMIT   DATE                 SECONDS CHANGES  TESTS
"""
LINE = re.compile(r"(?P<part>\S+)\s+(?P<result>passed|failed|skipped)\s+(?P<commit>[0-9a-f]+)"
                  r"(?:\s+(?P<date>\S+)\s+(?P<seconds>\d+)\s+(?P<changes>\S+))?\s*(?P<tests>.*)")


@dataclasses.dataclass(frozen=True)
class Entry:
    part: str
    result: str = "skipped"
    commit: str = changes.NO_COMMIT
    date: str = NEVER
    seconds: int = 0
    changes: str = parts.UNCHANGED
    tests: str = ""

    @property
    def has_run(self) -> bool:
        return self.date != NEVER

    def line(self) -> str:
        return (f"{self.part:13} {self.result:7} {self.commit:8} {self.date:20} {self.seconds:7} "
                f"{self.changes:8} {self.tests}").rstrip()


def read() -> dict[str, Entry]:
    """Returns an entry for each part, and for nothing else. Exits at a line that is no entry."""
    entries = {name: Entry(name) for name in parts.by_name()}
    lines = FILE.read_text(encoding="utf-8-sig").splitlines() if FILE.exists() else []
    for number, line in enumerate(map(str.strip, lines), 1):
        if not line or line.startswith("#"):
            continue
        if not (found := LINE.fullmatch(line)):
            raise SystemExit(f"{parts.RECORD}:{number}: expected PART RESULT COMMIT: {line}")
        if found["part"] in entries:
            entries[found["part"]] = Entry(
                found["part"], found["result"], found["commit"], found["date"] or "-",
                int(found["seconds"] or 0), found["changes"] or parts.UNCHANGED, found["tests"])
    return entries


def update(entry: Entry) -> None:
    """Replaces one line, atomically. Parts may run side by side."""
    with contextlib.ExitStack() as stack:
        directory = os.open(FILE.parent, os.O_RDONLY)
        stack.callback(os.close, directory)
        fcntl.flock(directory, fcntl.LOCK_EX)
        entries = read() | {entry.part: entry}
        lines = "".join(f"{one.line()}\n" for one in entries.values())
        changes.replace(parts.RECORD, HEADER + lines)

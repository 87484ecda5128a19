# SPDX-License-Identifier: MIT
"""The long parts: the programs in scripts/long, and what their headers say.

    # minutes: N            how long the part takes
    # inputs: PATTERN...    the files whose change makes the part due; may be repeated

A pattern names a file or a folder, `*` matches within one name, and `!PATTERN` excludes. The part's
own program is always an input, and so are the integration tests that it runs. A part that names no
inputs depends on every file.
"""
import dataclasses
import functools
import hashlib
import pathlib
import re

from proof import changes

DIRECTORY = changes.ROOT / "scripts" / "long"
RECORD = "test/proof.txt"
EARLIER_VERSION = "integration/earlier-version"
SEARCH = "test/sim/search.json"
FAILED_SEEDS = "test/sim/failed.txt"
# What a run writes is no part's input, so that one commit can record any number of parts.
OUTPUTS = (RECORD, "test/proof.draft", SEARCH, FAILED_SEEDS, "test/sim/*.draft")
MINUTES_DEFAULT = 10
MINUTES_MAX = 30
UNCHANGED = "-"
SHORT = "short"


@functools.cache
def compile_patterns(*patterns: str) -> re.Pattern[str]:
    """Returns an expression that matches these paths, and every path below them."""
    paths = "|".join(re.escape(pattern).replace(r"\*", "[^/]*") for pattern in patterns)
    return re.compile(f"(?:{paths})(?:/|$)")


@dataclasses.dataclass(frozen=True)
class Part:
    name: str
    minutes: int  # on two cores, with an empty cache
    inputs: tuple[str, ...]
    excluded: tuple[str, ...]

    @property
    def program(self) -> pathlib.Path:
        return DIRECTORY / self.name

    def reads(self, path: str) -> bool:
        return bool(compile_patterns(*self.inputs).match(path)
                    and not compile_patterns(*self.excluded, *OUTPUTS).match(path))

    def changes_since(self, commit: str) -> str | None:
        """Returns a digest of the changes to the inputs, UNCHANGED, or None if git cannot tell."""
        changed = changes.since(commit, self.reads)
        if changed is None:
            return None
        return hashlib.sha256(repr(changed).encode()).hexdigest()[:8] if changed else UNCHANGED


def read(program: pathlib.Path) -> Part:
    text = program.read_text("utf-8")
    minutes = re.search(r"^# minutes: (\d+)$", text, re.M)
    patterns = " ".join(re.findall(r"^# inputs: (.+)$", text, re.M)).split()
    inputs = [pattern for pattern in patterns if not pattern.startswith("!")] or ["*"]
    tests = [f"integration/{name}" for name in re.findall(r"\w+/test_[\w*]+\.py", text)]
    return Part(program.name, int(minutes[1]) if minutes else MINUTES_DEFAULT,
                inputs=(str(program.relative_to(changes.ROOT)), *tests, *inputs),
                excluded=tuple(pattern[1:] for pattern in patterns if pattern.startswith("!")))


def by_name() -> dict[str, Part]:
    return {path.name: read(path) for path in sorted(DIRECTORY.iterdir())
            if re.fullmatch("[a-z]+", path.name)}

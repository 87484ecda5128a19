# SPDX-License-Identifier: MIT
"""A release's search in the simulator: its record, the list of its violations, and what the gate
demands of both. test/sim/search.py runs it."""
import dataclasses
import hashlib
import json
import re

from proof import changes, parts

HISTORIES = 10_000
MANUAL = "docs/internals/TESTING.md"
# What decides the history of a seed, and how it is judged.
SOURCES = ("src/core/**/*.[ch]", "src/lib/common/**/*.[ch]", "src/lib/conf/**/*.[ch]",
           "src/lib/wire/**/*.[ch]", "test/lib/*.[ch]", "test/sim/*.[ch]", "test/sim/search.py")
CRASH = "crash"
UNEXPLAINED = "unexplained"
BLOCKING = ("two-holders", CRASH, "outage")
CLASSES = (*BLOCKING, "minor", "judge")
CLASSES_BY_RULE = {CRASH: (CRASH,), "S1": ("two-holders", "judge")}
LINE = re.compile(r"(\d+)\s+(\S+)\s+(\S+)\s+(\S+)\s+(\S.*)")


@dataclasses.dataclass
class Search:
    after: list[str]  # the release before the one that this search is for
    first_seed: int
    sources: str
    found: list[str] = dataclasses.field(default_factory=list)  # "SEED RULE", with any sources
    # With the present sources:
    histories: int = 0
    failing: list[str] = dataclasses.field(default_factory=list)
    features: dict[str, int] = dataclasses.field(default_factory=dict)  # histories that had each
    excuses: dict[str, int] = dataclasses.field(default_factory=dict)  # likewise
    demand_seconds: dict[str, int] = dataclasses.field(default_factory=dict)

    def summary(self) -> str:
        return (f"{self.histories:,} histories from seed {self.first_seed}; "
                f"violations found: {len(self.found)}, remaining: {len(self.failing)}")


def sources() -> str:
    paths = sorted(path for pattern in SOURCES for path in changes.ROOT.glob(pattern))
    return hashlib.sha256("".join(map(changes.blob_id, paths)).encode()).hexdigest()[:8]


def read() -> Search | None:
    """Returns the search for the coming release, or None if it has not begun."""
    try:
        search = Search(**json.loads((changes.ROOT / parts.SEARCH).read_text("utf-8")))
    except FileNotFoundError:
        return None
    except (TypeError, ValueError) as error:
        raise SystemExit(f"{parts.SEARCH}: {error}") from None
    return search if search.after == changes.entries_of(parts.EARLIER_VERSION) else None


def write(search: Search) -> None:
    changes.replace(parts.SEARCH, json.dumps(dataclasses.asdict(search), indent=2) + "\n")


def listed() -> set[str]:
    return {" ".join(line.split()[:2]) for line in changes.entries_of(parts.FAILED_SEEDS)}


def objection_to(line: str, search: Search) -> str | None:
    """Returns why this line of the list blocks the release, or None."""
    if not (fields := LINE.fullmatch(line)):
        return f"expected SEED RULE CLASS TEST CAUSE: {line}"
    seed, rule, kind, test, _ = fields.groups()
    allowed = CLASSES_BY_RULE.get(rule, CLASSES)
    if kind not in allowed:
        return f"seed {seed} needs a cause, and one of the classes {', '.join(allowed)}"
    if kind in BLOCKING and f"{seed} {rule}" in search.failing:
        return f"seed {seed} is of class {kind}, and is not fixed"
    if kind in BLOCKING and not (changes.ROOT / test).is_file():
        return f"seed {seed} is of class {kind}, and names no file with its test"
    return None


def objections(search: Search) -> list[str]:
    """A violation needs its line even if the seed now passes: any change may alter a history."""
    unlisted = [f"seed {one} is not listed" for one in sorted(set(search.found) - listed())]
    return unlisted + [objection for line in changes.entries_of(parts.FAILED_SEEDS)
                       if (objection := objection_to(line, search))]


def why_due() -> str | None:
    """Returns what the search still lacks for a release, or None."""
    search = read()
    if search is None:
        return "has not begun the search for this release"
    if search.sources != sources():
        return "has to run its seeds again, because the sources have changed"
    if search.histories < HISTORIES:
        return f"has searched {search.histories:,} of {HISTORIES:,} histories"
    if found := objections(search):
        return f"is blocked by {parts.FAILED_SEEDS}: {'; '.join(found)}"
    if not re.search(rf"\b{search.summary()}\b", " ".join(changes.entries_of(MANUAL))):
        return f'needs its result in {MANUAL}: "{search.summary()}"'
    return None

# SPDX-License-Identifier: MIT
"""A release's search in the simulator: its progress, and the list of its violations.
test/sim/search.py runs it."""
import dataclasses
import json
import re

from runner import tree

HISTORIES = 10_000
HISTORIES_AFTER_A_FIX = 1_000
FILE = f"{tree.PROGRESS}/search.json"
FAILED_SEEDS = "test/sim/failed.txt"
CRASH = "crash"
UNEXPLAINED = "unexplained"
BLOCKING = ("two-holders", CRASH, "outage")
CLASSES = (*BLOCKING, "minor", "judge")
CLASSES_BY_RULE = {CRASH: (CRASH,), "S1": ("two-holders", "judge")}
LINE = re.compile(r"(\d+)\s+(\S+)\s+(\S+)\s+(\S+)\s+(\S.*)")


@dataclasses.dataclass
class Search:
    after: str  # the release before the one that this search is for
    first_seed: int
    wanted: int  # histories
    histories: int = 0
    found: list[str] = dataclasses.field(default_factory=list)  # "SEED RULE"
    failing: list[str] = dataclasses.field(default_factory=list)  # those that have not passed since
    features: dict[str, int] = dataclasses.field(default_factory=dict)  # histories that had each
    excuses: dict[str, int] = dataclasses.field(default_factory=dict)  # likewise
    demand_seconds: dict[str, int] = dataclasses.field(default_factory=dict)

    def summary(self) -> str:
        return (f"{self.histories:,} of {self.wanted:,} histories from seed {self.first_seed}; "
                f"violations found: {len(self.found)}, remaining: {len(self.failing)}")


def read() -> Search | None:
    """Returns the search for the coming release, or None if it has not begun."""
    try:
        search = Search(**json.loads((tree.ROOT / FILE).read_text("utf-8")))
    except FileNotFoundError:
        return None
    except (TypeError, ValueError) as error:
        raise SystemExit(f"{FILE} is damaged ({error}); delete it to start over") from None
    return search if search.after == tree.previous_release() else None


def write(search: Search) -> None:
    tree.progress_directory()
    tree.replace(tree.ROOT / FILE, json.dumps(dataclasses.asdict(search), indent=2) + "\n")


def is_complete() -> bool:
    search = read()
    return search is not None and search.histories >= search.wanted


def listed() -> set[str]:
    return {" ".join(line.split()[:2]) for line in tree.entries_of(FAILED_SEEDS)}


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
    if kind in BLOCKING and not (tree.ROOT / test).is_file():
        return f"seed {seed} is of class {kind}, and names no file with its test"
    return None


def objections(search: Search) -> list[str]:
    """A violation needs its line even if the seed now passes: any change may alter a history."""
    unlisted = [f"seed {one} is not listed" for one in sorted(set(search.found) - listed())]
    return unlisted + [objection for line in tree.entries_of(FAILED_SEEDS)
                       if (objection := objection_to(line, search))]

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
HEADING = re.compile(r"(\S+) (\S+):\s+\S")
COMMAND = re.compile(r"vipgossip-sim --seed (\d+) ")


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


@dataclasses.dataclass
class Cause:
    """A paragraph of the list."""
    text: str = ""  # "RULE CLASS: CAUSE"
    seeds: list[str] = dataclasses.field(default_factory=list)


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


def causes() -> list[Cause]:
    ret: list[Cause] = []
    for line in tree.entries_of(FAILED_SEEDS):
        command = COMMAND.match(line)
        if not ret or (ret[-1].seeds and not command):
            ret.append(Cause())
        if command:
            ret[-1].seeds.append(command[1])
        else:
            ret[-1].text += f"{line} "
    return ret


def listed() -> set[str]:
    """Returns "SEED RULE" for each violation in the list."""
    return {f"{seed} {cause.text.partition(' ')[0]}" for cause in causes() for seed in cause.seeds}


def is_tested(seed: str) -> bool:
    """Returns whether a test names the seed."""
    name = re.compile(rf"(?i)\bseed {seed}\b")
    return any(name.search(path.read_text("utf-8"))
               for pattern in ("sim/CMakeLists.txt", "trace/**/*.story", "unit/**/*.c")
               for path in (tree.ROOT / "test").glob(pattern))


def objection_to(cause: Cause) -> str | None:
    """Returns why this paragraph of the list blocks the release, or None."""
    heading = HEADING.match(cause.text)
    if not heading or not cause.seeds:
        return f"expected 'RULE CLASS: CAUSE', and then a command for each seed: {cause.text}"
    rule, kind = heading.groups()
    allowed = CLASSES_BY_RULE.get(rule, CLASSES)
    if kind not in allowed:
        return f"seed {cause.seeds[0]} needs a cause, and one of the classes {', '.join(allowed)}"
    if kind in BLOCKING:
        return f"seed {cause.seeds[0]} is of class {kind}; fix it, and move it into a test"
    return None


def objections(search: Search) -> list[str]:
    """A seed that passes now is not known to be fixed, because any change may alter a history. It
    leaves the list only for a test that names it."""
    unlisted = [one for one in sorted(set(search.found) - listed())
                if one in search.failing or not is_tested(one.split()[0])]
    return ([f"seed {one} is not listed, nor fixed and named by a test" for one in unlisted] +
            [objection for cause in causes() if (objection := objection_to(cause))])

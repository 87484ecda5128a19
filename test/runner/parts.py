# SPDX-License-Identifier: MIT
"""The long parts, which are the programs in scripts/long, and those that a release needs."""
import dataclasses
import pathlib
import re

from runner import tree

DIRECTORY = tree.ROOT / "scripts" / "long"
RELEASE = ("networks", "versus", "versions", "faults", "clusters", "docker", "swarm", "pools",
           "egress", "distributions", "artifacts")
SEARCH = "sim"
# A release also needs the search if the core or the wire format has changed.
SEARCHED = ("src/core", "src/lib/wire")
MINUTES_DEFAULT = 10
MINUTES_MAX = 30


@dataclasses.dataclass(frozen=True)
class Part:
    name: str
    minutes: int  # from the line "# minutes: N": its length on two cores, with an empty cache

    @property
    def program(self) -> pathlib.Path:
        return DIRECTORY / self.name


def read(program: pathlib.Path) -> Part:
    minutes = re.search(r"^# minutes: (\d+)$", program.read_text("utf-8"), re.M)
    return Part(program.name, int(minutes[1]) if minutes else MINUTES_DEFAULT)


def by_name() -> dict[str, Part]:
    return {path.name: read(path) for path in sorted(DIRECTORY.iterdir())
            if re.fullmatch("[a-z]+", path.name)}


def of_release() -> list[Part]:
    needs_search = tree.has_changed_since(tree.previous_release(), *SEARCHED)
    return [read(DIRECTORY / name) for name in RELEASE + ((SEARCH,) if needs_search else ())]

# SPDX-License-Identifier: MIT
"""The printed table, and the JUnit file for scripts/test."""
import dataclasses
import xml.etree.ElementTree as xml
from typing import Iterator, Sequence

from versus import judge, model

NAME_WIDTH = 32
SCORE_WIDTH = 7
LEGEND = """Seconds without a good reply, with keepalived or the previous release | with vipgossip.
+N: N connections broke.  !: still not served at the end.  <: worse with vipgossip.
"""


@dataclasses.dataclass
class Outcome:
    situation: model.Situation
    baselines: dict[str, model.Result]  # by product
    vipgossip: model.Result
    stall_ms: float  # the machine's longest stall meanwhile

    @property
    def problems(self) -> list[str]:
        return judge.problems(self.situation, self.baselines, self.vipgossip)


def heading() -> str:
    titles = "".join(f"{kind:^{2 * SCORE_WIDTH + 3}} " for kind in model.KINDS)
    return f"{LEGEND}\n{'situation':{NAME_WIDTH}}{titles} result"


def cell(baseline: model.Score | None, vipgossip: model.Score | None) -> str:
    left, right = (judge.describe(one) if one else "-" for one in (baseline, vipgossip))
    if baseline and vipgossip and judge.is_worse(baseline, vipgossip):
        right += " <"
    return f"{left:>{SCORE_WIDTH}} | {right:{SCORE_WIDTH + 1}}"


def comparisons(outcome: Outcome) -> Iterator[tuple[str, str]]:
    """Yields a title and the cells for each baseline and each group of clients."""
    ours = outcome.vipgossip.scores
    for product, baseline in outcome.baselines.items():
        theirs = baseline.scores
        for label in dict.fromkeys(["", *theirs, *ours]):
            title = label if product == model.KEEPALIVED else f"{product} {label}".rstrip()
            yield title, "".join(cell(theirs.get(label, {}).get(kind),
                                      ours.get(label, {}).get(kind)) for kind in model.KINDS)


def rows(outcome: Outcome) -> Iterator[str]:
    """Yields a row for the situation, and one for each further comparison."""
    found = dict(comparisons(outcome))
    own = outcome.vipgossip.scores.get("", {})
    cells = found.pop("", "".join(cell(None, own.get(kind)) for kind in model.KINDS))
    yield f"{outcome.situation.name:{NAME_WIDTH}}{cells} {'FAILED' if outcome.problems else 'ok'}"
    for title, cells in found.items():
        yield f"  {title:{NAME_WIDTH - 2}}{cells}".rstrip()
    for product, result in {**outcome.baselines, "vipgossip": outcome.vipgossip}.items():
        if effects := result.effects:
            yield (f"  {product}: {effects.arp_peak} ARP packets in a second, "
                   f"{'harm' if effects.harm else 'no harm'}, "
                   f"posts: {' '.join(effects.events) or 'none'}")


def failure(outcome: Outcome) -> str:
    return "\n    ".join([f"{outcome.situation.name}: {outcome.situation.summary}",
                          *outcome.problems,
                          f"(the machine's longest stall: {outcome.stall_ms:.0f} ms)"])


def write_junit(path: str, outcomes: Sequence[Outcome], skipped: dict[str, str]) -> None:
    suite = xml.Element("testsuite")
    for outcome in outcomes:
        case = xml.SubElement(suite, "testcase", classname="versus", name=outcome.situation.name)
        if outcome.problems:
            xml.SubElement(case, "failure").text = failure(outcome)
    for name, reason in skipped.items():
        case = xml.SubElement(suite, "testcase", classname="versus", name=name)
        xml.SubElement(case, "skipped", message=reason)
    xml.ElementTree(suite).write(path)

# SPDX-License-Identifier: MIT
"""Decides whether a client was served worse by vipgossip than by a baseline."""
import re
from typing import Iterator

from versus import model

# Differences below this are scheduling noise.
TOLERANCE_S = 0.3
# A broken connection costs its client as much as an outage of this length.
BROKEN_S = 1.0


def cost_s(score: model.Score) -> float:
    return score.outage_s + BROKEN_S * score.broken


def is_worse(baseline: model.Score, vipgossip: model.Score) -> bool:
    if baseline.served_by is not None and vipgossip.served_by is None:
        return True
    return cost_s(vipgossip) > cost_s(baseline) + TOLERANCE_S


def describe(score: model.Score) -> str:
    """Returns the outage in seconds, +N for broken connections, and ! if unserved at the end."""
    return (f"{score.outage_s:.1f}" + (f"+{score.broken}" if score.broken else "")
            + ("!" if score.served_by is None else ""))


def run_problems(situation: model.Situation, product: str, result: model.Result) -> Iterator[str]:
    """Yields what makes a run unfit for comparison, such as a story that did not move the VIP."""
    if result.error is not None:
        yield f"{product}: {result.error}"
        return
    if product == model.PREVIOUS:
        return  # its faults, which this release has fixed, may leave the VIP anywhere
    node = result.scores[""]["new TCP"].served_by
    if node is None or situation.ends_on not in (None, node):
        yield (f"{product}: {node or 'no node'} serves new connections at the end"
               + (f", expected {situation.ends_on}" if situation.ends_on else ""))


def worse_clients(product: str, baseline: model.Result, vipgossip: model.Result) -> Iterator[str]:
    for label, scores in vipgossip.scores.items():
        for kind, theirs in baseline.scores.get(label, {}).items():
            if is_worse(theirs, scores[kind]):
                client = f"{kind} ({label})" if label else kind
                yield (f"{client}: {describe(scores[kind])} with vipgossip, "
                       f"{describe(theirs)} with {product}")


def problems(situation: model.Situation, baselines: dict[str, model.Result],
             vipgossip: model.Result) -> list[str]:
    """Returns why the situation fails; nothing if it passes."""
    found: list[str] = []
    for product, result in {**baselines, "vipgossip": vipgossip}.items():
        found += run_problems(situation, product, result)
    for product, baseline in baselines.items():
        found += worse_clients(product, baseline, vipgossip)
    for harm in vipgossip.effects.harm if vipgossip.effects else ():
        if not (situation.expected_harm and re.search(situation.expected_harm, harm)):
            found.append(harm)
    return found

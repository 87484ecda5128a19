# SPDX-License-Identifier: MIT
"""scripts/test --release: runs each part that a release needs until it has passed once."""
import dataclasses

from runner import parts, results, run, search, table, tree

# The search ends with its last seed, after about an hour on two cores.
SEARCH_MINUTES = 600


def standing() -> dict[str, results.Result]:
    """Returns the results so far. A piece of the search passes, but is no result."""
    found = results.of_release()
    piece = found.get(parts.SEARCH)
    if piece and piece.outcome == "passed" and not search.is_complete():
        del found[parts.SEARCH]
    return found


def main() -> int:
    needed, before = parts.of_release(), standing()
    unrun = [part for part in needed if part.name not in before]
    red = [part for part in needed if part.name in before and before[part.name].outcome != "passed"]
    for part in unrun + red:
        print(f"== {part.name}", flush=True)
        minutes = SEARCH_MINUTES if part.name == parts.SEARCH else parts.MINUTES_DEFAULT
        result = run.run(part, minutes, repeats_red_tests=True)
        results.store(part.name, dataclasses.replace(result, after=tree.previous_release()))
    if not unrun + red:
        print(f"Every part has already passed. To start over, delete {tree.PROGRESS}.")
    found = standing()
    counts = table.show({part.name: found.get(part.name) for part in needed})
    return int(counts["passed"] < len(needed))

# SPDX-License-Identifier: MIT
"""scripts/test --release: runs each part that a release needs until it has passed once."""
import contextlib
import dataclasses
import os
from typing import Iterator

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


@contextlib.contextmanager
def strict_tally() -> Iterator[None]:
    """Accepts only the listed skips for one part. Under --all, other parts may follow it."""
    before = os.environ.get("VG_STRICT", "")
    os.environ["VG_STRICT"] = "yes"
    try:
        yield
    finally:
        os.environ["VG_STRICT"] = before


def combine(before: results.Result, now: results.Result) -> results.Result:
    """Combines two runs of one commit. A test that has failed and passes now was flaky, but a
    failure of safety stands until a commit fixes it."""
    failed = list(dict.fromkeys(now.failed + before.unsafe))
    flaky = dict.fromkeys(before.failed + before.flaky + now.flaky)
    return dataclasses.replace(now, outcome="failed" if failed else now.outcome, failed=failed,
                               flaky=[test for test in flaky if test not in failed],
                               unsafe=sorted({*before.unsafe, *now.unsafe}))


def run_part(part: parts.Part, minutes: int) -> results.Result:
    """Runs and stores a part."""
    before = results.of_release().get(part.name)
    with strict_tally():
        result = run.run(part, minutes, repeats_red_tests=True)
    if before and before.commit == result.commit:
        result = combine(before, result)
    result = dataclasses.replace(result, after=tree.previous_release())
    results.store(part.name, result)
    return result


def main() -> int:
    needed, before = parts.of_release(), standing()
    unrun = [part for part in needed if part.name not in before]
    red = [part for part in needed if part.name in before and before[part.name].outcome != "passed"]
    for part in unrun + red:
        print(f"== {part.name}", flush=True)
        run_part(part, SEARCH_MINUTES if part.name == parts.SEARCH else parts.MINUTES_DEFAULT)
    if not unrun + red:
        print(f"Every part has already passed. To start over, delete {tree.PROGRESS}.")
    found = standing()
    counts = table.show({part.name: found.get(part.name) for part in needed})
    return int(counts["passed"] < len(needed))

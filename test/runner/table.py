# SPDX-License-Identifier: MIT
"""The table that ends a run of several parts."""
import collections
from typing import Mapping

import tally
from runner import results

ROW = "{:14}{:9}{:10}{:>7}  {}"
NAMED_MAX = 10  # of the failed tests of one part


def show(rows: Mapping[str, results.Result | None]) -> collections.Counter[str]:
    """Returns the number of parts by outcome. A part that has not run counts as skipped."""
    print("\n" + ROW.format("part", "result", "commit", "minutes", "tests"))
    for name, result in rows.items():
        print(ROW.format(name, result.outcome, result.commit, round(result.seconds / 60),
                         result.tests) if result else f"{name:14}not run")
    for name, result in rows.items():
        for test in result.flaky if result else ():
            print(f"FLAKY in {name}: {test}")
        for test in result.failed[:NAMED_MAX] if result else ():
            print(f"FAILED in {name}: {test}")
        if result and result.unsafe:
            print(f"A failure of safety in {name} stands until a commit with its fix passes.")
    counts = collections.Counter(one.outcome if one else "skipped" for one in rows.values())
    print(f"parts: {tally.summary(counts)}")
    return counts

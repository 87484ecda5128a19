# SPDX-License-Identifier: MIT
"""The last result of each long part in this working tree. The file is not in git."""
import contextlib
import dataclasses
import fcntl
import json
import os

from runner import tree

FILE = f"{tree.PROGRESS}/results.json"


@dataclasses.dataclass(frozen=True)
class Result:
    outcome: str  # "passed", "failed" or "skipped"
    commit: str
    ended: float  # seconds since the epoch
    seconds: int
    tests: str  # their tally
    failed: list[str]
    flaky: list[str]  # the tests that failed, and then passed alone
    after: str = ""  # the previous release, if the result counts for the coming one
    unsafe: list[str] = dataclasses.field(default_factory=list)  # failures of safety, of `failed`


def read() -> dict[str, Result]:
    try:
        stored = json.loads((tree.ROOT / FILE).read_text("utf-8"))
        return {name: Result(**fields) for name, fields in stored.items()}
    except FileNotFoundError:
        return {}
    except (AttributeError, TypeError, ValueError) as error:
        raise SystemExit(f"{FILE} is damaged ({error}); delete it to start over") from None


def of_release() -> dict[str, Result]:
    """Returns the results that count for the coming release."""
    after = tree.previous_release()
    return {name: result for name, result in read().items() if result.after == after}


def store(name: str, result: Result) -> None:
    """Replaces one result. Parts may run side by side."""
    with contextlib.ExitStack() as stack:
        directory = os.open(tree.progress_directory(), os.O_RDONLY)
        stack.callback(os.close, directory)
        fcntl.flock(directory, fcntl.LOCK_EX)
        stored = {part: vars(one) for part, one in (read() | {name: result}).items()}
        tree.replace(tree.ROOT / FILE, json.dumps(stored, indent=2) + "\n")

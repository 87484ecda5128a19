# SPDX-License-Identifier: MIT
"""Runs one long part."""
import contextlib
import dataclasses
import os
import pathlib
import signal
import subprocess
import tempfile
import time
from xml.etree import ElementTree

import tally
from runner import parts, results, tree

SKIPPED = 77
OUTCOMES: dict[int | None, str] = {0: "passed", SKIPPED: "skipped"}  # by exit code
# A part that hangs must not keep the others from running. A slow machine gets twice the time.
LIMIT_SECONDS = 2 * 60 * parts.MINUTES_MAX
CLEANUP_SECONDS = 60
# More red tests than these have a common cause, so none of them is repeated.
REPEATED_MAX = 10

Test = tuple[str, str, str, list[str]]  # as from tally.outcomes()


@dataclasses.dataclass
class Attempt:
    code: int | None = None  # None if the part did not exit by itself
    reason: str = ""
    tests: list[Test] = dataclasses.field(default_factory=list)
    unsafe: set[str] = dataclasses.field(default_factory=set)  # saw two holders, a crash or a hang


def end(process: "subprocess.Popen[bytes]") -> None:
    """Lets the part's processes remove their hosts, and then kills those that are left."""
    deadline = time.monotonic() + CLEANUP_SECONDS
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGTERM)
        while time.monotonic() < deadline:
            process.poll()
            os.killpg(process.pid, 0)
            time.sleep(0.05)
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()


def execute(part: parts.Part, minutes: int, variables: dict[str, str]) -> Attempt:
    limit = LIMIT_SECONDS + 60 * max(0, minutes - parts.MINUTES_DEFAULT)
    try:
        process = subprocess.Popen([part.program, str(minutes)], stdin=subprocess.DEVNULL,
                                   start_new_session=True, env=os.environ | variables)
    except OSError as error:
        return Attempt(reason=f"cannot start: {error.strerror}")
    try:
        code = process.wait(limit)
    except subprocess.TimeoutExpired:
        return Attempt(reason=f"still running after {limit} s")
    finally:
        end(process)
    return Attempt(code, f"killed by signal {-code}" if code < 0 else f"exit code {code}")


def unsafe_tests(junit: pathlib.Path) -> set[str]:
    """Returns the tests that had a failure of safety, as integration/lab/safety.py marks it."""
    try:
        cases = ElementTree.parse(junit).iter("testcase")
    except ElementTree.ParseError:  # the tally counts such a file as a failure
        return set()
    return {f"{case.get('classname')}: {case.get('name')}" for case in cases
            if any("SafetyError" in child.get("message", "") for child in case)
            or case.find("properties/property[@name='unsafe']") is not None}


def attempt(part: parts.Part, minutes: int, **variables: str) -> Attempt:
    with tempfile.TemporaryDirectory(prefix="vg-results-") as name:
        done = execute(part, minutes, {"VG_JUNIT": f"{name}/{part.name}.xml", **variables})
        for junit in sorted(pathlib.Path(name).glob("*.xml")):
            done.tests += tally.outcomes(junit)
            done.unsafe |= unsafe_tests(junit)
    return done


def names(tests: list[Test], outcome: str) -> list[str]:
    return list(dict.fromkeys(test[0] for test in tests if test[1] == outcome))


def repeat_red_tests(part: parts.Part, minutes: int, first: Attempt) -> dict[str, Attempt]:
    """Repeats each red test alone. After any exit code but 1, some tests may not have run at all.
    A failure of safety counts however rare it is, so its test is not repeated."""
    red = names(first.tests, "failed")
    if first.code != 1 or len(red) > REPEATED_MAX:
        return {}
    repeated = {}
    for test in red:
        if test not in first.unsafe:
            print(f"== {part.name}, only {test}", flush=True)
            repeated[test] = attempt(part, minutes, VG_ONLY=test)
    return repeated


def run(part: parts.Part, minutes: int, repeats_red_tests: bool = False) -> results.Result:
    """Prints the tally."""
    commit, began = tree.head(), time.monotonic()
    first = attempt(part, minutes)
    by_code = OUTCOMES.get(first.code, "failed")
    repeated = repeat_red_tests(part, minutes, first) if repeats_red_tests else {}
    flaky = [test for test, alone in repeated.items()
             if alone.code == 0 and test in names(alone.tests, "passed")]
    unsafe = first.unsafe.union(*(alone.unsafe for alone in repeated.values()))
    tests = [test for test in first.tests if test[0] not in flaky]
    tests += [(test, "passed", "", ["it failed, and then passed alone"]) for test in flaky]
    if not first.tests or by_code == "failed" and not names(first.tests, "failed"):
        tests.append((f"scripts/long/{part.name}: {first.reason}", by_code, "it cannot run here",
                      []))
    counts = tally.report(tests)
    outcome = next(one for one in ("failed", "passed", "skipped") if counts[one])
    return results.Result(outcome, commit, time.time(), round(time.monotonic() - began),
                          tally.summary(counts), names(tests, "failed"), flaky,
                          unsafe=sorted(unsafe.intersection(names(tests, "failed"))))

# SPDX-License-Identifier: MIT
"""Retries a test, with new hosts, if a stall of the machine can explain its failure.

Only a timing.TimingError is retried, and only if the measured stall was long enough for it. The
summary names and counts every retry."""
import math
import re
import time

from lab import safety, timing

RUNS = 3
# A holder that was stalled for half an interval announces again. The witness notices a stall up to
# 2 ms after its start, and the daemon may be woken after the witness, so this is a little less.
LATE_SHARE = 0.4
INTERVAL_DEFAULT = "200ms"
MS_PER = {"ms": 1, "s": 1000, "m": 60_000, "h": 3_600_000}
# The name under which a retry appears in the JUnit file; test/tally.py counts them.
PROPERTY = "retry"
# Retries inside the current test, by Cluster.undisturbed().
INNER = []
# For each configuration of the current test, the shortest stall that makes a timer expire.
TIMERS_MS = []


def milliseconds(duration):
    """A duration that the daemon would refuse starts no timer."""
    found = re.fullmatch(r"(\d+(?:\.\d+)?)(ms|s|m|h)", str(duration))
    return float(found[1]) * MS_PER[found[2]] if found else math.inf


def note_timers(config):
    TIMERS_MS.append(LATE_SHARE * milliseconds(config.get("interval", INTERVAL_DEFAULT)))
    TIMERS_MS.extend(milliseconds(check.get("timeout"))
                     for check in config.get("check", {}).values())


def stall_needed_ms(error):
    """Returns the shortest stall that can explain the error."""
    if not isinstance(error, timing.TimingError) or safety.violation():
        return math.inf
    return min([error.stall_ms, *TIMERS_MS])


def first_line(report):
    text = getattr(getattr(report.longrepr, "reprcrash", None), "message", None)
    return (text or str(report.longrepr)).partition("\n")[0]


def run(run_once, longest_ms, note):
    """The reports of the last run. `run_once()` makes those of one, `longest_ms(since_ns,
    until_ns)` is the machine's longest stall, and `note(text)` takes why there is another run.
    A failed report has the attributes `at_ns` and `stall_needed_ms`."""
    for left in reversed(range(RUNS)):
        TIMERS_MS.clear()
        since_ns = time.monotonic_ns()
        reports = run_once()
        failures = [one for one in reports if one.failed]
        if not failures or left == 0:
            return reports
        stall_ms = longest_ms(since_ns, failures[0].at_ns)
        if stall_ms == 0 or any(stall_ms < one.stall_needed_ms for one in failures):
            failures[0].sections.append(("longest stall", f"{stall_ms:.0f} ms"))
            return reports
        note(f"the machine stalled for {stall_ms:.0f} ms: {first_line(failures[0])}")
    raise AssertionError("no run was asked for")


def noted(reports):
    """A line for each run that did not count, from the reports of all tests."""
    lines = {f"{one.nodeid}: {text}": None for one in reports
             for name, text in getattr(one, "user_properties", ()) if name == PROPERTY}
    return list(lines)

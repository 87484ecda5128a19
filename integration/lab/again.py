# SPDX-License-Identifier: MIT
"""Retries a test, with new hosts, if a stall of the machine can explain its failure.

Only a timing.TimingError is retried, and only if a measured stall fell into the wait that failed
and was long enough to cause it. The summary names and counts every retry."""
import math
import re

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
    """Returns the shortest stall that can explain a TimingError."""
    timers_ms = TIMERS_MS if isinstance(error, timing.Disturbance) else []
    return min([error.stall_ms, *timers_ms])


def explain(error, witness):
    """Returns the length of the stall that explains the error, or 0, and a sentence about it."""
    if not isinstance(error, timing.TimingError):
        return 0, "no failure of timing"
    if safety.OBSERVED.holders > 1:
        return 0, "two hosts had the address at the last look"
    stall_ms, needed_ms = witness.longest_ms(error.since_ns, error.until_ns), stall_needed_ms(error)
    return (stall_ms if stall_ms >= needed_ms else 0,
            f"needs a stall of {needed_ms:.0f} ms; the longest at that time was {stall_ms:.0f} ms")


def first_line(report):
    text = getattr(getattr(report.longrepr, "reprcrash", None), "message", None)
    return (text or str(report.longrepr)).partition("\n")[0]


def run(run_once, note):
    """The reports of the last run. `run_once()` makes those of one, and `note(text)` takes why
    there is another run. A failed report has the attribute `stall_ms`, from explain()."""
    for left in reversed(range(RUNS)):
        reports = run_once()
        failures = [one for one in reports if one.failed]
        if not failures or left == 0 or not all(one.stall_ms for one in failures):
            return reports
        note(f"the machine stalled for {failures[0].stall_ms:.0f} ms: {first_line(failures[0])}")
    raise AssertionError("no run was asked for")


def noted(reports):
    """A line for each run that did not count, from the reports of all tests."""
    lines = {f"{one.nodeid}: {text}": None for one in reports
             for name, text in getattr(one, "user_properties", ()) if name == PROPERTY}
    return list(lines)

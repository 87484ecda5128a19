# SPDX-License-Identifier: MIT
"""Retries tests that failed while the machine itself stalled, each time with new hosts.
Most clusters here miss a heartbeat after a tenth of a second, and then correctly move the VIP. A
failure of safety (lab/safety.py) is never retried. The summary names and counts every retry."""
import time

RUNS = 3
# Shorter ones are no excuse for any limit of a test.
STALL_MS = 25
# The name under which a retry appears in the JUnit file; test/tally.py counts them.
PROPERTY = "retry"
# Retries inside the current test, by Cluster.undisturbed().
INNER = []


def first_line(report):
    text = getattr(getattr(report.longrepr, "reprcrash", None), "message", None)
    return (text or str(report.longrepr)).partition("\n")[0]


def run(run_once, longest_ms, note):
    """The reports of the last run. `run_once()` makes those of one, `longest_ms(since_ns,
    until_ns)` is the machine's longest stall, and `note(text)` takes why there is another run.
    A report whose attribute `unsafe` is set ends the runs."""
    for left in reversed(range(RUNS)):
        since_ns = time.monotonic_ns()
        reports = run_once()
        failure = next((one for one in reports if one.failed), None)
        stall_ms = longest_ms(since_ns, time.monotonic_ns())
        unsafe = any(getattr(one, "unsafe", None) for one in reports)
        if failure is None or unsafe or left == 0 or stall_ms < STALL_MS:
            return reports
        note(f"the machine stalled for {stall_ms:.0f} ms: {first_line(failure)}")
    raise AssertionError("no run was asked for")


def noted(reports):
    """A line for each run that did not count, from the reports of all tests."""
    lines = {f"{one.nodeid}: {text}": None for one in reports
             for name, text in getattr(one, "user_properties", ()) if name == PROPERTY}
    return list(lines)

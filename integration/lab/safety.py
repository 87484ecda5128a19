# SPDX-License-Identifier: MIT
"""Failures of safety: two holders, a crash, a hang, a leftover. They are never retried.

A stalled machine can explain a missed time limit. It must not hide one of these, because a stall
is exactly what provokes them.
"""
import contextlib
import dataclasses
import re
import signal
from typing import Iterator

# Marks a test in the JUnit file whose audit has failed too; test/runner/run.py does not repeat it.
PROPERTY = "unsafe"
CRASH_SIGNALS = {signal.SIGABRT, signal.SIGBUS, signal.SIGFPE, signal.SIGILL, signal.SIGSEGV,
                 signal.SIGSYS}
CRASH_NUMBERS = "|".join(str(int(one)) for one in CRASH_SIGNALS)
# The last alternative is systemd's.
CRASH_LOG = re.compile(r"Assertion .* failed|Sanitizer|runtime error:|sandbox does not allow"
                       r"|exited with code [1-9]\d*; restarting it"
                       rf"|(signal |code=(killed|dumped), status=)({CRASH_NUMBERS})\b")


@dataclasses.dataclass
class Observed:
    """What the lab has seen during the current test."""

    holders: int = 0  # at the most recent look, unless a wait has accepted that look


OBSERVED = Observed()


class SafetyError(AssertionError):
    """Stays what it is inside timing.sensitive()."""


def require(condition: object, details: object = "a condition of safety does not hold") -> None:
    if not condition:
        raise SafetyError(details)


@contextlib.contextmanager
def critical() -> Iterator[None]:
    """For a test or a block in which every failure is one of safety, even that of a wait."""
    try:
        yield
    except Exception as error:
        raise SafetyError(f"{type(error).__name__}: {error}") from error

# SPDX-License-Identifier: MIT
"""Failures that a stall of the machine may have caused. Only these are retried (lab/again.py)."""
import contextlib
import math
from typing import Iterator

from lab import safety


class TimingError(AssertionError):
    """Something came too late, or a daemon reacted to a timer that should not have expired.

    A stall explains it if it was long enough for a timer of the test's daemons, or if it lasted
    `stall_ms`."""

    def __init__(self, message: str, stall_ms: float = math.inf) -> None:
        super().__init__(message)
        self.stall_ms = stall_ms


def assert_below(measured_ms: float, limit_ms: float, details: object = "") -> None:
    """A stall explains a missed limit if it lasted as long as the excess."""
    if measured_ms >= limit_ms:
        raise TimingError(f"{measured_ms:.1f} ms, but the limit is {limit_ms:.1f} ms\n{details}",
                          measured_ms - limit_ms)


@contextlib.contextmanager
def sensitive(stall_ms: float = math.inf) -> Iterator[None]:
    """For a test or a block that expects no failover, announcement or warning but those that it
    causes: its failures become TimingErrors. Assert safety inside it with lab/safety.py.

    Give `stall_ms` if the test's own schedule is tighter than the timers of its daemons."""
    try:
        yield
    except safety.SafetyError:
        raise
    except TimingError as error:
        error.stall_ms = min(error.stall_ms, stall_ms)
        raise
    except Exception as error:
        raise TimingError(f"{type(error).__name__}: {error}", stall_ms) from error

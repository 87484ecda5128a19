# SPDX-License-Identifier: MIT
"""Failures that a stall of the machine may have caused. Each says when that stall must have come,
and how long it must have lasted. Only these are retried (lab/again.py)."""
import contextlib
import math
import time
from typing import Callable, Iterator, Optional, TypeVar

from lab import safety

Result = TypeVar("Result")
NS_PER_MS = 1_000_000
# The effects of a stall, such as a failover, show within this time.
NOTICE_NS = 1000 * NS_PER_MS
# When the most recent wait began.
wait_began_ns = 0


class TimingError(AssertionError):
    """Something came too late. A stall of `stall_ms` between the two times explains it."""

    def __init__(self, message: str, stall_ms: float = math.inf, since_ns: Optional[int] = None,
                 until_ns: Optional[int] = None) -> None:
        super().__init__(message)
        self.stall_ms = stall_ms
        self.until_ns = until_ns or time.monotonic_ns()
        # An assertion does not wait itself. It judges the outcome of the wait before it.
        self.since_ns = since_ns or min(wait_began_ns, self.until_ns - NOTICE_NS)


class Disturbance(TimingError):
    """Something happened that should not have. A shorter stall explains it too, if it was long
    enough for a timer of the test's daemons to expire."""


def begin_wait() -> int:
    global wait_began_ns
    wait_began_ns = time.monotonic_ns()
    return wait_began_ns


def wait(predicate: Callable[[], Result], seconds: float, pause: Callable[[], None],
         describe: Callable[[], str]) -> Result:
    """Returns the predicate's first true result. After `seconds` the wait has failed, but goes on
    briefly to measure the delay, because only a stall of that length explains it. If the result
    still does not come, the stall must have lasted as long as the whole wait."""
    def poll(until_ns: float) -> Result:
        while not (result := predicate()) and time.monotonic_ns() <= until_ns:
            pause()
        return result

    since_ns = begin_wait()
    deadline_ns = since_ns + seconds * 1e9
    if result := poll(deadline_ns):
        return result
    expired_ns, message = time.monotonic_ns(), describe()
    has_come = poll(time.monotonic_ns() + NOTICE_NS)
    delay_ms = (time.monotonic_ns() - deadline_ns) / NS_PER_MS
    raise TimingError(message, delay_ms if has_come else seconds * 1000, since_ns, expired_ns)


def assert_below(measured_ms: float, limit_ms: float, details: object = "") -> None:
    """A stall explains a missed limit if it lasted as long as the excess."""
    if measured_ms >= limit_ms:
        raise TimingError(f"{measured_ms:.1f} ms, but the limit is {limit_ms:.1f} ms\n{details}",
                          measured_ms - limit_ms)


@contextlib.contextmanager
def sensitive(stall_ms: float = math.inf) -> Iterator[None]:
    """For a test or a block that expects no failover, announcement or warning but those that it
    causes: its failed assertions become Disturbances. Assert safety inside it with lab/safety.py.

    Give `stall_ms` if the test's own schedule is tighter than the timers of its daemons."""
    try:
        yield
    except Disturbance as error:
        error.stall_ms = min(error.stall_ms, stall_ms)
        raise
    except (safety.SafetyError, TimingError):
        raise
    except AssertionError as error:
        raise Disturbance(f"{type(error).__name__}: {error}", stall_ms) from error

# SPDX-License-Identifier: MIT
"""Failures of safety: two holders, a crash, a hang, a leftover. They are never retried.

A stalled machine can explain a missed time limit. It must not hide one of these, because a stall
is exactly what provokes them.
"""
import contextlib
import dataclasses
import pathlib
import re
import signal
import subprocess
from typing import Iterator

CRASH_SIGNALS = {signal.SIGABRT, signal.SIGBUS, signal.SIGFPE, signal.SIGILL, signal.SIGSEGV,
                 signal.SIGSYS}
CRASH_LOG = re.compile(r"Assertion .* failed|Sanitizer|runtime error:|sandbox does not allow"
                       rf"|signal ({'|'.join(str(int(one)) for one in CRASH_SIGNALS)})\b")


@dataclasses.dataclass
class Observed:
    """What the lab has seen during the current test."""

    daemons: list[tuple["subprocess.Popen[bytes]", pathlib.Path]] = dataclasses.field(
        default_factory=list)
    holders: int = 0  # at the most recent look, unless a wait has accepted that look

    def clear(self) -> None:
        self.daemons.clear()
        self.holders = 0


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


def has_crashed(process: "subprocess.Popen[bytes]", log: pathlib.Path) -> bool:
    """Tells whether a daemon crashed, or exited with an error that no test was waiting for."""
    was_collected = process.returncode is not None
    code = process.poll()
    if code and (-code in CRASH_SIGNALS or not was_collected):
        return True
    return log.exists() and CRASH_LOG.search(log.read_text(errors="replace")) is not None


def violation() -> str | None:
    """Returns what forbids any retry of this test, or None. Call it while the daemons run."""
    if OBSERVED.holders > 1:
        return "two hosts had the address"
    if any(has_crashed(process, log) for process, log in OBSERVED.daemons):
        return "a daemon crashed"
    return None

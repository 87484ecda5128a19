# SPDX-License-Identifier: MIT
"""Recognizes failures of safety: two holders, a crash, a leftover. They are never retried.

A stalled machine can explain a missed time limit. It must not hide one of these, because a stall
is exactly what provokes them.
"""
import ast
import dataclasses
import functools
import pathlib
import re
import signal
import subprocess
import traceback
from typing import Iterator

INTEGRATION = pathlib.Path(__file__).resolve().parents[1]
MARKER = "safety"
# Tests that are about safety as a whole, by name.
TEST_NAME = re.compile(r"two_holders|second_holder|leaves_no(thing)?(_|$)|nothing_is_left"
                       r"|not_left|left_behind|leaves_behind|leftover|outlives_a_killed")
# Assertions on the overlap of holders, on what remains, and on how a process ended.
STATEMENT = re.compile(r"dual_ms|leftover|wait_gone|\.pids\(\)|wait_exit|\.stop\(\) ==")
CRASH_SIGNALS = {signal.SIGABRT, signal.SIGBUS, signal.SIGFPE, signal.SIGILL, signal.SIGSEGV,
                 signal.SIGSYS}
CRASH_LOG = re.compile(r"Assertion .* failed|Sanitizer|runtime error:|sandbox does not allow"
                       rf"|signal ({'|'.join(str(int(one)) for one in CRASH_SIGNALS)})\b")


@dataclasses.dataclass
class Observed:
    """What the lab has seen during the current test."""

    daemons: list[tuple["subprocess.Popen[bytes]", pathlib.Path]] = dataclasses.field(
        default_factory=list)
    holders: int = 0  # at the most recent look

    def clear(self) -> None:
        self.daemons.clear()
        self.holders = 0


OBSERVED = Observed()


@functools.cache
def assertions(filename: str) -> list[ast.stmt]:
    """Returns the statements of a file that can fail a test: assertions and plain calls."""
    if filename.startswith("<"):  # such as <frozen os>
        return []
    tree = ast.parse(pathlib.Path(filename).read_text(encoding="utf-8"))
    return [node for node in ast.walk(tree) if isinstance(node, (ast.Assert, ast.Expr))]


def failed_statements(error: BaseException) -> Iterator[str]:
    """Yields the source of each such statement in the traceback, without assertion messages."""
    for frame in traceback.extract_tb(error.__traceback__):
        if INTEGRATION not in pathlib.Path(frame.filename).resolve().parents:
            continue
        for node in assertions(frame.filename):
            if node.lineno <= (frame.lineno or 0) <= (node.end_lineno or 0):
                yield ast.unparse(node.test if isinstance(node, ast.Assert) else node)


def has_crashed(process: "subprocess.Popen[bytes]", log: pathlib.Path) -> bool:
    """Tells whether a daemon crashed, or exited with an error that no test was waiting for."""
    was_collected = process.returncode is not None
    code = process.poll()
    if code and (-code in CRASH_SIGNALS or not was_collected):
        return True
    return log.exists() and CRASH_LOG.search(log.read_text(errors="replace")) is not None


def violation(error: BaseException) -> str | None:
    """Returns why this failure concerns safety, or None. Call it before the daemons are stopped."""
    for statement in failed_statements(error):
        if STATEMENT.search(statement):
            return "an assertion on safety failed"
        if "holders(" in statement and OBSERVED.holders > 1:
            return "two hosts had the address"
    if any(has_crashed(process, log) for process, log in OBSERVED.daemons):
        return "a daemon crashed"
    return None

# SPDX-License-Identifier: MIT
"""Runs one long part, and records its result."""
import contextlib
import os
import pathlib
import signal
import subprocess
import tempfile
import time

import tally
from proof import changes, parts, record

SKIPPED = 77
# These replace the number of cases that a part runs.
SIZE_VARIABLES = {"VG_PARITY_COUNT", "VG_ROUNDS"}
# A part that hangs must not keep the others from running. A slow machine gets twice the time.
LIMIT_SECONDS = 2 * 60 * parts.MINUTES_MAX
CLEANUP_SECONDS = 60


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


def execute(part: parts.Part, minutes: int, results: pathlib.Path) -> tuple[str, str]:
    """Returns the outcome that the part's exit status stands for, and the reason."""
    limit = LIMIT_SECONDS + 60 * max(0, minutes - parts.MINUTES_DEFAULT)
    try:
        process = subprocess.Popen(
            [part.program, str(minutes)], stdin=subprocess.DEVNULL, start_new_session=True,
            env={**os.environ, "VG_JUNIT": str(results / f"{part.name}.xml")})
    except OSError as error:
        return "failed", f"cannot start: {error.strerror}"
    try:
        code = process.wait(limit)
    except subprocess.TimeoutExpired:
        return "failed", f"still running after {limit} s"
    finally:
        end(process)
    reason = f"killed by signal {-code}" if code < 0 else f"exit code {code}"
    return {0: "passed", SKIPPED: "skipped"}.get(code, "failed"), reason


def run(part: parts.Part, minutes: int) -> record.Entry:
    """Prints the tally. An interrupted run is not recorded, so the part stays due."""
    commit, began = changes.head(), time.monotonic()
    uncommitted = part.changes_since(commit) or parts.UNCHANGED
    if minutes < parts.MINUTES_DEFAULT or SIZE_VARIABLES & os.environ.keys():
        uncommitted = parts.SHORT
    with tempfile.TemporaryDirectory(prefix="vg-results-") as name:
        outcome, reason = execute(part, minutes, pathlib.Path(name))
        tests = [test for path in sorted(pathlib.Path(name).glob("*.xml"))
                 for test in tally.outcomes(path)]
    if not tests or outcome == "failed" and all(test[1] != "failed" for test in tests):
        tests.append((f"scripts/long/{part.name}: {reason}", outcome, "it cannot run here", []))
    counts = tally.report(tests)
    result = next(one for one in ("failed", "passed", "skipped") if counts[one])
    entry = record.Entry(
        part.name, result, commit, time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()),
        round(time.monotonic() - began), uncommitted, tally.summary(counts))
    record.update(entry)
    return entry

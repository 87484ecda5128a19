# SPDX-License-Identifier: MIT
"""throttle.py PID: pauses a process and its descendants whenever the machine is nearly saturated,
until SIGTERM. A virtual machine that uses all of its processors may exceed its host's quota, and is
then paused as a whole for longer than the test clusters tolerate."""
import contextlib
import os
import pathlib
import signal
import sys

BUSY_MAX = 0.8
TICK_SECONDS = 0.05
# In clock ticks. Neither an idle nor a busy moment is remembered for long.
CREDIT_MAX = -4
DEBT_MAX = 20


def family(pid: int) -> list[int]:
    found = [pid]
    with contextlib.suppress(OSError):
        for path in pathlib.Path(f"/proc/{pid}/task").glob("*/children"):
            for child in path.read_text().split():
                found += family(int(child))
    return found


def send(pids: list[int], number: int) -> None:
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


def excess() -> float:
    """Returns the clock ticks since boot that the machine was busy beyond BUSY_MAX."""
    with open("/proc/stat", encoding="ascii") as file:
        ticks = [int(word) for word in file.readline().split()[1:9]]
    return sum(ticks) * (1 - BUSY_MAX) - ticks[3] - ticks[4]


def main() -> None:
    ending = {signal.SIGTERM, signal.SIGINT, signal.SIGHUP}
    signal.pthread_sigmask(signal.SIG_BLOCK, ending)
    paused: list[int] = []
    debt, last = 0.0, excess()
    while signal.sigtimedwait(ending, TICK_SECONDS) is None:
        now = excess()
        debt, last = min(max(debt + now - last, CREDIT_MAX), DEBT_MAX), now
        if debt > 0 and not paused:
            paused = family(int(sys.argv[1]))
            send(paused, signal.SIGSTOP)
        elif debt <= 0:
            send(paused, signal.SIGCONT)
            paused = []
    send(paused, signal.SIGCONT)


if __name__ == "__main__":
    main()

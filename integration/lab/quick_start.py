# SPDX-License-Identifier: MIT
"""The quick starts of README.md: their commands, how they are pasted, and the limits."""
import re
import subprocess
import time
from typing import Callable

from lab import paths

VIP = "192.168.4.100"
MOST_COMMANDS = 5
MOST_SECONDS = 120
# A command ends with its line, unless a here-document, a backslash or a pipe continues it.
COMMAND = re.compile(r"^[^\n]*<<'?END'?\n.*?^END\n|^(?:[^\n]*[\\|]\n)*[^\n]+\n", re.M | re.S)


def blocks(heading: str, kind: str = "sh") -> list[str]:
    """Lists the code blocks of that kind under the heading."""
    text = (paths.ROOT / "README.md").read_text()
    section = text.partition(f"\n## {heading}\n")[2].partition("\n## ")[0]
    return [block for found, block in re.findall(r"^```(\w*)\n(.*?)^```$", section, re.M | re.S)
            if found == kind]


def feed(init: int, shell: list[str], commands: str) -> str:
    """Feeds the commands to the shell on the host with that init, as a terminal would: a command
    that reads its input swallows the next lines. Returns the output."""
    *first, last = COMMAND.findall(commands)
    done = subprocess.run(
        ["nsenter", "-t", str(init), "-a", "-r", "-w", "env", "-i", "HOME=/root", "LC_ALL=C.UTF-8",
         "PATH=/usr/sbin:/usr/bin", *shell],
        input=f"{''.join(first)}{{ {last}}} && echo pasted\n", stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT, text=True, timeout=5 * MOST_SECONDS, check=False)
    assert done.stdout.endswith("pasted\n"), f"{commands}{done.stdout}"
    return done.stdout.removesuffix("pasted\n")


def paste(init: int, commands: str) -> str:
    """Feeds the commands to a root shell in /root/release."""
    return feed(init, ["sh", "-c", "cd /root/release && exec bash -eo pipefail"], commands)


class Stopwatch:
    """Runs from the first command of a quick start."""

    def __init__(self, block: str) -> None:
        self.commands = COMMAND.findall(block)
        assert "".join(self.commands) == block
        assert 0 < len(self.commands) <= MOST_COMMANDS
        self.began = time.monotonic()
        self.laps: list[str] = []

    def lap(self, what: str) -> None:
        seconds = time.monotonic() - self.began
        self.laps.append(f"{what} after {seconds:.0f} s")
        assert seconds <= MOST_SECONDS, self.report()

    def wait(self, condition: Callable[[], object], what: str) -> None:
        while not condition() and time.monotonic() - self.began <= MOST_SECONDS:
            time.sleep(0.2)
        self.lap(what)

    def report(self) -> str:
        return f"{len(self.commands)} commands; {', '.join(self.laps)}"

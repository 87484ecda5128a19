# SPDX-License-Identifier: MIT
"""Prints FILE:LINE for each notify script in keepalived's configuration. Runs on the hosts."""
import glob
import os
import re
import subprocess
from typing import Iterator, List, Set

DEFAULT_FILES = ["/etc/keepalived/keepalived.conf", "/usr/local/etc/keepalived/keepalived.conf"]
NOTIFY = re.compile(r"notify(_(master|backup|fault|stop|deleted|master_rx_lower_pri|up|down))?"
                    r"|(vrrp_|lvs_)?notify_fifo_script")
USE_FILE = re.compile(r"\0(?:-[a-zA-Z]*?f\0?|--use-file[=\0])([^\0]+)")
INCLUDE = re.compile(r"include[rmwba]?")
WORD = re.compile(r'"[^"]*"|[#!].*|[^\s"#!]+')


def read(path: str) -> str:
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            return file.read()
    except OSError:
        return ""


def expand_braces(pattern: str) -> List[str]:
    found = re.search(r"\{([^{}]*)\}", pattern)
    if not found:
        return [pattern]
    return [expanded for choice in found.group(1).split(",")
            for expanded in expand_braces(pattern[:found.start()] + choice + pattern[found.end():])]


def find_scripts(path: str, seen: Set[str]) -> Iterator[str]:
    if os.path.realpath(path) in seen:
        return
    seen.add(os.path.realpath(path))
    for number, line in enumerate(read(path).splitlines(), 1):
        # Leaves out a comment, and a condition such as `@HOST`.
        words = [word for word in WORD.findall(line) if word[0] not in "#!@"]
        if len(words) > 1 and INCLUDE.fullmatch(words[0]):
            for pattern in expand_braces(os.path.join(os.path.dirname(path), words[1].strip('"'))):
                for included in sorted(glob.glob(pattern)):
                    yield from find_scripts(included, seen)
        elif any(NOTIFY.fullmatch(word) and before in ("{", "}")
                 for before, word in zip(["{"] + words, words)):
            yield f"{path}:{number}"


def main() -> None:
    pid = subprocess.run(["systemctl", "show", "--value", "-p", "MainPID", "keepalived"],
                         stdout=subprocess.PIPE, universal_newlines=True).stdout.strip()
    option = USE_FILE.search(read(f"/proc/{pid}/cmdline"))
    default = next(filter(os.path.exists, DEFAULT_FILES), DEFAULT_FILES[0])
    for place in find_scripts(option.group(1) if option else default, set()):
        print(place)


if __name__ == "__main__":
    main()

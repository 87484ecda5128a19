# SPDX-License-Identifier: MIT
"""Queries about systemd's units, which watch_service.py and restore_units.py share.

A host gets a script on standard input, and cannot import this file. vars/main.yml therefore puts
its text before the script, and deletes the script's `from systemd_units import (...)`.
"""
import re
import subprocess
import time
from typing import Any, Callable, Dict, List, Set

Json = Dict[str, Any]

POLL_SECONDS = 0.5
KEEPALIVED = "keepalived.service"


def run(*command: str) -> str:
    try:
        return subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              encoding="utf-8", errors="replace").stdout
    except OSError:
        return ""


def wait_until(condition: Callable[[], object], seconds: float) -> bool:
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(POLL_SECONDS)
    return True


def get_property(unit: str, name: str) -> str:
    return run("systemctl", "show", "--value", "-p", name, "--", unit).strip()


def is_active(unit: str) -> bool:
    return get_property(unit, "ActiveState") in ("active", "reloading")


def has_timer(unit: str) -> bool:
    return ".timer" in get_property(unit, "TriggeredBy")


def list_active_units() -> Set[str]:
    """Leaves out the managers of login sessions, which come and go with Ansible's connections."""
    lines = run("systemctl", "list-units", "--plain", "--no-legend", "--full",
                "--state=active,reloading", "--type=service,socket,target").splitlines()
    return {line.split()[0] for line in lines
            if line.strip() and not line.startswith(("user@", "user-runtime-dir@", "vipgossip"))}


def list_stopped_units(request: Json) -> List[str]:
    return sorted(set(request["own"]["units"]) - list_active_units())


def list_jobs(kind: str) -> Set[str]:
    return set(re.findall(rf"(\S+) +{kind} ", run("systemctl", "list-jobs", "--no-legend")))

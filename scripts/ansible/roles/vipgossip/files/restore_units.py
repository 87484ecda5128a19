# SPDX-License-Identifier: MIT
"""Starts the units that the switch from keepalived has stopped, when the switch is rolled back.

Runs on the hosts, with Python 3.6 or later. The argument is a JSON object, which
tasks/switch_restore.yml writes; its `own` is the result of snapshot() in watch_service.py. Prints
the result as a JSON object.
"""
import json
import re
import sys
from typing import Callable, Set

from systemd_units import (KEEPALIVED, Json, get_property, has_timer, is_active, list_jobs,
                           list_stopped_units, run, wait_until)

MASTER_SECONDS = 10
# The value of ExecMainCode for a process that a signal has ended.
CLD_KILLED = "2"


def list_addresses() -> Set[str]:
    return set(re.findall(r"inet6? ([^/ ]+)", run("ip", "-o", "address", "show")))


def is_enabled(unit: str) -> bool:
    return get_property(unit, "UnitFileState") == "enabled"


def was_killed(unit: str) -> bool:
    """Returns True if another process has killed the unit, as `pkill` in a script does."""
    return (get_property(unit, "ExecMainCode") == CLD_KILLED
            and get_property(unit, "Result") in ("success", "signal"))


def is_meant_to_stay(unit: str) -> bool:
    return (get_property(unit, "RemainAfterExit") == "yes"
            or get_property(unit, "Restart") == "always"
            or (is_enabled(unit) and not has_timer(unit)))


def list_finished_jobs(request: Json) -> Set[str]:
    """Returns the units that have ended by themselves since snapshot().

    Only the journal shows whether systemd was told to stop a unit: a server then exits with 0, as a
    job does. A script can also stop a server without systemd, so a server is never a job.

    The playbook has stopped at least one unit by now. If the journal shows no stop at all, it does
    not record stops, and only a unit that has a timer counts as a job.
    """
    entries = run("journalctl", "--quiet", "--output=json", f"--since=@{request['own']['time']}",
                  "_PID=1", "JOB_TYPE=stop").splitlines()
    told_to_stop = {json.loads(entry).get("UNIT") for entry in entries}
    return {unit for unit in list_stopped_units(request)
            if unit.endswith(".service") and unit not in request["own"]["servers"]
            and (unit not in told_to_stop if told_to_stop else has_timer(unit))
            and not was_killed(unit) and not is_meant_to_stay(unit)}


def restore(request: Json) -> Json:
    """Starts the units that the switch has stopped, after keepalived has been started."""
    started: Set[str] = set()

    def start(is_due: Callable[[str], bool]) -> None:
        finished = list_finished_jobs(request)
        for unit in sorted(set(list_stopped_units(request)) - finished - started):
            # A unit that has only stopped along with a job would start that job again.
            if (is_due(unit) and finished.isdisjoint(get_property(unit, "BindsTo").split())
                    and get_property(unit, "StopWhenUnneeded") != "yes"):
                run("systemctl", "reset-failed", "--", unit)
                run("systemctl", "start", "--no-block", "--", unit)
                started.add(unit)

    start(is_enabled)
    # Any other unit may be meant for a master only. The host that goes first starts it in any case,
    # because keepalived may track the unit, and not become master without it.
    is_master = wait_until(lambda: list_addresses() >= set(request["addresses"]), MASTER_SECONDS)
    if is_master or request["is_first"]:
        start(lambda _: True)
    wait_until(lambda: list_jobs("start").isdisjoint(started), int(request["seconds"]))
    return {"started": sorted(started), "down": sorted(started & set(list_stopped_units(request))),
            "finished": sorted(list_finished_jobs(request) - started),
            "has_keepalived": is_active(KEEPALIVED)}


if __name__ == "__main__":
    print(json.dumps(restore(json.loads(sys.argv[1]))))

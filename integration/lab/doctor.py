# SPDX-License-Identifier: MIT
"""Runs `vipgossip doctor` on a node's host."""
import json
import os
import subprocess
from typing import Any, Iterable

from lab import daemon, paths


def run_doctor(node: daemon.Vipgossip, *arguments: str, before: Iterable[str] = (),
               env: dict[str, str] | None = None) -> subprocess.CompletedProcess[str]:
    """The finished process of `vipgossip doctor` on that node's host."""
    command = node.host.ns.command(*before, str(paths.TOOL), "doctor", *arguments)
    return subprocess.run(command, capture_output=True, text=True, timeout=30, check=False,
                          env={**os.environ, **env} if env else None)


def doctor(node: daemon.Vipgossip, *arguments: str, **options: Any) -> dict[str, Any]:
    """Check name to its line of the JSON; "result" is that of the whole, "self" the node."""
    if not options.get("env"):
        arguments = ("-c", str(node.file), *arguments)
    done = run_doctor(node, "--json", *arguments, **options)
    answer = json.loads(done.stdout)
    assert done.returncode == {"ok": 0, "warn": 1, "fail": 2}[answer["result"]], done.stderr
    lines = {line["name"]: line for line in answer["checks"]}
    assert len(lines) == len(answer["checks"]) >= 15
    return {**lines, "result": answer["result"], "self": answer["node"]}


def assert_line(line: dict[str, Any], result: str, *words: str) -> None:
    text = f"{line['detail']} | {line['remedy']}"
    assert line["result"] == result, text
    for word in words:
        assert word in text, text
    if result in ("warn", "fail"):
        assert line["remedy"], text

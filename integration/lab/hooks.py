# SPDX-License-Identifier: MIT
"""Stand-ins for what the checker runs: a hook, the server that it calls, and systemctl."""
import json
import os
from typing import Any, Callable, Iterator

import pytest

from lab import answering, paths
from lab.cluster import Cluster

RECORDER = """#!/bin/sh
{recipe}
read -r json
echo "$(env | grep ^VIPGOSSIP_ | sort | tr '\\n' ';')$json" >> {directory}/calls
"""
SYSTEMCTL = """#!/bin/sh
[ "$1" != show ] || exec cat {states}
echo "$*" >> {log}
[ ! -e {refusal} ] || {{ cat {refusal} >&2; exit 1; }}
"""


class Hook:
    """A program that writes down how it was called."""

    def __init__(self, node: Any, recipe: str = "") -> None:
        self.program = node.directory / "hook"
        self.calls_file = node.directory / "calls"
        self.program.write_text(RECORDER.format(recipe=recipe, directory=node.directory))
        self.program.chmod(0o755)

    def calls(self) -> list[tuple[dict[str, str], Any]]:
        """Environment and JSON of each call that is done."""
        if not self.calls_file.exists():
            return []
        found = []
        for line in self.calls_file.read_text().splitlines():
            variables, _, data = line.partition("{")
            found.append((dict(one.split("=", 1) for one in variables.split(";") if one),
                          json.loads("{" + data)))
        return found

    def events(self) -> list[str]:
        return [data["event"] for _, data in self.calls()]


def with_hooks(make_cluster: Callable[..., Cluster], nodes: int = 2, recipe: str = "",
               **changes: Any) -> tuple[Cluster, dict[str, Hook]]:
    cluster = make_cluster(nodes, **changes)
    hooks = {}
    for name, node in cluster.nodes.items():
        hooks[name] = Hook(node, recipe)
        node.write_config({**cluster.config, "hook": [str(hooks[name].program), "argument"]})
    return cluster, hooks


@pytest.fixture
def api(request: pytest.FixtureRequest) -> Iterator[Callable[..., answering.Answering]]:
    """Starts what a hook talks to, on port 9100 of a host."""
    opened = []

    def start(cluster: Cluster, host: str, answers: dict[str, Any]) -> answering.Answering:
        opened.append(answering.Answering(9100, answers, ns=cluster.net.hosts[host].ns))
        return opened[-1]

    yield start
    for one in opened:
        one.close()


def example(name: str) -> str:
    return str(paths.ROOT / "scripts/hooks" / name)


class Systemd:
    """In place of systemctl on one host."""

    def __init__(self, node: Any) -> None:
        if not os.path.exists("/usr/bin/systemctl"):
            pytest.skip("there is no systemctl to stand in for")
        self.log = node.directory / "systemctl.log"
        self.refusal = node.directory / "refusal"
        program = node.directory / "systemctl"
        self.states = node.directory / "unit-states"  # what `systemctl show` prints
        self.states.touch()
        self.states.chmod(0o644)
        program.write_text(SYSTEMCTL.format(log=self.log, refusal=self.refusal, states=self.states))
        program.chmod(0o755)
        self.log.touch()
        self.log.chmod(0o666)
        node.directory.chmod(0o755)
        node.replace_systemctl(program)

    def orders(self) -> list[str]:
        return self.log.read_text().splitlines()

# SPDX-License-Identifier: MIT
"""A check has no privilege for ping, and status says so instead of blaming the service. The
remedies depend on the unit, so hooks/test_scripts_under_systemd.py tests them."""
import shutil

import pytest

from lab import parity

pytestmark = [pytest.mark.root("run a program with a file capability"),
              pytest.mark.skipif(not shutil.which("ping"), reason="ping is not installed")]


@pytest.fixture
def start(make_cluster):
    """Starts a node whose check is a script with that line. Returns once the check has failed."""
    cluster = make_cluster(1, min_nodes=1, fail_open=False)
    node = cluster["n1"]

    def start_with(line):
        (directory / "check").write_text(f"#!/bin/sh\n{line}\n")
        check = {"exec": [str(directory / "check")], "interval": "200ms", "timeout": "2s"}
        node.write_config({**cluster.config, "check": {"router": check}})
        cluster.start()
        cluster.wait_until(lambda: "check_failed" in (node.status() or {}).get("problem_codes", ()),
                           "the check fails")
        return node

    with parity.scripts() as directory:
        yield start_with


@pytest.mark.parametrize("output", ("", ">/dev/null 2>&1"), ids=("loud", "silent"))
def test_status_names_the_privilege_and_not_the_service(start, output):
    node = start(f"ping -c 1 -W 1 127.0.0.1 {output} || exit 1")
    text = " ".join(node.tool("status").stdout.split())
    assert "ping lacks a privilege" in text and "`gateway` check" in text
    assert "repair" not in text + str(node.status()["problem_remedies"])


def test_a_check_that_only_mentions_ping_blames_the_service(start):
    node = start("echo no reply to ping; exit 1")
    assert node.status()["checks"][0]["detail"] == "exit code 1: no reply to ping"
    assert "repair the checked service" in str(node.status()["problem_remedies"])

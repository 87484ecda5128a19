# SPDX-License-Identifier: MIT
"""A check has no privilege for ping, and status says so instead of blaming the service."""
import shutil

import pytest

from lab import parity

pytestmark = [pytest.mark.root("run a program with a file capability"),
              pytest.mark.skipif(not shutil.which("ping"), reason="ping is not installed")]

# Without CAP_SETPCAP the daemon cannot empty the bounding set, which then is that of the unit.
AS_UNDER_SYSTEMD = ["setpriv", "--bounding-set=-setpcap"]


@pytest.fixture
def start(make_cluster):
    """Starts a node whose check is a script with that line. Returns once the check has failed."""
    cluster = make_cluster(1, min_nodes=1, fail_open=False)
    node = cluster["n1"]

    def start_with(line, prefix=()):
        (directory / "check").write_text(f"#!/bin/sh\n{line}\n")
        check = {"exec": [str(directory / "check")], "interval": "200ms", "timeout": "2s"}
        node.write_config({**cluster.config, "check": {"router": check}})
        command = node.command
        node.command = lambda: [*prefix, *command()]
        cluster.start()
        cluster.wait_until(lambda: "check_failed" in (node.status() or {}).get("problem_codes", ()),
                           "the check fails")
        return cluster, node

    with parity.scripts() as directory:
        yield start_with


@pytest.mark.parametrize("prefix", ((), AS_UNDER_SYSTEMD), ids=("as root", "as under systemd"))
@pytest.mark.parametrize("output", ("", ">/dev/null 2>&1"), ids=("loud", "silent"))
def test_status_names_the_privilege_and_not_the_service(start, prefix, output):
    _, node = start(f"ping -c 1 -W 1 127.0.0.1 {output} || exit 1", prefix)
    text = " ".join(node.tool("status").stdout.split())
    assert "ping lacks a privilege" in text and "`gateway` check" in text
    assert "repair" not in text + str(node.status()["problem_remedies"])


def test_the_sysctl_that_status_names_lets_the_check_pass(start):
    cluster, node = start("ping -c 1 -W 1 127.0.0.1", AS_UNDER_SYSTEMD)
    assert 'net.ipv4.ping_group_range to "0 2147483647"' in node.status()["problem_remedies"][0]
    node.host.ns.run("sysctl", "net.ipv4.ping_group_range=0 2147483647")
    cluster.wait_holder("n1")


def test_a_check_that_only_mentions_ping_blames_the_service(start):
    _, node = start("echo no reply to ping; exit 1")
    assert node.status()["checks"][0]["detail"] == "exit code 1: no reply to ping"
    assert "repair the checked service" in str(node.status()["problem_remedies"])

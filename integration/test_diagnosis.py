# SPDX-License-Identifier: MIT
"""Every node names the real cause of a move, and a fault that is over is not reported any more."""
import json
import re
import subprocess
import sys

import pytest

from lab import cluster as lab
from lab import daemon

NODES = ("n1", "n2", "n3")


def wait_reason(cluster, code, text):
    for name in NODES:
        def says(node=cluster[name]):
            return (node.vip()["reason_code"], node.vip()["reason"]) == (code, text)
        cluster.wait_until(says, f"{name} says: {text}")
        events = map(json.loads, cluster[name].tool("events", "--json").stdout.splitlines())
        move = [event for event in events if event["kind"] == "holder"][-1]
        assert (move["reason_code"], move["reason"]) == (code, text)


def wait_codes(cluster, name, codes, seconds=15):
    cluster.wait_until(lambda: cluster[name].status()["problem_codes"] == codes,
                       f"{name} reports {codes}", seconds)


def test_every_node_names_the_cause_of_a_move(make_cluster):
    cluster = make_cluster(3, check={
        "always": {"exec": ["/bin/true"]},
        "proxy": {"tcp": "127.0.0.1:1", "interval": "100ms"}})
    listen = ("import socket\ns = socket.create_server(('127.0.0.1', 1))\n"
              "while True: s.accept()[0].close()")
    servers = {}

    def serve(name):
        servers[name] = subprocess.Popen(
            cluster[name].host.ns.command(sys.executable, "-c", listen))

    def stop(name):
        servers[name].kill()
        servers[name].wait()
    for name in NODES:
        serve(name)
        cluster.closers.append(lambda name=name: stop(name))
    cluster.start()
    cluster.settle("n1", seconds=30)
    stop("n1")
    wait_reason(cluster, "check_failed", "check proxy failed on n1")
    assert cluster["n3"].status()["problems"] == ["node n1 is unhealthy: check proxy failed"]
    serve("n1")
    wait_reason(cluster, "preempted", "n1 has a higher priority than n2")
    assert cluster["n1"].tool("drain").returncode == 0
    wait_reason(cluster, "holder_drained", "n1 was drained")


def test_a_holder_with_another_key_is_not_blamed_on_the_network(three):
    three.wait_stable()
    three["n1"].write_key(lab.keygen())
    assert "applied: cluster key changed" in three["n1"].tool("reload").stdout
    wait_codes(three, "n1", ["key_mismatch"])
    wait_codes(three, "n2", ["holder_unheard", "key_mismatch"])
    for name in NODES:
        assert not re.search("firewall|UDP|port|outside", three[name].tool("status").stdout)
    three["n1"].write_key(three.key)
    assert three["n1"].tool("reload").returncode == 0
    for name in NODES:
        wait_codes(three, name, [])
        three.wait_until(lambda node=three[name]: "Note:" not in node.tool("status").stdout,
                         f"{name} has no note", 5)


@pytest.mark.long
def test_the_alarm_ends_soon_after_a_clone_is_switched_off(three):
    clone = daemon.Vipgossip(three.net.add_host("clone", 1), three.directory / "clone")
    clone.write_key(three.key)
    clone.write_config(three.config)
    three.closers.append(clone.close)
    clone.start()
    three.wait_until(lambda: "duplicate_node" in three["n3"].status()["problem_codes"],
                     "n3 reports the clone", 60)
    three.net.switch.ip("link set clone down")
    clone.kill()
    three.wait_until(lambda: all(three[name].status()["status"] != "critical" for name in NODES),
                     "no node is CRITICAL", 25)

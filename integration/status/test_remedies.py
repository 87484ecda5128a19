# SPDX-License-Identifier: MIT
"""Situations in which the obvious remedy would do harm. What is printed is followed literally."""
import re
import subprocess

import pytest

from lab import cluster as lab
from lab import config, paths, remedy, timing

MAIL = "10.77.0.101"
NODES = ("n1", "n2", "n3")


def remedy_for(cluster, name, code):
    def found():
        status = cluster[name].status() or {}
        return dict(zip(status.get("problem_codes", []), status.get("problem_remedies", [])))
    cluster.wait_until(lambda: code in found(), f"{name} reports {code}")
    return found()[code]


def wait_ok(cluster, *names):
    cluster.wait_until(lambda: all(cluster[name].tool("status").returncode == 0 for name in names),
                       "all is well", 15)


def open_config(cluster, address=lab.VIP):
    return {**{key: value for key, value in cluster.config.items() if key != "node"},
            "vip": {"web": {"address": [address]}}}


@timing.sensitive()
def test_a_rollout_is_not_undone_and_a_file_that_was_not_read_means_reload(three):
    new = config.merge(three.config, {"vip": {"mail": {"address": [MAIL]}}})
    three["n1"].write_config(new)
    assert three["n1"].tool("reload").returncode == 0
    person = remedy.Person(three)
    for name in NODES:
        told = remedy_for(three, name, "config_mismatch")
        assert f"'vipgossipd -t -v -c {three[name].file}' on {name}" in told
        person.read(told, name)
    assert MAIL in three["n1"].file.read_text()
    for name in ("n2", "n3"):
        three[name].write_config(new)
    assert f"Note: {three['n2'].file} has changed" in three["n2"].tool("status").stdout
    told = remedy_for(three, "n2", "config_mismatch")
    assert told.startswith(f"{three['n2'].file} has changed"), told
    command = re.search("run 'vipgossip (.*)' on n2", told)[1]
    subprocess.run([paths.TOOL, *command.split()], check=True, timeout=20)
    person.read(remedy_for(three, "n1", "config_mismatch"), "n1")
    wait_ok(three, *NODES)
    assert len(three.holders(MAIL)) == 1
    assert not any("has changed" in three[name].tool("status").stdout for name in NODES)


@timing.sensitive()
def test_the_section_of_a_new_node_is_added_only_where_it_is_missing(make_cluster):
    cluster = make_cluster(3)
    old = {name: node for name, node in cluster.config["node"].items() if name != "n3"}
    for name in old:
        cluster[name].write_config({**cluster.config, "node": old})
    cluster.start()
    told = remedy_for(cluster, "n3", "join_refused")
    section = told.rsplit(": ", 1)[1]
    for node in cluster.nodes.values():
        text = node.file.read_text()
        if "on every node that lacks it" not in told or 'node "n3"' not in text:
            node.file.write_text(f"{text}{section}\n")
        assert node.tool("reload").returncode == 0
    wait_ok(cluster, *NODES)


@timing.sensitive()
def test_a_lone_node_suspects_a_peer_with_another_key_and_leaves_it_the_vip(make_cluster):
    cluster = make_cluster(2)
    for node in cluster.nodes.values():
        node.write_config(open_config(cluster))
    cluster["n1"].start("-n", "n1")
    cluster.wait_holder("n1")
    cluster["n2"].write_key(lab.keygen())
    cluster["n2"].start("-n", "n2")
    cluster.wait_until(lambda: "another key or name was heard" in remedy_for(
        cluster, "n2", "address_conflict"), "n2 has heard the other key")
    told = remedy_for(cluster, "n2", "address_conflict")
    person = remedy.Person(cluster)
    person.others[cluster["n1"].host.mac] = cluster["n1"]
    assert "UDP port 7112" in told and "same cluster key" in told
    person.read(told, "n2")
    cluster["n2"].write_key(cluster.key)
    assert cluster["n2"].tool("reload").returncode == 0
    cluster.wait_until(lambda: len(cluster["n1"].status()["nodes"]) == 2, "the nodes meet")
    assert cluster["n1"].vip()["foreign_removals"] == 0


@pytest.mark.root("rewrite packets")
@timing.sensitive()
def test_a_host_whose_own_address_is_the_vip_keeps_it(make_cluster):
    cluster = make_cluster(1)
    node = cluster["n1"]
    node.host.ns.ip("addr flush dev eth0 to fd77::/16")
    node.write_config(open_config(cluster, node.host.v4))
    node.start("-n", "n1")
    assert "unused address" in remedy_for(cluster, "n1", "waiting_for_address")
    lines = remedy.doctor(node)
    assert {line["name"] for line in lines} == {"daemon", "address"}
    for line in lines:
        assert "unused address" in line["remedy"]
        remedy.Person(cluster).follow(line["remedy"], "n1")
    assert f" {node.host.v4}/" in node.host.ns.run("ip", "address")
    assert "address del" not in node.log_text()

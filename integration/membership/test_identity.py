# SPDX-License-Identifier: MIT
"""Open clusters: host names with a domain, late and shared host names, clones, staging copies."""
import re
import shutil
import subprocess

import pytest

from lab import cluster as lab_cluster, config, timing
from lab.members import listed, name_host, wait_listed, wait_problem

VIP = lab_cluster.VIP
STAGING = "10.77.0.101"


@pytest.fixture
def make_hosts(make_cluster):
    """Hosts n1..nN with these host names, and a file that lists no address."""
    def make(*names, **changes):
        cluster = make_cluster(len(names))
        cluster.config = config.merge({**cluster.config, "node": {}}, changes)
        for node, name in zip(cluster.nodes.values(), names):
            node.write_config(cluster.config)
            name_host(node, name)
        return cluster
    return make


def wait_met(cluster):
    def alive(name):
        return sum(one["state"] == "alive" for one in listed(cluster[name]).values())
    running = cluster.running()
    cluster.wait_until(lambda: all(alive(one) == len(running) for one in running), "all have met")


def set_host_name(node, name):
    subprocess.run(["nsenter", f"--uts=/proc/{node.process.pid}/ns/uts", "hostname", name],
                   check=True)


def configure_name(node, name):
    command = node.command
    node.command = lambda: [*command(), "-n", name]


def wait_stored(cluster, name, standing):
    file = cluster[name].state / "identity"
    cluster.wait_until(lambda: file.exists() and file.read_text().endswith(f" {standing}\n"),
                       f"{name} has stored: {standing}")


def start_clone(cluster):
    """n3 starts with `-n a` from the disk of n1, which is called a and holds the VIP."""
    cluster.start("n1").wait_holder("n1")
    wait_met(cluster.start("n2"))
    wait_stored(cluster, "n1", "own")
    shutil.copytree(cluster["n1"].state, cluster["n3"].state)
    configure_name(cluster["n3"], "a")
    wait_stored(cluster.start("n3"), "n3", "refused")


@pytest.mark.main_path
@timing.sensitive()
def test_names_match_a_host_with_a_domain_and_a_misspelt_one_is_reported(make_hosts):
    cluster = make_hosts("a.example.org", "B.example.org", "w.example.org",
                         node={"bb": {"priority": 200}, "w": {"witness": True}})
    cluster.start("n1").wait_holder("n1")
    wait_met(cluster.start("n2", "n3"))
    wait_problem(cluster, "n1", 'the name "bb" in the configuration matches no node')
    assert listed(cluster["n1"])["w.example.org"]["witness"]
    for node in cluster.nodes.values():
        node.write_config(config.merge(cluster.config,
                                       {"node": {"bb": None, "b": {"priority": 200}}}))
        assert node.tool("reload").returncode == 0
        assert node.status()["unmatched_names"] == []
    cluster.wait_holder("n2")
    cluster["n1"].stop_cleanly()
    cluster.wait_alive("n2", "a.example.org", "left")
    assert cluster["n2"].tool("forget", "A").stdout.startswith("a.example.org was removed")
    cluster.assert_no_overlap(beyond_ms=5)


@timing.sensitive()
def test_an_ambiguous_name_is_reported_and_not_guessed(make_hosts):
    cluster = make_hosts("b.one.org", "b.two.org", node={"b": {"priority": 200}})
    cluster.start("n1").wait_holder("n1")
    wait_met(cluster.start("n2"))
    wait_problem(cluster, "n1", 'the name "b" in the configuration is ambiguous')
    assert "matches 2 nodes" in cluster["n1"].tool("forget", "b").stderr
    for node in cluster.nodes.values():
        node.write_config({**cluster.config, "node": {"b.two.org": {"priority": 200}}})
        assert node.tool("reload").returncode == 0
        assert "ambiguous_name" not in node.status()["problem_codes"]
    cluster.wait_holder("n2")


@timing.sensitive()
def test_a_host_name_that_comes_before_or_after_the_address_is_used(make_hosts):
    cluster = make_hosts("localhost", "localhost", node={"a": {"priority": 200}})
    host = cluster.net.hosts["n2"]
    host.ns.ip(f"addr del {host.v4}/16 dev eth0")
    cluster.start().wait_holder("n1")
    wait_problem(cluster, "n2", "an address on the link of a VIP")
    set_host_name(cluster["n2"], "b")
    host.add_address(f"{host.v4}/16")
    wait_listed(cluster, "b", "localhost")
    wait_met(cluster)
    set_host_name(cluster["n1"], "a")
    wait_listed(cluster, "a", "b")
    cluster.wait_holder("n1")
    assert cluster["n1"].tool("reload").returncode == 0
    cluster["n1"].stop_cleanly()
    cluster.wait_holder("n2")
    cluster.assert_no_overlap(beyond_ms=5)


@timing.sensitive()
def test_a_holder_keeps_its_name_and_a_standby_takes_one_that_has_settings(make_hosts):
    cluster = make_hosts("a", "ubuntu", node={"a": {"priority": 200}, "b": {"priority": 150}})
    cluster.start("n1").wait_holder("n1")
    wait_met(cluster.start("n2"))
    set_host_name(cluster["n1"], "a.example.org")
    set_host_name(cluster["n2"], "b")
    wait_listed(cluster, "a", "b")
    cluster.quiet(1, lambda: cluster["n1"].status()["node"] == "a")
    assert "is now called" not in cluster["n1"].log_text()


@pytest.mark.long
def test_two_hosts_whose_default_name_is_replaced_are_two_nodes(make_hosts):
    cluster = make_hosts("ubuntu", "ubuntu")
    cluster.start("n1").wait_holder("n1")
    wait_met(cluster.start("n2"))
    set_host_name(cluster["n1"], "a")
    set_host_name(cluster["n2"], "b")
    wait_listed(cluster, "b", "ubuntu")
    wait_met(cluster)
    assert cluster["n1"].stop() == 0
    cluster.wait_holder("n2")


@timing.sensitive()
def test_a_host_is_no_witness_once_the_one_with_the_exact_name_joins(make_hosts):
    cluster = make_hosts("db.site2.org", "db", node={"db": {"witness": True}})
    cluster.start("n1")
    cluster.quiet(1, lambda: not cluster.holders())
    cluster.start("n2").wait_holder("n1")
    assert cluster["n1"].tool("reload").returncode == 0


@timing.sensitive()
def test_two_hosts_from_one_image_are_two_nodes(make_hosts):
    cluster = make_hosts("raspberrypi", "raspberrypi", vip={"web": {"nodes": ["raspberrypi"]}})
    cluster.start("n1").wait_holder("n1")
    wait_stored(cluster, "n1", "own")
    shutil.copytree(cluster["n1"].state, cluster["n2"].state)
    wait_met(cluster.start("n2"))
    alias = cluster["n2"].status()["node"]
    assert re.fullmatch("raspberrypi-[0-9a-f]{6}", alias)
    assert f"so this one runs as {alias}" in cluster["n2"].tool("status").stdout
    cluster.wait_until(lambda: not any(node.status()["problems"]
                                       for node in cluster.nodes.values()), "no problem is left")
    assert cluster["n2"].tool("reload").returncode == 0
    assert cluster["n1"].tool("drain").returncode == 0
    cluster.wait_holder("n2")
    for node in cluster.nodes.values():
        node.stop_cleanly()
    cluster.start("n2").wait_holder("n2")
    assert cluster["n2"].status()["node"] == alias
    wait_met(cluster.start("n1"))
    wait_listed(cluster, "raspberrypi", alias)
    cluster.assert_no_overlap(beyond_ms=5)


@timing.sensitive()
def test_a_clone_stays_out_while_the_original_reboots_and_joins_once_renamed(make_hosts):
    cluster = make_hosts("a", "b", "a", node={"a": {"priority": 200}})
    start_clone(cluster)
    wait_problem(cluster, "n2", "if 10.77.0.3 is a copy, give it a host name of its own")
    cluster["n1"].stop_cleanly()
    cluster.wait_holder("n2")
    cluster["n3"].stop_cleanly()
    wait_problem(cluster.start("n3"), "n3", "if this host is a copy, give it a host name")
    cluster.quiet(1, lambda: cluster.holders() == {"n2"})
    assert listed(cluster["n2"])["a"]["addresses"] == ["10.77.0.1"]
    cluster.start("n1").wait_holder("n1")
    cluster["n3"].stop_cleanly()
    name_host(cluster["n3"], "c")
    wait_met(cluster.start("n3"))
    cluster.assert_no_overlap(beyond_ms=5)
    assert cluster.holders() == {"n1"}


@pytest.mark.long
@pytest.mark.parametrize("has_third", [True, False], ids=("forget", "delete"))
def test_a_clone_replaces_the_original_when_the_operator_says_so(make_hosts, has_third):
    # Without a delay of its own, the VIP would wait for a minute after the clone's boot.
    cluster = make_hosts("a", "b", "a", node={"a": {"priority": 200}},
                         vip={"web": {"preempt_delay": "0s"}})
    start_clone(cluster)
    remedy = cluster["n3"].status()["problem_remedies"][0]
    assert cluster["n1"].stop() == 0
    cluster.wait_alive("n2", "a", "left")
    if has_third:
        assert "forget a" in remedy and cluster["n2"].tool("forget", "a").returncode == 0
    else:
        assert cluster["n2"].stop() == 0
        assert f"delete {cluster['n3'].state}/identity here and restart" in remedy
        (cluster["n3"].state / "identity").unlink()
        assert cluster["n3"].stop() == 0
        cluster.start("n3")
    cluster.wait_holder("n3")
    wait_stored(cluster, "n3", "own")
    assert "outside the cluster" not in cluster["n2"].log_text()


@pytest.mark.long
def test_a_clone_serves_while_the_cluster_is_away_and_gives_way_to_the_original(make_hosts):
    cluster = make_hosts("a", "b", "a", node={"a": {"priority": 200}})
    start_clone(cluster)
    assert cluster["n2"].stop() == 0 and cluster["n1"].stop() == 0
    cluster.wait_until(lambda: cluster.holders() == {"n3"}, "the clone serves", seconds=15)
    wait_problem(cluster, "n3", "another host, which does not answer now")
    cluster.start("n1").wait_holder("n1")
    wait_problem(cluster, "n3", "the host at 10.77.0.1 has the same name")
    assert cluster.dual_ms() < 5


@pytest.mark.long
@pytest.mark.two_holders("the kernel of a killed holder")
def test_a_disk_that_moves_to_another_machine_keeps_its_name(make_hosts):
    # Without a delay of its own, the VIP would stay on b for a minute after the new machine's boot.
    cluster = make_hosts("a", "b", "a", node={"a": {"priority": 200}},
                         vip={"web": {"preempt_delay": "0s"}})
    wait_met(cluster.start("n1", "n2"))
    cluster.wait_holder("n1")
    wait_stored(cluster, "n1", "own")
    cluster["n1"].kill()
    shutil.copytree(cluster["n1"].state, cluster["n3"].state)
    cluster.start("n3").wait_holder("n3")
    assert cluster["n3"].status()["node"] == "a"


@pytest.mark.two_holders("the kernel of a killed holder")
@timing.sensitive()
def test_a_staging_copy_takes_nothing_and_leaves_when_told_how(make_hosts):
    cluster = make_hosts("a", "b", "staging", node={"staging": {"priority": 250}})
    staging = config.merge(cluster.config, {"vip": {"web": {"address": [STAGING]}}})
    cluster["n3"].write_config(staging)
    cluster.start("n1").wait_holder("n1")
    wait_met(cluster.start("n2"))
    wait_met(cluster.start("n3"))
    wait_problem(cluster, "n2", "VIP web has other addresses on staging than in the cluster")
    wait_problem(cluster, "n3", f"VIP web has the address {STAGING}")
    assert [cluster[name].tool("status").returncode for name in ("n2", "n3")] == [1, 2]
    cluster["n1"].kill()
    cluster.wait_holder("n2")
    assert cluster.changes(STAGING) == 0
    wait_problem(cluster, "n3", "set another `cluster` in")
    cluster["n3"].stop_cleanly()
    cluster["n3"].write_config({**staging, "cluster": "staging"})
    cluster.start("n3").wait_holder("n3", STAGING)
    assert cluster.holders() == {"n2"}

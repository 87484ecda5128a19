# SPDX-License-Identifier: MIT
"""Open clusters: a key and a VIP are the whole configuration."""
import json
import os
import signal
import time

import pytest

from lab import cluster as lab_cluster, config, earlier, mock_docker, network, paths, timing, wire
from lab.members import FAST, listed, name_host, wait_listed, wait_problem

VIP = lab_cluster.VIP


@pytest.mark.two_holders("the kernel of a killed holder")
@pytest.mark.main_path
@timing.sensitive()
def test_hosts_that_start_together_have_one_holder_and_fail_over(make_open):
    cluster = make_open(3).start()
    cluster.settle("n1")
    cluster.assert_no_overlap()
    assert listed(cluster["n3"])["n1"]["priority"] == 200
    doctor = json.loads(cluster.net.hosts["n2"].ns.run(
        paths.TOOL, "doctor", "--json", "-c", cluster["n2"].file, check=False))
    assert {one["name"]: one["result"] for one in doctor["checks"]
            if one["name"] in ("node", "port", "members", "agreement", "peers")} == {
                "node": "ok", "port": "ok", "members": "ok", "agreement": "ok", "peers": "ok"}
    cluster["n1"].kill()
    cluster.wait_until(lambda: cluster.holders() - {"n1"}, "another node holds")


@pytest.mark.main_path
def test_a_host_that_joins_moves_nothing_unless_it_is_preferred(make_open):
    cluster = make_open(4).start("n2")
    cluster.settle("n2")
    cluster.undisturbed(lambda: cluster.start("n3", "n4").settle("n2"))
    cluster.start("n1").settle("n1")
    cluster.assert_no_overlap(beyond_ms=5)


def test_a_host_without_a_file_joins_when_its_address_comes(make_open):
    cluster = make_open(2)
    cluster["n1"].write_config({**cluster.config, "cluster": "vipgossip",
                                "vip": {"vip": {"address": [VIP]}}})
    cluster.start("n1").wait_holder("n1")
    host = cluster.net.hosts["n2"]
    host.ns.ip(f"addr del {host.v4}/16 dev eth0")
    cluster["n2"].start_without_file(VIRTUAL_IPS=VIP, NODE="n2", PRIORITIES="n2=250",
                                     INTERVAL="200ms")
    wait_problem(cluster, "n2", "an address on the link of a VIP")
    host.add_address(f"{host.v4}/16")
    cluster.wait_holder("n2")
    cluster.assert_no_overlap(beyond_ms=5)


@timing.sensitive()
def test_a_host_joins_while_the_key_is_replaced(make_open):
    cluster = make_open(3).start("n1", "n2")
    cluster.settle("n1")
    new = lab_cluster.keygen()
    for name in ("n1", "n2"):
        cluster[name].write_key(cluster.key + new)
        assert cluster[name].tool("reload").returncode == 0
    cluster["n3"].write_key(new + cluster.key)
    cluster.undisturbed(lambda: cluster.start("n3").settle("n1"))


def test_ipv6_alone_is_enough(make_open):
    vip = "fd77::100"
    cluster = make_open(2, vip={"web": {"address": [vip]}})
    for host in cluster.net.hosts.values():
        host.ns.ip(f"addr del {host.v4}/16 dev eth0")
    cluster.start().settle("n1", vip)


def test_one_seed_is_enough_and_a_restart_needs_none(make_open):
    cluster = make_open(3, broadcasts=False, join=["10.77.0.3"]).start()
    cluster.settle("n1")
    cluster.wait_until(lambda: all(len((node.state / "members").read_text().splitlines()) == 3
                                   for node in cluster.nodes.values()), "the members are stored")
    for node in cluster.nodes.values():
        node.stop_cleanly()
    cluster.start("n1", "n2").settle("n1")
    cluster.assert_no_overlap(beyond_ms=5)


def test_a_seed_may_be_a_name_that_resolves_late_to_any_address_of_a_node(make_open):
    cluster = make_open(2, broadcasts=False, join=["seed.test"])
    hosts = cluster.directory / "hosts"
    hosts.write_text("")
    name_host(cluster["n2"], "n2", hosts)
    cluster.net.hosts["n1"].add_address("10.77.9.9/16")
    cluster.start("n1").wait_holder("n1")
    cluster.start("n2")
    cluster.wait_until(lambda: "cannot resolve seed.test" in cluster["n2"].log_text(), "a warning")
    hosts.write_text("10.77.9.9 seed.test\n")
    cluster.settle("n1")
    cluster.assert_no_overlap()


@pytest.mark.two_holders("a partition")
def test_groups_that_formed_apart_merge(make_open):
    cluster = make_open(2)
    cluster.net.isolate("n2")
    cluster.start()
    cluster.wait_until(lambda: cluster.holders() == {"n1", "n2"}, "each holds alone")
    cluster.net.heal()
    cluster.settle("n1")


def test_a_running_node_whose_address_changes_stays_the_same_node(make_open):
    cluster = make_open(2).start()
    cluster.settle("n1")
    host = cluster.net.hosts["n2"]
    host.ns.ip(f"addr del {host.v4}/16 dev eth0", "addr add 10.77.0.52/16 dev eth0")
    # If n2 looks between the two commands, it also adopts its IPv6 address.
    cluster.wait_until(
        lambda: set(listed(cluster["n1"])["n2"]["addresses"]) - {host.v6} == {"10.77.0.52"},
        "n1 has the new address")
    cluster.settle("n1")
    cluster["n1"].stop_cleanly()
    cluster.settle("n2")


@timing.sensitive()
def test_a_forgotten_node_is_revived_by_no_replay_and_may_join_again(make_open):
    cluster = make_open(3).start("n1", "n2")
    cluster.settle("n1")
    cluster.start("n3")
    recorded = [payload for source, _, payload in wire.capture(cluster.net, "n3", 40)
                if source == "10.77.0.3"]
    assert any(payload.startswith(b"vd") for payload in recorded)
    cluster.settle("n1")
    refused = cluster["n2"].tool("forget", "n3")
    assert refused.returncode == 1 and "alive" in refused.stderr
    cluster["n3"].stop_cleanly()
    cluster.wait_alive("n2", "n3", "left")
    assert cluster["n2"].tool("forget", "n3").returncode == 0
    wait_listed(cluster, "n1", "n2")
    wire.send(cluster.net.hosts["n3"], "10.77.0.1", recorded * 3)
    cluster.quiet(0.5, lambda: "n3" not in listed(cluster["n1"]))
    cluster.start("n3").settle("n1")


@timing.sensitive()
def test_a_node_that_was_down_learns_who_is_forgotten_after_the_others_restarted(make_open):
    cluster = make_open(3).start()
    cluster.settle("n1")
    files = {name: node.state / "members" for name, node in cluster.nodes.items()}
    cluster.wait_until(lambda: files["n2"].exists() and "n3" in files["n2"].read_text(), "stored")
    for name in ("n2", "n3"):
        cluster[name].stop_cleanly()
    cluster.wait_alive("n1", "n3", "left")
    assert cluster["n1"].tool("forget", "n3").returncode == 0
    cluster.wait_until(lambda: "!" in files["n1"].read_text(), "the tombstone is stored")
    cluster["n1"].stop_cleanly()
    cluster.start("n2")
    wait_listed(cluster, "n1", "n2", "n3")
    cluster.start("n1")
    wait_listed(cluster, "n1", "n2")
    cluster.start("n3").settle("n1")
    cluster.wait_until(lambda: "!" not in files["n1"].read_text(), "the tombstone is dropped")


@pytest.mark.parametrize("stops", [False, True], ids=("running", "stopping"))
@timing.sensitive()
def test_nodes_that_join_while_the_disk_is_slow_are_stored(make_open, stops):
    cluster = make_open(3).start("n1")
    cluster.wait_holder("n1")
    node = cluster["n1"]
    writer, engine = node.pid_of("state"), node.engine_pid()
    os.kill(writer, signal.SIGSTOP)
    try:
        wait_listed(cluster.start("n2"), "n1", "n2")
        wait_listed(cluster.start("n3"), "n1", "n2", "n3")
        if stops:
            node.process.terminate()
            cluster.wait_until(lambda: network.gone(engine), "the engine has ended")
    finally:
        os.kill(writer, signal.SIGCONT)
    file = node.state / "members"
    cluster.wait_until(lambda: file.exists() and "\nn3 " in file.read_text(), "n3 is stored")
    assert "\nn2 " in file.read_text()


@timing.sensitive()
def test_a_reload_while_the_node_waits_for_its_address_keeps_the_tombstones(make_open):
    cluster = make_open(1, join=["10.77.0.3"], node={"n1": {"address": "10.77.0.250"}})
    node = cluster["n1"]
    file = node.state / "members"
    node.state.mkdir()
    file.write_text(f"lab\n!0000abcd {int(time.time())}\n")
    cluster.start().wait_until(node.status, "the daemon replies")
    node.write_config({**cluster.config, "interval": "200ms"})
    assert node.tool("reload").returncode == 0
    node.stop_cleanly()
    assert "!0000abcd " in file.read_text()


@pytest.mark.parametrize("lines, names", [
    ("!1 1\n" * 16, ["gone", "n1"]), ("!1 1\n" * 17, ["n1"]), ("!0 1\n", ["n1"]),
    ("!1\n", ["n1"]), ("!1 4294967296\n", ["n1"])], ids=("16", "17", "id", "short", "time"))
def test_stored_tombstones_are_checked(make_open, lines, names):
    cluster = make_open(1)
    cluster["n1"].state.mkdir()
    (cluster["n1"].state / "members").write_text("lab\ngone 100 0 10.77.1.1\n" + lines)
    wait_listed(cluster.start(), *names)


@timing.sensitive()
def test_the_65th_node_is_refused_until_there_is_room(make_open):
    cluster = make_open(2)
    cluster["n1"].state.mkdir()
    (cluster["n1"].state / "members").write_text(
        "lab\n" + "".join(f"gone-{number} 100 0 10.77.1.{number}\n" for number in range(1, 64)))
    cluster.start("n1").wait_holder("n1")
    cluster.start("n2")
    for name in cluster.nodes:
        wait_problem(cluster, name, "64 nodes")
    assert cluster["n1"].tool("forget", "gone-7").returncode == 0
    cluster.settle("n1")
    cluster.assert_no_overlap()


@timing.sensitive()
def test_a_node_is_forgotten_after_forget_after(make_open):
    cluster = make_open(2, forget_after="1s").start()
    cluster.settle("n1")
    cluster["n2"].kill()
    wait_listed(cluster, "n1")
    assert cluster.holders() == {"n1"}


def test_managers_are_seeds_and_a_node_that_leaves_the_swarm_is_forgotten(make_open, request):
    cluster = make_open(2, broadcasts=False)
    engines = {}
    for name, role in (("n1", "manager"), ("n2", "worker")):
        path = cluster[name].directory / "docker.sock"
        engines[name] = mock_docker.Engine(path, "1.43").join(
            name, role, RemoteManagers=[{"NodeID": "n1", "Addr": "10.77.0.1:2377"}])
        request.addfinalizer(engines[name].close)
        cluster[name].write_config(
            {**cluster.config, "check": {"docker": {**FAST, "docker": str(path)}}})
    engines["n1"].list_nodes(5, n1="active", n2="active")
    cluster.start().settle("n1")
    cluster.wait_until(lambda: "n2 100 0 " not in (cluster["n1"].state / "members").read_text(),
                       "n1 knows which node of the swarm n2 is")
    cluster["n2"].stop_cleanly()
    cluster.quiet(0.5, lambda: "n2" in listed(cluster["n1"]))
    engines["n1"].list_nodes(6, n1="active")
    wait_listed(cluster, "n1")
    cluster.assert_no_overlap(beyond_ms=5)


@timing.sensitive()
def test_clusters_with_different_keys_share_a_link_in_silence(make_open):
    cluster = make_open(2)
    cluster["n2"].write_key(lab_cluster.keygen())
    cluster["n2"].write_config({**cluster.config, "vip": {"web": {"address": ["10.77.0.101"]}}})
    cluster.start()
    cluster.wait_holder("n1")
    cluster.wait_holder("n2", "10.77.0.101")
    for name, node in cluster.nodes.items():
        cluster.wait_until(lambda: node.status()["counters"]["beacons_dropped"], "beacons came")
        assert node.status()["problems"] == [] and list(listed(node)) == [name]
        assert not any(node.drops().values())


@timing.sensitive()
def test_an_unlisted_node_is_named_on_both_sides_with_the_lines_to_add(make_cluster):
    cluster = make_cluster(3)
    for name in ("n1", "n2"):
        cluster[name].write_config(config.merge(cluster.config, {"node": {"n3": None}}))
    cluster.start("n1", "n2").settle("n1")
    cluster.start("n3")
    section = 'node "n3" { address = "10.77.0.3" priority = 100 }'
    for name, node in cluster.nodes.items():
        wait_problem(cluster, name, section)
        assert section in node.log_text()
    assert "firewall" not in cluster["n3"].tool("status").stdout
    for name in ("n1", "n2"):
        cluster[name].write_config(cluster.config)
        assert cluster[name].tool("reload").returncode == 0
    cluster.settle("n1")
    cluster.wait_until(lambda: all(node.status()["problems"] == []
                                   for node in cluster.nodes.values()), "no problem is left")


@timing.sensitive()
def test_a_cluster_goes_from_closed_to_open_and_back_without_a_gap(make_cluster):
    cluster = make_cluster(3, services=True).start()
    cluster.settle("n1")
    opened = {**cluster.config, "node": {"n1": {"priority": 200}}}

    def there_and_back():
        client = cluster.client()
        for data in (opened, cluster.config):
            for node in cluster.nodes.values():
                node.write_config(data)
                assert node.tool("reload").returncode == 0
                assert node.status()["open"] == (data is opened)
                cluster.settle("n1")
        report = client.stop()
        assert report.lost == 0 and report.answered_by() == ["n1"]
    cluster.undisturbed(there_and_back)


@pytest.mark.skipif(earlier.missing() is not None, reason="the earlier version is not here")
@timing.sensitive()
def test_an_open_node_runs_beside_closed_ones_of_the_earlier_version(make_cluster):
    cluster = make_cluster(2)
    cluster["n2"].programs = earlier.programs()
    cluster.start().settle("n1")
    cluster["n1"].write_config({**cluster.config, "node": {"n1": {"priority": 200}}})
    assert cluster["n1"].tool("reload").returncode == 0
    cluster.wait_until((cluster["n1"].state / "members").exists, "the members are stored")
    cluster["n1"].stop_cleanly()
    cluster.wait_holder("n2")
    cluster["n1"].start("-n", "n1")
    cluster.settle("n1")
    cluster.assert_no_overlap(beyond_ms=5)

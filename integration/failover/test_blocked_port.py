# SPDX-License-Identifier: MIT
"""A switch port keeps its carrier but forwards nothing [SPEC R41, R67]."""
import signal
import time

import pytest

from lab import frames, network, timing
from lab.cluster import remember

ECHO_REQUEST = b"vg\x05"  # begins the padding of an ARP probe
ARP_BYTES = 42


def echo_requests(tap):
    return [frame for _, frame in tap.stop().frames if frame.startswith(ECHO_REQUEST, ARP_BYTES)]


@timing.sensitive()
def test_with_a_second_path_the_vip_avoids_a_blocked_port_until_it_forwards(make_cluster):
    cluster = make_cluster(2, services=True)
    cluster.add_second_path()
    cluster.start().settle("n1")
    client, tap = cluster.client(), frames.Tap(cluster.net, network.CLIENT)
    cluster.wait_until(lambda: cluster["n1"].vip()["verified_by"], "n2 reaches the VIP")
    cluster.net.isolate("n1")
    cluster.settle("n2", seconds=8)
    for node in cluster.nodes.values():
        assert node.vip()["cut_off"] == ["n1"]
        done = node.tool("status")
        assert done.stdout.startswith("WARNING: VIP web cannot fail over to n1: cut off")
    assert cluster["n1"].vip()["stands_back"]
    assert cluster["n2"].vip()["reason_code"] == "holder_cut_off"
    cluster.net.heal()
    cluster.settle("n1")
    assert cluster["n2"].vip()["cut_off"] == []
    assert "n2" in client.stop().answered_by()
    assert echo_requests(tap)
    assert cluster.changes() == 3
    cluster.assert_no_overlap(beyond_ms=5)


@pytest.mark.main_path
@timing.sensitive()
def test_a_preferred_node_that_starts_behind_a_blocked_port_takes_nothing(make_cluster):
    cluster = make_cluster(2)
    cluster.add_second_path()
    cluster.net.isolate("n1")
    cluster.start("n2").wait_holder("n2")
    cluster.start("n1")
    cluster.wait_until(lambda: cluster["n2"].vip()["cut_off"] == ["n1"], "n1 is cut off")
    assert cluster.changes() == 1
    cluster["n2"].stop_cleanly()
    cluster.settle("n1")  # as the last resort
    cluster.wait_until(lambda: cluster["n1"].vip()["verdict"] == "down", "the VIP is down")
    assert cluster["n1"].tool("status").stdout.startswith(
        "CRITICAL: web is down: VIP web is held by n1, which is cut off")


@pytest.mark.two_holders("a partition")
@timing.sensitive()
def test_with_one_path_the_node_that_served_wins_and_nobody_tests_the_link(make_cluster):
    cluster = make_cluster(2, vip={"web": {"preempt": False}})
    cluster.start().settle("n1")
    cluster["n1"].stop_cleanly()
    cluster.net.isolate("n1")
    cluster.start("n1")
    cluster.wait_until(lambda: cluster.holders() == {"n1", "n2"}, "n1 has claimed in isolation")
    cluster.net.heal()
    cluster.settle("n2")
    tap = frames.Tap(cluster.net, network.CLIENT)
    cluster.quiet(5, lambda: cluster.holders() == {"n2"})
    assert len(echo_requests(tap)) <= 3, "more than the port tests of the two nodes"


@pytest.mark.long
def test_two_nodes_behind_a_failed_uplink_both_stand_back(make_cluster):
    cluster = make_cluster(3, interval="200ms")
    cluster.add_second_path()
    cluster.start().settle("n1")
    for name in ("n1", "n2"):
        cluster.net.isolate_from(name, ["n3", network.CLIENT])
    cluster["n2"].kill(signal.SIGSTOP)  # so that n1 comes to its verdict first
    time.sleep(1.7)
    cluster["n2"].kill(signal.SIGCONT)
    cluster.wait_holder("n3", seconds=8)
    cluster.quiet(6, lambda: cluster.holders() == {"n3"})
    assert cluster["n3"].vip()["cut_off"] == ["n1", "n2"]
    assert cluster.changes() <= 3, "the VIP has returned to n1"


@pytest.mark.long
def test_a_node_that_restarts_gets_the_vip_back_from_one_that_is_cut_off(make_open):
    cluster = make_open(2, heartbeat_interface=[network.CABLE])
    cluster.net.add_cables(cluster.nodes)
    for node in cluster.nodes.values():
        node.host.ns.ip(f"route add default via {cluster.net.hosts[network.CLIENT].v4}")
    cluster.start().settle("n1")
    cluster.net.isolate("n1")
    cluster.wait_holder("n2")
    assert cluster["n2"].stop() == 0
    cluster.wait_holder("n1")
    cluster.start("n2").wait_holder("n2", seconds=4)


@pytest.mark.long
def test_ports_that_are_isolated_from_each_other_move_only_what_is_planned(make_cluster):
    cluster = make_cluster(2, interval="200ms")
    cluster.add_second_path()
    cluster.net.cut("n1", "n2")
    cluster.start().settle("n1")
    cluster.quiet(5, lambda: cluster.holders() == {"n1"} and not cluster["n1"].vip()["cut_off"])
    for command, holder in (("drain", "n2"), ("undrain", "n1")):
        assert cluster["n1"].tool(command).returncode == 0
        cluster.wait_holder(holder, seconds=5)


@pytest.mark.long
@pytest.mark.parametrize("name", ("n1", "n2", "n3"))
@pytest.mark.two_holders("a partition")
def test_with_spread_a_node_that_was_cut_off_gets_its_own_vips_back(make_cluster, name):
    cluster = make_cluster(3, interval="200ms", spread=True,
                           node={f"n{i}": {"priority": 100} for i in (1, 2, 3)},
                           vip={f"v{i}": {"address": [f"10.77.0.{110 + i}"]} for i in range(5)})
    addresses = [vip["address"][0] for vip in cluster.config["vip"].values()]

    def shared_evenly():
        places = cluster.stable() or {}
        return sorted(places.values()) == sorted(2 * list(cluster.nodes)) and places

    before = cluster.start().wait_until(shared_evenly, "each node has two VIPs")
    cluster.net.isolate(name)
    cluster.wait_until(lambda: all(len(cluster.holders(one)) == 2 for one in addresses),
                       "both sides hold every VIP")
    # Link probes get through first, and then the heartbeats of one peer before the other's.
    peers = [peer for peer in cluster.nodes if peer != name]
    cluster.net.rules += [f'iifname "{peer}" oifname "{name}" meta protocol ip drop'
                          for peer in peers]
    cluster.net.apply()
    cluster.net.set_port(name, "3")
    cluster.wait_until(lambda: all(len(cluster.holders(one)) == 1 for one in addresses),
                       "each VIP has one holder")
    cluster.net.rules.pop()
    cluster.net.apply()
    cluster.wait_alive(name, peers[-1])
    cluster.net.heal()
    assert cluster.wait_until(shared_evenly, "each node has two VIPs again") == before


@pytest.mark.long
def test_in_mode_quorum_a_blocked_port_does_not_end_the_wait_for_the_old_kernel(make_cluster):
    cluster = make_cluster(3, interval="200ms",
                           vip={"web": {"mode": "quorum", "kernel_lease": "10s"}})
    cluster.add_second_path()
    remember(cluster, 800)
    cluster.start().settle("n1")
    cluster["n1"].kill()
    cluster.wait_alive("n2", "n1", "dead")
    cluster.net.isolate("n2")
    cluster.quiet(2, lambda: cluster.holders() == {"n1"})
    cluster.net.heal()
    cluster.wait_holder("n2")
    assert cluster.dual_ms() == 0

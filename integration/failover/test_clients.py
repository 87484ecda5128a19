# SPDX-License-Identifier: MIT
"""Faults of a standby or of the heartbeats' path, judged at a client of the VIP."""
import time

import pytest

from lab import network, timing

VIP = "10.77.0.100"
VIP6 = "fd77::100"
HEARTBEATS = "meta l4proto udp th dport 7112"


def drop(cluster, match):
    cluster.net.rules.append(f"{match} drop")
    cluster.net.apply()


def serving(make_cluster, nodes, address=VIP, **changes):
    """Returns a cluster in which n1 holds the VIP, and a client that n1 has answered."""
    cluster = make_cluster(nodes, services=True, **changes).start()
    cluster.settle("n1", address)
    client = cluster.client(address)
    host = cluster.net.hosts[network.CLIENT]
    cluster.wait_until(lambda: "lladdr" in host.ns.run("ip", "neigh", "show", address),
                       "the client has resolved the VIP")
    return cluster, client


def reasons(node):
    return node.tool("events").stdout


@pytest.mark.parametrize("nodes", [2, 3])
@pytest.mark.two_holders("a partition")
@timing.sensitive()
def test_standby_that_receives_nothing_leaves_the_client_with_the_holder(make_cluster, nodes):
    cluster, client = serving(make_cluster, nodes)
    drop(cluster, 'oifname "n2"')
    cluster.wait_until(lambda: "n2" in cluster.holders(), "n2 has waited long enough")
    cluster.quiet(2, lambda: "n1" in cluster.holders())
    cluster.net.heal()
    cluster.settle("n1")
    report = client.stop()
    assert report.answered_by() == ["n1"]
    timing.assert_below(report.outage_ms, 250 + report.stall_ms_max)


@pytest.mark.two_holders("a partition")
@timing.sensitive()
def test_standby_that_gets_its_link_back_but_no_heartbeats_yields(make_cluster):
    """At this interval, n1 would yield before the next regular probe of n2."""
    cluster, client = serving(make_cluster, 2, interval="50ms")
    cluster.net.isolate("n2")
    drop(cluster, f'oifname "n2" {HEARTBEATS}')
    cluster.wait_until(lambda: "n2" in cluster.holders(), "n2 has waited long enough")
    cluster.quiet(1.3, lambda: "n1" in cluster.holders())
    cluster.net.set_port("n2", "3")
    cluster.quiet(3, lambda: "n1" in cluster.holders())
    assert cluster.holders() == {"n1"}
    report = client.stop()
    assert report.answered_by() == ["n1"]
    timing.assert_below(report.outage_ms, 250 + report.stall_ms_max)


@timing.sensitive()
def test_pauses_in_reception_move_nothing(make_cluster):
    cluster, client = serving(make_cluster, 2)
    for _ in range(2):
        drop(cluster, 'oifname "n2"')
        cluster.wait_alive("n2", "n1", "dead")
        cluster.net.heal()
        cluster.wait_alive("n2", "n1")
    assert cluster.changes() == 1
    assert client.stop().answered_by() == ["n1"]
    assert "failover is delayed" in reasons(cluster["n2"])


@pytest.mark.two_holders("a partition")
def test_reply_of_a_client_shows_the_standby_that_it_receives(make_cluster):
    cluster, client = serving(make_cluster, 2)
    cluster.net.isolate("n1")
    cluster.wait_until(lambda: "n2" in cluster.holders(), "n2 takes over")
    timing.assert_below(client.stop().outage_ms, 2000)  # the wait for reception would be 2.5 s


@pytest.mark.two_holders("a partition")
@timing.sensitive()
def test_reply_of_the_gateway_shows_the_standby_that_it_receives(make_cluster):
    cluster = make_cluster(2, interval="200ms")
    cluster.net.hosts["n2"].ns.ip(f"route add default via {cluster.net.hosts[network.CLIENT].v4}")
    cluster.start().settle("n1")
    cluster.net.isolate("n1")
    cluster.wait_until(lambda: "n2" in cluster.holders(), "n2 takes over")
    assert "failover is delayed" not in reasons(cluster["n2"])


@pytest.mark.two_holders("a partition")
@timing.sensitive()
def test_standby_that_started_later_learns_a_client_from_the_holder(make_cluster):
    cluster, _ = serving(make_cluster, 2, interval="200ms")
    cluster["n2"].stop_cleanly()
    cluster.start("n2").settle("n1")
    cluster.wait_until(lambda: cluster["n2"].status()["vips"][0]["verified_by"] == ["n2"],
                       "n2 has probed the holder")
    cluster.net.isolate("n1")
    cluster.wait_until(lambda: "n2" in cluster.holders(), "n2 takes over")
    assert "failover is delayed" not in reasons(cluster["n2"])


@pytest.mark.parametrize("address", [VIP, VIP6])
@pytest.mark.two_holders("a partition")
@timing.sensitive()
def test_holder_keeps_the_vip_while_only_heartbeats_are_cut(make_cluster, address):
    cluster, client = serving(make_cluster, 2, address, vip={"web": {"address": address}})
    drop(cluster, HEARTBEATS)
    cluster.wait_alive("n2", "n1", "dead")
    cluster.quiet(2, lambda: cluster.holders(address) == {"n1"})
    assert "whose heartbeats do not reach n2" in cluster["n2"].tool("status").stdout
    died_ns = time.monotonic_ns()
    cluster.net.isolate("n1")
    cluster.wait_until(lambda: "n2" in cluster.holders(address), "n2 takes over")
    time.sleep(0.3)  # for the client to get a reply
    report = client.stop()
    assert report.answered_by() == ["n1", "n2"]
    timing.assert_below(report.served_after_ms(died_ns), 2000)


@pytest.mark.two_holders("a partition")
@timing.sensitive()
def test_one_way_link_leaves_one_holder_after_a_partition(two):
    two.net.cut("n1", "n2")
    two.wait_until(lambda: two.holders() == {"n1", "n2"}, "both halves hold")
    two.wait_alive("n1", "n2", "dead")
    two.net.rules = []
    two.net.cut("n2", "n1", both=False)
    two.wait_holder("n1")
    assert two["n2"].sees("n1")["state"] != "dead"

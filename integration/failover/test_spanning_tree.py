# SPDX-License-Identifier: MIT
"""A switch port that passes nothing for a while after its link came up, as spanning tree has it:
the node behind it hears nobody, and cannot tell that from everybody's death."""
import time

import pytest

from lab import client, network, timing


def come_back_behind_a_silent_port(cluster):
    """n1's link goes down and up, and its port forwards nothing yet."""
    cluster.net.link("n1", False)
    cluster.wait_holder("n2")
    cluster.net.isolate_from("n1", ["n2", "n3", "client"])
    cluster.net.link("n1", True)


@pytest.mark.two_holders("a partition")
@timing.sensitive()
def test_port_that_forwards_late_makes_two_holders_until_it_does(three):
    come_back_behind_a_silent_port(three)
    three.wait_until(lambda: three.holders() == {"n1", "n2"}, "n1 claims, too")
    since_ns = time.monotonic_ns()
    three.net.heal()
    three.settle("n1")
    three.assert_no_overlap(since_ns=since_ns, beyond_ms=2000)
    assert three.changes() <= 5  # n1, n2, both, n1 again


def test_port_that_forwards_late_makes_no_holder_in_mode_quorum(make_cluster):
    cluster = make_cluster(3, vip={"web": {"mode": "quorum"}})
    cluster.start()
    cluster.settle("n1")
    come_back_behind_a_silent_port(cluster)
    cluster.quiet(3, lambda: cluster.holders() == {"n2"})
    cluster.net.heal()
    cluster.settle("n1")
    cluster.assert_no_overlap()


@pytest.mark.long
@pytest.mark.two_holders("a partition")
@timing.sensitive()
def test_a_new_node_whose_port_forwards_late_takes_no_client_from_the_holder(make_open):
    """The two have never met, so they must discover each other before the isolation ends."""
    cluster = make_open(2, vip={"web": {"preempt": False}})
    for node in cluster.nodes.values():
        node.host.ns.ip(f"route add default via {cluster.net.hosts[network.CLIENT].v4}")
    cluster.start("n2").wait_holder("n2")
    cluster.net.isolate("n1")
    cluster.start("n1")
    cluster.wait_until(lambda: cluster.holders() == {"n1", "n2"}, "n1 has claimed in isolation")
    cluster.quiet(6, lambda: cluster.holders() == {"n1", "n2"})  # its announcements go unheard
    services = client.Services(cluster.net)
    cluster.closers.append(services.close)
    user = cluster.client()
    cluster.net.heal()
    cluster.settle("n2")
    cluster.quiet(4, lambda: cluster.holders() == {"n2"})
    assert user.stop().answered_by() == ["n2"]


def set_interface(cluster, up):
    cluster.net.link("n1", up)


def set_carrier(cluster, up):
    cluster.net.switch.ip(f"link set n1 {'up' if up else 'down'}")


@pytest.mark.parametrize("set_link", (set_interface, set_carrier))
@pytest.mark.parametrize("peers", (["n2"], ["n2", "n3"]), ids=("holder", "all"))
def test_a_lost_arp_request_after_the_link_came_back_makes_no_second_holder(three, set_link, peers):
    """The kernel repeats the request after a second, and sends nothing to that peer until then."""
    set_link(three, False)
    three.wait_holder("n2")
    three.wait_alive("n1", "n2", "dead")
    three.net.lose_first_arp("n1", peers)
    set_link(three, True)
    three.settle("n1")
    three.assert_no_overlap(beyond_ms=5)

# SPDX-License-Identifier: MIT
"""A switch port passes nothing while its link stays up. A script may have promoted the successor,
so the VIP belongs on the node that served meanwhile."""
import pytest

from lab import network, timing

pytestmark = pytest.mark.two_holders("a partition")


@pytest.fixture
def pair(make_cluster):
    """n1 is preferred, and the client is the gateway of both."""
    cluster = make_cluster(2, hook=["/bin/true"])
    for node in cluster.nodes.values():
        node.host.ns.ip(f"route add default via {cluster.net.hosts[network.CLIENT].v4}")
    return cluster


def cut(cluster, *names):
    for name in names:
        cluster.net.isolate(name)
    cluster.wait_alive("n1", "n2", "dead")
    cluster.wait_alive("n2", "n1", "dead")
    cluster.wait_until(lambda: cluster.holders() == {"n1", "n2"}, "both hold the VIP")
    cluster.quiet(1, lambda: cluster.holders() == {"n1", "n2"})
    cluster.net.heal()


@timing.sensitive()
def test_a_holder_that_was_cut_off_does_not_take_the_vip_back(pair):
    pair.start("n1").wait_holder("n1")
    pair.start("n2").settle("n1")
    cut(pair, "n1")
    pair.settle("n2")
    pair.quiet(4, lambda: pair.holders() == {"n2"})


@timing.sensitive()
def test_a_switch_that_passed_nothing_leaves_the_vip_where_it_was(pair):
    pair.start("n2").wait_holder("n2")
    pair.start("n1").settle("n2")
    cut(pair, "n1", "n2")
    pair.settle("n2")
    pair.quiet(4, lambda: pair.holders() == {"n2"})

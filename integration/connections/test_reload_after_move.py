# SPDX-License-Identifier: MIT
"""What a planned move has left on the former holder's host, when the next file says otherwise."""
import pytest

from lab import moves, network, safety, timing
from lab.cluster import VIP

pytestmark = pytest.mark.root("rewrite packets")


@pytest.fixture
@timing.sensitive()
def moved(make_cluster):
    """n1 has been shut down, and its host still serves a connection; n2 holds the VIP."""
    cluster = make_cluster(2, vip={"web": {"keep_connections": "10m"}})
    cluster.start()
    cluster.settle("n1")
    host = cluster.net.hosts["n1"].ns
    cluster.closers.append(moves.Server(host, "n1", moves.PORT).close)
    cluster.closers.append(moves.Talk(cluster.net.hosts[network.CLIENT].ns, VIP).close)
    cluster["n1"].stop()
    cluster.wait_holder("n2")
    assert moves.kept(host)[0] == [VIP]
    return cluster


def restart(cluster):
    cluster["n2"].stop()
    for node in cluster.nodes.values():
        node.write_config(cluster.config)
    cluster.start()


@pytest.mark.parametrize("setting", ({"keep_connections": "0s"}, {}), ids=("0s", "default"))
@timing.sensitive()
def test_a_holder_that_keeps_no_connections_any_more_removes_what_was_parked(moved, setting):
    moved.config["vip"]["web"] = {"address": [VIP], **setting}
    restart(moved)
    moved.settle("n1")
    assert moves.kept(moved.net.hosts["n1"].ns) == ([], [])


@safety.critical()
def test_an_address_that_another_vip_has_now_is_not_left_parked(moved):
    moved.config["vip"] = {"web": {"address": ["10.77.0.101"]},
                           "db": {"address": [VIP], "keep_connections": "0s", "nodes": ["n2"]}}
    restart(moved)
    moved.wait_holder("n2")
    assert moves.kept(moved.net.hosts["n1"].ns)[0] == []

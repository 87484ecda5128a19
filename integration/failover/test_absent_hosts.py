# SPDX-License-Identifier: MIT
"""Power returns to some of the hosts: those that stay dark, and answer no ARP, cost the others
nothing."""
import pytest

from lab import timing
from lab.cluster import remember

HOLDER_SECONDS = 5
QUIET_SECONDS = 7
NO_UDP = """table inet vg {
    chain output { type filter hook output priority 0; meta l4proto udp drop; }
}"""


def dark(count):
    """Nodes of the file whose hosts are not there, one half preferred to all that are."""
    return {f"dark{i}": {"address": [f"10.77.1.{i}"], "priority": 250 if i % 2 else 10}
            for i in range(1, count + 1)}


@pytest.mark.parametrize("nodes", [12, 64])
def test_address_stays_while_most_hosts_are_dark(make_cluster, nodes):
    cluster = make_cluster(3, interval="200ms", node=dark(nodes - 3)).start()
    cluster.wait_holder("n1", seconds=HOLDER_SECONDS)
    cluster.quiet(QUIET_SECONDS, lambda: cluster.holders() == {"n1"})


def test_bare_majority_holds_without_a_pause(make_cluster):
    cluster = make_cluster(9, interval="200ms", node=dark(7), vip={"web": {"mode": "quorum"}})
    remember(cluster, 1000)
    cluster.start()
    cluster.wait_holder("n1", seconds=2 * HOLDER_SECONDS)
    cluster.quiet(QUIET_SECONDS, lambda: cluster.holders() == {"n1"})


@timing.sensitive()
def test_only_a_host_that_cannot_send_says_so(make_cluster):
    cluster = make_cluster(2, interval="50ms", node=dark(10)).start("n1")
    cluster.wait_holder("n1", seconds=HOLDER_SECONDS)
    cluster.quiet(3, lambda: cluster.holders() == {"n1"})
    assert "cannot send heartbeats to any" not in cluster["n1"].log_text()
    cluster.start("n2")
    cluster.wait_alive("n1", "n2")
    cluster.net.hosts["n1"].ns.run("nft", "-f", "-", stdin=NO_UDP)
    cluster.wait_until(lambda: cluster["n1"].status()["mute"], "n1 knows that nobody hears it")
    cluster.wait_holder("n2")


@timing.sensitive()
def test_a_standby_that_loses_its_own_address_takes_no_vip(make_cluster):
    cluster = make_cluster(3, interval="400ms").start()
    cluster.settle("n1")
    cluster.quiet(1, lambda: cluster.holders() == {"n1"})  # n2 has nothing more to tell
    host = cluster.net.hosts["n2"]
    known = len(cluster["n2"].log_text())
    host.ns.ip(f"addr del {host.v4}/16 dev eth0")
    cluster.wait_alive("n2", "n1", state="dead")
    cluster.quiet(1, lambda: cluster.holders() == {"n1"})
    assert "-> holding" not in cluster["n2"].log_text()[known:]

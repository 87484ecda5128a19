# SPDX-License-Identifier: MIT
"""The move from keepalived and back: both run side by side, and a client asks every millisecond."""
import re
import time

import pytest

from lab import daemon, timing

VIP = "10.77.0.100"
# From the last moment in which keepalived has the address to the first one in which vipgossip has.
MOVE_MS = 100
# keepalived adds an address that was removed under it when it has been a backup for a moment.
BACK_MS = 4000
NODES = ("n1", "n2")
# Of no importance here, and a busy machine makes nobody miss a heartbeat.
INTERVAL = "1s"


class Old(daemon.Keepalived):
    """Debian's keepalived, which speaks to these peers, or to all routers."""

    def __init__(self, cluster, name, peers=(), prefix=32):
        super().__init__(cluster.net.hosts[name], cluster.directory / f"keepalived-{name}")
        self.write_config(200, [VIP], [cluster.net.hosts[peer].v4 for peer in peers], 1000)
        file = self.directory / "keepalived.conf"
        text = file.read_text().replace(f"{VIP}/32", f"{VIP}/{prefix}")
        if not peers:
            text = re.sub(r"unicast_src_ip.*|unicast_peer \{[^}]*\}", "", text)
        file.write_text(text)
        cluster.closers.append(self.close)

    def has_address(self):
        return VIP in [one["local"] for link in self.host.ns.json("addr", "show", "eth0")
                       for one in link["addr_info"]]


def wait_served(cluster, old):
    cluster.wait_until(old.has_address, "keepalived serves")


def wait_left_alone(cluster, seconds=2):
    """Every node sees who has the VIP, and none claims it."""
    for name in NODES:
        cluster.wait_until(lambda name=name: (cluster[name].vip() or {}).get("state") == "fault",
                           f"{name} leaves the VIP alone")
    since_ns = time.monotonic_ns()
    cluster.quiet(seconds, lambda: all((cluster[name].vip() or {}).get("state") == "fault"
                                       for name in NODES))
    return since_ns


def said(cluster, name):
    return cluster[name].tool("status").stdout


@pytest.mark.parametrize("where,peers", (
    pytest.param("n1", NODES, id="n1-unicast"), pytest.param("n2", (), id="n2-to all routers"),
    pytest.param("other", NODES, id="other-unicast"),
    pytest.param("other", (), id="other-to all routers")))
@timing.sensitive(stall_ms=100)
def test_vipgossip_serves_as_soon_as_keepalived_stops(make_cluster, where, peers):
    cluster = make_cluster(2, services=True, interval=INTERVAL)
    if where == "other":
        cluster.net.add_host(where, 66)
    old = Old(cluster, where, [name for name in peers if name != where])
    old.start()
    wait_served(cluster, old)
    cluster.start()
    wait_left_alone(cluster)
    for name in NODES:
        whose = old.host.mac if where == "other" else f"is on {where}"
        assert whose in said(cluster, name)
    client = cluster.client()
    time.sleep(0.3)
    since_ns = time.monotonic_ns()
    old.stop_cleanly()
    gone_ns = time.monotonic_ns()
    cluster.settle("n1", seconds=30)
    report = client.stop()
    held_ns = min(start for name in NODES
                  for start, end in cluster.watch.intervals(VIP).get(name, []) if end > gone_ns)
    print(report.data)
    assert (held_ns - gone_ns) / 1e6 < MOVE_MS + report.stall_ms_max
    cluster.assert_no_overlap(VIP, since_ns)
    cluster.wait_until(lambda: all(cluster[name].status()["status"] == "ok" for name in NODES),
                       f"all is well: {said(cluster, 'n1')}")


@pytest.mark.parametrize("prefix", (32, 16), ids=("alone", "with the network's prefix"))
@timing.sensitive(stall_ms=100)
def test_keepalived_takes_the_address_back_on_the_host_of_the_holder(make_cluster, prefix):
    cluster = make_cluster(2, services=True, interval=INTERVAL)
    cluster.start()
    cluster.settle("n1", seconds=30)
    old = Old(cluster, "n1", ["n2"], prefix)
    client = cluster.client()
    since_ns = time.monotonic_ns()
    old.start()
    cluster.wait_until(lambda: "Entering MASTER STATE" in old.log_text(), "keepalived is master")
    time.sleep(1)
    for name in reversed(NODES):
        cluster[name].stop_cleanly()
    cluster.wait_until(old.has_address, "keepalived has it")
    time.sleep(1)
    report = client.stop()
    print(report.data, old.log_text())
    cluster.assert_no_overlap(VIP, since_ns)
    assert old.has_address()
    timing.assert_below(report.outage_ms, BACK_MS + report.stall_ms_max)
    assert set(report.answered_by()) == {"n1"}

# SPDX-License-Identifier: MIT
"""Containers that start beside keepalived, and take over when it stops. keepalived's master is n2,
which has the lower priority."""
import contextlib
import shutil
import time

import pytest

from lab import container, daemon, timing

pytestmark = pytest.mark.skipif(not shutil.which("keepalived"),
                                reason="keepalived is not installed")

VIP = "10.77.0.100"
VIP6 = "fd77::100"
PRIORITIES = {"n1": "200", "n2": "100"}
YIELD_MS = 200
# A client that has followed the wrong host waits for its neighbour entry to expire.
OUTAGE_MS = 1000
MASTER = """vrrp_instance web {{
    state BACKUP
    version 3
    advert_int 0.2
    garp_master_delay 0
    interface eth0
    virtual_router_id 51
    virtual_ipaddress {{
        {addresses}
    }}
}}
"""


class Site:
    def __init__(self, cluster):
        self.cluster = cluster
        self.nodes = {}
        host = cluster.net.hosts["n2"]
        self.master = daemon.Keepalived(host, cluster.directory / "keepalived")
        cluster.closers.append(self.master.close)

    def start(self, addresses=VIP, **more):
        """The backup starts first, and finds keepalived's address before it hears its peer."""
        hosts = self.cluster.net.hosts
        self.master.file.write_text(MASTER.format(addresses=addresses))
        self.master.start()
        self.cluster.wait_holder("n2")
        for name, priority in PRIORITIES.items():
            node = container.Container(hosts[name], self.cluster.directory / f"run-{name}", {
                "KEEPALIVED_UNICAST_PEERS": "10.77.0.1 10.77.0.2", "KEEPALIVED_PRIORITY": priority,
                "KEEPALIVED_VIRTUAL_IPS": addresses, "VIPGOSSIP_KEY": self.cluster.key.strip(),
                **more})
            self.cluster.closers.append(node.close)
            self.nodes[name] = node.start()
            self.wait_status(name, "hears no peer" if name == "n1" else " alive ")
        self.wait_status("n1", "on 10.77.0.2")

    def wait_status(self, name, text):
        self.cluster.wait_until(lambda: text in self.nodes[name].status().stdout,
                                f"status on {name} says {text!r}")

    def holders(self):
        """Returns the nodes that have ever held a VIP."""
        return {name for name, node in self.nodes.items() if "-> holding" in node.log_text()}

    def switch(self):
        """Stops keepalived. Returns holders() once the wait for the master's node is over."""
        self.master.stop()
        self.cluster.wait_until(self.holders, "a node holds the VIP")
        time.sleep(1)
        return self.holders()


@pytest.fixture
def site(make_cluster):
    return Site(make_cluster(2, services=True))


def test_a_backup_that_has_started_first_stops_saying_that_it_hears_no_peer(site):
    site.start()
    said = site.nodes["n1"].status().stdout
    assert " alive " in said and "no peer" not in said


@pytest.mark.parametrize("more", ({"VIPGOSSIP_PREEMPT": "no"}, {"KEEPALIVED_NOTIFY": "/bin/true"}),
                         ids=("without preemption", "with a notify script"))
@timing.sensitive()
def test_the_vip_stays_on_the_host_of_keepaliveds_master(site, more):
    site.start(**more)
    assert site.switch() == {"n2"}


@timing.sensitive()
def test_a_group_stays_there_too(site):
    for number, name in enumerate(PRIORITIES, 1):
        site.cluster.net.hosts[name].add_interface("eth1", f"10.88.0.{number}")
    site.start(f"{VIP} dev eth0\n10.88.0.100 dev eth1", VIPGOSSIP_PREEMPT="no")
    assert site.switch() == {"n2"}


@timing.sensitive()
def test_a_node_that_would_preempt_takes_the_vip_directly(site):
    site.start(VIPGOSSIP_PREEMPT_DELAY="0s")
    assert site.switch() == {"n1"}


@timing.sensitive()
def test_a_drained_node_does_not_keep_the_vip(site):
    site.start(VIPGOSSIP_PREEMPT="no")
    site.nodes["n2"].run("vipgossip", "drain")
    site.wait_status("n1", "drained")
    assert site.switch() == {"n1"}


@contextlib.contextmanager
def yield_to(cluster, host, address=VIP, overlap_ms=YIELD_MS):
    """Asserts that the holder and a client follow the keepalived that the block starts on `host`.
    That keepalived does not repeat its announcement."""
    client, since_ns = cluster.client(address), time.monotonic_ns()
    yield
    cluster.wait_holder(host, address)
    time.sleep(2)  # the former holder probes again after a second
    report = client.stop()
    assert report.answered_by()[-1] == host
    timing.assert_below(report.outage_ms, OUTAGE_MS, "the client's outage")
    cluster.assert_no_overlap(address, since_ns, beyond_ms=overlap_ms)


@pytest.mark.two_holders("keepalived adds the address before the holder can know")
@pytest.mark.parametrize("host", PRIORITIES, ids=("its backup takes over", "its master recovers"))
@timing.sensitive()
def test_the_holder_yields_if_keepalived_has_only_failed_over(site, host):
    cluster = site.cluster
    site.start(VIPGOSSIP_PREEMPT="no")
    if host == "n2":
        site.nodes["n2"].run("vipgossip", "drain")
        site.wait_status("n1", "drained")
    [holder] = site.switch()
    assert holder != host
    other = daemon.Keepalived(cluster.net.hosts[host], cluster.directory / "other")
    cluster.closers.append(other.close)
    other.file.write_text(MASTER.format(addresses=VIP))
    with yield_to(cluster, host):
        other.start()
    other.stop()
    site.wait_status(holder, " held by ")


def interrupt_master(make_cluster, address, keys=None, more=""):
    """Returns a cluster in which n1 has just taken the VIP from keepalived on n2, and that
    keepalived."""
    cluster = make_cluster(2, services=True, vip={"web": {"address": [address], **(keys or {})}})
    master = daemon.Keepalived(cluster.net.hosts["n2"], cluster.directory / "keepalived")
    cluster.closers.append(master.close)
    master.file.write_text(MASTER.format(addresses=address).replace("state", f"{more}\nstate"))
    master.start()
    cluster.wait_holder("n2", address)
    cluster.start()
    cluster.wait_until(lambda: "on n2" in cluster["n1"].tool("status").stdout,
                       "n1 knows where keepalived has the VIP")
    master.stop()
    cluster.wait_holder("n1", address)
    return cluster, master


@pytest.mark.two_holders("keepalived adds the address before the holder can know")
@pytest.mark.parametrize("address, keys, more", [
    pytest.param(VIP6, {}, "", id="IPv6"),
    pytest.param(VIP, {"mac": "00:00:5e:00:01:33"}, "use_vmac", id="virtual MAC")])
@timing.sensitive()
def test_the_holder_also_yields_if_it_cannot_recognise_an_announcement(make_cluster, address, keys,
                                                                       more):
    cluster, master = interrupt_master(make_cluster, address, keys, more)
    with yield_to(cluster, "n2", address):
        master.start()


@pytest.mark.two_holders("keepalived adds the address before the holder can know")
@pytest.mark.parametrize("address", (VIP, VIP6))
@timing.sensitive()
def test_clients_follow_keepalived_although_its_node_reports_late(make_cluster, address):
    cluster, master = interrupt_master(make_cluster, address)
    with yield_to(cluster, "n2", address, overlap_ms=2 * YIELD_MS):
        master.start()
        cluster["n2"].freeze_engine()
        cluster.wait_until(lambda: "n2" in cluster.holders(address), "keepalived adds the VIP")
        time.sleep(0.05)
        cluster["n2"].wake_engine()

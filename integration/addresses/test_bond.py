# SPDX-License-Identifier: MIT
"""A bond that replies to ARP with the MAC addresses of its ports. Not every kernel has bonding, so
this runs with the tests that get Debian's kernel."""
import pytest

from lab import network
from lab.conflicts import conflicts

VIP = "10.77.0.100"
PORTS = ("port0", "port1", "port2")

pytestmark = pytest.mark.mesh


def replace_by_bond(host):
    """Returns the MAC addresses of the ports."""
    host.ns.ip("link del eth0", "link add eth0 type bond mode balance-alb miimon 100")
    for port in PORTS:
        cable = f"{host.name}-{port}"
        host.switch.ip(f"link add {cable} type veth peer name {port} netns {host.ns.name}",
                       f"link set {cable} master br0 up")
        host.ns.ip(f"link set {port} master eth0")
    host.ns.ip("link set eth0 up", f"addr add {host.v4}/16 dev eth0")
    return {host.ns.mac(port) for port in PORTS}


def test_ports_of_a_bond_are_no_foreign_hosts(make_cluster):
    cluster = make_cluster(3, interval="1s")
    macs = replace_by_bond(cluster.net.hosts["n1"])
    client = cluster.net.hosts[network.CLIENT]
    cluster.start()
    cluster.wait_until(lambda: cluster.holders() == {"n1"}, "n1 holds", seconds=60)
    seen = set()

    def resolve_from_every_host():
        for name in ("n2", "n3", client.name):
            ns = cluster.net.hosts[name].ns
            ns.ip("neigh flush all")
            ns.run("bash", "-c", f"echo >/dev/udp/{VIP}/9")
            seen.update(mac for mac in macs if mac in ns.run("ip", "neigh", "show", VIP))
        return len(seen) > 1

    cluster.wait_until(resolve_from_every_host, "the bond replies with several ports", seconds=60)
    cluster.quiet(8, lambda: resolve_from_every_host() and cluster.holders() == {"n1"})
    for name in ("n1", "n2", "n3"):
        assert conflicts(cluster, name) == []
        assert cluster[name].status()["problem_codes"] == []

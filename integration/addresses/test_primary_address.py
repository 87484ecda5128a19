# SPDX-License-Identifier: MIT
"""The host's own IPv4 address stays the first one of its interface, whatever happens to it."""
import fcntl
import socket
import struct

import pytest

from lab import network, timing

VIP = "10.77.0.100"
OWN = "10.77.0.1"
SIOCGIFADDR = 0x8915
REDIRECT = """table ip nat {
    chain prerouting { type nat hook prerouting priority -100; tcp dport 80 redirect to :8080; }
}
"""


def listed(host, interface="eth0"):
    """The IPv4 addresses with prefix and scope, in the kernel's order."""
    return [f"{one['local']}/{one['prefixlen']} {one['scope']}"
            for link in host.ns.json("-4", "addr", "show", interface) for one in link["addr_info"]]


def wait_listed(cluster, wanted, interface="eth0"):
    cluster.wait_until(lambda: listed(cluster.net.hosts["n1"], interface) == wanted, str(wanted))


def tcp(host):
    with host.ns.inside():
        made = socket.socket()
    made.settimeout(5)
    return made


def assert_never_released(cluster):
    vip = cluster["n1"].vip()
    assert (vip["state"], vip["foreign_removals"]) == ("holding", 0)
    assert "another program" not in cluster["n1"].log_text()


@pytest.mark.parametrize("source", [False, True])
@timing.sensitive()
def test_programs_and_port_redirects_get_the_own_address(make_cluster, source):
    cluster = make_cluster(1, vip={"web": {"source": source}})
    host = cluster.net.hosts["n1"]
    host.ns.run("nft", "-f", "-", stdin=REDIRECT)
    cluster.start()
    cluster.wait_holder("n1")
    assert listed(host) == [f"{OWN}/16 global", f"{VIP}/32 global"]
    with tcp(host) as server:
        answer = fcntl.ioctl(server, SIOCGIFADDR, struct.pack("256s", b"eth0"))
        assert socket.inet_ntoa(answer[20:24]) == OWN
        server.bind((OWN, 8080))
        server.listen()
        for target in (OWN, VIP):
            with tcp(cluster.net.hosts[network.CLIENT]) as client:
                client.connect((target, 80))


@pytest.mark.parametrize("vip", [{}, {"source": True}, {"kernel_lease": "off"}], ids=str)
@timing.sensitive()
def test_vip_moves_behind_a_new_own_address_and_keeps_connections_and_routes(make_cluster, vip):
    """As when DHCP replaces the address of an interface that carries no heartbeats."""
    cluster = make_cluster(1, node={"n1": {"address": ["fd77::1"]}},
                           vip={"web": {"interface": "eth0", **vip}})
    host = cluster.net.hosts["n1"]
    cluster.start()
    cluster.wait_holder("n1")
    host.ns.ip(f"route add 192.0.2.0/24 dev eth0 src {VIP}", "route add 198.51.100.0/24 dev eth0")
    with tcp(host) as server, tcp(cluster.net.hosts[network.CLIENT]) as client:
        server.bind((VIP, 80))
        server.listen()
        client.connect((VIP, 80))
        host.ns.ip(f"addr del {OWN}/16 dev eth0")
        wait_listed(cluster, [f"{VIP}/32 {'global' if 'source' in vip else 'host'}"])
        host.ns.ip("addr add 10.77.0.11/16 dev eth0")
        wait_listed(cluster, ["10.77.0.11/16 global", f"{VIP}/32 global"])
        with server.accept()[0] as served:
            served.sendall(b"still here")
            assert client.recv(99) == b"still here"
    assert {"192.0.2.0/24", "198.51.100.0/24"} <= {one["dst"] for one in host.ns.json("route")}
    assert_never_released(cluster)
    cluster["n1"].stop_cleanly()
    assert listed(host) == ["10.77.0.11/16 global"]


@timing.sensitive()
def test_vip_follows_the_first_own_address_of_the_widest_scope(make_cluster):
    cluster = make_cluster(1, node={"n1": {"address": ["fd77::1"]}},
                           vip={"web": {"interface": "eth0"}})
    host = cluster.net.hosts["n1"]
    zeroconf, first, second = "169.254.7.7/16 link", "192.0.2.1/24 global", "198.51.100.1/32 global"
    host.ns.ip(f"addr del {OWN}/16 dev eth0", "addr add 169.254.7.7/16 dev eth0 scope link")
    cluster.start()
    wait_listed(cluster, [zeroconf, f"{VIP}/32 link"])
    host.ns.ip("addr add 192.0.2.1/24 dev eth0")
    wait_listed(cluster, [zeroconf, first, f"{VIP}/32 global"])
    changes = cluster.changes()
    host.ns.ip("addr add 198.51.100.1/32 dev eth0")
    assert_never_released(cluster)
    assert listed(host) == [zeroconf, first, f"{VIP}/32 global", second]
    host.ns.ip("addr del 192.0.2.1/24 dev eth0")
    wait_listed(cluster, [zeroconf, second, f"{VIP}/32 global"])
    assert cluster.changes() > changes
    assert_never_released(cluster)


def test_vip_on_the_loopback_interface_is_no_source_for_other_interfaces(make_cluster):
    cluster = make_cluster(1, vip={"web": {"interface": "lo"}})
    cluster.start()
    wait_listed(cluster, ["127.0.0.1/8 host", f"{VIP}/32 host"], "lo")

# SPDX-License-Identifier: MIT
"""A virtual MAC address on hypervisors, whose own address is on a bridge with guests.

    client -- switch --+-- eth0 - bridge - n1's guests
                       '-- eth0 - bridge - n2's guests
"""
import contextlib
import pathlib
import re
import signal
import socket
import time

import pytest

from lab import moves as lab
from lab import netns, network, timing

pytestmark = pytest.mark.root("rewrite packets")
MAC = "02:00:5e:10:00:01"
ETH_P_ALL = 3
PRIVATE = b"private request\n"
BRIDGE = "address 02:00:00:00:01:0{number} up type bridge"
AWARE = f"{BRIDGE} vlan_filtering 1"

# The VIP is on `lan`, and guests are on `bridge`. With `vlan`, the link carries that tag; `ports`
# is what `bridge vlan add` gets for the uplink, the bridge itself and a guest.
LAYOUTS = {
    "bridge": {"links": [f"link add lan {BRIDGE}", "link set eth0 master lan"]},
    "bond_under_bridge": {"links": [
        "link add bond0 up type bond mode active-backup", "link set eth0 down",
        "link set eth0 master bond0", f"link add lan {BRIDGE}", "link set bond0 master lan"]},
    "vlan_aware_bridge": {
        "links": [f"link add lan {AWARE}", "link set eth0 master lan"], "vlan": 7,
        "ports": ("vid 7", "vid 7 pvid untagged self", "vid 7 pvid untagged")},
    "vlan_on_aware_bridge": {
        "links": [f"link add vmbr {AWARE}", "link set eth0 master vmbr",
                  "link add lan link vmbr up type vlan id 7"], "bridge": "vmbr", "vlan": 7,
        "ports": ("vid 7", "vid 7 self", "vid 7 pvid untagged")},
}

FIREWALL = """table inet filter { chain input { type filter hook input priority 0;
    meta l4proto icmpv6 accept; ct state invalid drop; }; }"""


class Hypervisors:
    """n1 and n2, each with a server, a firewall and a guest. n1 holds the VIP."""

    def __init__(self, make_cluster, layout):
        self.cluster = make_cluster(2, vip={"web": {
            "address": list(lab.VIPS), "interface": "lan", "mac": MAC, "keep_connections": "1m"}})
        self.layout = {"bridge": "lan", **layout}
        self.hosts = self.cluster.net.hosts
        self.client = self.hosts[network.CLIENT].ns
        self.count = 0
        if "vlan" in layout:
            self.make_links(self.hosts[network.CLIENT],
                            [f"link add lan link eth0 up type vlan id {layout['vlan']}"])
        for number, name in enumerate(self.cluster.nodes, 1):
            self.prepare(self.hosts[name], number)
        self.guests = {name: self.add_guest(name) for name in self.cluster.nodes}
        self.cluster.start().wait_agreed("n1")

    @staticmethod
    def make_links(host, lines):
        for line in lines:
            try:
                host.ns.ip(line)
            except RuntimeError as error:
                if "Unknown device type" in str(error) or "not supported" in str(error):
                    pytest.skip(f"this kernel refuses '{line}' (see scripts/guest)")
                raise
        host.ns.ip("addr flush dev eth0", f"addr add {host.v4}/16 dev lan",
                   f"addr add {host.v6}/64 dev lan nodad")

    def prepare(self, host, number):
        self.make_links(host, [line.format(number=number) for line in self.layout["links"]])
        for device, words in zip(("eth0", self.layout["bridge"]), self.layout.get("ports", ())):
            host.ns.run("bridge", "vlan", "add", "dev", device, *words.split())
        if pathlib.Path("/proc/sys/net/bridge").exists():
            host.ns.sysctl(**{f"net__bridge__bridge-nf-call-{one}": 1
                              for one in ("iptables", "ip6tables")})
        host.ns.run("nft", "-f", "-", stdin=FIREWALL)
        self.cluster.closers.append(lab.Server(host.ns, host.name, lab.PORT).close)

    def add_guest(self, name, bridge=None, vlan=None):
        self.count += 1
        port, number = f"tap{self.count}", 50 + self.count
        guest = netns.Netns(f"{self.cluster.net.prefix}-guest{self.count}")
        self.cluster.closers.append(guest.remove)
        guest.sysctl(net__ipv6__conf__default__accept_dad=0)
        host = self.hosts[name].ns
        host.ip(f"link add {port} type veth peer name eth0 netns {guest.name}",
                f"link set {port} master {bridge or self.layout['bridge']} up")
        if bridge is None and "ports" in self.layout:
            words = self.layout["ports"][2].replace("7", str(vlan or 7))
            host.run("bridge", "vlan", "del", "dev", port, "vid", "1")
            host.run("bridge", "vlan", "add", "dev", port, *words.split())
        guest.ip("link set eth0 up", f"addr add {network.V4.format(number)}/16 dev eth0",
                 f"addr add {network.V6.format(number)}/64 dev eth0 nodad")
        guest.address = network.V4.format(number)
        return guest

    def assert_serves(self, holder):
        """The client and every guest reach the holder, and no guest overhears another."""
        everyone = [self.client, *self.guests.values()]
        for speaker in everyone:
            with contextlib.ExitStack() as stack:
                ears = [stack.enter_context(listen(guest))
                        for guest in self.guests.values() if guest is not speaker]
                for vip in lab.VIPS:
                    with contextlib.closing(lab.Talk(speaker, vip, timeout=10)) as talk:
                        assert talk.ask(PRIVATE) == holder
                assert not any(map(has_overheard, ears))


def listen(ns):
    with ns.inside():
        return socket.socket(socket.AF_PACKET, socket.SOCK_RAW | socket.SOCK_NONBLOCK,
                             socket.htons(ETH_P_ALL))


def has_overheard(ear):
    with contextlib.suppress(BlockingIOError):
        while PRIVATE not in ear.recv(2000):
            pass
        return True
    return False


@pytest.mark.parametrize("layout", LAYOUTS)
@pytest.mark.two_holders("the kernel of a killed holder")
@timing.sensitive()
def test_everyone_reaches_each_holder_and_no_guest_overhears(make_cluster, layout):
    site = Hypervisors(make_cluster, LAYOUTS[layout])
    cluster = site.cluster
    site.assert_serves("n1")
    site.guests["later"] = site.add_guest("n1")
    site.hosts["n1"].ns.run("nft", "-f", "-", stdin="flush ruleset\n" + FIREWALL)
    site.assert_serves("n1")
    assert MAC in site.hosts["n1"].ns.run("nft", "list", "ruleset")
    assert not {"mac_flooded", "mac_refused", "mac_unguarded"} & set(
        cluster["n1"].status()["problem_codes"])

    kept = [lab.Talk(ns, vip) for ns in (site.client, site.guests["n1"]) for vip in lab.VIPS]
    cluster.closers += [talk.close for talk in kept]
    assert cluster["n1"].tool("drain").returncode == 0
    cluster.wait_agreed("n2")
    site.guests["n1"].run("ping", "-c1", "-W5", lab.VIPS[0])  # not swallowed while n1 lingers
    site.assert_serves("n2")
    assert {talk.ask() for talk in kept} == {"n1"}

    assert cluster["n1"].tool("undrain").returncode == 0
    cluster.wait_agreed("n1")
    cluster["n1"].kill()
    cluster.wait_agreed("n2", nodes=["n2"])
    site.assert_serves("n2")
    cluster["n2"].stop_cleanly()
    assert "vipgossip" not in site.hosts["n2"].ns.run("nft", "list", "tables")


@pytest.mark.parametrize("layout", ["bridge", "vlan_on_aware_bridge"])
@timing.sensitive()
def test_the_same_mac_address_in_another_network_is_left_alone(make_cluster, layout):
    """Routers in different networks often have the same virtual_router_id."""
    site = Hypervisors(make_cluster, LAYOUTS[layout])
    site.hosts["n1"].ns.ip("link add other up type bridge")
    where = {"bridge": "other"} if layout == "bridge" else {"vlan": 8}
    router, client = (site.add_guest("n1", **where) for _ in range(2))
    router.ip(f"link set eth0 address {MAC}")
    site.assert_serves("n1")
    client.run("ping", "-c1", "-w5", router.address)
    site.assert_serves("n1")


@timing.sensitive()
def test_the_last_node_serves_through_a_stall_and_swallows_nothing_afterwards(make_cluster):
    site = Hypervisors(make_cluster, LAYOUTS["bridge"])
    cluster, host = site.cluster, site.hosts["n1"].ns
    cluster["n2"].stop_cleanly()
    cluster.wait_until(lambda: re.search(r"expires 3\ds", host.run("nft", "list", "ruleset")),
                       "n1 knows that it is the last node")
    cluster["n1"].kill(signal.SIGSTOP)
    time.sleep(3.5)
    cluster.net.flush_neighbours()
    site.assert_serves("n1")
    assert MAC in site.client.run("ip", "neigh", "show", lab.VIPS[0])
    cluster["n1"].kill(signal.SIGCONT)

    host.ip("link set tap1 down")  # this guest's port misses the release
    cluster.start("n2").wait_alive("n1", "n2")
    assert cluster["n1"].tool("drain").returncode == 0
    cluster.wait_agreed("n2")
    host.ip("link set tap1 up")
    site.guests["n1"].run("ping", "-c1", "-w5", lab.VIPS[0])


@timing.sensitive()
def test_status_warns_while_the_kernel_refuses_the_rules_for_a_bridge(make_cluster):
    cluster = make_cluster(1, vip={"web": {"interface": "lan", "mac": MAC}})
    host = cluster.net.hosts["n1"]
    Hypervisors.make_links(host, [line.format(number=1) for line in LAYOUTS["bridge"]["links"]])
    host.ns.run("nft", "add", "table", "bridge", f"vipgossip-mac-{lab.VIPS[0]}")
    cluster.start().wait_agreed("n1")
    assert "mac_flooded" in cluster["n1"].status()["problem_codes"]
    client = cluster.net.hosts[network.CLIENT].ns
    client.run("ping", "-c1", "-w10", lab.VIPS[0])
    assert MAC in client.run("ip", "neigh", "show", lab.VIPS[0])

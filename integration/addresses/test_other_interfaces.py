# SPDX-License-Identifier: MIT
"""Other interfaces of a node: those that have a copy of the VIP, and those on the VIP's link."""
import contextlib
import socket

import pytest

from lab import network, timing
from lab.conflicts import answers, conflicts
from lab.doctor import assert_line, doctor

VIP = "10.77.0.100"
VIP6 = "fd77::100"
# A bridge stands in for a dummy, which not every kernel has.
DEVICES = {
    "lo": [],
    "kube-ipvs0": ["link add kube-ipvs0 type bridge"],
    "dummy0": ["link add dummy0 type bridge", "link set dummy0 arp off up"],
    "empty0": ["link add empty0 type bridge", "link set empty0 up"],
    "vipgossip0": ["link add vipgossip0 type bridge"],
    "vrrp.7": ["link add vrrp.7 link eth0 type macvlan", "link set vrrp.7 up"],
}


def add_copy(host, device, address=VIP):
    host.ns.ip(*DEVICES[device], f"addr add {address} dev {device}" + " nodad" * (":" in address))


def ignore_arp(host, where, value=1):
    host.ns.sysctl(**{f"net__ipv4__conf__{where}__arp_ignore": value})


def wait_state(cluster, name, state):
    cluster.wait_until(lambda: (cluster[name].vip() or {}).get("state") == state,
                       f"{name} is {state}")


def served_by(cluster, address):
    """The node whose server gets a new connection of the client."""
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    with contextlib.ExitStack() as stack:
        servers = {}
        for name in cluster.nodes:
            with cluster.net.hosts[name].ns.inside():
                servers[name] = stack.enter_context(socket.create_server(("", 80), family=family))
            servers[name].settimeout(0.2)
        with cluster.net.hosts[network.CLIENT].ns.inside():
            stack.enter_context(socket.create_connection((address, 80), 5))
        for name, server in servers.items():
            with contextlib.suppress(TimeoutError):
                server.accept()[0].close()
                return name
    return None


@pytest.mark.parametrize("device, address, where", [
    ("kube-ipvs0", VIP, "all"), ("lo", VIP, "eth0"), ("empty0", VIP, "all"),
    ("dummy0", VIP6, None), ("lo", VIP6, None)])
@pytest.mark.two_holders("an address added by hand")
@timing.sensitive()
def test_clients_are_served_although_every_node_has_a_silent_copy(make_cluster, device, address,
                                                                  where):
    cluster = make_cluster(2, vip={"web": {"address": [address]}})
    for name in cluster.nodes:
        add_copy(cluster.net.hosts[name], device, address)
        if where is not None:
            ignore_arp(cluster.net.hosts[name], where)
    cluster.start()
    wait_state(cluster, "n1", "holding")
    cluster.wait_agreed("n1")
    assert served_by(cluster, address) == "n1"
    cluster["n1"].stop_cleanly()
    wait_state(cluster, "n2", "holding")
    cluster.wait_until(lambda: served_by(cluster, address) == "n2", "n2 serves")
    assert address in cluster.net.hosts["n1"].ns.run("ip", "addr", "show", device)


@pytest.mark.parametrize("address", [VIP, VIP6])
@timing.sensitive()
def test_kept_connections_leave_a_copy_on_lo_alone(make_cluster, address):
    cluster = make_cluster(2, vip={"web": {"address": [address], "keep_connections": "1m"}})
    host = cluster.net.hosts["n1"]
    add_copy(host, "lo", address)
    ignore_arp(host, "all")
    before = host.ns.run("ip", "addr", "show", "lo")
    cluster.start()
    wait_state(cluster, "n1", "holding")
    cluster.wait_agreed("n1")
    with contextlib.ExitStack() as stack:
        with host.ns.inside():
            stack.enter_context(socket.create_server(
                ("", 81), family=socket.AF_INET6 if ":" in address else socket.AF_INET))
        with cluster.net.hosts[network.CLIENT].ns.inside():
            stack.enter_context(socket.create_connection((address, 81), 5))
        assert cluster["n1"].tool("drain").returncode == 0
        wait_state(cluster, "n2", "holding")
        cluster.wait_until(lambda: cluster["n1"].vip()["kept_connections"]["error"], "a refusal")
    assert host.ns.run("ip", "addr", "show", "lo") == before
    cluster.wait_until(lambda: served_by(cluster, address) == "n2", "n2 serves")


@timing.sensitive()
def test_a_copy_is_a_conflict_exactly_while_the_host_answers_for_it(make_cluster):
    cluster = make_cluster(1)
    host = cluster.net.hosts["n1"]
    ignore_arp(host, "eth0", 0)
    ignore_arp(host, "all")
    cluster.start()
    wait_state(cluster, "n1", "holding")
    add_copy(host, "lo")
    found = doctor(cluster["n1"])
    assert_line(found["address"], "ok", "no conflict")
    assert_line(found["arp_announce"], "warn", "arp_announce=2")
    assert "another program" not in cluster["n1"].log_text()
    ignore_arp(host, "all", 0)
    wait_state(cluster, "n1", "fault")
    assert_line(doctor(cluster["n1"])["address"], "fail", "arp_ignore=1")
    ignore_arp(host, "eth0")
    cluster.wait_until(lambda: "another program added is gone" in cluster["n1"].log_text(),
                       "it is over")


def test_a_copy_on_an_interface_with_neighbours_is_a_conflict(make_cluster):
    cluster = make_cluster(1)
    host = cluster.net.hosts["n1"]
    ignore_arp(host, "all")
    add_copy(host, "vrrp.7")
    host.ns.ip("link set vrrp.7 down")
    cluster.start()
    wait_state(cluster, "n1", "holding")
    host.ns.ip("link set vrrp.7 up")
    wait_state(cluster, "n1", "fault")


def test_a_copy_on_a_device_of_vipgossip_is_no_conflict(make_cluster):
    cluster = make_cluster(1)
    host = cluster.net.hosts["n1"]
    add_copy(host, "vipgossip0")
    host.ns.ip(f"route del local {VIP} dev vipgossip0 table local")
    cluster.start()
    wait_state(cluster, "n1", "holding")


@timing.sensitive()
def test_no_interface_of_the_holder_is_a_foreign_host_whatever_its_addresses(make_cluster):
    cluster = make_cluster(2)
    holder = cluster.net.hosts["n1"]
    for number in range(8):  # more than the nodes can tell each other, and not on the link
        holder.ns.ip(f"link add br{number} type bridge", f"link set br{number} up",
                     f"addr add 172.17.{number}.1/24 dev br{number}")
    macs = {holder.mac, holder.add_interface("eth1", "10.88.0.1")}
    holder.ns.ip("addr flush dev eth1")
    cluster.start()
    cluster.settle("n1")
    holder.ns.ip("link add shim link eth0 type macvlan mode bridge",
                 "addr add 10.77.0.90/32 dev shim", "link set shim up")
    macs.add(holder.ns.mac("shim"))
    cluster.wait_until(lambda: answers(cluster, "n2") == macs, "all three answer n2")
    cluster.quiet(2, lambda: all(cluster[name].status()["problems"] == [] for name in ("n1", "n2")))
    assert conflicts(cluster, "n1") == conflicts(cluster, "n2") == []
    assert cluster.changes() == 1

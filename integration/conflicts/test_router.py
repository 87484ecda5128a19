# SPDX-License-Identifier: MIT
"""The default gateway speaks for the VIP: because it has the address by mistake, because it does
proxy ARP, or because the cluster is the gateway."""
import ipaddress
import socket
import struct
import threading

import pytest

from lab import frames, timing
from lab.cluster import VIP

VIP6 = "fd77::100"
VIRTUAL_MAC = "02:00:0a:4d:00:64"
ETH_P_ARP = 0x0806


def add_router(cluster):
    """Makes a host the nodes' default gateway, whose MAC address they know."""
    router = cluster.net.add_host("router", 254)
    router.ns.sysctl(net__ipv4__ip_forward=1, net__ipv6__conf__all__forwarding=1)
    for node in cluster.nodes.values():
        for address in (router.v4, router.v6):
            node.host.ns.ip(f"route add default via {address}",
                            f"neigh replace {address} lladdr {router.mac} dev eth0 nud stale")
    return router


class ProxyArp:
    """Replies to ARP requests for the addresses that `answers` accepts. Unlike Linux it replies to
    probes too, as the gateways of clouds do. Each reply takes `delay_s`, however many others are
    pending, because the nodes expect all replies of a gateway to take about equally long."""

    def __init__(self, host, answers, delay_s):
        self.mac, self.answers, self.delay_s = frames.mac_bytes(host.mac), answers, delay_s
        self.replied = set()
        self.timers = []
        self.stopped = threading.Event()
        with host.ns.inside():
            self.socket = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, 0)
            self.socket.bind(("eth0", ETH_P_ARP))
        self.socket.settimeout(0.1)
        self.thread = threading.Thread(target=self.serve, daemon=True)
        self.thread.start()

    def serve(self):
        while not self.stopped.is_set():
            try:
                frame = self.socket.recv(128)
            except TimeoutError:
                continue
            operation, mac, sender, target = struct.unpack_from("!H6s4s6x4s", frame, 20)
            address = str(ipaddress.ip_address(target))
            # Requests of the nodes' kernels are left alone, so that heartbeats need no routing.
            if operation == 1 and sender == bytes(4) and self.answers(address):
                answer = (mac + self.mac + frame[12:20] + struct.pack("!H", 2) + self.mac
                          + target + mac + sender)
                self.timers.append(threading.Timer(self.delay_s, self.reply, (answer, address)))
                self.timers[-1].start()

    def reply(self, frame, address):
        self.socket.send(frame)
        self.replied.add(address)

    def close(self):
        self.stopped.set()
        self.thread.join(5)
        for timer in self.timers:
            timer.join(5)
        self.socket.close()


def configure(cluster, vip, address):
    cluster.config["vip"][vip] = {"address": [address]}
    for node in cluster.nodes.values():
        node.write_config(cluster.config)


def wait_conflict(cluster, node, router):
    def problem():
        status = node.status() or {}
        return any("default gateway" in line for line in status.get("problems", ())) and status
    status = cluster.wait_until(problem, "status names the conflict")
    at = status["problem_codes"].index("address_conflict")
    assert status["status"] == "critical"
    assert f"default gateway of {node.host.name} ({router.mac})" in status["problems"][at]
    assert "unused address" in status["problem_remedies"][at]
    assert "flush" not in " ".join(status["problem_remedies"])


def takers(cluster, address):
    """The nodes that have ever had the address."""
    return set(cluster.watch.intervals(address)) & set(cluster.nodes)


def has_no_conflict(cluster):
    return all(node.status()["counters"]["conflicts"] == 0 for node in cluster.nodes.values())


@pytest.mark.parametrize("nodes, address", [(1, "10.77.0.254"), (2, "fd77::254"), (1, VIP6),
                                            (2, VIP)])
@timing.sensitive()
def test_an_address_of_the_router_is_left_alone(make_cluster, nodes, address):
    cluster = make_cluster(nodes)
    router = add_router(cluster)
    router.ns.ip(f"addr add {VIP}/16 dev eth0", "addr add 10.77.0.101/16 dev eth0",
                 f"addr add {VIP6}/64 dev eth0 nodad")
    configure(cluster, "web", address)
    cluster.start()
    for node in cluster.nodes.values():
        wait_conflict(cluster, node, router)
    assert takers(cluster, address) == set()


@pytest.mark.main_path
@timing.sensitive()
def test_a_reload_does_not_take_an_address_of_the_router(make_cluster):
    cluster = make_cluster(1)
    router = add_router(cluster)
    cluster.start().settle("n1")
    configure(cluster, "more", router.v4)
    assert cluster["n1"].tool("reload").returncode == 0
    wait_conflict(cluster, cluster["n1"], router)
    assert takers(cluster, router.v4) == set() and cluster.holders() == {"n1"}


@pytest.mark.parametrize("nodes, address", [(2, "10.77.0.254"), (1, "10.77.0.9")])
@timing.sensitive()
def test_a_held_vip_that_is_changed_to_an_address_of_the_router_is_given_up(make_cluster, nodes,
                                                                            address):
    cluster = make_cluster(nodes, interval="500ms")  # a holder that stalls announces at once
    router = add_router(cluster)
    router.add_address("10.77.0.9/16")
    client = cluster.net.hosts["client"]
    cluster.start().settle("n1")
    frames.ping(client.ns, address)
    cluster.wait_until(lambda: frames.cached_mac(client.ns, address), "the client knows the router")
    configure(cluster, "web", address)
    for node in cluster.nodes.values():
        cluster.wait_holder(node.host.name)
        assert node.tool("reload").returncode == 0
        wait_conflict(cluster, node, router)
    cluster.quiet(1.5, lambda: cluster.holders(address) <= {"router"})
    assert frames.cached_mac(client.ns, address) == router.mac
    configure(cluster, "web", VIP)
    assert cluster["n1"].tool("reload").returncode == 0
    cluster.wait_holder("n1")


@timing.sensitive()
def test_a_virtual_mac_is_not_announced_for_an_address_of_the_router(make_cluster):
    cluster = make_cluster(1, interval="500ms")
    cluster.config["vip"]["web"]["mac"] = VIRTUAL_MAC
    router = add_router(cluster)
    client = cluster.net.hosts["client"]
    cluster.start().settle("n1")
    frames.ping(client.ns, router.v4)
    cluster.wait_until(lambda: frames.cached_mac(client.ns, router.v4), "the client knows it")
    cluster.config["vip"]["web"]["address"] = [router.v4]
    cluster["n1"].write_config(cluster.config)
    assert cluster["n1"].tool("reload").returncode == 0
    wait_conflict(cluster, cluster["n1"], router)
    assert frames.cached_mac(client.ns, router.v4) == router.mac


@timing.sensitive()
def test_a_host_whose_only_address_is_the_vip_says_so_and_keeps_it(make_cluster):
    cluster = make_cluster(1)
    node = cluster["n1"]
    node.host.ns.ip(f"addr del {node.host.v6}/64 dev eth0")
    del cluster.config["node"]
    configure(cluster, "web", node.host.v4)
    node.start()
    status = cluster.wait_until(node.status, "it answers")
    assert status["status"] != "ok" and "its own address is a VIP" in status["problems"][0]
    node.stop_cleanly()
    assert cluster.holders(node.host.v4) == {"n1"}


@timing.sensitive()
def test_the_vip_is_claimed_once_the_router_has_given_it_up(make_cluster):
    cluster = make_cluster(1)
    router = add_router(cluster)
    router.add_address(f"{VIP}/16")
    cluster.start()
    wait_conflict(cluster, cluster["n1"], router)
    router.ns.ip(f"addr del {VIP}/16 dev eth0")
    cluster.wait_holder("n1")


@pytest.mark.parametrize("answers, delay_s", [
    (lambda address: True, 0), (lambda address: True, 0.06),
    (lambda address: address in (VIP, "10.77.0.1", "10.77.0.2"), 0),
], ids=["whole network", "slowly", "known hosts only"])
@timing.sensitive()
def test_a_gateway_with_proxy_arp_is_no_conflict(make_cluster, answers, delay_s):
    cluster = make_cluster(2)
    proxy = ProxyArp(add_router(cluster), answers, delay_s)
    cluster.closers.append(proxy.close)
    cluster.start().settle("n1")
    cluster.wait_until(lambda: cluster["n1"].vip()["verified_by"], "n2 has probed the VIP")
    cluster["n1"].stop_cleanly()
    cluster.start("n1").settle("n1")
    assert VIP in proxy.replied and has_no_conflict(cluster)


@timing.sensitive()
def test_a_gateway_with_proxy_ndp_is_no_conflict(make_cluster):
    cluster = make_cluster(1)
    router = add_router(cluster)
    router.ns.sysctl(net__ipv6__conf__eth0__proxy_ndp=1, net__ipv6__neigh__eth0__proxy_delay=0)
    router.ns.ip(f"neigh add proxy {VIP6} dev eth0")
    configure(cluster, "web", VIP6)
    cluster.start().settle("n1", VIP6)
    assert has_no_conflict(cluster)


@pytest.mark.two_holders("the kernel of a killed holder")
@timing.sensitive()
def test_the_cluster_can_be_the_gateway_of_its_own_standby(make_cluster):
    cluster = make_cluster(2)
    configure(cluster, "more", "10.77.0.101")
    cluster["n2"].host.ns.ip(f"route add default via {VIP}")
    cluster.start().settle("n1")
    frames.ping(cluster["n2"].host.ns, VIP)
    cluster.wait_until(lambda: all(vip["verified_by"] for vip in cluster["n1"].status()["vips"]),
                       "n2 has probed both VIPs")
    assert has_no_conflict(cluster)
    cluster["n1"].kill()
    cluster.wait_holder("n2")
    cluster.wait_holder("n2", "10.77.0.101")
    cluster.start("n1").settle("n1")
    assert has_no_conflict(cluster)

# SPDX-License-Identifier: MIT
"""A pair at the default interval on a network with profiles, judged at its clients.

    n1, n2, and in mode quorum the witness n3 --+-- switch -- router -- far client
                                         client --'

Every site fails its test if the nodes harm another host (lab/profiles/bystanders.py).
"""
import contextlib
import socket
import struct
import time
from typing import Any, Callable, Iterator

import pytest

from lab import client, config, discovery, netns, network, timing
from lab.cluster import VIP, Cluster, remember
from lab.profiles import base, bystanders, names, ovn, router

VIP6 = "fd77::100"
MAC = "02:00:5e:10:00:01"
LEASE_MS = 800
# The outages of docs/GUARANTEES.md, with room for the network.
FAILOVER_MS = {"available": 400, "quorum": 600}
KERNEL_LEASE_MS = 3600
CUT_OFF_MS = 3600
SWITCHOVER_MS = 200
VERIFY_SECONDS = 25
# More would overload the userspace datapath of Open vSwitch on a busy machine.
REQUESTS_PER_MS = 0.1
DATAGRAM, MAGIC = struct.Struct("II16s"), 0x76677069  # as in test/bench/probe.h

both_families = pytest.mark.parametrize("address", [VIP, VIP6], ids=["v4", "v6"])
both_modes = pytest.mark.parametrize("mode", ["available", "quorum"])


def served_by(ns: netns.Netns, address: str) -> str | None:
    """Returns the node that answers one request from that host."""
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    with ns.inside(), socket.socket(family, socket.SOCK_DGRAM) as asker:
        asker.settimeout(0.2)
        try:
            asker.sendto(DATAGRAM.pack(MAGIC, 0, b""), (address, client.PORT))
            return DATAGRAM.unpack(asker.recv(DATAGRAM.size))[2].rstrip(b"\0").decode()
        except OSError:
            return None


class Site:
    """`web` has further keys of the VIP. Nothing runs before start()."""

    def __init__(self, make_cluster: Callable[..., Cluster], profiles: str | list[base.Profile],
                 address: str = VIP, **web: Any) -> None:
        self.address = address
        self.mode = web.get("mode", "available")
        self.profiles = names.parse(profiles) if isinstance(profiles, str) else profiles
        self.bystanders = bystanders.Bystanders()
        is_quorum = self.mode == "quorum"
        self.cluster = make_cluster(
            3 if is_quorum else 2, services=True, profiles=[*self.profiles, self.bystanders],
            interval="200ms", vip={"web": {"address": [address], **web}},
            node={"n3": {"witness": True, "priority": None}} if is_quorum else {})
        remember(self.cluster, LEASE_MS)
        self.net = self.cluster.net
        self.clients = {"near": self.net.hosts[network.CLIENT].ns}
        for profile in self.profiles:
            if isinstance(profile, (router.Router, ovn.Ovn)):
                self.clients["far"] = profile.far

    # Before the start.

    def configure(self, **changes: Any) -> None:
        self.cluster.config = config.merge(self.cluster.config, changes)
        for node in self.cluster.nodes.values():
            node.write_config(self.cluster.config)

    def add_second_path(self) -> None:
        self.cluster.add_second_path(via_client=False)

    def start(self) -> "Site":
        self.cluster.start()
        self.cluster.settle("n1", self.address)
        self.wait_served("n1")
        return self

    # Events.

    def meet_neighbours(self, count: int) -> None:
        """Adds hosts that have looked up both nodes, so that the nodes can probe them. After any
        other traffic, the nodes' kernels would confirm all of them in one burst."""
        numbers = {f"h{number}": 210 + number for number in range(count)}
        self.net.add_hosts(numbers)
        for name in numbers:
            host = self.net.hosts[name]
            discovery.send(host, *(discovery.request(host.mac, host.v4, self.net.hosts[node].v4)
                                   for node in ("n1", "n2")))

    def power_off(self, name: str) -> None:
        self.net.isolate(name)
        self.cluster[name].kill()
        self.net.hosts[name].ns.ip(f"addr flush dev eth0 to {self.address}")

    # Judging.

    def wait_served(self, name: str) -> None:
        """Waits until only that node has the VIP on the link, and answers every client."""
        for where, ns in self.clients.items():
            self.cluster.wait_until(lambda: served_by(ns, self.address) == name,
                                    f"{name} answers the {where} client")
        self.cluster.wait_until(lambda: self.on_link() == {name}, f"only {name} has the VIP")

    def on_link(self) -> set[str]:
        """Returns the holders, without a node that has parked the VIP for its connections."""
        holders = self.cluster.holders(self.address)
        return {name for name in holders if self.net.hosts[name].ns.run(
            "ip", "addr", "show", "dev", "eth0", "to", self.address)}

    def wait_ok(self, standby: str = "n2") -> None:
        """Waits until the standby has verified the VIP, and every node's status is OK."""
        def is_ok(status: dict[str, Any] | None) -> bool:
            return (status is not None and status["status"] == "ok"
                    and standby in status["vips"][0]["verified_by"])

        nodes = self.cluster.nodes.values()
        timing.wait(lambda: all(is_ok(node.status()) for node in nodes), VERIFY_SECONDS,
                    lambda: time.sleep(0.25),
                    lambda: "\n".join(["the status is not OK and verified:",
                                       *(node.tool("status").stdout for node in nodes)]))

    def passes_checks(self, name: str) -> bool:
        return all(check["ok"] for check in self.cluster[name].status()["checks"])

    def assert_stays(self, name: str, seconds: float) -> None:
        self.cluster.quiet(seconds, lambda: self.cluster.holders(self.address) == {name})

    @contextlib.contextmanager
    def outage_below(self, limit_ms: float) -> Iterator[None]:
        """Fails if a client waits that long during the block, beyond the machine's own stall."""
        running = {where: self.cluster.client(self.address, ns, REQUESTS_PER_MS)
                   for where, ns in self.clients.items()}
        time.sleep(0.3)  # an outage that began before the clients would look too short
        yield
        for where, one in running.items():
            report = one.stop()
            print(f"the {where} client waited {report.outage_ms} ms")
            assert report.answered_by(), f"nobody answered the {where} client"
            timing.assert_below(report.outage_ms, limit_ms + report.stall_ms_max,
                                f"at the {where} client")

    def assert_failover(self, holder: str = "n1", standby: str = "n2") -> None:
        """Cuts the holder's power, and expects the outage of an ordinary network."""
        with self.outage_below(FAILOVER_MS[self.mode]):
            self.power_off(holder)
            self.wait_served(standby)
            self.assert_stays(standby, 1.5)


@pytest.fixture
def make_site(make_cluster: Callable[..., Cluster]) -> Callable[..., Site]:
    return lambda *arguments, **web: Site(make_cluster, *arguments, **web)

# SPDX-License-Identifier: MIT
"""A limit on ARP packets, as dynamic ARP inspection has it.

Only the packets of programs count. A real switch counts the kernel's too, but the daemon cannot
control those, and docs/NETWORK.md therefore says to trust the port.
"""
import collections
import math

from lab import discovery, frames, netns, network
from lab.profiles import base

CISCO_DEFAULT = 15
NO_LIMIT = math.inf
# Marks the kernel's requests, in the target's MAC address, which receivers ignore.
KERNEL_MARK = "00:00:00:00:00:01"


def is_from_kernel(packet: discovery.Packet) -> bool:
    """The daemon sends no replies but announcements."""
    if packet.is_request:
        return packet.frame[32:38] == frames.mac_bytes(KERNEL_MARK)
    return packet.sender != packet.target


class ArpLimit(base.Profile):
    """Shuts a port for good once it exceeds the limit in any second. The router's is trusted."""

    def __init__(self, limit: float = CISCO_DEFAULT) -> None:
        super().__init__()
        self.limit = limit
        self.shut: set[str] = set()
        self.last_second: dict[str, list[discovery.Packet]] = collections.defaultdict(list)
        self.busiest_second: dict[str, list[discovery.Packet]] = collections.defaultdict(list)

    def missing(self) -> str | None:
        """In a user namespace, nftables may not rewrite the kernel's requests."""
        return None if netns.PRIVILEGES == "all" else "needs the host's root to rewrite packets"

    def start(self) -> None:
        self.cleanup.callback(discovery.Recorder(self.net, self.count).close)

    def plug(self, host: network.Host) -> None:
        """Frames from packet sockets bypass this hook."""
        host.ns.run("nft", "-f", "-", stdin=(
            "table arp limited { chain output { type filter hook output priority 0; "
            f"arp operation request arp daddr ether set {KERNEL_MARK}; }}; }}\n"))

    def count(self, packet: discovery.Packet) -> None:
        port = packet.port
        if not packet.is_arp or not packet.is_from_host or port in (base.UPLINK, discovery.BRIDGE):
            return
        if is_from_kernel(packet):
            return
        second = [one for one in [*self.last_second[port], packet]
                  if packet.at_ns - one.at_ns < frames.NS_PER_S]
        self.last_second[port] = second
        if len(second) > self.peak(port):
            self.busiest_second[port] = second
        if len(second) > self.limit and port not in self.shut:
            self.net.switch.ip(f"link set {port} down")
            self.shut.add(port)

    def peak(self, port: str) -> int:
        return len(self.busiest_second[port])

    def reset_peaks(self) -> None:
        self.busiest_second.clear()

    def describe_peak(self, port: str) -> str:
        return "\n".join([f"{port} sent {self.peak(port)} ARP packets in a second:",
                          *map(str, self.busiest_second[port])])

    def harm(self) -> list[str]:
        return [f"a port was shut: {self.describe_peak(port)}" for port in sorted(self.shut)]

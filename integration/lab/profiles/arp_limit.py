# SPDX-License-Identifier: MIT
"""A limit on the ARP packets that a host sends, as dynamic ARP inspection has it."""
import collections
import math

from lab import discovery, frames
from lab.profiles import base

CISCO_DEFAULT = 15
NO_LIMIT = math.inf


class ArpLimit(base.Profile):
    """Shuts a port for good once it exceeds the limit in any second. The router's is trusted."""

    def __init__(self, limit: float = CISCO_DEFAULT) -> None:
        super().__init__()
        self.limit = limit
        self.shut: set[str] = set()
        self.last_second: dict[str, list[discovery.Packet]] = collections.defaultdict(list)
        self.busiest_second: dict[str, list[discovery.Packet]] = collections.defaultdict(list)

    def start(self) -> None:
        self.cleanup.callback(discovery.Recorder(self.net, self.count).close)

    def count(self, packet: discovery.Packet) -> None:
        port = packet.port
        if not packet.is_arp or not packet.is_from_host or port in (base.UPLINK, discovery.BRIDGE):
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

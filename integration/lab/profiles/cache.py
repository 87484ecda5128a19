# SPDX-License-Identifier: MIT
"""A switch that answers ARP and neighbour solicitations from its cache.

The switch learns from every packet that its port accepts, and forgets nothing. It answers a
broadcast or multicast request for a known address instead of flooding it, also one from 0.0.0.0
or ::. Unicast requests and announcements pass.

This is the worst case of a stale cache. It is not Linux's neigh_suppress, which also holds back
announcements; suppression.py has that.
"""
import concurrent.futures
import contextlib
from typing import NamedTuple

from lab import discovery, frames
from lab.profiles import base


class Entry(NamedTuple):
    port: str
    mac: str


def match_request(address: str) -> str:
    if ":" in address:
        return f"icmpv6 type nd-neighbor-solicit {base.match_nd_target(address)}"
    return f"arp operation request arp daddr ip {address} arp saddr ip != {address}"


class Cache(base.Profile):
    """Acts on the copies that the bridge itself receives, which have passed the ports' filters."""

    def __init__(self) -> None:
        super().__init__()
        self.entries: dict[str, Entry] = {}
        self.origins: dict[bytes, str] = {}  # the port on which each frame came in
        # Changing the rules takes a while, and must not delay the replies.
        self.worker = concurrent.futures.ThreadPoolExecutor(1)
        self.updates: list[concurrent.futures.Future[None]] = []

    def start(self) -> None:
        self.net.switch.ip(f"link set {discovery.BRIDGE} promisc on")
        with self.net.switch.inside():
            self.raw = self.cleanup.enter_context(frames.open_raw(discovery.BRIDGE))
        self.cleanup.callback(self.wait_for_rules)
        self.cleanup.enter_context(self.worker)
        self.cleanup.callback(discovery.Recorder(self.net, self.receive).close)

    def receive(self, packet: discovery.Packet) -> None:
        if not packet.is_from_host:
            return
        if packet.port != discovery.BRIDGE:
            self.origins[packet.frame] = packet.port
        elif port := self.origins.get(packet.frame):
            self.learn(packet, port)
            self.answer(packet, port)

    def learn(self, packet: discovery.Packet, port: str) -> None:
        if packet.binding is None:
            return
        address, mac = packet.binding
        if self.entries.get(address) != Entry(port, mac):
            self.entries[address] = Entry(port, mac)
            self.updates.append(self.worker.submit(self.stop_flooding))

    def answer(self, packet: discovery.Packet, port: str) -> None:
        entry = self.entries.get(packet.target)
        if packet.is_request and not packet.is_unicast and entry and entry.port != port:
            with contextlib.suppress(OSError):  # the port may have gone down since
                self.raw.sendto(discovery.reply(packet, entry.mac), (port, 0))

    def stop_flooding(self) -> None:
        self.set_chain("cache", "forward", [
            "meta pkttype != { broadcast, multicast } accept",
            *(f'iifname != "{entry.port}" {match_request(address)} drop'
              for address, entry in self.entries.copy().items())])

    def wait_for_rules(self) -> None:
        for update in self.updates:
            update.result()

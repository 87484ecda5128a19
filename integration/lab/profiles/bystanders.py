# SPDX-License-Identifier: MIT
"""Watches that the nodes harm no other host. The network itself stays as it is."""
from typing import Iterator

from lab import discovery, network
from lab.profiles import base, router


def own_addresses(host: network.Host) -> set[str]:
    return {host.v4, host.v6, discovery.link_local(host.mac)}


class Bystanders(base.Profile):
    """Reports lost addresses, wrong neighbour entries, and duplicate tests of foreign addresses."""

    recorder: discovery.Recorder

    def start(self) -> None:
        self.recorder = discovery.Recorder(self.net)
        self.cleanup.callback(self.recorder.close)

    def owners(self) -> dict[str, str]:
        """Maps addresses to hosts. The router counts even where it is a logical one."""
        return (dict.fromkeys((router.V4, router.V6, router.LINK_LOCAL), router.NAME)
                | {address: name for name, host in self.net.hosts.items()
                   for address in own_addresses(host)})

    def harm(self) -> list[str]:
        return sorted({text for host in self.net.hosts.values()
                       for check in (self.duplicate_tests, self.lost_addresses, self.wrong_entries)
                       for text in check(host)})

    def duplicate_tests(self, host: network.Host) -> Iterator[str]:
        """A host that is testing its address takes such a probe for a conflict [RFC 4862 5.4.3,
        RFC 5227 2.1.1]."""
        owners = self.owners()
        for packet in self.recorder.sent_by(host.name):
            owner = owners.get(packet.target, host.name)
            if packet.is_request and packet.sender in discovery.UNSPECIFIED and owner != host.name:
                yield f"{host.name} probed {packet.target} of {owner} from {packet.sender}"

    def lost_addresses(self, host: network.Host) -> Iterator[str]:
        link, = host.ns.json("addr", "show", "dev", "eth0")
        usable = {one["local"] for one in link["addr_info"] if not one.get("dadfailed")}
        if "UP" in link["flags"]:
            for address in {host.v4, host.v6} - usable:
                yield f"{host.name} lost {address}"

    def wrong_entries(self, host: network.Host) -> Iterator[str]:
        owners = self.owners()
        for entry in host.ns.json("neigh", "show", "dev", "eth0"):
            owner = self.net.hosts.get(owners.get(entry["dst"]))
            if owner and entry.get("lladdr", owner.mac) != owner.mac:
                yield f"{host.name} has {entry['dst']} of {owner.name} at {entry['lladdr']}"

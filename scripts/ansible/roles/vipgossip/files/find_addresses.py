# SPDX-License-Identifier: MIT
"""Finds the addresses of the nodes that the inventory lists by name. Runs on the controller.

Reads a JSON object from standard input, which tasks/addresses.yml writes:

    given     for each node, what the inventory has: an address, a list of them, or a name
    wanted    the nodes whose address is to be found
    vips      the addresses and ranges of all VIPs and pools
    reports   for each host that replied, the lines that report_addresses.sh has printed

Prints the addresses as a JSON object. Exits with 1 and says why if it cannot tell one of them.
"""
from __future__ import annotations

import ipaddress
import json
import re
import sys
from typing import Any, NamedTuple

NODE = re.compile(r'^node "([^"]+)" *\{\s*address *= *(\{[^}]*\}|"[^"]*")', re.M)
# Their networks end at this host, even if they happen to contain a VIP.
DOCKER_BRIDGE = re.compile(r"docker\d+|docker_gwbridge|br-[0-9a-f]{12}")


class Unknown(Exception):
    """The reason why a node's address cannot be told."""


class Candidate(NamedTuple):
    """An address of a host."""
    address: Any  # an IPv4Interface or an IPv6Interface
    is_on_default_route: bool
    is_additional: bool  # a secondary IPv4 address, or an IPv6 address that is not static


class Rank(NamedTuple):
    """What speaks for a candidate, the strongest reason first."""
    reaches_all_nodes: bool  # every other node has an address in its network
    nodes_in_vip_network: int  # 0 if its network has no VIP
    earliness_of_vip: int
    is_on_default_route: bool
    is_ipv4: bool
    has_network: bool  # a VIP that the inventory does not know is usually a /32
    is_primary: bool


class Host(NamedTuple):
    candidates: list[Candidate]
    configured: dict[str, list[str]]  # each node's addresses in this host's configuration


def parse_addresses(value: Any) -> list[Any]:
    """Lists the IP addresses in a variable. Anything else is left for the daemon to refuse."""
    found = []
    for word in re.findall(r"[\w.:]+", str(value)):
        try:
            found.append(ipaddress.ip_address(word))
        except ValueError:
            continue
    return found


def is_vip(address: Any, vips: list[list[Any]]) -> bool:
    return any(vip[0].version == vip[-1].version == address.version and vip[0] <= address <= vip[-1]
               for vip in vips)


def parse_host(report: list[str], vips: list[list[Any]]) -> Host:
    links, routes4, routes6 = (json.loads(line or "[]") for line in report[:3])
    devices = {version: {hop.get("dev") for route in routes
                         for hop in route.get("nexthops", [route])}
               for version, routes in ((4, routes4), (6, routes6))}
    candidates = []
    for link in links:
        if DOCKER_BRIDGE.fullmatch(link.get("ifname", "")):
            continue
        for entry in link.get("addr_info", []):
            if entry.get("scope") != "global" or entry.get("temporary") or entry.get("dadfailed"):
                continue
            address = ipaddress.ip_interface(f"{entry['local']}/{entry['prefixlen']}")
            if address.ip.is_loopback or address.ip.is_link_local or is_vip(address.ip, vips):
                continue
            flags = ("secondary",) if address.version == 4 else ("dynamic", "deprecated")
            candidates.append(Candidate(address, link["ifname"] in devices[address.version],
                                        any(entry.get(flag) for flag in flags)))
    return Host(candidates, {name: [str(one) for one in parse_addresses(value)]
                             for name, value in NODE.findall("\n".join(report[3:]))})


class Cluster:
    def __init__(self, request: dict[str, Any]) -> None:
        self.given: dict[str, Any] = request["given"]
        self.wanted: list[str] = request["wanted"]
        # The first and the last address of each range; IPv4 before IPv6.
        self.vips = sorted(filter(None, map(parse_addresses, request["vips"])),
                           key=lambda vip: vip[0].version)
        self.hosts = {name: parse_host(report, self.vips)
                      for name, report in request["reports"].items() if len(report) >= 3}

    def recall(self, name: str) -> list[list[str]]:
        """Lists the different addresses that the hosts' configurations have for the node."""
        found = {tuple(host.configured.get(name, ())) for host in self.hosts.values()}
        return [list(addresses) for addresses in sorted(found) if addresses]

    def find_known(self, name: str) -> list[str]:
        """Returns the addresses that a host is known by and still has. It keeps those, because a
        node cannot change them without a restart."""
        host = self.hosts[name]
        present = {str(candidate.address.ip) for candidate in host.candidates}
        for addresses in (host.configured.get(name), *self.recall(name)):
            if addresses and present.issuperset(addresses):
                return addresses
        return []

    def list_possible(self, name: str) -> list[Any]:
        """Lists the addresses that the node may end up with."""
        if name not in self.wanted:
            return parse_addresses(self.given[name])
        if name not in self.hosts:
            return parse_addresses(self.recall(name))
        return (parse_addresses(self.find_known(name)) or
                [candidate.address.ip for candidate in self.hosts[name].candidates])

    def count_nodes_in(self, network: Any) -> int:
        """Nodes with equal addresses count as one: their network, such as libvirt's, is local."""
        found = {frozenset(one for one in self.list_possible(name) if one in network)
                 for name in self.given}
        return len(found - {frozenset()})

    def rank(self, candidate: Candidate) -> Rank:
        address, network = candidate.address, candidate.address.network
        places = [place for place, vip in enumerate(self.vips) if vip[0] in network]
        nodes = self.count_nodes_in(network)
        return Rank(nodes == len(self.given), nodes if places else 0, -min(places, default=0),
                    candidate.is_on_default_route, address.version == 4,
                    network.num_addresses > 1, not candidate.is_additional)

    def choose(self, name: str) -> list[str]:
        """Returns the addresses of a host that replied."""
        host = self.hosts[name]
        known = self.find_known(name)
        if known:
            return known
        if not host.candidates:
            raise Unknown("it has no address of its own")
        highest = max(map(self.rank, host.candidates))
        best = sorted({str(candidate.address.ip) for candidate in host.candidates
                       if self.rank(candidate) == highest})
        if len(best) > 1:
            raise Unknown(f"it could be {' or '.join(best)}")
        # The network of the VIPs may only be down, and that must not renumber the node.
        if name in host.configured and highest.nodes_in_vip_network == 0:
            raise Unknown(f"it no longer has {' and '.join(host.configured[name])}")
        return best

    def find(self, name: str) -> list[str]:
        if name in self.hosts:
            return self.choose(name)
        recalled = self.recall(name)
        if not recalled:
            raise Unknown("it is unreachable or lacks the command ip, and no other node lists it")
        if len(recalled) > 1:
            raise Unknown("the other nodes' configurations disagree about it")
        if any(one.is_loopback or is_vip(one, self.vips) for one in parse_addresses(recalled)):
            raise Unknown("the other nodes list it with a VIP or a loopback address")
        return recalled[0]

    def check_against_peers(self, name: str, found: dict[str, list[str]]) -> None:
        own = parse_addresses(found[name])
        for peer, value in {**self.given, **found}.items():
            theirs = parse_addresses(value) if peer in found or peer not in self.wanted else []
            if peer == name or not theirs:
                continue
            if set(own) & set(theirs):
                raise Unknown(f"{peer} has {own[0]} too")
            if not {one.version for one in own} & {one.version for one in theirs}:
                raise Unknown(f"{own[0]} cannot reach {peer} at {theirs[0]}")


def main() -> None:
    cluster = Cluster(json.load(sys.stdin))
    found: dict[str, list[str]] = {}
    problems = []
    for name in cluster.wanted:
        try:
            found[name] = cluster.find(name)
            cluster.check_against_peers(name, found)
        except Unknown as reason:
            problems.append(f"Cannot tell the address of {name}: {reason}.")
    if problems:
        sys.exit(" ".join(problems))
    json.dump({name: addresses if len(addresses) > 1 else addresses[0]
               for name, addresses in found.items()}, sys.stdout)


if __name__ == "__main__":
    main()

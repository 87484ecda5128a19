# SPDX-License-Identifier: MIT
"""The interface of a profile, and what several profiles share."""
import contextlib
import ipaddress
import re
from typing import Any, Collection

from lab import network

Vips = dict[str, dict[str, Any]]
UPLINK = "gw"  # the router's port, which no switch filters or limits


class Profile:
    """A property of one network. The network calls these methods."""

    net: network.Network

    def __init__(self) -> None:
        self.cleanup = contextlib.ExitStack()

    def missing(self) -> str | None:
        """Returns why this machine cannot provide the profile, or None."""
        return None

    def attach(self, net: network.Network) -> None:
        self.net = net
        hosts = list(net.hosts.values())
        self.start()
        for host in hosts:
            self.plug(host)

    def start(self) -> None:
        """Sets up what belongs to no single port."""

    def plug(self, host: network.Host) -> None:
        """Sets up the port of a host."""

    def allow(self, name: str, vips: Vips) -> None:
        """Does for a node's port what docs/NETWORK.md tells the administrator to do."""

    def adapt_rules(self, rules: str) -> str:
        """Returns the nftables rules of the faults in a form that works on this network."""
        return rules

    def harm(self) -> list[str]:
        """Describes the damage that the hosts have done. Any entry fails the test."""
        return []

    def close(self) -> None:
        self.cleanup.close()

    def set_chain(self, name: str, hook: str, rules: list[str]) -> None:
        """Replaces a chain on the bridge. Network.heal() leaves it alone."""
        chain = f"bridge profiles {name}"
        self.net.switch.run("nft", "-f", "-", stdin="\n".join([
            "add table bridge profiles",
            f"add chain {chain} {{ type filter hook {hook} priority 0; }}",
            f"flush chain {chain}", *(f"add rule {chain} {rule}" for rule in rules), ""]))


class Hypervisors(Profile):
    """Moves each port to a Linux bridge of its own, on which the lab's faults and taps still work.

    `trunks` are the interfaces that join those bridges to the rest of the network."""

    def __init__(self) -> None:
        super().__init__()
        self.trunks: list[str] = []

    def adapt_rules(self, rules: str) -> str:
        """A frame crosses several bridges, and none knows both of its ports. So a rule for two
        ports matches the sender's MAC address, and a rule for none applies only on the first."""
        rules = re.sub(r'iifname "(\w+)" (?=oifname)',
                       lambda found: f"ether saddr {self.net.hosts[found[1]].mac} ", rules)
        trunks = ", ".join(f'"{name}"' for name in self.trunks)
        return re.sub(r"forward (?!.*[io]ifname)", f"forward iifname != {{ {trunks} }} ", rules)


class AllowList(Profile):
    """Lists the addresses that each port may use: those of its host, and its node's VIPs.

    `ports` limits the filter to those hosts. The addresses in `forbidden` are never listed."""

    def __init__(self, ports: Collection[str] | None = None,
                 forbidden: Collection[str] = ()) -> None:
        super().__init__()
        self.ports = ports
        self.forbidden = forbidden
        self.pairs: dict[str, set[tuple[str, str]]] = {}  # by port: MAC and IP address

    def enforce(self, name: str) -> None:
        """Puts the list of a port into effect."""
        raise NotImplementedError

    def plug(self, host: network.Host) -> None:
        if host.name != UPLINK and (self.ports is None or host.name in self.ports):
            self.pairs[host.name] = {(host.mac, host.v4), (host.mac, host.v6)}
            self.enforce(host.name)

    def allow(self, name: str, vips: Vips) -> None:
        if name not in self.pairs:
            return
        own = self.net.hosts[name].mac
        pairs = {(mac, address) for vip in vips.values() for address in addresses_of(vip)
                 for mac in (own, vip.get("mac", own))}
        if not pairs <= self.pairs[name]:
            self.pairs[name] |= pairs
            self.enforce(name)

    def forbid(self, addresses: Collection[str]) -> None:
        """Replaces the forbidden addresses."""
        self.forbidden = addresses
        for name in self.pairs:
            self.enforce(name)

    def listed(self, name: str) -> dict[str, list[str]]:
        """Maps each MAC address of a port to the IP addresses that it may use."""
        found: dict[str, list[str]] = {}
        for mac, address in sorted(self.pairs[name]):
            if address not in self.forbidden:
                found.setdefault(mac, []).append(address)
        return found


def match_nd_target(address: str) -> str:
    """Matches by bytes, because nft learnt the name `taddr` after Debian 12."""
    return f"@th,64,128 0x{ipaddress.ip_address(address).packed.hex()}"


def addresses_of(vip: dict[str, Any]) -> list[str]:
    """Lists a VIP's addresses without prefixes. Some tests configure invalid ones on purpose."""
    written = vip.get("address", [])
    found = []
    for text in [written] if isinstance(written, str) else written:
        with contextlib.suppress(ValueError):
            found.append(str(ipaddress.ip_interface(text).ip))
    return found

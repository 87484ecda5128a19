# SPDX-License-Identifier: MIT
"""Port security: a port drops every frame from its host that its list does not allow.

The rules are those of OVN, and selftest/test_profiles.py sends the same frames through both. ARP
from 0.0.0.0 and RARP are dropped, while a neighbour solicitation from :: passes.
"""
from typing import Iterator

from lab import discovery
from lab.profiles import base

ADVERTISEMENT = "icmpv6 type nd-neighbor-advert"


def rules_for(mac: str, addresses: list[str]) -> Iterator[str]:
    """Yields a match for each kind of frame that may have this Ethernet source."""
    for address in addresses:
        if ":" not in address:
            yield f"arp saddr ether {mac} arp saddr ip {address}"
            yield f"ip saddr {address}"
    yield "ip saddr 0.0.0.0 ip daddr 255.255.255.255 udp sport 68 udp dport 67"
    if v6 := [address for address in addresses if ":" in address]:
        yield from ipv6_rules_for(mac, [*v6, discovery.link_local(mac)])


def ipv6_rules_for(mac: str, addresses: list[str]) -> Iterator[str]:
    source = f"ip6 saddr {{ {', '.join(addresses)} }}"
    yield f"{source} meta l4proto != icmpv6"
    yield f"{source} icmpv6 type != nd-neighbor-advert"
    for address in addresses:
        advertises = f"{source} {ADVERTISEMENT} {base.match_nd_target(address)}"
        yield f"{advertises} ip6 length 24"  # without a link-layer address
        yield f"{advertises} @th,208,48 0x{mac.replace(':', '')}"
    yield ("ip6 saddr :: ip6 daddr ff02::/16 "
           "icmpv6 type { nd-neighbor-solicit, mld-listener-report, mld2-listener-report }")


class PortSecurity(base.AllowList):
    """The allow-list as nftables rules on the bridge."""

    def enforce(self, name: str) -> None:
        allowed = [f"ether saddr {mac} {match} accept"
                   for mac, addresses in self.listed(name).items()
                   for match in rules_for(mac, addresses)]
        self.set_chain(f"security-{name}", "prerouting",
                       [f'iifname != "{name}" accept', *allowed, "drop"])

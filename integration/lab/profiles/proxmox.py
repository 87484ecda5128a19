# SPDX-License-Identifier: MIT
"""Hosts as guests of Proxmox VE, with rules that do what pve-firewall 6.0 does.

    eth0 -- tap [fwbr] fwln -- fwpr [vmbr] uplink -- the switch

A hypervisor is a namespace with its own connection tracking, which sees a packet on both bridges.
The rules for DHCP and for broadcast sources are left out, and so are OVS bridges and the newer
proxmox-firewall.
"""
import pathlib
import re
from typing import Collection

from lab import client, discovery, moves, netns, network, wire
from lab.profiles import base

BRIDGE_NETFILTER = pathlib.Path("/proc/sys/net/bridge")
SERVICE_PORTS = f"{{ {client.PORT}, {moves.PORT} }}"
# The rules of docs/howto/proxmox.md.
HEARTBEATS = f"udp dport {wire.PORT}"
SERVICE = f"meta l4proto {{ tcp, udp }} th dport {SERVICE_PORTS}"
PINGS = ("icmp type echo-request", "icmpv6 type echo-request")
# What a guest's firewall admits without a rule.
BUILT_IN = ("icmpv6 type { nd-router-solicit, nd-router-advert, nd-neighbor-solicit, "
            "nd-neighbor-advert, destination-unreachable, time-exceeded, packet-too-big }",
            "icmp type destination-unreachable icmp code frag-needed", "icmp type time-exceeded")
# The family inet does not see a bridge's ports, so a mark carries the direction.
TO_GUEST, FROM_GUEST = 1, 2


def chain(name: str, rules: list[str], hook: str | None = None) -> str:
    head = [f"type filter hook {hook} priority 0"] if hook else []
    return "\n".join([f"chain {name} {{", *head, *rules, "}"])


class Firewall(base.Profile):
    """The datacenter's firewall, which drops what connection tracking finds invalid.

    Each host but the router has a hypervisor of its own, except that those in `together` share
    one. `allow_invalid` is the host option nf_conntrack_allow_invalid."""

    def __init__(self, together: Collection[str] = (), allow_invalid: bool = False) -> None:
        super().__init__()
        self.together = together
        self.allow_invalid = allow_invalid
        self.hypervisors: dict[str, netns.Netns] = {}  # by guest

    def missing(self) -> str | None:
        return None if BRIDGE_NETFILTER.exists() else "the module br_netfilter is not loaded"

    def plug(self, host: network.Host) -> None:
        if host.name != base.UPLINK:
            self.hypervisors[host.name] = self.hypervisor_for(host.name)
            self.rewire(host.name)
            self.enforce(host.name)

    def hypervisor_for(self, name: str) -> netns.Netns:
        for guest, hypervisor in self.hypervisors.items():
            if name in self.together and guest in self.together:
                return hypervisor
        hypervisor = netns.Netns(f"{self.net.prefix}-pve-{name}")
        self.cleanup.callback(hypervisor.remove)
        hypervisor.sysctl(net__ipv6__conf__default__disable_ipv6=1,
                          **{f"net__bridge__bridge-nf-call-{tables}": 1
                             for tables in ("iptables", "ip6tables")})
        return hypervisor

    def rewire(self, name: str) -> None:
        """Puts the hypervisor into the host's cable. The switch's port keeps its name."""
        hypervisor = self.hypervisors[name]
        self.net.switch.ip(f"link set {name} netns {hypervisor.name}",
                           f"link add {name} up master br0 type veth peer name up-{name} "
                           f"netns {hypervisor.name}")
        hypervisor.ip(
            f"link set {name} name tap-{name}",
            f"link add fwln-{name} type veth peer name fwpr-{name}",
            *(f"link add {bridge}-{name} up type bridge mcast_snooping 0 forward_delay 0"
              for bridge in ("fwbr", "vmbr")),
            *(f"link set {port}-{name} up master {bridge}-{name}" for port, bridge in (
                ("up", "vmbr"), ("fwpr", "vmbr"), ("fwln", "fwbr"), ("tap", "fwbr"))))

    def enforce(self, name: str) -> None:
        """Replaces the hypervisor's rules for one guest."""
        tracking = [*([] if self.allow_invalid else ["ct state invalid drop"]),
                    "ct state { established, related } accept"]
        table = f"pve-{name}"
        self.hypervisors[name].run("nft", "-f", "-", stdin="\n".join([
            *(f"{verb} table {family} {table}" for family in ("bridge", "inet")
              for verb in ("add", "delete")),
            f"table bridge {table} {{",
            chain("direction", [f'iifname "fwln-{name}" meta mark set {TO_GUEST}',
                                f'iifname "tap-{name}" meta mark set {FROM_GUEST}'], "prerouting"),
            chain("frames", [f'iifname != "tap-{name}" accept', "ether type { ip, ip6 } accept",
                             *self.rules_for_frames(name)], "forward"),
            "}",
            f"table inet {table} {{",
            chain("to-guest", self.rules_to_guest(name)),
            chain("from-guest", self.rules_from_guest(name)),
            chain("bridged", [*tracking, f'iifname "fwbr-{name}" meta mark vmap '
                              f"{{ {TO_GUEST}: jump to-guest, {FROM_GUEST}: jump from-guest }}"],
                  "forward"),
            "}", ""]))

    def rules_to_guest(self, name: str) -> list[str]:
        """Returns the rules for IP packets that belong to no established connection."""
        return []

    def rules_from_guest(self, name: str) -> list[str]:
        """Returns the same for the other direction."""
        return []

    def rules_for_frames(self, name: str) -> list[str]:
        """Returns the rules for the guest's other frames, such as ARP."""
        return []


class GuestFirewall(Firewall):
    """Adds a firewall with the default options to each node. It admits what `admits` matches."""

    def __init__(self, together: Collection[str] = (), allow_invalid: bool = False,
                 admits: Collection[str] = (HEARTBEATS, SERVICE, *PINGS)) -> None:
        super().__init__(together, allow_invalid)
        self.admits = admits
        self.vips: dict[str, base.Vips] = {}  # by node

    @staticmethod
    def is_node(name: str) -> bool:
        return re.fullmatch(r"n\d+", name) is not None

    def allow(self, name: str, vips: base.Vips) -> None:
        if name in self.hypervisors and self.vips.get(name) != vips:
            self.vips[name] = dict(vips)
            self.enforce(name)

    def mac_filter(self, name: str) -> list[str]:
        """The administrator turns `macfilter` off for a VIP with `mac`."""
        has_virtual_mac = any("mac" in vip for vip in self.vips.get(name, {}).values())
        return [] if has_virtual_mac else [f"ether saddr != {self.net.hosts[name].mac} drop"]

    def rules_to_guest(self, name: str) -> list[str]:
        if not self.is_node(name):
            return []
        return [*(f"{match} accept" for match in (*BUILT_IN, *self.admits)), "drop"]

    def rules_from_guest(self, name: str) -> list[str]:
        if not self.is_node(name):
            return []
        return [*self.mac_filter(name), "icmpv6 type nd-router-advert drop"]

    def rules_for_frames(self, name: str) -> list[str]:
        return self.mac_filter(name) if self.is_node(name) else []


class IpFilter(GuestFirewall):
    """Adds the set ipfilter-net0, with each node's own addresses and its VIPs.

    Of the link-local addresses, the set implies only the one that is derived from the MAC address.
    Unlike OVN's port security it drops solicitations from ::, and passes every packet of an
    established connection."""

    def allowed(self, name: str, is_ipv6: bool) -> str:
        host = self.net.hosts[name]
        addresses = {host.v4, host.v6, discovery.link_local(host.mac),
                     *(address for vip in self.vips.get(name, {}).values()
                       for address in base.addresses_of(vip))}
        return f"{{ {', '.join(sorted(one for one in addresses if (':' in one) == is_ipv6))} }}"

    def rules_from_guest(self, name: str) -> list[str]:
        if not self.is_node(name):
            return []
        return [*super().rules_from_guest(name),
                f"ip saddr != {self.allowed(name, is_ipv6=False)} drop",
                f"ip6 saddr != {self.allowed(name, is_ipv6=True)} drop"]

    def rules_for_frames(self, name: str) -> list[str]:
        if not self.is_node(name):
            return []
        return [*super().rules_for_frames(name),
                f"arp saddr ip != {self.allowed(name, is_ipv6=False)} drop"]

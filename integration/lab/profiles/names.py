# SPDX-License-Identifier: MIT
"""The profiles by the names that `pytest --network` takes."""
from lab.profiles import arp_limit, base, cache, ovn, port_security, proxmox, router, suppression

PROFILES: dict[str, type[base.Profile]] = {
    "plain": base.Profile,
    "port-security": port_security.PortSecurity,
    "arp-limit": arp_limit.ArpLimit,
    "cache": cache.Cache,
    "suppression": suppression.Suppression,
    "old-suppression": suppression.OldSuppression,
    "router": router.Router,
    "late-router": router.LateRouter,
    "ovn": ovn.Ovn,
    "proxmox": proxmox.Firewall,
    "proxmox-guests": proxmox.GuestFirewall,
    "proxmox-filter": proxmox.IpFilter,
}


def parse(text: str) -> list[base.Profile]:
    """Makes new profiles from names that are joined by "+". Raises ValueError."""
    names = text.split("+")
    for name in names:
        if name not in PROFILES:
            raise ValueError(f"unknown network '{name}'; choose from {', '.join(PROFILES)}")
    profiles = [PROFILES[name]() for name in names]
    exclusive = (base.Hypervisors, cache.Cache, proxmox.Firewall)
    if sum(isinstance(one, exclusive) for one in profiles) > 1:
        raise ValueError("choose only one of 'ovn', 'cache', and the kinds of suppression and "
                         "Proxmox")
    if "ovn" in names and any(isinstance(one, router.Router) for one in profiles):
        raise ValueError("the network 'ovn' has a router of its own")
    return profiles

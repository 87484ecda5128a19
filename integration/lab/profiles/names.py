# SPDX-License-Identifier: MIT
"""The profiles by the names that `pytest --network` takes."""
from lab.profiles import arp_limit, base, cache, ovn, port_security, router

PROFILES: dict[str, type[base.Profile]] = {
    "plain": base.Profile,
    "port-security": port_security.PortSecurity,
    "arp-limit": arp_limit.ArpLimit,
    "cache": cache.Cache,
    "router": router.Router,
    "late-router": router.LateRouter,
    "ovn": ovn.Ovn,
}


def parse(text: str) -> list[base.Profile]:
    """Makes new profiles from names that are joined by "+". Raises ValueError."""
    names = text.split("+")
    for name in names:
        if name not in PROFILES:
            raise ValueError(f"unknown network '{name}'; choose from {', '.join(PROFILES)}")
    if {"ovn", "cache"} <= set(names):
        raise ValueError("the network 'cache' needs the bridge that 'ovn' replaces")
    return [PROFILES[name]() for name in names]

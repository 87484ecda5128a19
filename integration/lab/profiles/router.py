# SPDX-License-Identifier: MIT
"""A Linux router that tests its IPv6 addresses for duplicates when it boots.

    bridge -- gw (10.77.0.251, fd77::251) -- far (10.79.0.9, fd79::9)
"""
import contextlib
import threading

from lab import netns, network
from lab.profiles import base

NAME, NUMBER = base.UPLINK, 251
V4, V6 = network.V4.format(NUMBER), network.V6.format(NUMBER)
LINK_LOCAL = "fe80::251"
FAR = "far"
FAR_V4, FAR_V6 = "10.79.0.9", "fd79::9"
FAR_GATEWAY_V4, FAR_GATEWAY_V6 = "10.79.0.1", "fd79::1"
# Linux sends one probe and waits a second. With three, a disturbance does not depend on chance.
DAD_PROBES = 3
LATE_SECONDS = 3
# Leaves room for a test's own default route.
METRIC = 2000


def make_far_host(net: network.Network, uplink: netns.Netns,
                  cleanup: contextlib.ExitStack) -> netns.Netns:
    """Makes a host in another network, whose cable ends in `uplink` as the interface FAR."""
    far = netns.Netns(f"{net.prefix}-behind-{NAME}")
    cleanup.callback(far.remove)
    far.sysctl(net__ipv6__conf__default__accept_dad=0)
    uplink.ip(f"link add {FAR} up type veth peer name eth0 netns {far.name}")
    far.ip("link set lo up", "link set eth0 up", f"addr add {FAR_V4}/24 dev eth0",
           f"addr add {FAR_V6}/64 dev eth0 nodad", f"route add default via {FAR_GATEWAY_V4}",
           f"route add default via {FAR_GATEWAY_V6}")
    return far


def add_default_routes(host: network.Host) -> None:
    host.ns.ip(*(f"route add default via {address} metric {METRIC}" for address in (V4, V6)))


class Router(base.Profile):
    """The default gateway of all hosts. It is up from the start."""

    host: network.Host
    far: netns.Netns

    def start(self) -> None:
        self.host = self.net.add_host(NAME, NUMBER)
        self.far = make_far_host(self.net, self.host.ns, self.cleanup)
        self.host.ns.ip(f"addr add {FAR_GATEWAY_V4}/24 dev {FAR}",
                        f"addr add {FAR_GATEWAY_V6}/64 dev {FAR} nodad",
                        f"addr add {LINK_LOCAL}/64 dev eth0 nodad")
        self.host.ns.sysctl(net__ipv4__ip_forward=1, net__ipv6__conf__all__forwarding=1)

    def plug(self, host: network.Host) -> None:
        if host.name != NAME:
            add_default_routes(host)

    def power_off(self) -> None:
        self.net.link(NAME, up=False)

    def boot(self) -> None:
        """Returns while the duplicate test still runs."""
        self.host.ns.sysctl(net__ipv6__conf__eth0__accept_dad=1,
                            net__ipv6__conf__eth0__dad_transmits=DAD_PROBES)
        self.host.ns.ip("link set eth0 up", f"addr add {V6}/64 dev eth0",
                        f"addr add {LINK_LOCAL}/64 dev eth0")

    def addresses(self, *flags: str) -> list[str]:
        """Lists the addresses on the link that have these flags of ip-address(8)."""
        return [one["local"] for link in self.host.ns.json("addr", "show", "dev", "eth0", *flags)
                for one in link.get("addr_info", []) if one]

    def has_booted(self) -> bool:
        """Tells whether the duplicate test has ended, with any result."""
        return V6 in self.addresses() and not self.addresses("tentative", "-dadfailed")

    def harm(self) -> list[str]:
        return [f"the router gave up {address} as a duplicate"
                for address in self.addresses("dadfailed")]


class LateRouter(Router):
    """A router that boots a few seconds after the hosts."""

    def start(self) -> None:
        super().start()
        self.power_off()
        timer = threading.Timer(LATE_SECONDS, self.boot)
        timer.start()
        self.cleanup.callback(timer.join)
        self.cleanup.callback(timer.cancel)

# SPDX-License-Identifier: MIT
"""Situations on networks that filter, count or answer frames. Each runs beside keepalived and the
previous release, unless a comment says why one of them is no baseline."""
import functools
from typing import Any

from lab import config
from lab.profiles import router
from versus.combinations import Situation
from versus.model import PREVIOUS, VIP, Clients, Step
from versus.situations import (
    KEEPS, PORT_BLOCKS, QUORUM, RECOVERY, STATEFUL_INPUT, STATEFUL_OUTPUT, SWITCHOVER)
from versus.steps import (
    carrier, change_mac, downgrade, drain, end_container, forget_arp, forwarding, idle, ip,
    kill, knows_router, limit_arp, nft, power_off, restart_drained, start, start_container, stop,
    switch_drops, switch_forgets, sysctl, undrain, upgrade, wait)

FAR = [Clients("behind the router", host=router.FAR)]
Routed = functools.partial(Situation, network="router", clients=FAR)
Filtered = functools.partial(Routed, network="port-security+router")
Cached = functools.partial(Routed, network="port-security+cache+router")
Ovn = functools.partial(Situation, network="ovn")

ISOLATED_PORTS = switch_drops('iifname { "n1", "n2" } oifname { "n1", "n2" }')
IGNORES_UNICAST_ARP = switch_drops(
    'oifname { "gw", "client" } arp operation request ether daddr != ff:ff:ff:ff:ff:ff')
# With any product, a pooled client hangs if the host dies between its ACK and its reply.
POWER_CUT = [idle(1), wait(0.3), power_off("n1"), RECOVERY]


def needs_gateway(address: str, **keys: Any) -> dict[str, Any]:
    """Returns settings with which clients notice every failure of a `gateway` check."""
    return {"check": {"router": {"gateway": address, **keys}}, "vip": {"web": {"fail_open": False}}}


def router_takes_only_unicast(kind: str) -> list[Step]:
    announcement = f'oifname "gw" arp saddr ip {VIP} arp daddr ip {VIP}'
    return [switch_drops(f"{announcement} ether daddr ff:ff:ff:ff:ff:ff"),
            switch_drops(f"{announcement} arp operation != {kind}"), knows_router("nodes")]


ROUTERS = [
    Routed("router-changes-its-mac", "A spare router takes over silently, under a gateway check.",
           [change_mac(router.NAME), wait(7)], "n1", clients=(),
           settings=needs_gateway(router.V4, fall=2), expected_harm="of gw at"),
    Filtered("router-changes-its-mac-ipv6", "The same for IPv6, behind port security.",
             [change_mac(router.NAME), wait(7)], "n1", clients=(),
             settings=needs_gateway(router.V6, fall=1), expected_harm="of gw at"),
    Filtered("own-addresses-are-tentative", "IPv6 restarts on the holder, under a gateway check.",
             [sysctl("n1", net__ipv6__conf__eth0__accept_dad=1),
              *(sysctl("n1", net__ipv6__conf__eth0__disable_ipv6=off) for off in (1, 0)),
              ip("n1", "addr add fd77::1/64 dev eth0"), RECOVERY], "n1",
             settings=needs_gateway(router.V6)),
    Routed("check-without-unicast-arp", "A checked gateway boots late, and ignores unicast ARP.",
           SWITCHOVER, "n2", network="late-router", setup=[IGNORES_UNICAST_ARP],
           settings=config.merge(needs_gateway(router.V4, fall=1), KEEPS)),
    *(Routed(f"router-takes-unicast-{kind}", "The holder dies. The router ignores broadcasts.",
             POWER_CUT, "n2", setup=router_takes_only_unicast(kind))
      for kind in ("request", "reply")),
    Filtered("proxy-behind-filter", "A router that is not the gateway answers ARP for the VIP.",
             [sysctl(router.NAME, net__ipv4__conf__eth0__proxy_arp=1), stop("n2"), start("n2"),
              wait(4), *SWITCHOVER], "n2", clients=(),
             setup=[ip("nodes", "route del default"),
                    ip(router.NAME, f"route add {VIP} dev {router.FAR}")]),
]

FILTERS = [
    Filtered("filtered-upgrade", "Both daemons are upgraded. Then the holder dies.",
             [*[one for name in ("n2", "n1")
                for one in (stop(name), upgrade(name), start(name), wait(5))], *POWER_CUT], "n2",
             setup=[downgrade("n1"), downgrade("n2")]),
    Filtered("filtered-pool", "The holder's container is replaced. Then its host dies.",
             [end_container("n1"), wait(5), start_container("n1"), wait(6), *POWER_CUT], "n2",
             pool=True, check_weight=0),
    Cached("cached-pool-restarts", "A pool's only container restarts. The switch remembers it.",
           [end_container("n2"), end_container("n1"), wait(3), start_container("n2"), RECOVERY],
           "n2", pool=True, check_weight=0),
    Cached("cached-cluster-restarts", "Both daemons restart. The switch remembers the other node.",
           [idle(1), wait(0.3), stop("n1"), wait(2), stop("n2"), start("n1"), start("n2"),
            RECOVERY], "n1"),
    Filtered("filtered-without-own-address", "The VIP is the only address on its link.",
             [drain("n1"), wait(3), undrain("n1"), wait(6), idle(4), wait(0.3),
              carrier("n1-cable", False), power_off("n1"), RECOVERY], "n2",
             heartbeat_cable=True, address=f"{VIP}/16", interface="eth0", clients=(),
             setup=[ip("nodes", "addr del {own}/16 dev eth0")],
             expected_harm=r"n. lost 10\.77|from 0\.0\.0\.0"),
    # n1 hears n2 first. Otherwise keepalived's n2 yields unnoticed, and nobody announces the VIP.
    Filtered("filtered-heartbeats-stop", "A security group drops heartbeats for 6 s.",
             [switch_drops('iifname "n1" oifname "n2" meta protocol ip'),
              switch_drops('iifname "n2" oifname "n1" meta protocol ip'), wait(6),
              switch_forgets(), wait(1.5), switch_forgets(), RECOVERY], "n1"),
    Routed("filter-is-switched-on", "Port security begins while the nodes run. The holder dies.",
           [switch_drops("arp saddr ip 0.0.0.0"), wait(1), *POWER_CUT], "n2"),
    Filtered("filtered-quorum-after-restart", "The standby restarts, and the holder dies soon.",
             [stop("n2"), start("n2"), wait(2), *POWER_CUT], "n2", nodes=3, settings=QUORUM),
    Ovn("ovn-restarts-ipv6", "On OVN, the daemons of an IPv6 VIP restart in turn.",
        [stop("n2"), start("n2"), wait(4), stop("n1"), start("n1"), RECOVERY], "n1",
        address="fd77::100"),
    Ovn("ovn-out-of-memory", "On OVN, the holder's daemon is killed, and restarted after 1 s.",
        [kill("n1"), wait(1), start("n1"), wait(9)], "n1"),
]

PACING = [
    Filtered("thirty-vips", "The holder of 30 VIPs dies. The switch allows 20 packets for each.",
             [limit_arp(600), *POWER_CUT], "n2", settings={
                 "vip": {f"more{i}": {"address": f"10.77.0.{110 + i}"} for i in range(29)}}),
    Routed("limited-switchovers", "A drain ends at once, twice, on a switch that limits ARP.",
           [limit_arp(15), *[drain("n1"), wait(0.3), undrain("n1"), wait(2)] * 2, wait(5)], "n1",
           settings=KEEPS),
    Filtered("first-announcements-are-lost", "The holder dies, and four broadcasts are lost.",
             [switch_drops(f'iifname "n2" oifname "client" arp saddr ip {VIP} '
                           "numgen inc mod 1000 < 4"), *POWER_CUT], "n2"),
    # After POWER_CUT, the pooled client would retransmit just as the standby's 2.5 s end (R75).
    Filtered("failover-without-the-router", "The router and the holder lose power together.",
             [carrier(router.NAME, False), idle(4), wait(0.3), power_off("n1"), RECOVERY], "n2",
             clients=()),
]

BLOCKED_PORTS = [
    # Only the result is judged. The first two probes are unicasts, which costs up to a second.
    Routed("blocks-without-unicast-arp", "No host answers unicast ARP. The holder's port blocks.",
           PORT_BLOCKS, "n2", second_path=True, setup=[IGNORES_UNICAST_ARP], baselines=()),
    # VRRP does not pass between isolated ports. The pooled client retransmits 1.9 s and 3.6 s after
    # the block, well apart from the failover after 2.4 s.
    Routed("isolated-port-blocks", "The nodes' ports are isolated. The holder's blocks.",
           [idle(0.5), wait(0.3), forwarding("n1", False), RECOVERY], "n2", second_path=True,
           setup=[ISOLATED_PORTS], baselines=(PREVIOUS,)),
]

STARTS = [
    Routed("quorum-starts-beside-proxy", "The gateway is a proxy. Two of three daemons return.",
           [sysctl(router.NAME, net__ipv4__conf__eth0__proxy_arp=1),
            stop("n3"), stop("n2"), stop("n1"), start("n1"), start("n2"), wait(10)],
           "n1", clients=(), nodes=3, settings=QUORUM,
           setup=[ip(router.NAME, f"route add 10.77.0.96/28 dev {router.FAR}")]),
    Cached("cached-sole-holder-is-killed", "The last daemon is killed, and restarted after 1 s.",
           [stop("n2"), wait(3), kill("n1"), wait(1), start("n1"), forget_arp(), RECOVERY], "n1"),
    Ovn("ovn-upgrade-ipv6", "On OVN, the standby is upgraded. Then the holder dies.",
        [stop("n2"), upgrade("n2"), start("n2"), wait(12), *POWER_CUT], "n2", address="fd77::100",
        setup=[downgrade("n1"), downgrade("n2")]),
    Situation("suppressed-quorum-restarts", "With ARP suppression, three daemons restart in turn.",
              [*[one for name in ("n3", "n2", "n1") for one in (stop(name), start(name), wait(4))],
               wait(4)], "n1", network="old-suppression", nodes=3, virtual_mac=True,
              settings=QUORUM),
]

THERE_AND_BACK = [drain("n1"), wait(4), undrain("n1"), wait(5), drain("n1"), wait(4)]

DRAINS_BESIDE_PREVIOUS = [
    Routed("mixed-drains-with-firewall", "n2 is not upgraded. Both have stateful firewalls.",
           THERE_AND_BACK, "n2", settings=KEEPS,
           setup=[downgrade("n2"), nft("nodes", STATEFUL_INPUT + STATEFUL_OUTPUT)]),
    Routed("mixed-drains-with-rp-filter", "n1 is not upgraded. Both have rp_filter and no gateway.",
           THERE_AND_BACK, "n2", settings=KEEPS, clients=(),
           setup=[downgrade("n1"), ip("nodes", "route del default"),
                  sysctl("nodes", net__ipv4__conf__all__rp_filter=1)]),
    # The guests' rules admit no VRRP. With keep_connections, no client depends on a reset.
    Routed("upgrade-on-proxmox", "One guest with a firewall is upgraded. The other is drained.",
           [drain("n2"), upgrade("n2"), restart_drained("n2"), wait(2), undrain("n2"), wait(3),
            drain("n1"), wait(3), undrain("n1"), wait(5)],
           "n1", network="proxmox-guests+router", address="fd77::100", settings=KEEPS,
           setup=[downgrade("n1"), downgrade("n2")], baselines=(PREVIOUS,)),
]

ALL = ROUTERS + FILTERS + PACING + BLOCKED_PORTS + STARTS + DRAINS_BESIDE_PREVIOUS

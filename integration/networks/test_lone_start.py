# SPDX-License-Identifier: MIT
"""A node that has met no peer knows nothing about its port. Behind a filter and without one, it
leaves the VIP to a host that has it, and does not wait for a proxy."""
import signal
import time

import pytest

from lab import discovery, frames, sites, timing
from lab.cluster import VIP
from lab.profiles import arp_limit, names, router

# ARP packets in the first second: of any lone start, and to test one proxy.
START_PACKETS, PROXY_PACKETS = 13, 3
SECOND_VIP = "10.77.0.101"


def long(*values):
    return pytest.param(*values, marks=pytest.mark.long)


def add_guest(site, number=31):
    return site.net.add_host(f"guest{number}", number)


def make_proxy(site, host, delay=0):
    """Makes a host answer ordinary requests for all addresses but those of the other hosts. Linux
    delays its replies by up to `delay` hundredths of a second."""
    spared = ", ".join({router.V4, *(one.v4 for one in site.net.hosts.values())} - {host.v4})
    host.ns.run("nft", "-f", "-", stdin=(
        "table arp proxy { chain input { type filter hook input priority 0; "
        f"arp operation request arp daddr ip {{ {spared} }} drop; }}; }}\n"))
    host.ns.sysctl(net__ipv4__ip_forward=1, net__ipv4__conf__eth0__proxy_arp_pvlan=1,
                   net__ipv4__neigh__eth0__proxy_delay=delay)


def make_ipv6_proxy(site, host):
    """Answers like ndppd: for the VIP's network, without the override flag, and never for ::."""
    def answer(packet):
        is_asked = packet.port == host.name and not packet.is_from_host and packet.is_request
        if is_asked and packet.target.startswith("fd77::1") and packet.sender != "::":
            discovery.send(host, discovery.reply(packet, host.mac, override=False))

    site.cluster.closers.append(discovery.Recorder(site.net, answer).close)


def assert_left_alone(site, owner):
    node = site.cluster.start("n1")["n1"]
    site.cluster.wait_until(lambda: owner.mac in node.tool("status").stdout,
                            "status reports the owner")
    site.cluster.quiet(2.5, lambda: "n1" not in site.cluster.watch.intervals(site.address))


def assert_taken_without_conflict(site):
    site.cluster.start("n1").wait_holder("n1", site.address)
    site.assert_stays("n1", 2.5)
    assert site.cluster["n1"].status()["counters"]["conflicts"] == 0


@pytest.mark.parametrize("net, address", [
    ("port-security+router", VIP), long("port-security+router", sites.VIP6),
    long("port-security+cache", VIP), long("old-suppression", VIP), long("ovn", VIP),
    long("old-suppression", sites.VIP6), long("ovn", sites.VIP6)])
@timing.sensitive()
def test_the_vip_is_left_to_a_peer_without_a_daemon(make_site, net, address):
    """That is how a keepalived master looks while its backup is migrated."""
    site = make_site(net, address)
    master = site.net.hosts["n2"]
    master.ns.ip(f"addr add {address} dev eth0 nodad")
    discovery.send(master, frames.claim(master.mac, address))
    site.wait_served("n2")
    assert_left_alone(site, master)
    assert all(sites.served_by(ns, address) == "n2" for ns in site.clients.values())
    master.ns.ip(f"addr flush dev eth0 to {address}")
    if "cache" not in net and "suppression" not in net:
        site.wait_served("n1")


@pytest.mark.long
@pytest.mark.parametrize("flags", ["nodad", ""], ids=["private", "tentative"])
@timing.sensitive()
def test_an_owner_is_found_without_the_link_local_address_that_the_filter_allows(make_site, flags):
    site = make_site("port-security", sites.VIP6)
    ns = site.net.hosts["n1"].ns
    ns.sysctl(net__ipv6__conf__eth0__accept_dad=1, net__ipv6__conf__eth0__dad_transmits=100)
    ns.ip("addr flush dev eth0 scope link", f"addr add fe80::1234/64 dev eth0 {flags}")
    site.net.hosts["n2"].ns.ip(f"addr add {sites.VIP6} dev eth0 nodad")
    assert_left_alone(site, site.net.hosts["n2"])


@pytest.mark.long
@pytest.mark.parametrize("setting", ["rp_filter", "arp_ignore"])
@timing.sensitive()
def test_the_vip_is_left_to_a_host_that_ignores_the_nodes_network(make_site, setting):
    site = make_site("plain")
    owner = add_guest(site)
    owner.ns.ip(f"addr del {owner.v4}/16 dev eth0", f"addr add {owner.v4}/32 dev eth0",
                f"addr add {VIP}/32 dev eth0")
    owner.ns.sysctl(**{f"net__ipv4__conf__all__{setting}": 1 if setting == "rp_filter" else 2})
    assert_left_alone(site, owner)


@pytest.mark.parametrize("net, proxies, delay", [
    ("router", 1, 0), long("router", 1, 80), long("router", 2, 0), long("router", 2, 80),
    long("port-security+router", 1, 0), long("router", 0, 0)])
@timing.sensitive()
def test_a_proxy_delays_nothing_and_costs_few_packets(make_site, net, proxies, delay):
    counter = arp_limit.ArpLimit(arp_limit.NO_LIMIT)
    site = make_site([counter, *names.parse(net)])
    hosts = [add_guest(site, 31 + number) for number in range(proxies)]
    for host in hosts:
        site.net.allow(host.name, {"all": {"address": [VIP, "10.77.0.228", "10.77.0.36"]}})
        make_proxy(site, host, delay)
    assert_taken_without_conflict(site)
    assert counter.peak("n1") <= START_PACKETS + proxies * PROXY_PACKETS, \
        counter.describe_peak("n1")


@pytest.mark.long
@timing.sensitive()
def test_two_proxies_are_no_conflict_for_several_addresses(make_site):
    site = make_site("router")
    site.configure(vip={"web": {"address": [VIP, SECOND_VIP]},
                        "more": {"address": ["10.77.0.102"]}})
    for host in [add_guest(site, number) for number in (31, 32)]:
        make_proxy(site, host)
    assert_taken_without_conflict(site)


@pytest.mark.long
@pytest.mark.parametrize("is_gateway", [False, True], ids=["host", "gateway"])
@timing.sensitive(stall_ms=50)
def test_an_ipv6_proxy_is_no_conflict_for_a_holder_or_a_standby(make_site, is_gateway):
    site = make_site("router", sites.VIP6)
    make_ipv6_proxy(site, site.net.hosts[router.NAME] if is_gateway else add_guest(site))
    assert_taken_without_conflict(site)
    site.cluster.start("n2")
    site.wait_ok()
    assert site.cluster["n2"].status()["counters"]["conflicts"] == 0


@pytest.mark.long
@pytest.mark.parametrize("event", ["killed", "frozen", "restarted"])
@pytest.mark.parametrize("role", ["proxy", "gateway"])
def test_mode_quorum_waits_for_a_former_holder_that_looks_like_a_proxy(make_site, role, event):
    """With `restarted`, the standby has never heard the holder."""
    site = make_site("plain", mode="quorum", kernel_lease="6s").start()
    cluster, holder = site.cluster, site.net.hosts["n1"]
    if role == "proxy":
        make_proxy(site, holder)
    else:
        site.net.hosts["n2"].ns.ip(f"route add default via {holder.v4}")
    site.net.rules.append("arp saddr ip 0.0.0.0 drop")
    site.net.apply()
    cluster["n2"].stop_cleanly()
    if event != "restarted":
        cluster.start("n2")
        site.wait_ok()
        time.sleep(1)
    cluster["n1"].kill(signal.SIGSTOP if event == "frozen" else signal.SIGKILL)
    if event == "restarted":
        cluster.start("n2")
    cluster.wait_holder("n2")
    cluster.assert_no_overlap()

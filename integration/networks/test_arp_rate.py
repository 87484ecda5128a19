# SPDX-License-Identifier: MIT
"""With one VIP, ordinary events stay under the 15 ARP packets a second that Cisco's switches allow,
and clients still learn of a move. The counts leave out the packets of the nodes' kernels."""
import time

import pytest

from lab import frames, moves, network, sites, timing
from lab.profiles import arp_limit, names, router


def long(value):
    return pytest.param(value, marks=pytest.mark.long)


def failover(site):
    site.power_off("n1")
    site.wait_served("n2")
    site.assert_stays("n2", 3)


def drain(site):
    """Keeps a connection, because the new holder then probes the former one."""
    site.cluster.closers.append(moves.Server(site.net.hosts["n1"].ns, "n1", moves.PORT).close)
    site.cluster.closers.append(moves.Talk(site.clients["near"]).close)
    site.cluster["n1"].drain()
    site.wait_served("n2")
    time.sleep(4)


def blocked_standby(site):
    site.net.isolate("n2")
    site.cluster.quiet(8, lambda: "n1" in site.cluster.holders())


@pytest.mark.parametrize("event", [failover, long(drain), long(blocked_standby)])
@pytest.mark.parametrize("paths", [1, long(2)], ids=["one-path", "two-paths"])
@pytest.mark.parametrize("net", ["router", long("plain"), long("port-security+router")])
@pytest.mark.two_holders("a host without power, or a partition")
@timing.sensitive()
def test_an_ordinary_event_stays_under_the_limit(make_site, net, paths, event):
    counter = arp_limit.ArpLimit(arp_limit.NO_LIMIT)
    site = make_site([counter, *names.parse(net)])
    if paths == 2:
        site.add_second_path()
    site.start()
    site.meet_neighbours(4)
    site.wait_ok()
    site.assert_stays("n1", 2)
    counter.reset_peaks()
    event(site)
    for name in ("n1", "n2"):
        assert counter.peak(name) < arp_limit.CISCO_DEFAULT, counter.describe_peak(name)


@pytest.mark.long
@pytest.mark.parametrize("seconds", [3.5, 4.5])
@pytest.mark.parametrize("net", ["router", "plain", "port-security+router"])
@timing.sensitive()
def test_a_link_test_and_an_announcement_stay_under_the_limit(make_site, net, seconds):
    """The announcement after 5 s ends the quick rounds, or precedes them."""
    counter = arp_limit.ArpLimit(arp_limit.NO_LIMIT)
    site = make_site([counter, *names.parse(net)])
    site.add_second_path()
    site.cluster.start()
    site.cluster.wait_holder("n1")
    blocked_at = time.monotonic() + seconds
    site.wait_served("n1")
    site.meet_neighbours(4)
    time.sleep(max(0, blocked_at - time.monotonic()))
    counter.reset_peaks()
    blocked_standby(site)
    assert counter.peak("n1") < arp_limit.CISCO_DEFAULT, counter.describe_peak("n1")


@pytest.mark.long
@pytest.mark.parametrize("ignored", ["request", "reply"])
@pytest.mark.parametrize("is_planned", [False, True], ids=["failover", "drain"])
@pytest.mark.two_holders("the kernel of a host without power")
def test_hosts_that_ignore_one_kind_of_announcement_learn_a_move(make_site, ignored, is_planned):
    site = make_site("router").start()
    site.wait_ok()
    # The rule below would also drop the requests with which n2's kernel looks for these hosts.
    for host in (site.net.hosts[network.CLIENT], site.net.hosts[router.NAME]):
        site.net.hosts["n2"].ns.run("ping", "-c1", "-W5", host.v4)
    site.net.rules.append(f'oifname {{ "{network.CLIENT}", "{router.NAME}" }} '
                          f"arp operation {ignored} arp saddr ip {site.address} drop")
    site.net.apply()
    if is_planned:
        with site.outage_below(sites.SWITCHOVER_MS):
            site.cluster["n1"].drain()
            site.wait_served("n2")
    else:
        site.assert_failover()
    for name in (network.CLIENT, router.NAME):
        assert frames.cached_mac(site.net.hosts[name].ns, site.address) == site.net.hosts["n2"].mac


@pytest.mark.two_holders("the kernel of a host without power")
@timing.sensitive()
def test_every_address_reaches_a_router_that_takes_20_arp_packets_a_second(make_site):
    addresses = [f"10.77.0.{100 + number}" for number in range(16)]
    site = make_site("router")
    site.configure(vip={"web": {"address": addresses}})
    site.start()
    gateway = site.net.hosts[router.NAME].ns
    gateway.ip(*(f"neigh replace {address} dev eth0 lladdr {site.net.hosts['n1'].mac} nud stale"
                 for address in addresses))
    gateway.run("nft", "-f", "-", stdin=(
        "table arp police { chain input { type filter hook input priority 0; "
        "limit rate over 20/second burst 20 packets drop; }; }\n"))
    site.power_off("n1")
    site.cluster.wait_holder("n2", addresses[-1])
    site.cluster.wait_until(
        lambda: all(frames.cached_mac(gateway, address) == site.net.hosts["n2"].mac
                    for address in addresses), "the router has learnt every address", 4)

# SPDX-License-Identifier: MIT
"""Each node is a guest of another hypervisor, on OVN or with ARP suppression."""
import time

import pytest

from lab import config, discovery, members, pages, quick_start, sites, timing
from lab.cluster import VIP
from lab.profiles import ovn, router, suppression

pytestmark = pytest.mark.long
IDLE_SECONDS = 60
FAILOVER_MS = 500


def assert_ok(site, holder):
    assert site.cluster.holders(site.address) == {holder}
    for node in site.cluster.nodes.values():
        status = node.status()
        assert (status["status"], status["problems"]) == ("ok", [])


@pytest.mark.parametrize("ports", [{}, {"allowed": ["0.0.0.0/0"]}, {"virtual_ports": False}],
                         ids=["virtual-port", "open-for-ipv4", "only-allowed"])
@pytest.mark.two_holders("the kernel of a host without power")
@timing.sensitive()
def test_the_readme_configuration_with_ipv6_loses_nothing_on_ovn_and_fails_over(make_site, ports):
    switch = ovn.Ovn(**ports)
    site = make_site([switch])
    cluster, addresses = site.cluster, [VIP, sites.VIP6]
    text = pages.block("README.md", 'cluster = "web"').replace(
        f'"{quick_start.VIP}"', f'{{"{VIP}", "{sites.VIP6}"}}')
    for name, node in cluster.nodes.items():
        site.net.allow(name, {"web": {"address": addresses}})
        node.file.write_text(config.text(node.own_paths()) + text)
        members.name_host(node, name)
    assert len(switch.chassis) == 3
    holder = cluster.start().wait_stable()["web"]
    standby, = set(cluster.nodes) - {holder}
    paths = [(address, ns) for address in addresses for ns in site.clients.values()]

    def is_served_by(name):
        return all(sites.served_by(ns, address) == name for address, ns in paths)

    def start_clients(per_ms):
        return [cluster.client(address, ns, per_ms) for address, ns in paths]

    cluster.wait_until(lambda: is_served_by(holder), "the holder answers every client")
    site.wait_ok(standby)
    clients = start_clients(0.02)
    for _ in range(IDLE_SECONDS // 2):
        site.assert_stays(holder, 2)
        assert_ok(site, holder)
    for report in [one.stop() for one in clients]:
        assert (report.lost, report.answered_by()) == (0, [holder])

    clients = start_clients(sites.REQUESTS_PER_MS)
    time.sleep(0.3)
    site.power_off(holder)
    cluster.wait_until(lambda: is_served_by(standby), "the standby answers every client")
    time.sleep(1.5)
    for report in [one.stop() for one in clients]:
        print(f"a client waited {report.outage_ms} ms")
        timing.assert_below(report.outage_ms, FAILOVER_MS + report.stall_ms_max, "at a client")


@sites.both_modes
@timing.sensitive()
def test_a_standby_never_solicits_an_ipv6_vip_in_a_way_that_ovn_binds(make_site, mode):
    """Whether the traffic then moves is a race, so this judges the solicitations."""
    second = "fd77::101"
    site = make_site("router", sites.VIP6, mode=mode).start()
    site.wait_ok()
    site.configure(vip={"web": {"address": [sites.VIP6, second]}})
    for node in site.cluster.nodes.values():
        assert node.tool("reload").returncode == 0
    site.cluster.wait_holder("n1", second)
    site.cluster["n2"].stop_cleanly()
    site.net.rules.append('iifname "n1" oifname "n2" icmpv6 type nd-neighbor-advert drop')
    site.net.apply()
    site.cluster.start("n2")
    site.assert_stays("n1", 5)
    site.net.heal()
    site.wait_ok()
    site.cluster["n1"].stop_cleanly()
    site.cluster.wait_holder("n2", sites.VIP6)
    asked = [packet for packet in site.bystanders.recorder.sent_by("n2")
             if packet.is_request and packet.target in (sites.VIP6, second)]
    assert len(asked) > 5
    assert not [str(one) for one in asked if one.frame[38:54] != discovery.packed("ff02::1")]


@pytest.mark.parametrize("profile", [suppression.Suppression, suppression.OldSuppression])
@pytest.mark.parametrize("keys", [{}, {"mac": sites.MAC}], ids=["own", "mac"])
@sites.both_families
@sites.both_modes
@pytest.mark.two_holders("the kernel of a host without power", quorum="cut off")
@timing.sensitive()
def test_arp_suppression_is_ok_and_delays_no_takeover(make_site, profile, address, mode, keys):
    """Without `mac`, the clients follow only when their entries expire (docs/NETWORK.md)."""
    switch = profile()
    site = make_site([switch, router.Router()], address, mode=mode, **keys).start()
    site.wait_ok()
    site.assert_stays("n1", 4)
    assert_ok(site, "n1")
    switch.withdraw("n1")
    since_ns = time.monotonic_ns()
    if keys:
        site.assert_failover()
        return
    site.power_off("n1")
    site.cluster.wait_holder("n2", address)
    timing.assert_below(site.cluster.max_gap_ms(address, since_ns), sites.FAILOVER_MS[mode],
                        "without a holder")
    site.net.flush_neighbours()
    site.net.flush_neighbours(router.NAME)
    site.wait_served("n2")


@sites.both_families
def test_mode_quorum_waits_for_a_killed_holder_despite_arp_suppression(make_site, address):
    site = make_site("old-suppression", address, mode="quorum").start()
    site.wait_ok()
    site.cluster["n1"].kill()
    site.cluster.wait_holder("n2", address)
    site.cluster.assert_no_overlap(address)

# SPDX-License-Identifier: MIT
"""The everyday events, on each network, in both modes and families, with and without `mac`."""
import pytest

from lab import doctor, frames, moves, sites
from lab.profiles import base

NETWORKS = ["port-security+router", "arp-limit+router", "cache+router",
            "port-security+cache+router", "late-router", "ovn"]

pytestmark = [pytest.mark.long, sites.both_families, sites.both_modes,
              pytest.mark.parametrize("keys", [{}, {"mac": sites.MAC}], ids=["own", "mac"]),
              pytest.mark.parametrize("net", NETWORKS)]


@pytest.mark.two_holders("the kernel of a host without power", quorum="cut off")
def test_a_cluster_starts_healthy_and_fails_over(make_site, net, address, mode, keys):
    site = make_site(net, address, mode=mode, **keys).start()
    site.wait_ok()
    for name in ("n1", "n2"):
        found = doctor.doctor(site.cluster[name])
        assert found["result"] == "ok", [
            line for line in found.values()
            if isinstance(line, dict) and line["result"] in ("warn", "fail")]
    site.cluster.assert_no_overlap(address)
    site.assert_failover()
    assert (frames.cached_mac(site.clients["near"], address)
            == keys.get("mac", site.net.hosts["n2"].mac))


def test_a_drain_keeps_connections_or_resets_them_behind_a_filter(make_site, net, address, mode,
                                                                  keys):
    """Port security drops the packets that the new holder forwards (docs/CONNECTIONS.md)."""
    consent = {"allow_two_servers": True} if mode == "quorum" else {}
    site = make_site(net, address, mode=mode, keep_connections="1m", **keys, **consent).start()
    for name in ("n1", "n2"):
        site.cluster.closers.append(moves.Server(site.net.hosts[name].ns, name, moves.PORT).close)

    def connect():
        talks = [moves.Talk(ns, address, timeout=5) for ns in site.clients.values()]
        site.cluster.closers.extend(talk.close for talk in talks)
        return talks

    site.assert_stays("n1", 2)
    talks = connect()
    with site.outage_below(sites.SWITCHOVER_MS):
        site.cluster["n1"].drain()
        site.wait_served("n2")
    moves.outlast_window()
    is_filtered = any(isinstance(profile, base.AllowList) for profile in site.profiles)
    assert {talk.ask() for talk in talks} == {moves.RESET if is_filtered else "n1"}
    assert {talk.at for talk in connect()} == {"n2"}


@pytest.mark.two_holders("the kernel of a killed holder")
def test_a_killed_daemon_is_replaced(make_site, net, address, mode, keys):
    site = make_site(net, address, mode=mode, **keys).start()
    site.assert_stays("n1", 2)
    with site.outage_below(sites.KERNEL_LEASE_MS if mode == "quorum" else sites.FAILOVER_MS[mode]):
        site.cluster["n1"].kill()
        site.cluster.wait_holder("n2", address)
        site.wait_served("n2")
    if mode == "quorum":
        site.cluster.assert_no_overlap(address)

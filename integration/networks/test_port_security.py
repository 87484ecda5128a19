# SPDX-License-Identifier: MIT
"""A port that passes only its listed addresses behaves like any other."""
import signal

import pytest

from lab import sites, timing
from lab.profiles import ovn, port_security, router

both_filters = pytest.mark.parametrize("ports", [port_security.PortSecurity, ovn.Ovn],
                                       ids=["port-security", "ovn"])


def assert_stays_ok(site, holder):
    """Outlasts two verifications, because the first can succeed by overhearing an announcement."""
    for _ in range(25):
        site.assert_stays(holder, 1)
        for node in site.cluster.nodes.values():
            assert node.status()["problems"] == []


@pytest.mark.two_holders("the kernel of a host without power")
@pytest.mark.main_path
@timing.sensitive()
def test_a_pair_behind_port_security_is_ok_and_fails_over(make_site):
    site = make_site("port-security+router").start()
    site.wait_ok()
    site.assert_failover()


def test_mode_quorum_waits_for_the_address_of_a_frozen_daemon_behind_port_security(make_site):
    site = make_site("port-security", mode="quorum").start()
    site.cluster["n1"].kill(signal.SIGSTOP)
    site.cluster.wait_holder("n2")
    site.cluster.assert_no_overlap()


@pytest.mark.long
@pytest.mark.parametrize("net", ["port-security", "port-security+cache", "ovn"])
@pytest.mark.parametrize("keys", [{}, {"mac": sites.MAC}], ids=["own", "mac"])
def test_the_status_stays_ok_on_a_quiet_link(make_site, net, keys):
    site = make_site(net, **keys).start()
    site.wait_ok()
    assert_stays_ok(site, "n1")


@pytest.mark.long
@both_filters
@sites.both_families
def test_a_vip_that_the_filter_forbids_is_critical(make_site, ports, address):
    site = make_site([ports(forbidden=[address])], address)
    cluster = site.cluster.start()
    cluster.settle("n1", address)
    for node in cluster.nodes.values():
        cluster.wait_until(lambda: node.vip()["verdict"] == "down", "the VIP is down", 60)
        status = node.tool("status")
        assert status.returncode == 2 and "allowed-address-pairs" in status.stdout
    assert sites.served_by(site.clients["near"], address) is None


@pytest.mark.long
@both_filters
@pytest.mark.parametrize("filtered", ["n1", "n2"])
def test_the_only_filtered_node_is_not_taken_for_cut_off(make_site, ports, filtered):
    site = make_site([ports([filtered])])
    site.add_second_path()
    site.start()
    site.assert_stays("n1", 8)
    site.wait_ok()
    site.cluster["n1"].drain()
    site.wait_served("n2")
    site.assert_stays("n2", 5)


@pytest.mark.long
@pytest.mark.parametrize("net", ["port-security+router", "ovn"])
@pytest.mark.parametrize("gateway", [router.V4, router.V6], ids=["v4", "v6"])
@pytest.mark.two_holders("a partition")
def test_a_gateway_check_passes_until_the_port_blocks(make_site, net, gateway):
    site = make_site(net)
    site.configure(check={"router": {"gateway": gateway}})
    site.start().wait_ok()
    site.net.isolate("n2")
    site.cluster.wait_until(lambda: not site.passes_checks("n2"), "the check fails on n2")
    assert site.passes_checks("n1")


@pytest.mark.long
@pytest.mark.parametrize("net", ["port-security", "port-security+cache", "ovn"])
@pytest.mark.parametrize("number, after_move", [
    (signal.SIGSTOP, False), (signal.SIGSTOP, True), (signal.SIGKILL, True),
], ids=["frozen", "frozen-after-move", "killed-after-move"])
@sites.both_families
def test_mode_quorum_never_has_two_holders(make_site, net, address, number, after_move):
    """test_everyday.py kills a holder that has held for a while."""
    site = make_site(net, address, mode="quorum").start()
    cluster = site.cluster
    holder, standby = ("n2", "n1") if after_move else ("n1", "n2")
    if after_move:
        cluster["n2"].order("take")
        cluster.wait_holder("n2", address)
    else:
        site.assert_stays("n1", 4)
    cluster[holder].kill(number)
    cluster.wait_holder(standby, address)
    cluster.assert_no_overlap(address)
    site.wait_served(standby)


@pytest.mark.long
@pytest.mark.parametrize("net", ["cache", "port-security", "port-security+cache", "ovn"])
@sites.both_families
@pytest.mark.two_holders("the kernel of a host without power", quorum="cut off")
def test_mode_quorum_replaces_a_dead_host_long_before_its_kernel_lease_ends(make_site, net,
                                                                            address):
    site = make_site(net, address, mode="quorum", kernel_lease="10s").start()
    site.assert_stays("n1", 4)
    site.assert_failover()

# SPDX-License-Identifier: MIT
"""A cluster in which one node runs 1.3.0 is as safe as 1.3.0 alone. That release sends and
recognizes link frames only from 0.0.0.0."""
import signal

import pytest

from lab import sites, wire

pytestmark = pytest.mark.long
both_ways = pytest.mark.parametrize("older", ["n1", "n2"], ids=["older-holder", "older-standby"])


@both_ways
@sites.both_families
def test_blocked_heartbeats_leave_one_holder(make_site, older, address):
    site = make_site("router", address)
    site.run_release_1_3(older)
    site.start().wait_ok()
    site.net.rules.append(f"udp dport {wire.PORT} drop")
    site.net.apply()
    site.assert_stays("n1", 6)
    site.cluster.assert_no_overlap(address)


@both_ways
@sites.both_modes
@pytest.mark.two_holders("the kernel of a host without power", quorum="cut off")
def test_a_dead_holder_is_replaced(make_site, older, mode):
    site = make_site("router", mode=mode)
    site.run_release_1_3(older)
    site.start().wait_ok()
    site.assert_failover()


@both_ways
def test_only_a_holder_that_is_cut_off_stands_back(make_site, older):
    site = make_site("router")
    site.run_release_1_3(older)
    site.add_second_path()
    site.start().wait_ok()
    site.assert_stays("n1", 5)
    with site.outage_below(sites.CUT_OFF_MS):
        site.net.isolate("n1")
        site.wait_served("n2")


@both_ways
def test_port_security_moves_nothing_in_a_pair_with_a_second_path(make_site, older):
    """Only the newer node's probes pass, which must not make the older one look cut off."""
    site = make_site("port-security+router")
    site.run_release_1_3(older)
    site.add_second_path()
    site.start()
    site.assert_stays("n1", 8)
    site.cluster["n1"].drain()
    site.wait_served("n2")


@pytest.mark.parametrize("net, older", [("plain", "n1"), ("plain", "n2"), ("port-security", "n1")])
@pytest.mark.parametrize("number", [signal.SIGKILL, signal.SIGSTOP], ids=["killed", "frozen"])
def test_mode_quorum_never_has_two_holders(make_site, net, older, number):
    """Behind port security a standby with 1.3.0 becomes a second holder, whatever its peer runs."""
    site = make_site(net, mode="quorum")
    site.run_release_1_3(older)
    site.start()
    site.assert_stays("n1", 3)
    site.cluster["n1"].kill(number)
    site.cluster.wait_holder("n2")
    site.cluster.assert_no_overlap()

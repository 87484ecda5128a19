# SPDX-License-Identifier: MIT
"""Networks that break in part, lose datagrams, and heal."""
import time

import pytest

from lab import timing

VIP = "10.77.0.100"


@timing.sensitive()
def test_cut_between_holder_and_second_makes_no_second_holder_while_a_third_sees_both(three):
    three.net.cut("n1", "n2")
    three.quiet(4, lambda: three.holders() == {"n1"})
    assert three.changes() == 1
    three.wait_until(lambda: three["n2"].sees("n1")["path"] == "relayed via n3",
                     "n2 hears n1 through n3")
    three.wait_agreed("n1")


@timing.sensitive()
def test_cut_that_heals_leaves_direct_paths_and_the_same_holder(three):
    three.net.cut("n1", "n2")
    three.wait_until(lambda: three["n2"].sees("n1")["path"] == "relayed via n3",
                     "n2 hears n1 through n3")
    three.net.heal()
    three.wait_until(lambda: three["n2"].sees("n1")["path"] == "direct", "n2 hears n1 itself")
    assert three.holders() == {"n1"}
    assert three.changes() == 1


@timing.sensitive()
def test_cut_in_one_direction_makes_no_second_holder_while_a_third_sees_both(three):
    three.net.cut("n1", "n2", both=False)
    three.quiet(4, lambda: three.holders() == {"n1"})
    assert three.changes() == 1


@pytest.mark.main_path
def test_handover_works_through_the_third_node(three):
    three.net.cut("n1", "n2")
    three.wait_until(lambda: three["n2"].sees("n1")["path"] == "relayed via n3",
                     "n2 hears n1 through n3")
    three["n1"].stop_cleanly()
    three.wait_holder("n2")
    three.assert_no_overlap(beyond_ms=5)


@pytest.mark.two_holders("a partition")
@pytest.mark.main_path
def test_two_halves_each_hold_and_one_holds_again_when_the_cut_heals(two):
    two.net.cut("n1", "n2")
    two.wait_until(lambda: two.holders() == {"n1", "n2"}, "both halves hold")
    two.net.heal()
    two.settle("n1")


@pytest.mark.two_holders("a partition")
def test_isolated_holder_is_replaced_and_holds_again_after_the_heal(three):
    three.net.isolate("n1")
    three.wait_until(lambda: "n2" in three.holders(), "n2 holds too")
    three.net.heal()
    three.settle("n1")


@pytest.mark.two_holders("a partition")
def test_one_way_cut_between_two_nodes_leaves_the_one_holder_that_the_other_hears(two):
    # Without ARP replies, n2's kernel would stop sending after 8 s, and the cut would be complete.
    first = two.net.hosts["n1"]
    two.net.hosts["n2"].ns.ip(f"neigh replace {first.v4} lladdr {first.mac} dev eth0 nud permanent")
    two.net.cut("n1", "n2", both=False)  # n2 no longer hears n1, but n1 hears n2
    two.wait_until(lambda: "n2" in two.holders(), "n2 claims")
    two.wait_holder("n2")
    two.quiet(2, lambda: two.holders() == {"n2"})
    two.net.heal()
    two.settle("n1")


@pytest.mark.two_holders("a partition")
@timing.sensitive()
def test_client_is_served_soon_after_a_false_takeover_heals(make_cluster):
    cluster = make_cluster(3, services=True)
    cluster.start()
    cluster.settle("n1")
    one = cluster.client()
    time.sleep(0.3)  # the client has to know the holder's MAC
    cluster.net.isolate("n1")
    cluster.wait_until(lambda: "n2" in cluster.holders(), "n2 holds too")
    cluster.net.heal()
    healed_ns = time.monotonic_ns()
    cluster.wait_holder("n1")
    time.sleep(3)
    report = one.stop()
    assert report.answered_by()[-1] == "n1"
    timing.assert_below(report.served_after_ms(healed_ns), 1500)


@timing.sensitive()
def test_a_fifth_of_all_datagrams_lost_moves_nothing(three):
    three.net.loss(20)
    three.quiet(8, lambda: len(three.holders()) == 1)
    assert three.changes() == 1


@timing.sensitive()
def test_host_that_was_away_for_less_than_a_takeover_keeps_the_address(three):
    three.net.isolate("n1")
    time.sleep(0.05)  # half a beat
    three.net.heal()
    three.quiet(2, lambda: three.holders() == {"n1"})
    assert three.changes() == 1

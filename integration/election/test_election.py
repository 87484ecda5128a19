# SPDX-License-Identifier: MIT
"""Who holds: priorities, preemption, spreading, witnesses."""
import time

import pytest

from lab import timing

VIP = "10.77.0.100"


@pytest.mark.parametrize("nodes", [2, 3])
@pytest.mark.main_path
@timing.sensitive()
def test_highest_priority_holds_and_all_agree(make_cluster, nodes):
    cluster = make_cluster(nodes)
    cluster.start()
    cluster.settle("n1")
    cluster.assert_no_overlap(beyond_ms=5)
    assert cluster.changes() == 1


def test_node_that_is_alone_holds(make_cluster):
    cluster = make_cluster(3)
    cluster.start("n3")
    cluster.wait_holder("n3")


@pytest.mark.main_path
def test_preferred_node_takes_the_address_back_when_it_returns(three):
    three["n1"].stop_cleanly()
    three.wait_holder("n2")
    three.wait_agreed("n2")
    since_ns = time.monotonic_ns()
    three.start("n1")
    three.settle("n1")
    three.assert_no_overlap(beyond_ms=5)
    timing.assert_below(three.max_gap_ms(since_ns=since_ns), 500)


@timing.sensitive()
def test_preferred_node_that_returns_costs_a_client_nearly_nothing(make_cluster):
    cluster = make_cluster(2, services=True)
    cluster.start("n2")
    cluster.wait_holder("n2")
    one = cluster.client()
    cluster.start("n1")
    cluster.settle("n1")
    time.sleep(0.3)  # the client goes on for a while behind the handover
    report = one.stop()
    assert report.answered_by()[-1] == "n1"
    timing.assert_below(report.outage_ms, 500)


def test_without_preempt_the_holder_stays_when_a_better_node_returns(make_cluster):
    cluster = make_cluster(3, vip={"web": {"preempt": False}})
    cluster.start("n2", "n3")
    cluster.wait_holder("n2")
    cluster.start("n1")
    cluster.wait_alive("n2", "n1")
    cluster.wait_agreed("n2")
    cluster.quiet(2, lambda: cluster.holders() == {"n2"})


def test_without_preempt_a_better_node_takes_a_vacant_address(make_cluster):
    cluster = make_cluster(3, vip={"web": {"preempt": False}})
    cluster.start("n2", "n3")
    cluster.wait_holder("n2")
    cluster.start("n1")
    cluster.wait_alive("n3", "n1")
    cluster["n2"].stop_cleanly()
    cluster.wait_holder("n1")


@timing.sensitive()
def test_preempt_delay_lets_the_holder_stay_for_so_long(make_cluster):
    cluster = make_cluster(2, vip={"web": {"preempt_delay": "3s"}})
    cluster.start("n2")
    cluster.wait_holder("n2")
    started_ns = time.monotonic_ns()
    cluster.start("n1")
    cluster.wait_holder("n1")
    taken_ns = cluster.watch.intervals(VIP)["n1"][0][0]
    assert taken_ns - started_ns >= 2.9e9
    cluster.assert_no_overlap(beyond_ms=5)


@timing.sensitive()
def test_preempt_delay_begins_with_the_first_result_of_a_slow_check(make_cluster):
    cluster = make_cluster(2, vip={"web": {"preempt_delay": "2s"}})
    node = cluster["n1"]
    check = {"exec": ["/bin/sleep", "3"], "rise": 1, "interval": "10s", "timeout": "10s"}
    node.write_config({**cluster.config, "check": {"slow": check}})
    cluster.start("n2")
    cluster.wait_holder("n2")
    started_ns = time.monotonic_ns()
    cluster.start("n1")
    for reason in "check_pending", "preempt_delay":
        cluster.wait_until(lambda code=reason: node.status() and node.vip()["stands_back"] == code,
                           f"status gives {reason} as the reason")
    cluster.wait_holder("n1")
    taken_ns = cluster.watch.intervals(VIP)["n1"][0][0]
    assert taken_ns - started_ns >= 5e9
    cluster.assert_no_overlap(beyond_ms=5)


def test_priority_of_a_vip_overrides_that_of_the_node(make_cluster):
    cluster = make_cluster(3, vip={"mail": {"address": ["10.77.0.101"],
                                            "node": {"n3": {"priority": 250}}}})
    cluster.start()
    cluster.settle("n1")
    cluster.wait_holder("n3", "10.77.0.101")
    cluster.wait_agreed("n3", vip="mail")


@timing.sensitive()
def test_equal_priorities_spread_several_vips(make_cluster):
    vips = {f"v{i}": {"address": [f"10.77.0.{100 + i}"]} for i in range(1, 13)}
    nodes = {name: {"priority": 100} for name in ("n1", "n2", "n3")}
    cluster = make_cluster(3, vip={"web": None, **vips}, node=nodes)
    cluster.start()

    def spread():
        found = cluster.stable() or {}
        return found if set(found.values()) == set(nodes) else None
    holders = cluster.wait_until(spread, "each node holds some")
    assert all(list(holders.values()).count(name) >= 2 for name in ("n1", "n2", "n3"))


@timing.sensitive()
def test_equal_priorities_move_only_the_vips_of_the_node_that_left(make_cluster):
    vips = {f"v{i}": {"address": [f"10.77.0.{100 + i}"]} for i in range(1, 9)}
    nodes = {name: {"priority": 100} for name in ("n1", "n2", "n3")}
    cluster = make_cluster(3, vip={"web": None, **vips}, node=nodes)
    cluster.start()
    before = cluster.wait_stable()
    cluster["n3"].stop_cleanly()
    after = cluster.wait_stable()
    assert "n3" not in after.values()
    for name, holder in before.items():
        if holder != "n3":
            assert after[name] == holder


def test_witness_never_holds(make_cluster):
    cluster = make_cluster(3, node={"n1": {"witness": True}})
    cluster.start()
    cluster.settle("n2")
    cluster["n2"].stop_cleanly()
    cluster.wait_holder("n3")
    cluster["n3"].stop_cleanly()
    cluster.wait_holder(None)
    cluster.quiet(1, lambda: not cluster.holders())


def test_only_the_nodes_named_in_a_vip_are_its_candidates(make_cluster):
    cluster = make_cluster(3, vip={"web": {"nodes": ["n2", "n3"]}})
    cluster.start()
    cluster.settle("n2")

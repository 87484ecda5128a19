# SPDX-License-Identifier: MIT
"""Mode quorum: never two holders, whatever breaks. What the kernels had is what netlink said in
every host, from the first moment to the last: a second holder for a microsecond is a failure."""
import pathlib
import signal
import time

import pytest

from lab import network, safety, timing
from lab.cluster import remember

VIP = "10.77.0.100"
# At an interval of 100 ms. test/unit/core/quorum/candidate_short_lease.c pins them without a real
# clock.
LEASE_MS = 400
SHORT_LEASE_MS = 250


@pytest.fixture
def make_quorum(make_cluster):
    """Checks for two holders even after a failure, so that no retry can hide them."""
    made = []

    def make(nodes, **changes):
        web = {"mode": "quorum", **changes.pop("web", {})}
        cluster = make_cluster(nodes, vip={"web": web}, **changes)
        made.append(cluster)
        lease = web.get("lease", f"{LEASE_MS * cluster.stretch}ms")
        remember(cluster, int(lease.removesuffix("ms")))
        cluster.start()
        cluster.settle("n1", seconds=30)
        return cluster

    yield make
    for cluster in made:
        cluster.assert_no_overlap()


@pytest.fixture
def five(make_quorum):
    return make_quorum(5)


def cut(cluster, some, others, both=True):
    for a in some:
        for b in others:
            cluster.net.cut(a, b, both=both)


@safety.critical()
def assert_stays_vacant(cluster, seconds):
    """No stall excuses a holder without a majority."""
    cluster.quiet(seconds, lambda: not cluster.holders())


def one_at_most(cluster, allowed=None):
    """For wait_until() and quiet(): nobody else than these has it."""
    holders = cluster.holders()
    return len(holders) <= 1 and (allowed is None or holders <= set(allowed))


@pytest.mark.main_path
@timing.sensitive()
def test_holder_in_the_smaller_part_gives_up_before_the_larger_one_takes_over(five):
    cut(five, ("n1", "n2"), ("n3", "n4", "n5"))
    five.wait_holder("n3", seconds=30)
    five.quiet(2, lambda: one_at_most(five, ("n3", "n4", "n5")))
    status = five["n1"].status()
    assert status["status"] == "critical"
    assert "no_quorum" in status["problem_codes"]
    five.net.heal()
    five.settle("n1", seconds=30)  # without a person
    five.assert_no_overlap()


@timing.sensitive()
def test_holder_in_the_larger_part_stays(five):
    cut(five, ("n1", "n2", "n3"), ("n4", "n5"))
    five.quiet(3, lambda: five.holders() == {"n1"})
    assert five["n5"].vip()["sees_majority"] is False
    five.net.heal()
    five.settle("n1", seconds=30)
    assert five.changes() == 1
    five.assert_no_overlap()


@pytest.mark.main_path
def test_no_part_has_a_majority_and_nobody_holds(five):
    cut(five, ("n1", "n2"), ("n3", "n4", "n5"))
    cut(five, ("n5",), ("n3", "n4"))
    five.wait_holder(None, seconds=30)
    assert_stays_vacant(five, 2)
    five.net.heal()
    five.settle("n1", seconds=30)
    five.assert_no_overlap()


@timing.sensitive()
def test_cut_between_two_of_five_moves_nothing(five):
    five.net.cut("n1", "n2")
    five.quiet(4, lambda: five.holders() == {"n1"})
    assert five.changes() == 1


def test_holder_that_is_heard_by_nobody_is_replaced(five):
    cut(five, ("n1",), ("n2", "n3", "n4", "n5"), both=False)
    five.wait_holder("n2", seconds=30)
    five.net.heal()
    five.settle("n1", seconds=30)
    five.assert_no_overlap()


def test_holder_that_hears_nobody_is_replaced(five):
    for other in ("n2", "n3", "n4", "n5"):
        five.net.cut(other, "n1", both=False)
    five.wait_holder("n2", seconds=30)
    five.net.heal()
    five.settle("n1", seconds=30)
    five.assert_no_overlap()


@timing.sensitive()
def test_failed_minority_of_the_voters_is_not_noticed(five):
    for name in ("n4", "n5"):
        five[name].kill()
    five.quiet(4, lambda: five.holders() == {"n1"})
    votes = five["n1"].vip()["votes"]
    assert votes["needed"] == 3 and votes["granted"] == 3
    assert 0 < votes["lease_ms"] <= LEASE_MS * five.stretch
    assert five.changes() == 1


def test_handover_to_the_preferred_node_leaves_no_gap_that_anybody_notices(five):
    five["n1"].stop_cleanly()
    five.wait_holder("n2")
    five.start("n1")
    started_ns = time.monotonic_ns()
    five.settle("n1", seconds=30)
    timing.assert_below(five.max_gap_ms(since_ns=started_ns), 100)
    five.assert_no_overlap()


def test_frozen_engine_loses_the_address_before_another_node_has_it(five):
    network.kill([five["n1"].engine_pid()], signal.SIGSTOP)
    five.wait_holder("n2", seconds=30)
    five.assert_no_overlap()


@pytest.mark.parametrize("number", [signal.SIGKILL, signal.SIGSTOP], ids=["killed", "frozen"])
def test_the_successor_waits_until_the_old_kernel_has_dropped_the_address(five, number):
    pids = five["n1"].pids()
    network.kill(pids, signal.SIGSTOP)
    network.kill(pids, number)
    five.wait_until(lambda: five.holders() == {"n2"}, "n2 alone holds", 30)
    network.kill(pids, signal.SIGKILL)
    five.assert_no_overlap()


def test_with_a_long_lease_both_processes_may_be_frozen(make_quorum):
    cluster = make_quorum(3, web={"lease": "3000ms"})
    pids = cluster["n1"].pids()
    network.kill(pids, signal.SIGSTOP)
    cluster.wait_holder("n2", seconds=30)
    cluster.assert_no_overlap()
    network.kill(pids, signal.SIGCONT)
    time.sleep(2)
    cluster.assert_no_overlap()


@pytest.mark.parametrize("web, seconds", [
    ({"lease": "3000ms"}, 0.2),
    ({"lease": "3000ms"}, 2.0),
    ({"lease": "2500ms", "kernel_lease": "1s"}, 0.6),
])
def test_cut_off_and_then_frozen_nobody_holds_beside_another(make_quorum, web, seconds):
    cluster = make_quorum(3, web=web)
    cut(cluster, ("n1",), ("n2", "n3"))
    time.sleep(seconds)
    pids = cluster["n1"].pids()
    network.kill(pids, signal.SIGSTOP)
    try:
        cluster.wait_holder("n2", seconds=30)
        cluster.assert_no_overlap()
    finally:
        network.kill(pids, signal.SIGCONT)
    time.sleep(1)
    cluster.assert_no_overlap()


@pytest.mark.parametrize("first, seconds", [("cut", 0.2), ("cut", 1.5), ("kill", 0.5)])
def test_cut_off_and_without_its_keeper_nobody_holds_beside_another(make_quorum, first, seconds):
    cluster = make_quorum(3, web={"lease": "3000ms"})
    keeper = [cluster["n1"].keeper_pid()]
    if first == "cut":
        cut(cluster, ("n1",), ("n2", "n3"))
        time.sleep(seconds)
        network.kill(keeper, signal.SIGKILL)
    else:
        network.kill(keeper, signal.SIGKILL)
        time.sleep(seconds)
        cut(cluster, ("n1",), ("n2", "n3"))
    cluster.wait_holder("n2", seconds=30)
    cluster.assert_no_overlap()


@timing.sensitive()
def test_who_is_heard_keeps_an_address_whose_lifetime_ends_before_the_lease(make_quorum):
    cluster = make_quorum(3, web={"lease": "2500ms", "kernel_lease": "1s"})
    cluster.net.loss(20)
    cluster.quiet(8, lambda: cluster.holders() == {"n1"})
    assert cluster.changes() == 1
    cluster.assert_no_overlap()


def test_three_of_five_frozen_nodes_take_the_majority_and_bring_it_back(five):
    frozen = [pid for name in ("n3", "n4", "n5") for pid in five[name].pids()]
    network.kill(frozen, signal.SIGSTOP)
    try:
        five.wait_holder(None, seconds=30)
        assert_stays_vacant(five, 2)
    finally:
        network.kill(frozen, signal.SIGCONT)
    five.wait_until(lambda: len(five.holders()) == 1, "somebody holds again", 30)
    five.assert_no_overlap()


def test_two_nodes_and_a_witness_survive_the_loss_of_either(make_quorum):
    cluster = make_quorum(3, node={"n3": {"witness": True}})
    short_ms = SHORT_LEASE_MS * cluster.stretch
    cluster.wait_until(lambda: 0 < cluster["n1"].vip()["votes"]["lease_ms"] < short_ms,
                       "the holder has shortened its lease")
    cluster.net.isolate("n1")
    cluster.wait_holder("n2", seconds=30)
    cluster.net.heal()
    cluster.settle("n1", seconds=30)
    cluster["n3"].kill()
    cluster.quiet(2, lambda: cluster.holders() == {"n1"})
    cluster.assert_no_overlap()


@timing.sensitive()
def test_witness_needs_no_capability(make_cluster):
    cluster = make_cluster(3, node={"n3": {"witness": True}}, vip={"web": {"mode": "quorum"}})
    remember(cluster, LEASE_MS * cluster.stretch)
    witness = cluster["n3"]
    plain = witness.command()
    witness.command = lambda: ["setpriv", "--bounding-set=-all", "--inh-caps=-all", *plain]
    cluster.start()
    cluster.settle("n1", seconds=30)
    for pid in witness.pids():
        caps = pathlib.Path(f"/proc/{pid}/status").read_text(encoding="ascii")
        assert "CapEff:\t0000000000000000" in caps
    cluster.net.isolate("n1")
    cluster.wait_holder("n2", seconds=30)
    cluster.assert_no_overlap()


@timing.sensitive()
def test_voter_that_does_not_remember_abstains(make_cluster):
    """[SPEC R99]"""
    cluster = make_cluster(2, vip={"web": {"mode": "quorum"}})
    remember(cluster, LEASE_MS * cluster.stretch)
    for note in cluster.directory.glob("n2/*.voted"):
        note.unlink()
    cluster.start()
    cluster.wait_until(cluster["n2"].status, "n2 answers")
    assert 0 < cluster["n2"].status()["abstains_ms"] <= 10000
    assert "does not vote for another" in cluster["n2"].tool("status").stdout
    assert_stays_vacant(cluster, 5 / cluster.stretch)  # 10 s at any interval
    cluster.wait_holder("n1", seconds=30)
    assert cluster["n2"].status()["abstains_ms"] == 0


@timing.sensitive()
def test_a_fifth_of_all_datagrams_lost_costs_no_lease(five):
    five.net.loss(20)
    five.quiet(8, lambda: len(five.holders()) == 1)
    assert five.changes() == 1

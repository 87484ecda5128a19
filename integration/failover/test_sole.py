# SPDX-License-Identifier: MIT
"""A node that no other node can replace keeps its VIP through stalls, as a client sees it."""
import functools
import signal
import time

import pytest

from lab import moves as lab
from lab import network, safety, timing
from lab.cluster import lifetime, wait_sole

VIP = "10.77.0.100"
# Longer than kernel_lease + 1 s, than the keeper's patience with the engine, and than the engine's
# with the keeper.
STALL_SECONDS = 4.5
PROCESSES = {"engine": lambda node: [node.engine_pid()],
             "keeper": lambda node: [node.keeper_pid()],
             "all": lambda node: node.pids()}


def assert_served(moves, seconds, by="n1"):
    """Opens new connections to both families all the while."""
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        for vip in lab.VIPS:
            talk = lab.Talk(moves.ns(), vip, timeout=5)
            talk.close()
            assert talk.at == by
        time.sleep(0.1)


def leave_alone(make_cluster):
    # The usual deadline returns with n2; a busy machine's own stalls must not reach it.
    moves = lab.Moves(functools.partial(make_cluster, interval="400ms"), nodes=2)
    moves.cluster["n2"].stop_cleanly()
    wait_sole(moves.cluster)
    return moves


@pytest.mark.parametrize("processes", PROCESSES)
@timing.sensitive()
def test_a_stall_costs_nothing_and_a_node_that_starts_meanwhile_waits(make_cluster, processes):
    moves = leave_alone(make_cluster)
    cluster = moves.cluster
    changes = cluster.changes()
    pids = PROCESSES[processes](cluster["n1"])
    network.kill(pids, signal.SIGSTOP)
    assert_served(moves, 1)
    cluster["n2"].start()
    assert_served(moves, STALL_SECONDS - 1)
    network.kill(pids, signal.SIGCONT)
    cluster.settle("n1")
    cluster.wait_until(lambda: 0 < lifetime(cluster, "n1") <= 2, "the lifetime is the usual one")
    assert cluster.changes() == changes
    network.kill([cluster["n1"].keeper_pid()], signal.SIGKILL)
    cluster.wait_holder("n2")
    cluster.wait_alive("n2", "n1", "left")  # a sole holder would have fallen silent


@timing.sensitive()
def test_the_parent_leaves_the_stalled_engine_of_a_single_node_alone(make_cluster):
    moves = lab.Moves(make_cluster, nodes=1)
    cluster = moves.cluster
    wait_sole(cluster)
    engine = cluster["n1"].engine_pid()
    network.kill([engine], signal.SIGSTOP)
    assert_served(moves, 11)  # it kills other engines after 10 s
    network.kill([engine], signal.SIGCONT)
    assert cluster["n1"].vip()["state"] == "holding"
    assert cluster.changes() == 1


@pytest.mark.two_holders("the kernel of a frozen holder")
@safety.critical()
def test_a_standby_leaves_a_frozen_holder_its_address_only_while_it_is_drained(make_cluster):
    cluster = make_cluster(2)
    cluster.start()
    cluster.settle("n1")
    assert cluster["n2"].tool("drain").returncode == 0
    wait_sole(cluster)
    network.kill(cluster["n1"].pids(), signal.SIGSTOP)
    cluster.wait_alive("n2", "n1", "dead")
    cluster.quiet(1.5, lambda: cluster.holders() == {"n1"})
    assert cluster["n2"].tool("undrain").returncode == 0
    cluster.wait_until(lambda: "n2" in cluster.holders(), "n2 has taken over", 5)
    network.kill(cluster["n1"].pids(), signal.SIGCONT)
    cluster.settle("n1")


@safety.critical()
def test_a_node_that_starts_waits_for_the_kernel_of_a_killed_holder(make_cluster):
    moves = leave_alone(make_cluster)
    cluster = moves.cluster
    cluster["n1"].kill()
    cluster["n2"].start()
    assert_served(moves, 3)
    moves.ns("n1").ip(*(f"addr flush dev eth0 to {vip}" for vip in lab.VIPS))  # as expiry would
    moves.wait_holder("n2")
    cluster.assert_no_overlap()


@safety.critical()
def test_a_node_that_starts_leaves_the_vip_to_a_holder_whose_firewall_rejects_it(make_cluster):
    cluster = leave_alone(make_cluster).cluster
    cluster.net.hosts["n1"].ns.run("nft", "-f", "-", stdin="""table inet admin {
        chain in { type filter hook input priority 0; udp dport 7112 reject; }
        chain out { type filter hook output priority 0; udp dport 7112 drop; }
    }""")
    cluster["n2"].start()
    cluster.quiet(3.5, lambda: cluster.holders() == {"n1"})


@pytest.mark.two_holders("a partition")
@safety.critical()
def test_the_keeper_of_a_stalled_engine_yields_when_a_partition_heals(make_cluster):
    cluster = make_cluster(2, interval="200ms")
    cluster.start()
    cluster.settle("n1")
    cluster.net.isolate("n1")
    cluster.wait_until(lambda: cluster.holders() == {"n1", "n2"}, "both hold the VIP")
    wait_sole(cluster)
    time.sleep(1.5)  # n2 announces next after 5 s
    network.kill([cluster["n1"].engine_pid()], signal.SIGSTOP)
    cluster.quiet(0.5, lambda: "n1" in cluster.holders())
    cluster.net.heal()
    cluster.wait_holder("n2", seconds=2)
    cluster.wait_until(lambda: "another host uses the address" in cluster["n1"].log_text(),
                       "the keeper says why")


@timing.sensitive()
def test_a_sole_holder_whose_keeper_is_killed_ends_in_time_for_a_restart(make_cluster):
    cluster = make_cluster(1)
    cluster.start()
    cluster.wait_holder("n1")
    wait_sole(cluster)
    network.kill([cluster["n1"].keeper_pid()], signal.SIGKILL)
    cluster["n1"].assert_exit(1)
    assert cluster.holders() == {"n1"}
    cluster.start()
    cluster.settle("n1")


@timing.sensitive()
def test_a_stalled_engine_loses_only_the_vip_that_another_node_can_take(make_cluster):
    """The one that stays has a configured kernel_lease, which is not extended."""
    other = "10.77.0.101"
    cluster = make_cluster(2, vip={"web": {"nodes": ["n1"], "kernel_lease": "3s"},
                                   "other": {"address": [other]}})
    cluster.start()
    cluster.wait_holder("n1")
    cluster.wait_holder("n1", other)
    cluster.wait_agreed("n1", "other")
    cluster["n1"].freeze_engine()
    cluster.wait_holder("n2", other)
    cluster.quiet(3, lambda: 0 < lifetime(cluster, "n1") <= 3)
    cluster["n1"].wake_engine()
    cluster.wait_holder("n1", other)
    assert cluster.changes() == 1

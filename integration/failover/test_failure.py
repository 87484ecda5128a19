# SPDX-License-Identifier: MIT
"""Nodes that stop, crash, freeze or fall off the network."""
import signal
import time

import pytest

from lab import network, safety, timing

VIP = "10.77.0.100"
# Takeover at 100 ms is a fraction of this; a busy machine may stall, and no test is to fail for it.
TAKEOVER_MS = 2000
# The kernel's own lifetime of an address: kernel_lease + 1 s, and what the measurement needs.
KERNEL_SECONDS = 4.5


def takeover_ms(cluster, name, since_ns):
    """From that moment to the node's taking the address."""
    starts = [start for start, _ in cluster.watch.intervals(VIP).get(name, ()) if start > since_ns]
    return (starts[0] - since_ns) / 1e6 if starts else float("inf")


def wait_taken(cluster, name):
    cluster.wait_until(lambda: name in cluster.holders(), f"{name} has the address")


@pytest.mark.parametrize("nodes", [2, 3])
@pytest.mark.two_holders("the kernel of a host without power")
@pytest.mark.main_path
def test_next_node_takes_over_when_the_holders_host_dies(make_cluster, nodes):
    cluster = make_cluster(nodes)
    cluster.start()
    cluster.settle("n1")
    died_ns = time.monotonic_ns()
    cluster.net.isolate("n1")
    cluster["n1"].kill()
    wait_taken(cluster, "n2")
    timing.assert_below(takeover_ms(cluster, "n2", died_ns), TAKEOVER_MS)
    cluster.wait_holder("n2", seconds=KERNEL_SECONDS)
    cluster.wait_agreed("n2")
    cluster.wait_alive("n2", "n1", state="dead")


@pytest.mark.two_holders("the kernel of a host without power")
def test_third_node_takes_over_when_both_before_it_die_at_once(three):
    three.net.isolate("n1")
    three.net.isolate("n2")
    three["n1"].kill()
    three["n2"].kill()
    three.wait_holder("n3", seconds=KERNEL_SECONDS)
    three.assert_no_overlap(beyond_ms=3500)


@pytest.mark.main_path
def test_next_node_takes_over_when_the_holders_link_goes_down(three):
    three.net.link("n1", up=False)
    wait_taken(three, "n2")
    three.wait_agreed("n2", nodes=["n2", "n3"])


@pytest.mark.parametrize("nodes", [2, 3])
@pytest.mark.main_path
def test_ordered_stop_exits_0_and_hands_over_without_two_holders(make_cluster, nodes):
    cluster = make_cluster(nodes)
    cluster.start()
    cluster.settle("n1")
    stopped_ns = time.monotonic_ns()
    cluster["n1"].stop_cleanly()
    cluster.wait_holder("n2")
    cluster.wait_agreed("n2")
    timing.assert_below(takeover_ms(cluster, "n2", stopped_ns), TAKEOVER_MS)
    cluster.assert_no_overlap(beyond_ms=5)
    cluster.wait_alive("n2", "n1", state="left")
    safety.require(not cluster.net.hosts["n1"].pids())


def test_interrupt_is_an_ordered_stop_too(two):
    two["n1"].process.send_signal(signal.SIGINT)
    two["n1"].assert_exit(0)
    two.wait_holder("n2")


def test_last_node_that_stops_takes_the_address_with_it(two):
    two["n2"].stop_cleanly()
    two["n1"].stop_cleanly()
    two.wait_holder(None)


def test_engine_killed_takes_the_address_along_and_the_daemon_exits_1(three):
    killed_ns = time.monotonic_ns()
    network.kill([three["n1"].engine_pid()])
    three.wait_until(lambda: "n1" not in three.holders(), "n1 gave the address up", seconds=2)
    three.wait_holder("n2")
    timing.assert_below(takeover_ms(three, "n2", killed_ns), TAKEOVER_MS)
    three["n1"].assert_exit(1)
    three.assert_no_overlap(beyond_ms=5)


def test_engine_frozen_loses_the_address_and_another_node_holds(three):
    three["n1"].freeze_engine()
    three.wait_until(lambda: "n1" not in three.holders(), "n1 lost the address", seconds=3)
    three.wait_holder("n2")
    three.assert_no_overlap(beyond_ms=500)


def test_engine_frozen_for_a_moment_gets_the_address_back(three):
    three["n1"].freeze_engine()
    three.wait_holder("n2")
    three["n1"].wake_engine()
    three.settle("n1")


@pytest.mark.two_holders("the kernel of a killed holder")
def test_both_processes_killed_the_kernel_removes_the_address(two):
    two["n1"].kill()
    two.wait_holder("n2", seconds=KERNEL_SECONDS)


@pytest.mark.two_holders("the kernel of a frozen holder")
def test_both_processes_frozen_the_kernel_removes_the_address(two):
    two["n1"].kill(signal.SIGSTOP)
    two.wait_holder("n2", seconds=KERNEL_SECONDS)


def test_keeper_killed_alone_ends_in_a_takeover_and_the_engine_ends_too(three):
    engine = three["n1"].engine_pid()
    network.kill([three["n1"].keeper_pid()])
    three.wait_holder("n2")
    three.assert_no_overlap(beyond_ms=KERNEL_SECONDS * 1000)
    safety.require(network.wait_gone([engine]))


@timing.sensitive()
def test_start_after_a_crash_removes_what_the_crash_left(two):
    two["n2"].stop()
    two["n1"].kill()
    assert two.holders() == {"n1"}
    # Only a daemon that cannot claim shows that it was the start which removed the address.
    two["n1"].write_config({**two.config, "vip": {"web": {"address": [VIP], "nodes": ["n2"]}}})
    killed_ns = time.monotonic_ns()
    two["n1"].start()
    two.wait_holder(None, seconds=KERNEL_SECONDS)
    removed_ns = two.watch.intervals(VIP)["n1"][-1][1]
    assert removed_ns - killed_ns < 1e9


@pytest.mark.two_holders("the kernel of a killed holder")
def test_crashed_node_that_comes_back_takes_the_address_back(three):
    three["n1"].kill()
    three.wait_holder("n2", seconds=KERNEL_SECONDS)
    three.start("n1")
    three.settle("n1")


@pytest.mark.two_holders("the kernel of a host without power")
@pytest.mark.main_path
@timing.sensitive()
def test_client_is_served_again_soon_after_the_holders_host_died(make_cluster):
    cluster = make_cluster(3, services=True)
    cluster.start()
    cluster.settle("n1")
    one = cluster.client()
    time.sleep(0.3)  # the client has to know the holder's MAC
    cluster.net.isolate("n1")
    cluster["n1"].kill()
    wait_taken(cluster, "n2")
    time.sleep(1)
    report = one.stop()
    assert report.answered_by() == ["n1", "n2"]
    assert 50 < report.outage_ms < TAKEOVER_MS

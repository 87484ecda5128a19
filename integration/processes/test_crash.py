# SPDX-License-Identifier: MIT
"""Nothing stays behind: an engine or a keeper that is killed, frozen, or both, whatever the moment.

Figures are for scripts/bench; here the limits are those that no machine may break: who tells the
peers, in which order things happen, and that never two nodes hold."""
import json
import os
import signal
import time

import pytest

from lab import network, safety, timing

VIP = "10.77.0.100"
ENDED = "crashed"


def events(node):
    """What this node remembers, oldest first."""
    return [json.loads(line) for line in node.tool("events", "--json").stdout.splitlines()]


def node_events(node, name):
    return [(one["to"], one["reason"]) for one in events(node)
            if one["kind"] == "node" and one["node"] == name]


# The last will.


@pytest.mark.parametrize("nodes", [2, 3])
@pytest.mark.main_path
@timing.sensitive()
def test_killed_engine_is_followed_by_its_will_and_no_suspicion(make_cluster, nodes):
    cluster = make_cluster(nodes)
    # A heartbeat may find the port closed before the will is sent, which starts a suspicion too.
    cluster.net.rules.append("icmp type destination-unreachable drop")
    cluster.net.apply()
    cluster.start()
    cluster.settle("n1")
    network.kill([cluster["n1"].engine_pid()])
    cluster.wait_holder("n2")
    cluster["n1"].assert_exit(1)
    cluster.wait_agreed("n2")
    for name in cluster.running():
        seen = node_events(cluster[name], "n1")
        assert "suspect" not in [to for to, _ in seen]
        assert seen[-1][0] == "left" and ENDED in seen[-1][1]
    reason = next(one["reason"] for one in reversed(events(cluster["n2"]))
                  if one["kind"] == "state" and one["to"] == "holding")
    assert ENDED in reason
    cluster.assert_no_overlap()
    problems = cluster["n2"].status()["problems"]
    assert any("crashed on node n1" in problem for problem in problems)


@pytest.mark.parametrize("number", [signal.SIGSEGV, signal.SIGABRT, signal.SIGKILL])
@pytest.mark.crash("n1: .*engine was killed by signal")
@timing.sensitive()
def test_will_is_sent_in_whatever_way_the_engine_ends(two, number):
    network.kill([two["n1"].engine_pid()], number)
    two.wait_holder("n2")
    two["n1"].assert_exit(1)
    assert node_events(two["n2"], "n1")[-1][0] == "left"
    two.assert_no_overlap()


@timing.sensitive()
def test_standby_whose_engine_is_killed_leaves_too(two):
    network.kill([two["n2"].engine_pid()])
    two["n2"].assert_exit(1)
    two.wait_alive("n1", "n2", state="left")
    assert two.holders() == {"n1"}
    assert two.changes() == 1


def test_node_comes_back_after_its_will_as_a_new_incarnation(three):
    for _ in range(3):
        network.kill([three["n1"].engine_pid()])
        three["n1"].assert_exit(1)
        three.wait_holder("n2")
        three.start("n1")
        three.settle("n1")
    three.assert_no_overlap()


@pytest.mark.root("enlarge socket buffers")
@timing.sensitive()
def test_addresses_of_all_vips_go_before_the_will(make_cluster):
    many = [f"10.77.{i // 200 + 1}.{i % 200 + 1}" for i in range(500)]
    cluster = make_cluster(3, vip={"web": {"address": [VIP, *many], "interface": "eth0"}})
    cluster.start()
    cluster.settle("n1", many[-1])
    network.kill([cluster["n1"].engine_pid()])
    cluster.wait_holder("n2", many[-1])
    safety.require(sum(cluster.dual_ms(address) for address in many) == 0)
    gone_ns = max(cluster.watch.intervals(address)["n1"][-1][1] for address in many)
    taken_ns = min(cluster.watch.intervals(address)["n2"][0][0] for address in many)
    safety.require(gone_ns < taken_ns,
                   f"n2 added an address {(gone_ns - taken_ns) / 1e6} ms before n1 had removed all")
    assert node_events(cluster["n2"], "n1")[-1][0] == "left"


@timing.sensitive()
def test_will_travels_every_path(make_cluster):
    """Two addresses per node, the first of them dead between all: the will comes by the second."""
    cluster = make_cluster(2)
    for number, name in enumerate(("n1", "n2"), 1):
        cluster.net.hosts[name].add_address(f"10.78.0.{number}/24")
        cluster.config["node"][name]["address"].append(f"10.78.0.{number}")
    for node in cluster.nodes.values():
        node.write_config(cluster.config)
    cluster.start()
    cluster.settle("n1")
    cluster.net.rules.append("ip daddr 10.77.0.2 meta l4proto udp drop")
    cluster.net.apply()
    network.kill([cluster["n1"].engine_pid()])
    cluster.wait_holder("n2")
    assert node_events(cluster["n2"], "n1")[-1][0] == "left"


@timing.sensitive()
def test_will_reaches_through_a_relay_who_does_not_hear_the_node(three):
    three.net.cut("n1", "n2")
    three.wait_until(lambda: three["n2"].sees("n1")["path"].startswith("relayed"), "relayed")
    network.kill([three["n1"].engine_pid()])
    three.wait_holder("n2")
    assert node_events(three["n2"], "n1")[-1][0] == "left"
    three.assert_no_overlap()


@timing.sensitive()
def test_ordered_stop_sends_no_will(two):
    two["n1"].stop_cleanly()
    two.wait_holder("n2")
    assert "clean shutdown" in node_events(two["n2"], "n1")[-1][1]
    assert "told" not in two["n1"].log_text()


# A frozen engine.


def test_frozen_engine_loses_the_address_when_its_peers_take_over(three):
    """Several rounds, so that it falls on different moments of the interval."""
    for _ in range(4):
        since_ns = time.monotonic_ns()
        three["n1"].freeze_engine()
        three.wait_holder("n2")
        three.assert_no_overlap(since_ns=since_ns, beyond_ms=100)
        three["n1"].wake_engine()
        three.settle("n1")


@timing.sensitive()
def test_engine_that_wakes_says_what_happened_and_takes_over_once(three):
    three["n1"].freeze_engine()
    three.wait_holder("n2")
    time.sleep(0.5)
    before = three.changes()
    three["n1"].wake_engine()
    three.settle("n1")
    assert three.changes() == before + 1
    here = [(one["to"], one["reason"]) for one in events(three["n1"]) if one["kind"] == "state"]
    assert any("missed its own deadline" in reason for _, reason in here)
    assert "is responding again" in three["n1"].log_text()
    # Longer than the keeper's patience with a silent engine: it is not silent.
    three.quiet(2.5, lambda: three["n1"].engine_pid() is not None)
    assert three.holders() == {"n1"}


@timing.sensitive()
def test_engine_that_wakes_leaves_the_address_where_it_is_without_preempt(make_cluster):
    cluster = make_cluster(3, vip={"web": {"preempt": False}})
    cluster.start()
    cluster.wait_stable()
    name = next(iter(cluster.holders()))
    cluster[name].freeze_engine()
    cluster.wait_until(lambda: cluster.holders() and name not in cluster.holders(), "taken over")
    cluster[name].wake_engine()
    cluster.wait_stable()
    assert cluster.changes() == 2


@timing.sensitive()
def test_engine_that_stays_silent_is_killed_and_then_its_will_is_sent(three):
    engine = three["n1"].engine_pid()
    three["n1"].freeze_engine()
    three.wait_holder("n2")
    three.wait_alive("n2", "n1", state="dead")
    assert not network.gone(engine)  # a will now would be a lie
    three["n1"].assert_exit(1)
    assert network.gone(engine)
    assert "still unresponsive" in three["n1"].log_text()
    three.wait_alive("n2", "n1", state="left")
    three.assert_no_overlap(beyond_ms=100)
    three.start("n1")
    three.settle("n1")


@timing.sensitive()
def test_frozen_standby_costs_nothing(three):
    three["n2"].freeze_engine()
    three.wait_alive("n1", "n2", state="dead")
    three["n2"].wake_engine()
    three.wait_alive("n1", "n2")
    assert three.changes() == 1


# A keeper that dies alone.


@timing.sensitive()
def test_engine_whose_keeper_was_killed_claims_until_the_kernel_lets_go(three):
    engine = three["n1"].engine_pid()
    network.kill([three["n1"].keeper_pid()])
    # Of its lifetime of 2 s there is between 1 and 2 s left.
    three.quiet(0.5, lambda: three.holders() == {"n1"})
    assert three["n2"].vip()["holder"] == "n1"
    three.wait_holder("n2")
    three.assert_no_overlap()
    safety.require(network.wait_gone([engine]))
    three["n1"].assert_exit(1)
    three.wait_alive("n2", "n1", state="left")


def test_standby_whose_keeper_was_killed_leaves_at_once(three):
    engine = three["n2"].engine_pid()
    network.kill([three["n2"].keeper_pid()])
    three.wait_alive("n1", "n2", state="left")
    safety.require(network.wait_gone([engine], 2))


@timing.sensitive()
def test_node_whose_keeper_is_frozen_leaves_when_the_kernel_has_let_go(three):
    """Alone it renews nothing: the address goes, and who still claimed it would be believed."""
    since_ns = time.monotonic_ns()
    network.kill([three["n1"].keeper_pid()], signal.SIGSTOP)
    three.wait_holder("n2")
    three.assert_no_overlap(since_ns=since_ns)
    three.wait_alive("n2", "n1", state="left")
    assert "has stalled" in three["n1"].log_text()
    network.kill([three["n1"].keeper_pid()], signal.SIGCONT)
    three["n1"].assert_exit(1)
    three.quiet(1, lambda: three.holders() == {"n2"})


@pytest.mark.crash("n2: the daemon exited with code 1")
def test_frozen_keeper_of_a_standby_is_noticed_too(three):
    """Else it would claim after the holder's end, and never hold."""
    network.kill([three["n2"].keeper_pid()], signal.SIGSTOP)
    three.wait_alive("n1", "n2", state="left")
    three["n1"].stop_cleanly()
    three.wait_holder("n3")


def test_keeper_that_stands_still_for_a_moment_costs_a_moment(three):
    network.kill([three["n1"].keeper_pid()], signal.SIGSTOP)
    time.sleep(1.5)
    network.kill([three["n1"].keeper_pid()], signal.SIGCONT)
    three.settle("n1")
    three.quiet(3, lambda: three.holders() == {"n1"})


@timing.sensitive()
def test_node_whose_parent_and_keeper_were_killed_can_be_started_again_at_once(three):
    orphan, both = three["n1"].engine_pid(), [three["n1"].process.pid, three["n1"].keeper_pid()]
    network.kill(both, signal.SIGSTOP)
    network.kill(both)
    three["n1"].process.wait()
    three.start("n1")
    safety.require(network.wait_gone([orphan]))
    three.settle("n1")
    safety.require(three["n1"].process.poll() is None, "n1 has exited")
    three.assert_no_overlap()


@pytest.mark.two_holders("the kernel of a killed holder")
@timing.sensitive()
def test_without_a_kernel_lease_the_address_stays_until_the_next_start(make_cluster):
    cluster = make_cluster(2, vip={"web": {"kernel_lease": "off"}})
    cluster.start()
    cluster.settle("n1")
    network.kill([cluster["n1"].keeper_pid()])
    cluster["n1"].process.wait()
    cluster.wait_until(lambda: "n2" in cluster.holders(), "n2 takes over")
    assert "off" in cluster["n1"].log_text()
    time.sleep(3)
    assert cluster.holders() == {"n1", "n2"}
    cluster.start("n1")
    cluster.settle("n1")


# A log that nobody reads.


@timing.sensitive()
def test_log_that_nobody_reads_stops_neither_process(make_cluster):
    """A full pipe, as a container's log driver or a journal that hangs leaves it: who waited for
    its reader would miss deadlines, and what it holds would stay."""
    cluster = make_cluster(2, log_level="debug")
    node = cluster["n1"]
    plain, full = node.command(), node.directory / "full"
    os.mkfifo(full)
    pipe = os.open(full, os.O_RDWR | os.O_NONBLOCK)
    try:
        while True:
            os.write(pipe, b"x")
    except BlockingIOError:
        pass
    node.command = lambda: ["sh", "-c", 'exec "$@" 2>"$0"', str(full), *plain]
    cluster.start()
    cluster.settle("n1")
    cluster.quiet(3, lambda: cluster.holders() == {"n1"})
    network.kill([node.engine_pid()])
    node.assert_exit(1)
    cluster.wait_holder("n2")
    assert node_events(cluster["n2"], "n1")[-1][0] == "left"
    os.close(pipe)

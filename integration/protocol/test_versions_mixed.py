# SPDX-License-Identifier: MIT
"""A cluster mixed with 1.2.0 is as safe as 1.2.0, where the two decide by different rules. Each
test also runs with either release alone: 1.2.0 is the baseline, and later releases promise more.
A cluster mixed with 1.3.0 or later keeps all of those promises."""
import signal
import time

import pytest

from lab import cluster as lab
from lab import earlier, moves, network, paths
from lab.cluster import remember, wait_sole

OLD, NEW = "1.2.0", "this"
COMMITS = {OLD: earlier.V1_2, "1.3.0": earlier.V1_3, "1.4.0": earlier.V1_4,
           "1.5.0": earlier.V1_5, "1.6.0": earlier.V1_6, "1.6.1": earlier.V1_6_1,
           "1.6.2": earlier.V1_6_2, "1.6.3": earlier.V1_6_3, "1.6.4": earlier.V1_6_4,
           "1.6.5": earlier.V1_6_5}
OTHER_VIP = "10.77.0.101"
LEASE_MS = 800

# `first` is the release of n1, the preferred node, and `rest` that of the others.
pytestmark = [pytest.mark.long, pytest.mark.parametrize("first, rest", [
    (OLD, OLD), *((release, NEW) for release in COMMITS), *((NEW, release) for release in COMMITS),
    (NEW, NEW)])]


@pytest.fixture
def mixed(make_cluster, first, rest):
    """Makes a running cluster with a server on each node. n1 holds the VIPs."""
    programs = {NEW: paths.BUILD}
    for release in {first, rest} - {NEW}:
        if reason := earlier.missing(COMMITS[release]):
            pytest.skip(reason)
        programs[release] = earlier.programs(COMMITS[release])

    def make(nodes, has_second_path=False, **vips):
        cluster = make_cluster(nodes, interval="200ms", vip=vips)
        if has_second_path:
            cluster.add_second_path()
        for name, node in cluster.nodes.items():
            node.programs = programs[first if name == "n1" else rest]
            cluster.closers.append(moves.Server(node.host.ns, name, moves.PORT).close)
        if cluster.config["vip"]["web"].get("mode") == "quorum":
            remember(cluster, LEASE_MS)
            cluster.start()
        else:
            cluster.start("n1").wait_holder("n1")
            cluster.start(*list(cluster.nodes)[1:])
        cluster.settle("n1")
        cluster.wait_until(lambda: len(cluster["n1"].vip()["verified_by"]) == nodes - 1,
                           "all standbys reach the VIP")
        return cluster
    return make


def connect(cluster, address=lab.VIP):
    talk = moves.Talk(cluster.net.hosts[network.CLIENT].ns, address, timeout=5)
    cluster.closers.append(talk.close)
    return talk


def assert_serves_alone(cluster, name):
    cluster.settle(name)
    cluster.quiet(1, lambda: cluster.holders() == {name})
    assert connect(cluster).at == name


@pytest.mark.root("keep connections")
@pytest.mark.parametrize("keys, old_holder_preserves", [
    pytest.param({"group": "all"}, True, id="group"),
    pytest.param({"preempt_delay": "never"}, True, id="delay"),
    pytest.param({"group": "all", "preempt_delay": "never"}, False, id="group_delay"),
    pytest.param({"group": "all", "fail_open": False}, False, id="group_no_fail_open"),
    pytest.param({"preempt_delay": "never", "fail_open": False}, False, id="delay_no_fail_open")])
def test_a_drain_moves_every_vip_and_no_connection_hangs(mixed, first, keys, old_holder_preserves):
    cluster = mixed(3, web=keys, other={"address": [OTHER_VIP], **keys})
    talks = {address: connect(cluster, address) for address in (lab.VIP, OTHER_VIP)}
    assert cluster["n1"].tool("drain").returncode == 0
    assert_serves_alone(cluster, "n2")
    must_preserve = first != OLD or old_holder_preserves
    for address, talk in talks.items():
        assert connect(cluster, address).at == "n2"
        assert talk.ask() in (["n1"] if must_preserve else ["n1", "ConnectionResetError"])
        assert cluster.dual_ms(address) < 5
        assert cluster.max_gap_ms(address) < 500


@pytest.mark.parametrize("late, serving", [("n1", "n2"), ("n2", "n1")])
@pytest.mark.two_holders("a partition")
def test_a_split_brain_after_a_slow_port_ends_with_one_holder(mixed, first, rest, late, serving):
    cluster = mixed(2, web={"preempt": False})
    assert cluster[late].stop() == 0
    cluster.wait_holder(serving)
    cluster.net.isolate(late)
    cluster.start(late)
    cluster.wait_until(lambda: len(cluster.holders()) == 2, f"{late} has claimed in isolation")
    since = time.monotonic_ns()
    cluster.net.heal()
    winner = cluster.wait_stable()["web"]
    assert_serves_alone(cluster, winner)
    assert winner in ([serving] if OLD not in (first, rest) else [serving, "n1"])
    assert cluster.max_gap_ms(since_ns=since) < 5, "both have yielded"
    assert cluster.dual_ms(since_ns=since) < 3000


@pytest.mark.parametrize("blocked", ("n1", "n2"))
def test_a_blocked_port_beside_a_second_path_leaves_one_holder(mixed, first, rest, blocked):
    """1.2.0 answers no test of the link, and its silence is no evidence."""
    cluster = mixed(2, has_second_path=True)
    fails_over = OLD not in (first, rest) and blocked == "n1"
    cluster.net.isolate(blocked)
    if fails_over:
        assert_serves_alone(cluster, "n2")
    else:
        cluster.quiet(5, lambda: cluster.holders() == {"n1"})
    cluster.net.heal()
    assert_serves_alone(cluster, "n1")
    assert cluster.changes() == (3 if fails_over else 1)
    assert cluster.dual_ms() < 5


def test_the_successor_of_a_killed_quorum_holder_waits_for_its_kernel(mixed, rest):
    cluster = mixed(3, web={"mode": "quorum", "kernel_lease": "6s"})
    cluster["n1"].kill()
    if rest != OLD:  # 1.2.0 forgets that kernel when a standby restarts
        cluster.wait_alive("n3", "n1", "dead")
        assert cluster["n2"].stop() == 0
        cluster.start("n2")
    assert_serves_alone(cluster, "n2")
    assert cluster.dual_ms() == 0


def test_drained_standbys_replace_a_quorum_holder_that_hangs_and_then_dies(mixed, rest):
    cluster = mixed(3, web={"mode": "quorum", "kernel_lease": "20s"})
    for name in ("n3", "n2"):
        assert cluster[name].tool("drain").returncode == 0
    cluster["n1"].kill(signal.SIGSTOP)
    cluster.quiet(2, lambda: cluster.holders() == {"n1"})
    cluster["n1"].host.ns.ip("addr flush dev eth0")
    cluster["n1"].kill()
    if rest != OLD:
        cluster.wait_holder("n2", seconds=5)
    else:  # 1.2.0 stops probing for 30 s, and the standby whose wait ends first keeps the VIP
        cluster.wait_until(lambda: cluster.holders() in ({"n2"}, {"n3"}), "a new holder", 40)
    assert cluster.dual_ms() == 0


@pytest.mark.two_holders("the kernel of a frozen holder")
def test_a_hung_sole_holder_keeps_its_clients_beside_a_drained_standby(mixed, rest):
    cluster = mixed(2)
    assert cluster["n2"].tool("drain").returncode == 0
    wait_sole(cluster)
    talk = connect(cluster)
    cluster["n1"].kill(signal.SIGSTOP)
    cluster.quiet(4, lambda: cluster.holders() == {"n1"} and talk.ask() == "n1")
    assert cluster["n2"].tool("undrain").returncode == 0
    if rest != OLD:
        cluster.wait_until(lambda: connect(cluster).at == "n2", "n2 serves", 5)
    cluster["n1"].kill(signal.SIGCONT)
    assert_serves_alone(cluster, "n1")

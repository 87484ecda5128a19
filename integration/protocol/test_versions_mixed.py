# SPDX-License-Identifier: MIT
"""A cluster that is mixed with the previous release keeps every guarantee, in either order."""
import signal
import time

import pytest

from lab import cluster as lab
from lab import earlier, moves, network, paths
from lab.cluster import remember, wait_sole

OLD, NEW = "previous", "this"
OTHER_VIP = "10.77.0.101"
LEASE_MS = 800

# `first` is the release of n1, the preferred node, and `rest` that of the others.
pytestmark = [pytest.mark.long, pytest.mark.parametrize("first, rest", [(OLD, NEW), (NEW, OLD)])]


@pytest.fixture
def programs():
    if reason := earlier.missing():
        pytest.skip(reason)
    return {OLD: earlier.programs(), NEW: paths.BUILD}


@pytest.fixture
def mixed(make_cluster, programs, first, rest):
    """Makes a running cluster with a server on each node. n1 holds the VIPs."""
    def make(nodes, has_second_path=False, settings=None, **vips):
        cluster = make_cluster(nodes, vip=vips, **{"interval": "200ms", **(settings or {})})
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


def assert_no_difference(cluster):
    """Waits until each node reports OK, and none has reported a difference meanwhile."""
    def is_ready(node):
        status = node.status()
        if status is None:
            return False
        assert not [code for code in status["problem_codes"] if "differ" in code], status
        return (status["status"] == "ok" and not status["starting"] and not status["abstains_ms"]
                and {one["config"] for one in status["nodes"]} == {"same"})
    cluster.wait_until(lambda: all(map(is_ready, cluster.nodes.values())), "all report OK", 90)


@pytest.mark.parametrize("nodes, mode", [(2, "available"), (3, "quorum")], ids=["pair", "trio"])
def test_no_move_has_two_holders_and_status_reports_no_difference(mixed, programs, first, rest,
                                                                  nodes, mode):
    checks = {"up": {"exec": ["/bin/true"], "timeout": "5s"},
              "prefer": {"interface": "eth0", "weight": -20, "interval": "200ms"}}
    cluster = mixed(nodes, settings={"check": checks}, web={"mode": mode})
    n1, n2 = cluster["n1"], cluster["n2"]

    def moves_to_n2_and_back(away, back):
        before = cluster.changes()
        away()
        assert_serves_alone(cluster, "n2")
        back()
        assert_serves_alone(cluster, "n1")
        assert_no_difference(cluster)
        assert cluster.changes() == before + 2

    def run(node, *command):
        done = node.tool(*command)
        assert done.returncode == 0, done.stdout + done.stderr

    def lose_power():
        n1.kill(signal.SIGSTOP)
        n1.host.ns.ip("addr flush dev eth0 dynamic")
        n1.kill()

    def crash():
        network.kill([n1.engine_pid()], signal.SIGKILL)
        n1.assert_exit(1)

    def restart(node, release):
        node.programs = programs[release]
        node.start()

    assert_no_difference(cluster)
    for failure in (lose_power, crash):
        moves_to_n2_and_back(failure, n1.start)
    moves_to_n2_and_back(lambda: run(n1, "drain", "--wait", "10s"), n1.undrain)
    moves_to_n2_and_back(lambda: run(n2, "take", "--wait", "10s"),
                         lambda: run(n2, "take", "--release"))
    for standby in list(cluster.nodes.values())[1:]:
        standby.stop_cleanly()
        restart(standby, first)
        assert_no_difference(cluster)
    moves_to_n2_and_back(n1.stop_cleanly, lambda: restart(n1, rest))
    cluster.assert_no_overlap()


def test_a_full_record_is_no_difference_and_each_vip_moves_once(mixed):
    """With so many VIPs and absent nodes, a record omits its optional elements [SPEC D9]."""
    absent = {f"absent-{i}": {"address": [f"10.77.0.{200 + i}"], "priority": 1} for i in range(16)}
    addresses = {f"vip-{i}": f"10.77.0.{101 + i}" for i in range(31)}
    # A holder takes a VIP back from a successor that is late, and a busy machine needs most of a
    # second for so many addresses.
    cluster = mixed(2, settings={"node": absent, "interval": "1s"}, web={},
                    **{name: {"address": [address]} for name, address in addresses.items()})
    for order, holder in ((cluster["n1"].drain, "n2"), (cluster["n1"].undrain, "n1")):
        order()
        for address in (lab.VIP, *addresses.values()):
            cluster.wait_holder(holder, address)
        assert_serves_alone(cluster, holder)
        for name, peer in (("n1", "n2"), ("n2", "n1")):
            assert cluster[name].sees(peer)["config"] == "same"
            assert not [one for one in cluster[name].status()["problem_codes"] if "differ" in one]
    for address in (lab.VIP, *addresses.values()):
        cluster.assert_no_overlap(address)
        assert cluster.changes(address) == 3


@pytest.mark.root("keep connections")
@pytest.mark.parametrize("keys", [
    pytest.param({"group": "all"}, id="group"),
    pytest.param({"preempt_delay": "never"}, id="delay"),
    pytest.param({"group": "all", "preempt_delay": "never"}, id="group_delay"),
    pytest.param({"group": "all", "fail_open": False}, id="group_no_fail_open"),
    pytest.param({"preempt_delay": "never", "fail_open": False}, id="delay_no_fail_open")])
def test_a_drain_moves_every_vip_and_keeps_its_connections(mixed, keys):
    keys = {**keys, "keep_connections": "1m"}
    cluster = mixed(3, web=keys, other={"address": [OTHER_VIP], **keys})
    talks = {address: connect(cluster, address) for address in (lab.VIP, OTHER_VIP)}
    assert cluster["n1"].tool("drain").returncode == 0
    assert_serves_alone(cluster, "n2")
    for address, talk in talks.items():
        assert connect(cluster, address).at == "n2"
        assert talk.ask() == "n1"
        assert cluster.dual_ms(address) < 5
        assert cluster.max_gap_ms(address) < 500


@pytest.mark.root("keep connections")
def test_without_keep_connections_a_drain_resets_them(mixed):
    cluster = mixed(2, web={})
    talk = connect(cluster)
    assert cluster["n1"].tool("drain").returncode == 0
    assert_serves_alone(cluster, "n2")
    assert talk.ask() == moves.RESET


@pytest.mark.parametrize("late, serving", [("n1", "n2"), ("n2", "n1")])
@pytest.mark.two_holders("a partition")
def test_a_split_brain_after_a_slow_port_ends_with_one_holder(mixed, late, serving):
    cluster = mixed(2, web={"preempt": False})
    assert cluster[late].stop() == 0
    cluster.wait_holder(serving)
    cluster.net.isolate(late)
    cluster.start(late)
    cluster.wait_until(lambda: len(cluster.holders()) == 2, f"{late} has claimed in isolation")
    since = time.monotonic_ns()
    cluster.net.heal()
    assert cluster.wait_stable()["web"] == serving
    assert_serves_alone(cluster, serving)
    assert cluster.max_gap_ms(since_ns=since) < 5, "both have yielded"
    assert cluster.dual_ms(since_ns=since) < 3000


@pytest.mark.parametrize("blocked", ("n1", "n2"))
def test_a_blocked_port_beside_a_second_path_leaves_one_holder(mixed, blocked):
    cluster = mixed(2, has_second_path=True)
    fails_over = blocked == "n1"
    cluster.net.isolate(blocked)
    if fails_over:
        assert_serves_alone(cluster, "n2")
    else:
        cluster.quiet(5, lambda: cluster.holders() == {"n1"})
    cluster.net.heal()
    assert_serves_alone(cluster, "n1")
    assert cluster.changes() == (3 if fails_over else 1)
    assert cluster.dual_ms() < 5


def test_the_successor_of_a_killed_quorum_holder_waits_for_its_kernel(mixed):
    cluster = mixed(3, web={"mode": "quorum", "kernel_lease": "6s"})
    cluster["n1"].kill()
    cluster.wait_alive("n3", "n1", "dead")
    assert cluster["n2"].stop() == 0
    cluster.start("n2")
    assert_serves_alone(cluster, "n2")
    assert cluster.dual_ms() == 0


def test_drained_standbys_replace_a_quorum_holder_that_hangs_and_then_dies(mixed):
    cluster = mixed(3, web={"mode": "quorum", "kernel_lease": "20s"})
    for name in ("n3", "n2"):
        assert cluster[name].tool("drain").returncode == 0
    cluster["n1"].kill(signal.SIGSTOP)
    cluster.quiet(2, lambda: cluster.holders() == {"n1"})
    cluster["n1"].host.ns.ip("addr flush dev eth0")
    cluster["n1"].kill()
    cluster.wait_holder("n2", seconds=5)
    assert cluster.dual_ms() == 0


@pytest.mark.two_holders("the kernel of a frozen holder")
def test_a_hung_sole_holder_keeps_its_clients_beside_a_drained_standby(mixed):
    cluster = mixed(2)
    assert cluster["n2"].tool("drain").returncode == 0
    wait_sole(cluster)
    talk = connect(cluster)
    cluster["n1"].kill(signal.SIGSTOP)
    cluster.quiet(4, lambda: cluster.holders() == {"n1"} and talk.ask() == "n1")
    assert cluster["n2"].tool("undrain").returncode == 0
    cluster.wait_until(lambda: connect(cluster).at == "n2", "n2 serves", 5)
    cluster["n1"].kill(signal.SIGCONT)
    assert_serves_alone(cluster, "n1")


@pytest.mark.two_holders("a partition")
@pytest.mark.parametrize("cut", [["n1"], ["n2"], ["n1", "n2"]], ids="+".join)
def test_exactly_one_holder_of_a_vip_that_stays_yields_after_a_cut(mixed, first, cut):
    cluster = mixed(2, settings={"hook": ["/bin/true"]})
    for node in cluster.nodes.values():
        node.host.ns.ip(f"route add default via {cluster.net.hosts[network.CLIENT].v4}")
    for name in cut:
        cluster.net.isolate(name)
    cluster.wait_alive("n1", "n2", "dead")
    cluster.wait_until(lambda: cluster.holders() == {"n1", "n2"}, "both hold the VIP")
    cluster.quiet(1, lambda: cluster.holders() == {"n1", "n2"})
    winner = "n2" if cut == ["n1"] and first == NEW else "n1"
    cluster.net.heal()
    cluster.quiet(5, lambda: winner in cluster.holders())
    assert_serves_alone(cluster, winner)

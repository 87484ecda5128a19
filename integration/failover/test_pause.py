# SPDX-License-Identifier: MIT
"""pause_tolerance: a shorter pause moves nothing, and only a death takes longer."""
import contextlib
import re
import signal
import time

import pytest

from lab import network, timing
from lab.hooks import with_hooks

MAC = "02:00:5e:10:00:01"
CHECK = {"slow": {"exec": ["/bin/sh", "-c", "sleep 0.1; sleep 0.1; sleep 0.1"], "interval": "100ms",
                  "timeout": "2s", "rise": 1, "fall": 1}}


@contextlib.contextmanager
def paused(cluster, what):
    """Pauses n1's host, link or daemon, or the process of that name."""
    node = cluster["n1"]
    wholes = {"host": node.pids(), "daemon": node.pids(), "link": [], "parent": node.pids()[:1]}
    pids = wholes[what] if what in wholes else [node.pid_of(what)]
    network.kill(pids, signal.SIGSTOP)
    if what in ("host", "link"):
        cluster.net.isolate("n1")
    try:
        yield
    finally:
        cluster.net.heal()
        network.kill(pids, signal.SIGCONT)


def started(cluster):
    cluster.start()
    cluster.settle("n1")
    cluster.wait_until(lambda: all(node.status()["status"] == "ok" and node.vip()["standbys"]
                                   for node in cluster.nodes.values()), "all is well")
    return cluster


def problems_within(seconds, *nodes):
    found, end = set(), time.monotonic() + seconds
    while time.monotonic() < end:
        found.update(problem for node in nodes for problem in node.status()["problem_codes"])
        time.sleep(0.05)
    return found - {"node_starting"}  # the cluster is only seconds old


def failover_seconds(cluster, action):
    begin = time.monotonic()
    action()
    cluster.wait_until(lambda: "n2" in cluster.holders(), "n2 takes over", 30)
    return time.monotonic() - begin


def power_off(cluster):
    cluster.net.isolate("n1")
    cluster["n1"].kill()


@pytest.mark.parametrize("what, seconds", [
    ("host", 3),
    *(pytest.param(what, 9, marks=pytest.mark.long) for what in (
        "host", "link", "daemon", "parent", "engine", "keeper", "checker", "conns", "state"))])
@timing.sensitive()
def test_a_tolerated_pause_goes_unnoticed(make_cluster, what, seconds):
    cluster, hooks = with_hooks(make_cluster, 3, pause_tolerance="10s", interval="200ms",
                                check=CHECK)
    started(cluster).wait_until(lambda: "holding" in hooks["n1"].events(), "the hook has run")
    before = cluster.changes(), [hook.events() for hook in hooks.values()]
    with paused(cluster, what):
        assert not problems_within(seconds, cluster["n2"])
    # A holder that was cut off may miss the standbys until their next heartbeat.
    cluster.wait_until(lambda: not problems_within(0.3, *cluster.nodes.values()), "all is well", 5)
    assert (cluster.changes(), [hook.events() for hook in hooks.values()]) == before
    assert "frozen" not in cluster["n1"].log_text()
    for node in cluster.nodes.values():
        assert node.status()["stalls_lately"] == 0
        # In a user namespace, every node notes that it cannot keep connections.
        assert not re.search("Note: (?!a planned move resets)", node.tool("status").stdout)


@pytest.mark.two_holders("the kernel of a frozen holder")
@pytest.mark.main_path
@timing.sensitive()
def test_the_advice_after_a_pause_prevents_the_next_failover(two):
    with paused(two, "daemon"):
        two.wait_holder("n2")
        time.sleep(1)
    two.settle("n1")
    for node in two.nodes.values():
        advice = re.search(r'`pause_tolerance = "(\d+ms)"`', node.tool("status").stdout)
        node.write_config({**two.config, "pause_tolerance": advice[1]})
    for node in two.nodes.values():
        assert node.tool("reload").returncode == 0
    two.wait_until(lambda: two["n2"].sees("n1")["pause_tolerance_ms"], "n2 knows the tolerance")
    before = two.changes()
    with paused(two, "daemon"):
        time.sleep(1)
    two.settle("n1")
    assert two.changes() == before
    assert "pause_tolerance" not in two["n1"].tool("status").stdout


@pytest.mark.long
@pytest.mark.parametrize("settings, seconds", [
    ({"interval": "4s"}, 2.5),
    pytest.param({"pause_tolerance": "10s", "vip": {"web": {"mac": MAC}}}, 9,
                 marks=pytest.mark.root("rewrite packets")),
    ({"pause_tolerance": "10s", "vip": {"web": {"kernel_lease": "11s"}}}, 9)])
def test_the_kernel_serves_clients_while_the_daemon_pauses(make_cluster, settings, seconds):
    cluster = make_cluster(2, services=True, **settings)
    cluster.start()
    cluster.settle("n1", seconds=60)
    client = cluster.client()
    time.sleep(3)
    with paused(cluster, "daemon"):
        time.sleep(seconds)
    time.sleep(1)
    report = client.stop()
    assert report.answered_by() == ["n1"]
    assert report.outage_ms < 300 + report.stall_ms_max


@pytest.mark.long
@pytest.mark.parametrize("fault", ["engine", "daemon", "drain"])
@pytest.mark.two_holders("the kernel of a killed holder")
def test_a_crash_or_a_drain_does_not_wait(make_cluster, fault):
    cluster = started(make_cluster(2, pause_tolerance="10s"))
    node = cluster["n1"]
    actions = {"engine": lambda: network.kill([node.engine_pid()], signal.SIGKILL),
               "daemon": node.kill, "drain": lambda: node.tool("drain")}
    assert failover_seconds(cluster, actions[fault]) < 2


@pytest.mark.long
@pytest.mark.root("rewrite packets")
@pytest.mark.parametrize("number, keys", [(signal.SIGKILL, {}), (signal.SIGKILL, {"mac": MAC}),
                                          (signal.SIGSTOP, {})])
@pytest.mark.two_holders("the kernel of a holder without its keeper")
@pytest.mark.crash("n1: the daemon exited with code 1")
def test_clients_do_not_wait_out_the_tolerance_for_a_lost_keeper(make_cluster, number, keys):
    cluster = started(make_cluster(2, services=True, pause_tolerance="10s", vip={"web": keys}))
    client = cluster.client()
    time.sleep(1)
    failover_seconds(cluster, lambda: network.kill([cluster["n1"].keeper_pid()], number))
    time.sleep(1)
    report = client.stop()
    assert report.answered_by() == ["n1", "n2"]
    assert report.outage_ms < (8000 if number == signal.SIGSTOP else 4500)


@pytest.mark.long
@pytest.mark.two_holders("the kernel of a host without power")
def test_a_standby_without_the_setting_waits_too(make_cluster):
    cluster = make_cluster(2)
    cluster["n1"].write_config({**cluster.config, "pause_tolerance": "4s"})
    before = started(cluster).changes()
    for what in ("host", "daemon", "link"):
        with paused(cluster, what):
            time.sleep(3)
        cluster.settle("n1")
    assert cluster.changes() == before
    assert 3.5 < failover_seconds(cluster, lambda: power_off(cluster)) < 6


def test_a_lone_node_waits_after_a_boot_but_not_after_a_restart(make_cluster):
    cluster = make_cluster(2, pause_tolerance="3s")
    node = cluster["n1"]

    def seconds_until_held():
        begin = time.monotonic()
        cluster.start("n1").wait_holder("n1")
        seconds = time.monotonic() - begin
        cluster.wait_agreed("n1", nodes=["n1"])
        node.stop_cleanly()
        return seconds

    assert seconds_until_held() >= 4
    timing.assert_below(seconds_until_held() * 1000, 3000, "a restart")
    node.socket.with_name("control.sock.held").write_text("vipgossip-held 1 another-boot\n")
    assert seconds_until_held() >= 4


def test_a_lone_container_does_not_wait_after_a_restart_that_empties_its_tmpfs(make_cluster):
    cluster = make_cluster(2, pause_tolerance="3s")
    node = cluster["n1"]
    for is_restart in False, True:
        begin = time.monotonic()
        node.start(env={"container": "docker"})
        cluster.wait_holder("n1")
        if is_restart:
            timing.assert_below((time.monotonic() - begin) * 1000, 3000, "a restart")
        cluster.wait_agreed("n1", nodes=["n1"])
        node.stop_cleanly()
        for note in node.socket.parent.glob("control.sock.*"):
            note.unlink()

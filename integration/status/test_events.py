# SPDX-License-Identifier: MIT
"""What happened, and when: events over restarts of the daemon."""
import contextlib
import json
import os
import re
import resource
import signal
import socket

import pytest

from lab import timing


def events(node, *arguments):
    """Nothing while no daemon answers."""
    done = node.tool("events", "--json", *arguments)
    return [json.loads(line) for line in done.stdout.splitlines()]


def runs(node):
    """What the daemon says of itself."""
    return [one["to"] for one in events(node) if one["kind"] == "daemon"]


def restart(cluster, name, *last):
    """Until it remembers these of its former runs; they come one by one, the oldest first."""
    cluster.start(name)
    wanted = [*last, "started"]
    cluster.wait_until(lambda: runs(cluster[name])[-len(wanted):] == wanted,
                       f"{name} remembers its former run")


@pytest.mark.two_holders("the kernel of a killed holder")
@pytest.mark.main_path
@timing.sensitive()
def test_events_of_this_node_and_of_others_outlive_a_restart(three):
    three["n1"].kill()
    three.wait_holder("n2")
    three["n2"].stop_cleanly()
    restart(three, "n2", "started", "stopped")
    found = events(three["n2"])
    assert [one["time"] for one in found] == sorted(one["time"] for one in found)
    kinds = [(one["kind"], one["node"], one["to"]) for one in found]
    dead = next(n for n, one in enumerate(kinds) if one[0] == "node" and one[1] == "n1"
                and one[2] in ("dead", "left"))
    assert dead < kinds.index(("daemon", "n2", "stopped"))
    assert runs(three["n2"]) == ["started", "stopped", "started"]


@timing.sensitive()
def test_events_outlive_a_daemon_that_is_killed_and_one_that_is_killed_again(two):
    for count in (2, 3):
        two["n2"].kill()
        restart(two, "n2", *(count - 1) * ["started"])
        assert runs(two["n2"]) == count * ["started"]


@timing.sensitive()
def test_garbage_in_the_file_costs_only_what_it_covers(two):
    node = two["n2"]
    node.stop_cleanly()
    before = (node.state / "events").stat().st_size
    with (node.state / "events").open("r+b") as file:
        file.seek(1024)
        file.write(os.urandom(1024))
    restart(two, "n2", "stopped")
    assert (node.state / "events").stat().st_size == before


@timing.sensitive()
def test_a_disk_that_hangs_costs_no_heartbeat_and_no_event(patient):
    """In its place the process that writes stands still."""
    node = patient["n2"]
    writer = node.pid_of("state")
    os.kill(writer, signal.SIGSTOP)
    try:
        for _ in range(3):
            assert patient["n1"].tool("drain", "--wait", "20s").returncode == 0
            patient.wait_holder("n2")
            assert patient["n1"].tool("undrain").returncode == 0
            patient.wait_holder("n1")
        assert "deadline" not in node.log_text()
        told = [one for one in events(node) if one["kind"] == "holder"]
    finally:
        os.kill(writer, signal.SIGCONT)
    node.stop_cleanly()
    restart(patient, "n2", "started", "stopped")
    assert [one for one in events(node) if one["kind"] == "holder"][:len(told)] == told


@timing.sensitive()
def test_since_leaves_out_what_was_before(two):
    node = two["n1"]
    before = events(node, "--since", "1h")
    assert before and before == events(node)[:len(before)]
    newest = events(node)[-1]["time"]
    assert events(node, "--since", newest)[-1]["time"] == newest
    assert events(node, "--since", "2099-01-01") == []
    lines = node.tool("events", "--since", "10m").stdout.splitlines()
    assert lines and all(re.match(r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{3}  ", one) for one in lines)
    done = node.tool("events", "--since", "three")
    assert done.returncode == 2 and "--since 'three'" in done.stderr


@pytest.mark.two_holders("a partition")
@timing.sensitive()
def test_a_suspicion_is_recorded_only_if_the_node_does_not_reply(make_cluster):
    cluster = make_cluster(2, interval="400ms")
    cluster.start().settle("n1")
    n2 = cluster["n2"]

    def about_n1():
        return [one["to"] for one in events(n2) if one["kind"] == "node"]

    before = n2.status()["counters"]["suspicions"]
    cluster["n1"].freeze_engine()
    try:
        cluster.wait_until(lambda: n2.status()["counters"]["suspicions"] > before, "a suspicion")
    finally:
        cluster["n1"].wake_engine()
    cluster.settle("n1")
    assert about_n1() in (["alive"], ["alive", "suspect", "dead", "alive"])
    assert "suspect -> alive" not in n2.log_text()
    cluster.net.isolate("n1")
    cluster.wait_until(lambda: about_n1()[-2:] == ["suspect", "dead"], "both are recorded")
    times = [one["time"] for one in events(n2)]
    assert times == sorted(times)


@timing.sensitive()
def test_a_standby_without_its_cable_does_not_blame_the_holder(two):
    n2 = two["n2"]
    two.net.link("n2", up=False)
    two.wait_alive("n2", "n1", "dead")
    two.net.link("n2", up=True)
    two.settle("n1")
    assert "holder_dead" not in [one["reason_code"] for one in events(n2)]
    assert "briefly silent" not in n2.tool("status").stdout


@timing.sensitive()
def test_an_engine_without_descriptors_keeps_the_vip_and_recovers(two):
    node = two["n1"]
    engine = node.pid_of("engine")
    limits = resource.prlimit(engine, resource.RLIMIT_NOFILE)
    resource.prlimit(engine, resource.RLIMIT_NOFILE, (len(os.listdir(f"/proc/{engine}/fd")) - 8,
                                                      limits[1]))
    with contextlib.ExitStack() as clients:
        for _ in range(12):
            clients.enter_context(socket.socket(socket.AF_UNIX)).connect(str(node.socket))
        two.wait_until(lambda: "cannot accept clients" in node.log_text(), "the log says so")
        two.quiet(0.5, lambda: two.holders() == {"n1"})
    resource.prlimit(engine, resource.RLIMIT_NOFILE, limits)
    two.settle("n1")
    assert node.pid_of("engine") == engine

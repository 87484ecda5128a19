# SPDX-License-Identifier: MIT
"""vipgossip drain and undrain: a node gives its VIPs away, and stays the last resort."""
import contextlib
import os
import pathlib
import signal
import subprocess
import time

import pytest

from lab import cluster as lab
from lab import paths, timing

OTHER = "10.77.0.101"


def drained(node):
    return node.status()["drain"]


@pytest.mark.main_path
@timing.sensitive()
def test_drain_moves_the_vip_and_undrain_brings_it_back(three):
    done = three["n1"].tool("drain", "--wait", "5s")
    assert done.returncode == 0, done.stderr
    assert "n1 is drained" in done.stdout and "held by n2" in done.stdout
    assert three.holders() == {"n2"}
    three.wait_until(lambda: three["n3"].sees("n1")["drained"], "n3 knows")
    status = three["n2"].tool("status")
    assert status.returncode == 0 and "n1 drained" in status.stdout
    assert three["n1"].tool("undrain").returncode == 0
    three.settle("n1")
    three.assert_no_overlap()


@timing.sensitive()
def test_drain_fails_if_the_vip_goes_to_an_unhealthy_node(make_cluster):
    cluster = make_cluster(2, check={"own": {"tcp": "10.77.0.1:1", "interval": "100ms"}})
    cluster["n1"].write_config({**cluster.config, "check": {"own": {"interface": "eth0"}}})
    cluster.start()
    cluster.wait_holder("n1")
    cluster.wait_until(lambda: "check own: unknown -> failed" in cluster["n2"].log_text(),
                       "n2 fails")
    done = cluster["n1"].tool("drain", "--wait", "20s")
    assert done.returncode == 1 and "held by n2, which is unhealthy" in done.stdout
    assert "vipgossip undrain" in done.stderr
    assert cluster["n1"].tool("undrain").returncode == 0
    cluster.wait_holder("n1")


@timing.sensitive()
def test_a_service_that_is_down_everywhere_blocks_no_drain(make_cluster):
    cluster = make_cluster(2, check={"own": {"tcp": "10.77.0.1:1", "interval": "100ms"}})
    cluster.start()
    cluster.wait_until(lambda: all("unknown -> failed" in cluster[name].log_text()
                                   for name in ("n1", "n2")), "both fail")
    for name in ("n2", "n1"):
        done = cluster[name].tool("drain", "--wait", "20s")
        assert done.returncode == 0, done.stderr
        assert cluster[name].tool("undrain").returncode == 0


@pytest.mark.main_path
@timing.sensitive()
def test_drain_outlives_a_restart_and_a_crash(three):
    assert three["n1"].tool("drain", "--wait", "5s").returncode == 0
    for end in (three["n1"].stop, three["n1"].kill):
        end()
        three.start("n1")
        three.wait_alive("n2", "n1")
        three.wait_until(lambda: three["n1"].status() and drained(three["n1"])["node"], "drained")
        three.quiet(1, lambda: three.holders() == {"n2"})
    assert three["n1"].tool("undrain").returncode == 0
    assert (three["n1"].state / "drained").read_text() == ""
    three.settle("n1")
    three["n1"].stop_cleanly()
    three.start("n1")
    three.settle("n1")


@timing.sensitive()
def test_drain_of_one_vip_leaves_the_other_where_it_is(make_cluster):
    cluster = make_cluster(2, vip={"other": {"address": [OTHER]}})
    cluster.start()
    cluster.wait_holder("n1")
    cluster.wait_holder("n1", OTHER)
    done = cluster["n1"].tool("drain", "--vip", "other", "--wait", "5s")
    assert done.returncode == 0, done.stderr
    cluster.wait_holder("n2", OTHER)
    assert cluster.holders() == {"n1"}
    assert drained(cluster["n1"]) == {"node": False, "vips": ["other"], "kept": True,
                                      "error": None}
    cluster.wait_until(lambda: cluster["n2"].sees("n1")["drained_vips"] == ["other"], "n2 knows")
    assert not cluster["n2"].sees("n1")["drained"]
    cluster["n1"].stop_cleanly()
    cluster.start("n1")
    cluster.wait_holder("n1")
    cluster.quiet(1, lambda: cluster.holders(OTHER) == {"n2"})
    assert cluster["n1"].tool("undrain", "--vip", "other").returncode == 0
    cluster.wait_holder("n1", OTHER)


@timing.sensitive()
def test_last_resort_keeps_the_vip_and_says_so(make_cluster):
    cluster = make_cluster(2)
    cluster.start("n1")
    cluster.wait_holder("n1")
    done = cluster["n1"].tool("drain", "--wait", "300ms")
    assert done.returncode == 1
    assert "until another node can take over" in done.stdout
    assert "after 300 ms" in done.stderr
    assert cluster.holders() == {"n1"}
    status = cluster["n1"].status()
    assert any("which is drained" in problem for problem in status["problems"])
    assert cluster["n1"].tool("drain").returncode == 0  # without --wait that is no failure
    cluster.start("n2")
    cluster.settle("n2")


@timing.sensitive()
def test_without_fail_open_a_drained_node_holds_nothing(make_cluster):
    cluster = make_cluster(2, fail_open=False)
    cluster.start("n1")
    cluster.wait_holder("n1")
    assert cluster["n1"].tool("drain").returncode == 0
    cluster.wait_until(lambda: cluster.holders() == set(), "nobody holds it")
    assert cluster["n1"].tool("undrain").returncode == 0
    cluster.wait_holder("n1")


@timing.sensitive()
def test_what_cannot_be_kept_is_said(make_cluster):
    cluster = make_cluster(2)
    cluster["n1"].state.write_text("in the way")
    cluster.start()
    cluster.wait_holder("n1")
    done = cluster["n1"].tool("drain", "--wait", "5s")
    assert done.returncode == 1
    assert "state_dir" in done.stderr and "Not a directory" in done.stderr
    cluster.wait_holder("n2")
    assert drained(cluster["n1"])["kept"] is False


@timing.sensitive(stall_ms=100)
def test_a_disk_that_hangs_is_said_and_costs_no_deadline(patient):
    """In its place the process that writes stands still."""
    writer = patient["n1"].pid_of("state")
    since = time.monotonic_ns()
    os.kill(writer, signal.SIGSTOP)
    try:
        done = patient["n1"].tool("drain", "--vip", "web")
        assert done.returncode == 1
        assert "the disk did not respond in time" in done.stderr
        assert "cannot save the drain state" in patient["n1"].log_text()
        patient.wait_holder("n2")
        assert patient["n1"].tool("undrain").returncode == 1
        patient.wait_holder("n1")  # the keeper adds and removes all the while
        assert drained(patient["n1"])["kept"] is False
        assert "deadline" not in patient["n1"].log_text()
    finally:
        os.kill(writer, signal.SIGCONT)
    patient.wait_until(lambda: drained(patient["n1"])["kept"], "the last order is kept")
    assert (patient["n1"].state / "drained").read_text() == ""
    assert "drain state saved" in patient["n1"].log_text()
    patient.assert_no_overlap(since_ns=since)


def hanging_reload(node):
    """A reload, and who reads the file for it: that one stands still, as on a disk that does not
    answer. It lives for some milliseconds only, and is not caught each time."""
    node.file.write_text(node.file.read_text() + 30000 * "# long enough to be caught\n")
    children = pathlib.Path("/proc/{0}/task/{0}/children".format(node.process.pid))
    lasting = set(children.read_text().split())
    for _ in range(20):
        reload = subprocess.Popen([paths.TOOL, "reload", "--socket", node.socket],
                                  stdout=subprocess.PIPE, text=True)
        found = []
        while not found and reload.poll() is None:
            found = list(set(children.read_text().split()) - lasting)
        with contextlib.suppress(IndexError, ProcessLookupError):
            os.kill(int(found[0]), signal.SIGSTOP)
            try:
                # A reader that was stopped after its report delays the reload by only 0.5 s.
                reload.wait(1.5)
            except subprocess.TimeoutExpired:
                return reload, int(found[0])
            os.kill(int(found[0]), signal.SIGCONT)
        reload.communicate(timeout=20)
    raise AssertionError("it was never caught")


@timing.sensitive()
def test_a_reload_that_hangs_does_not_keep_a_drain_from_the_disk(patient):
    node = patient["n1"]
    reload, reader = hanging_reload(node)
    try:
        done = node.tool("drain", "--wait", "5s")
        assert (done.returncode, done.stderr) == (0, "")
        assert drained(node)["kept"] is True
        assert reload.poll() is None
    finally:
        os.kill(reader, signal.SIGCONT)
        out, _ = reload.communicate(timeout=20)
    assert reload.returncode == 0 and "applied" in out
    assert (node.state / "drained").read_text() == "*\n"


@timing.sensitive()
def test_without_a_file_what_is_drained_is_kept_too(make_cluster):
    """No configuration file and no check: there is still a process that writes."""
    cluster = make_cluster(1)
    node = cluster["n1"]
    node.start_without_file(PEERS=node.host.v4, VIRTUAL_IPS=lab.VIP)
    cluster.wait_holder("n1")
    done = node.tool("drain")
    assert node.tool("undrain").returncode == 0
    assert (done.returncode, done.stderr) == (0, "")
    node.stop_cleanly()


@timing.sensitive()
def test_a_file_that_cannot_be_read_keeps_the_daemon_from_starting(make_cluster):
    cluster = make_cluster(1)
    (cluster["n1"].state / "drained").mkdir(parents=True)
    cluster.start("n1")
    cluster["n1"].assert_exit(1)
    assert "drained" in cluster["n1"].log_text()


@timing.sensitive()
def test_mistakes_are_named(two):
    for arguments, code, word in (
            (("drain", "--vip", "nothing"), 1, "status"),
            (("drain", "--vip", "a\nb"), 1, "status"),
            (("drain", "--wait", "5"), 2, "duration"),
            (("undrain", "--wait", "5s"), 2, "usage"),
            (("drain", "web"), 2, "usage")):
        done = two["n1"].tool(*arguments)
        assert done.returncode == code and word in done.stderr, (arguments, done)
        assert drained(two["n1"])["node"] is False


@timing.sensitive()
def test_undrain_of_a_vip_does_not_undrain_the_node(two):
    assert two["n1"].tool("drain").returncode == 0
    done = two["n1"].tool("undrain", "--vip", "web")
    assert done.returncode == 1 and "without naming" in done.stderr
    assert drained(two["n1"])["node"] is True


def test_drain_without_a_daemon_exits_3(make_cluster):
    assert make_cluster(1)["n1"].tool("drain").returncode == 3

# SPDX-License-Identifier: MIT
"""A host that is short of memory: the engine and the keeper keep running, and the other processes
may stall. `scripts/bench --only short_of_memory` measures the real thing."""
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile

import pytest

from lab import memory, mock_pools, network, paths, timing
from lab.doctor import assert_line, doctor
from lab.members import wait_listed

LOCKED = ("engine", "keeper")
KIB, MIB = 1024, 1024 * 1024
CHECK = {"exec": ["/bin/true"], "interval": "200ms"}

locks = pytest.mark.skipif(
    not paths.filtered(), reason="a sanitizer has terabytes of memory and locks none of it")


def limit_locking(node, size):
    """From its next start, the daemon may lock only that many bytes."""
    if subprocess.run(["prlimit", f"--memlock={size}", "true"], check=False).returncode != 0:
        pytest.skip(f"this user may not lock {size // KIB} KiB of memory")
    command = node.command
    node.command = lambda: ["prlimit", f"--memlock={size}", "setpriv", "--bounding-set=-ipc_lock",
                            "--inh-caps=-ipc_lock", *command()]


def copy_programs(cluster, node):
    """Gives the node programs of its own: the kernel pages out nothing that others have mapped."""
    node.programs = pathlib.Path(tempfile.mkdtemp(prefix="vg-programs-", dir="/var/tmp"))
    cluster.closers.insert(0, lambda: shutil.rmtree(node.programs))
    node.programs.chmod(0o755)
    (node.programs / "libexec").mkdir()
    for name in ("vipgossip", "vipgossipd", "libexec/vipgossip-engine"):
        shutil.copy(paths.BUILD / name, node.programs / name)
        with open(node.programs / name, "rb") as copy:
            os.fsync(copy.fileno())


def faults_in_a_failover(make_cluster, limit):
    """Pages out the standby, asks for its status and fails over. Returns its major faults."""
    cluster = make_cluster(2)
    standby = cluster["n2"]
    copy_programs(cluster, standby)
    limit_locking(standby, limit)
    cluster.start().settle("n1")
    pids = [standby.pid_of(name) for name in LOCKED]
    before = sum(map(memory.major_faults, pids))
    for pid in pids:
        memory.page_out(pid)
    assert standby.status()["node"] == "n2"
    for pid in pids:
        memory.page_out(pid)
    cluster["n1"].stop_cleanly()
    cluster.wait_holder("n2")
    return sum(map(memory.major_faults, pids)) - before


@locks
@pytest.mark.root("page out other processes")
def test_a_standby_that_is_paged_out_takes_over_without_reading_the_disk(make_cluster):
    assert faults_in_a_failover(make_cluster, 8 * MIB) == 0


@locks
@pytest.mark.root("page out other processes")
def test_a_standby_that_may_not_lock_its_memory_reads_the_disk_and_takes_over(make_cluster):
    """The control of the test above."""
    if not memory.is_on_disk("/var/tmp"):
        pytest.skip("/var/tmp is not on a disk")
    assert faults_in_a_failover(make_cluster, 64 * KIB) > 0


def exposed(pid):
    """The mappings that hold something that the process might have to read from a disk. The
    kernel neither locks nor swaps out a droppable one, such as glibc 2.41 has for getrandom()."""
    return [area for area in memory.mappings(pid) if not area.name.startswith("[v") and (
        (area.resident_kib > 0 and {"lo", "dp"}.isdisjoint(area.flags))
        or ("ex" in area.flags and area.resident_kib < area.size_kib))]


@locks
def test_all_memory_stays_locked_through_a_join_and_a_reload(make_open):
    cluster = make_open(2)
    node = cluster["n1"]
    limit_locking(node, 8 * MIB)
    cluster.start("n1").wait_holder("n1")
    cluster.start("n2")
    wait_listed(cluster, "n1", "n2")
    node.write_config({**cluster.config, "vip": {
        **cluster.config["vip"], "many": {"address": [f"10.77.1.{n}" for n in range(1, 201)]}}})
    node.order("reload")
    assert node.status()["memory_locked"] is True
    for name in LOCKED:
        cluster.wait_until(lambda name=name: not exposed(node.pid_of(name)), f"{name} is locked")
    assert_line(doctor(node)["limits"], "ok", "locked in memory")


@locks
@pytest.mark.two_holders("a frozen holder")
@timing.sensitive()
def test_with_a_low_limit_status_stays_ok_and_mentions_it_first_after_a_stall(make_cluster):
    cluster = make_cluster(2)
    node = cluster["n1"]
    limit_locking(node, 64 * KIB)
    cluster.start().settle("n1")
    cluster.wait_until(lambda: node.tool("status").returncode == 0, "status is OK")
    assert "lock" not in node.tool("status").stdout
    assert memory.status(node.engine_pid())["VmLck"] != "0 kB", "the keys are not locked"
    assert_line(doctor(node)["limits"], "warn", "cannot lock its memory", "LimitMEMLOCK=")
    node.kill(signal.SIGSTOP)
    cluster.wait_holder("n2")
    node.kill(signal.SIGCONT)
    cluster.settle("n1")
    cluster.wait_until(lambda: "Fix: vipgossipd could not lock its memory"
                       in node.tool("status").stdout, "status names the likely cause")


def stall_the_rest(node, number=signal.SIGSTOP):
    """Stopped processes stand in for those that wait for the disk."""
    network.kill(set(node.pids()) - {node.pid_of(name) for name in LOCKED}, number)


@timing.sensitive()
def test_a_holder_whose_checker_and_parent_stall_hands_over_and_recovers(make_cluster):
    cluster = make_cluster(2, check={"fit": CHECK}).start()
    cluster.settle("n1")
    stall_the_rest(cluster["n1"])
    cluster.quiet(8 / cluster.stretch, lambda: cluster.holders() == {"n1"})
    cluster.wait_holder("n2", seconds=7)
    status = cluster["n1"].tool("status")
    assert status.returncode != 0
    assert "check fit counts as failed on n1, because vipgossip-checker does not" in status.stdout
    stall_the_rest(cluster["n1"], signal.SIGCONT)
    cluster.settle("n1")
    cluster.wait_until(lambda: cluster["n1"].tool("status").returncode == 0, "status is OK")


@timing.sensitive()
def test_a_frozen_checker_that_the_parent_replaces_moves_nothing(make_cluster):
    cluster = make_cluster(2, check={"fit": CHECK}).start()
    cluster.settle("n1")
    frozen = cluster["n1"].pid_of("checker")
    os.kill(frozen, signal.SIGSTOP)
    cluster.quiet(14 / cluster.stretch, lambda: cluster.holders() == {"n1"})
    assert cluster["n1"].pid_of("checker") not in (None, frozen)
    assert "count as failed" not in cluster["n1"].log_text()


@pytest.mark.root("rewrite packets")
@timing.sensitive()
def test_a_pool_address_leaves_a_holder_whose_checker_and_parent_stall(pooled):
    cluster, one, two = pooled(2)
    for host in one, two:
        mock_pools.create(host, "web")()
    cluster.start().wait_holder("n1", mock_pools.ADDRESS)
    stall_the_rest(cluster["n1"])
    cluster.wait_holder("n2", mock_pools.ADDRESS, seconds=15)
    stall_the_rest(cluster["n1"], signal.SIGCONT)

# SPDX-License-Identifier: MIT
"""A daemon that starts beside a running one, with the same control socket. It waits only as the
main process of a task of stack.yml. test_docker_update.py does this on real engines."""
import os
import signal

import pytest

from lab import daemon

CONTAINER = ("unshare", "--pid", "--fork", "--mount-proc")
WITH_INIT = (*CONTAINER, "sh", "-c", '"$@"; exit', "init")
FROM_STACK = {"SWARM_START_FIRST": "yes"}
WAITS = "waiting for Swarm to stop it"


@pytest.fixture
def one(make_cluster):
    cluster = make_cluster(1)
    cluster.start().wait_holder("n1")
    return cluster


def start_beside(cluster, wrapper=CONTAINER, variables=FROM_STACK):
    second = daemon.Daemon(cluster["n1"].host, cluster.directory / f"task-{len(cluster.closers)}")
    second.command = lambda: [*wrapper, *cluster["n1"].command()]
    cluster.closers.append(second.close)
    return second.start(env={**os.environ, **variables})


def start_waiting(cluster, wrapper=CONTAINER):
    task = start_beside(cluster, wrapper)
    cluster.wait_until(lambda: WAITS in task.log_text(), "the new daemon waits")
    return task


@pytest.mark.parametrize("wrapper", (CONTAINER, WITH_INIT), ids=("process 1", "with an init"))
def test_a_new_task_takes_over_when_the_old_daemon_has_exited(one, wrapper):
    task = start_waiting(one, wrapper)
    one.quiet(2, lambda: task.process.poll() is None and "started" not in task.log_text())
    assert one["n1"].vip()["holder"] == "n1"
    one["n1"].stop_cleanly()
    one.wait_until(lambda: "claiming -> holding" in task.log_text(), "the new daemon holds the VIP")
    one.wait_holder("n1")


def test_a_new_task_takes_over_from_a_killed_daemon(one):
    task = start_waiting(one)
    one["n1"].kill()
    one.wait_until(lambda: "claiming -> holding" in task.log_text(), "the new daemon holds the VIP")
    one.wait_holder("n1")


def test_a_drain_during_the_wait_reaches_the_new_daemon(one):
    start_waiting(one)
    one["n1"].drain()
    one["n1"].stop_cleanly()
    assert one.wait_until(one["n1"].status, "the new daemon replies")["drain"]["node"]


def test_a_task_that_is_stopped_while_it_waits_leaves_the_old_daemon_alone(one):
    task = start_waiting(one)
    os.kill(task.pids()[1], signal.SIGTERM)
    task.assert_exit(0)
    assert one["n1"].vip()["holder"] == "n1"


def test_only_one_of_two_waiting_tasks_takes_over(one):
    tasks = [start_waiting(one), start_waiting(one)]
    one["n1"].stop_cleanly()
    one.wait_until(one["n1"].status, "a new daemon replies")
    one.quiet(2, lambda: all(task.process.poll() is None for task in tasks))
    assert sum("started" in task.log_text() for task in tasks) == 1


def test_a_task_without_its_key_exits_before_it_waits(one):
    one["n1"].key.unlink()
    start_beside(one).assert_exit(2)


@pytest.mark.parametrize("wrapper, variables", [
    pytest.param((), {}, id="on the host"),
    pytest.param(CONTAINER, {}, id="in a container"),
    pytest.param(("sh", "-c", '"$@"; exit', "shell"), FROM_STACK, id="from a shell in a task")])
def test_a_second_daemon_that_is_started_by_mistake_exits(one, wrapper, variables):
    second = start_beside(one, wrapper, variables)
    second.assert_exit(1)
    assert "a second instance needs its own control_socket" in second.log_text()
    assert one["n1"].vip()["holder"] == "n1"

# SPDX-License-Identifier: MIT
"""Two hosts under one name, and a service manager that starts the one again that has ended."""
import socket
import time

import pytest

from lab import timing


@pytest.fixture(name="twins")
def fixture_twins(make_cluster):
    """The daemon that goes on and the one that has ended; n2 knows both as n1."""
    cluster = make_cluster(2, node={"n1": {"address": ["10.77.0.1", "10.77.0.11"]}})
    cluster.start()
    cluster.wait_holder("n1")
    cluster.wait_agreed("n1")
    clone = cluster.add_node("clone", cluster.net.add_host("clone", 11))
    clone.start()
    cluster.wait_until(lambda: len(cluster.running()) == 2, "one of the twins stopped", 20)
    pair = [cluster["n1"], clone]
    pair.sort(key=lambda node: node.process.poll() is not None)
    pair[1].assert_exit(1)
    return cluster, *pair


@pytest.mark.two_holders("two hosts run as one node")
@timing.sensitive()
def test_a_twin_that_is_started_again_disturbs_nobody_until_the_name_is_free(twins):
    cluster, stays, ended = twins
    cluster.wait_until(lambda: stays.vip()["state"] == "holding", "it serves", 20)
    changes = cluster.changes()
    ended.start()
    cluster.wait_until(lambda: ended.status() is not None, "it answers")
    status = ended.status()
    assert 0 < status["retry_ms"] <= 10000 and status["node"] == "n1"
    assert "another host runs as node n1 too" in status["problems"][0]
    for command, text in (("drain", "another host"), ("reload", "restart")):
        done = ended.tool(command)
        assert done.returncode == 1 and text in done.stderr
    assert stays.vip()["state"] == "holding" and cluster.changes() == changes
    stays.stop_cleanly()
    cluster.wait_until(lambda: ended.vip()["state"] == "holding", "it goes on by itself", 30)
    assert ended.status()["retry_ms"] is None


def ask_late(node, end):
    """Connects, has the engine end, and only then sends the request. Returns the reply."""
    with socket.socket(socket.AF_UNIX) as client:
        client.settimeout(10)
        client.connect(str(node.socket))
        assert node.status() is not None  # a later client, so the first one has been accepted
        end()
        time.sleep(0.05)  # an engine that does not wait for its clients has gone by then
        client.sendall(b"status\n")
        return b"".join(iter(lambda: client.recv(65536), b""))


@pytest.mark.two_holders("two hosts run as one node")
@timing.sensitive()
def test_an_engine_that_ends_answers_the_clients_that_it_has_accepted(twins):
    cluster, stays, ended = twins
    ended.start()
    cluster.wait_until(lambda: ended.status() is not None, "it answers")
    for node in (ended, stays):  # an idle engine, and one that holds the VIP
        assert b"uptime_ms" in ask_late(node, node.process.terminate)
        node.assert_exit(0)


@pytest.mark.two_holders("two hosts run as one node")
@timing.sensitive()
def test_who_restarts_a_twin_that_waits_need_not_wait(twins):
    cluster, stays, ended = twins
    ended.start()
    cluster.wait_until(lambda: ended.status() is not None, "it answers")
    stays.stop_cleanly()
    ended.stop_cleanly()
    ended.start()
    cluster.wait_until(lambda: ended.status() is not None, "it answers again")
    assert ended.status()["retry_ms"] is None

# SPDX-License-Identifier: MIT
"""With keep_connections, a planned move of a VIP breaks no connection [SPEC R70, R71, C4]."""
import json
import os
import re
import select
import signal
import subprocess
import time

import pytest

from lab import memory, safety, timing
from lab import moves as lab
from lab import network
from lab.moves import wait_event

pytestmark = pytest.mark.root("rewrite packets")


def serve(cluster):
    """n1 holds; on each node a program answers with the node's name."""
    for name in cluster.nodes:
        cluster.closers.append(lab.Server(cluster.net.hosts[name].ns, name, lab.PORT).close)
    cluster.start()
    cluster.settle("n1")
    return cluster


@pytest.fixture
def served(make_cluster):
    return serve(make_cluster(3, vip={"web": {"keep_connections": "10m"}}))


def kept(node):
    return node.vip()["kept_connections"]


def talk(cluster):
    one = lab.Talk(cluster.net.hosts[network.CLIENT].ns)
    cluster.closers.append(one.close)
    return one


def lost(talks):
    return [(one.at, answer) for one in talks if (answer := one.ask()) != one.at]


def keeping(node):
    """The process that keeps the connections of that node."""
    return next(pid for pid in node.pids() if memory.status(pid)["Name"] == "vipgossip-conns")


def new_at(cluster, name):
    """A new connection, once the client has heard of the move."""
    return cluster.wait_until(lambda: one if (one := talk(cluster)).at == name else None,
                              f"a connection to {name}")


def drain(cluster, name, to):
    assert cluster[name].tool("drain").returncode == 0
    cluster.wait_holder(to)


def undrain(cluster, name):
    assert cluster[name].tool("undrain").returncode == 0
    cluster.settle(name)


@pytest.mark.main_path
@timing.sensitive()
def test_connections_live_on_over_drain_stop_and_start(served):
    talks = [talk(served) for _ in range(3)]
    chatter = lab.Chatter([talk(served)])
    try:
        drain(served, "n1", "n2")
        talks.append(new_at(served, "n2"))
        undrain(served, "n1")
        served["n1"].stop_cleanly()
        served.wait_holder("n2")
        talks.append(new_at(served, "n2"))
        time.sleep(12)  # longer than a daemon that crashed would be remembered
        assert lost(talks) == []
        served.start("n1")
        served.settle("n1")
    finally:
        wrong = chatter.stop()
    assert wrong == [] and lost(talks) == []
    served.assert_no_overlap()


@timing.sensitive()
def test_connections_live_on_while_the_daemon_of_a_drained_node_is_replaced(served):
    talks = [talk(served) for _ in range(3)]
    drain(served, "n1", "n2")
    served.wait_until(lambda: kept(served["n1"])["here"] == 3, "n1 has counted them")
    served["n1"].stop_cleanly()
    time.sleep(12)  # longer than a daemon that crashed would be remembered
    assert lost(talks) == []
    served.start("n1")
    served.wait_alive("n2", "n1")
    served.wait_until(lambda: kept(served["n1"])["here"] == 3, "n1 has found them")
    assert kept(served["n1"])["ends_ms"] > 8 * 60_000
    undrain(served, "n1")
    assert lost(talks) == []


@timing.sensitive()
def test_a_drain_of_one_vip_keeps_the_connections_of_its_group(make_cluster):
    other, keys = "10.77.0.101", {"group": "g", "keep_connections": "10m"}
    cluster = serve(make_cluster(2, vip={"web": keys, "api": {"address": [other], **keys}}))
    cluster.wait_holder("n1", other)
    one = lab.Talk(cluster.net.hosts[network.CLIENT].ns, other)
    cluster.closers.append(one.close)
    assert cluster["n1"].tool("drain", "--vip", "web").returncode == 0
    cluster.wait_holder("n2", other)
    assert lost([one]) == []


@timing.sensitive()
def test_a_vip_moves_also_while_the_process_that_keeps_connections_is_frozen(served):
    one = talk(served)
    os.kill(keeping(served["n1"]), signal.SIGSTOP)
    drain(served, "n1", "n2")
    assert new_at(served, "n2")
    assert lost([one]) != []
    served["n1"].tool("undrain")
    served.settle("n1")
    served.assert_no_overlap()


@safety.critical()
def test_nothing_is_left_of_a_former_holder_that_crashed(served):
    one = talk(served)
    drain(served, "n1", "n2")
    assert lost([one]) == []
    served["n1"].kill()
    host = served.net.hosts["n1"].ns
    served.wait_until(lambda: lab.kept(host) == ([], []), "the address is gone", 20)
    assert lost([one]) != []


@pytest.mark.parametrize("is_drained", [True, False])
@timing.sensitive()
def test_nothing_is_passed_on_to_a_node_whose_keeper_was_killed(served, is_drained):
    """Its engine still leaves in order, but nobody renews what its connections need."""
    one = talk(served)
    if is_drained:
        drain(served, "n1", "n2")
        assert lost([one]) == []
    network.kill([served["n1"].keeper_pid()])
    served.wait_alive("n2", "n1", state="left")
    served.wait_holder("n2")
    served.wait_until(lambda: lab.kept(served.net.hosts["n2"].ns) == ([], []), "n2 is done", 20)


@timing.sensitive()
def test_connections_live_on_where_heartbeats_go_through_a_router(served):
    one = talk(served)
    former = served.net.hosts["n1"].v4
    served.net.hosts["n2"].ns.ip(f"route add {former}/32 via {former}")
    drain(served, "n1", "n2")
    new_at(served, "n2")
    assert lost([one]) == []
    assert kept(served["n2"])["not_with"] == []


@timing.sensitive()
def test_a_refusal_is_logged_once_and_stays_in_the_status_until_a_move_succeeds(served):
    node, host = served["n1"], served.net.hosts["n1"].ns
    table = f"table netdev vipgossip-{lab.VIPS[0]}"
    host.run("nft", f"add {table}")  # of another program
    for _ in range(2):
        one = new_at(served, "n1")
        assert node.tool("drain", "--wait", "15s").returncode == 0
        new_at(served, "n2")
        assert lost([one]) == [("n1", "ConnectionResetError")]
        assert lab.kept(host) == ([], [table])
        undrain(served, "n1")
        assert "cannot keep them (File exists)" in node.tool("status").stdout
    assert node.log_text().count("a switchover will reset open connections") == 1
    host.run("nft", f"delete {table}")
    one = new_at(served, "n1")
    drain(served, "n1", "n2")
    served.wait_until(lambda: kept(node)["here"] > 0, "n1 serves them")
    assert lost([one]) == []
    assert kept(node)["error"] is None


@timing.sensitive()
def test_a_client_on_the_former_holder_itself_is_reset_and_not_counted(served):
    one = lab.Talk(served.net.hosts["n1"].ns, timeout=3)
    served.closers.append(one.close)
    assert served["n1"].tool("drain", "--wait", "15s").stdout.endswith("held by n2\n")
    assert one.ask() in ("ConnectionResetError", "ConnectionAbortedError")


def wait_in_vain(node, *arguments):
    """What a drain says when its time is up."""
    begin = time.monotonic()
    done = node.tool("drain", "--wait", "300ms", *arguments)
    assert time.monotonic() - begin > 0.29
    assert (done.returncode, done.stderr) == (0, "")
    return done.stdout


@timing.sensitive()
def test_drain_waits_for_the_first_count_and_says_what_is_left_when_time_is_up(served):
    node = served["n1"]
    talk(served)
    talk(served)
    drain(served, "n1", "n2")
    served.wait_agreed("n2")
    served.wait_until(lambda: kept(node)["here"] == 2, "n1 has counted them")
    assert re.fullmatch(r"n1 is drained\nweb: held by n2; connections still open on this node: 2 "
                        r"\(for at most 9 m.*\n", wait_in_vain(node))
    assert json.loads(wait_in_vain(node, "--json")) == {
        "node": "n1", "drained": True,
        "vips": [{"name": "web", "holder": "n2", "connections_left": 2, "counting": False}]}
    undrain(served, "n1")
    os.kill(keeping(node), signal.SIGSTOP)
    drain(served, "n1", "n2")
    served.wait_agreed("n2")
    assert wait_in_vain(node).endswith("n2; still counting its connections on this node\n")
    assert json.loads(wait_in_vain(node, "--json"))["vips"][0]["counting"] is True
    os.kill(keeping(node), signal.SIGCONT)
    served.wait_until(lambda: not kept(node)["counting"], "n1 knows that the move was plain")
    assert kept(node)["here"] == 0


def read_until(terminal, pattern):
    text, deadline = "", time.monotonic() + 30
    while not re.search(pattern, text):
        assert time.monotonic() < deadline, text
        if select.select([terminal], [], [], 1)[0]:
            text += os.read(terminal, 4096).decode()


@timing.sensitive()
def test_drain_counts_down_on_a_terminal_and_ends_with_the_last_connection(served):
    node = served["n1"]
    talks = [talk(served) for _ in range(2)]
    mine, theirs = os.openpty()
    with subprocess.Popen([node.programs / "vipgossip", "drain", "--socket", node.socket,
                           "--wait", "5m"], stdout=theirs) as waiting:
        try:
            for one, left in zip(talks, ("2 connections", "1 connection")):
                read_until(mine, rf"\r\x1b\[K{left} left, waiting for 4 m \d+ s more")
                one.close()
            read_until(mine, r"\r\x1b\[Kn1 is drained\r\nweb: held by n2\r\n")
            assert waiting.wait(20) == 0
        finally:
            waiting.kill()
            os.close(mine)
            os.close(theirs)


@timing.sensitive()
def test_events_and_metrics_tell_of_kept_connections_on_both_nodes(served):
    talks = [talk(served) for _ in range(2)]
    drain(served, "n1", "n2")
    wait_event(served, "n1", "serving", "2 here")
    wait_event(served, "n2", "passing", "2 on n1")
    assert "vip web: kept connections none -> serving: " in served["n1"].log_text()
    served.wait_agreed("n2")
    assert '_kept_connections{vip="web"} 2\n' in served["n1"].tool("metrics").stdout
    assert '_passed_connections{vip="web",node="n1"} 2\n' in served["n2"].tool("metrics").stdout
    undrain(served, "n1")
    wait_event(served, "n1", "none", "this node took the VIP back")
    drain(served, "n1", "n2")
    wait_event(served, "n2", "passing", "2 on n1")
    for one in talks:
        one.close()
    wait_event(served, "n1", "none", "the last connection has closed")
    wait_event(served, "n2", "none", "no reachable former holder had connections left")

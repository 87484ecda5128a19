# SPDX-License-Identifier: MIT
"""The messages agree with status and the metrics, and the last one is true."""
import pytest

from lab import timing
from lab.chat import URL, Chat
from lab.hooks import example


def start(cluster):
    cluster.start("n1").wait_holder("n1")
    cluster.start("n2").settle("n1")
    cluster.wait_until(lambda: cluster["n1"].vip()["verdict"] == "served", "n2 is a standby")


def wait_problem(cluster, name, code):
    cluster.wait_until(lambda: code in cluster[name].status()["problem_codes"], code, seconds=60)


def set_service(room, name, works):
    room.serve(name, works)
    room.cluster.wait_until(lambda: room.cluster[name].status()["checks"][0]["ok"] == works,
                            "the check has noticed")


@timing.sensitive()
def test_the_script_posts_each_check_and_move_to_a_program(make_cluster, api):
    room = Chat(make_cluster(2, hook=[example("webhook"), URL]), api)
    start(room.cluster)
    room.serve("n1", False)
    room.wait(event="health", node="n1", check="up", state="failed")
    room.wait(event="holding", node="n2", addresses=["10.77.0.100/32"])
    room.serve("n2", False)
    room.wait(event="down", check="up")
    assert "VIP down" in room.cluster["n1"].tool("status").stdout
    room.serve("n1", True)
    room.wait(event="served", holder="n1")
    room.wait(event="holding", node="n1")
    assert len(room.posts(event="holding")) == 2


@pytest.mark.long
@timing.sensitive()
def test_only_one_of_two_holders_posts_a_lost_node_to_a_program(make_cluster, api):
    """The names of these VIPs and their ids are in opposite order."""
    cluster = make_cluster(3, hook=[example("webhook"), URL], vip={
        "www": {"address": ["10.77.0.101"], "node": {"n2": {"priority": 250}}}})
    room = Chat(cluster, api)
    cluster.start().settle("n1")
    cluster.wait_holder("n2", "10.77.0.101")
    cluster["n3"].stop_cleanly()
    room.wait(event="node_lost", node="n1")
    cluster.quiet(8, lambda: len(room.posts(event="node_lost")) == 1)


@timing.sensitive()
def test_the_holder_and_the_unclean_end_are_told_after_a_power_cut(make_cluster, api):
    cluster = make_cluster(1, webhook=URL)
    room, node = Chat(cluster, api), cluster["n1"]
    cluster.start().wait_holder("n1")
    cluster.wait_until(lambda: node.status()["uptime_ms"] > 3000, "a first start would be told")
    assert room.posts() == []
    node.kill()
    cluster.start()
    assert "unclean shutdown" in room.wait(event="holding", holder="n1")["text"]
    cluster.wait_until(lambda: "ended uncleanly" in node.tool("events").stdout, "an event says so")


@timing.sensitive()
def test_a_positive_weight_warns_only_on_the_holder(make_cluster, api):
    cluster = make_cluster(2, webhook=URL)
    room = Chat(cluster, api, weight=2)
    start(cluster)
    set_service(room, "n2", False)
    assert cluster["n2"].status()["problem_codes"] == []
    room.serve("n1", False)
    wait_problem(cluster, "n1", "check_failed")
    wait_problem(cluster, "n2", "node_unhealthy")
    assert room.wait(event="health")["node"] == "n1"


@timing.sensitive()
def test_status_says_whether_the_last_move_was_planned(make_cluster, api):
    cluster = make_cluster(2)
    room = Chat(cluster, api)

    def planned(holder):
        cluster.settle(holder)
        return [node.vip()["move_planned"] for node in cluster.nodes.values()]

    start(cluster)
    assert planned("n1") == [None, None]
    cluster["n1"].drain()
    assert planned("n2") == [True, True]
    cluster["n1"].undrain()
    assert planned("n1") == [True, True]
    room.serve("n1", False)
    assert planned("n2") == [False, False]


@timing.sensitive()
def test_status_names_a_node_without_a_webhook(make_cluster):
    cluster = make_cluster(2)
    cluster["n1"].write_config({**cluster.config, "webhook": URL})
    start(cluster)
    assert cluster["n2"].vip()["reason"] == "it has the highest priority"
    for node in cluster.nodes.values():
        assert "no webhook is set on n2" in node.tool("status").stdout


@timing.sensitive()
@pytest.mark.parametrize("min_nodes, missing", ((1, 0), (2, 1)))
def test_min_nodes_decides_whether_a_standby_is_missed(make_cluster, min_nodes, missing):
    cluster = make_cluster(2, min_nodes=min_nodes)
    start(cluster)
    cluster["n2"].stop_cleanly()
    cluster.wait_until(lambda: cluster["n1"].vip()["verdict"] == "unprotected", "n2 has left")
    assert f'standby_missing{{vip="web"}} {missing}' in cluster["n1"].tool("metrics").stdout


@timing.sensitive()
def test_min_nodes_also_excuses_a_pair_in_mode_quorum(make_cluster):
    cluster = make_cluster(2, min_nodes=1, vip={"web": {"mode": "quorum"}})
    cluster.start().settle("n1")
    cluster.wait_until(lambda: cluster["n1"].vip()["verdict_cause"] == "no_quorum", "a verdict")
    assert 'standby_missing{vip="web"} 0' in cluster["n1"].tool("metrics").stdout


@pytest.mark.long
@timing.sensitive()
def test_status_and_the_metric_show_the_flapping_that_is_told(make_cluster, api):
    cluster = make_cluster(2, webhook=URL)
    room = Chat(cluster, api)
    start(cluster)
    for works in (False, True) * 3:
        room.serve("n1", works)
        cluster.wait_holder("n1" if works else "n2")
    sender = cluster[room.wait(event="flapping", vip="web")["node"]]
    assert "vip_flapping" in sender.status()["problem_codes"]
    assert 'vip_flapping{vip="web"} 1' in sender.tool("metrics").stdout
    assert cluster[room.wait(event="stable")["node"]].status()["problem_codes"] == []


@pytest.mark.long
@timing.sensitive()
def test_crashes_are_flapping_and_maintenance_is_not(make_cluster, api):
    cluster = make_cluster(2, webhook=URL)
    room, standby = Chat(cluster, api), cluster["n2"]
    start(cluster)
    standby.drain()
    for works in (False, True) * 4:
        set_service(room, "n2", works)
    assert standby.status()["problem_codes"] == []
    standby.undrain()
    for end in [standby.stop_cleanly] * 4 + [standby.kill] * 3:
        assert room.posts() == []
        end()
        cluster.start("n2").settle("n1")
    wait_problem(cluster, "n1", "node_flapping")
    room.wait(event="flapping", peer="n2")


@pytest.mark.long
@timing.sensitive()
def test_the_holder_is_told_although_the_node_that_said_down_stays_off(make_cluster, api):
    cluster = make_cluster(2, webhook=URL)
    room = Chat(cluster, api)
    start(cluster)
    cluster["n1"].stop_cleanly()
    room.wait(event="holding", holder="n2")
    cluster["n2"].stop_cleanly()
    cluster.start("n1")
    assert "unclean" not in room.wait(event="holding", holder="n1")["text"]


@pytest.mark.long
@timing.sensitive()
def test_an_outage_that_could_not_be_told_is_named_after_a_restart(make_cluster, api):
    cluster = make_cluster(1, webhook=URL + "-refused")
    room, node = Chat(cluster, api), cluster["n1"]
    cluster.start().settle("n1")
    room.serve("n1", False)
    room.wait(event="down")
    node.stop_cleanly()
    room.serve("n1", True)
    cluster.start()
    assert "check up fails on n1" in room.wait(event="served")["text"]


@pytest.mark.long
@timing.sensitive()
def test_heavy_loss_is_a_warning_until_it_ends(make_cluster):
    cluster = make_cluster(2)
    start(cluster)
    cluster.net.loss(30)
    wait_problem(cluster, "n2", "packet_loss")
    cluster.net.heal()
    cluster.wait_until(lambda: cluster["n2"].status()["status"] == "ok", "it has ended", seconds=60)

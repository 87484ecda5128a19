# SPDX-License-Identifier: MIT
"""An old primary returns, and its role check passes beside the holder's."""
import json

import pytest

from lab import chat as lab_chat
from lab import safety, timing


def start_with_second_primary(make_cluster, api):
    """n2 holds the VIP. n1, which is preferred, returns with the role."""
    cluster = make_cluster(2, webhook=lab_chat.URL)
    chat = lab_chat.Chat(cluster, api, role=True)
    cluster.start("n2").wait_holder("n2")
    cluster.start("n1")
    for node in cluster.nodes.values():
        cluster.wait_until(
            lambda: (node.status() or {}).get("problem_codes") == ["role_on_several"],
            "status warns")
    return cluster, chat


def second_primary_events(node):
    events = map(json.loads, node.tool("events", "--json").stdout.splitlines())
    return [(event["from"], event["to"]) for event in events if event["kind"] == "second_primary"]


def wait_role(cluster, name):
    cluster.wait_until(lambda: (status := cluster[name].status()) and status["checks"][0]["ok"],
                       "the role check passes")


def wait_for_outage(cluster):
    cluster.wait_until(lambda: "web is down: n1 is a second primary" in
                       cluster["n1"].tool("status").stdout, "status explains the outage")
    safety.require(not cluster.holders())


@timing.sensitive()
def test_a_second_primary_is_reported_and_is_no_standby(make_cluster, api):
    cluster, chat = start_with_second_primary(make_cluster, api)
    post = chat.wait(event="several_primaries")
    assert ("VIP web has several primaries: the role check passes on n1, n2, so the VIP no longer "
            "fails over") in post["text"]
    for node in cluster.nodes.values():
        text = node.tool("status").stdout
        assert "no longer fails over" in text and " standby " not in text
        assert "\nvipgossip_status 1\n" in node.tool("metrics").stdout
        assert '"to":"served"' not in node.tool("events", "--json").stdout.replace(" ", "")

    chat.serve("n2", False)
    wait_for_outage(cluster)
    for node in cluster.nodes.values():
        cluster.wait_until(lambda: "passes on no other node" in node.vip()["verdict_reason"],
                           "status does not deny the role of n1")
    chat.serve("n2", True)
    cluster.wait_holder("n2")

    chat.serve("n1", False)
    chat.wait(event="one_primary")
    assert len(chat.posts(event="several_primaries")) == 1
    for node in cluster.nodes.values():
        assert node.tool("status").returncode == 0
        assert second_primary_events(node) == [(None, "n1"), ("n1", None)]


@timing.sensitive()
def test_a_second_primary_gets_the_vip_only_by_take_even_after_its_restart(make_cluster, api):
    cluster, _ = start_with_second_primary(make_cluster, api)
    cluster["n2"].stop_cleanly()
    wait_for_outage(cluster)
    cluster["n1"].stop_cleanly()
    cluster.start("n1")
    wait_for_outage(cluster)
    wait_role(cluster, "n1")

    done = cluster["n1"].tool("status")
    assert done.returncode == 2 and "take --vip web" in done.stdout
    safety.require(not cluster.holders())
    assert cluster["n1"].tool("take", "--vip", "web", "--wait", "10s").returncode == 0
    cluster.wait_holder("n1")


@pytest.mark.parametrize("is_noticed", [True, False], ids=["promoted_before", "promoted_meanwhile"])
@timing.sensitive()
def test_a_switchover_needs_no_take_if_the_promoted_node_restarts(make_cluster, api, is_noticed):
    cluster = make_cluster(2, webhook=lab_chat.URL)
    chat = lab_chat.Chat(cluster, api, role=True)
    chat.serve("n2", False)
    cluster.start().wait_holder("n1")
    cluster.wait_until(lambda: "failed" in cluster["n2"].tool("events", "--json").stdout,
                       "n2 lacks the role")
    if is_noticed:
        chat.serve("n2", True)
        wait_role(cluster, "n2")
    cluster["n2"].stop_cleanly()
    chat.serve("n2", True)
    wait_role(cluster.start("n2"), "n2")
    cluster.quiet(2, lambda: not second_primary_events(cluster["n2"]))
    chat.serve("n1", False)
    cluster.wait_holder("n2")


@timing.sensitive()
def test_a_holder_whose_database_and_daemon_restart_is_a_second_primary(make_cluster, api):
    cluster = make_cluster(2, webhook=lab_chat.URL)
    chat = lab_chat.Chat(cluster, api, role=True)
    cluster.start("n1").wait_holder("n1")
    chat.serve("n1", False)
    cluster.wait_until(lambda: not cluster.holders(), "n1 has released the VIP")
    cluster["n1"].stop_cleanly()
    cluster.start("n2").wait_holder("n2")
    chat.serve("n1", True)
    cluster.start("n1")
    cluster.wait_until(lambda: second_primary_events(cluster["n1"]), "n1 is a second primary",
                       seconds=15)


@timing.sensitive()
def test_status_names_take_once_the_address_of_a_killed_holder_has_expired(make_cluster, api):
    cluster, _ = start_with_second_primary(make_cluster, api)
    cluster["n2"].kill()
    cluster.wait_until(lambda: not cluster.holders(), "the address has expired")
    wait_for_outage(cluster)

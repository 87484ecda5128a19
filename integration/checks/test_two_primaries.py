# SPDX-License-Identifier: MIT
"""An old primary returns, and its role check passes beside the holder's."""
from lab import chat as lab_chat
from lab import safety, timing


@timing.sensitive()
def test_two_primaries_are_reported_and_a_restart_does_not_move_the_vip(make_cluster, api):
    cluster = make_cluster(2, webhook=lab_chat.URL, vip={"web": {"preempt": False}})
    chat = lab_chat.Chat(cluster, api, role=True)
    cluster.start("n2").wait_holder("n2")
    cluster.start("n1")
    post = chat.wait(event="several_primaries")
    assert "VIP web has several primaries: the role check passes on n1, n2" in post["text"]
    for node in cluster.nodes.values():
        cluster.wait_until(lambda: node.status()["problem_codes"] == ["role_on_several"],
                           "status warns")
        assert "\nvipgossip_status 1\n" in node.tool("metrics").stdout

    cluster["n2"].stop_cleanly()
    cluster.wait_until(lambda: "it is a second primary" in cluster["n1"].tool("status").stdout,
                       "status explains the wait")
    safety.require(not cluster.holders())
    cluster.start("n2").wait_holder("n2")

    chat.serve("n1", False)
    chat.wait(event="one_primary")
    assert len(chat.posts(event="several_primaries")) == 1
    assert [node.tool("status").returncode for node in cluster.nodes.values()] == [0, 0]

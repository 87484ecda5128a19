# SPDX-License-Identifier: MIT
"""Compares what the previous release and this tree post to the shipped script's URL."""
import collections
import signal
import subprocess
import time

import pytest

from lab import chat, earlier, paths, timing
from lab.cluster import keygen

KEYS = ("event", "node", "vip", "peer")
QUIET_SECONDS = 4  # longer than any post waits for related changes
LONGEST_DELAY_SECONDS = 30  # of the message about a lost standby

pytestmark = [pytest.mark.long,
              pytest.mark.skipif(earlier.missing() is not None, reason=f"{earlier.missing()}")]


def outage_ends_elsewhere(cluster, room):
    for name, works in (("n1", False), ("n2", False), ("n1", True), ("n2", True)):
        room.serve(name, works)
        time.sleep(QUIET_SECONDS + 1)
    cluster.wait_holder("n1")


def holder_is_away(cluster, room):
    cluster["n1"].stop_cleanly()
    room.wait(event="node_lost")
    cluster.start("n1").wait_holder("n1")


def split_brain(cluster, room):
    cluster.net.isolate("n2")
    room.wait(event="holding", node="n2")
    cluster.net.heal()
    cluster.settle("n1")


def boot(gap_seconds):
    """Returns a power cut after which the standby starts that much before the preferred node."""
    def situation(cluster, room):
        for node in cluster.nodes.values():
            node.kill(signal.SIGSTOP)
        for node in cluster.nodes.values():
            node.kill()
            node.host.ns.ip("addr flush dev eth0 dynamic")
        room.bodies.clear()
        cluster.start("n2")
        time.sleep(gap_seconds)
        cluster.start("n1").settle("n1")
    return situation


def record(make_cluster, api, programs, situation, path=chat.PATH):
    """The hook is a copy of the previous release's script."""
    cluster = make_cluster(2, interval="400ms")
    script = cluster["n1"].directory / "webhook"
    script.write_bytes(earlier.git("show", f"{earlier.commit()}:scripts/hooks/webhook").stdout)
    script.chmod(0o755)
    cluster.config["hook"] = [str(script), chat.URL.replace(chat.PATH, path)]
    room = chat.Chat(cluster, api)
    for node in cluster.nodes.values():
        node.programs = programs
    cluster.start("n1").wait_holder("n1")
    cluster.start("n2").settle("n1")
    time.sleep(QUIET_SECONDS)
    situation(cluster, room)
    time.sleep(2 * QUIET_SECONDS)
    return room.posts()


def count(posts):
    return collections.Counter(tuple(str(post[key]) for key in KEYS) for post in posts)


@timing.sensitive()
@pytest.mark.parametrize("situation", (outage_ends_elsewhere, holder_is_away, split_brain))
@pytest.mark.two_holders("a partition")
def test_a_program_gets_the_same_posts_as_before(make_cluster, api, situation):
    before, this = (record(make_cluster, api, programs, situation)
                    for programs in (earlier.programs(), paths.BUILD))
    assert before and count(this) == count(before)
    assert all(old.keys() <= new.keys() for old in before for new in this)


@timing.sensitive()
@pytest.mark.parametrize("gap_seconds", (0, 0.5, 1, 1.5, 2.5))
def test_after_a_boot_the_last_holding_comes_from_the_holder(make_cluster, api, gap_seconds):
    """Without a gap, the order of the starts is chance, and so is whether the VIP moves."""
    posts = record(make_cluster, api, paths.BUILD, boot(gap_seconds))
    assert [post["node"] for post in posts if post["event"] == "holding"] in (["n1"], ["n2", "n1"])


@timing.sensitive()
def test_a_chat_gets_no_more_messages_than_before(make_cluster, api):
    before, this = (record(make_cluster, api, programs, outage_ends_elsewhere, chat.MATTERMOST)
                    for programs in (earlier.programs(), paths.BUILD))
    assert [post["event"] for post in this] == [post["event"] for post in before]


@timing.sensitive()
def test_an_upgrade_and_other_routine_work_raise_no_alarm(make_cluster, api):
    cluster = make_cluster(3, interval="400ms", webhook=chat.URL)
    room, nodes, key = chat.Chat(cluster, api), cluster.nodes.values(), keygen()
    for node in nodes:
        node.programs = earlier.programs()
    cluster.start().settle("n1")
    for name in ("n3", "n2", "n1") * 4:
        cluster[name].stop_cleanly()
        cluster[name].programs = paths.BUILD
        cluster.start(name).settle("n1")
    for phase in ("add", "switch", "remove"):
        for node in nodes:
            subprocess.run([paths.TOOL, "rotate", phase, "--socket", node.socket], input=key,
                           text=True, timeout=20, check=True)
    for _ in range(4):
        cluster["n1"].drain()
        cluster.wait_holder("n2")
        cluster["n1"].undrain()
        cluster.wait_holder("n1")
    time.sleep(QUIET_SECONDS)
    assert [node.status()["problems"] for node in nodes] == [[], [], []]
    time.sleep(LONGEST_DELAY_SECONDS)
    assert {post["event"] for post in room.posts()} - {"served"} == {"holding"}


@timing.sensitive()
@pytest.mark.parametrize("is_upgrade", (True, False), ids=("upgrade", "downgrade"))
def test_an_outage_that_one_release_has_stored_is_ended_by_the_other(make_cluster, api, is_upgrade):
    releases = [earlier.programs(), paths.BUILD]
    before, after = releases if is_upgrade else reversed(releases)
    cluster = make_cluster(2, interval="400ms", webhook=chat.URL)
    room = chat.Chat(cluster, api)
    for node in cluster.nodes.values():
        node.programs = before
    cluster.start().settle("n1")
    for name in ("n2", "n1"):
        room.serve(name, False)
    room.wait(event="down")
    time.sleep(QUIET_SECONDS)
    for name in ("n2", "n1"):
        cluster[name].stop_cleanly()
        cluster[name].programs = after
    for name in cluster.nodes:
        room.serve(name, True)
    cluster.start().settle("n1")
    room.wait(event="served")
    assert [post["event"] for post in room.posts()].count("down") == 1

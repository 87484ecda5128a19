# SPDX-License-Identifier: MIT
"""What the webhook posts while a cluster is upgraded or downgraded."""
import subprocess
import time

import pytest

from lab import chat, earlier, paths, timing
from lab.cluster import keygen

QUIET_SECONDS = 4  # longer than any post waits for related changes
LONGEST_DELAY_SECONDS = 30  # of the message about a lost standby

pytestmark = [pytest.mark.long,
              pytest.mark.skipif(earlier.missing() is not None, reason=f"{earlier.missing()}")]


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

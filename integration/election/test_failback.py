# SPDX-License-Identifier: MIT
"""A preferred node that returns takes only those VIPs back whose holder cannot have newer data."""
import re

import pytest

from lab import cluster as lab_cluster
from lab import timing

DATABASE = "10.77.0.101"


@pytest.mark.main_path
@timing.sensitive()
def test_a_vip_with_a_script_stays_and_the_note_says_how_to_move_it(make_cluster):
    cluster = make_cluster(2, vip={
        "web": {"address": [lab_cluster.VIP]},
        "db": {"address": [DATABASE], "notify": {"master": {"exec": ["/bin/true"]}}}})
    cluster.start("n2").wait_holder("n2", DATABASE)
    cluster.start("n1").settle("n1")
    for node in cluster.nodes.values():
        cluster.wait_until(lambda: node.vip("db")["preferred"] == "n1", "n1 is preferred")
        status = node.tool("status")
        assert status.returncode == 0
        assert "n1 is preferred, but does not take VIP db back, because a notify" in status.stdout
    assert cluster.holders(DATABASE) == {"n2"}

    remedy = re.search(r"run 'vipgossip (take[^']*)' on n1", status.stdout)[1]
    assert cluster["n1"].tool(*remedy.split()).returncode == 0
    cluster.wait_holder("n1", DATABASE)


@timing.sensitive()
def test_a_hook_keeps_the_vip_until_a_reload_asks_for_preemption(make_cluster):
    cluster = make_cluster(2, hook=["/bin/true"])
    cluster.start("n2").wait_holder("n2")
    cluster.start("n1").settle("n2")
    cluster.wait_until(lambda: cluster["n2"].vip()["stays_for"] == "hook", "the hook is the cause")
    cluster["n1"].write_config(
        {**cluster.config, "vip": {"web": {"address": [lab_cluster.VIP], "preempt": True}}})
    cluster["n1"].reload()
    cluster.settle("n1")
    assert cluster["n2"].tool("status").returncode == 0

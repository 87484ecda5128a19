# SPDX-License-Identifier: MIT
"""vipgossip take, and spread = true: VIPs go where the operator wants them."""
import json

import pytest

from lab import safety, timing

ADDRESSES = [f"10.77.0.{101 + number}" for number in range(5)]


@pytest.mark.main_path
@timing.sensitive()
def test_take_moves_the_vip_until_a_later_take_or_a_release(three):
    done = three["n3"].tool("take", "--wait", "5s")
    assert done.returncode == 0 and "web: held by n3" in done.stdout, done.stderr
    assert three.holders() == {"n3"}
    three.settle("n3")
    status = three["n1"].tool("status")
    assert status.returncode == 0 and three["n1"].vip()["taken_by"] == "n3"
    assert "n3 has taken web." in status.stdout and "take --release" in status.stdout
    assert "an operator took the VIP to n3" in three["n1"].tool("events").stdout

    done = three["n2"].tool("take", "--vip", "web", "--wait", "5s", "--json")
    assert json.loads(done.stdout) == {
        "node": "n2", "taken": True, "vips": [{"name": "web", "holder": "n2", "taken_by": "n2"}]}
    assert "taken by n2" in three["n3"].tool("take", "--release").stdout
    assert three["n2"].tool("take", "--release").returncode == 0
    three.settle("n1")

    assert three["n2"].tool("take", "--vip", "nothing").returncode == 1
    assert three["n2"].tool("take", "--release", "--wait", "1s").returncode == 2
    assert three["n2"].tool("drain").returncode == 0
    done = three["n2"].tool("take")
    assert done.returncode == 1 and "cannot take VIP web: this node is drained" in done.stderr
    three.assert_no_overlap()
    assert three.holders() == {"n1"}


@pytest.mark.main_path
@timing.sensitive()
def test_spread_shares_the_vips_and_moves_only_those_of_a_lost_node(make_cluster):
    names = ("n1", "n2", "n3")
    cluster = make_cluster(
        3, spread=True, node={name: {"priority": 100} for name in names},
        vip={f"v{number}": {"address": [address]} for number, address in enumerate(ADDRESSES)})

    def wait_for_shares(*shares):
        def placed():
            holders = cluster.stable(("alive", "left", "dead")) or {}
            return tuple(list(holders.values()).count(name) for name in names) == shares and holders
        return cluster.wait_until(placed, f"the nodes hold {shares}")

    cluster.start()
    before = wait_for_shares(2, 2, 2)
    cluster["n1"].stop_cleanly()
    during = wait_for_shares(0, 3, 3)
    assert all(before[vip] in ("n1", holder) for vip, holder in during.items())
    cluster.start("n1")
    after = wait_for_shares(2, 2, 2)
    assert after == before
    assert cluster["n1"].status()["spread_waits_for"] == []
    safety.require(all(cluster.dual_ms(address) == 0 for address in ADDRESSES))

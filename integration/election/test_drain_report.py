# SPDX-License-Identifier: MIT
"""What `vipgossip drain` says about each VIP is what then happens to it."""
import concurrent.futures
import json
import re

import pytest

from lab import cluster as lab
from lab import config, timing

OTHER = "10.77.0.101"
FAILING = {"check": {"own": {"tcp": "10.77.0.1:1", "interval": "100ms"}}}
GROUP = {"vip": {"web": {"group": "both"}, "other": {"address": [OTHER], "group": "both"}}}
ROLE = {"check": {"own": {**FAILING["check"]["own"], "role": True}}}
QUORUM = {"vip": {"web": {"mode": "quorum"}}}
STAYS = "web: stays here until another node can take over: "


def start(make_cluster, shared, **own):
    """Starts two nodes, n1 first, so that it holds. `own` has the settings of single nodes."""
    cluster = make_cluster(2, **shared)
    lab.remember(cluster, 400)
    for name, changes in own.items():
        cluster[name].write_config(config.merge(cluster.config, changes))
    cluster.start("n1")
    if shared is not QUORUM:
        cluster.wait_holder("n1")
    cluster.start("n2")
    cluster.wait_holder("n1")
    cluster.wait_alive("n1", "n2")
    return cluster


def drain(cluster, *options):
    done = cluster["n1"].tool("drain", *options)
    assert (done.returncode, done.stderr) == (0, "")
    return done.stdout


def drain_standby(cluster, *options):
    assert cluster["n2"].tool("drain", *options).returncode == 0
    cluster.wait_until(lambda: (n2 := cluster["n1"].sees("n2"))["drained"] or n2["drained_vips"],
                       "n1 knows of the drain")


def assert_stays(cluster, reason):
    said = drain(cluster)
    assert STAYS + reason in said and "moving" not in said
    cluster.quiet(1, lambda: cluster.holders() == {"n1"})


def wait_unprotected(cluster):
    cluster.wait_until(lambda: cluster["n1"].vip()["verdict"] == "unprotected", "no standby")


@pytest.mark.parametrize("shared, options", [
    pytest.param({}, (), id="node"),
    pytest.param({}, ("--vip", "web"), id="vip"),
    pytest.param(GROUP, ("--vip", "other"), id="group"),
    pytest.param(QUORUM, (), id="quorum")])
@timing.sensitive()
def test_a_vip_stays_beside_a_drained_standby(make_cluster, shared, options):
    cluster = start(make_cluster, shared)
    drain_standby(cluster, *options)
    assert_stays(cluster, "n2 is drained")


@pytest.mark.parametrize("end, reason", [("stop", "n2 has shut down"),
                                         ("kill", "n2 does not reply")])
@timing.sensitive()
def test_a_vip_stays_if_the_standby_is_gone(make_cluster, end, reason):
    cluster = start(make_cluster, {})
    getattr(cluster["n2"], end)()
    wait_unprotected(cluster)
    assert_stays(cluster, reason)


@timing.sensitive()
def test_an_unhealthy_holder_says_why_the_vip_stays(make_cluster):
    cluster = start(make_cluster, FAILING)
    cluster["n2"].stop()
    cluster.wait_until(lambda: cluster["n1"].sees("n2")["state"] == "left", "n1 knows of the stop")
    assert_stays(cluster, "n2 has shut down")


@timing.sensitive()
def test_a_vip_stays_if_the_standby_lacks_its_role(make_cluster):
    cluster = start(make_cluster, {}, n2=ROLE,
                    n1={"check": {"own": {"interface": "eth0", "role": True}}})
    wait_unprotected(cluster)
    assert_stays(cluster, "role check own passes on no other node")


@pytest.mark.parametrize("shared, n2, reason", [
    pytest.param({"node": {"n2": {"witness": True, "priority": None}}}, {},
                 "there is no other node", id="witness"),
    pytest.param({}, {**FAILING, "fail_open": False}, "n2 is not healthy", id="unhealthy"),
    pytest.param({}, {"vip": {"web": {"interface": "absent"}}}, "n2 is not ready", id="no-link"),
    pytest.param({}, {"vip": {"web": None, "other": {"address": [OTHER]}}}, "n2 is not ready",
                 id="lacks-the-vip"),
    pytest.param({}, QUORUM, "n2 is not ready", id="other-mode")])
@timing.sensitive()
def test_a_vip_stays_if_the_standby_cannot_hold_it(make_cluster, shared, n2, reason):
    cluster = start(make_cluster, shared, n2=n2)
    wait_unprotected(cluster)
    assert_stays(cluster, reason)


@pytest.mark.parametrize("shared, n2", [
    pytest.param({}, FAILING, id="unhealthy"),
    pytest.param({"vip": {"web": {"preempt_delay": "60s"}}}, {}, id="preempt-delay"),
    pytest.param(GROUP, {}, id="group"),
    pytest.param(QUORUM, {}, id="no-spare-vote")])
@timing.sensitive()
def test_a_vip_that_moves_is_not_said_to_stay(make_cluster, shared, n2):
    cluster = start(make_cluster, shared, n2=n2)
    lines = drain(cluster).splitlines()[1:]
    assert len(lines) == len(cluster.config["vip"])
    assert all(re.match(r"\w+: (held by|still here, moving to) n2", line) for line in lines), lines
    cluster.wait_holder("n2")


@timing.sensitive()
def test_no_move_is_announced_to_a_standby_that_has_just_stalled(make_cluster):
    cluster = start(make_cluster, {"pause_tolerance": "5s"})
    cluster.settle("n1")
    cluster["n2"].freeze_engine()
    try:
        said = drain(cluster)
        assert cluster.holders() == {"n1"}
    finally:
        cluster["n2"].wake_engine()
    assert "web: still here, because n2 has not taken over yet" in said
    cluster.wait_holder("n2")


@timing.sensitive()
def test_without_fail_open_a_vip_is_not_said_to_stay(make_cluster):
    cluster = start(make_cluster, {"fail_open": False})
    drain_standby(cluster)
    assert "web: no holder at the moment" in drain(cluster)
    cluster.wait_holder(None)


@timing.sensitive()
def test_a_vip_that_stays_is_an_error_only_with_wait(make_cluster):
    cluster = start(make_cluster, {})
    drain_standby(cluster)
    assert json.loads(drain(cluster, "--json")) == {"node": "n1", "drained": True, "vips": [
        {"name": "web", "holder": "n1", "connections_left": 0, "counting": False}]}
    done = cluster["n1"].tool("drain", "--wait", "200ms")
    assert done.returncode == 1 and STAYS + "n2 is drained" in done.stdout


@timing.sensitive(stall_ms=200)
def test_a_drain_succeeds_if_the_daemon_stops_before_the_report(make_cluster):
    cluster = start(make_cluster, {}, n2={"vip": {"web": {"interface": "absent"}}})
    with concurrent.futures.ThreadPoolExecutor() as pool:
        said = pool.submit(drain, cluster)
        cluster.wait_until(lambda: cluster["n1"].status()["drain"]["node"], "n1 is drained")
        cluster.quiet(0.3, lambda: cluster.holders() == {"n1"})
        cluster["n1"].stop()
        assert "moving" not in said.result()

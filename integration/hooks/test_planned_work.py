# SPDX-License-Identifier: MIT
"""Planned work and the cure of an outage raise no alarm, but repeated failures do."""
import os
import shutil
import signal
import time

import pytest

from lab import mock_docker, timing
from lab.alerts import Recorder
from lab.chat import URL, Chat
from lab.cluster import remember

LEASE_MS = 400
LONGEST_LEASE_MS = 10_000
# Both are longer than the warm-up of a restarted node, during which no standby is missed.
ABSENCE_SECONDS = 17
SLOW_START_SECONDS = 17
OUTAGE_SECONDS = 3  # long enough for the verdict "down"
QUORUM = {"vip": {"web": {"mode": "quorum"}}, "node": {"n3": {"witness": True}}}

pytestmark = [pytest.mark.long,
              pytest.mark.skipif(shutil.which("promtool") is None, reason="no Prometheus here")]


def problems(cluster):
    """Returns the problem codes of all nodes together."""
    return {code for node in cluster.nodes.values()
            for code in (node.status() or {"problem_codes": ["no_daemon"]})["problem_codes"]}


def flapping(cluster):
    return {code for code in problems(cluster) if code.endswith("_flapping")}


def wait_ok(cluster):
    cluster.wait_until(lambda: not problems(cluster), "status is OK on all nodes", seconds=90)


def start(cluster):
    remember(cluster, LEASE_MS)
    cluster.start().settle("n1")
    wait_ok(cluster)
    return Recorder(cluster)


def wait_recovered(cluster):
    """Waits until flapping is the only problem that may be left."""
    cluster.settle("n1")
    cluster.wait_until(lambda: all(code.endswith("_flapping") for code in problems(cluster)),
                       "the nodes have recovered")


def assert_no_alarm(room, recorder):
    assert not problems(room.cluster)
    recorder.assert_fired()
    assert not [post["text"] for post in room.posts() if "flapping" in post["text"]]


@timing.sensitive()
@pytest.mark.parametrize("keys, name, service_delay", [
    pytest.param({"nodes": 2}, "n2", 0, id="standby"),
    pytest.param({"nodes": 2}, "n2", SLOW_START_SECONDS, id="slow_service"),
    pytest.param({"nodes": 3, **QUORUM}, "n3", 0, id="witness")])
def test_three_clean_reboots_raise_no_alarm(make_cluster, api, keys, name, service_delay):
    cluster = make_cluster(**keys, webhook=URL)
    room = Chat(cluster, api)
    recorder = start(cluster)
    for _ in range(3):
        cluster[name].stop_cleanly()
        room.serve(name, False)
        time.sleep(ABSENCE_SECONDS)
        cluster.start(name)
        time.sleep(service_delay)
        room.serve(name, True)
        wait_recovered(cluster)
    assert_no_alarm(room, recorder)
    assert room.posts(event="node_lost", peer=name), "the absence itself is still reported"


@timing.sensitive()
@pytest.mark.parametrize("rise, options", [(3, ()), (40, ()), (3, ("--vip", "web"))],
                         ids=("quick", "slow_check", "one_vip"))
def test_three_deployments_between_drain_and_undrain_raise_no_alarm(make_cluster, api, rise,
                                                                    options):
    """The undrain follows the start of the service, so the check has not passed yet."""
    cluster = make_cluster(2, webhook=URL)
    room, node = Chat(cluster, api, rise=rise), cluster["n1"]
    recorder = start(cluster)
    for _ in range(3):
        assert node.tool("drain", *options).returncode == 0
        cluster.wait_holder("n2")
        room.serve("n1", False)
        cluster.wait_until(lambda: node.status()["checks"][0]["ok"] is False, "the check fails")
        room.serve("n1", True)
        assert node.tool("undrain", *options).returncode == 0
        wait_recovered(cluster)
    assert_no_alarm(room, recorder)


@timing.sensitive()
def test_three_rolling_updates_of_a_followed_container_fire_no_alert(make_cluster):
    cluster, engines = make_cluster(2), {}
    for name, node in cluster.nodes.items():
        engines[name] = mock_docker.Engine(node.directory / "docker.sock")
        cluster.closers.insert(1, engines[name].close)
        node.write_config({**cluster.config, "check": {"proxy": {
            "container": "proxy", "docker_socket": str(engines[name].path), "role": True,
            "timeout": "5s"}}})
    tasks = {name: engine.task("proxy") for name, engine in engines.items()}
    recorder = start(cluster)
    for name in ("n1", "n2") * 3:
        tasks[name].kill(signal.SIGTERM)
        tasks[name].end()
        tasks[name] = engines[name].task("proxy", health="starting")
        cluster.wait_holder("n2" if name == "n1" else "n1")
        time.sleep(OUTAGE_SECONDS)
        tasks[name].turn("healthy")
        cluster.wait_until(lambda: cluster["n1"].vip()["verdict"] == "served", "both are ready")
        cluster.settle("n1")
    wait_ok(cluster)
    recorder.assert_fired()


@timing.sensitive()
def test_three_database_switchovers_fire_no_alert(make_cluster, api):
    cluster = make_cluster(2)
    room = Chat(cluster, api, role=True)
    room.serve("n2", False)
    recorder = start(cluster)
    for primary, replica in (("n1", "n2"), ("n2", "n1"), ("n1", "n2")):
        room.serve(primary, False)
        cluster.wait_holder(None)
        time.sleep(OUTAGE_SECONDS)
        room.serve(replica, True)
        cluster.settle(replica)
    wait_ok(cluster)
    recorder.assert_fired()


def crash(node):
    os.kill(node.engine_pid(), signal.SIGKILL)
    node.assert_exit(1)


def lose_power(node):
    node.kill()
    node.host.ns.ip("addr flush dev eth0 dynamic")
    time.sleep(ABSENCE_SECONDS)


@timing.sensitive()
@pytest.mark.two_holders("the kernel of a killed holder")
@pytest.mark.parametrize("fail, name, codes", [
    (crash, "n1", {"node_flapping", "vip_flapping"}),
    (crash, "n2", {"node_flapping"}),
    (lose_power, "n1", {"node_flapping", "vip_flapping"}),
    (lose_power, "n2", {"node_flapping", "vip_flapping"})],
    ids=("holder_crashes", "standby_crashes", "holder_loses_power", "standby_loses_power"))
def test_three_crashes_or_power_losses_warn_and_fire_an_alert(make_cluster, api, fail, name, codes):
    cluster = make_cluster(2, webhook=URL)
    room = Chat(cluster, api)
    recorder = start(cluster)
    for _ in range(3):
        assert not flapping(cluster)
        fail(cluster[name])
        cluster.start(name)
        wait_recovered(cluster)
    assert flapping(cluster) == codes
    room.wait(event="flapping")
    wait_ok(cluster)
    recorder.assert_fired("VipgossipNodeFlaps")


@timing.sensitive()
def test_a_witness_that_returns_ends_an_outage_without_a_new_alarm(make_cluster, api):
    """The witness abstains for the longest lease, so the outage goes on with another cause."""
    cluster = make_cluster(3, webhook=URL, **QUORUM)
    room = Chat(cluster, api)
    start(cluster).stop()
    for name in ("n3", "n1"):
        cluster[name].stop_cleanly()
    room.wait(event="down")
    cluster.wait_until(lambda: len({fact["peer"] for post in room.posts() for fact in post["facts"]
                                    if fact["event"] == "node_lost"}) == 2, "both are lost", 45)
    before = len(room.posts())
    remember(cluster, LONGEST_LEASE_MS)
    cluster.start("n3")
    room.wait(event="served", holder="n2")
    events = [post["event"] for post in room.posts()[before:]]
    assert "down" not in events and "node_back" in events, events

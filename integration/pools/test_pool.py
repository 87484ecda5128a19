# SPDX-License-Identifier: MIT
"""Pools, against mock engines. test_pool_ports.py has the port mappings, and `scripts/test --long
pools` has real engines."""
import os
import signal
import socket
import subprocess
import time

import pytest

from lab import mock_docker, paths, timing
from lab.hooks import Hook

WEB, DNS, FREE, SIX = "10.77.0.101", "10.77.0.102", "10.77.0.103", "fd77::101"
STEADY = {"interval": "1s"}  # long tests are not repeated after a stall of the machine


@pytest.fixture
def pooled(make_cluster):
    """Makes a cluster with a pool, and its engines. It is not started."""
    def make(nodes=1, checks=(), **changes):
        cluster, engines = make_cluster(nodes, vip={"web": None}, **changes), []
        for node in cluster.nodes.values():
            engines.append(mock_docker.Engine(node.directory / "docker.sock"))
            cluster.closers.insert(1, engines[-1].close)
            docker = {"docker_socket": str(engines[-1].path)}
            node.config = {
                **cluster.config, "pool": {"lan": {"address": [f"{WEB}-{FREE}", SIX], **docker}},
                "check": {name: {"container": name, "interval": "100ms", "timeout": "5s", **docker,
                                 "vip": ["lan"]} for name in checks}}
            node.write_config(node.config)
        return cluster, *engines
    return make


def wait_mistakes(cluster, name, expected):
    def seen():
        status = cluster[name].status()
        return status and expected == {(one["kind"], one["service"])
                                       for one in status["label_mistakes"]}
    cluster.wait_until(seen, f"{name} reports the mistakes {expected}")


@pytest.mark.main_path
@timing.sensitive()
def test_an_address_follows_its_containers(pooled):
    cluster, first, second = pooled(2)
    old = second.tenant("web", f"{WEB}, FD77:0::101")
    cluster.start().wait_holder("n2", WEB)
    cluster.wait_holder("n2", SIX)
    second.list_seconds = 60  # leaving needs no request
    old.end()
    cluster.wait_holder(None, WEB)
    cluster.wait_holder(None, SIX)
    new = first.tenant("web", WEB, health="starting")
    cluster.wait_holder("n1", WEB)
    cluster.wait_until(lambda: cluster["n2"].vip(WEB)["service"] == "web", "n2 names the service")
    new.end()
    cluster.wait_holder(None, WEB)
    cluster.assert_no_overlap(WEB)
    assert cluster.changes(FREE) == 0


def relay_request(listener, node, before_reply=lambda: None):
    """Passes one request of the CLI on to the node, and its reply back."""
    with listener.accept()[0] as client, socket.socket(socket.AF_UNIX) as daemon:
        daemon.connect(str(node.socket))
        daemon.sendall(client.makefile("rb").readline())
        reply = daemon.makefile("rb").read()
        before_reply()
        client.sendall(reply)


@timing.sensitive()
def test_a_take_says_that_the_last_container_has_stopped_meanwhile(pooled):
    cluster, engine = pooled()
    container, node = engine.tenant("web", WEB), cluster["n1"]
    cluster.start().wait_holder("n1", WEB)

    def stop_container():
        container.end()
        cluster.wait_until(lambda: node.vip(WEB)["holder"] is None, "the address is vacant")

    with socket.socket(socket.AF_UNIX) as listener:
        listener.settimeout(20)
        listener.bind(str(node.directory / "relay"))
        listener.listen()
        with subprocess.Popen([paths.TOOL, "take", "--socket", listener.getsockname()],
                              stdout=subprocess.PIPE, text=True) as take:
            relay_request(listener, node, stop_container)
            relay_request(listener, node)
            assert f"{WEB}: held by nobody; it has no ready container\n" in take.stdout.read()


@timing.sensitive()
def test_a_take_needs_a_container_and_ends_with_the_service(pooled):
    cluster, first, second = pooled(2)
    containers = [first.tenant("web", WEB)]
    cluster.start().wait_holder("n1", WEB)
    done = cluster["n2"].tool("take", "--vip", WEB)
    assert done.returncode == 1 and "container" in done.stderr, done.stderr
    containers.append(second.tenant("web", WEB))
    cluster.wait_until(lambda: cluster["n2"].tool("take", "--vip", WEB).returncode == 0,
                       "n2 can take the address")
    cluster.wait_holder("n2", WEB)
    containers[1].end()
    cluster.wait_holder("n1", WEB)
    containers[0].end()
    cluster.wait_until(lambda: cluster["n2"].vip(WEB)["taken_by"] is None, "the take has ended")


@pytest.mark.long
def test_a_service_that_is_deployed_again_and_again_is_not_flapping(pooled):
    cluster, engine = pooled()
    cluster.start()
    for done in range(12):  # the number of moves that status warns of
        container = engine.tenant("web", WEB)
        # The kernel has the address before the engine knows, and a hold of no length is no move.
        cluster.wait_until(lambda: cluster["n1"].log_text().count("nobody -> n1") > done,
                           "the holder is recorded")
        container.end()
        cluster.wait_until(lambda: cluster["n1"].log_text().count("n1 -> nobody") > done,
                           "the vacancy is recorded")
    engine.tenant("web", WEB)
    cluster.wait_holder("n1", WEB)
    assert "vip_flapping" not in cluster["n1"].status()["problem_codes"]


@timing.sensitive()
def test_mistakes_and_a_slow_container_affect_no_other_service(pooled):
    cluster, engine = pooled()
    for number in range(8):
        slow = engine.tenant(f"slow{number}", DNS)
        slow.inspect_seconds = 60
    engine.tenant("far", "10.77.0.99")
    engine.run("typo", {"vipgosip.address": FREE})
    engine.tenant("closed", FREE, "443").ports.clear()
    engine.images["sha256:1"] = {"vipgossip.address": FREE}
    engine.tenant("copy", FREE).image = "sha256:1"
    cluster.start().wait_holder("n1", DNS)
    engine.deploy("hidden", {"vipgossip.address": FREE})
    engine.tenant("web", WEB, health=None)
    cluster.wait_holder("n1", WEB)
    wait_mistakes(cluster, "n1", {("outside", "far"), ("misspelt", "typo"), ("inherited", "copy"),
                                  ("unpublished", "closed"), ("deploy_labels", "hidden")})
    assert cluster.changes(FREE) == 0


@timing.sensitive()
def test_checks_and_pools_share_one_subscription_across_a_reload(pooled):
    cluster, engine = pooled(checks=("web", "dns", "db"))
    for name, address in (("web", WEB), ("dns", DNS), ("db", FREE)):
        engine.tenant(name, address)
    cluster.start().wait_holder("n1", FREE)
    cluster.wait_holder("n1", WEB)
    node, changes, pings = cluster["n1"], cluster.changes(WEB), engine.requests["/_ping"]
    since = time.monotonic()
    time.sleep(0.5)
    # Three checks would send 30 a second.
    assert engine.requests["/_ping"] - pings < 20 * (time.monotonic() - since)
    node.config["pool"]["lan"]["address"] = [f"{WEB}-{DNS}"]
    del node.config["check"]["db"]
    node.write_config(node.config)
    assert node.tool("reload").returncode == 0
    wait_mistakes(cluster, "n1", {("outside", "db")})
    assert cluster.holders(FREE) == set() and cluster.changes(WEB) == changes
    assert engine.requests["/events"] == 1


@timing.sensitive()
def test_only_an_address_without_a_standby_stays_while_docker_is_gone(pooled):
    cluster, engine, other = pooled(2)
    engine.tenant("web", WEB)
    hook = Hook(cluster["n1"])
    cluster["n1"].write_config({**cluster["n1"].config, "hook": [str(hook.program)]})
    cluster.start().wait_holder("n1", WEB)
    engine.tenant("dns", DNS)
    cluster.wait_holder("n1", DNS)
    other.tenant("dns", DNS)
    changes = cluster.changes(WEB)
    engine.overrides["/_ping"] = (502, b"")
    engine.emit(None)
    cluster.wait_holder("n2", DNS)
    wait_mistakes(cluster, "n1", {("docker", None)})
    cluster.wait_until(lambda: [one["node"] for one in cluster["n1"].vip(DNS)["tenants"]] == ["n2"],
                       "n1 no longer lists its container")
    engine.overrides.clear()  # as with live-restore, no event tells of the container
    cluster.wait_holder("n1", DNS)
    wait_mistakes(cluster, "n1", set())
    assert cluster.changes(WEB) == changes
    variables, data = hook.calls()[hook.events().index("holding")]
    assert variables["VIPGOSSIP_SERVICE"] == data["service"] == "web"


@pytest.mark.long
def test_tenants_are_withdrawn_after_a_minute_while_docker_hangs(pooled):
    cluster, engine = pooled(**STEADY)
    engine.tenant("web", WEB)
    cluster.start().wait_holder("n1", WEB)
    engine.awake.clear()
    cluster.quiet(55, lambda: cluster.holders(WEB) == {"n1"})
    cluster.wait_holder(None, WEB, seconds=20)
    engine.awake.set()
    cluster.wait_holder("n1", WEB)


@pytest.mark.long
def test_an_address_stays_through_a_new_stream_and_a_new_checker(pooled):
    cluster, engine = pooled(**STEADY)
    engine.tenant("web", WEB, health=None)
    cluster.start().wait_holder("n1", WEB)
    changes = cluster.changes(WEB)
    engine.emit(None)
    cluster.wait_until(lambda: len(engine.streams) == 2, "a new subscription")
    os.kill(cluster["n1"].pid_of("checker"), signal.SIGKILL)
    cluster.quiet(5, lambda: cluster.changes(WEB) == changes)
    assert len(engine.streams) == 3


@pytest.mark.long
def test_an_engine_that_refuses_events_is_polled(pooled):
    cluster, engine = pooled(**STEADY)
    engine.overrides["/events"] = (403, b"")
    task = engine.tenant("web", WEB)
    cluster.start().wait_holder("n1", WEB)
    cluster.quiet(3, lambda: cluster.holders(WEB) == {"n1"})
    assert engine.requests["/containers/json"] < 8
    task.end()
    cluster.wait_holder(None, WEB)


@pytest.mark.long
def test_a_container_that_cannot_be_tested_gets_a_second_before_it_preempts(pooled):
    cluster, first, second = pooled(2, **STEADY)
    for address in (WEB, DNS):
        serving = second.tenant(address, address)
    cluster.start().wait_holder("n2", DNS)
    cluster.wait_holder("n2", WEB)
    cluster.wait_agreed("n2", WEB)
    for address in (WEB, DNS):
        first.tenant(address, address, health=None)
    cluster.quiet(0.4, lambda: cluster.holders(DNS) == {"n2"})
    serving.kill(signal.SIGTERM)
    cluster.wait_holder("n1", DNS)
    assert cluster.holders(WEB) == {"n2"}
    cluster.wait_holder("n1", WEB)

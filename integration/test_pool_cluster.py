# SPDX-License-Identifier: MIT
"""Pool addresses on several nodes: which service has an address, and what every node knows."""
import json
import os
import signal
import time

import pytest

from lab import config, mock_docker

ADDRESS, OTHER = "10.77.0.101", "10.77.0.102"
POOL = "10.77.0.100-10.77.0.131"


@pytest.fixture
def pooled(make_cluster):
    """Makes a cluster with a pool of 32 addresses, and its engines. It is not started."""
    engines = {}

    def make(nodes, **changes):
        cluster = make_cluster(nodes, **{"interval": "200ms", **changes})
        cluster.config["vip"] = {}
        for name, node in cluster.nodes.items():
            engines[name] = mock_docker.Engine(node.directory / "docker.sock")
            node.write_config(config.merge(cluster.config, {"pool": {"lan": {
                "address": [POOL], "docker_socket": str(engines[name].path)}}}))
        return cluster, *engines.values()

    yield make
    for engine in engines.values():
        engine.close()


def start(cluster, *names):
    """Starts the nodes, and waits until each is done with probing its peers."""
    cluster.start(*names)
    for name in names or cluster.nodes:
        cluster.wait_until(lambda name=name: not (cluster[name].status() or {"starting": True})
                           ["starting"], f"{name} has started")


def wait_tenants(cluster, service, tenants, nodes=None):
    """Waits until the nodes show the service, and these (node, service, ready) as tenants."""
    def shows(name):
        vip = cluster[name].vip(ADDRESS)
        return vip and vip["service"] == service and tenants == {
            (one["node"], one["service"], one["ready"]) for one in vip["tenants"]}
    cluster.wait_until(lambda: all(shows(name) for name in nodes or cluster.running()),
                       f"the status shows {service} and {tenants}")


def service_events(node):
    events = json.loads(node.tool("events", "--json").stdout)
    return [event["reason"] for event in events if event["kind"] == "service"]


def test_a_second_service_gets_the_address_only_after_the_first(pooled):
    cluster, one, two, three = pooled(3)
    start(cluster)
    first = three.tenant("web", ADDRESS, "443,53/udp")
    cluster.wait_holder("n3", ADDRESS)
    rival = one.tenant("blog", ADDRESS)
    two.tenant("lost", "10.77.9.9")
    wait_tenants(cluster, "web", {("n3", "web", True), ("n1", "blog", True)})
    second = two.tenant("web", ADDRESS, "443,53/udp")
    cluster.wait_holder("n2", ADDRESS)
    second.kill(signal.SIGTERM)
    cluster.wait_holder("n3", ADDRESS)
    first.kill(signal.SIGTERM)
    cluster.wait_holder("n1", ADDRESS)
    wait_tenants(cluster, "blog", {("n1", "blog", True)})
    rival.end()
    wait_tenants(cluster, None, set())
    assert cluster.dual_ms(ADDRESS) == 0
    for node in cluster.nodes.values():
        assert service_events(node) == [f"{ADDRESS} goes to service web, ports 443, 53/udp",
                                        f"{ADDRESS} goes to service blog",
                                        f"{ADDRESS} is free again"]
        assert node.status()["label_mistakes"] == [
            {"kind": "outside", "service": "lost", "subject": "10.77.9.9", "nodes": ["n2"]}]
        assert "no container of service web is ready on n3" in node.log_text()
        assert "role check" not in node.log_text() and OTHER not in node.log_text()


@pytest.mark.long
def test_a_rolling_update_keeps_the_address_from_an_older_service_on_the_same_nodes(pooled):
    cluster, *engines = pooled(2)
    start(cluster)
    tasks = [engine.tenant("web", ADDRESS, "443") for engine in engines]
    cluster.wait_holder("n1", ADDRESS)
    for engine in engines:
        rival = engine.create("blog", ADDRESS, "443")
        rival.created -= 100
        rival.start()
    settled = {(name, service, service == "web") for name in ("n1", "n2")
               for service in ("web", "blog")}
    for name, engine, task in zip(("n1", "n2"), engines, tasks):
        wait_tenants(cluster, "web", settled)
        task.kill(signal.SIGTERM)
        task.end()
        wait_tenants(cluster, "web", settled - {(name, "web", True), (name, "blog", False)}
                     | {(name, "blog", True)})
        engine.tenant("web", ADDRESS, "443")
    wait_tenants(cluster, "web", settled)
    cluster.wait_holder("n1", ADDRESS)
    assert service_events(cluster["n1"]) == [f"{ADDRESS} goes to service web, port 443"]


@pytest.mark.long
def test_a_late_or_restarted_node_learns_all_tenants_despite_loss(pooled):
    cluster, one, _ = pooled(2)
    ports = ",".join(str(port) for port in range(8000, 8016))
    for number in range(100, 132):
        one.tenant(f"service-{number}", f"10.77.0.{number}", ports)
    start(cluster, "n1")
    cluster.wait_holder("n1", "10.77.0.131")
    cluster.net.loss(25)
    for _ in range(2):
        start(cluster, "n2")
        cluster.wait_until(lambda: [len(vip["ports"]) for vip in cluster["n2"].status()["vips"]]
                           == [16] * 32, "n2 knows all ports")
        assert cluster["n2"].stop() == 0


@pytest.mark.long
@pytest.mark.parametrize("mode", ("available", "quorum"))
def test_the_address_comes_and_moves_in_time(pooled, mode):
    cluster, one, two, _ = pooled(3)
    for node in cluster.nodes.values():
        node.file.write_text(node.file.read_text().replace('pool "lan" {',
                                                           f'pool "lan" {{ mode = "{mode}"'))
    start(cluster)
    cluster.wait_until(lambda: not any(node.status()["abstains_ms"]
                                       for node in cluster.nodes.values()), "all nodes vote")

    def took_ms(action, name):
        since_ns = time.monotonic_ns()
        result = action()
        cluster.wait_holder(name, ADDRESS)
        last = [event for event in cluster.watch.snapshot() if event.address == ADDRESS][-1]
        return result, (last.at_ns - since_ns) / 1e6

    starts, moves = [], []
    for _ in range(5):
        first, start_ms = took_ms(lambda: one.tenant("first", ADDRESS, "443"), "n1")
        second = two.tenant("second", ADDRESS, "443")
        wait_tenants(cluster, "first", {("n1", "first", True), ("n2", "second", True)})
        starts.append(start_ms)
        moves.append(took_ms(lambda first=first: first.kill(signal.SIGTERM), "n2")[1])
        first.end()
        second.end()
        cluster.wait_holder(None, ADDRESS)
        cluster.quiet(0.5, lambda: not cluster.holders(ADDRESS))
    print(f"start: {sorted(starts)} ms; move: {sorted(moves)} ms")
    assert sorted(starts)[2] < 500 and sorted(moves)[2] < 100
    assert cluster.dual_ms(ADDRESS) == 0


@pytest.mark.long
def test_an_address_is_held_only_while_its_container_is_watched(pooled):
    cluster, engine = pooled(1)
    node = cluster["n1"]
    engine.tenant("web", ADDRESS)
    cluster.start().wait_holder("n1", ADDRESS)
    checker = node.pid_of("checker")
    os.kill(checker, signal.SIGSTOP)
    cluster.wait_holder(None, ADDRESS, seconds=7)
    assert node.status()["label_mistakes"][0]["kind"] == "docker"
    os.kill(checker, signal.SIGCONT)
    cluster.wait_holder("n1", ADDRESS)
    changes = cluster.changes(ADDRESS)
    os.kill(checker, signal.SIGKILL)
    cluster.quiet(6, lambda: cluster.changes(ADDRESS) == changes)
    node.kill()
    cluster.wait_holder(None, ADDRESS, seconds=5)

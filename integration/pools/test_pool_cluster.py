# SPDX-License-Identifier: MIT
"""Pool addresses on several nodes: which service has an address, and what every node knows."""
import json
import os
import signal
import time

import pytest

from lab import bridges, network, timing
from lab.mock_pools import ADDRESS, OTHER, create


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
    events = map(json.loads, node.tool("events", "--json").stdout.splitlines())
    return [event["reason"] for event in events if event["kind"] == "service"]


@pytest.mark.root("rewrite packets")
@pytest.mark.main_path
@timing.sensitive()
def test_a_second_service_gets_the_address_only_after_the_first(pooled):
    """[SPEC R131, R132]"""
    cluster, one, two, three = pooled(3)
    start(cluster)
    first = create(three, "web", ("443", "53/udp"))()
    cluster.wait_holder("n3", ADDRESS)
    rival = one.engine.tenant("blog", ADDRESS)
    two.engine.tenant("lost", "10.77.9.9")
    wait_tenants(cluster, "web", {("n3", "web", True), ("n1", "blog", True)})
    second = create(two, "web", ("443", "53/udp"))()
    cluster.wait_holder("n2", ADDRESS)
    second.kill(signal.SIGTERM)
    cluster.wait_holder("n3", ADDRESS)
    cluster.wait_agreed("n3", ADDRESS)  # the kernel has the address before n3 reports it
    first.kill(signal.SIGTERM)
    cluster.wait_holder("n1", ADDRESS)
    wait_tenants(cluster, "blog", {("n1", "blog", True)})
    rival.end()
    wait_tenants(cluster, None, set())
    cluster.assert_no_overlap(ADDRESS)
    assert cluster["n2"].log_text().count("problem 'outside' with service lost: 10.77.9.9") == 1
    for node in cluster.nodes.values():
        assert service_events(node) == [f"{ADDRESS} goes to service web, ports 443, 53/udp",
                                        f"{ADDRESS} goes to service blog",
                                        f"{ADDRESS} is free again"]
        assert node.status()["label_mistakes"] == [
            {"kind": "outside", "service": "lost", "subject": "10.77.9.9", "nodes": ["n2"]}]
        assert "no container of service web was ready on n3" in node.log_text()
        assert "role check" not in node.log_text() and OTHER not in node.log_text()


@pytest.mark.long
def test_a_rolling_update_keeps_the_address_from_an_older_service_on_the_same_nodes(pooled):
    cluster, *hosts = pooled(2)
    start(cluster)
    tasks = [create(host, "web")() for host in hosts]
    cluster.wait_holder("n1", ADDRESS)
    for host in hosts:
        create(host, "blog")().created -= 100
    settled = {(name, service, service == "web") for name in ("n1", "n2")
               for service in ("web", "blog")}
    for name, host, task in zip(("n1", "n2"), hosts, tasks):
        wait_tenants(cluster, "web", settled)
        task.kill(signal.SIGTERM)
        task.end()
        wait_tenants(cluster, "web", settled - {(name, "web", True), (name, "blog", False)}
                     | {(name, "blog", True)})
        assert bridges.name(cluster.net.hosts[network.CLIENT].ns, ADDRESS, "443") == "web"
        create(host, "web")()
    wait_tenants(cluster, "web", settled)
    cluster.wait_holder("n1", ADDRESS)
    assert service_events(cluster["n1"]) == [f"{ADDRESS} goes to service web, port 443"]


@pytest.mark.long
def test_a_restarted_service_gets_its_address_back_on_the_node_of_the_stand_in(pooled):
    cluster, one, two = pooled(2)
    start(cluster)
    first = create(two, "web")()
    cluster.wait_holder("n2", ADDRESS)
    create(one, "blog")()
    wait_tenants(cluster, "web", {("n2", "web", True), ("n1", "blog", True)})
    first.end()
    cluster.wait_holder("n1", ADDRESS)
    create(one, "web")()
    wait_tenants(cluster, "web", {("n1", "web", True), ("n1", "blog", False)})
    cluster.wait_holder("n1", ADDRESS)
    assert bridges.name(cluster.net.hosts[network.CLIENT].ns, ADDRESS, "443") == "web"


@pytest.mark.long
def test_a_node_that_a_reload_takes_out_of_the_pool_has_no_tenants(pooled):
    cluster, _, two = pooled(2)
    start(cluster)
    two.engine.tenant("web", ADDRESS)
    wait_tenants(cluster, "web", {("n2", "web", True)})
    for node in cluster.nodes.values():
        node.file.write_text(node.file.read_text().replace('"lan" {', '"lan" { nodes = {"n1"}'))
        assert node.tool("reload").returncode == 0
    wait_tenants(cluster, None, set())


@pytest.mark.long
def test_a_late_or_restarted_node_learns_all_tenants_despite_loss(pooled):
    cluster, one, _ = pooled(2)
    services = [f"{number}-{'x' * 55}" for number in range(100, 132)]  # several chunks
    for service in services:
        one.engine.tenant(service, f"10.77.0.{service[:3]}")
    start(cluster, "n1")
    cluster.wait_holder("n1", "10.77.0.131")
    cluster.net.loss(25)
    for _ in range(2):
        start(cluster, "n2")
        cluster.wait_until(lambda: [vip["service"] for vip in cluster["n2"].status()["vips"]]
                           == services, "n2 knows all services")
        assert cluster["n2"].stop() == 0


@pytest.mark.long
@pytest.mark.parametrize("mode", ("available", "quorum"))
def test_the_address_comes_and_moves_in_time(pooled, mode):
    cluster, one, two, _ = pooled(3, mode=mode)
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
        first, start_ms = took_ms(create(one, "first"), "n1")
        second = create(two, "second")()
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
    cluster, host = pooled(1)
    node = cluster["n1"]
    create(host, "web")()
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

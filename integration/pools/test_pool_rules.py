# SPDX-License-Identifier: MIT
"""Which container gets the clients of a pool address, and what the end of the last one means.
lab/bridges.py stands in for Docker."""
import signal

import pytest

from lab import bridges, timing
from lab.bridges import Container, name
from lab.mock_pools import A, A6, wait_answer, wait_ok, wait_problem

long = pytest.mark.long


def run(node, title, listening, closed, health=None, number=2):
    """Starts a container of the service dns, whose label also lists ports without a server."""
    container = Container(node.docker, title, number, listening)
    for port in closed:
        container.publish(port, next(node.docker.engine.host_ports))
    return container.request("dns", A, ",".join(listening + closed), health)


def run_outside_swarm(node):
    container = node.docker.engine.create("shop", A)
    container.name, container.labels = "shop", {"vipgossip.address": A}
    container.start()
    return container


def wait_verdict(cluster, verdict, node="n1"):
    cluster.wait_until(lambda: (cluster[node].vip(A) or {}).get("verdict") == verdict,
                       f"the verdict of {node} is {verdict}", seconds=30)


@pytest.mark.parametrize("health", ["healthy", pytest.param(None, marks=long)])
@timing.sensitive()
def test_the_preferred_container_waits_until_it_answers_on_as_many_ports(make_pool, health):
    cluster = make_pool(2)
    second = run(cluster["n2"], "dns2", ["80", "53"], ["443"], health)
    cluster.wait_holder("n2", A)
    first = run(cluster["n1"], "dns1", ["80"], ["53", "443"], health)
    cluster.wait_until(lambda: cluster["n2"].vip(A)["standbys"], "n1 is ready")
    cluster.quiet(1, lambda: cluster.holders(A) == {"n2"})
    first.servers.listen("53", bridges.signed("dns1"))
    cluster.wait_holder("n1", A)
    assert first.servers.accepted == second.servers.accepted == 0


@long
def test_the_address_leaves_a_container_whose_port_closes(make_pool):
    cluster = make_pool(2)
    first = run(cluster["n1"], "dns1", ["80"], ["53"])
    server = bridges.Servers(first.ns)
    server.listen("53", bridges.signed("dns1"))
    run(cluster["n2"], "dns2", ["80", "53"], [])
    wait_answer(cluster, A, "dns1", "53")
    server.close()
    cluster.wait_holder("n2", A, seconds=20)
    wait_problem(cluster, "port_closed", "n1 refuses connections to its port 53")
    assert "the container on n1 answered on fewer ports" in cluster["n2"].log_text()


@long
@pytest.mark.parametrize("node, seconds", [("n1", 12), ("n2", 4)])
def test_a_udp_port_does_not_let_a_successor_win_before_it_listens(make_pool, node, seconds):
    cluster = make_pool(2)
    old = run(cluster["n1"], "old", ["53/udp", "80"], [])
    wait_answer(cluster, A, "old")
    new = run(cluster[node], "new", ["53/udp"], ["80"], number=3)
    old.mock.kill(signal.SIGTERM)
    cluster.quiet(seconds, lambda: name(cluster.outside, A, "80") == "old")
    new.servers.listen("80", bridges.signed("new"))
    wait_answer(cluster, A, "new")


@long
def test_an_unused_tcp_port_of_a_udp_server_is_only_a_warning(make_pool):
    cluster = make_pool(fail_open=False)
    run(cluster["n1"], "game", ["53/udp"], ["8080"])
    assert wait_problem(cluster, "port_closed", "8080")["status"] == "warning"
    assert name(cluster.outside, A, "53/udp") == "game"


@long
@pytest.mark.parametrize("vip", [A, A6])
@pytest.mark.parametrize("how, fail_open", [("reject", False), ("reject with tcp reset", True)])
def test_a_container_that_rejects_its_host_serves_its_clients(make_pool, vip, how, fail_open):
    cluster = make_pool(fail_open=fail_open)
    web = Container(cluster["n1"].docker, "web", 2, ["80"])
    web.ns.run("nft", "add table inet ban; add chain inet ban in { type filter hook input "
               f"priority 0; }}; add rule inet ban in ip saddr 172.17.0.1 tcp dport 80 {how}; "
               f"add rule inet ban in ip6 saddr fd00:17::1 tcp dport 80 {how}")
    web.request("web", vip, "80")
    wait_answer(cluster, vip, "web")


@long
def test_a_stopping_container_is_shown_until_it_exits(make_pool):
    cluster = make_pool(2)
    shop = run_outside_swarm(cluster["n2"])
    wait_verdict(cluster, "unprotected")
    shop.kill(signal.SIGTERM)
    cluster.quiet(3, lambda: name(cluster.outside, A, "22") == "host")
    assert [node.vip(A)["service"] for node in cluster.nodes.values()] == ["shop"] * 2
    wait_ok(cluster)
    shop.change("exited", "die", exitCode="143")
    wait_verdict(cluster, "unused")


def stop_only_replica(make_pool, prepare, **keys):
    """Gives the only container, on n2, its stop signal. Returns it, and the server of its port."""
    cluster = make_pool(2, prepare=prepare, **keys)
    shop = run(cluster["n2"], "shop", [], ["80"], "healthy")
    server = bridges.Servers(shop.ns)
    server.listen("80", bridges.signed("shop"))
    wait_answer(cluster, A, "shop")
    wait_ok(cluster)
    shop.mock.kill(signal.SIGTERM)
    return cluster, shop, server


def is_ok(cluster):
    return all(node.status()["status"] == "ok" for node in cluster.nodes.values())


def be_manager(node):
    """The node manages a swarm that has the service of run()."""
    engine = node.docker.engine.join(node.host.name, "manager")
    engine.list_nodes(1, n1="active", n2="active")
    engine.deploy("dns", {}, visible={"vipgossip.address": A})
    node.write_config({**node.settings, "check": {"docker": {"docker": str(engine.path)}}})


@long
@pytest.mark.parametrize("prepare", [None, be_manager])
def test_a_stopping_container_is_ok_until_it_refuses_clients(make_pool, prepare):
    cluster, shop, server = stop_only_replica(make_pool, prepare)
    cluster.quiet(23, lambda: is_ok(cluster))
    assert name(cluster.outside, A, "80") == "shop"
    server.close()
    for node in cluster.nodes:
        status = wait_problem(cluster, "no_healthy_container", "dns on n2 is stopping", node)
        assert status["status"] == "critical"
    run(cluster["n1"], "next", ["80"], [])
    wait_answer(cluster, A, "next")
    wait_ok(cluster)


@long
@pytest.mark.parametrize("prepare", [None, be_manager])
def test_a_stopping_container_that_has_lost_the_address_is_an_outage(make_pool, prepare):
    cluster, _, _ = stop_only_replica(make_pool, prepare, fail_open=False)
    cluster.wait_holder(None, A)
    cluster.wait_until(lambda: "20 s after its stop signal" in cluster["n1"].tool("status").stdout,
                       "the container lingers", seconds=30)
    for node in cluster.nodes:
        assert wait_problem(cluster, "no_healthy_container", "dns", node)["status"] == "critical"


@long
def test_a_manager_that_may_not_hold_the_address_does_not_hide_the_outage(make_pool):
    def prepare(node):
        node.settings["pool"]["lan"]["nodes"] = ["n2"]
        node.write_config(node.settings)
        if node.host.name == "n1":
            be_manager(node)

    cluster, _, server = stop_only_replica(make_pool, prepare)
    server.close()
    for node in cluster.nodes:
        wait_verdict(cluster, "down", node)


@long
@pytest.mark.parametrize("prepare, seconds", [(None, 15), (be_manager, 25)])
def test_a_removed_service_closes_its_port_without_an_alarm(make_pool, prepare, seconds):
    cluster, shop, server = stop_only_replica(make_pool, prepare)
    server.close()
    for node in cluster.nodes.values() if prepare else ():
        node.docker.engine.deploy("dns", {}, 0, {"vipgossip.address": A})
    cluster.quiet(seconds, lambda: is_ok(cluster))
    shop.mock.change("exited", "die", exitCode="137")
    wait_verdict(cluster, "unused")
    assert is_ok(cluster)


@long
def test_a_failed_container_is_an_outage_until_it_is_removed(make_pool):
    cluster = make_pool(2)
    shop = run_outside_swarm(cluster["n2"])
    wait_verdict(cluster, "unprotected")
    shop.change("exited", "die", exitCode="1")
    wait_verdict(cluster, "down")
    wait_problem(cluster, "no_healthy_container", "shop")
    shop.change("exited", "destroy")
    wait_verdict(cluster, "unused")
    wait_ok(cluster)


@long
def test_a_container_is_missed_while_its_node_is_away(make_pool):
    cluster = make_pool(2)
    shop = run_outside_swarm(cluster["n2"])
    wait_verdict(cluster, "unprotected")
    assert cluster["n2"].stop() == 0
    wait_verdict(cluster, "down")
    assert cluster["n1"].vip(A)["service"] == "shop"
    shop.end()
    cluster.start("n2")
    wait_verdict(cluster, "unused")


@long
def test_a_crash_loop_loses_to_a_standby_and_is_an_outage_without_one(make_pool):
    cluster = make_pool(2)
    first, second = (node.docker.engine for node in cluster.nodes.values())
    standby = second.tenant("web", A)
    for _ in range(2):
        cluster.wait_holder("n2", A)
        task = first.tenant("web", A)
        cluster.wait_holder("n1", A)
        task.change("exited", "die", exitCode="1")
    cluster.wait_holder("n2", A)
    first.tenant("web", A)
    cluster.quiet(2, lambda: cluster.holders(A) == {"n2"})
    standby.end()
    cluster.wait_holder("n1", A)
    wait_verdict(cluster, "down")
    for node in cluster.nodes:
        wait_verdict(cluster, "down", node)
        assert "web has restarted twice or more on n1" in cluster[node].vip(A)["verdict_reason"]
    wait_verdict(cluster, "unprotected")

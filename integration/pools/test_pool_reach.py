# SPDX-License-Identifier: MIT
"""If a labelled container answers on its published port, it answers on its pool address, or status
is not OK and names the cause. lab/bridges.py stands in for Docker."""
import os
import signal

import pytest

from lab import bridges, mock_docker, timing
from lab.bridges import Connection, Container, name
from lab.mock_pools import A, A6, B, PORTS, ruleset, run, wait_answer, wait_ok, wait_problem

long = pytest.mark.long


@pytest.fixture(name="pool")
def pool_fixture(make_pool):
    return make_pool


def wait_standby(cluster, vip=A):
    cluster.wait_until(lambda: (cluster["n1"].vip(vip) or {}).get("standbys"), "n2 is ready")


def drop(node, hook, match):
    node.host.ns.run("nft", f"add table inet host; add chain inet host {hook} {{ type filter hook "
                     f"{hook} priority 10; }}; add rule inet host {hook} {match} drop")


@timing.sensitive()
def test_a_container_gets_the_address_once_it_listens_and_sees_no_probe(pool):
    cluster = pool(2)
    second = Container(cluster["n2"].docker, "web2", 2, ["80"]).request("web", A, "80", None)
    cluster.wait_holder("n2", A)
    first = Container(cluster["n1"].docker, "web1", 2)
    first.publish("80", 32800)
    first.request("web", A, "80", None)
    cluster.quiet(1.5, lambda: cluster.holders(A) == {"n2"})  # n1 has probed the address too
    first.servers.listen("80", bridges.signed("web1"))
    cluster.wait_holder("n1", A)
    assert first.servers.accepted == second.servers.accepted == 0
    assert name(cluster.outside, A, "80") == "web1"


@long
@pytest.mark.parametrize("where", ["n1", "n2"])
def test_health_ranks_containers_even_of_two_names(pool, where):
    cluster = pool(2)
    first = Container(cluster["n1"].docker, "dns-1", 2, ["80"])
    first.request("dns-1", A, "80", "starting")
    wait_answer(cluster, A, "dns-1")
    wait_ok(cluster)
    first.mock.turn("unhealthy")
    wait_problem(cluster, "holder_unhealthy")
    assert name(cluster.outside, A, "80") == "dns-1"
    second = Container(cluster[where].docker, "dns-2", 3, ["80"]).request("dns-2", A, "80")
    wait_answer(cluster, A, "dns-2")
    first.mock.turn("healthy")
    wait_answer(cluster, A, "dns-1")
    first.mock.turn("unhealthy")
    wait_answer(cluster, A, "dns-2")
    second.end()
    wait_answer(cluster, A, "dns-1")
    assert cluster.dual_ms(A) == 0


@pytest.mark.parametrize("keep", [None, pytest.param("10m", marks=long)])
@pytest.mark.root("rewrite packets")
def test_a_stop_signal_moves_the_address_and_keeps_the_connections(pool, keep):
    cluster = pool(2, **({"keep_connections": keep} if keep else {}))
    first = run(cluster["n1"], "web1", 2, A)
    cluster.wait_holder("n1", A)
    run(cluster["n2"], "web2", 2, A)
    wait_standby(cluster)
    connection = Connection(cluster.outside, A, "80")
    assert connection.name() == "web1"
    first.mock.kill(signal.SIGTERM)
    wait_answer(cluster, A, "web2")
    assert connection.name() == "web1"
    first.end()
    assert connection.name(5) == "refused"


@long
@pytest.mark.parametrize("keys", [{}, {"fail_open": False, "keep_connections": "10m"}])
def test_the_only_container_finishes_its_connections(pool, keys):
    cluster = pool(**keys)
    web = run(cluster["n1"], "web", 2, A)
    wait_answer(cluster, A, "web")
    connection = Connection(cluster.outside, A, "80")
    web.mock.kill(signal.SIGTERM)
    cluster.quiet(1, lambda: connection.name() == "web")
    wait_ok(cluster)
    web.end()
    cluster.wait_holder(None, A)


@long
def test_another_node_notices_a_dead_port(pool):
    cluster = pool(2)
    n1 = cluster["n1"]
    web = run(n1, "web", 2, A)
    wait_answer(cluster, A, "web")
    drop(n1, "postrouting", f"ct original ip daddr {A}")
    assert name(cluster.outside, n1.host.v4, str(web.published["80"])) == "web"
    wait_problem(cluster, "port_unreachable", "n2 cannot connect to port 80")
    n1.host.ns.run("nft", "delete table inet host")
    wait_ok(cluster)


@long
@pytest.mark.parametrize("port", PORTS)
@pytest.mark.parametrize("hook", ["forward", "input"])
def test_a_single_host_notices_that_its_firewall_drops_clients(pool, hook, port):
    cluster = pool(prepare=lambda node: drop(node, hook, f"ct original ip daddr {A}"))
    n1 = cluster["n1"]
    run(n1, "web", 2, A)
    run(n1, "dns", 3, B)
    client = cluster.outside if hook == "forward" else Container(n1.docker, "client", 4).ns
    cluster.wait_holder("n1", A)
    wait_answer(cluster, B, "dns")
    assert [name(client, A, port, 0.1) for _ in range(2)] == ["timeout"] * 2
    wait_problem(cluster, "port_blocked", "forward" if hook == "forward" else "docker-proxy")
    n1.host.ns.run("nft", "delete table inet host")
    assert name(client, A, port) == "web"
    wait_ok(cluster)


@long
def test_a_routing_rule_that_replies_would_miss_is_named(pool):
    cluster = pool()
    n1 = cluster["n1"]
    run(n1, "web", 2, A)
    wait_answer(cluster, A, "web")
    n1.host.ns.ip("link add other up type veth peer name end", "link set end up",
                  "addr add 10.98.0.1/24 dev other", "route replace default via 10.98.0.2",
                  f"route add default via {cluster.net.hosts['client'].v4} table 7",
                  f"rule add from {A} lookup 7")
    wait_problem(cluster, "replies_misrouted", A)
    n1.host.ns.ip("rule add from 172.17.0.0/16 lookup 7")
    wait_ok(cluster)


@long
def test_a_proxied_address_follows_the_hosts_own(pool):
    cluster = pool()
    n1 = cluster["n1"]
    n1.host.ns.ip("addr add fd77::8000:0:0:5/64 dev eth0 nodad")
    run(n1, "web", 2, A6, has_v6=False)
    wait_answer(cluster, A6, "web")
    assert "fd77::8000:0:0:5" in ruleset(n1)
    n1.host.ns.ip("addr del fd77::8000:0:0:5/64 dev eth0")
    for port in PORTS:
        wait_answer(cluster, A6, "web", port)


@long
@pytest.mark.parametrize("command", [f"addr add {A}/16 dev eth0", f"route replace default via {A}"])
def test_the_address_of_the_host_or_its_gateway_is_not_free_and_gets_no_rules(pool, command):
    cluster = pool()
    n1 = cluster["n1"]
    wait_ok(cluster)
    n1.host.ns.ip(command)
    cluster.wait_until(lambda: n1.vip(A)["reserved"], "the address is reserved")
    assert f"Free addresses: {B}, " in n1.tool("status").stdout
    run(n1, "web", 2, A)
    cluster.wait_until(lambda: "label_reserved_address" in n1.status()["problem_codes"],
                       "status names the address")
    cluster.quiet(3, lambda: n1.vip(A)["verdict"] != "down")
    assert "vipgossip" not in ruleset(n1)
    assert name(cluster.outside, A, "22", 0.2) == ("host" if "addr" in command else "timeout")


@long
def test_a_service_that_is_down_is_critical_until_it_is_removed(pool):
    cluster = pool(2)
    manager, worker = (node.docker.engine for node in cluster.nodes.values())
    task = worker.tenant("web", A)
    cluster.wait_holder("n2", A)
    task.change("restarting", "die")
    assert wait_problem(cluster, "no_healthy_container", "web")["status"] == "critical"
    task.change("exited", "stop")
    wait_ok(cluster)
    manager.deploy("web", {}, visible={"vipgossip.address": A})
    assert wait_problem(cluster, "no_healthy_container", "no task", "n2")["status"] == "critical"
    assert cluster["n2"].vip(A)["service"] == "web"
    manager.deploy("web", {}, replicas=0, visible={"vipgossip.address": A})
    wait_ok(cluster)


@long
def test_mappings_up_to_the_limit_fit_and_the_next_waits_for_room(pool):
    cluster = pool(address=["fd77::101-fd77::105"])
    n1, tasks = cluster["n1"], []
    replicas = [Container(n1.docker, "web", number, ["80"]) for number in range(2, 18)]
    for service, count in enumerate((16, 16, 16, 16, 7), 1):
        for replica in replicas[:count]:
            replica.published.update({str(port): 40000 + port for port in range(81, 112)})
            tasks.append(replica.request(f"s{service}", f"fd77::10{service}", "80-111").mock)
        wait_answer(cluster, f"fd77::10{service}", "web")
    wait_ok(cluster)
    replicas[7].request("s5", "fd77::105", "80-111")
    wait_problem(cluster, "ports_not_mapped", "limit of 2300 pairs")
    tasks[0].end()
    wait_answer(cluster, "fd77::105", "web")


@long
def test_a_prefix_that_may_be_meant_as_a_block_is_logged(pool):
    cluster = pool(address=[f"{A}/28", "10.77.0.110-10.77.0.111/16"])
    cluster.wait_until(lambda: f"{A} is one address" in cluster["n1"].log_text(), "a warning")
    assert cluster["n1"].log_text().count("is one address") == 1


@long
def test_a_forgotten_ports_label_is_suggested(pool):
    cluster = pool()
    task = cluster["n1"].docker.engine.create("web", A, "80,53/udp")
    del task.labels["vipgossip.ports"]
    task.start()
    assert 'vipgossip.ports: "53/udp,80"' in \
        wait_problem(cluster, "label_no_ports")["problem_remedies"][0]


@long
def test_a_first_list_that_arrives_during_a_ping_counts(pool, monkeypatch):
    def prepare(node):
        node.docker.engine.tenant("web", A)
        node.docker.engine.list_seconds = 0.8

    def slow_ping(handler, status, body):
        if body == b"OK":
            mock_docker.time.sleep(0.4)
        reply(handler, status, body)

    reply = mock_docker.Handler.reply
    monkeypatch.setattr(mock_docker.Handler, "reply", slow_ping)
    pool(prepare=prepare).wait_holder("n1", A, seconds=10)


@long
@pytest.mark.parametrize("path", ["/containers/json", "/images/sha256:1/json",
                                  "/networks/docker_gwbridge"])
def test_a_request_that_hangs_is_reported_and_costs_no_address(pool, path):
    cluster = pool()
    engine = cluster["n1"].docker.engine
    engine.tenant("web", A)
    cluster.wait_holder("n1", A)
    engine.hanging.add(path)
    task = engine.create("dns", B, "80")
    task.attach("overlay", "172.19.0.2")
    task.image = "sha256:1"
    task.start()
    wait_problem(cluster, "docker_unreadable", "but not to /" + path.split("/")[1])
    assert cluster.holders(A) == {"n1"}


@long
def test_the_daemon_exits_if_its_mount_of_the_socket_is_outdated(pool):
    def prepare(node):
        """As in a container, the daemon sees a mount of the socket's file."""
        mounted, command = node.directory / "mounted.sock", node.command()
        mounted.touch()
        node.settings["pool"]["lan"]["docker_socket"] = str(mounted)
        node.write_config(node.settings)
        node.command = lambda: ["unshare", "--mount", "sh", "-ec",
                                'mount --bind "$1" "$2"; shift 2; exec "$@"', "sh",
                                str(node.docker.engine.path), str(mounted), *command]

    cluster = pool(prepare=prepare)
    n1 = cluster["n1"]
    n1.docker.engine.tenant("web", A)
    cluster.wait_holder("n1", A)
    n1.docker.engine.close()
    os.unlink(n1.docker.engine.path)
    wait_problem(cluster, "docker_unreadable", "replaced its socket")
    cluster.wait_until(lambda: not n1.pids(), "the daemon exits", seconds=30)
    n1.assert_exit(1)
    assert "mount of Docker's socket is outdated" in n1.log_text()

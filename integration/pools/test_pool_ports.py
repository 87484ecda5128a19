# SPDX-License-Identifier: MIT
"""The ports of pool addresses, judged by real clients. lab/bridges.py stands in for Docker."""
import collections
import errno
import os
import signal
import sys
import threading

import pytest

from lab import bridges, moves, network, paths, safety, timing
from lab.bridges import Connection, Container, ask, name
from lab.mock_pools import A, A6, B, B6, LABEL, PORTS, ruleset, run, wait_answer

FAMILIES = pytest.mark.parametrize("vip", [A, A6])
long = pytest.mark.long


def udp_clients(vip, *hosts):
    """Each keeps its source port. The source is explicit, or the holder would choose the VIP."""
    return [Connection(host.ns, vip, "53/udp", host.v6 if ":" in vip else host.v4)
            for host in hosts]


class Hammer:
    """Opens new connections all the time, and counts who answers."""

    def __init__(self, ns, vip):
        self.names = collections.Counter()
        self.runs = True
        self.thread = threading.Thread(target=self.run, args=(ns, vip), daemon=True)

    def run(self, ns, vip):
        pause = threading.Event()
        while self.runs:
            self.names.update(name(ns, vip, port, 0.02) for port in PORTS)
            pause.wait(0.001)

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.runs = False
        self.thread.join()

    def services(self):
        return set(self.names) - {"refused", "timeout"}


@pytest.mark.parametrize("filters_bridges", [True, pytest.param(False, marks=long)])
@pytest.mark.main_path
@timing.sensitive()
def test_every_client_reaches_the_service_of_its_address(make_pool, filters_bridges):
    cluster = make_pool(2, docker={"filters_bridges": filters_bridges})
    n1, n2, client = cluster["n1"], cluster["n2"], cluster.net.hosts["client"]
    web = run(n1, "web", 2, f"{A},{A6}")
    dns = run(n1, "dns", 2, f"{B},{B6}", bridge="docker_gwbridge")
    neighbour = Container(n1.docker, "neighbour", 3)
    for vip in (A, B, A6, B6):
        cluster.wait_holder("n1", vip)
    far = run(n2, "web2", 2, f"{A},{A6}")
    cluster.wait_until(lambda: A in ruleset(n2), "n2 has its own mapping")

    for port in PORTS:
        for vip, service in ((A, "web"), (B, "dns"), (A6, "web"), (B6, "dns")):
            source = client.v6 if ":" in vip else client.v4
            assert ask(client.ns, vip, port) == f"{service} {source}"
            for one in (n1.host, web, dns, neighbour, n2.host, far):
                assert name(one.ns, vip, port) == service, (one.ns.name, vip, port)
        assert name(client.ns, n1.host.v4, port) == "host"

    published = str(web.published["80"])
    assert name(client.ns, n1.host.v4, published) == "web"
    for vip in (A, A6):
        for one in (client, n1.host, neighbour):
            for port in ("22", published, f"{web.published['53/udp']}/udp"):
                assert name(one.ns, vip, port) == "refused", (one.ns.name, vip, port)
        client.ns.run("ping", "-c1", "-W2", vip)
    answering = bridges.Servers(client.ns)
    cluster.closers.append(answering.close)
    answering.listen("81", bridges.signed("client"))
    assert Connection(n1.host.ns, client.v4, "81", source=A).ask() == f"client {A}"


@long
@pytest.mark.parametrize("filters_bridges", [True, False])
def test_without_docker_proxy_containers_reach_the_service_directly(make_pool, filters_bridges):
    cluster = make_pool(docker={"has_proxy": False, "filters_bridges": filters_bridges})
    n1 = cluster["n1"]
    web = run(n1, "web", 2, f"{A},{A6}")
    neighbour = Container(n1.docker, "neighbour", 3)
    for vip in (A, A6):
        wait_answer(cluster, vip, "web")
        for port in PORTS:
            for one in (n1.host, web, neighbour):
                assert name(one.ns, vip, port) == "web", (one.ns.name, vip, port)


@long
def test_ipv6_address_of_an_ipv4_container_goes_through_docker_proxy(make_pool):
    cluster = make_pool()
    n1 = cluster["n1"]
    run(n1, "web", 2, A6, has_v6=False)
    neighbour = Container(n1.docker, "neighbour", 3)
    cluster.wait_holder("n1", A6)
    for ns in (cluster.outside, n1.host.ns, neighbour.ns):
        assert [name(ns, A6, port) for port in (*PORTS, "22")] == ["web", "web", "refused"], ns.name


@long
@FAMILIES
def test_clients_keep_their_address_if_the_lan_interface_is_a_bridge(make_pool, vip):
    def enslave(node):
        host = node.host
        host.ns.ip("addr flush dev eth0", f"link add br0 address {host.mac} type bridge",
                   "link set eth0 master br0", "link set br0 up", f"addr add {host.v4}/16 dev br0",
                   f"addr add {host.v6}/64 dev br0 nodad")

    cluster = make_pool(prepare=enslave)
    client = cluster.net.hosts["client"]
    run(cluster["n1"], "web", 2, vip)
    wait_answer(cluster, vip, "web")
    assert ask(client.ns, vip, "80") == f"web {client.v6 if ':' in vip else client.v4}"


@timing.sensitive()
def test_replicas_share_connections_and_their_changes_disturb_no_other(make_pool):
    cluster = make_pool()
    n1, outside = cluster["n1"], cluster.outside
    first = run(n1, "web1", 2, A)
    wait_answer(cluster, A, "web1")
    old = {port: Connection(outside, A, port) for port in PORTS}
    assert [one.name() for one in old.values()] == ["web1", "web1"]

    run(n1, "web2", 3, A)
    run(n1, "dns", 4, B)
    wait_answer(cluster, A, "web2")
    wait_answer(cluster, B, "dns")
    for port in PORTS:
        assert collections.Counter(name(outside, A, port) for _ in range(10)) == {"web1": 5,
                                                                                  "web2": 5}
    assert [one.name() for one in old.values()] == ["web1", "web1"]
    opened = {one.name(): one for one in (Connection(outside, A, "80") for _ in range(2))}

    first.mock.kill(signal.SIGTERM)
    cluster.wait_until(lambda: old["53/udp"].name() == "web2", "the UDP client follows")
    assert {name(outside, A, "80") for _ in range(4)} == {"web2"}
    assert old["80"].name() == "web1"

    first.end()
    Container(n1.docker, "stranger", 2, PORTS)
    assert old["80"].name() == "refused"
    assert opened["web2"].name() == "web2"


@long
@FAMILIES
def test_the_host_never_answers_while_the_address_comes_and_goes(make_pool, vip):
    cluster = make_pool()
    n1 = cluster["n1"]
    cluster.outside.ip(f"neigh replace {vip} lladdr {n1.host.mac} dev eth0 nud permanent")
    with Hammer(cluster.outside, vip) as hammer:
        for _ in range(2):
            web = run(n1, "web", 2, vip)
            wait_answer(cluster, vip, "web")
            web.end()
            cluster.wait_holder(None, vip)
        run(n1, "web", 2, vip)
        wait_answer(cluster, vip, "web")
        assert n1.stop() == 0
    assert hammer.services() == {"web"}
    assert "vipgossip" not in ruleset(n1)


@long
@pytest.mark.parametrize("process", ["conns", "keeper", "engine", "checker", "parent"])
def test_the_host_never_answers_after_one_process_is_killed(make_pool, process):
    cluster = make_pool()
    n1 = cluster["n1"]
    run(n1, "web", 2, A)
    wait_answer(cluster, A, "web")
    pids = n1.pids()
    with Hammer(cluster.outside, A) as hammer:
        cluster.wait_until(hammer.services, "the client is served")
        os.kill(n1.pid_of(process) or pids[0], signal.SIGKILL)
        if process == "checker":
            run(n1, "dns", 3, B)
            wait_answer(cluster, B, "dns")
        else:
            assert network.wait_gone(pids)
            cluster.wait_holder(None, A)
    assert hammer.services() == {"web"}


@safety.critical()
def test_a_loss_of_docker_interrupts_nothing_and_sends_nobody_to_another_service(make_pool):
    cluster = make_pool()
    n1, outside = cluster["n1"], cluster.outside
    web = run(n1, "web", 2, A)
    run(n1, "six", 4, A6, has_v6=False)
    neighbour = Container(n1.docker, "neighbour", 3)
    wait_answer(cluster, A, "web")
    wait_answer(cluster, A6, "six")
    connection, changes = Connection(outside, A, "80"), cluster.changes(A)
    assert connection.name() == "web"
    n1.docker.engine.overrides["/_ping"] = (502, b"")
    n1.docker.engine.emit(None)
    cluster.wait_holder(None, A6)  # its port of docker-proxy may go to another container
    assert {connection.name(), *(name(ns, A, port) for port in PORTS
                                 for ns in (outside, n1.host.ns, neighbour.ns))} == {"web"}
    assert cluster.changes(A) == changes

    web.end()
    Container(n1.docker, "other", 2, PORTS)
    assert {name(ns, A, port, 0.1) for port in PORTS
            for ns in (outside, neighbour.ns)} <= {"refused", "timeout"}
    n1.docker.engine.overrides.clear()
    cluster.wait_holder(None, A)
    wait_answer(cluster, A6, "six")


@safety.critical()
@pytest.mark.parametrize("vip", [A, pytest.param(A6, marks=long)])
def test_a_frozen_or_killed_daemon_sends_nobody_to_another_service(make_pool, vip):
    cluster = make_pool(kernel_lease="20s" if vip == A else "off")
    n1, outside = cluster["n1"], cluster.outside
    web = run(n1, "web", 2, vip)
    wait_answer(cluster, vip, "web")
    flows = udp_clients(vip, cluster.net.hosts["client"], n1.host)
    assert [flow.name() for flow in flows] == ["web", "web"]
    n1.host.ns.run("nft", "flush", "ruleset")
    n1.docker.write_firewall()
    assert name(outside, vip, "80") == "web"
    cluster.wait_until(lambda: "vipgossip-guard" in ruleset(n1), "the guard is back")
    assert ("meta time" in ruleset(n1)) == (vip == A)

    n1.kill(signal.SIGSTOP)
    web.end()
    stranger = Container(n1.docker, "stranger", 2, PORTS)
    assert name(outside, n1.host.v6 if ":" in vip else n1.host.v4,
                str(stranger.published["80"])) == "stranger"
    assert {name(outside, vip, "80", 0.1), *(flow.name(0.1) for flow in flows)} == {"timeout"}

    n1.kill()
    assert cluster.holders(vip) == {"n1"}
    for ns in (outside, n1.host.ns, stranger.ns):
        assert {name(ns, vip, port) for port in (*PORTS, "22")} == {"refused"}
    assert {flow.name(0.2) for flow in flows} <= {"refused", "timeout"}

    n1.start()
    cluster.wait_until(lambda: "vipgossip" not in ruleset(n1), "the guard is removed")
    run(n1, "web", 3, vip)
    cluster.wait_until(lambda: {flow.name(0.2) for flow in flows} == {"web"}, "UDP clients follow")


@pytest.mark.parametrize("vip", [A, pytest.param(A6, marks=long)])
@pytest.mark.root("rewrite packets")
@timing.sensitive()
def test_a_drain_keeps_connections_and_udp_clients_follow(make_pool, vip):
    cluster = make_pool(2, keep_connections="1m")
    n1, n2, outside = cluster["n1"], cluster["n2"], cluster.outside
    first = run(n1, "web1", 2, vip)
    cluster.wait_holder("n1", vip)
    run(n2, "web2", 2, vip)
    cluster.wait_until(lambda: (n1.vip(vip) or {}).get("standbys"), "n2 is ready")
    kept, doomed = Connection(outside, vip, "80"), Connection(outside, vip, "80")
    flows = udp_clients(vip, *cluster.net.hosts.values())
    assert {one.name() for one in (kept, doomed, *flows)} == {"web1"}

    with Hammer(outside, vip) as hammer:
        assert n1.tool("drain").returncode == 0
        cluster.wait_holder("n2", vip)
        cluster.wait_until(lambda: {flow.name(0.2) for flow in flows} == {"web2"}, "UDP follows")
    assert hammer.services() <= {"web1", "web2"}
    assert name(outside, vip, "80") == "web2"
    assert kept.name() == "web1"

    first.end()
    assert doomed.name(5) == "refused"


@long
@FAMILIES
def test_after_a_failover_the_next_packet_is_reset(make_pool, vip):
    cluster = make_pool(2)
    n1 = cluster["n1"]
    first = run(n1, "web1", 2, vip)
    cluster.wait_holder("n1", vip)
    run(cluster["n2"], "web2", 2, vip)
    connection = Connection(cluster.outside, vip, "80")
    assert connection.name() == "web1"
    first.mock.pause()
    wait_answer(cluster, vip, "web2")
    assert connection.name() == "refused"


@long
def test_udp_client_follows_to_a_container_with_the_same_fixed_host_port(make_pool):
    cluster = make_pool()
    n1 = cluster["n1"]
    replicas = [Container(n1.docker, f"dns{number}", number, ["5353/udp"]) for number in (2, 3)]
    replicas[1].published["5353/udp"] = 5353
    replicas[0].request("dns", A, "5353/udp")
    wait_answer(cluster, A, "dns2", "5353/udp")
    flow = Connection(cluster.outside, A, "5353/udp")
    assert flow.name() == "dns2"
    replicas[1].request("dns", A, "5353/udp")
    wait_answer(cluster, A, "dns3", "5353/udp")
    replicas[0].end()
    cluster.wait_until(lambda: flow.name(0.2) == "dns3", "the UDP client follows")


@long
@FAMILIES
def test_kept_connections_outlive_the_daemon_and_see_their_end(make_pool, vip):
    cluster = make_pool(2, keep_connections="10m")
    n1, n2 = cluster["n1"], cluster["n2"]
    first = run(n1, "web1", 2, vip)
    cluster.wait_holder("n1", vip)
    run(n2, "web2", 2, vip)
    cluster.wait_until(lambda: (n1.vip(vip) or {}).get("standbys"), "n2 is ready")
    connection = Connection(cluster.outside, vip, "80")
    assert connection.name() == "web1"
    assert n1.tool("drain").returncode == 0
    cluster.wait_holder("n2", vip)
    assert n1.stop() == 0
    assert connection.name() == "web1"

    n1.start()
    cluster.wait_until(lambda: connection.name() != "web1" or "vipgossip-ports" in ruleset(n1),
                       "n1 has its mapping again")
    assert connection.name() == "web1"
    assert n1.stop() == 0
    first.servers.close()
    assert connection.socket.recv(1) == b""


@long
@pytest.mark.two_holders("a partition")
def test_tickle_wakes_the_idle_clients_of_a_mapped_port(make_pool):
    cluster = make_pool(2, tickle=True)
    n1 = cluster["n1"]
    run(n1, "web1", 2, A)
    cluster.wait_holder("n1", A)
    run(cluster["n2"], "web2", 2, A)
    connection = Connection(cluster.outside, A, "80")
    assert connection.name() == "web1"
    cluster.quiet(2.5, lambda: cluster.holders(A) == {"n1"})  # the list goes out once a second
    cluster.net.isolate("n1")
    connection.socket.settimeout(10)
    with pytest.raises(ConnectionResetError):
        connection.socket.recv(1)


@long
@pytest.mark.parametrize("keep", ["0s", None, "1m"])
def test_a_drain_leaves_no_client_on_a_node_hanging(make_pool, keep):
    cluster = make_pool(2, **({"keep_connections": keep} if keep else {}))
    n1, n2 = cluster["n1"], cluster["n2"]
    run(n1, "web1", 2, A)
    cluster.wait_holder("n1", A)
    run(n2, "web2", 2, A)
    cluster.wait_until(lambda: (n1.vip(A) or {}).get("standbys"), "n2 is ready")
    clients = {"outside": cluster.outside, "n1": n1.host.ns, "n2": n2.host.ns,
               "in n1": Container(n1.docker, "one", 3).ns,
               "in n2": Container(n2.docker, "other", 3).ns}
    connections = {where: Connection(ns, A, "80") for where, ns in clients.items()}
    assert {one.name() for one in connections.values()} == {"web1"}
    assert n1.tool("drain").returncode == 0
    cluster.wait_holder("n2", A)
    answers = {where: one.name(5) for where, one in connections.items()}
    assert set(answers.values()) <= {"web1", "refused"}, answers
    assert {name(ns, A, "80") for ns in clients.values()} == {"web2"}


@pytest.mark.parametrize("vip, keep", [
    (A, {"keep_connections": "1m"}), pytest.param(A6, {"keep_connections": "1m"}, marks=long),
    pytest.param(A, {"tickle": True}, marks=long)])
@pytest.mark.root("rewrite packets")
@timing.sensitive()
def test_a_drain_leaves_no_waiting_client_on_the_new_holder_hanging(make_pool, vip, keep):
    cluster = make_pool(2, **keep)
    n1, n2 = cluster["n1"], cluster["n2"]
    run(n1, "web1", 2, vip)
    cluster.wait_holder("n1", vip)
    run(n2, "web2", 2, vip)
    cluster.wait_until(lambda: (n1.vip(vip) or {}).get("standbys"), "n2 is ready")
    clients = [Container(n2.docker, "other", 3).ns, n2.host.ns]
    connections = [Connection(ns, vip, "80") for ns in clients]
    assert {one.name() for one in connections} == {"web1"}
    if "tickle" in keep:
        cluster.quiet(2.5, lambda: cluster.holders(vip) == {"n1"})  # until the list has gone out
    assert n1.tool("drain").returncode == 0
    cluster.wait_holder("n2", vip)
    container, host = connections
    assert moves.waiting([container], 15) == [moves.RESET]
    if vip == A6:  # the host's own IPv6 socket still reaches the former holder
        assert host.name() == "web1"
    else:
        assert moves.waiting([host], 15) == [moves.RESET]
    assert {name(ns, vip, "80") for ns in clients} == {"web2"}


@long
@pytest.mark.parametrize("ports", [LABEL, None])
def test_the_next_service_waits_until_the_address_has_left(make_pool, ports):
    cluster = make_pool(kernel_lease="20s")
    n1 = cluster["n1"]
    web = run(n1, "web", 2, A)
    wait_answer(cluster, A, "web")
    Container(n1.docker, "next", 3, PORTS).request("next", A, ports)
    stalled = [n1.keeper_pid(), n1.engine_pid()]
    network.kill(stalled, signal.SIGSTOP)
    with Hammer(cluster.outside, A) as hammer:
        web.end()
        wait_answer(cluster, A, "refused")
        cluster.quiet(0.3, lambda: cluster.holders(A) == {"n1"})
    assert hammer.services() <= {"web"}
    network.kill(stalled, signal.SIGCONT)
    wait_answer(cluster, A, "next" if ports else "host")


@long
def test_the_largest_mapping_fits_and_is_written_only_once(make_pool):
    cluster = make_pool()
    n1 = cluster["n1"]
    label = ",".join(["53/udp", *map(str, range(80, 111))])
    replicas = [Container(n1.docker, f"web{number}", number, PORTS) for number in range(2, 18)]
    for container in replicas:
        container.published.update({str(port): next(n1.docker.engine.host_ports)
                                    for port in range(81, 111)})
        container.request("web", A, label)
    cluster.wait_until(lambda: {name(cluster.outside, A, "80", 0.2) for _ in replicas}
                       == {one.title for one in replicas}, "all replicas answer")

    def handles():
        return n1.host.ns.run("nft", "--handle", "list", "ruleset")

    before = cluster.wait_until(lambda: (one := handles()) == handles() and one, "rules at rest")
    cluster.quiet(1, lambda: handles() == before)


@long
def test_an_address_changes_between_plain_and_mapped(make_pool):
    cluster = make_pool()
    n1, outside = cluster["n1"], cluster.outside
    plain = Container(n1.docker, "web", 2).request("web", A, None)
    wait_answer(cluster, A, "host")
    assert "vipgossip" not in ruleset(n1)
    flow, connection = Connection(outside, A, "53/udp"), Connection(outside, A, "80")
    assert flow.name() == connection.name() == "host"

    mapped = run(n1, "web", 3, A)
    plain.end()
    wait_answer(cluster, A, "web")
    assert connection.name() == "refused"
    cluster.wait_until(lambda: flow.name() == "web", "the UDP client follows")

    mapped.end()
    Container(n1.docker, "web", 2).request("web", A, None)
    wait_answer(cluster, A, "host")
    assert name(n1.host.ns, A, "53/udp") == "host"
    assert "vipgossip" not in ruleset(n1)


@long
@FAMILIES
def test_a_smaller_mtu_on_the_path_is_discovered(make_pool, vip):
    cluster = make_pool()
    n1, router = cluster["n1"], cluster.net.hosts["client"]
    far = cluster.net.add_host("far", 201)
    router.ns.sysctl(net__ipv4__ip_forward=1, net__ipv6__conf__all__forwarding=1)
    far.ns.ip("link del eth0", f"link add eth0 type veth peer name far netns {router.ns.name}",
              "link set eth0 up", "addr add 10.99.0.2/24 dev eth0",
              "addr add fd99::2/64 dev eth0 nodad", "route add default via 10.99.0.1",
              "route add default via fd99::1")
    router.ns.ip("link set far up", "addr add 10.99.0.1/24 dev far",
                 "addr add fd99::1/64 dev far nodad",
                 "route add 10.99.0.2 dev far mtu lock 1300",
                 "route add fd99::2 dev far mtu lock 1300")
    n1.host.ns.ip(f"route add 10.99.0.0/24 via {router.v4}", f"route add fd99::/64 via {router.v6}")
    web = run(n1, "web", 2, vip)
    web.ns.ip("link set eth0 gso_max_segs 1")
    wait_answer(cluster, vip, "web")
    connection = Connection(far.ns, vip, "80")
    assert connection.ask(5, size=20000).startswith("web ")
    assert "mtu 1300" in web.ns.run("ip", "route", "get", connection.socket.getsockname()[0])


@long
def test_a_saved_ruleset_can_be_restored_and_does_no_harm(make_pool):
    cluster = make_pool()
    n1 = cluster["n1"]
    web = run(n1, "web", 2, f"{A},{A6}")
    wait_answer(cluster, A, "web")
    wait_answer(cluster, A6, "web")
    saved = "flush ruleset\n" + ruleset(n1)
    n1.host.ns.run("nft", "-f", "-", stdin=saved)
    assert name(cluster.outside, A, "80") == "web"

    web.end()
    Container(n1.docker, "web", 3).request("web", A, None)
    wait_answer(cluster, A, "host")
    n1.host.ns.run("nft", "-f", "-", stdin=saved)
    wait_answer(cluster, A, "host")

    assert n1.stop() == 0
    n1.host.ns.run("nft", "-f", "-", stdin=saved)
    assert "vipgossip-ports" not in ruleset(n1)
    n1.host.add_address(f"{A}/32")
    assert name(cluster.outside, A, "22") == "refused"
    # The guard as it is a few minutes later.
    before, _, after = saved.partition('meta time > "')
    n1.host.ns.run("nft", "-f", "-", stdin=f'{before}meta time > "2020{after[4:]}')
    assert name(cluster.outside, A, "22") == "host"
    n1.host.ns.run(str(paths.BUILD / "vipgossipd"), "--cleanup")
    assert "vipgossip" not in ruleset(n1)


@long
def test_mappings_outlast_the_checker_and_end_with_their_pool(make_pool):
    cluster = make_pool()
    n1 = cluster["n1"]
    run(n1, "web", 2, A)
    wait_answer(cluster, A, "web")
    connection, checker = Connection(cluster.outside, A, "80"), n1.pid_of("checker")
    assert connection.name() == "web"
    os.kill(checker, signal.SIGKILL)
    assert network.wait_gone([checker])
    assert name(cluster.outside, A, "80") == "web"
    run(n1, "dns", 3, B)
    wait_answer(cluster, B, "dns")
    wait_answer(cluster, A, "web")
    assert connection.name() == "web"

    with Hammer(cluster.outside, A) as hammer:
        n1.write_config({**cluster.config, "vip": {"web": {"address": ["10.77.0.100"]}}})
        assert n1.tool("reload").returncode == 0
        cluster.wait_until(lambda: "vipgossip" not in ruleset(n1), "the tables are gone")
    assert hammer.services() <= {"web"}
    n1.write_config(n1.settings)
    assert n1.tool("reload").returncode == 0
    wait_answer(cluster, A, "web")


def mistakes(node):
    found = (node.status() or {}).get("label_mistakes", [])
    return {(one["kind"], one["service"]) for one in found}


@long
@pytest.mark.parametrize("target", ["10.77.0.200", "10.77.0.1", "172.17.0.1", "172.17.0.9", B,
                                    "127.0.0.1", "224.0.0.1", "169.254.0.1"])
def test_only_a_container_on_a_local_bridge_is_accepted(make_pool, target):
    cluster = make_pool()
    n1 = cluster["n1"]
    liar = n1.docker.engine.create("liar", A, "80")
    liar.attach("bridge", target)
    liar.start()
    run(n1, "dns", 2, B)
    wait_answer(cluster, B, "dns")
    cluster.wait_until(lambda: ("not_mapped", "liar") in mistakes(n1), "the refusal is reported")
    assert cluster.holders(A) == set()


@long
def test_a_published_port_cannot_lead_to_a_privileged_port_of_the_host(make_pool):
    cluster = make_pool()
    n1 = cluster["n1"]
    web = Container(n1.docker, "web", 2, ["80"])
    web.published["80"] = 22
    web.request("web", A, "80")
    wait_answer(cluster, A, "web")
    assert name(Container(n1.docker, "neighbour", 3).ns, A, "80") == "web"


@long
def test_without_nftables_only_addresses_without_ports_are_served(make_pool):
    def refuse(node):
        command = node.command()
        node.command = lambda: [sys.executable, os.path.dirname(bridges.__file__) +
                                "/refuse_netlink.py", "12", str(errno.EPROTONOSUPPORT), *command]

    cluster = make_pool(prepare=refuse)
    n1 = cluster["n1"]
    run(n1, "web", 2, A)
    Container(n1.docker, "plain", 3).request("plain", B, None)
    wait_answer(cluster, B, "host")
    cluster.wait_until(lambda: ("not_mapped", "web") in mistakes(n1), "the refusal is reported")
    assert cluster.holders(A) == set()

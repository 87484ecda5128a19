# SPDX-License-Identifier: MIT
"""vipgossip.egress, judged by a partner on the LAN. lab/bridges.py stands in for Docker, so these
tests also run in scripts/guest. test_docker_egress.py has those with real engines."""
import json
import re
import signal
import socket
import time

import pytest

from lab import bridges, paths, safety, timing
from lab.bridges import Connection, Container
from lab.mock_pools import A, A6

TCP, UDP = "25", "25/udp"
FAMILIES = pytest.mark.parametrize("vip", [A, A6])
long = pytest.mark.long


class Site:
    """A cluster with the pool address `vip`, and a partner that tells each client its address."""

    def __init__(self, cluster, vip):
        self.cluster, self.vip, self.partner = cluster, vip, cluster.net.hosts["client"]
        self.seen = []
        servers = bridges.Servers(self.partner.ns)
        cluster.closers.append(servers.close)
        for port in (TCP, UDP):
            servers.listen(port, self.answer)

    def answer(self, client):
        self.seen.append(client)
        return client.encode()

    def address(self, host):
        return host.v6 if ":" in self.vip else host.v4

    def run(self, node, number=2, **options):
        container = Container(node.docker, "mail", number, [TCP], **options)
        return container.request("mail", self.vip, TCP, labels={"vipgossip.egress": "yes"})

    def connect(self, container, port):
        connection = Connection(container.ns, self.address(self.partner), port)
        self.cluster.closers.append(connection.close)
        return connection

    def bind(self, ns, port):
        with ns.inside():
            one = socket.socket(socket.AF_INET6 if ":" in self.vip else socket.AF_INET,
                                socket.SOCK_DGRAM)
        self.cluster.closers.append(one.close)
        one.settimeout(bridges.TIMEOUT)
        one.bind(("", port))
        return one

    def source(self, container):
        return bridges.ask(container.ns, self.address(self.partner), TCP)

    def subscribe(self, container):
        """Returns an idle TCP connection from the pool address."""
        connection = self.connect(container, TCP)
        assert connection.ask() == self.vip
        return connection

    def wait_holders(self, *names):
        self.cluster.wait_until(lambda: self.cluster.holders(self.vip) == set(names),
                                f"the holders are {names}")

    def wait_flow(self, flow, source):
        self.cluster.wait_until(lambda: flow.ask(0.2) == source, f"the flow comes from {source}")

    def serve(self, node, number=2):
        """Returns a container and its UDP flow, once that comes from the pool address."""
        container = self.run(node, number)
        flow = self.connect(container, UDP)
        self.wait_flow(flow, self.vip)
        return container, flow

    def wait_problem(self, node, text):
        self.cluster.wait_until(
            lambda: any(text in one for one in (node.status() or {}).get("problems", [])), text)
        self.cluster.wait_until(lambda: bridges.name(self.partner.ns, self.vip, TCP) == "mail",
                                "the address is served")
        assert "egress_unavailable" in node.status()["problem_codes"]
        assert not node.vip(self.vip)["egress"]


@pytest.fixture
def make_site(make_pool):
    return lambda vip, nodes=1, **keys: Site(make_pool(nodes, address=[vip], **keys), vip)


def assert_reset(connection, seconds=bridges.TIMEOUT):
    """The container learns of the end although it only receives."""
    connection.socket.settimeout(seconds)
    with pytest.raises(ConnectionResetError):
        connection.socket.recv(1)


def ruleset(node):
    return node.host.ns.run("nft", "list", "ruleset")


@pytest.mark.parametrize("vip, filters_bridges", [
    (A, True), (A6, False), pytest.param(A, False, marks=long), pytest.param(A6, True, marks=long)])
@pytest.mark.main_path
@timing.sensitive()
def test_only_the_replica_on_the_holder_has_the_address(make_site, vip, filters_bridges):
    site = make_site(vip, 2, docker={"filters_bridges": filters_bridges})
    n1, n2 = site.cluster["n1"], site.cluster["n2"]
    first, first_udp = site.serve(n1)
    second = site.run(n2)
    site.cluster.wait_until(lambda: n1.vip(vip)["standbys"] == 1, "n2 stands by")
    first_tcp, second_tcp = site.connect(first, TCP), site.connect(second, TCP)
    second_udp = site.connect(second, UDP)
    assert first_tcp.ask() == vip
    assert second_tcp.ask() == second_udp.ask() == site.address(n2.host)
    assert site.source(Container(n1.docker, "neighbour", 3)) == site.address(n1.host)
    assert n1.vip(vip)["egress"] and n2.vip(vip)["egress"]

    assert n1.tool("drain").returncode == 0
    site.wait_flow(second_udp, vip)
    site.wait_flow(first_udp, site.address(n1.host))
    assert_reset(first_tcp)
    assert second_tcp.ask() == site.address(n2.host)
    assert [node.vip(vip)["egress_bypassing"] for node in (n1, n2)] == [None, 1]
    assert (site.source(first), site.source(second)) == (site.address(n1.host), vip)
    assert "snat" not in ruleset(n1)


@long
@FAMILIES
@pytest.mark.root("keeps connections")
def test_a_former_holder_keeps_its_clients_and_answers_the_new_one(make_site, vip):
    site = make_site(vip, 2, keep_connections="1m")
    n1, n2 = site.cluster["n1"], site.cluster["n2"]
    first, first_udp = site.serve(n1)
    second = site.run(n2)
    site.cluster.wait_until(lambda: n1.vip(vip)["standbys"] == 1, "n2 stands by")
    incoming, outgoing = Connection(site.partner.ns, vip, TCP), site.connect(first, TCP)
    assert (incoming.name(), outgoing.ask()) == ("mail", vip)

    assert n1.tool("drain").returncode == 0
    site.wait_flow(site.connect(second, UDP), vip)
    assert site.source(second) == vip
    site.wait_flow(first_udp, site.address(n1.host))
    assert (incoming.name(), outgoing.ask()) == ("mail", "refused")
    assert site.source(first) == site.address(n1.host)
    n2.host.ns.ip("neigh flush dev eth0")
    assert bridges.ask(second.ns, site.address(n1.host), "22") == f"host {vip}"
    assert bridges.ask(second.ns, site.address(n1.host), str(first.published[TCP])) == f"mail {vip}"


@long
@FAMILIES
def test_a_stopping_replica_keeps_the_address_but_not_its_udp_port(make_site, vip):
    site = make_site(vip)
    n1 = site.cluster["n1"]
    (old, _), (new, _) = site.serve(n1), site.serve(n1, 3)
    old_tcp = site.subscribe(old)
    old_udp, new_udp, partner = (site.bind(one.ns, 5060) for one in (old, new, site.partner))

    def have_own_port():
        for one in (old_udp, new_udp):
            one.sendto(b"register", (site.address(site.partner), 5060))
            address, port, *_ = partner.recvfrom(100)[1]
            assert address == vip
            yield port == 5060

    assert list(have_own_port()) == [True, False]
    old.mock.kill(signal.SIGTERM)
    site.cluster.wait_until(lambda: list(have_own_port()) == [False, True], "the port is passed on")
    assert old_tcp.ask() == site.source(old) == vip


@pytest.mark.parametrize("vip", [A, pytest.param(A6, marks=long)])
@timing.sensitive()
def test_a_connection_survives_a_restart(make_site, vip):
    site = make_site(vip)
    n1 = site.cluster["n1"]
    connection = site.subscribe(site.serve(n1)[0])
    assert n1.stop() == 0
    site.seen.clear()
    assert connection.ask(0.1) == "timeout"
    safety.require(not site.seen, "nothing leaves with an absent address")
    site.cluster.start("n1")
    connection.socket.settimeout(10)
    assert connection.socket.recv(100).decode() == vip


@long
@FAMILIES
def test_the_guard_of_another_cluster_spares_a_connection_that_has_a_daemon(make_site, vip):
    site = make_site(vip)
    n1 = site.cluster["n1"]
    connection = site.subscribe(site.serve(n1)[0])
    n1.stop_cleanly()
    n1.write_config({**n1.settings, "cluster": "renamed"})
    site.cluster.start("n1")
    site.wait_holders("n1")
    time.sleep(21)
    assert connection.ask() == vip


@long
@FAMILIES
def test_a_shutdown_with_a_successor_resets_the_container(make_site, vip):
    site = make_site(vip, 2)
    n1, n2 = site.cluster["n1"], site.cluster["n2"]
    connection = site.subscribe(site.serve(n1)[0])
    site.run(n2)
    site.cluster.wait_until(lambda: n1.vip(vip)["standbys"] == 1, "n2 stands by")
    assert n1.stop() == 0
    assert_reset(connection)
    assert "guard-out" not in ruleset(n1)


@long
@FAMILIES
@pytest.mark.two_holders("a killed holder keeps the address until it expires")
def test_a_killed_holder_is_silent_and_resets_the_container_when_it_returns(make_site, vip):
    site = make_site(vip, 2, preempt=False)
    n1, n2 = site.cluster["n1"], site.cluster["n2"]
    mail, _ = site.serve(n1)
    busy, idle = site.subscribe(mail), site.subscribe(mail)
    site.run(n2)
    n1.host.ns.run("nft", "flush", "ruleset")
    n1.docker.write_firewall()
    site.cluster.wait_until(lambda: n1.vip(vip)["standbys"] == 1 and "guard-out" in ruleset(n1),
                            "n2 stands by, and the guard is back")
    n1.kill(signal.SIGKILL)
    site.wait_holders("n2")
    site.seen.clear()
    assert (busy.ask(0.5), site.seen) == ("timeout", [])
    site.cluster.start("n1")
    assert_reset(idle, 5)
    assert_reset(busy)


@long
@FAMILIES
def test_a_container_learns_that_its_partner_gave_up_in_the_meantime(make_site, vip):
    site = make_site(vip)
    n1 = site.cluster["n1"]
    connection = site.subscribe(site.serve(n1)[0])
    n1.host.ns.run("nft", "add table inet loss; add chain inet loss in { type filter hook "
                   "prerouting priority raw; }; add rule inet loss in tcp sport 25 drop")
    assert n1.stop() == 0
    site.partner.ns.run("ss", "-Kt", "sport", "=", TCP)
    n1.host.ns.run("nft", "delete table inet loss")
    site.cluster.start("n1")
    site.wait_holders("n1")
    assert_reset(connection, 4)


@long
def test_only_a_container_that_could_reconnect_is_reset_after_20_seconds(make_site):
    site = make_site(A, fail_open=False)
    mail, _ = site.serve(site.cluster["n1"])
    connection = site.subscribe(mail)
    mail.mock.pause()
    site.wait_holders()
    time.sleep(23)
    mail.mock.unpause()
    site.wait_holders("n1")
    assert connection.ask() == A
    mail.mock.turn("unhealthy")
    assert_reset(connection, 23)


@long
@FAMILIES
def test_connections_end_although_the_daemon_does_not_return(make_site, vip):
    site = make_site(vip)
    n1 = site.cluster["n1"]
    mail, _ = site.serve(n1)
    busy, idle = site.subscribe(mail), site.subscribe(mail)
    assert n1.stop() == 0
    n1.host.ns.run("nft", "-f", "-", stdin="flush ruleset\n" + ruleset(n1))
    time.sleep(21)
    assert busy.ask() == "refused"
    n1.host.ns.run(paths.DAEMON, "--cleanup")
    assert_reset(idle)
    assert "vipgossip" not in ruleset(n1)


@long
def test_another_service_does_not_share_the_address_with_the_former_one(make_site):
    site = make_site(A)
    n1 = site.cluster["n1"]
    mail, _ = site.serve(n1)
    connection = site.subscribe(mail)
    Container(n1.docker, "web", 3, [TCP]).request("web", A, TCP)
    mail.mock.turn("unhealthy")
    assert_reset(connection, 5)


@long
def test_every_node_reports_the_egress_of_the_holder(make_site):
    site = make_site(A, 3)
    n1, n2, n3 = site.cluster.nodes.values()

    def wait_line(text):
        for node in (n1, n2, n3):
            site.cluster.wait_until(lambda: text in node.tool("status").stdout, text)

    plain = Container(n1.docker, "mail", 2, [TCP]).request("mail", A, TCP)
    site.wait_holders("n1")
    older = site.connect(site.run(n2), TCP)
    assert older.ask() == n2.host.v4
    wait_line(f"Egress is inactive for mail: the service lacks the label on n1, which holds {A}")
    assert not n2.vip(A)["egress"]
    plain.end()
    wait_line(f"Egress: mail connects out from {A} on n2 (IPv4 only); ")
    assert "; 1 connection bypasses it" in n2.tool("status").stdout
    assert "may bypass it" in n2.tool("status", "--no-count").stdout
    older.close()
    site.cluster.wait_until(lambda: n2.vip(A)["egress_bypassing"] == 0, "none is left")


@long
@FAMILIES
def test_a_frozen_daemon_lends_the_address_to_no_other_container(make_site, vip):
    site = make_site(vip, kernel_lease="off")
    n1 = site.cluster["n1"]
    mail, _ = site.serve(n1)
    n1.kill(signal.SIGSTOP)
    mail.end()
    assert site.source(Container(n1.docker, "unrelated", 2)) == site.address(n1.host)
    assert site.cluster.holders(vip) == {"n1"}


@long
@FAMILIES
@pytest.mark.root("rewrites packets")
def test_an_expired_address_is_no_source_although_the_daemon_is_frozen(make_site, vip):
    site = make_site(vip, kernel_lease="off")
    n1 = site.cluster["n1"]
    mail, flow = site.serve(n1)
    n1.kill(signal.SIGSTOP)
    n1.host.ns.ip(f"address flush to {vip}")
    site.seen.clear()
    assert flow.ask(0.2) == "timeout"
    assert site.source(mail) == site.address(n1.host)
    assert vip not in site.seen


@long
@FAMILIES
def test_a_killed_daemon_leaves_no_flow_that_hangs(make_site, vip):
    site = make_site(vip)
    n1 = site.cluster["n1"]
    mail, flow = site.serve(n1)
    n1.kill(signal.SIGKILL)
    site.cluster.wait_until(lambda: "vipgossip-egress" not in ruleset(n1), "the rules are gone")
    assert flow.ask() == site.source(mail) == site.address(n1.host)
    site.cluster.start("n1")
    site.wait_flow(flow, vip)


@long
@FAMILIES
def test_a_udp_flow_keeps_its_port_and_works_in_both_directions(make_site, vip):
    """A SIP server registers from its own port, and the partner later calls that port."""
    site = make_site(vip)
    n1 = site.cluster["n1"]
    sip = Container(n1.docker, "sip", 2, [UDP])
    server, partner = site.bind(sip.ns, 5060), site.bind(site.partner.ns, 5060)

    def register():
        server.sendto(b"register", (site.address(site.partner), 5060))
        return partner.recvfrom(100)[1][:2]

    def wait_registered(source):
        site.cluster.wait_until(lambda: register() == (source, 5060), f"it comes from {source}")
        partner.sendto(b"invite", (source, 5060))
        assert server.recv(100) == b"invite"

    wait_registered(site.address(n1.host))
    sip.request("sip", vip, UDP, labels={"vipgossip.egress": "yes"})
    wait_registered(vip)
    assert bridges.name(site.partner.ns, vip, UDP) == "sip"
    assert n1.stop() == 0
    wait_registered(site.address(n1.host))


@long
@FAMILIES
def test_a_saved_ruleset_can_be_restored_and_a_shutdown_leaves_nothing(make_site, vip):
    site = make_site(vip)
    n1 = site.cluster["n1"]
    mail, flow = site.serve(n1)
    n1.host.ns.run("nft", "-f", "-", stdin="flush ruleset\n" + ruleset(n1))
    assert site.source(mail) == vip
    assert n1.stop() == 0
    assert flow.ask() == site.source(mail) == site.address(n1.host)
    assert "vipgossip" not in ruleset(n1)


@long
def test_a_running_ping_goes_on_after_the_address_has_left(make_site):
    site = make_site(A)
    n1 = site.cluster["n1"]
    mail, _ = site.serve(n1)
    with mail.ns.inside():
        ping = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP)

    def is_answered():
        ping.sendto(bytes.fromhex("0800f7fe00010000"), (site.partner.v4, 0))
        return ping.recv(100)[20] == 0  # an echo reply

    with ping:
        ping.settimeout(bridges.TIMEOUT)
        assert is_answered()
        assert n1.stop() == 0
        site.cluster.net.flush_neighbours()
        assert is_answered()


@long
def test_a_routed_address_is_served_without_egress(make_site):
    site = make_site("10.88.0.1", interface="lo")
    n1 = site.cluster["n1"]
    site.partner.ns.ip(f"route add {site.vip} via {n1.host.v4}")
    mail = site.run(n1)
    site.wait_problem(n1, "routed address")
    assert site.source(mail) == n1.host.v4


@long
def test_a_container_without_ipv6_is_served_without_egress(make_site):
    site = make_site(A6)
    site.run(site.cluster["n1"], has_v6=False)
    site.wait_problem(site.cluster["n1"], "no IPv6")


@long
def test_the_address_is_served_although_the_kernel_refuses_the_rules(make_site):
    site = make_site(A)
    n1 = site.cluster["n1"]
    first, _ = site.serve(n1)
    table = re.search(r"vipgossip-egress-\w+ ", ruleset(n1))[0]
    first.end()
    site.cluster.wait_until(lambda: table not in ruleset(n1), "the tables are removed")
    n1.host.ns.run("nft", "-j", "-f", "-", stdin=json.dumps(
        {"nftables": [{"add": {"table": {"family": "bridge", "name": table}}}]}))
    second = site.run(n1)
    site.wait_problem(n1, "the kernel refuses")
    assert site.source(second) == n1.host.v4

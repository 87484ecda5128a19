# SPDX-License-Identifier: MIT
"""With keep_connections, a connection that cannot work on the former holder is not kept."""
import concurrent.futures
import contextlib
import functools
import socket
import time

import pytest

from lab import config, network, timing
from lab import moves as lab
from lab.moves import RESET, lost, outlast_window, wait_event, waiting

pytestmark = pytest.mark.root("rewrite packets")
PUBLIC_PORT = 2222
UPLOAD = b"x" * 100_000 + b"\n"


@pytest.fixture
def make_moves(make_cluster):
    return functools.partial(lab.Moves, make_cluster, nodes=2, keep_connections="10m")


@pytest.fixture
def moves(make_moves):
    return make_moves()


def forward_port(moves, source=None):
    """Makes the nodes forward PUBLIC_PORT to another port of another host, whose replies return
    through the VIP, or by SNAT to `source`."""
    app = moves.net.add_host("app", 60)
    moves.closers.append(lab.Server(app.ns, "app", lab.PORT).close)
    client = moves.net.hosts[network.CLIENT]
    app.ns.ip(f"route add {client.v4} via {lab.VIPS[0]}",
              f"route add {client.v6} via {lab.VIPS[1]}")
    app.ns.sysctl(net__ipv4__conf__all__accept_redirects=0,
                  net__ipv4__conf__eth0__accept_redirects=0,
                  net__ipv6__conf__eth0__accept_redirects=0)
    for name in moves.names:
        moves.ns(name).sysctl(net__ipv6__conf__all__forwarding=1)
        for family, vip, target in zip(("ip", "ip6"), lab.VIPS, (app.v4, f"[{app.v6}]")):
            snat = {None: "", "vip": f"ct status dnat snat to {vip};",
                    "own": "ct status dnat masquerade;"}[source]
            moves.ns(name).run("nft", "-f", "-", stdin=f"""table {family} nat {{
                chain pre {{ type nat hook prerouting priority dstnat;
                    {family} daddr {vip} tcp dport {PUBLIC_PORT} dnat to {target}:{lab.PORT}; }}
                chain post {{ type nat hook postrouting priority srcnat; {snat} }}; }}""")


@pytest.mark.parametrize("source", (None, "vip"))
@pytest.mark.two_holders("a partition")
@timing.sensitive()
def test_a_connection_that_is_routed_to_another_host_outlives_its_router(moves, source):
    forward_port(moves, source)
    routed = [moves.talk(vip, PUBLIC_PORT, timeout=5) for vip in lab.VIPS]
    own = moves.talk()
    moves.move("n2")
    moves.wait_count("n1", 1)
    assert lost([*routed, own]) == []
    moves.net.isolate("n1")
    assert waiting([own], 5) == [RESET]
    assert lost(routed) == []


@pytest.mark.parametrize("source", (None, "vip"))
@timing.sensitive()
def test_a_routed_connection_that_is_used_at_the_moment_of_the_move_lives(moves, source):
    forward_port(moves, source)
    app = moves.net.hosts["app"].v4
    moves.ns().ip(f"route add {app} via {lab.VIPS[0]}")
    for name in moves.names:
        moves.ns(name).sysctl(net__ipv4__conf__all__send_redirects=0,
                              net__ipv4__conf__eth0__send_redirects=0)
        moves.ns(name).run("nft", f"add rule ip nat post ct original ip daddr {app} "
                                  f"snat to {lab.VIPS[0]}")
    talks = [moves.talk(vip, PUBLIC_PORT, timeout=5) for vip in lab.VIPS]
    talks.append(moves.talk(app, timeout=5))  # outgoing, behind the VIP
    moves.net.rules.append('iifname "n1" oifname "n2" udp dport 7112 @th,64,16 0x7663 '
                           '@th,512,8 3 drop')  # delays the list: n2 still forwards everything
    moves.net.apply()
    moves.move("n2")
    moves.cluster.wait_until(lambda: moves.talk().at == "n2", "the client has heard of the move")
    assert lost(talks) == []


@timing.sensitive()
def test_a_connection_whose_replies_come_to_the_hosts_own_address_is_kept(moves):
    forward_port(moves, "own")
    talks = [moves.talk(vip, PUBLIC_PORT, timeout=5) for vip in lab.VIPS]
    moves.move("n2")
    moves.wait_count("n1", 2)
    assert lost(talks) == []


@timing.sensitive()
def test_a_client_is_reset_if_its_route_leaves_with_another_vip(make_moves):
    moves = make_moves(group="g")
    far, _ = moves.add_far_client()
    for name, node in moves.cluster.nodes.items():
        moves.ns(name).ip("route del default")
        node.write_config(config.merge(moves.cluster.config, {"vip": {"uplink": {
            "address": ["10.77.0.101"], "group": "g",
            "route": f"0.0.0.0/0 via 10.77.0.{lab.ROUTER_NUMBER}"}}}))
        assert node.tool("reload").returncode == 0
    moves.cluster.wait_until(lambda: moves.ns("n1").run("ip", "route", "show", "default"),
                             "n1 has the route")
    remote, near = moves.talk(ns=far), moves.talk()
    moves.move("n2")
    assert waiting([remote], 3) == [RESET]
    assert lost([near]) == []


@timing.sensitive()
def test_an_earlier_routing_rule_resets_sockets_and_spares_containers(moves):
    moves.add_box("n1")
    moves.ns("n1").ip("rule add to 10.77.0.0/16 priority 2500 lookup main")
    moves.ns("n1").run("ip", "-6", "rule", "add", "to", "fd77::/64", "priority", "2500")
    moves.ns("n1").run("nft", "add table ip wall { chain in { type filter hook prerouting "
                              "priority 0; icmp type echo-request drop; }; }")
    talks = [moves.talk(vip) for vip in lab.VIPS]
    box = moves.talk(port=lab.BOX_PORT)
    moves.move("n2")
    assert waiting(talks, 3) == [RESET] * 2
    assert lost([box]) == []
    assert "connections not kept: 2; " in moves.cluster["n1"].log_text()


@timing.sensitive()
def test_a_smaller_mtu_on_the_successor_resets_the_connections_and_is_named(moves):
    moves.ns("n2").ip("link set eth0 mtu 1400")
    talks = [moves.talk(vip) for vip in lab.VIPS]
    moves.move("n2")
    assert waiting(talks, 3) == [RESET] * 2
    assert moves.status("n1")["obstacles"] == {"n2": "filtered"}


def drop(ns, field, talks):
    ports = ", ".join(str(talk.socket.getsockname()[1]) for talk in talks)
    ns.run("nft", "add table inet wall { chain in { type filter hook input priority 0; "
                  f"tcp {field} {{ {ports} }} drop; }}; }}")


@timing.sensitive()
def test_only_a_client_that_keeps_retransmitting_is_reset(moves):
    stuck = [moves.talk(vip) for vip in lab.VIPS * 2]
    lossy = [moves.talk(vip) for vip in lab.VIPS]
    quiet = [moves.talk(vip) for vip in lab.VIPS]
    for talk in quiet:  # their keep-alives repeat a sequence number too
        talk.socket.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
        talk.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, 1)
        talk.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPINTVL, 1)
    with contextlib.closing(lab.Download(moves.talk())) as download, \
            concurrent.futures.ThreadPoolExecutor(6) as pool:
        moves.move("n2")
        moves.wait_count("n1", 9)
        drop(moves.ns("n1"), "sport", stuck)
        drop(moves.ns(), "dport", lossy)
        answers = pool.map(lab.Talk.ask, stuck + lossy, [b"?\n"] * 2 + [UPLOAD] * 2 + [b"?\n"] * 2)
        time.sleep(2)
        moves.ns().run("nft", "flush", "ruleset")
        assert list(answers) == [RESET] * 4 + ["n1"] * 2
        assert download.goes_on()
    assert "limit rate over" in moves.ns("n2").run("nft", "list", "ruleset")
    assert [talk.ask(UPLOAD) for talk in lossy + quiet] == ["n1"] * 4


@pytest.mark.parametrize("opens", ("connect", "listen"))
@timing.sensitive()
def test_keeping_ends_when_a_service_opens_a_new_socket_on_the_vip(moves, opens):
    ns = moves.ns("n1")
    ns.sysctl(net__ipv4__ip_nonlocal_bind=1)
    with ns.inside():
        old, new = socket.create_server((lab.VIPS[0], 21)), socket.socket()
    with old, new:
        talk = moves.talk()
        moves.move("n2")
        moves.wait_count("n1", 1)
        assert waiting([talk], 1.2) == ["nothing"]
        new.bind((lab.VIPS[0], 0))
        new.setblocking(False)
        if opens == "connect":
            new.connect_ex((moves.net.hosts[network.CLIENT].v4, 9))
        else:
            new.listen()
        assert waiting([talk], 3) == [RESET]
    wait_event(moves.cluster, "n1", "none", "a service on this node needed the VIP for new sockets")


@timing.sensitive()
def test_a_neighbour_that_misses_the_announcement_gets_new_connections(moves):
    talks = [moves.talk(vip) for vip in lab.VIPS]
    moves.ns().ip(*(f"neigh replace {vip} dev eth0 lladdr {moves.net.hosts['n1'].mac}"
                    for vip in lab.VIPS))
    # With that fixed entry, the client would answer the VIP's neighbour solicitation to n1.
    moves.ns("n2").run("ping", "-c1", "-W5", moves.net.hosts[network.CLIENT].v6)
    moves.move("n2")
    talks += [moves.talk(vip, timeout=3) for vip in lab.VIPS]
    outlast_window()
    assert [talk.ask() for talk in talks] == ["n1", "n1", "n2", "n2"]

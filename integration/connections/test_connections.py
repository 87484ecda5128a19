# SPDX-License-Identifier: MIT
"""Connections that outlive a planned move of their VIP, as their clients see it (lab/moves.py)."""
import contextlib
import functools
import select
import socket
import struct
import time

import pytest

from lab import frames, network, safety, timing
from lab import moves as lab
from lab.moves import RESET, lost, outlast_window, waiting

pytestmark = pytest.mark.root("rewrite packets")


@pytest.fixture
def make_moves(make_cluster):
    return functools.partial(lab.Moves, make_cluster, keep_connections="10m")


@pytest.fixture
def moves(make_moves):
    return make_moves()


@pytest.mark.main_path
@timing.sensitive()
def test_connections_live_on_there_and_back_and_on_to_a_third_node(moves):
    chatter = lab.Chatter([moves.talk(vip) for vip in lab.VIPS for _ in range(3)])
    idle = [moves.talk(vip) for vip in lab.VIPS for _ in range(3)]
    try:
        for name in ("n2", "n1", "n2", "n3", "n1", "n3"):
            moves.move(name)
            new = [moves.talk(vip) for vip in lab.VIPS]
            assert {talk.at for talk in new} == {name}
            idle += new
            moves.net.flush_neighbours()
            for one in moves.names:
                moves.net.flush_neighbours(one)
    finally:
        wrong = chatter.stop()
    assert wrong == []
    assert chatter.count > 100
    assert lost(idle) == []


@timing.sensitive()
def test_ipv6_connections_live_on_where_the_nodes_have_ipv4_addresses_alone(make_moves):
    moves = make_moves(families=("v4",))
    talks = [moves.talk(vip) for vip in lab.VIPS]
    for name in ("n2", "n1", "n2"):
        moves.move(name)
        assert lost(talks) == []


@timing.sensitive()
def test_a_client_behind_a_router_and_a_container_behind_a_published_port(moves):
    far, _ = moves.add_far_client()
    for name in ("n1", "n2"):
        moves.add_box(name)
    talks = [moves.talk(vip, ns=far) for vip in lab.VIPS]
    talks += [moves.talk(vip, lab.BOX_PORT, ns=ns) for vip in lab.VIPS for ns in (far, moves.ns())]
    for name in ("n2", "n1", "n2"):
        moves.move(name)
        talks.append(moves.talk(port=lab.BOX_PORT, ns=far))
        assert talks[-1].at == f"box-{name}"
    assert lost(talks) == []


def drop_invalid(ns):
    ns.run("nft", "-f", "-", stdin="".join(
        f"table inet wall {{ chain {hook} {{ type filter hook {hook} priority mangle; "
        "ct state invalid drop; }; }\n" for hook in ("prerouting", "input", "forward", "output")))


@pytest.mark.parametrize("loose", (0, 1))  # 0: the middle of an unknown connection is invalid
@timing.sensitive()
def test_connections_live_on_where_firewalls_drop_invalid_packets(moves, loose):
    for name in moves.names:
        drop_invalid(moves.ns(name))
        moves.ns(name).sysctl(net__netfilter__nf_conntrack_tcp_loose=loose)
    moves.add_box("n1")
    talks = [moves.talk(port=lab.BOX_PORT)]
    with contextlib.closing(lab.Download(moves.talk())) as download:
        for name in ("n2", "n3", "n1"):
            talks += [moves.talk(vip) for vip in lab.VIPS]
            moves.move(name)
            assert download.goes_on()
            assert lost(talks) == []


@timing.sensitive()
def test_the_former_holder_says_how_many_connections_it_has(moves):
    moves.add_box("n1")
    own = [moves.talk(vip) for vip in lab.VIPS for _ in range(3)]
    forwarded = [moves.talk(vip, lab.BOX_PORT) for vip in lab.VIPS for _ in range(2)]
    moves.move("n2")
    assert moves.talk().at == "n2"
    moves.wait_count("n1", 10)
    for talk in (own.pop(), forwarded.pop(0), forwarded.pop()):
        talk.close()
    moves.wait_count("n1", 7)
    moves.cluster.wait_until(lambda: moves.status("n2")["elsewhere"] == {"n1": 7}, "n2 knows")
    assert lost(own + forwarded) == []


def stray(host, client):
    """A packet of a connection that nobody has, from the client to the VIP."""
    ports = struct.pack("!HHIIBBHHH", 1234, lab.PORT, 1, 1, 0x50, 0x10, 1000, 0, 0)
    pseudo = socket.inet_aton(client) + socket.inet_aton(lab.VIPS[0]) + struct.pack("!HH", 6, 20)
    total = frames.checksum(pseudo + ports)
    with host.inside(), socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_TCP) as raw:
        raw.sendto(ports[:16] + struct.pack("!H", total) + ports[18:], (lab.VIPS[0], 0))


def received(moves):
    return sum(moves.ns(name).json("-s", "link", "show", "eth0")[0]["stats64"]["rx"]["packets"]
               for name in moves.names)


@pytest.mark.parametrize("holders", (("n2",), ("n2", "n1"), ("n2", "n3", "n1")), ids="-".join)
@timing.sensitive()
def test_a_packet_that_nobody_knows_is_reset_and_does_not_circle(moves, holders):
    talks = []
    for name in holders:
        talks.append(moves.talk())
        moves.move(name)
    client = moves.net.hosts[network.CLIENT]
    with client.ns.inside():
        heard = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_TCP)
    with heard:
        heard.settimeout(3)
        for _ in ("right after the move", "later"):
            before = received(moves)
            stray(client.ns, client.v4)
            while (packet := heard.recv(100))[22:24] != struct.pack("!H", 1234):
                pass
            assert packet[33] & 4 != 0  # RST
            outlast_window()  # with a circle that is a hundred thousand packets
            assert received(moves) - before < 2000
    assert lost(talks) == []


@timing.sensitive()
def test_large_answers_arrive_when_the_path_becomes_narrow_after_a_move(moves):
    far, router = moves.add_far_client()
    talks = [moves.talk(vip, ns=far) for vip in lab.VIPS]
    moves.move("n2")
    router.ip("link set eth1 mtu 1300")
    assert [talk.ask(b"big\n") for talk in talks] == ["n1", "n1"]


def who_answers_arp(moves):
    """The nodes that reply when the client asks for the VIP."""
    with moves.ns().inside():
        heard = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(0x0806))
    with heard:
        moves.net.flush_neighbours()
        frames.ping(moves.ns(), lab.VIPS[0])
        senders, deadline = set(), time.monotonic() + 0.5
        while select.select([heard], [], [], max(0, deadline - time.monotonic()))[0]:
            frame = heard.recv(100)
            if frame[21] == 2 and frames.speaks_for(frame) == lab.VIPS[0]:
                senders.add(frame[6:12].hex(":"))
    return [name for name in moves.names if moves.net.hosts[name].mac in senders]


@timing.sensitive()
def test_a_flush_of_all_rules_loses_nothing_and_only_the_holder_answers_arp(moves):
    talks = [moves.talk(vip) for vip in lab.VIPS]
    chatter = lab.Chatter([moves.talk(vip) for vip in lab.VIPS])
    try:
        moves.move("n2")
        for name in ("n1", "n2"):
            moves.ns(name).run("nft", "flush", "ruleset")
        assert who_answers_arp(moves) == ["n2"]
        outlast_window()
    finally:
        wrong = chatter.stop()
    assert wrong == [] and lost(talks) == []
    assert [moves.talk(vip).at for vip in lab.VIPS] == ["n2", "n2"]


@timing.sensitive()
def test_connections_live_on_where_firewalls_do_not_track_them(moves):
    for name in moves.names:
        drop_invalid(moves.ns(name))
        moves.ns(name).run("nft", "-f", "-", stdin="".join(
            f"table inet wall {{ chain raw_{hook} {{ type filter hook {hook} priority raw; "
            "meta l4proto tcp notrack; }; }\n" for hook in ("prerouting", "output")))
    talks = [moves.talk(vip) for vip in lab.VIPS]
    moves.move("n2")
    talks += [moves.talk(vip) for vip in lab.VIPS]
    outlast_window()
    assert [talk.ask() for talk in talks] == ["n1", "n1", "n2", "n2"]


@timing.sensitive()
def test_a_move_does_not_turn_connection_tracking_on(moves):
    talks = [moves.talk(vip) for vip in lab.VIPS]
    moves.move("n2")
    talks += [moves.talk(vip) for vip in lab.VIPS]
    outlast_window()
    assert lost(talks) == []
    for name in moves.names:
        assert moves.ns(name).run("cat", "/proc/sys/net/netfilter/nf_conntrack_count") == "0\n"


@timing.sensitive()
def test_a_source_filter_on_the_switch_gives_a_plain_move_and_is_named(make_moves):
    moves = make_moves(2)
    for name in moves.names:
        host = moves.net.hosts[name]
        moves.net.rules += [
            f'iifname "{name}" ip saddr != {{ {host.v4}, {lab.VIPS[0]} }} drop',
            f'iifname "{name}" ip6 saddr != {{ {host.v6}, {lab.VIPS[1]}, fe80::/10, :: }} drop']
    moves.net.apply()
    talks = [moves.talk(vip, timeout=3) for vip in lab.VIPS]
    moves.move("n2")
    assert [moves.talk(vip).at for vip in lab.VIPS] == ["n2", "n2"]
    assert [talk.ask() for talk in talks] == [RESET] * 2
    moves.cluster.wait_until(lambda: moves.status("n1")["obstacles"] == {"n2": "filtered"},
                             "n1 names the filter", 5)


@timing.sensitive()
def test_waiting_clients_are_reset_when_a_stopped_former_holder_is_cut_off(moves):
    talks = [moves.talk(vip) for vip in lab.VIPS]
    moves.cluster["n1"].stop_cleanly()
    moves.wait_holder("n2")
    others = [moves.talk(vip) for vip in lab.VIPS]
    outlast_window()
    assert lost(talks) == []
    moves.net.isolate("n1")
    assert waiting(talks, 3) == [RESET] * 2
    assert lost(others) == []


@timing.sensitive()
def test_a_new_client_on_the_former_holder_reaches_the_new_holder(moves):
    talks = [moves.talk(vip) for vip in lab.VIPS]
    moves.move("n2")
    moves.wait_count("n1", 2)
    own = [moves.talk(vip, ns=moves.ns("n1"), timeout=3) for vip in lab.VIPS]
    assert [talk.at for talk in own] == ["n2", "n2"]
    outlast_window()
    assert lost(talks + own) == []


@pytest.mark.two_holders("the kernel of a host without power")
@pytest.mark.main_path
@timing.sensitive()
def test_tickle_resets_waiting_clients_when_the_host_of_the_holder_dies(make_moves):
    moves = make_moves(tickle=True)
    moves.add_box("n1")
    talks = [moves.talk(vip, port) for port in (lab.PORT, lab.BOX_PORT) for vip in lab.VIPS]
    assert waiting(talks, 2.5) == ["nothing"] * 4  # meanwhile the holder lists them
    moves.net.isolate("n1")
    moves.cluster["n1"].kill()
    moves.cluster.wait_agreed("n2", nodes=["n2"])
    assert waiting(talks, 3) == [RESET] * 4


@safety.critical()
def test_cleanup_leaves_no_device_and_no_rule(moves):
    node, ns = moves.cluster["n1"], moves.ns("n1")
    talks = [moves.talk(vip) for vip in lab.VIPS]
    node.stop_cleanly()
    moves.wait_holder("n2")
    assert lost(talks) == []
    assert all(lab.parking(ns)) and lab.kept(ns) == ([lab.VIPS[0]], [])
    ns.run(str(node.programs / "vipgossipd"), "--cleanup")
    assert lab.parking(ns) == lab.kept(ns) == ([], [])

# SPDX-License-Identifier: MIT
"""No container of a former holder stays connected to that host's service [SPEC C9]."""
import contextlib
import functools
import pathlib

import pytest

from lab import bridges, conntrack, timing
from lab import moves as lab
from lab.moves import RESET, lost, waiting

pytestmark = pytest.mark.root("rewrite packets")
SETTINGS = {"default": {}, "nothing_kept": {"keep_connections": "0s"}, "tickle": {"tickle": True},
            "quorum": {"mode": "quorum", "nodes": 3}}


@pytest.fixture
def make_moves(make_cluster):
    def make(nodes=2, **web):
        moves = lab.Moves(make_cluster, nodes, **web)
        moves.add_box("n1")
        moves.add_box("n2")
        moves.container = lab.add_client_container(moves.ns("n1"))
        moves.closers.append(moves.container.remove)
        return moves
    return make


def connect(moves):
    """Connects n1's container to a program on the holder and to a published port, over IPv4 and
    IPv6."""
    talk = functools.partial(moves.talk, ns=moves.container)
    return [talk(vip, port) for vip in lab.VIPS for port in (lab.PORT, lab.BOX_PORT)]


def assert_reset(moves, talks):
    """The idle clients are reset, and reach the new holder when they reconnect."""
    assert waiting(talks, 15) == [RESET] * 4
    assert [talk.at for talk in connect(moves)] == ["n2", "box-n2"] * 2


@pytest.mark.parametrize("settings", SETTINGS)
@pytest.mark.parametrize("move", ["drain", "stop_cleanly"])
@timing.sensitive()
def test_a_move_resets_a_container_on_the_former_holder(make_moves, move, settings):
    moves = make_moves(**SETTINGS[settings])
    talks, remote = connect(moves), moves.talk(port=lab.BOX_PORT)
    getattr(moves.cluster["n1"], move)()
    moves.wait_holder("n2")
    assert_reset(moves, talks)
    assert waiting([remote], 0.5) == [RESET if settings == "tickle" else "nothing"]


@pytest.mark.parametrize("settings", ["default", "tickle"])
@timing.sensitive()
def test_a_container_is_reset_only_once_another_node_holds_the_vip(make_moves, settings):
    moves = make_moves(preempt=False, **SETTINGS[settings])
    talks, cluster = connect(moves), moves.cluster
    cluster["n2"].stop_cleanly()
    cluster["n1"].stop_cleanly()
    cluster.start("n1")
    moves.wait_holder("n1")
    assert lost(talks) == []

    cluster["n1"].stop_cleanly()
    cluster.start("n2")
    moves.wait_holder("n2")
    cluster.start("n1")
    assert_reset(moves, talks)


@pytest.mark.two_holders("a killed holder")
@timing.sensitive()
def test_a_daemon_that_was_killed_resets_the_container_when_it_starts_again(make_moves):
    moves = make_moves(preempt=False)
    talks = connect(moves)
    moves.cluster["n1"].kill()
    moves.wait_holder("n2")
    moves.cluster.start("n1")
    assert_reset(moves, talks)


@timing.sensitive()
def test_a_kept_connection_is_reset_when_its_time_ends_but_a_new_one_lives(make_moves):
    moves = make_moves(keep_connections="5s")
    kept = [moves.talk(vip, lab.BOX_PORT, ns=moves.container) for vip in lab.VIPS]
    moves.move("n2")
    new = connect(moves)
    moves.wait_count("n1", 2)
    assert lost(kept) == []
    assert waiting(kept, 15) == [RESET] * 2
    assert [talk.ask() for talk in new] == ["n2", "box-n2"] * 2


@timing.sensitive()
def test_a_standby_that_restarts_leaves_its_connections_to_the_holder_alone(make_moves):
    moves = make_moves(preempt=False)
    moves.move("n2")
    talks = connect(moves) + [moves.talk(vip, ns=moves.ns("n1")) for vip in lab.VIPS]
    moves.cluster["n1"].stop_cleanly()
    moves.cluster.start("n1")
    moves.wait_holder("n2")
    assert waiting(talks, 1) == ["nothing"] * 6
    assert lost(talks) == []


@pytest.mark.parametrize("move", ["drain", "stop_cleanly"])
@timing.sensitive()
def test_a_container_on_a_socket_of_the_host_is_reset_while_others_are_kept(make_moves, move):
    moves = make_moves(keep_connections="10m")
    talks = connect(moves)
    kept = talks[1::2] + [moves.talk(vip) for vip in lab.VIPS]
    getattr(moves.cluster["n1"], move)()
    moves.wait_holder("n2")
    assert waiting(talks[::2], 15) == [RESET] * 2
    assert lost(kept) == []


@timing.sensitive()
def test_a_container_does_not_wait_for_a_list_that_the_network_drops(make_moves):
    """The former holder gives up on that list only after three seconds."""
    moves = make_moves(keep_connections="10m")
    for _ in range(100):
        moves.talk()
    local = moves.talk(ns=moves.container)
    moves.net.rules.append("udp length > 900 drop")
    moves.net.apply()
    moves.move("n2")
    assert waiting([local], 1.5) == [RESET]


def serve_udp(moves):
    """Each node answers with its name on UDP port 53, and its box on the published port 54."""
    for name in ("n1", "n2"):
        host = moves.ns(name)
        box = moves.boxes[name]
        for ns, port, title in ((host, "53/udp", name), (box, "54/udp", f"box-{name}")):
            servers = bridges.Servers(ns, is_careful=True)
            moves.closers.append(servers.close)
            servers.listen(port, bridges.signed(title))
        for family, target in (("ip", "172.18.0.2"), ("ip6", "fd18::2")):
            host.run("nft", f"add rule {family} nat pre fib daddr type local udp dport 54 "
                     f"dnat to {target}")


def open_udp(moves, ns, port):
    sockets = [bridges.Connection(ns, vip, f"{port}/udp") for vip in lab.VIPS]
    moves.closers.extend(one.close for one in sockets)
    return sockets


def wait_udp(moves, sockets, name):
    moves.cluster.wait_until(lambda: all(one.name(0.2) == name for one in sockets),
                             f"{name} answers on the same UDP sockets")


@pytest.mark.parametrize("move, keep, zone", [
    ("drain", {}, 0), ("stop_cleanly", {"keep_connections": "10m"}, 0), ("drain", {}, 7)])
@timing.sensitive()
def test_the_udp_sockets_of_a_container_follow_the_vip(make_moves, move, keep, zone):
    moves = make_moves(**keep)
    if zone:
        conntrack.set_zone(moves.ns("n1"), zone)
    serve_udp(moves)
    direct = open_udp(moves, moves.container, 53)
    wait_udp(moves, direct, "n1")
    talks = connect(moves)
    getattr(moves.cluster["n1"], move)()
    wait_udp(moves, direct, "n2")
    if not keep:
        assert_reset(moves, talks)
        moves.move("n1")
        wait_udp(moves, direct, "n1")


@timing.sensitive()
def test_a_udp_socket_to_a_published_port_is_answered_after_a_failback(make_moves):
    moves = make_moves()
    serve_udp(moves)
    direct, published = (open_udp(moves, moves.container, port) for port in (53, 54))
    for holder in ("n1", "n2", "n1"):
        moves.move(holder)
        wait_udp(moves, direct, holder)
        wait_udp(moves, published, "box-n1")


@pytest.mark.two_holders("a killed holder")
@timing.sensitive()
def test_the_udp_sockets_follow_once_a_killed_daemon_starts_again(make_moves):
    moves = make_moves(preempt=False)
    serve_udp(moves)
    direct = open_udp(moves, moves.container, 53)
    wait_udp(moves, direct, "n1")
    moves.cluster["n1"].kill()
    moves.wait_holder("n2")
    moves.cluster.start("n1")
    wait_udp(moves, direct, "n2")


@timing.sensitive()
def test_a_standby_that_restarts_keeps_the_conntrack_entries_of_its_own_udp_flows(make_moves):
    """A stateful firewall would otherwise drop what the VIP sends until the client sends again."""
    moves = make_moves(preempt=False)
    serve_udp(moves)
    moves.move("n2")
    wait_udp(moves, open_udp(moves, moves.ns("n1"), 53), "n2")

    def entries():
        with moves.ns("n1").inside():
            lines = pathlib.Path("/proc/thread-self/net/nf_conntrack").read_text().splitlines()
        return [line for line in lines if " udp " in line and " dport=53 " in line]

    assert len(entries()) == 2
    moves.cluster["n1"].stop_cleanly()
    moves.cluster.start("n1")
    moves.wait_holder("n2")
    moves.cluster.quiet(2, lambda: len(entries()) == 2)


@timing.sensitive()
def test_a_connected_udp_socket_of_the_host_works_only_while_the_vip_is_there(make_moves):
    moves = make_moves()
    serve_udp(moves)
    sockets = open_udp(moves, moves.ns("n1"), 53)
    wait_udp(moves, sockets, "n1")
    moves.move("n2")
    assert [one.name(0.2) for one in sockets] == ["timeout"] * 2
    wait_udp(moves, open_udp(moves, moves.ns("n1"), 53), "n2")
    moves.move("n1")
    wait_udp(moves, sockets, "n1")


@pytest.mark.parametrize("move", ["drain", "stop_cleanly"])
@timing.sensitive()
def test_many_vips_leave_with_one_read_of_the_conntrack_table(make_cluster, move):
    vips = [f"10.77.0.{100 + number}" for number in range(16)]
    cluster = make_cluster(2, vip={"web": {"address": vips[0]},
                                   **{f"v{n}": {"address": vips[n]} for n in range(1, 16)}})
    host = cluster["n1"].host.ns
    container = lab.add_client_container(host)
    cluster.closers += [container.remove, lab.Server(host, "n1", lab.PORT).close]
    cluster.start().settle("n1")
    for vip in vips:
        cluster.wait_holder("n1", vip)
    talks = [lab.Talk(container, vip) for vip in vips[:12]]  # the others have no connection
    cluster.closers.extend(talk.close for talk in talks)
    with contextlib.closing(conntrack.Dumps(cluster["n1"].pid_of("conns"))) as dumps:
        getattr(cluster["n1"], move)()
        assert waiting(talks, 15) == [RESET] * len(talks)
        cluster.wait_holder("n2", vips[-1])
        assert dumps.count() == 1

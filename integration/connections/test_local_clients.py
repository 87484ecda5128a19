# SPDX-License-Identifier: MIT
"""No container of a former holder stays connected to that host's service [SPEC C9]."""
import functools

import pytest

from lab import moves as lab
from lab import timing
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

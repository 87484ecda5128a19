# SPDX-License-Identifier: MIT
"""A published port of a swarm: its connections come in through the routing mesh of the node that
has the VIP and end in a task elsewhere. They live on when the VIP moves. Run by
`scripts/test --long mesh`."""
import pytest

from lab import mesh
from lab import moves as lab

pytestmark = pytest.mark.mesh


def with_mesh(make_cluster, **web):
    """Three nodes with a mesh on each; n1 has the VIP."""
    if mesh.missing():
        pytest.skip(mesh.missing())
    one = lab.Moves(make_cluster, vips=lab.VIPS[:1], families=("v4",),
                    **{"keep_connections": "10m", **web})
    one.mesh = mesh.Mesh(one.net, one.names, one.closers)
    return one


@pytest.fixture
def moves(make_cluster):
    return with_mesh(make_cluster)


def talk(moves):
    """A new connection. It comes in at the node that has the VIP, and at no other."""
    one = moves.talk(port=mesh.PORT)
    assert one.at in mesh.TASKS
    assert moves.mesh.entered(one) == [moves.holder]
    return one


def test_connections_live_on_there_and_back_and_on_to_a_third_node(moves):
    talks = [talk(moves) for _ in range(2)]
    chatter = lab.Chatter([talk(moves)])
    try:
        for name in ("n2", "n1", "n2", "n3", "n1"):
            moves.move(name)
            talks.append(talk(moves))
            assert mesh.lost(talks) == []
    finally:
        wrong = chatter.stop()
    assert wrong == []


def test_the_former_holder_counts_them_until_they_end(moves):
    talks = [talk(moves) for _ in range(2)]
    moves.move("n2")
    moves.wait_count("n1", 2)
    talks.pop().close()
    moves.wait_count("n1", 1)
    assert mesh.lost(talks) == []


@pytest.mark.two_holders("a partition")
def test_when_the_former_holder_dies_its_clients_are_reset_and_others_are_not(moves):
    first = talk(moves)
    moves.move("n2")
    second = talk(moves)
    moves.net.isolate("n1")
    assert first.ask() in mesh.RESET
    assert mesh.lost([second]) == []


def test_with_0s_the_new_holder_resets_them(make_cluster):
    moves = with_mesh(make_cluster, keep_connections="0s")
    one = talk(moves)
    moves.move("n2")
    assert one.ask() in mesh.RESET
    talk(moves)

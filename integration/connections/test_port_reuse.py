# SPDX-License-Identifier: MIT
"""With `tickle`, a client that reconnects from the same port, as NFS does, survives a failback."""
import contextlib
import select
import signal

import pytest

from lab import moves as lab
from lab import network, timing

pytestmark = pytest.mark.root("rewrite packets")
RESETS = ("ConnectionResetError", "BrokenPipeError")
# How n1 loses the VIP, and how it gets it back.
FAILBACKS = {
    "restart": (lambda cluster: cluster["n1"].stop(), lambda cluster: cluster.start("n1")),
    "crash": (lambda cluster: cluster["n1"].kill(), lambda cluster: cluster.start("n1")),
    "cable": (lambda cluster: cluster.net.switch.ip("link set n1 down"),
              lambda cluster: cluster.net.switch.ip("link set n1 up")),
    "drain": (lambda cluster: cluster["n1"].tool("drain", "--wait", "1s"),
              lambda cluster: cluster["n1"].tool("undrain")),
}


def connect(moves):
    return [moves.talk(vip, source_port=800 + i) for i, vip in enumerate(lab.VIPS)]


def wait_reset(moves, talk):
    moves.cluster.wait_until(lambda: talk.ask() in RESETS, "the client is reset")
    talk.close()


@contextlib.contextmanager
def stalled(pid):
    network.kill([pid], signal.SIGSTOP)
    try:
        yield
    finally:
        network.kill([pid], signal.SIGCONT)


@pytest.mark.parametrize("cause", FAILBACKS)
@pytest.mark.two_holders("the kernel of a killed holder")
@timing.sensitive()
def test_a_client_that_reuses_its_port_is_served_after_a_failback(make_cluster, cause):
    moves = lab.Moves(make_cluster, nodes=2, tickle=True)
    talks = connect(moves)
    for move, holder in zip(FAILBACKS[cause], ("n2", "n1")):
        move(moves.cluster)
        moves.wait_holder(holder)
        for talk in talks:
            wait_reset(moves, talk)
        talks = connect(moves)
        assert [talk.at for talk in talks] == [holder, holder]


@timing.sensitive()
def test_connections_survive_if_no_other_node_held_the_vip(make_cluster):
    moves = lab.Moves(make_cluster, nodes=2, tickle=True)
    moves.cluster["n2"].stop()
    talks = connect(moves)
    moves.cluster["n1"].stop()
    moves.cluster.start("n1")
    moves.wait_holder("n1")
    assert [talk.ask() for talk in talks] == ["n1"] * 2


@timing.sensitive()
def test_kept_connections_survive_a_restart_and_the_failback(make_cluster):
    moves = lab.Moves(make_cluster, nodes=2, tickle=True, keep_connections="10m")
    talks = connect(moves)
    for move, holder in zip(FAILBACKS["restart"], ("n2", "n1")):
        move(moves.cluster)
        moves.wait_holder(holder)
        assert [talk.ask() for talk in talks] == ["n1"] * 2


@timing.sensitive()
def test_a_late_abort_spares_connections_made_after_the_failback(make_cluster):
    moves = lab.Moves(make_cluster, nodes=2, tickle=True)
    with stalled(moves.cluster["n1"].pid_of("conns")):
        moves.talk(source_port=900)
        moves.cluster["n1"].freeze_engine()
        moves.wait_holder("n2")
        moves.cluster["n1"].wake_engine()
        moves.wait_holder("n1")
        talks = connect(moves)
    moves.cluster.wait_until(lambda: not moves.ns("n1").run("ss", "-Htn", "dport = :900"),
                             "n1 aborts the stale socket")
    assert [talk.ask() for talk in talks] == ["n1"] * 2


@timing.sensitive()
def test_an_idle_client_that_no_list_named_is_reset_after_the_failback(make_cluster):
    moves = lab.Moves(make_cluster, nodes=2, tickle=True)
    with stalled(moves.cluster["n1"].pid_of("conns")):  # so that n2 gets no list
        talks = connect(moves)
        moves.cluster["n1"].freeze_engine()
        moves.wait_holder("n2")
    moves.cluster["n1"].wake_engine()
    moves.wait_holder("n1")
    for talk in talks:
        assert select.select([talk.socket], [], [], 10)[0], "the client is left half-open"
        assert talk.ask() in RESETS

# SPDX-License-Identifier: MIT
"""Where keep_connections is not set, every move is plain."""
import contextlib
import functools
import os
import socket
import subprocess
import threading
import time

import pytest

from lab import config, network, timing
from lab import moves as lab
from lab.moves import RESET, lost, waiting

NOTHING = ([], [])


@pytest.fixture
def make_moves(make_cluster):
    return functools.partial(lab.Moves, make_cluster, nodes=2)


@pytest.fixture
def moves(make_moves):
    return make_moves()


def reload_n1(moves, changes):
    node = moves.cluster["n1"]
    node.write_config(config.merge(moves.cluster.config, changes))
    assert node.tool("reload").returncode == 0


def plain_moves(moves):
    """Moves the VIP in each way that is planned. Yields the new holder."""
    for name, order, holder in (("n1", ["drain"], "n2"), ("n1", ["undrain"], "n1"),
                                ("n2", ["take"], "n2"), ("n2", ["take", "--release"], "n1")):
        assert moves.cluster[name].tool(*order).returncode == 0
        yield holder
    moves.cluster["n1"].stop_cleanly()
    yield "n2"
    moves.cluster.start("n1")
    yield "n1"
    reload_n1(moves, {"node": {"n1": {"priority": 1}}})
    yield "n2"
    reload_n1(moves, {})
    yield "n1"


@contextlib.contextmanager
def watching(ns):
    """Collects what `ip monitor` says about links, addresses and routing rules."""
    lines = []
    with subprocess.Popen(ns.command("ip", "-o", "monitor", "link", "address", "rule"),
                          stdout=subprocess.PIPE, text=True) as monitor:
        try:
            yield lines
        finally:
            monitor.terminate()
            lines += monitor.stdout


def wait_clean(moves, name):
    ns = moves.ns(name)
    moves.cluster.wait_until(lambda: lab.parking(ns) == lab.kept(ns) == NOTHING,
                             f"nothing is left on {name}", 5)


@pytest.mark.main_path
@timing.sensitive()
def test_a_plain_move_parks_nothing_and_clients_reach_only_the_holder(moves):
    with watching(moves.ns("n1")) as first, watching(moves.ns("n2")) as second:
        talks = [moves.talk(vip) for vip in lab.VIPS]
        for holder in plain_moves(moves):
            moves.wait_holder(holder)
            assert [talk.ask() for talk in talks] == [RESET] * 2
            talks = [moves.talk(vip) for vip in lab.VIPS]
            assert [talk.at for talk in talks] == [holder] * 2
            for name in moves.names:
                wait_clean(moves, name)
    for lines in (first, second):
        assert any(lab.VIPS[0] in line for line in lines)
        assert not [line for line in lines
                    if network.PARKING in line or f"{lab.RULE_PRIORITY}:" in line]


class Stream:
    """Sends numbered datagrams to a VIP, several per millisecond, and counts what the nodes get."""

    def __init__(self, moves, address):
        family = socket.AF_INET6 if ":" in address else socket.AF_INET
        self.sockets = []
        for name in (network.CLIENT, *moves.names):
            with moves.ns(name).inside():
                self.sockets.append(socket.socket(family, socket.SOCK_DGRAM))
            moves.closers.append(self.sockets[-1].close)
            self.sockets[-1].bind(("", lab.PORT))
        self.sent, self.received, self.running = 0, [], True
        self.thread = threading.Thread(target=self.send, args=(address,), daemon=True)
        self.thread.start()

    def send(self, address):
        while self.running:
            self.sockets[0].sendto(b"%d" % self.sent, (address, lab.PORT))
            self.sent += 1
            self.receive()
            time.sleep(0.0002)

    def receive(self):
        for server in self.sockets[1:]:
            with contextlib.suppress(BlockingIOError):
                while True:
                    self.received.append(int(server.recv(20, socket.MSG_DONTWAIT)))

    def stop(self):
        self.running = False
        self.thread.join()
        self.receive()


@pytest.fixture
def one_cpu():
    """Runs the test and its daemons on one CPU. The kernel looks up a packet's route twice, for the
    relay rule and for delivery, and drops the packet if another CPU removes the address in the
    microsecond between them."""
    cpus = os.sched_getaffinity(0)
    os.sched_setaffinity(0, {min(cpus)})
    yield
    os.sched_setaffinity(0, cpus)


@pytest.mark.parametrize("address", lab.VIPS)
@pytest.mark.root("rewrite packets")
@timing.sensitive()
def test_a_plain_move_loses_and_duplicates_no_packet(one_cpu, moves, address):
    for name in moves.names:  # a host that forwards would save the packets by itself
        moves.ns(name).sysctl(net__ipv4__ip_forward=0)
    stream = Stream(moves, address)
    try:
        for holder in plain_moves(moves):
            moves.wait_holder(holder)
            moves.cluster.settle(holder)
    finally:
        stream.stop()
    assert stream.sent > 100
    assert sorted(stream.received) == list(range(stream.sent))
    moves.cluster.assert_no_overlap()


@timing.sensitive()
def test_an_idle_connection_outlives_a_round_trip_of_the_vip(moves):
    talks = [moves.talk(ns=moves.ns(name)) for name in (network.CLIENT, "n2")]
    for holder in plain_moves(moves):
        moves.wait_holder(holder)
    assert lost(talks) == []


@timing.sensitive()
def test_a_plain_move_resets_a_program_on_the_former_holder(moves):
    former = "n1"
    talks = [moves.talk(vip, ns=moves.ns(former)) for vip in lab.VIPS]
    for holder in plain_moves(moves):
        moves.wait_holder(holder)
        assert [talk.ask() for talk in talks] == ["ConnectionAbortedError"] * 2, f"on {former}"
        former = holder
        talks = [moves.talk(vip, ns=moves.ns(former)) for vip in lab.VIPS]


@pytest.mark.parametrize("wait", [[], ["--wait", "1s"]], ids=["at_once", "after_the_wait"])
@pytest.mark.root("rewrite packets")
@timing.sensitive()
def test_an_idle_connection_outlives_an_upgrade(moves, wait):
    talks, node = [moves.talk(vip) for vip in lab.VIPS], moves.cluster["n1"]
    assert node.tool("drain", *wait).returncode == 0
    moves.wait_holder("n2")
    assert waiting(talks, 1) == ["nothing"] * 2
    node.stop_cleanly()
    assert lab.parking(moves.ns("n1")) == lab.kept(moves.ns("n1")) == NOTHING
    moves.cluster.start("n1")
    moves.cluster.wait_alive("n2", "n1")
    moves.cluster.wait_until(lambda: node.tool("undrain").returncode == 0, "n1 is undrained")
    moves.wait_holder("n1")
    assert lost(talks) == []


@pytest.mark.parametrize("wait", [[], ["--wait", "5m"]], ids=["at_once", "with_a_wait"])
@timing.sensitive()
def test_a_drain_that_leaves_connections_behind_names_the_setting(moves, wait):
    talks = [moves.talk(vip) for vip in lab.VIPS]
    moves.talk(ns=moves.ns("n1"))  # no setting would keep this one
    done = moves.cluster["n1"].tool("drain", *wait)
    assert (done.returncode, done.stdout.splitlines()[1:]) == (0, [
        "web: held by n2", "web: open connections left behind: 2; for a proxy or a web server, "
                           "set keep_connections to let them finish"])
    assert [talk.ask() for talk in talks] == [RESET] * 2


@timing.sensitive()
def test_a_drain_that_leaves_no_connection_behind_does_not_name_the_setting(moves):
    node = moves.cluster["n1"]
    assert node.tool("drain", "--wait", "10s").stdout == "n1 is drained\nweb: held by n2\n"
    moves.move("n1")
    moves.talk()
    moves.cluster["n2"].tool("undrain")
    assert moves.cluster["n2"].tool("take", "--wait", "10s").returncode == 0
    moves.cluster.wait_until(lambda: moves.status("n1")["left_behind"] == 1, "n1 has counted")
    assert node.tool("drain", "--wait", "10s").stdout == "n1 is drained\nweb: held by n2\n"


@pytest.mark.root("rewrite packets")
@timing.sensitive()
def test_the_setting_of_the_old_holder_decides_until_a_reload_removes_it(moves):
    reload_n1(moves, {"vip": {"web": {"keep_connections": "10m"}}})
    talks = [moves.talk(vip) for vip in lab.VIPS]
    assert "keep_connections" not in moves.cluster["n1"].tool("drain").stdout
    moves.wait_holder("n2")
    lab.outlast_window()
    assert lost(talks) == []
    reload_n1(moves, {})
    for name in moves.names:
        wait_clean(moves, name)
    assert [talk.ask() for talk in talks] == [RESET] * 2


@timing.sensitive()
def test_a_move_right_after_a_reload_that_adds_an_address_waits_for_no_probe(moves):
    more = {"vip": {"web": {"address": [*lab.VIPS, "10.77.0.101"]}}}
    for node in moves.cluster.nodes.values():
        node.write_config(config.merge(moves.cluster.config, more))
        assert node.tool("reload").returncode == 0
    since_ns = time.monotonic_ns()
    moves.move("n2")
    timing.assert_below(moves.cluster.max_gap_ms(since_ns=since_ns), 100)  # 3 probes take 150 ms

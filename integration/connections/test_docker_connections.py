# SPDX-License-Identifier: MIT
"""Connections to published ports of real Docker engines live on when the VIP moves: a database
session with an open transaction, a websocket, a download, a thousand that are idle. Run by
`scripts/test --long docker`."""
import contextlib
import hashlib
import threading
import time

import pytest

from lab import cluster as lab_cluster
from lab import config, moves, network, paths, roots
from lab import engine as lab_engine

psycopg2 = pytest.importorskip("psycopg2")
websocket = pytest.importorskip("websocket")

pytestmark = pytest.mark.docker
LINES_PORT, WEBSOCKET_PORT, DATABASE_PORT = 8080, 8081, 5432
DATABASE = """
    set -e
    bin=/usr/lib/postgresql/15/bin
    $bin/initdb -D /tmp/data -A trust >/dev/null
    echo 'host all all all trust' >>/tmp/data/pg_hba.conf
    exec $bin/postgres -D /tmp/data -k /tmp -c listen_addresses=* -c cluster_name="$0"
"""
DOWNLOAD_BYTES = 400 * 65536
IDLE_SECONDS = 150
MANY = 1000
PATIENCE = 60


def run_services(engine, name):
    ports = [str(port) for port in (LINES_PORT, WEBSOCKET_PORT)]
    publish = [f"-p={port}:{port}" for port in (*ports, DATABASE_PORT)]
    engine.docker("run", "-d", "--name=services", *publish,
                  f"-v={paths.ROOT}/integration/lab/services.py:/services.py:ro", "image",
                  "python3", "/services.py", name, *ports)
    engine.docker("run", "-d", "--name=database", "--net=container:services", "--user=postgres",
                  "image", "sh", "-c", DATABASE, name)


@pytest.fixture(scope="module")
def lab():
    """Three nodes with a VIP, and services behind published ports of n1 and n2."""
    for reason in (lab_engine.probe(), roots.missing()):
        if reason:
            pytest.skip(reason)
    root = roots.debian(["postgresql", "python3-websockets"])
    cluster = lab_cluster.Cluster(3, vip={"web": {"keep_connections": "10m"}})
    engines = {name: lab_engine.Engine(cluster.net.hosts[name]) for name in ("n1", "n2")}
    try:
        for one in engines.values():
            one.start(publishes=True)
        engines["n1"].import_root(root, "image")
        engines["n1"].give("image", engines["n2"])
        for name, one in engines.items():
            run_services(one, name)
        yield cluster
    finally:
        for one in engines.values():
            one.docker("rm", "-f", "database", "services", check=False)
            one.close()
        cluster.close()


class Sessions:
    """One of each kind, from the client's host to the VIP."""

    def __init__(self, cluster):
        self.stack = contextlib.ExitStack()
        with contextlib.ExitStack() as failing, cluster.net.hosts[network.CLIENT].ns.inside():
            failing.callback(self.stack.close)
            self.database = psycopg2.connect(host=lab_cluster.VIP, port=DATABASE_PORT,
                                             user="postgres", connect_timeout=5)
            self.stack.callback(self.database.close)
            self.cursor = self.database.cursor()  # its first command begins a transaction
            self.cursor.execute("create temporary table kept (number int)")
            self.web = websocket.create_connection(f"ws://{lab_cluster.VIP}:{WEBSOCKET_PORT}",
                                                   timeout=20)
            self.stack.callback(self.web.close)
            failing.pop_all()
        self.talk = talk(cluster)
        self.stack.callback(self.talk.close)
        self.asked = 0

    def who(self):
        """Whose answers they get; the transaction has to be the same still."""
        self.asked += 1
        self.cursor.execute("insert into kept values (1)")
        self.cursor.execute("select count(*), current_setting('cluster_name') from kept")
        count, name = self.cursor.fetchone()
        assert count == self.asked
        self.web.send("who")
        return {name, self.web.recv().split()[-1], self.talk.ask()}

    def close(self):
        self.stack.close()


class Download(threading.Thread):
    """Takes some 20 seconds."""

    def __init__(self, cluster):
        super().__init__()
        self.talk = talk(cluster)
        self.digest = None
        self.start()

    def run(self):
        self.talk.socket.sendall(b"download\n")
        self.digest = hashlib.sha256(self.talk.file.read(DOWNLOAD_BYTES)).hexdigest()
        self.talk.close()


def talk(cluster):
    return moves.Talk(cluster.net.hosts[network.CLIENT].ns, lab_cluster.VIP, LINES_PORT)


@pytest.fixture
def served(lab):
    """n1 holds, and all services answer there."""
    change(lab, {})
    if not lab.running():
        lab.start()
    lab.wait_until(lambda: lab["n1"].tool("undrain").returncode == 0, "n1 listens")
    lab.settle("n1")
    wait_sessions(lab).close()
    return lab


def open_sessions(cluster):
    try:
        sessions = Sessions(cluster)
    except (OSError, psycopg2.Error, websocket.WebSocketException):
        return None
    return sessions


def wait_sessions(cluster):
    return cluster.wait_until(lambda: open_sessions(cluster), "the services answer", PATIENCE)


def change(cluster, vip):
    """Other keys of the VIP, on all nodes."""
    for node in cluster.nodes.values():
        node.write_config(config.merge(cluster.config, {"vip": {"web": vip}}))
        if node.pids():
            assert node.tool("reload").returncode == 0


def drain(cluster, name, to):
    assert cluster[name].tool("drain").returncode == 0
    cluster.wait_holder(to)


def new_at(cluster, name):
    """A new connection gets there, once the client has heard of the move."""
    def reached():
        one = talk(cluster)
        one.close()
        return one.at == name
    return cluster.wait_until(reached, f"new connections reach {name}")


def test_every_kind_of_session_lives_on_there_and_back(served):
    with contextlib.closing(Sessions(served)) as sessions:
        download = Download(served)
        drain(served, "n1", "n2")
        new_at(served, "n2")
        assert sessions.who() == {"n1"}
        with contextlib.closing(wait_sessions(served)) as later:
            served["n1"].tool("undrain")
            served.settle("n1")
            assert (sessions.who(), later.who()) == ({"n1"}, {"n2"})
            drain(served, "n1", "n2")
            assert (sessions.who(), later.who()) == ({"n1"}, {"n2"})
            later.database.commit()
        download.join(PATIENCE)
        sessions.database.commit()
    assert download.digest == hashlib.sha256(b"x" * DOWNLOAD_BYTES).hexdigest()
    assert served.dual_ms() == 0


def test_a_thousand_connections_that_are_idle_for_minutes_live_on(served):
    with contextlib.ExitStack() as stack:
        talks = [stack.enter_context(contextlib.closing(talk(served))) for _ in range(MANY)]
        drain(served, "n1", "n2")
        served.wait_until(
            lambda: served["n1"].status()["vips"][0]["kept_connections"]["here"] >= MANY,
            "n1 has counted them")
        time.sleep(IDLE_SECONDS)
        answers = {one.ask() for one in talks}
        assert answers == {"n1"}, served.report()


@pytest.mark.two_holders("a partition")
def test_clients_of_a_former_holder_that_dies_are_told_so(served):
    with contextlib.closing(Sessions(served)) as sessions:
        drain(served, "n1", "n2")
        assert sessions.who() == {"n1"}
        served.net.isolate("n1")
        try:
            served.wait_alive("n2", "n1", "dead")
            begin = time.monotonic()
            assert served.wait_until(lambda: sessions.talk.ask() == "ConnectionResetError",
                                     "the client is reset")
            with pytest.raises(psycopg2.OperationalError):
                sessions.cursor.execute("select 1")
            assert time.monotonic() - begin < sessions.talk.socket.gettimeout()
        finally:
            served.net.heal()
    served.wait_until(lambda: len(served.holders()) == 1, "the split brain has ended")


def test_with_0s_they_are_reset_at_the_move(served):
    change(served, {"keep_connections": "0s"})
    with contextlib.closing(Sessions(served)) as sessions:
        drain(served, "n1", "n2")
        new_at(served, "n2")  # until the client gets the announcement, n1's NAT still serves it
        assert sessions.talk.ask() == "ConnectionResetError"
        with pytest.raises(psycopg2.OperationalError):
            sessions.cursor.execute("select 1")

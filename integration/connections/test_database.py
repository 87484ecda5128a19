# SPDX-License-Identifier: MIT
"""With the default settings, a planned move loses no write of a replicated Redis."""
import contextlib
import itertools
import json
import shutil
import socket
import threading

import pytest

from lab import ansible, howto, network, paths, timing

pytestmark = pytest.mark.skipif(not shutil.which("redis-server"), reason="needs redis-server")
VIP, PORT = "10.77.0.100", 6379


class Writer:
    """Adds numbers to a set over one connection, as a pool does, and reconnects after an error."""

    def __init__(self, ns):
        self.ns, self.confirmed, self.is_closed = ns, [], threading.Event()
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def run(self):
        numbers = itertools.count()
        with self.ns.inside():
            while not self.is_closed.wait(0.02):
                with contextlib.suppress(OSError), socket.create_connection((VIP, PORT), 2) as one:
                    while not self.is_closed.wait(0.02):
                        number = next(numbers)
                        one.sendall(f"SADD writes {number}\r\n".encode())
                        if one.recv(4096) == b":1\r\n":
                            self.confirmed.append(str(number))

    def close(self):
        self.is_closed.set()
        self.thread.join()


def redis(cluster, name, *command):
    return cluster.net.hosts[name].ns.run("redis-cli", *command, check=False)


@pytest.fixture
def pair(make_cluster):
    """n1 has the VIP and the primary. A notify script promotes the replica on n2."""
    promote = [shutil.which("redis-cli"), "replicaof", "no", "one"]
    cluster = make_cluster(2, vip={"web": {"notify": {"master": {"exec": promote}}}},
                           check={"redis": {"tcp": f"127.0.0.1:{PORT}"}})
    for name, role in ("n1", []), ("n2", ["--replicaof", cluster.net.hosts["n1"].v4, PORT]):
        directory = cluster.directory / f"redis-{name}"
        server = howto.Program(cluster.net.hosts[name], directory, [
            "redis-server", "--protected-mode", "no", "--save", "", "--dir", directory,
            "--repl-diskless-sync-delay", 0, *role])
        cluster.closers.append(server.close)
        server.start()
    cluster.wait_until(lambda: "link_status:up" in redis(cluster, "n2", "info", "replication"),
                       "the replica is connected")
    cluster.start("n1")
    cluster.wait_holder("n1")
    cluster.start("n2")
    cluster.settle("n1")
    cluster.wait_until(lambda: cluster["n2"].status()["vips"][0]["next"] == "n2",
                       "the replica's check has passed")
    return cluster


def drain(cluster):
    return cluster["n1"].tool("drain")


def drain_and_wait(cluster):
    return cluster["n1"].tool("drain", "--wait", "10s")


def take(cluster):
    return cluster["n2"].tool("take", "--wait", "10s")


def playbook(cluster):
    """Runs drain.yml on this machine, against the daemon of n1."""
    if not shutil.which("ansible-playbook"):
        pytest.skip("ansible-playbook is not installed")
    variables = {"ansible_python_interpreter": "/usr/bin/python3", "vipgossip_group": "all",
                 "vipgossip_install": "none", "__vipgossip_socket": str(cluster["n1"].socket),
                 "__vipgossip_tool": str(paths.BUILD / "vipgossip"),
                 "__vipgossip_daemon": str(paths.BUILD / "vipgossipd")}
    with contextlib.closing(ansible.Controller("2.14", cluster.directory)) as controller:
        return controller.run("ansible-playbook", "-i", "n1,", "-c", "local", "-e",
                              json.dumps(variables), ansible.PLAYBOOKS / "drain.yml")


@pytest.mark.parametrize("move", [drain, drain_and_wait, take,
                                  pytest.param(playbook, marks=pytest.mark.long)])
@pytest.mark.root("rewrite packets")
@timing.sensitive()
def test_a_planned_move_loses_no_confirmed_write(pair, move):
    with contextlib.closing(Writer(pair.net.hosts[network.CLIENT].ns)) as writer:
        pair.wait_until(lambda: len(writer.confirmed) >= 20, "the primary confirms writes")
        done = move(pair)
        assert done.returncode == 0, done
        pair.wait_until(lambda: "role:master" in redis(pair, "n2", "info", "replication"),
                        "the replica is promoted")
        enough = len(writer.confirmed) + 50
        pair.wait_until(lambda: len(writer.confirmed) >= enough, "the client writes again")
    stored = redis(pair, network.CLIENT, "-h", VIP, "smembers", "writes").split()
    assert set(writer.confirmed) - set(stored) == set()
    assert move is take or "keep_connections" in done.stdout

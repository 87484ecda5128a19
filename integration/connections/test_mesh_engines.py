# SPDX-License-Identifier: MIT
"""Three real engines in a swarm that publishes a port. A connection comes in through the routing
mesh of the node that has the VIP, ends in a task on n2 or n3, and lives on when the VIP moves. Run
by `scripts/test --long mesh`."""
import concurrent.futures
import shutil

import pytest

from lab import cluster as lab_cluster
from lab import engine as lab_engine
from lab import mesh, moves, netns, network
from lab.engine import forwards

pytestmark = pytest.mark.mesh
PATIENCE = 120
IMAGE = "localhost:0/answer"  # named as in stack.yml, so that no registry is asked
TASKS = {"n2", "n3"}
# The program in the image: says to each line on which node it runs.
ANSWER = """#!/bin/sh
while read -r line; do echo " $HOSTNAME"; done
"""


def make_root(directory):
    """The files of the image."""
    (directory / "bin").mkdir()
    shutil.copy("/bin/busybox", directory / "bin")
    (directory / "bin/sh").symlink_to("busybox")
    (directory / "answer").write_text(ANSWER)
    (directory / "answer").chmod(0o755)
    return directory


class Lab:
    """A node, an engine and a mesh on each host. `cluster.close()` takes all away."""

    def __init__(self, cluster, root):
        self.cluster = cluster
        self.engines = {}
        self.talks = []
        for name, host in cluster.net.hosts.items():
            if name != network.CLIENT:
                self.engines[name] = lab_engine.Engine(host)
                cluster.closers.append(self.engines[name].close)
        with concurrent.futures.ThreadPoolExecutor() as at_once:
            list(at_once.map(lambda one: one.start(publishes=True), self.engines.values()))
        for name in TASKS:
            self.engines[name].import_root(root, IMAGE)
        self.swarm = lab_engine.Swarm(self.engines, ["n2"])
        self.publish()

    def publish(self):
        """One task on each node but n1, and the way to both from every node."""
        port = str(mesh.PORT)
        self.swarm.leader.docker(
            "service", "create", "--detach", "--name=web", f"--publish={port}:{port}",
            f"--replicas={len(TASKS)}", "--replicas-max-per-node=1",
            "--constraint=node.hostname!=n1", "--hostname={{.Node.Hostname}}", "--no-resolve-image",
            IMAGE, "/bin/busybox", "nc", "-ll", "-p", port, "-e", "/answer")
        for name, engine in self.engines.items():
            self.cluster.wait_until(lambda at=engine: forwards(at), f"{name} has a mesh", PATIENCE)
            self.cluster.wait_until(lambda at=engine.host.v4: self.reached(at) == TASKS,
                                    f"the mesh of {name} leads to every task", PATIENCE)

    def reached(self, address):
        """Where as many connections end as there are tasks: each takes the next one."""
        try:
            return {self.talk(address).at for _ in TASKS}
        except OSError:
            return set()
        finally:
            self.hang_up()

    def talk(self, address=lab_cluster.VIP):
        self.talks.append(moves.Talk(self.cluster.net.hosts[network.CLIENT].ns, address, mesh.PORT,
                                     timeout=PATIENCE))
        return self.talks[-1]

    def hang_up(self):
        while self.talks:
            self.talks.pop().close()

    def entered(self, talk):
        """The nodes in whose mesh this connection is."""
        return [name for name, engine in self.engines.items()
                if mesh.has_client(netns.run("nsenter", f"--net={engine.ingress()}", "cat",
                                             mesh.CONNECTIONS), talk)]

    def talk_through(self, name):
        """A new connection. It comes in at that node, and at no other."""
        one = self.talk()
        assert one.at in TASKS
        assert self.entered(one) == [name]
        return one

    def drain(self, name, to):
        assert self.cluster[name].tool("drain").returncode == 0
        self.cluster.wait_holder(to, seconds=PATIENCE)

    def undrain(self, name, to):
        assert self.cluster[name].tool("undrain").returncode == 0
        self.cluster.wait_holder(to, seconds=PATIENCE)


@pytest.fixture(scope="module")
def swarm(tmp_path_factory):
    for reason in (lab_engine.probe(), mesh.missing()):
        if reason:
            pytest.skip(reason)
    cluster = lab_cluster.Cluster(3, interval="500ms", vip={"web": {"keep_connections": "10m"}})
    try:
        lab = Lab(cluster, make_root(tmp_path_factory.mktemp("image")))
        cluster.start()
        yield lab
    finally:
        cluster.close()


@pytest.fixture
def lab(swarm):
    """n1, which runs no task, has the VIP. Each test leaves all as it was."""
    swarm.cluster.settle("n1", seconds=PATIENCE)
    yield swarm
    swarm.hang_up()


def test_connections_live_on_over_drain_and_return_and_on_to_a_third_node(lab):
    talks = [lab.talk_through("n1") for _ in TASKS]
    assert {one.at for one in talks} == TASKS
    chatter = moves.Chatter([lab.talk_through("n1")])
    try:
        for move, name, holder in ((lab.drain, "n1", "n2"), (lab.undrain, "n1", "n1"),
                                   (lab.drain, "n1", "n2"), (lab.drain, "n2", "n3"),
                                   (lab.undrain, "n2", "n2"), (lab.undrain, "n1", "n1")):
            move(name, holder)
            talks.append(lab.talk_through(holder))
            assert mesh.lost(talks) == []
            assert chatter.wrong == [], f"{move.__name__} of {name}, with {len(talks)} connections"
    finally:
        wrong = chatter.stop()
    assert wrong == []


@pytest.mark.two_holders("a partition")
def test_when_a_former_holder_dies_its_clients_are_reset_and_others_are_not(lab):
    talk = lab.talk_through("n1")
    lab.drain("n1", "n2")
    new = lab.talk_through("n2")
    lab.cluster.net.isolate("n1")
    try:
        lab.cluster.wait_alive("n2", "n1", "dead", PATIENCE)
        assert talk.ask() in mesh.RESET
        assert mesh.lost([new]) == []
    finally:
        lab.cluster.net.heal()
        lab.undrain("n1", "n1")

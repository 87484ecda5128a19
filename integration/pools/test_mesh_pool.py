# SPDX-License-Identifier: MIT
"""A mapped port of a pool address beside a port of the same number in the routing mesh, on a swarm
of two real engines. Run by `scripts/test --long mesh`."""
import concurrent.futures
import subprocess

import pytest

from lab import cluster as lab_cluster
from lab import engine as lab_engine
from lab import config, mesh, network, paths, pool
from lab.engine import forwards

pytestmark = pytest.mark.mesh
PATIENCE = 240
MAPPED, PLAIN = "10.77.0.101", "10.77.0.102"
CREATE = ("service", "create", "--detach", "--no-resolve-image", "--hostname={{.Node.Hostname}}")


def start_swarm(cluster, root):
    engines = {name: lab_engine.Engine(node.host) for name, node in cluster.nodes.items()}
    cluster.closers += [one.close for one in engines.values()]
    with concurrent.futures.ThreadPoolExecutor() as at_once:
        list(at_once.map(lambda one: one.start(publishes=True), engines.values()))
    subprocess.run(["tar", "-xC", root], input=pool.archive(paths.tool("vg-answer")), check=True)
    for name, engine in engines.items():
        engine.import_root(root, pool.IMAGE)
        cluster[name].write_config(config.merge(cluster.config, {"pool": {"lan": {
            "address": [f"{MAPPED}-{PLAIN}"], "docker_socket": str(engine.socket),
            "keep_connections": "1m"}}}))
    return lab_engine.Swarm(engines, ["n1"])


@pytest.fixture(scope="module")
def lab(tmp_path_factory):
    """`meshed` runs on n2 and has port 443 of the mesh. `own` runs on both nodes, maps 443, and is
    on the ingress network too, for another port."""
    for reason in (lab_engine.probe(), mesh.missing()):
        if reason:
            pytest.skip(reason)
    cluster = lab_cluster.Cluster(2, interval="500ms")
    try:
        swarm = start_swarm(cluster, tmp_path_factory.mktemp("image"))
        swarm.leader.docker(*CREATE, "--name=meshed", "--constraint=node.hostname==n2",
                            "--publish=443:443", "--publish=8080:443",
                            f"--container-label=vipgossip.address={PLAIN}",
                            pool.IMAGE, "vg-answer", "meshed", "443")
        swarm.leader.docker(*CREATE, "--name=own", "--mode=global", "--publish=8081:81",
                            "--publish=mode=host,target=443",
                            f"--container-label=vipgossip.address={MAPPED}",
                            "--container-label=vipgossip.ports=443",
                            pool.IMAGE, "vg-answer", "own", "443", "81")
        for name, engine in swarm.engines.items():
            cluster.wait_until(lambda at=engine: forwards(at), f"{name} has a mesh", PATIENCE)
            wait_reply(cluster, engine.host.v4, "meshed", "n2")
        cluster.start()
        wait_reply(cluster, MAPPED, "own", "n1")
        yield cluster
    finally:
        cluster.close()


def client(cluster):
    return cluster.net.hosts[network.CLIENT]


def wait_reply(cluster, address, service, node):
    cluster.wait_until(lambda: pool.ask(client(cluster).ns, address)[:2] == (service, node),
                       f"{service} on {node} replies on {address}", PATIENCE)


def test_the_mapping_wins_on_its_address_and_the_mesh_on_all_others(lab):
    assert pool.ask(client(lab).ns, MAPPED)[:3] == ("own", "n1", client(lab).v4)
    for name in ("n1", "n2"):
        assert pool.ask(lab.net.hosts[name].ns, MAPPED)[:2] == ("own", "n1")
        assert pool.ask(client(lab).ns, lab.net.hosts[name].v4, "8080").service == "meshed"
    assert not pool.ask(client(lab).ns, MAPPED, "8080").service
    wait_reply(lab, PLAIN, "meshed", "n2")
    assert lab.holders(PLAIN) == {"n2"}


def test_a_drain_keeps_a_mapped_connection_out_of_the_mesh(lab):
    lab.wait_until(lambda: lab["n1"].vip(MAPPED)["standbys"] == 1, "n2 is a standby", PATIENCE)
    with pool.connect(client(lab).ns, MAPPED, "443") as connection:
        connection.settimeout(PATIENCE)
        assert pool.request(connection)[:2] == ("own", "n1")
        assert lab["n1"].tool("drain").returncode == 0
        wait_reply(lab, MAPPED, "own", "n2")
        assert pool.request(connection)[:2] == ("own", "n1")

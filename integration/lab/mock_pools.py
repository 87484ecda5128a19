# SPDX-License-Identifier: MIT
"""Clusters with a pool, on hosts with a mock of Docker. lab/pool.py has real engines."""
from typing import Any, Callable, Sequence

import pytest

from lab import bridges, daemon, mock_docker
from lab.bridges import Container, name
from lab.cluster import Cluster

ADDRESS, OTHER = "10.77.0.101", "10.77.0.102"
POOL = "10.77.0.100-10.77.0.131"
A, B, A6, B6 = "10.77.0.101", "10.77.0.102", "fd77::101", "fd77::102"
PORTS = ("80", "53/udp")
LABEL = ",".join(PORTS)


@pytest.fixture
def pooled(make_cluster: Callable[..., Cluster]) -> Callable[..., Any]:
    """Makes a cluster with a pool of 32 addresses, and its Docker hosts. It is not started."""
    def make(nodes: int, **keys: Any) -> Any:
        cluster, hosts = make_cluster(nodes, interval="200ms", vip={"web": None}), []
        for node in cluster.nodes.values():
            engine = mock_docker.Engine(node.directory / "docker.sock")
            hosts.append(bridges.Docker(node.host.ns, engine))
            cluster.closers.append(hosts[-1].close)
            node.write_config({**cluster.config, "pool": {"lan": {
                "address": [POOL], "docker_socket": str(engine.path), **keys}}})
        return cluster, *hosts
    return make


def create(host: bridges.Docker, service: str,
           ports: Sequence[str] = ("443",)) -> Callable[[], Any]:
    """Returns a function that starts a container with mapped ports, and returns the mock."""
    container = bridges.Container(host, service, next(host.engine.hosts), ports)
    return lambda: container.request(service, ADDRESS, ",".join(ports)).mock


@pytest.fixture
def make_pool(make_cluster: Callable[..., Cluster]) -> Callable[..., Any]:
    """Makes a cluster whose hosts have a server named "host" on the wildcard address."""
    def make(nodes: int = 1, docker: Any = None, prepare: Any = None, **keys: Any) -> Any:
        cluster: Any = make_cluster(nodes, interval="200ms")
        cluster.config["vip"] = {}
        cluster.directory.chmod(0o755)
        cluster.outside = cluster.net.hosts["client"].ns
        for title, node in cluster.nodes.items():
            engine = mock_docker.Engine(cluster.directory / f"{title}.sock")
            node.docker = bridges.Docker(node.host.ns, engine, **(docker or {}))
            cluster.closers.append(node.docker.close)
            for port in (*PORTS, "22"):
                node.docker.servers.listen(port, bridges.signed("host"))
            node.settings = {**cluster.config, "pool": {"lan": {
                "address": [f"{A}-{B}", f"{A6}-{B6}"], "docker_socket": str(engine.path),
                **keys}}}
            node.write_config(node.settings)
            if prepare:
                prepare(node)
        return cluster.start()
    return make


def run(node: Any, title: str, number: int, address: str, **options: Any) -> Container:
    """Starts a container of the service that is named by the letters of `title`."""
    container = Container(node.docker, title, number, PORTS, **options)
    return container.request(title.rstrip("0123456789"), address, LABEL)


def wait_answer(cluster: Any, vip: str, wanted: str, port: str = "80") -> None:
    cluster.wait_until(lambda: name(cluster.outside, vip, port, 0.2) == wanted,
                       f"{vip} port {port} answers {wanted}")


def ruleset(node: daemon.Vipgossip) -> str:
    return node.host.ns.run("nft", "list", "ruleset")


def wait_problem(cluster: Any, code: str, text: str = "", node: str = "n1",
                 seconds: float = 30) -> Any:
    """Waits until this is the only problem. Returns the status."""
    def seen() -> Any:
        status = cluster[node].status() or {}
        return status.get("problem_codes") == [code] and text in status["problems"][0] and status
    return cluster.wait_until(seen, f"{node} reports only {code}: {text}", seconds=seconds)


def wait_ok(cluster: Any) -> None:
    for node in cluster.nodes.values():
        cluster.wait_until(lambda: (node.status() or {}).get("status") == "ok", "status is OK")

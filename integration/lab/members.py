# SPDX-License-Identifier: MIT
"""Open clusters, whose nodes find each other."""
from typing import Any, Callable

import pytest

from lab import config, daemon
from lab.cluster import VIP, Cluster

FAST = {"interval": "100ms", "timeout": "400ms", "rise": 1, "fall": 1}
NO_BROADCASTS = f"ip daddr {{ 255.255.255.255, {VIP} }} udp dport 7112 drop"  # nor VIP calls


def name_host(node: Any, name: str, hosts_file: str = "/etc/hosts") -> None:
    """Gives the daemon a host name, and an /etc/hosts, of its own."""
    node.command = lambda: [
        "unshare", "--uts", "--mount", "sh", "-c",
        f'hostname {name} && mount --bind {hosts_file} /etc/hosts && exec "$@"', "sh",
        *type(node).command(node)]


@pytest.fixture
def make_open(make_cluster: Callable[..., Cluster]) -> Callable[..., Cluster]:
    """Hosts n1..nN with those host names, and a file without addresses that prefers n1."""
    def make(count: int, broadcasts: bool = True, **changes: Any) -> Any:
        cluster = make_cluster(count)
        cluster.config = config.merge({**cluster.config, "node": {"n1": {"priority": 200}}},
                                      changes)
        for name, node in cluster.nodes.items():
            node.write_config(cluster.config)
            name_host(node, name)
        if not broadcasts:
            cluster.net.rules.append(NO_BROADCASTS)
            cluster.net.apply()
        return cluster
    return make


def listed(node: daemon.Vipgossip) -> dict[str, Any]:
    return {one["name"]: one for one in (node.status() or {}).get("nodes", [])}


def wait_listed(cluster: Cluster, *names: str) -> None:
    cluster.wait_until(lambda: all(sorted(listed(cluster[one])) == list(names)
                                   for one in cluster.running()), f"all list {names}")


def wait_problem(cluster: Cluster, name: str, text: str) -> None:
    cluster.wait_until(lambda: text in cluster[name].tool("status").stdout.replace("\n  Fix:", ";"),
                       f"status on {name} says: {text}")

# SPDX-License-Identifier: MIT
"""Upgrades from the previous release and back, with pools, a webhook and stored state."""
import json

import pytest

from lab import bridges, config, earlier, mock_docker, network, paths, safety, timing
from lab.cluster import VIP, remember
from lab.mock_pools import ADDRESS

OLD, NEW = "earlier", "this"
LEASE_MS = 800
PORT = "25"
PATH = "/topic"
SETTINGS = {"pause_tolerance": "3s", "webhook": f"http://127.0.0.1:9100{PATH}"}

pytestmark = pytest.mark.long


class Site:
    """A cluster whose nodes each run either release."""

    def __init__(self, cluster, api):
        self.cluster = cluster
        self.programs = {OLD: earlier.programs(), NEW: paths.BUILD}
        self.own = {name: {} for name in cluster.nodes}
        self.receivers = [api(cluster, name, {PATH: (204, {}, b"")}) for name in cluster.nodes]

    def add_pool(self, mode):
        """Runs a container with a mapped port and the label for egress on each node."""
        for name, node in self.cluster.nodes.items():
            engine = mock_docker.Engine(node.directory / "docker.sock")
            docker = bridges.Docker(node.host.ns, engine)
            self.cluster.closers.append(docker.close)
            bridges.Container(docker, name, 2, [PORT]).request(
                "mail", ADDRESS, PORT, labels={"vipgossip.egress": "yes"})
            self.own[name] = {"pool": {"lan": {"address": [ADDRESS], "mode": mode,
                                               "docker_socket": str(engine.path)}}}

    def start(self, name, version):
        node = self.cluster[name]
        node.programs = self.programs[version]
        settings = config.merge(self.cluster.config, self.own[name])
        node.write_config(config.merge(settings, SETTINGS))
        node.start("-n", name)

    def change(self, name, version):
        self.cluster[name].stop_cleanly()
        self.start(name, version)

    def wait_ready(self):
        """Waits until n1 serves both addresses, and each node votes and has no problem."""
        def is_ready(node):
            status = node.status()
            return (status and not status["starting"]
                    and not status["problems"]
                    and not status["abstains_ms"]
                    and {one["config"] for one in status["nodes"]} == {"same"}
                    and {(one["holder"], one["standbys"]) for one in status["vips"]} == {("n1", 2)})
        client = self.cluster.net.hosts[network.CLIENT].ns
        self.cluster.wait_until(lambda: all(map(is_ready, self.cluster.nodes.values())),
                                "both standbys are ready", 30)
        self.cluster.wait_until(lambda: bridges.name(client, ADDRESS, PORT, 0.2) == "n1",
                                "the container on n1 serves")
        for address in (VIP, ADDRESS):  # the watch may lag behind status and the client
            self.cluster.wait_holder("n1", address)

    def reported_events(self):
        return {json.loads(body)["event"] for one in self.receivers for body in one.bodies}


@pytest.fixture
def make_site(make_cluster, api):
    if reason := earlier.missing():
        pytest.skip(reason)
    return lambda nodes, **keys: Site(make_cluster(nodes, interval="200ms", **keys), api)


def events(node):
    done = node.tool("events", "--json")
    assert done.returncode == 0, done.stderr
    return [json.loads(line) for line in done.stdout.splitlines()]


def wait_history(cluster, node, history):
    """A daemon answers before it has read its history, so that a slow disk delays no start."""
    cluster.wait_until(lambda: events(node)[:len(history)] == history, "the history is back")


@pytest.mark.root("rewrite packets")
@pytest.mark.parametrize("order", (("n3", "n2", "n1"), ("n1", "n2", "n3")), ids="-".join)
@pytest.mark.parametrize("mode", ("available", "quorum"))
@timing.sensitive()
def test_an_upgrade_and_a_downgrade_each_move_the_addresses_once_and_back(make_site, mode, order):
    site = make_site(3, vip={"web": {"mode": mode}})
    cluster = site.cluster
    site.add_pool(mode)
    remember(cluster, LEASE_MS)
    for name in cluster.nodes:
        site.start(name, OLD)
    site.wait_ready()
    for version in (NEW, OLD):
        before = {address: cluster.changes(address) for address in (VIP, ADDRESS)}
        for name in order:
            site.change(name, version)
            site.wait_ready()
        assert [cluster.changes(address) - count for address, count in before.items()] == [2, 2]
        if version == NEW:
            assert cluster["n1"].vip(ADDRESS)["egress"]
            assert cluster["n1"].tool("message").returncode == 0
    for address in (VIP, ADDRESS):
        safety.require(cluster.dual_ms(address) == 0)
        assert cluster.max_gap_ms(address) < 500
    assert {"test"} <= site.reported_events() <= {"test", "holding"}


@pytest.mark.parametrize("first, second", [(OLD, NEW), (NEW, OLD)])
@timing.sensitive()
def test_the_state_of_an_open_cluster_survives_a_change_of_version_and_back(make_site, first,
                                                                            second):
    site = make_site(2, node={"n1": {"address": None}, "n2": {"address": None}})
    cluster, node = site.cluster, site.cluster["n2"]
    site.start("n1", first)
    site.start("n2", first)
    cluster.settle("n1")
    assert node.tool("drain").returncode == 0
    cluster.wait_until((node.state / "members").exists, "the members are stored")
    cluster["n1"].stop_cleanly()  # from now on, only the stored list names n1
    for version in (second, first):
        cluster.wait_holder("n2")
        cluster.wait_until(lambda: node.vip()["verdict"] == "unprotected", "n2 has a verdict")
        history = events(node)
        site.change("n2", version)
        status = cluster.wait_until(node.status, "n2 runs")
        assert status["drain"]["node"]
        assert [one["name"] for one in status["nodes"] if one["name"] != "n2"] == ["n1"]
        wait_history(cluster, node, history)
    assert {"drain", "holder", "verdict"} <= {one["kind"] for one in events(node)}
    assert (node.state / "incidents").exists()


@timing.sensitive()
def test_a_history_with_an_unclean_end_survives_a_downgrade(make_site):
    site = make_site(2)
    cluster, node = site.cluster, site.cluster["n2"]
    site.start("n1", NEW)
    site.start("n2", NEW)
    cluster.settle("n1")
    stored = node.state / "events"
    cluster.wait_until(lambda: stored.exists() and stored.read_bytes(), "the history is stored")
    node.kill()
    cluster.wait_alive("n1", "n2", "dead")
    site.start("n2", NEW)
    cluster.wait_until(node.status, "n2 runs")
    cluster.wait_until(lambda: any(one["to"] == "recovered" for one in events(node)),
                       "n2 has noticed the unclean end")
    history = events(node)
    site.change("n2", OLD)
    cluster.wait_until(node.status, "n2 runs")
    wait_history(cluster, node, history)

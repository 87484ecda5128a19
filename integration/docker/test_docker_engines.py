# SPDX-License-Identifier: MIT
"""Real Docker engines in a real swarm of three: n1, which is preferred, is a worker; n2 and n3 are
the managers. Run by `scripts/test --long docker`."""
import shutil
import signal

import pytest

from lab import cluster as lab_cluster
from lab import engine as lab_engine

pytestmark = pytest.mark.docker
CHECK = {"interval": "500ms", "timeout": "2s", "rise": 1, "fall": 2}
PATIENCE = 60


@pytest.fixture(scope="module")
def lab():
    """The cluster, and the swarm that its nodes are in. Each test leaves both as they were."""
    why_not = lab_engine.probe()
    if why_not:
        pytest.skip(why_not)
    cluster = lab_cluster.Cluster(3)
    engines = {name: lab_engine.Engine(cluster.net.hosts[name]) for name in cluster.nodes}
    try:
        try:
            for engine in engines.values():
                engine.start()
            swarm = lab_engine.Swarm(engines, ["n2", "n3"])
        except lab_engine.Unable as reason:
            pytest.skip(str(reason))
        for name, node in cluster.nodes.items():
            node.write_config({**cluster.config, "check": {
                "docker": {**CHECK, "docker": str(engines[name].socket)}}})
        cluster.start()
        cluster.wait_holder("n1", seconds=PATIENCE)
        yield cluster, swarm
    finally:
        for node in cluster.nodes.values():
            node.close()
        for engine in engines.values():
            engine.close()
        cluster.close()


def wait_availability(cluster, observer, name, availability):
    def seen():
        node = cluster[observer].sees(name)
        return node["availability"] == availability and node["availability_by"]
    cluster.wait_until(seen, f"{observer} knows that {name} is in {availability}", seconds=PATIENCE)


def failure(cluster, name):
    """Returns the detail of the node's check, which has failed."""
    status = cluster[name].status()
    assert status["checks"][0]["ok"] is False and "check_failed" in status["problem_codes"], status
    return status["checks"][0]["detail"]


def knows(cluster, name):
    """The manager is sure who is drained."""
    def seen():
        status = cluster[name].status()
        return status and status["checks"][0]["detail"] == "swarm active, manager"
    cluster.wait_until(seen, f"{name} is a manager that knows", seconds=PATIENCE)


def test_a_drained_worker_gives_the_vip_away_and_takes_it_back(lab):
    cluster, swarm = lab
    knows(cluster, "n2")
    swarm.update("n1", "drain")
    cluster.wait_holder("n2", seconds=PATIENCE)
    for name in ("n1", "n2", "n3"):
        wait_availability(cluster, name, "n1", "drain")
    swarm.update("n1", "active", by="n3")
    cluster.wait_holder("n1", seconds=PATIENCE)


def test_a_worker_causes_no_errors_in_its_engines_log(lab):
    cluster, swarm = lab
    cluster.quiet(3, lambda: cluster["n1"].status()["checks"][0]["ok"])
    assert "/nodes" not in (swarm.engines["n1"].directory / "log").read_text()


def test_a_drained_manager_gives_the_vip_away_as_well(lab):
    cluster, swarm = lab
    swarm.update("n1", "pause")
    cluster.wait_holder("n2", seconds=PATIENCE)
    wait_availability(cluster, "n1", "n1", "pause")
    swarm.update("n2", "drain")
    cluster.wait_holder("n3", seconds=PATIENCE)
    wait_availability(cluster, "n2", "n2", "drain")
    swarm.update("n2", "active")
    swarm.update("n1", "active")
    cluster.wait_holder("n1", seconds=PATIENCE)


def test_an_engine_that_stands_still_loses_the_vip(lab):
    cluster, swarm = lab
    swarm.engines["n1"].signal(signal.SIGSTOP)
    cluster.wait_holder("n2", seconds=PATIENCE)
    assert "2000 ms" in failure(cluster, "n1")
    swarm.engines["n1"].signal(signal.SIGCONT)
    cluster.wait_holder("n1", seconds=PATIENCE)


def test_an_engine_that_is_killed_loses_the_vip(lab):
    cluster, swarm = lab
    swarm.engines["n1"].kill()
    cluster.wait_holder("n2", seconds=PATIENCE)
    assert "is down" in failure(cluster, "n1")
    swarm.engines["n1"].start()
    cluster.wait_holder("n1", seconds=PATIENCE)


def follow(cluster, swarm, service):
    for name, node in cluster.nodes.items():
        assert node.stop() == 0
        node.write_config({**cluster.config, "check": {"follow": {
            "container": service, "docker_socket": str(swarm.engines[name].socket), "role": True}}})
    cluster.start()


def wait_verdicts(cluster, names, level, cause):
    for name in names:
        def agrees():
            status = cluster[name].status()
            return status and (status["status"], status["vips"][0]["verdict_cause"]) == (
                level, cause)
        cluster.wait_until(agrees, f"{name} says {level}, for {cause}", seconds=PATIENCE)


def test_only_a_global_service_needs_a_standby(lab, tmp_path):
    """A paused node starts no task, and learns the service's mode from the holder."""
    cluster, swarm = lab
    files = {name: node.file.read_text() for name, node in cluster.nodes.items()}
    shutil.copy("/bin/busybox", tmp_path)
    for engine in swarm.engines.values():
        engine.import_root(tmp_path, "localhost:0/idle")
    create = ["service", "create", "-q", "--no-resolve-image", "--network=host",
              "--stop-signal=KILL"]
    idle = ["localhost:0/idle", "/busybox", "sleep", "1h"]
    try:
        swarm.leader.docker(*create, "--name=one", "--constraint=node.role==worker", *idle)
        follow(cluster, swarm, "one")
        wait_verdicts(cluster, cluster.nodes, "ok", "no_role")

        swarm.leader.docker(*create, "--name=all", "--mode=global", *idle)
        follow(cluster, swarm, "all")
        wait_verdicts(cluster, cluster.nodes, "ok", None)
        for name in ("n2", "n3"):
            swarm.update(name, "pause")
            task = swarm.engines[name].docker("ps", "-q").stdout.strip()
            swarm.engines[name].docker("kill", task)
        follow(cluster, swarm, "all")
        wait_verdicts(cluster, cluster.nodes, "warning", "no_role")
        swarm.update("n2", "active")
        wait_verdicts(cluster, ("n1", "n2"), "ok", None)
        swarm.update("n3", "active")
        wait_verdicts(cluster, ("n3",), "ok", None)
    finally:
        swarm.leader.docker("service", "rm", "one", "all", check=False)
        for name, node in cluster.nodes.items():
            swarm.update(name, "active")
            node.stop()
            node.file.write_text(files[name])
        cluster.start().wait_holder("n1", seconds=PATIENCE)


def test_managers_without_a_majority_change_nothing(lab):
    cluster, swarm = lab
    swarm.engines["n3"].kill()
    # The list of nodes is stale at first, and hangs later; this takes the swarm some 20 s.
    cluster.wait_until(lambda: cluster["n2"].status()["checks"][0]["detail"]
                       != "swarm active, manager", "n2 has lost the majority", seconds=PATIENCE)
    cluster.quiet(10, lambda: cluster.holders() == {"n1"})
    assert cluster["n2"].status()["checks"][0]["ok"] is True
    assert cluster["n1"].sees("n1")["availability"] == "active"
    swarm.engines["n3"].start()
    knows(cluster, "n2")
    assert cluster.holders() == {"n1"}

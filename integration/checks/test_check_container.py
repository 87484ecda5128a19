# SPDX-License-Identifier: MIT
"""The check `container`, against mock engines. `scripts/test --long docker` has real ones."""
import contextlib
import http.client
import re
import shutil
import signal
import subprocess

import pytest

from lab import bridges, mock_docker, paths, timing

NEVER = {"interval": "60m"}  # whatever happens after the first run is due to an event
OFTEN = {"interval": "100ms"}


@pytest.fixture
def following(make_cluster):
    """Makes a cluster that follows the service `proxy`, and its engines. It is not started."""
    engines = {}

    def make(nodes=1, vip=None, **changes):
        cluster = make_cluster(nodes, vip={"web": vip or {}})
        for name, node in cluster.nodes.items():
            engines[name] = mock_docker.Engine(node.directory / "docker.sock")
            node.write_config({**cluster.config, "check": {"proxy": {
                "container": "proxy", "docker_socket": str(engines[name].path), "role": True,
                "timeout": "5s", **changes}}})
        return cluster, *engines.values()

    yield make
    for engine in engines.values():
        engine.close()


def wait_status(cluster, name, code, text):
    def says():
        done = cluster[name].tool("status")
        return done.returncode == code and text in done.stdout
    cluster.wait_until(says, f"status of {name} exits with {code} and says: {text}")


def start_held(cluster, engine):
    cluster.start().wait_holder("n1")
    cluster.wait_until(lambda: engine.streams, "the events are followed")


@pytest.mark.main_path
def test_the_vip_leaves_a_stopping_task_once_another_one_is_ready(following):
    cluster, first, second = following(2, **NEVER)
    task = first.task("proxy")
    start_held(cluster, first)
    cluster.settle("n1")
    wait_status(cluster, "n2", 0, "not here")
    cluster.wait_until(lambda: second.streams, "the events are followed")
    task.kill(signal.SIGTERM)  # and it is listed as running all along
    for name in cluster.nodes:
        wait_status(cluster, name, 2, "the container on n1 is stopping")
    successor = second.task("proxy", health="starting")
    wait_status(cluster, "n2", 2, "a container of proxy is starting")
    assert cluster.holders() == {"n1"}
    successor.turn("healthy")
    cluster.wait_holder("n2")
    wait_status(cluster, "n1", 0, "is stopping")
    cluster.assert_no_overlap()


@timing.sensitive()
def test_a_stopping_task_keeps_the_vip_until_it_exits_but_never_takes_it(following):
    cluster, first, second = following(2, **NEVER)
    tasks = [first.task("proxy"), second.task("proxy")]
    start_held(cluster, first)
    cluster.settle("n1")
    cluster.wait_until(lambda: second.streams, "the events are followed")
    tasks[1].kill(signal.SIGTERM)
    wait_status(cluster, "n2", 0, "is stopping")
    tasks[0].kill(signal.SIGTERM)
    first.task("proxy", health="starting")
    wait_status(cluster, "n1", 2, "a container of proxy is starting")
    assert cluster.holders() == {"n1"}
    tasks[0].end()
    cluster.wait_holder(None)
    wait_status(cluster, "n1", 2, "role check proxy passes on no node")
    assert not cluster.holders()


@pytest.mark.long
@pytest.mark.parametrize("network", ["bridge", "overlay"])
def test_the_port_of_a_stopping_task_decides_whether_the_vip_is_down(following, network):
    cluster, first, _ = following(2, **NEVER)
    docker = bridges.Docker(cluster["n1"].host.ns, first)
    cluster.closers.append(docker.close)
    box = bridges.Container(docker, "proxy", 2)
    server = bridges.Servers(box.ns)
    server.listen("80", bridges.signed("proxy"))
    task = first.task("proxy")
    task.attach(network, box.v4)
    task.publish("80")
    start_held(cluster, first)
    cluster.settle("n1")
    task.kill(signal.SIGTERM)
    for name in cluster.nodes:
        wait_status(cluster, name, 1, "no standby: the container on n1 is stopping")
        wait_status(cluster, name, 1, "if the container is not meant to stop, restart it")
    server.close()
    for name in cluster.nodes:
        wait_status(cluster, name, 2, "the container on n1 is stopping")
        assert cluster[name].status()["problem_codes"] == ["holder_unhealthy"]
    task.start()
    cluster.settle("n1")


def reboot(cluster, name, task):
    """Docker removes a node's tasks in a clean shutdown."""
    task.end()
    task.engine.containers.remove(task)
    cluster[name].stop_cleanly()
    cluster.wait_until(lambda: cluster["n1"].vip()["verdict_cause"] == "node_stopped"
                       or len(cluster.nodes) > 2, "the holder misses its only standby")
    cluster.start(name)


def wait_never_ok(cluster, name, code):
    """Waits for the problem. No reply before it may be OK."""
    def has_problem():
        status = cluster[name].status()
        assert not status or status["status"] != "ok", status
        return status and code in status["problem_codes"]
    cluster.wait_until(has_problem, f"{name} reports {code}")


@timing.sensitive()
def test_a_global_service_without_a_standby_is_a_warning_after_a_reboot(following):
    cluster, first, second = following(2, **OFTEN)
    first.node_task("proxy")
    task = second.node_task("proxy")
    cluster.start().settle("n1")
    reboot(cluster, "n2", task)
    wait_never_ok(cluster, "n2", "no_standby")
    for name in cluster.nodes:
        wait_status(cluster, name, 1, "VIP web has no standby: role check proxy passes on no other")
    cluster.quiet(1, lambda: cluster["n2"].status()["status"] == "warning")
    task = second.node_task("proxy", health="starting")
    wait_status(cluster, "n2", 1, "a container of proxy is starting")
    task.turn("healthy")
    for name in cluster.nodes:
        wait_status(cluster, name, 0, "OK")


@timing.sensitive()
def test_a_rebooted_node_waits_for_its_task_although_the_vip_has_a_standby(following):
    """n4 stands for a node that the service's constraints exclude."""
    cluster, *engines = following(4, **OFTEN)
    tasks = [engine.node_task("proxy") for engine in engines[:3]]
    cluster.start().wait_holder("n1")
    cluster.wait_until(lambda: cluster["n1"].vip()["standbys"] == 2, "both standbys are ready")
    reboot(cluster, "n3", tasks[2])
    wait_never_ok(cluster, "n3", "task_awaited")
    task = engines[2].node_task("proxy", health="starting")
    wait_status(cluster, "n3", 1, "a container of proxy is starting")
    task.turn("healthy")
    wait_status(cluster, "n3", 0, "OK")
    cluster["n4"].stop_cleanly()
    cluster.start("n4")
    wait_status(cluster, "n4", 0, "OK")


def assert_ok_without_standby(cluster):
    for node in cluster.nodes.values():
        cluster.wait_until(lambda: node.vip()["verdict_cause"] == "no_role", "there is no standby")
    cluster.quiet(1, lambda: all(node.status()["status"] == "ok" and node.vip()["verdict_intended"]
                                 for node in cluster.nodes.values()))


@timing.sensitive()
def test_a_rolling_update_of_a_global_service_is_no_warning(following):
    cluster, *engines = following(2, **OFTEN)
    tasks = [engine.node_task("proxy") for engine in engines]
    cluster.start().settle("n1")
    for engine, task in zip(engines, tasks):
        for node in cluster.nodes.values():
            cluster.wait_until(lambda: node.vip()["verdict"] == "served", "there is a standby")
        task.end()
        successor = engine.node_task("proxy", health="starting")
        assert_ok_without_standby(cluster)
        successor.turn("healthy")


@timing.sensitive()
def test_one_replica_needs_no_standby(following):
    cluster, first, second = following(2, **OFTEN)
    second.node_task("proxy", slot="1").end()
    first.node_task("proxy", slot="1")
    cluster.start().settle("n1")
    assert_ok_without_standby(cluster)


@timing.sensitive()
def test_a_service_that_is_no_longer_global_needs_no_standby(following):
    cluster, first, second = following(2, **OFTEN)
    tasks = first.node_task("proxy"), second.node_task("proxy")
    cluster.start().settle("n1")
    reboot(cluster, "n2", tasks[1])
    first.node_task("proxy", slot="1")
    tasks[0].end()
    for name in cluster.nodes:
        wait_status(cluster, name, 0, "OK")
    assert_ok_without_standby(cluster)


@timing.sensitive()
def test_the_primary_of_a_global_database_needs_no_standby(following):
    cluster, *engines = following(2)
    for (name, node), engine in zip(cluster.nodes.items(), engines):
        engine.node_task("db")
        node.write_config({**cluster.config, "check": {
            "db": {"container": "db", "docker_socket": str(engine.path), "role": True, **OFTEN},
            "primary": {"exec": ["/usr/bin/test", name, "=", "n1"], "role": True, **OFTEN}}})
    cluster.start().settle("n1")
    assert_ok_without_standby(cluster)


def test_each_way_out_of_service_and_back(following):
    cluster, engine = following(**NEVER, vip={"fail_open": False})
    task = engine.task("proxy", StopSignal="SIGUSR1")
    start_held(cluster, engine)
    for leave, back in ((task.pause, task.unpause), (task.end, task.start),
                        (lambda: task.turn("unhealthy"), lambda: task.turn("healthy")),
                        (lambda: task.kill(signal.SIGUSR1), task.start)):
        leave()
        cluster.wait_holder(None)
        back()
        cluster.wait_holder("n1")


@timing.sensitive()
def test_a_stop_signal_outlasts_the_event_stream_but_not_a_restart(following):
    cluster, engine = following(**OFTEN)
    task = engine.task("proxy")
    start_held(cluster, engine)
    task.kill(signal.SIGTERM)
    wait_status(cluster, "n1", 2, f"container {task.name} is stopping")
    engine.overrides["/events"] = (403, b"forbidden")
    engine.emit(None)
    cluster.quiet(1, lambda: cluster["n1"].vip()["verdict"] == "down")
    task.start()
    wait_status(cluster, "n1", 0, "a container of proxy is healthy")


@pytest.mark.parametrize("has_events", [True, False])
def test_the_health_of_a_podman_container_counts(following, has_events):
    cluster, engine = following(**(NEVER if has_events else OFTEN))
    engine.is_podman = True
    container = engine.run("proxy", health="unhealthy")
    turn = container.turn if has_events else lambda health: setattr(container, "health", health)
    cluster.start()
    wait_status(cluster, "n1", 2, "a container of proxy is unhealthy")
    cluster.wait_until(lambda: engine.streams, "the events are followed")
    for health in ("unhealthy", "starting"):
        turn("healthy")
        cluster.wait_holder("n1")
        turn(health)
        cluster.wait_holder(None)
        wait_status(cluster, "n1", 2, f"a container of proxy is {health}")


def test_podman_4_leaves_a_disabled_health_check_starting(following):
    cluster, engine = following(**NEVER)
    engine.is_podman = True
    engine.run("proxy", health="starting", Healthcheck={"Test": ["NONE"]})
    cluster.start()
    wait_status(cluster, "n1", 0, "a container of proxy is running")


def test_a_reload_signal_another_service_and_one_task_of_two_change_nothing(following):
    cluster, engine = following(**NEVER)
    one, two, other = engine.task("proxy"), engine.task("proxy"), engine.task("proxy2")
    start_held(cluster, engine)
    changes = cluster.changes()
    other.end()
    one.kill(signal.SIGHUP)
    two.kill(signal.SIGTERM)
    cluster.quiet(0.5, lambda: cluster.changes() == changes)
    one.end()
    wait_status(cluster, "n1", 2, f"container {two.name} is stopping")
    two.end()
    cluster.wait_holder(None)


def test_a_compose_service_and_a_named_container_count_but_no_one_off(following):
    cluster, engine = following(**NEVER)
    compose = {mock_docker.COMPOSE_SERVICE: "proxy"}
    engine.run("web-proxy-run-1", {**compose, "com.docker.compose.oneoff": "True"})
    engine.task("web_proxy")
    cluster.start()
    wait_status(cluster, "n1", 2, "no service or container named proxy runs here; did you mean "
                                  "web_proxy?")
    cluster.wait_until(lambda: engine.streams, "the events are followed")
    for name, labels in (("web-proxy-1", compose), ("proxy", {})):
        container = engine.run(name, labels)
        cluster.wait_holder("n1")
        container.end()
        cluster.wait_holder(None)


@timing.sensitive()
def test_the_list_is_fetched_again_only_after_the_stream_has_broken(following):
    cluster, engine = following(**OFTEN)
    task = engine.task("proxy")
    start_held(cluster, engine)
    lists, pings = engine.requests["/containers/json"], engine.requests["/_ping"]
    cluster.wait_until(lambda: engine.requests["/_ping"] > pings + 5, "five runs")
    assert engine.requests["/containers/json"] == lists
    engine.emit(None)
    task.end()
    cluster.wait_holder(None)


def test_an_engine_that_refuses_events_is_polled(following):
    cluster, engine = following(**OFTEN)
    engine.overrides["/events"] = (403, b"forbidden")
    task = engine.task("proxy")
    cluster.start()
    wait_status(cluster, "n1", 0, "(polling: Docker refuses /events)")
    cluster.wait_holder("n1")
    task.end()
    cluster.wait_holder(None)


@timing.sensitive()
def test_an_engine_that_cannot_be_asked_is_a_warning_that_names_the_cause(following):
    cluster, first, second = following(2, **OFTEN, timeout="300ms")
    first.task("proxy")
    cluster.start().settle("n1")
    second.overrides["/containers/json"] = (200, b"<html>")
    second.emit(None)
    wait_status(cluster, "n2", 1, "/containers/json is malformed")
    second.awake.clear()
    wait_status(cluster, "n2", 1, "the Docker engine hangs: no reply within 300 ms")
    second.path.chmod(0)
    wait_status(cluster, "n2", 1, "permission denied on")
    second.path.unlink()
    wait_status(cluster, "n2", 1, "the Docker socket does not exist")
    assert cluster["n1"].sees("n2")["state"] == "alive"


@timing.sensitive()
def test_only_the_containers_of_the_service_are_listed(following):
    cluster, engine = following(**NEVER)
    task = engine.task("proxy")
    for other in ("proxy2", "web"):
        engine.task(other)
        engine.run(other, {mock_docker.COMPOSE_SERVICE: other})
    start_held(cluster, engine)
    assert engine.listed == {f"/{task.name}"}


@pytest.mark.parametrize("events", (None, (403, b"")), ids=("followed", "polled"))
@timing.sensitive()
def test_a_list_that_takes_longer_than_the_timeout_is_used(following, events):
    cluster, engine = following(**OFTEN, timeout="300ms", fall=10)
    engine.overrides = {"/events": events} if events else {}
    engine.list_seconds = 0.4
    task = engine.task("proxy")
    cluster.start().wait_holder("n1")
    assert "Docker replies to /_ping, but has not listed" in cluster["n1"].log_text()
    task.end()
    cluster.wait_holder(None)


@pytest.mark.long
def test_no_run_waits_for_the_periodic_list(following):
    cluster, engine = following(**OFTEN, timeout="300ms", fall=1)
    task = engine.task("proxy")
    start_held(cluster, engine)
    engine.list_seconds = 3
    task.state = "exited"  # without an event, so only the next list tells
    cluster.wait_until(lambda: "no service or container" in cluster["n1"].tool("status").stdout,
                       "the periodic list is used", seconds=45)
    assert "has not listed" not in cluster["n1"].log_text()


@pytest.mark.skipif(not shutil.which("haproxy"), reason="needs haproxy")
@timing.sensitive()
def test_the_proxy_of_the_manual_allows_what_is_needed_and_no_files(following):
    cluster, engine = following(**OFTEN, docker_socket="tcp://127.0.0.1:2375")
    task = engine.task("proxy")
    manual = (paths.ROOT / "docs" / "DOCKER.md").read_text(encoding="utf-8")
    settings = cluster.directory / "haproxy.cfg"
    settings.write_text(re.search(r"```\n(listen docker\n.*?)```", manual, re.S)[1]
                        .replace("/var/run/docker.sock", str(engine.path)))
    engine.overrides = {"/info": (200, b"{}"), "/nodes": (200, b"[]")}

    def status(method, path):
        with cluster.net.hosts["n1"].ns.inside():
            client = http.client.HTTPConnection("127.0.0.1", 2375, timeout=5)
            client.request(method, path)
        with contextlib.closing(client):
            return client.getresponse().status

    with cluster.net.hosts["n1"].ns.inside():
        proxy = subprocess.Popen(["haproxy", "-db", "-f", settings])
    cluster.closers.append(lambda: (proxy.kill(), proxy.wait()))
    start_held(cluster, engine)
    for path in ("/v1.41/info", "/nodes", f"/v1.41/containers/{task.id}/json"):
        assert status("GET", path) == 200, path
    assert status("GET", f"/containers/{task.id}/archive?path=/run/secrets") == 403
    assert status("DELETE", "/nodes") == 403
    task.kill(signal.SIGTERM)
    wait_status(cluster, "n1", 2, f"container {task.name} is stopping")
    task.end()
    cluster.wait_holder(None)


def test_an_engine_is_followed_through_a_socket_proxy(following):
    address = "tcp://127.0.0.1:2375"
    cluster, engine = following(**OFTEN, docker_socket=address)
    task = engine.task("proxy")
    cluster.start()
    wait_status(cluster, "n1", 2, f"cannot reach Docker at {address}: Connection refused")
    engine.overrides["/containers/json"] = (403, b"forbidden")
    with cluster.net.hosts["n1"].ns.inside():
        cluster.closers.append(mock_docker.Proxy(engine).close)
    wait_status(cluster, "n1", 2, "403: allow it in the socket proxy")
    engine.overrides.clear()
    cluster.wait_holder("n1")
    task.kill(signal.SIGTERM)
    wait_status(cluster, "n1", 2, f"container {task.name} is stopping")
    task.end()
    cluster.wait_holder(None)


def test_a_swarm_is_checked_through_a_socket_proxy(make_cluster):
    cluster = make_cluster(1, check={"docker": {"docker": "tcp://127.0.0.1", **OFTEN}})
    engine = mock_docker.Engine(cluster.directory / "docker.sock", "1.43").join("n1")
    with cluster.net.hosts["n1"].ns.inside():
        cluster.closers += [engine.close, mock_docker.Proxy(engine).close]
    cluster.start()
    wait_status(cluster, "n1", 0, "swarm active")

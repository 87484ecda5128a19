# SPDX-License-Identifier: MIT
"""Checks under the unit as it is shipped: they find what a person on that host would find."""
import os

import pytest

from lab import config, mock_docker, paths, systemd, timing

pytestmark = pytest.mark.root("boot systemd")
FAST = {"interval": "200ms", "rise": 1}
ENGINE_GROUP = 59999  # of a group that no host has
LOOKS = {"process": {"process": "sleep"},
         "pidfile": {"process": "/srv/worker.pid"},
         "pidof": {"exec": ["/usr/bin/pidof", "sleep"]},
         "pgrep": {"exec": ["/usr/bin/pgrep", "-x", "sleep"]}}


@pytest.fixture
def make_machine(make_cluster):
    """A host with a systemd, another service, and a Docker engine whose socket is a group's."""
    if systemd.missing():
        pytest.skip(systemd.missing())
    if not paths.filtered():
        pytest.skip("a sanitizer needs what the unit forbids")

    def make(group=ENGINE_GROUP, docker=True):
        cluster = make_cluster(1)
        one = systemd.Machine(cluster["n1"].host, "worker.service")
        cluster.closers.append(one.close)
        (one.root / "etc/systemd/system/worker.service").write_text(
            "[Service]\nExecStart=/bin/sh -c 'echo $$$$ > /srv/worker.pid; exec sleep 1000'\n")
        with (one.root / "etc/group").open("a") as groups:
            groups.write(f"vg-engine:x:{ENGINE_GROUP}:\n")
        socket = one.root / "srv/docker.sock"
        engine = mock_docker.Engine(socket, "1.43").join("n1")
        cluster.closers.append(engine.close)
        os.chown(socket, 0, group)
        socket.chmod(0o660)
        checks = {**LOOKS, "docker": {"docker": "/srv/docker.sock"}} if docker else LOOKS
        one.write("cluster.key", cluster.key)
        one.write("vipgossip.conf", config.text(config.merge(cluster.config, {
            "key_file": "/etc/vipgossip/cluster.key",
            "check": {name: {**FAST, **check} for name, check in checks.items()}})), 0o644)
        one.cluster = cluster
        one.boot()
        return one

    return make


def checks(machine):
    """Name to (state, detail), as the daemon says it; once each has run."""
    def known():
        said = machine.facts()["checks"]
        return said if all(check["detail"] for check in said) else None
    said = machine.cluster.wait_until(known, "every check has run")
    return {check["name"]: (check["ok"], check["detail"]) for check in said}


@timing.sensitive()
def test_checks_find_what_runs_on_the_host_and_docker_answers_them(make_machine):
    machine = make_machine()
    assert {name: ok for name, (ok, _) in checks(machine).items()} == {
        "process": True, "pidfile": True, "pidof": True, "pgrep": True, "docker": True}
    assert machine.doctor("checks")["result"] == machine.doctor("programs")["result"] == "ok"


@timing.sensitive()
def test_a_socket_that_the_daemon_may_not_use_is_named_with_what_to_type(make_machine):
    machine = make_machine(group=0)
    assert checks(machine)["docker"] == (
        False, "permission denied on /srv/docker.sock: run 'vipgossip doctor'")
    line = machine.doctor("checks")
    assert line["result"] == "fail", "the only node is unhealthy"
    assert "permission denied on /srv/docker.sock" in line["detail"]
    machine.call("sh", "-ec", line["remedy"].split("'")[1])
    machine.cluster.wait_until(lambda: checks(machine)["docker"][0], "the remedy has worked")


@timing.sensitive()
def test_a_reload_that_adds_a_docker_check_asks_for_the_restart_that_it_needs(make_machine):
    machine = make_machine(docker=False)
    with (machine.root / "etc/vipgossip/vipgossip.conf").open("a") as file:
        file.write('check "docker" { docker = "/srv/docker.sock" rise = 1 }\n')
    machine.call("systemctl", "reload", "vipgossipd")
    assert "check docker needs a restart" in machine.facts()["reload"]["error"]
    assert "docker" not in checks(machine)
    machine.run("restart", "vipgossipd")
    assert checks(machine)["docker"][0]

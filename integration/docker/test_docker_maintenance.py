# SPDX-License-Identifier: MIT
"""Reboots and slow updates on a real swarm, whose stack follows a global proxy. node-1 is the only
manager. Run by `scripts/test --long swarm`."""
import contextlib
import json
import time

import pytest

from lab import artifacts, docker_hosts, http_client, watch
from lab.docker_hosts import TASK, VIP, until

pytestmark = pytest.mark.docker
DEPLOY = (f"VIPGOSSIP_VIRTUAL_IPS={VIP} VIPGOSSIP_FOLLOW=proxy VIPGOSSIP_PRIORITIES=node-1=200 "
          "docker stack deploy --resolve-image never -c - vipgossip")
GRACE_SECONDS = 45
# It listens after a given delay. At its stop signal it closes its port, but keeps running.
PROXY = (f"docker service create -q --no-resolve-image --name proxy --mode global --network host "
         f"--stop-grace-period {GRACE_SECONDS}s {{}} localhost:0/proxy /bin/busybox sh -c "
         "'sleep {}; httpd -f -h /www & trap \"kill $!\" TERM; wait; sleep 1h'")
HEALTH_CHECK = "--health-cmd '/bin/busybox pidof httpd' --health-interval 1s --health-retries 99"
SWITCH_SECONDS = 1


def status(host):
    return json.loads(host.sh(f"docker exec {TASK} vipgossip status --json", check=False) or "null")


def is_ok(host):
    return (status(host) or {}).get("status") == "ok"


@pytest.fixture
def make_swarm():
    if reason := docker_hosts.missing():
        pytest.skip(reason)

    def make(count, proxy):
        hosts = stack.enter_context(contextlib.closing(docker_hosts.Hosts(count)))
        stack.enter_context(contextlib.closing(watch.Watch(hosts.net)))
        hosts.boot()
        for host in hosts.all:
            host.sh("mkdir -p proxy/bin; ln -s busybox proxy/bin/sh; " + docker_hosts.PROXY_IMAGE)
            host.sh("docker tag vipgossip localhost:0/vipgossip")
            hosts.join(host, "worker")
        manager = hosts.all[0]
        manager.sh(proxy)
        manager.sh("head -c 32 /dev/urandom | base64 | docker secret create vipgossip.key -")
        manager.sh(DEPLOY, artifacts.stack().read_bytes())
        until(lambda: is_ok(manager) and manager.holds() and
              status(manager)["vips"][0]["standbys"] == count - 1, "all nodes are ready")
        return hosts

    with contextlib.ExitStack() as stack:
        yield make


@pytest.mark.parametrize("count, code", ((2, "no_standby"), (3, "task_awaited")))
def test_a_rebooted_worker_is_not_ok_before_its_proxy_serves(make_swarm, count, code):
    proxy = PROXY.format(HEALTH_CHECK, 20).replace(f"{GRACE_SECONDS}s", "1s")
    worker = make_swarm(count, proxy).all[-1]
    worker.sh("systemctl stop docker.socket docker")
    worker.power_off()
    worker.host.ns.ip("link set eth0 up")
    worker.boot()
    codes = set()

    def has_become_ok():
        view = status(worker) or {"status": "unknown", "problem_codes": []}
        codes.update(view["problem_codes"])
        return view["status"] == "ok"

    until(has_become_ok, "the worker is OK")
    assert worker.sh("busybox wget -qO- http://127.0.0.1/", check=False) == worker.name
    assert code in codes
    assert "/nodes" not in worker.sh("journalctl -u docker")


def test_clients_are_served_while_a_task_uses_its_whole_grace_period(make_swarm):
    hosts = make_swarm(2, PROXY.format("", 0))
    manager = hosts.all[0]
    name = manager.sh("docker ps -f name=proxy --format '{{.Names}}'")

    def stop():
        manager.sh("docker service update -d --constraint-add node.role==worker proxy")
        until(lambda: f"Note: container {name} is stopping" in " ".join(manager.sh(
            f"docker exec {TASK} vipgossip status", check=False).split()), "status names it")
        while manager.sh("docker ps -q -f name=proxy"):
            assert not manager.holds()
            time.sleep(0.5)

    assert http_client.longest_outage(hosts.client, VIP, stop) <= SWITCH_SECONDS

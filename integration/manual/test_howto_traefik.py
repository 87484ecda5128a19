# SPDX-License-Identifier: MIT
"""docs/howto/traefik.md on real Docker engines. Run by `scripts/test --long howto`."""
import json
import os
import re
import shutil
import subprocess

import pytest

from lab import artifacts, docker_hosts, http_client, pages, quick_start
from lab.docker_hosts import VIP, until
from lab.howto import DEPLOY_SITE, SITE

pytestmark = pytest.mark.long
PAGE = "docs/howto/traefik.md"
IMAGE = "localhost:0/traefik"  # in place of Docker Hub's
TASK = "$(docker ps -q -f name=vipgossip_vipgossip)"


def traefik_archive(program):
    """The program at the place that its image has it, and the loader and C library, which
    even a program that ldd calls static may need."""
    libraries = re.findall(r"(/\S+) \(", subprocess.getoutput("ldd /bin/sh"))
    return subprocess.run(
        ["tar", "-chP", "--transform", f"s|^{program}$|/usr/bin/traefik|", program, *libraries],
        capture_output=True, check=True).stdout


@pytest.fixture(scope="module")
def swarm():
    program = shutil.which("traefik")
    if reason := docker_hosts.missing() or (program is None and "traefik is not installed"):
        pytest.skip(reason)
    hosts = docker_hosts.Hosts(3)
    try:
        hosts.boot()
        archive = traefik_archive(program)
        for host in hosts.all:
            host.sh(f"""docker import -c 'ENTRYPOINT ["traefik"]' - {IMAGE}""", archive)
            host.sh(SITE)
            hosts.join(host)
        yield hosts
    finally:
        hosts.close()


def deploy(swarm, proxy, stack):
    first = swarm.all[0]
    first.sh("cat >proxy.yml", proxy.replace("traefik:v3", IMAGE).encode())
    first.sh("cat >stack.yml", stack.encode())
    commands = pages.block(PAGE, "docker stack deploy").replace(quick_start.VIP, VIP)
    first.sh("".join(line for line in commands.splitlines(True)
                     if "secret create" not in line or not first.sh("docker secret ls -q")))
    if not first.sh("docker service ls -q -f name=site"):
        first.sh(DEPLOY_SITE)
    settle(swarm)


def fetch(swarm, address):
    return swarm.client.ns.run("curl", "-sf", "-m", "2", "--noproxy", "*", "-H",
                               "Host: www.example.org", f"http://{address}/", check=False)


def settle(swarm):
    def is_well(host):
        view = json.loads(host.sh(f"docker exec {TASK} vipgossip status --json", check=False)
                          or "null")
        return view and view["status"] == "ok" and all(one["ok"] for one in view["checks"]) and \
            fetch(swarm, host.address)
    for host in swarm.all:
        until(lambda: is_well(host), f"all is well on {host.name}")
    swarm.holder()


def test_with_host_ports_traefik_sees_the_client_and_is_updated_unnoticed(swarm, capsys):
    deploy(swarm, pages.block(PAGE, "# proxy.yml"), artifacts.stack().read_text())
    assert fetch(swarm, VIP) == docker_hosts.CLIENT_ADDRESS
    seconds = http_client.longest_outage(swarm.client, VIP, lambda: swarm.all[0].sh(
        "docker service update -q --no-resolve-image --force proxy_traefik"))
    with capsys.disabled():
        print(f"\nrolling update of Traefik: longest outage {seconds * 1000:.0f} ms")
    assert seconds <= 0.3
    assert all(host.registries_asked() == {"localhost:0"} for host in swarm.all)


def test_with_the_routing_mesh_the_vip_needs_no_task_beside_it(swarm):
    if not os.path.exists("/proc/net/ip_vs"):
        pytest.skip("this kernel has no IPVS")
    proxy = re.sub(r"- \{target.*", "- 80:80", pages.block(PAGE, "# proxy.yml"))
    stack = re.sub(r" *VIPGOSSIP_FOLLOW:.*\n", pages.block(PAGE, "VIPGOSSIP_CHECK_TCP"),
                   artifacts.stack().read_text())
    holder = swarm.holder()
    deploy(swarm, proxy.replace("node.role == manager", f"node.hostname != {holder.name}"), stack)
    # The new container exists before the old one stops.
    until(lambda: "VIPGOSSIP_FOLLOW" not in holder.sh(f"docker inspect {TASK}", check=False),
          "it is updated")
    settle(swarm)
    assert fetch(swarm, VIP) not in ("", docker_hosts.CLIENT_ADDRESS)

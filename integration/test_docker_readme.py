# SPDX-License-Identifier: MIT
"""The README's quick start on a swarm, pasted as written on a manager, and how INSTALL.md undoes
it. The three hosts run a proxy and have nothing of vipgossip. Run by `scripts/test --long docker`.
"""
import contextlib
import json
import re
import shutil

import pytest

from lab import artifacts, docker_hosts, http_client, pages, paths, quick_start
from lab.quick_start import VIP
from shipped import ways

pytestmark = pytest.mark.docker
HEADING = "Quick start on a Docker Swarm"
SERVICE = "web_proxy"
FAILOVER_SECONDS = 1


@pytest.fixture
def swarm(tmp_path):
    if reason := docker_hosts.missing():
        pytest.skip(reason)
    key = quick_start.make_key(tmp_path)
    with contextlib.closing(docker_hosts.Hosts(3, quick_start.SSH)) as hosts:
        for host in hosts.all:
            host.boot()
            quick_start.allow_ssh(host.root(), key, {one.name: one.address for one in hosts.all})
            host.sh(docker_hosts.PROXY_IMAGE)
            hosts.join(host)
        hosts.all[0].sh(docker_hosts.PROXY.format(SERVICE))
        folder = hosts.all[0].root() / "root/release"
        folder.mkdir()
        shutil.copy(artifacts.image(tmp_path), folder)
        shutil.copy(artifacts.stack(), folder)
        yield hosts


def served_by(swarm):
    return swarm.client.ns.run("curl", "-sf", "-m", "1", "--noproxy", "*", f"http://{VIP}/",
                               check=False).strip()


def test_five_commands_and_two_minutes_give_a_vip_that_fails_over(swarm, capsys):
    manager = swarm.all[0]
    setup, status = quick_start.blocks(HEADING)
    clock = quick_start.Stopwatch(setup)
    quick_start.paste(manager.init(), setup)
    clock.lap("commands done")
    clock.wait(lambda: served_by(swarm), "client served")

    def is_complete():
        shown = quick_start.paste(manager.init(), f"{status.rstrip()} --json || :\n")
        view = json.loads(shown) if shown.startswith("{") else {}
        return view.get("status") == "ok" and view["vips"][0]["verified_by"] and \
            [node["state"] for node in view["nodes"]] == ["alive"] * 3

    clock.wait(is_complete, "status OK with three nodes")
    assert all(host.registries_asked() == {"localhost:0"} for host in swarm.all)
    [holder] = [host for host in swarm.all if host.name == served_by(swarm)]

    def fail():
        holder.power_off()
        clock.wait(lambda: served_by(swarm) not in ("", holder.name), "failed over")

    outage = http_client.longest_outage(swarm.client, VIP, fail)
    with capsys.disabled():
        print(f"\nquick start on a swarm: {clock.report()}; outage {outage * 1000:.0f} ms")
    assert outage <= FAILOVER_SECONDS


def inventory(host):
    found = host.sh("docker ps -aq; docker volume ls -q; docker images -q; docker secret ls -q; "
                    f"{ways.NETWORK}; ip rule")
    return {*found.splitlines(), *host.host.ns.run("nft", "list", "tables").splitlines()}


def test_the_manual_removes_all_that_the_quick_start_made(swarm):
    manager = swarm.all[0]
    for host in swarm.all:
        docker_hosts.until(lambda: host.sh(f"docker ps -q -f name={SERVICE}"), "the proxy runs")
    before = [inventory(host) for host in swarm.all]
    quick_start.paste(manager.init(), quick_start.blocks(HEADING)[0])
    docker_hosts.until(lambda: served_by(swarm), "the client is served")
    for host in swarm.all:
        docker_hosts.until(lambda: len(host.sh("docker ps -qf name=vipgossip").split()) == 2,
                           "both services run")
    [row] = re.findall(r"^\| a stack \|.*", (paths.ROOT / "docs/INSTALL.md").read_text(), re.M)
    on_manager, on_each = re.findall("`(.*?)`", row)
    manager.sh(on_manager)
    for host in swarm.all:
        docker_hosts.until(lambda: not host.sh("docker ps -aqf name=vipgossip"), "they are gone")
        host.sh(on_each)
        host.sh(pages.block("docs/INSTALL.md", "docker run --rm"))
    assert [inventory(host) for host in swarm.all] == before

# SPDX-License-Identifier: MIT
"""The README's quick start on a swarm, pasted as written on a manager, and how INSTALL.md undoes
it. The three hosts run a proxy and have nothing of vipgossip. They get its image from a registry,
to which a fourth host has pushed it as the workflow does, by `docker load`, or from a clone. Run by
`scripts/test --long swarm`."""
import contextlib
import hashlib
import json
import re
import shutil
import subprocess

import pytest

from lab import (artifacts, chroot, docker_hosts, http_client, pages, paths, pool, quick_start,
                 registry, roots, watch)
from lab.docker_hosts import until
from lab.quick_start import VIP
from shipped import ways

pytestmark = pytest.mark.docker
HEADING = "Quick start on a Docker Swarm"
INSTALL = "docs/INSTALL.md"
SERVICE = "web_proxy"
ARCHITECTURES = {"amd64": ("amd64", None), "arm64": ("arm64", None), "armhf": ("arm", "v7")}
FAILOVER_SECONDS = 1


class Site:
    """Each host has the folder of a release whose image is meant for the registry."""

    def __init__(self, hosts, folder):
        self.hosts = hosts
        *self.nodes, self.publisher = hosts.all
        self.image = artifacts.published(folder, registry.IMAGE)
        self.registry = None
        for host in hosts.all:
            host.boot()
            shutil.copytree(folder, host.root() / "root/release")
        for host in self.nodes:
            host.sh(docker_hosts.PROXY_IMAGE)

    def make_swarm(self):
        for host in self.nodes:
            self.hosts.join(host)
        self.nodes[0].sh(docker_hosts.PROXY.format(SERVICE))
        for host in self.nodes:
            until(lambda: host.sh(f"docker ps -q -f name={SERVICE}"), "the proxy runs")

    def publish(self):
        """Returns the digest that the workflow attests. The nodes keep only the .yml files."""
        self.registry = registry.Registry(self.hosts)
        for host in self.nodes:
            host.sh("rm release/*.tar.gz")
        shutil.copy(paths.ROOT / "scripts/push-image", self.publisher.root() / "root")
        return self.publisher.sh("./push-image release")

    def load(self):
        """Loads the image as INSTALL.md says. Returns the line that names it for the deploy."""
        block = pages.block(INSTALL, "docker load")
        load, name = block.replace("VERSION", self.image.rpartition(":")[2]).splitlines(True)
        for host in self.nodes:
            quick_start.paste(host.init(), load)
        return name

    def paste(self, commands):
        return quick_start.paste(self.nodes[0].init(), commands)

    def served_by(self, address=VIP):
        return self.hosts.client.ns.run("curl", "-sf", "-m", "1", "--noproxy", "*",
                                        f"http://{address}/", check=False).strip()

    def is_complete(self, count=3):
        status = quick_start.blocks(HEADING)[1]
        shown = self.paste(f"{status.rstrip()} --json || :\n")
        view = json.loads(shown) if shown.startswith("{") else {}
        return view.get("status") == "ok" and view["vips"][0]["verified_by"] and \
            [node["state"] for node in view["nodes"]] == ["alive"] * count

    def close(self):
        if self.registry:
            self.registry.close()


@pytest.fixture
def site(request, tmp_path):
    if reason := docker_hosts.missing() or registry.missing():
        pytest.skip(reason)
    suite = pool.SUITES[getattr(request, "param", "docker20")]
    with contextlib.closing(docker_hosts.Hosts(4, ["docker-compose"], suite)) as hosts, \
            contextlib.closing(watch.Watch(hosts.net)), \
            contextlib.closing(Site(hosts, tmp_path)) as one:
        yield one


def assert_pushed(site, digest):
    """The digest is that of one image for all processors, under the version and as latest."""
    for tag in (site.image.rpartition(":")[2], "latest"):
        text = site.registry.get(f"{registry.REPOSITORY}/manifests/{tag}")
        assert f"sha256:{hashlib.sha256(text.encode()).hexdigest()}" == digest
    processors = re.findall(r"-image-(\w+)", site.publisher.sh("ls release"))
    platforms = [one["platform"] for one in json.loads(text)["manifests"]]
    assert [(one["architecture"], one.get("variant")) for one in platforms] == \
        [ARCHITECTURES[name] for name in processors]


@pytest.mark.parametrize("site", pool.SUITES, indirect=True)
@pytest.mark.two_holders("the kernel of a host without power")
def test_a_published_stack_gives_a_vip_that_fails_over_in_two_minutes(site, capsys):
    digest = site.publish()
    assert_pushed(site, digest)
    site.publisher.power_off()
    site.make_swarm()
    setup = quick_start.blocks(HEADING)[0]
    clock = quick_start.Stopwatch(setup)
    site.paste(setup)
    clock.lap("commands done")
    clock.wait(site.served_by, "client served")
    clock.wait(site.is_complete, "status OK with three nodes")
    assert site.paste("docker service inspect -f '{{.Spec.TaskTemplate.ContainerSpec.Image}}' "
                      "vipgossip_vipgossip vipgossip_serve\n").split() == \
        [f"{site.image}@{digest}"] * 2
    [holder] = [host for host in site.nodes if host.name == site.served_by()]

    def fail():
        holder.power_off()
        clock.wait(lambda: site.served_by() not in ("", holder.name), "failed over")

    outage = http_client.longest_outage(site.hosts.client, VIP, fail)
    with capsys.disabled():
        print(f"\nquick start on a swarm: {clock.report()}; outage {outage * 1000:.0f} ms")
    assert outage <= FAILOVER_SECONDS


def test_a_published_compose_file_pulls_the_image(site):
    site.publish()
    host = site.nodes[0]
    [keygen] = re.findall(r"^# +(.*>vipgossip.key.*)", host.sh("cat release/compose.yml"), re.M)
    host.sh("docker run -d --name traefik -p 80:80 localhost:0/proxy; "
            f"cd release; {keygen}; docker-compose -f compose.yml up -d")
    until(lambda: site.served_by(docker_hosts.VIP) == host.name, "the client is served")
    assert set(host.sh("docker ps -f name=release --format '{{.Image}}'").split()) == {site.image}


def test_a_loaded_image_needs_no_registry_and_a_deploy_without_a_vip_is_undone(site):
    site.make_swarm()
    name = site.load()
    for host in site.nodes:
        host.sh(f"docker image inspect {site.image}")
    setup = quick_start.blocks(HEADING)[0]
    site.paste(name + setup)
    until(site.is_complete, "status OK with three nodes")
    assert all(host.registries_asked() == {"localhost:0"} for host in site.nodes)
    site.paste("sed -i '/VIPGOSSIP_VIRTUAL_IPS:/d' stack.yml\n" + setup.splitlines(True)[-1])
    state = "docker service inspect -f '{{json .UpdateStatus}}' vipgossip_vipgossip\n"
    until(lambda: "rollback_completed" in site.paste(state), "the deploy is undone")
    until(site.is_complete, "status OK with three nodes")
    assert site.served_by()
    assert "VIPGOSSIP_VIRTUAL_IPS" in site.paste("docker service logs vipgossip_vipgossip\n")


def test_the_quick_start_and_the_upgrade_work_when_pasted_at_once(site):
    site.make_swarm()
    name = site.load()
    setup, status = quick_start.blocks(HEADING)
    assert "as seen by node-1" in site.paste(f"{name}{setup}{status.rstrip()} || test $? = 1\n")
    until(site.is_complete, "status OK with three nodes")
    newer = "localhost:0/vipgossip:newer"
    for host in site.nodes:
        host.sh(f"docker tag vipgossip {newer}")
    deploy = re.sub(r"localhost:0/[^|]+", newer, name) + setup.splitlines(True)[-1]
    result = pages.block("docs/DOCKER.md", "docker service inspect")

    def upgrade():
        site.paste(deploy)
        until(lambda: site.paste(result) == "completed\n", "the update has ended")

    assert http_client.longest_outage(site.hosts.client, VIP, upgrade) <= FAILOVER_SECONDS
    for host in site.nodes:
        assert host.sh("docker ps -f name=vipgossip --format '{{.Image}}'").split() == [newer] * 2
    site.paste(deploy)
    assert site.paste(result) == "\n"


def test_the_manual_adds_a_node_serves_prometheus_and_removes_a_node(site):
    """Each block is pasted into a new shell, so only stack.yml can remember the settings."""
    manager, second, third = site.nodes
    site.paste(site.load())
    for host in manager, second:
        site.hosts.join(host)
    manager.sh(docker_hosts.PROXY.format(SERVICE))
    site.paste(quick_start.blocks(HEADING)[0])
    until(lambda: site.is_complete(2), "status OK with two nodes")
    [join] = re.findall("docker swarm join .*", manager.sh("docker swarm join-token worker"))
    third.sh(f"{join} --advertise-addr {third.address}")
    until(site.is_complete, "status OK with three nodes")

    site.paste(pages.block("docs/MONITORING.md", "sed -i"))
    assert "VipgossipVipDown" in site.paste("cat alarms.yml grafana.json\n")
    for host in site.nodes:
        until(lambda: "vipgossip_" in site.hosts.client.ns.run(
            "curl", "-sf", "-m", "1", "--noproxy", "*", f"http://{host.address}:9712/metrics",
            check=False), f"{host.name} serves its metrics")

    def remove():
        site.paste(pages.block("docs/OPERATIONS.md", "docker node update"))
        until(lambda: not third.sh("docker ps -q"), "the node runs no container")
        third.sh("docker swarm leave")
        until(lambda: "Down" in manager.sh("docker node ls"), "the node is down")
        manager.sh(f"docker node rm {third.name}")
        until(lambda: site.is_complete(2), "status OK with two nodes")

    assert http_client.longest_outage(site.hosts.client, VIP, remove) <= FAILOVER_SECONDS


def test_a_clone_is_enough_for_a_swarm(site):
    """The hosts reach no mirror, so the base image has the build tools already. The README builds
    on each node; this builds once, and moves the image as INSTALL.md says."""
    site.make_swarm()
    manager, *others = site.nodes
    for host in site.nodes:
        host.sh("rm -r release")
    chroot.copy_tree(manager.root() / "root/release")
    base = subprocess.run(["tar", "-C", roots.release(roots.SUITE, "image"), "-c", "."],
                          stdout=subprocess.PIPE, timeout=600, check=True)
    manager.sh("docker import - debian:bookworm-slim", base.stdout)
    build, enter = pages.block("README.md", "docker build").splitlines(True)
    site.paste(build)
    save, load = re.findall(r"`(docker (?:save|load) .*?)`", (paths.ROOT / INSTALL).read_text())
    manager.sh(save)
    for host in others:
        shutil.copy(manager.root() / "root/image.tar", host.root() / "root")
        host.sh(load)
    site.paste(enter + quick_start.blocks(HEADING)[0])
    until(site.is_complete, "status OK with three nodes")
    assert site.served_by()


def inventory(host):
    found = host.sh("docker ps -aq; docker volume ls -q; docker images -q; docker secret ls -q; "
                    f"{ways.NETWORK}; ip rule")
    return {*found.splitlines(), *host.host.ns.run("nft", "list", "tables").splitlines()}


def test_the_manual_removes_all_that_the_quick_start_made(site):
    site.publish()
    site.make_swarm()
    before = [inventory(host) for host in site.nodes]
    site.paste(quick_start.blocks(HEADING)[0])
    until(site.served_by, "the client is served")
    for host in site.nodes:
        until(lambda: len(host.sh("docker ps -qf name=vipgossip").split()) == 2,
              "both services run")
    site.paste(pages.block(INSTALL, "docker stack rm"))
    for host in site.nodes:
        host.sh(pages.block(INSTALL, "while docker ps"))
    assert [inventory(host) for host in site.nodes] == before


def test_an_image_without_a_registry_is_not_pushed():
    done = subprocess.run([paths.ROOT / "scripts/push-image", paths.ROOT / "scripts/container"],
                          capture_output=True, text=True, timeout=30, check=False)
    assert done.returncode == 1 and "scripts/release --image" in done.stderr

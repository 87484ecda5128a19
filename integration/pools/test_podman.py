# SPDX-License-Identifier: MIT
"""A pool and a container check on real Podman, with the package and the recipe of docs/DOCKER.md.
Run by `scripts/test --long pools`."""
import contextlib

import pytest

from lab import artifacts, docker_hosts, pages, paths, pool
from lab.pool import IMAGE, until

pytestmark = pytest.mark.docker
VIP, WEB = docker_hosts.VIP, "192.168.4.101"
PACKAGES = ["docker-compose", "podman", "crun", "netavark", "aardvark-dns", "catatonit"]
CONFIG = f"""cluster = "home"
min_nodes = 1
vip "front" {{ address = "{VIP}" }}
pool "lan" {{ address = "{pool.POOL}"  docker_socket = "/run/podman/podman.sock" }}
check "web" {{ container = "web"  role = true  docker_socket = "/run/podman/podman.sock" }}
"""
# The overlay driver does not work in these hosts.
STORAGE = """[storage]
driver = "vfs"
runroot = "/run/containers/storage"
graphroot = "/var/lib/docker/podman"
"""
# These hosts cannot raise resource limits, and may lack the cgroup controller for pids.
RUNTIME = """[containers]
default_ulimits = ["nofile=1024:1024", "nproc=1024:1024"]
pids_limit = 0
[engine]
runtime = "runc"
"""


@pytest.fixture(scope="module")
def hosts():
    if reason := docker_hosts.missing():
        pytest.skip(reason)
    with contextlib.closing(docker_hosts.Hosts(1, PACKAGES)) as made:
        [host] = made.all
        host.boot()
        host.sh("systemctl disable --now docker.socket docker; iptables -P FORWARD ACCEPT")
        host.sh("cat >/etc/containers/storage.conf", STORAGE.encode())
        host.sh("cat >/etc/containers/containers.conf", RUNTIME.encode())
        # The host has no network, so the package's libraries come from this machine.
        programs = [paths.TOOL, paths.BUILD / "vipgossipd", *(paths.BUILD / "libexec").iterdir()]
        host.sh("tar -xP --skip-old-files --wildcards '*.so*'", pool.archive(*map(str, programs)))
        host.sh("cat >vipgossip.deb; dpkg -i --force-depends vipgossip.deb",
                artifacts.deb(made.directory).read_bytes())
        host.sh(pages.block("docs/DOCKER.md", "mkdir -p /etc/systemd/system/podman"))
        host.sh("cat >/etc/vipgossip/vipgossip.conf", CONFIG.encode())
        host.sh("vipgossip keygen /etc/vipgossip/cluster.key; systemctl restart vipgossipd")
        host.sh(f"""podman import -c 'ENTRYPOINT ["vg-answer"]' - {IMAGE}""",
                pool.archive(paths.tool("vg-answer"), "/bin/busybox"))
        yield made
        print(host.sh("vipgossip status; journalctl -u vipgossipd", check=False))


def test_a_container_has_its_addresses_for_every_client(hosts):
    [host], outside = hosts.all, hosts.client.ns
    host.sh(f"podman run -d --name web -l vipgossip.address={WEB} -l vipgossip.ports=443,53/udp "
            f"-p 8443:443 -p 8053:53/udp {IMAGE} web 443 53; podman network create other; "
            f"podman run -d --name near {IMAGE} near 1; "
            f"podman run -d --name far --network other {IMAGE} far 1")
    until(lambda: pool.ask(outside, WEB).service and host.holds(), "both addresses are held")
    assert pool.ask(outside, WEB).client == pool.CLIENT
    for ns in (outside, host.host.ns, *(pool.inside(host, name, "podman")
                                        for name in ("near", "far"))):
        for port, published in (("443", "8443"), ("53/udp", "8053/udp")):
            assert pool.ask(ns, WEB, port).service == "web", (ns.name, port)
            assert pool.ask(ns, host.address, published).service == "web", (ns.name, port)
    until(lambda: host.sh("vipgossip status", check=False).startswith("OK"), "status is OK")
    host.sh("podman rm -f -t 0 web")
    until(lambda: not host.host.ns.json("address", "show", "to", WEB) and not host.holds(),
          "both addresses are released")

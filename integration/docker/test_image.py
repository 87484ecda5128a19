# SPDX-License-Identifier: MIT
"""The image of scripts/container in real Docker engines: built, and run as DOCKER.md and
compose.yml say. Run by `scripts/test --long container`."""
import json
import os
import re
import shutil
import subprocess
import time

import pytest

from lab import cluster as lab_cluster
from lab import engine as lab_engine
from lab import artifacts, chroot, pages, paths, roots

pytestmark = pytest.mark.docker
SCRIPTS = paths.ROOT / "scripts" / "container"
IMAGE = "vipgossip"
VIP = "192.168.4.3"
ADDRESSES = {"n1": "192.168.4.1", "n2": "192.168.4.2", "n3": "192.168.4.5"}
PEERS = "192.168.4.1=200,192.168.4.2=100,192.168.4.5=50"
# kernel_lease of 2 s, which the kernel counts in whole seconds, and a busy machine.
DUAL_MS = 3500
IN_ORDER_MS = 100
PATIENCE = 60
KEYS = "/etc/vipgossip"


class Lab:
    """Three hosts, each with an engine that has the image, and no container yet."""

    def __init__(self, cluster, engines, directory):
        self.cluster = cluster
        self.engines = engines
        self.directory = directory
        self.key = directory / "cluster.key"
        self.key.touch(0o600)
        self.key.write_text(cluster.key)
        self.since_ns = 0

    def run(self, name, *changes):
        """The line of DOCKER.md, for three nodes."""
        words = ["run", "-d", "--name", "vipgossip", "--restart=always", "--net=host",
                 "--cap-drop=ALL", "--cap-add=NET_ADMIN", "--cap-add=NET_RAW", "--read-only",
                 "--tmpfs", "/run/vipgossip", "-v", "vipgossip:/var/lib/vipgossip",
                 "-e", f"VIPGOSSIP_PEERS={PEERS}", "-e", f"VIPGOSSIP_VIRTUAL_IPS={VIP}",
                 "-e", f"VIPGOSSIP_KEY={self.cluster.key.strip()}", *changes, IMAGE]
        self.engines[name].docker(*words)

    def serve(self, name, service):
        """A container of that name, for the VIP to follow."""
        self.docker(name, "run", "-d", "--name", service, "--no-healthcheck", IMAGE, "sleep", "999")

    def own_socket(self, name, text):
        """`text` with the socket of that host's engine mounted in place of this machine's."""
        return text.replace("/var/run/docker.sock:", f"{self.engines[name].socket}:")

    def docker(self, name, *words, **options):
        return self.engines[name].docker(*words, **options)

    def tool(self, name, *words):
        return self.docker(name, "exec", "vipgossip", "vipgossip", *words, check=False)

    def page(self, name):
        """What `vipgossip serve` says on that host."""
        ask = self.cluster.net.hosts[name].ns.command(
            "curl", "-sf", "--max-time", "10", "http://127.0.0.1:9712/status")

        def answer():
            done = subprocess.run(ask, capture_output=True, text=True, timeout=20, check=False)
            return json.loads(done.stdout) if done.returncode == 0 else None

        return self.cluster.wait_until(answer, "the page is served", seconds=PATIENCE)

    def wait_holder(self, name):
        self.cluster.wait_holder(name, VIP, seconds=PATIENCE)

    def wait_status(self, name, code):
        """Until `vipgossip status` there exits with that code."""
        done = None
        deadline = time.monotonic() + PATIENCE
        while done is None or done.returncode != code:
            assert done is None or time.monotonic() < deadline, done.stdout + done.stderr
            done = self.tool(name, "status")

    def dual_ms(self):
        """How long two nodes had the VIP in this test, in all; also for who reads along."""
        result = self.cluster.dual_ms(VIP, self.since_ns)
        print(f"two holders for {result:.0f} ms, nobody for at most "
              f"{self.cluster.max_gap_ms(VIP, self.since_ns):.0f} ms")
        return result

    def wait_settled(self):
        """n1 holds, and all is well; what happens from now on counts."""
        self.wait_holder("n1")
        for name in self.engines:
            self.wait_status(name, 0)
        self.since_ns = time.monotonic_ns()

    def clear(self):
        for one in self.engines.values():
            one.docker("rm", "-f", "vipgossip", "proxy_traefik", "traefik", check=False)
            one.docker("volume", "rm", "vipgossip", check=False)
        self.wait_holder(None)
        self.since_ns = time.monotonic_ns()


@pytest.fixture(scope="module")
def lab(tmp_path_factory):
    for reason in (lab_engine.probe(), roots.missing()):
        if reason:
            pytest.skip(reason)
    directory = tmp_path_factory.mktemp("container")
    archive = artifacts.image(directory)
    cluster = lab_cluster.Cluster(3)
    engines = {name: lab_engine.Engine(cluster.net.hosts[name]) for name in cluster.nodes}
    try:
        for name, one in engines.items():
            cluster.net.hosts[name].add_address(f"{ADDRESSES[name]}/24")
            one.start()
            one.docker("load", "-i", archive)
        yield Lab(cluster, engines, directory)
    finally:
        for one in engines.values():
            one.close()
        cluster.close()


@pytest.fixture
def empty(lab):
    lab.clear()
    yield lab
    lab.clear()


@pytest.fixture
def three(empty):
    """A container on each node; n1 holds."""
    for name in empty.engines:
        empty.run(name)
    empty.wait_settled()
    return empty


def test_the_dockerfile_builds_from_a_git_url_as_the_manual_says(make_cluster, tmp_path):
    """The URL leads to a copy of the tree, and the base image has the build tools already."""
    if reason := lab_engine.probe() or roots.missing():
        pytest.skip(reason)
    url, tree = "git://127.0.0.1/vipgossip", tmp_path / "vipgossip"
    chroot.copy_tree(tree)
    subprocess.run("git init -qb main && git add -A && git -c user.name=test -c user.email=test@"
                   "localhost commit -qm test", shell=True, cwd=tree, check=True, timeout=120)
    cluster = make_cluster(1)
    engine = lab_engine.Engine(cluster.net.hosts["n1"])
    cluster.closers.append(engine.close)
    cluster.net.hosts["n1"].add_address(f"{ADDRESSES['n1']}/24")
    engine.start()
    engine.import_root(roots.release(roots.SUITE, "image"), "debian:bookworm-slim")
    ns = cluster.net.hosts["n1"].ns
    server = subprocess.Popen(ns.command("git", "daemon", "--export-all", "--listen=127.0.0.1",
                                         f"--base-path={tmp_path}"))
    cluster.closers += [server.wait, server.terminate]
    cluster.wait_until(lambda: ns.run("git", "ls-remote", url, check=False), "git daemon serves")
    done = subprocess.run(
        ns.command("bash", "-c", pages.block("docs/INSTALL.md", "docker build")),
        text=True, capture_output=True, timeout=artifacts.BUILD_SECONDS, check=False,
        env={"DOCKER_HOST": f"unix://{engine.socket}", "PATH": "/usr/sbin:/usr/bin", "url": url})
    assert done.returncode == 0, done.stdout[-3000:] + done.stderr
    Lab(cluster, {"n1": engine}, tmp_path).run("n1")
    cluster.wait_holder("n1", VIP, seconds=PATIENCE)


def manual_line(start):
    """The command of DOCKER.md that starts so, to its end."""
    text = (paths.ROOT / "docs/DOCKER.md").read_text()
    return re.search(rf"^{start} (.*\\\n)*.*$", text, re.M).group(0)


def run_manual_line(lab, name, start):
    line = lab.own_socket(name, manual_line(start))
    assert KEYS in line
    return subprocess.run(
        ["bash", "-c", line.replace(KEYS, str(lab.directory / "etc"))], capture_output=True,
        text=True, timeout=60, check=False, env={
            "DOCKER_HOST": f"unix://{lab.engines[name].socket}", "PATH": "/usr/bin:/bin"})


def test_the_lines_of_the_manual_work_as_written(empty):
    """Both nodes find the key where the first one has made it."""
    made = run_manual_line(empty, "n1", "docker run --rm")
    assert made.returncode == 0, made.stderr
    empty.serve("n1", "proxy_traefik")
    for name in ("n1", "n2"):
        done = run_manual_line(empty, name, "docker run -d --name vipgossip")
        assert done.returncode == 0, done.stderr
    empty.wait_holder("n1")
    for name in ("n1", "n2"):
        empty.wait_status(name, 0)
        health = lambda: empty.docker(name, "inspect", "-f", "{{.State.Health.Status}}",  # noqa
                                      "vipgossip").stdout.strip() == "healthy"
        empty.cluster.wait_until(health, f"{name} is healthy", seconds=PATIENCE)


def test_a_key_that_was_not_made_or_is_not_roots_is_refused_with_the_remedy(empty):
    secret = "/run/secrets/vipgossip.key"
    users = empty.directory / "users.key"
    users.touch(0o600)
    users.write_text(empty.cluster.key)
    os.chown(users, 1000, 1000)
    for file, why in ((users, "chown root"), (empty.directory / "missing", "directory")):
        done = empty.docker(
            "n1", "run", "--rm", "--net=host", "--cap-drop=ALL", "--cap-add=NET_ADMIN",
            "--cap-add=NET_RAW", "-v", f"{file}:{secret}:ro", "-e", f"VIPGOSSIP_KEY_FILE={secret}",
            "-e", f"VIPGOSSIP_PEERS={PEERS}", "-e", f"VIPGOSSIP_VIRTUAL_IPS={VIP}", IMAGE,
            check=False)
        assert done.returncode == 2 and why in done.stderr, done.stderr


def test_a_line_for_keepalived_works_with_the_name_of_our_image(empty):
    """With the capabilities, the variables and the arguments that people have."""
    for name, priority in (("n1", 200), ("n2", 100)):
        empty.docker(
            name, "run", "-d", "--name", "vipgossip", "--restart=always", "--net=host",
            "--cap-add=NET_ADMIN", "--cap-add=NET_BROADCAST", "--cap-add=NET_RAW", "-e",
            "KEEPALIVED_UNICAST_PEERS=#PYTHON2BASH:['192.168.4.1', '192.168.4.2']", "-e",
            f"KEEPALIVED_VIRTUAL_IPS={VIP}", "-e", f"KEEPALIVED_PRIORITY={priority}", "-e",
            "KEEPALIVED_PASSWORD=wh1sper", IMAGE, "--loglevel", "debug")
    empty.wait_holder("n1")
    for name in ("n1", "n2"):
        empty.wait_status(name, 0)


def test_image_makes_a_key_and_has_no_default_one(empty):
    key = empty.docker("n1", "run", "--rm", IMAGE, "vipgossip", "keygen").stdout
    assert re.fullmatch(r"[A-Za-z0-9+/]{43}=\n", key)
    done = empty.docker("n1", "run", "--rm", "--net=host", "-e", f"VIPGOSSIP_PEERS={PEERS}",
                        "-e", f"VIPGOSSIP_VIRTUAL_IPS={VIP}", IMAGE, check=False)
    assert done.returncode == 2
    assert "VIPGOSSIP_KEY_FILE" in done.stderr


def test_a_container_locks_its_memory_or_doctor_says_how_to_allow_that(empty):
    empty.run("n1")
    empty.run("n2", "--ulimit", "memlock=65536")
    for name, is_locked in ("n1", True), ("n2", False):
        empty.wait_status(name, 1)  # n3 does not run
        status = json.loads(empty.tool(name, "status", "--json").stdout)
        assert status["memory_locked"] == is_locked
        assert ("--ulimit memlock=8388608" in empty.tool(name, "doctor").stdout) != is_locked


def test_a_dead_node_makes_nobody_unhealthy(three):
    three.docker("n3", "pause", "vipgossip")
    three.wait_status("n1", 1)
    command = three.docker("n1", "inspect", "-f", "{{index .Config.Healthcheck.Test 3}}",
                           IMAGE).stdout.strip()
    assert three.docker("n1", "exec", "vipgossip", "sh", "-c", command).returncode == 0
    assert three.docker("n1", "run", "--rm", IMAGE, "sh", "-c", command,
                        check=False).returncode == 1


@pytest.mark.parametrize("how", (("stop",), ("kill",), ("rm", "-f"), ("pause",)))
@pytest.mark.two_holders("the kernel of a killed or frozen holder")
def test_a_container_that_ends_or_stands_still_loses_the_vip(three, how):
    three.docker("n1", *how, "vipgossip")
    three.wait_holder("n2")
    assert three.dual_ms() < (IN_ORDER_MS if how == ("stop",) else DUAL_MS)
    if how == ("rm", "-f"):
        three.run("n1")
    else:
        three.docker("n1", "unpause" if how == ("pause",) else "start", "vipgossip")
    three.wait_holder("n1")
    assert three.dual_ms() < DUAL_MS


@pytest.mark.parametrize("how", ("kill", "pause"))
def test_in_mode_quorum_with_a_long_lease_there_are_never_two_holders(empty, how):
    for name in empty.engines:
        empty.run(name, "-e", "VIPGOSSIP_MODE=quorum", "-e", "VIPGOSSIP_INTERVAL=750ms")
    empty.wait_settled()
    empty.docker("n1", how, "vipgossip")
    empty.wait_holder("n2")
    empty.docker("n1", "unpause" if how == "pause" else "start", "vipgossip")
    empty.wait_holder("n1")
    assert empty.dual_ms() == 0


@pytest.mark.two_holders("the kernel of a killed holder")
def test_an_engine_that_is_restarted_gives_the_vip_away_and_takes_it_back(three):
    three.engines["n1"].restart()
    three.wait_holder("n1")
    three.wait_status("n1", 0)
    assert three.dual_ms() < DUAL_MS


@pytest.mark.two_holders("the kernel of a killed holder")
def test_an_engine_that_is_killed_leaves_one_holder_and_starts_the_container_anew(three):
    three.engines["n1"].kill()
    three.cluster.quiet(2, lambda: three.cluster.holders(VIP) == {"n1"})
    three.engines["n1"].start()
    three.wait_status("n1", 0)
    three.wait_holder("n1")
    assert three.dual_ms() < DUAL_MS


def test_a_drain_outlives_the_container(three):
    assert three.tool("n1", "drain", "--wait", "10s").returncode == 0
    three.wait_holder("n2")
    three.docker("n1", "rm", "-f", "vipgossip")
    three.run("n1")
    three.wait_status("n2", 0)
    three.cluster.quiet(2, lambda: three.cluster.holders(VIP) == {"n2"})
    assert three.tool("n1", "undrain").returncode == 0
    three.wait_holder("n1")


def test_the_check_of_the_engine_reaches_its_socket_from_inside(empty):
    empty.run("n1", "-v", f"{empty.engines['n1'].socket}:/var/run/docker.sock", "-e",
              "VIPGOSSIP_DOCKER=/var/run/docker.sock")
    empty.wait_holder("n1")

    def detail():
        return json.loads(empty.tool("n1", "status", "--json").stdout)["checks"][0]["detail"] or ""

    empty.cluster.wait_until(lambda: re.search(r"(no|not in a) swarm", detail()),
                             "the engine has answered the check", seconds=PATIENCE)


def test_compose_file_works_as_written(empty):
    if shutil.which("docker-compose") is None:
        pytest.skip("docker-compose is not installed")
    file = empty.directory / "compose.yml"
    shutil.copy(empty.key, empty.directory / "vipgossip.key")

    def compose(name, *words):
        file.write_text(empty.own_socket(name, (SCRIPTS / "compose.yml").read_text()))
        subprocess.run(["docker-compose", "-f", file, *words], check=True, timeout=120, env={
            **os.environ, "DOCKER_HOST": f"unix://{empty.engines[name].socket}"},
            capture_output=True)

    try:
        empty.serve("n1", "traefik")
        for name in ("n1", "n2"):
            compose(name, "up", "-d", "--no-build")
        empty.wait_holder("n1")
        assert empty.page("n1")["vips"][0]["holder"] == "n1"
        empty.serve("n2", "traefik")
        compose("n1", "down")
        empty.wait_holder("n2")
        assert empty.dual_ms() < IN_ORDER_MS
    finally:
        for name in ("n1", "n2"):
            compose(name, "down", "-v")

# SPDX-License-Identifier: MIT
"""Updates of scripts/container/stack.yml itself, on real engines. Each of two nodes runs a service
with one replica and a pool address, so clients notice whenever a daemon is away. Run by
`scripts/test --long updates`, which prints the figures."""
import contextlib
import json
import re
import shutil
import socket
import time

import pytest

from lab import artifacts, earlier, pages, paths, pool
from lab.docker_hosts import TASK, until

pytestmark = pytest.mark.docker
SERVICE = "vipgossip_vipgossip"
IMAGE = "localhost:0/vipgossip"
STACK = artifacts.stack().read_bytes()
ADDRESSES = {"node-1": "192.168.4.101", "node-2": "192.168.4.102"}
REGISTRY_PORT = 5000
# Docker gives up on a registry that does not reply after this time, and uses the loaded image.
REGISTRY_SECONDS = 10
TAKEOVER_MS = 3000  # about a second on an idle machine
# Sends a signal to all processes of the daemon, 2 s after it has taken over. They are the process
# group of this shell, which as process 1 ignores that signal, and Docker's stop signal too.
FAULTY_DAEMON = """#!/bin/sh
/usr/sbin/vipgossipd &
until grep -qs vipgossip-keep /proc/*/comm; do sleep 0.1; done
sleep 2
kill -{} 0
wait $!
"""


def deploy(site, image=IMAGE, stack=STACK, variables=f"VIPGOSSIP_POOL={pool.POOL}"):
    site.all[0].sh(f"{variables} VIPGOSSIP_IMAGE={image} "
                   "docker stack deploy --resolve-image never -c - vipgossip", stack)


def wait_update(site):
    """Waits until the update has ended, and returns its state."""
    def final_state():
        state = site.all[0].sh("docker service inspect -f "
                               f"'{{{{with .UpdateStatus}}}}{{{{.State}}}}{{{{end}}}}' {SERVICE}")
        return state if state.endswith(("completed", "paused")) else None
    return until(final_state, "the update has ended")


def containers(host):
    """Lists the running containers of the daemon, the newest first."""
    return host.sh(f"docker ps -q -f name={SERVICE}").split()


def all_containers(site):
    return [containers(host) for host in site.all]


def exit_ns(host, container):
    """Returns when the container exited, on the monotonic clock."""
    finished = f"$(docker inspect -f '{{{{.State.FinishedAt}}}}' {container})"
    return int(host.sh(f"date +%s%N -d {finished}")) - time.time_ns() + time.monotonic_ns()


def settle(site):
    def is_well(host):
        view = json.loads(host.sh(f"docker exec {TASK} vipgossip status --json", check=False)
                          or "null")
        return view and view["status"] == "ok" and len(containers(host)) == 1 and \
            host.sh(f"docker ps -q -f name={SERVICE} -f health=healthy")
    for host in site.all:
        until(lambda: is_well(host), f"all is well on {host.name}")
        site.wait_served(ADDRESSES[host.name], host.name)


def derive_image(site, tag, add_programs):
    """Makes an image whose /usr/local/bin has what `add_programs` puts into a directory."""
    for host in site.all:
        folder = host.root() / "root" / tag
        if not folder.exists():
            folder.mkdir()
            add_programs(folder)
            host.sh(f"docker create --name {tag} {IMAGE}; docker cp {tag}/. {tag}:/usr/local/bin; "
                    f"docker commit {tag} {IMAGE}:{tag}; docker rm {tag}")
    return f"{IMAGE}:{tag}"


def faulty_image(site, signal_name):
    def add_daemon(folder):
        (folder / "vipgossipd").write_text(FAULTY_DAEMON.format(signal_name))
        (folder / "vipgossipd").chmod(0o755)
    return derive_image(site, signal_name.lower(), add_daemon)


@pytest.fixture(scope="module", params=pool.SUITES)
def deployed(request):
    with pool.site(2, request.param) as site:
        site.boot()
        manager = site.all[0]
        for host in site.all:
            site.hosts.join(host, "worker")
            manager.sh(f"docker service create -d --no-resolve-image --name {host.name} "
                       f"--constraint node.hostname=={host.name} --publish mode=host,target=443 "
                       f"--container-label vipgossip.address={ADDRESSES[host.name]} "
                       f"--container-label vipgossip.ports=443 {pool.IMAGE} {host.name} 443")
        manager.sh(f"docker run --rm {IMAGE} vipgossip keygen | "
                   "docker secret create vipgossip.key -")
        deploy(site)
        yield site


@pytest.fixture
def site(deployed, request):
    settle(deployed)
    yield deployed
    if getattr(request.node, "has_failed", False):
        print(deployed.all[0].sh(f"docker service ps --no-trunc {SERVICE}; "
                                 f"timeout 20 docker service logs -t --tail 30 {SERVICE} 2>&1",
                                 check=False))


@pytest.fixture
def measure(site, request, capsys):
    """Deploys under load, and expects the update to end in `state`. Returns the longest outage of
    each node's address in ms."""
    def run(state, **arguments):
        with contextlib.ExitStack() as running:
            loads = [running.enter_context(pool.Load(site.client, address))
                     for address in ADDRESSES.values()]
            deploy(site, **arguments)
            assert wait_update(site) == state
            settle(site)
        with capsys.disabled():
            print(f"\n{request.node.name}:", "; ".join(map(str, loads)))
        return [load.outage_ms() for load in loads]
    return run


@pytest.fixture
def previous_image(site):
    if reason := earlier.missing():
        pytest.skip(reason)
    return derive_image(site, "previous",
                        lambda to: shutil.copytree(earlier.programs(), to, dirs_exist_ok=True))


def begin_overlap(site):
    """Starts an update that stays at two containers, because its health check is not due. Returns
    the host that has them."""
    site.all[0].sh("docker service update -d --no-resolve-image --health-interval 1h "
                   f"--health-start-period 1ms {SERVICE}")
    [host] = until(lambda: [one for one in site.all if len(containers(one)) == 2],
                   "a node has two containers")
    return host


@pytest.fixture
def overlapping(site):
    yield begin_overlap(site)
    site.all[0].sh(f"docker service rollback -d {SERVICE}")
    assert wait_update(site) == "rollback_completed"


def test_a_deploy_without_its_variables_costs_nothing(site, measure):
    before = all_containers(site)
    assert measure("rollback_completed", variables="") == [0, 0]
    assert all_containers(site) == before


def test_the_old_daemon_serves_during_the_download_and_takes_its_address_along(site, measure):
    image = f"{pool.CLIENT}:{REGISTRY_PORT}/vipgossip"
    for host in site.all:
        host.sh(f"docker tag {IMAGE} {image}")
    with site.client.inside():
        silent_registry = socket.create_server((pool.CLIENT, REGISTRY_PORT))
    before, since_ns = all_containers(site), time.monotonic_ns()
    with silent_registry:
        assert max(measure("completed", image=image)) <= TAKEOVER_MS
    for host, [old] in zip(site.all, before):
        removed_ns = site.watch.intervals(ADDRESSES[host.name])[host.host.name][-2][1]
        assert since_ns + REGISTRY_SECONDS * 10**9 < removed_ns < exit_ns(host, old)


@pytest.mark.parametrize("signal_name", ("KILL", "STOP"), ids=("crashes", "hangs"))
def test_a_daemon_that_fails_after_the_takeover_reaches_no_second_node(site, measure, signal_name):
    image, before = faulty_image(site, signal_name), all_containers(site)
    outages = measure("rollback_completed", image=image)
    touched = site.all[0].sh("docker service ps --format '{{.Image}} {{.Node}}' " + SERVICE)
    [name] = set(re.findall(rf"^{image} (.*)", touched, re.M))
    for host, old, outage_ms in zip(site.all, before, outages):
        assert (containers(host) != old) == (outage_ms > 0) == (host.name == name)


def test_a_daemon_that_fails_on_the_last_node_is_rolled_back_too(site, measure):
    """Swarm skips a paused node."""
    image = faulty_image(site, "KILL")
    site.all[0].sh("docker node update --availability pause node-2")
    try:
        assert measure("rollback_completed", image=image)[1] == 0
    finally:
        site.all[0].sh("docker node update --availability active node-2")


def test_the_key_is_not_rotated_while_a_node_is_paused(site):
    manager, before = site.all[0], all_containers(site)
    rotation = pages.block("docs/OPERATIONS.md", "service=")
    phase = pages.block("docs/OPERATIONS.md", "replace_secret ").splitlines()[0]
    manager.sh("docker node update --availability pause node-2")
    try:
        output = manager.sh(f"{rotation}{phase} || echo refused")
    finally:
        manager.sh("docker node update --availability active node-2")
    assert output.startswith("node-2 is Pause") and output.endswith("refused")
    assert manager.sh("docker secret ls --format '{{.Name}}'") == "vipgossip.key"
    assert all_containers(site) == before


def test_a_mistyped_image_leaves_every_node_its_status_page(site, measure):
    assert measure("rollback_completed", image=f"{IMAGE}:mistyped") == [0, 0]
    for host in site.all:
        until(lambda: "vipgossip_build_info" in host.sh(
            "busybox wget -qO- http://127.0.0.1:9712/metrics", check=False),
            f"{host.name} serves its metrics")


def test_the_manuals_commands_reach_the_daemon_while_two_containers_exist(overlapping):
    files = [paths.ROOT / "README.md", *(paths.ROOT / "docs").rglob("*.md")]
    choices = {found for file in files for found in re.findall(
        rf"\$\(docker ps [^)]*(?:{SERVICE}|\$service)[^)]*\)", file.read_text())}
    assert len(choices) >= 2
    for choice in choices:
        overlapping.sh(f"service={SERVICE}; docker exec {choice} vipgossip status")
    rotation = pages.block("docs/OPERATIONS.md", "service=")
    assert len(set(overlapping.sh(f"{rotation}echo $old $new").split())) == 2
    overlapping.sh(f"docker exec {TASK} vipgossip drain")
    text = overlapping.sh(f"docker exec {TASK} vipgossip status", check=False)
    overlapping.sh(text[text.index("docker exec"):text.index("\nCluster ")] + " vipgossip undrain")
    assert len(containers(overlapping)) == 2


def test_a_drain_of_the_node_ends_both_daemons_and_leaves_no_address(site):
    host = begin_overlap(site)
    both = containers(host)
    site.all[0].sh(f"docker node update --availability drain {host.name}")
    try:
        until(lambda: not containers(host), "both containers have exited")
        assert not site.holders(ADDRESSES[host.name])
        assert host.sh("docker inspect -f '{{.State.ExitCode}}' " + " ".join(both)) == "0\n0"
        assert wait_update(site) == "rollback_completed"
    finally:
        site.all[0].sh(f"docker node update --availability active {host.name}")


@pytest.mark.parametrize("command", [
    pytest.param(f"docker exec {TASK} vipgossipd", id="exec"),
    pytest.param("docker run --rm --net=host --cap-add=NET_ADMIN -v vipgossip_run:/run/vipgossip "
                 f"-e VIPGOSSIP_POOL={pool.POOL} -e VIPGOSSIP_KEY=$(cat vipgossip.key) {IMAGE}",
                 id="run"),
    pytest.param("docker-compose -p vipgossip -f compose.yml run -T --rm vipgossip", id="compose")])
def test_a_second_daemon_that_is_started_by_mistake_exits_with_its_error(site, command):
    host, before = site.all[0], all_containers(site)
    shutil.copy(artifacts.stack().with_name("compose.yml"), host.root() / "root")
    host.sh(f"umask 77; docker exec {TASK} cat /run/secrets/vipgossip.key >vipgossip.key")
    with pool.Load(site.client, ADDRESSES[host.name]) as load:
        output = host.sh(f"timeout 60 {command} 2>&1 || echo exit $?")
    assert "a second instance needs its own control_socket" in output and output.endswith("exit 1")
    assert load.failed() == 0 and all_containers(site) == before


def test_the_previous_release_is_upgraded_and_can_be_deployed_again(site, measure, previous_image):
    previous = {"image": previous_image,
                "stack": earlier.git("show",
                                     f"{earlier.commit()}:scripts/container/stack.yml").stdout}
    for arguments in (previous, {"image": f"{IMAGE}:latest"}):
        assert max(measure("completed", **arguments)) <= TAKEOVER_MS
        assert {host.sh(f"docker ps -f name={SERVICE} --format '{{{{.Image}}}}'")
                for host in site.all} == {arguments["image"]}

# SPDX-License-Identifier: MIT
"""What a client sees of scripts/container/stack.yml and of the manual's `docker run` lines, on
hosts with real Docker engines. Run by `scripts/test --long docker`, which prints the figures."""
import datetime
import json
import re
import signal
import time

import pytest

from lab import artifacts, docker_hosts, http_client, mock_docker, pages, watch
from lab.docker_hosts import TASK, VIP, until

pytestmark = pytest.mark.docker
STACK = artifacts.stack().read_bytes()
SERVICE = "proxy_traefik"  # which the documents follow
DEPLOY = (f"VIPGOSSIP_VIRTUAL_IPS={VIP} VIPGOSSIP_FOLLOW={SERVICE} "
          "docker stack deploy --resolve-image never -c - vipgossip")
# How long two hosts may have the VIP: in a switchover, and after a kill. The kernel then removes
# the address after kernel_lease (2 s), which it counts in whole seconds.
IN_ORDER_MS = 100
DUAL_MS = 3500


@pytest.fixture(scope="module")
def swarm():
    """Three managers with the proxy, and a fourth host that is in no swarm."""
    if reason := docker_hosts.missing():
        pytest.skip(reason)
    hosts = docker_hosts.Hosts(4)
    try:
        hosts.boot()
        for host in hosts.all:
            host.sh(docker_hosts.PROXY_IMAGE)
        for host in hosts.all[:3]:
            hosts.join(host)
        hosts.all[0].sh(docker_hosts.PROXY.format(SERVICE))
        yield hosts
    finally:
        hosts.close()


def status(host, container=TASK):
    return json.loads(host.sh(f"docker exec {container} vipgossip status --json", check=False)
                      or "null")


def settle(hosts, container=TASK):
    """Waits until each of these hosts runs the proxy, and says that all is well."""
    def is_well(host):
        view = status(host, container)
        return view and view["status"] == "ok" and all(one["ok"] for one in view["checks"]) and \
            {node["name"] for node in view["nodes"] if node["state"] == "alive"} in (
                {one.name for one in hosts}, {one.address for one in hosts}) and \
            host.sh(f"docker ps -q -f name={SERVICE}")
    for host in hosts:
        try:
            until(lambda: is_well(host), f"all is well on {host.name}")
        except AssertionError:
            print(host.sh(f"docker exec {container} vipgossip status", check=False))
            raise


@pytest.fixture
def measure(swarm, request, capsys):
    """Runs an action and returns the longest outage. Fails if two hosts had the VIP too long."""
    addresses = watch.Watch(swarm.net)

    def run(action, dual_ms_max=IN_ORDER_MS):
        since_ns = time.monotonic_ns()
        seconds = http_client.longest_outage(swarm.client, VIP, action)
        dual_ms = addresses.dual_ms(VIP, since_ns)
        with capsys.disabled():
            print(f"\n{request.node.name}: longest outage {seconds * 1000:.0f} ms, "
                  f"two holders for {dual_ms:.0f} ms")
        assert addresses.holders(VIP), "the watch does not see the VIP"
        assert dual_ms < dual_ms_max
        return seconds

    yield run
    addresses.close()


# The line for a converted file has its test in test_replace_keepalived.py.
@pytest.mark.parametrize("line", [line for line in pages.daemon_lines("docs/DOCKER.md")
                                  if "VIRTUAL_IPS" in line],
                         ids=lambda line: "keepalived" if "KEEPALIVED_" in line else "own")
def test_a_docker_run_line_outlasts_a_restart_of_docker(swarm, measure, line):
    pair = swarm.all[:2]
    key = pair[0].sh("docker run --rm vipgossip vipgossip keygen")
    name = line.split("--name ")[1].split()[0]
    line = re.sub(r".*VIPGOSSIP_PREEMPT.*\n", "", line)  # as for a stateless service
    try:
        for host, priority in zip(pair, (200, 100)):
            host.sh(f"export VIPGOSSIP_KEY={key}; mkdir -p /etc/vipgossip; "
                    "(umask 77; echo $VIPGOSSIP_KEY >/etc/vipgossip/cluster.key); "
                    + line.replace("PRIORITY=200", f"PRIORITY={priority}"))
        settle(pair, name)
        if "PRIORITY" in line:
            until(pair[0].holds, "the highest priority holds")
        holder = swarm.holder()

        def restart():
            holder.sh("systemctl restart docker")
            settle(pair, name)
            until(lambda: holder.holds() or "PRIORITY" not in line, "the highest priority is back")

        assert measure(restart) <= 0.5
    finally:
        for host in pair:
            host.sh(f"docker stop {name}; docker rm -f {name}; docker volume rm -f vipgossip")


def test_the_mock_engine_says_what_a_real_one_says(swarm, tmp_path):
    host, mock = swarm.all[3], mock_docker.Engine(tmp_path / "socket")
    events = []
    mock.emit = events.append
    copy = mock.run("one", {"a": "b"}, "starting", StopSignal="SIGUSR1")
    copy.turn("healthy")
    listed = copy.listed()
    copy.kill(signal.SIGUSR1)
    copy.end()
    mock.close()
    curl = "docker run --rm -v /run/docker.sock:/s vipgossip curl -s --unix-socket /s http://d"
    since = time.time()
    host.sh("docker run -d --name one -l a=b --stop-signal SIGUSR1 --health-cmd true "
            "--health-interval 1s vipgossip sh -c 'trap exit USR1; sleep 999 & wait'")
    real = until(lambda: [one for one in json.loads(host.sh(f"{curl}/containers/json"))
                          if one["Status"].endswith(" (healthy)")], "it is healthy")[0]
    assert [real[key] for key in ("Names", "State")] == [listed[key] for key in ("Names", "State")]
    assert real["Labels"].items() >= listed["Labels"].items()
    assert json.loads(host.sh(f"{curl}/containers/{real['Id']}/json"))["Config"].items() >= \
        copy.config.items()
    host.sh("docker stop one; docker rm one")
    told = [json.loads(line) for line in host.sh(
        f"{curl}/events'?since={since}&until={time.time()}'").splitlines()]
    told = [one for one in told if one["Actor"]["ID"] == real["Id"]
            and one["Action"] in {event["Action"] for event in events if event}]
    for one, other in zip(told, events[:-1], strict=True):
        assert (one["Type"], one["Action"]) == (other["Type"], other["Action"])
        assert one["Actor"]["Attributes"].keys() >= other["Actor"]["Attributes"].keys()


@pytest.fixture(scope="module")
def stack(swarm):
    """The three managers, with stack.yml as it is. The tests below run in their order."""
    first = swarm.all[0]
    first.sh("docker run --rm vipgossip vipgossip keygen | docker secret create vipgossip.key -")
    first.sh(DEPLOY, STACK)
    settle(swarm.all[:3])
    return swarm.all[:3]


def test_status_and_the_page_show_host_names(swarm, stack):
    holder = swarm.holder()
    page = until(lambda: holder.sh("busybox wget -qO- http://127.0.0.1:9712/status", check=False),
                 "the page is served")
    assert json.loads(page)["vips"][0]["holder"] == holder.name


def test_the_checks_cost_dockerd_less_than_a_percent_of_a_core(swarm, stack, capsys):
    def share():
        before = stack[1].dockerd_seconds()
        time.sleep(60)
        return (stack[1].dockerd_seconds() - before) / 60

    running = share()
    checker = stack[1].sh("pgrep -f '[v]ipgossip-checker'")
    # Its supervisor replaces a checker that is stopped, so the socket is taken away instead.
    stack[1].sh(f"nsenter -t {checker} -m umount -l /run/docker.sock")
    try:
        without = share()
    finally:
        stack[1].sh(f"docker stop {TASK}")
    with capsys.disabled():
        print(f"\ndockerd: {running:.2%} of a core with the checks, {without:.2%} without")
    assert running - without < 0.01
    settle(stack)


def test_the_vip_leaves_within_100_ms_of_the_stop_signal(swarm, stack, capsys):
    holder = swarm.holder()
    since = time.time()
    container = holder.sh(f"docker stop $(docker ps -q -f name={SERVICE})")
    told = holder.sh(f"docker events --since {since} --until {time.time()} -f event=kill "
                     f"-f container={container} --format '{{{{.TimeNano}}}}'").split()[0]
    events = map(json.loads, holder.sh(f"docker exec {TASK} vipgossip events --json").splitlines())
    left = [one["time"] for one in events if (one["kind"], one["to"]) == ("state", "standby")][-1]
    took_ms = datetime.datetime.fromisoformat(left).timestamp() * 1000 - int(told) // 10**6
    with capsys.disabled():
        print(f"\nthe VIP left {took_ms:.0f} ms after the stop signal")
    assert -1 < took_ms <= 100
    settle(stack)


def test_a_restart_of_docker_on_the_holder(swarm, stack, measure):
    holder = swarm.holder()
    assert measure(lambda: (holder.sh("systemctl restart docker"), settle(stack))) <= 0.5


@pytest.mark.two_holders("the kernel of a killed holder")
def test_the_holders_task_is_killed(swarm, stack, measure):
    holder = swarm.holder()

    def kill():
        holder.sh(f"docker kill {TASK}")
        until(lambda: any(host.holds() for host in stack if host is not holder), "a failover")
        settle(stack)

    assert measure(kill, DUAL_MS) <= DUAL_MS / 1000


def test_a_drain_of_the_holder_and_its_return(swarm, stack, measure):
    holder = swarm.holder()

    def drain_and_activate():
        holder.sh(f"docker node update --availability drain {holder.name}")
        until(lambda: not holder.sh("docker ps -q"), "its tasks have ended")
        holder.sh(f"docker node update --availability active {holder.name}")
        settle(stack)

    assert measure(drain_and_activate) <= 0.3


def test_a_rolling_update_of_the_proxy(stack, measure):
    update = f"docker service update -q --no-resolve-image --force {SERVICE}"
    assert measure(lambda: (stack[0].sh(update), settle(stack))) <= 0.3


def test_an_update_of_vipgossip_itself(stack, measure):
    state = "docker service inspect -f '{{json .UpdateStatus}}' vipgossip_vipgossip vipgossip_serve"

    def tasks():
        return {task for host in stack for task in host.sh("docker ps -qf name=vipgossip").split()}

    def update_all():
        # The commands return after the first node.
        for name in ("vipgossip", "serve"):
            stack[0].sh(f"docker service update --no-resolve-image --force vipgossip_{name}")
        until(lambda: stack[0].sh(state).count('"State":"completed"') == 2, "all nodes are updated")
        settle(stack)

    before = tasks()
    assert measure(update_all) <= 0.3
    assert len(tasks() - before) == len(before) == 2 * len(stack)
    assert all(host.registries_asked() == {"localhost:0"} for host in stack)


def test_the_key_is_rotated_as_the_manual_says(stack, measure):
    def keys():
        return {host.sh(f"docker exec {TASK} cat /run/secrets/vipgossip.key") for host in stack}

    [old] = keys()
    commands = "".join(pages.block("docs/OPERATIONS.md", start)
                       for start in ("service=", "replace_secret "))
    assert measure(lambda: (stack[0].sh(commands), settle(stack))) <= 0.3
    template = "docker service inspect -f '{{json .Spec.TaskTemplate}}' vipgossip_vipgossip"
    before = stack[0].sh(template)
    stack[0].sh(DEPLOY, STACK)
    assert stack[0].sh(template) == before, "the deploy starts a rolling update"
    [new] = keys()
    assert new != old and len(new) == len(old)
    assert stack[0].sh("docker secret ls --format '{{.Name}}'") == "vipgossip.key"
    for host in stack:
        events = host.sh(f"docker exec {TASK} vipgossip events --json").splitlines()
        assert not [line for line in events if json.loads(line)["kind"] == "conflict"]


def test_a_remedy_runs_on_the_host_as_printed(stack):
    host = next(one for one in stack if not one.holds())
    host.sh(f"docker exec {TASK} vipgossip drain")
    text = host.sh(f"docker exec {TASK} vipgossip status")
    [fix] = [line for line in text.splitlines() if "undrain" in line]
    prefix = text[text.index("docker exec"):text.index("\nCluster ")]
    host.sh(prefix + " " + fix.split("'")[1])
    assert not status(host)["drain"]["node"]


def test_a_node_without_the_image_is_named_unless_a_constraint_excludes_it(swarm, stack):
    first, fourth = stack[0], swarm.all[3]
    update = "docker service update -d --no-resolve-image vipgossip_vipgossip --constraint-"
    fourth.sh("docker rmi localhost:0/vipgossip")
    swarm.join(fourth, "worker")
    until(lambda: status(first)["problem_codes"] == ["swarm_node_missing"], "a manager warns")
    assert [(one["name"], one["has_task"]) for one in status(first)["swarm_missing"]] == [
        (fourth.name, True)]
    command = status(first)["problem_remedies"][0].split("'")[1]
    assert "No such image" in first.sh(command)
    first.sh(f"{update}add node.role==manager")
    settle(stack)
    first.sh(f"{update}rm node.role==manager")
    fourth.sh("docker swarm leave; docker tag vipgossip localhost:0/vipgossip")
    first.sh(f"docker node rm --force {fourth.name}")
    settle(stack)


def test_a_node_joins_and_a_standby_leaves(swarm, stack, measure):
    fourth = swarm.all[3]
    assert measure(lambda: (swarm.join(fourth, "worker"), settle(swarm.all))) == 0
    if fourth.holds():
        fourth.sh(f"docker exec {TASK} vipgossip drain --wait 30s")

    def leave():
        fourth.sh("docker swarm leave")
        stack[0].sh(f"docker node rm --force {fourth.name}")
        settle(stack)

    assert measure(leave) == 0


@pytest.mark.two_holders("the kernel of a host without power")
def test_the_holders_host_dies(swarm, stack, measure):
    holder = swarm.holder()
    assert measure(lambda: (holder.power_off(), swarm.holder()), DUAL_MS) <= 0.5

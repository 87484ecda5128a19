# SPDX-License-Identifier: MIT
"""No client hangs, and the status is true, while a real swarm drains a node or replaces its only
replica. One client is on the network, and one in a container on the holder. Each test runs for
VIPGOSSIP_FOLLOW and for a pool. Run by `scripts/test --long clients`, which prints the figures."""
import contextlib
import itertools
import json
import time

import pytest

from lab import artifacts, pool
from lab.docker_hosts import TASK, until

pytestmark = pytest.mark.docker
ADDRESSES = {"follow": "192.168.4.3", "pool": "192.168.4.101"}
VARIABLES = {"follow": f"VIPGOSSIP_VIRTUAL_IPS={ADDRESSES['follow']} VIPGOSSIP_FOLLOW=web",
             "pool": f"VIPGOSSIP_POOL={pool.POOL}"}
PORTS = {"follow": "--publish mode=host,published=443,target=443",
         "pool": f"--publish mode=host,target=443 --container-label vipgossip.ports=443 "
                 f"--container-label vipgossip.address={ADDRESSES['pool']}"}
GRACE_SECONDS = 60
# A closed port is reported after so long: a pool allows for a removal first.
ALARM_SECONDS = {"follow": 10, "pool": 28}


def tool(host, command):
    return host.sh(f"docker exec {TASK} vipgossip {command}", check=False)


def levels(site):
    return {json.loads(tool(host, "status --json") or "{}").get("status") for host in site.all}


@pytest.fixture(scope="module")
def swarm():
    """A manager and a worker, each with a container `app` that is only a client."""
    with pool.site(2, "docker20") as site:
        site.boot()
        for host in site.all:
            site.hosts.join(host, "worker")
            host.sh(f"docker run -d --name app {pool.IMAGE} app 1")
        site.all[0].sh("docker network create -d overlay net; docker run --rm vipgossip "
                       "vipgossip keygen | docker secret create vipgossip.key -")
        yield site


@pytest.fixture
def deploy(swarm, request):
    """Deploys the stack and the service `web`, and returns the holder."""
    manager = swarm.all[0]

    def run(kind, options, keep=""):
        manager.sh(f"docker service create -q --no-resolve-image --name web --network net "
                   f"--hostname '{{{{.Node.Hostname}}}}' {PORTS[kind]} {options} "
                   f"{pool.IMAGE} web 443")
        # A holder that stalls loses the VIP, and a stopping container does not take it again.
        manager.sh(f"{VARIABLES[kind]} {keep and 'VIPGOSSIP_KEEP_CONNECTIONS=' + keep} "
                   "VIPGOSSIP_PAUSE_TOLERANCE=3s "
                   "docker stack deploy --resolve-image never -c - vipgossip",
                   artifacts.stack().read_bytes())
        until(lambda: levels(swarm) == {"ok"} and swarm.ask(ADDRESSES[kind]).service, "all is well")
        return swarm.holder(ADDRESSES[kind])

    yield run
    for host in swarm.all:
        if getattr(request.node, "has_failed", False):
            print(f"--- {host.name}", tool(host, "status"),
                  host.sh(f"docker logs -t --tail 40 {TASK} 2>&1", check=False), sep="\n")
        tool(host, "undrain")
    manager.sh("docker stack rm vipgossip; docker service rm web", check=False)
    for host in swarm.all:
        host.sh("docker ps -qf name=web | xargs -r docker kill", check=False)
        until(lambda: len(host.sh("docker ps -aq").split()) == 1, "only the client is left")
        host.sh("docker volume prune -f")


def fate(connection):
    """Returns the node that serves the session, "reset" or "hangs"."""
    connection.settimeout(10)
    try:
        return pool.request(connection).hostname or "reset"
    except TimeoutError:
        return "hangs"


@contextlib.contextmanager
def sessions(site, holder, address):
    """Yields the namespaces of both clients, and an open session of each."""
    places = [site.client, pool.inside(holder, "app")]
    with contextlib.ExitStack() as stack:
        opened = [stack.enter_context(pool.connect(ns, address, "443")) for ns in places]
        assert [fate(one) for one in opened] == [holder.name] * 2
        yield places, opened


def wait_served(places, address, name):
    for ns in places:
        pool.until(lambda: pool.ask(ns, address).hostname == name, f"{name} serves new clients")


@pytest.mark.parametrize("keep", ["", "10m"])
@pytest.mark.parametrize("kind", ADDRESSES)
def test_a_drain_leaves_no_client_hanging(swarm, deploy, kind, keep, capsys):
    holder, address = deploy(kind, "--mode global", keep), ADDRESSES[kind]
    other, = (host for host in swarm.all if host is not holder)
    with sessions(swarm, holder, address) as (places, opened):
        tool(holder, "drain")
        wait_served(places, address, other.name)
        remote, local = (fate(one) for one in opened)
    with capsys.disabled():
        print(f"\n{kind}, keep_connections '{keep}': network {remote}, container {local}")
    assert remote == (holder.name if keep else "reset")
    assert local in ((holder.name, "reset") if keep else ("reset",))
    assert levels(swarm) == {"ok"}


def watch(site, places, address, is_over):
    """Returns (seconds, whether each client is served, status of the nodes) until `is_over`."""
    began, samples = time.monotonic(), []
    while True:
        sample = (time.monotonic() - began,
                  tuple(bool(pool.ask(ns, address).service) for ns in places), levels(site))
        if is_over():
            return samples
        samples.append(sample)


def describe(samples):
    return "; ".join(f"from {next(group)[0]:.0f} s served {served}, {'/'.join(sorted(status))}"
                     for (served, status), group in itertools.groupby(samples, lambda s: s[1:]))


@pytest.mark.parametrize("on_term", ["close", "ignore"])
@pytest.mark.parametrize("kind", ADDRESSES)
def test_the_status_is_true_while_the_only_replica_is_updated(swarm, deploy, kind, on_term, capsys):
    holder = deploy(kind, f"--stop-grace-period {GRACE_SECONDS}s -e ON_TERM={on_term}")
    address, old = ADDRESSES[kind], holder.sh("docker ps -qf name=web")
    with sessions(swarm, holder, address) as (places, opened):
        swarm.all[0].sh("docker service update -d --force --no-resolve-image web")
        until(lambda: holder.sh(f"docker events --since 0 --until {time.time()} -f container={old} "
                                "-f event=kill"), "the stop signal is sent")
        assert [fate(one) for one in opened] == [holder.name] * 2
        end = time.monotonic() + GRACE_SECONDS - 8
        samples = watch(swarm, places, address, lambda: time.monotonic() > end)
        assert [fate(one) for one in opened] == [holder.name] * 2
        until(lambda: not holder.sh(f"docker ps -qf id={old}"), "the old task has exited")
        until(lambda: swarm.ask(address).service, "the new task serves")
        wait_served(places, address, swarm.holder(address).name)
        assert [fate(one) for one in opened] == ["reset"] * 2
    with capsys.disabled():
        print(f"\n{kind}, ON_TERM={on_term}: {describe(samples)}")
    assert samples[-1][0] > ALARM_SECONDS[kind]
    for seconds, served, status in samples:
        assert served == (on_term == "ignore",) * 2
        if on_term == "ignore":
            assert status <= ({"ok"} if kind == "pool" else {"ok", "warning"})
        elif seconds > ALARM_SECONDS[kind]:
            assert status == {"critical"}
    pool.until(lambda: levels(swarm) == {"ok"}, "all is well again")


def test_a_removal_with_a_long_grace_period_raises_no_alarm(swarm, deploy):
    holder = deploy("pool", f"--stop-grace-period {GRACE_SECONDS}s -e ON_TERM=close")
    swarm.all[0].sh("docker service rm web")
    samples = watch(swarm, [], ADDRESSES["pool"], lambda: not holder.sh("docker ps -qf name=web"))
    assert samples[-1][0] > ALARM_SECONDS["pool"]
    assert all(status == {"ok"} for _, _, status in samples), describe(samples)
    swarm.wait_free(ADDRESSES["pool"])
    assert levels(swarm) == {"ok"}

# SPDX-License-Identifier: MIT
"""A pool on a swarm of real Docker engines, as its clients see it. node-1 is the manager, and
node-2 and node-3 are workers. vipgossip runs from its image and stack.yml, with a pool in place of
the VIP. Run by `scripts/test --long pools`, which prints the figures."""
import json
import re
import select
import time

import pytest

from lab import artifacts, pool, stalls
from lab.pool import IMAGE, until

pytestmark = pytest.mark.docker
WEB, DNS, OTHER = "192.168.4.101", "192.168.4.102", "192.168.4.103"
PORTS = ("443", "53/udp")
TASK = "$(docker ps -q -f name=vipgossip_vipgossip)"
SERVICE = """  {name}:
    image: {image}
    command: [{name}, "443", "53"]
    hostname: "{{{{.Node.Hostname}}}}"
    environment: [LINGER=1]
    labels:
      vipgossip.address: {address}
      vipgossip.ports: "443,53/udp"
    ports: [{{target: 443, mode: host}}, {{target: 53, protocol: udp, mode: host}}]
    deploy: {{mode: global}}
"""
# Without a stack's overlay network, a task is on Docker's default bridge.
CREATE = "docker service create -d --no-resolve-image --hostname '{{.Node.Hostname}}' --name extra "
LABELS = f"--container-label vipgossip.address={OTHER} --container-label vipgossip.ports=443 "
PUBLISH = "--publish mode=host,target=443 "
PROGRAM = f"{IMAGE} extra 443"
SWITCHOVER_MS = 100  # how long two hosts may have an address in a planned move


def tool(host, command):
    return host.sh(f"docker exec {TASK} vipgossip {command}", check=False)


def settle(site):
    """Waits until every node says that all is well, and could take both addresses."""
    hosts = [host for host in site.all if host.process]

    def is_well(host):
        view = json.loads(tool(host, "status --json") or "null")
        return view and view["status"] == "ok" and \
            [node["state"] for node in view["nodes"]] == ["alive"] * len(hosts) and \
            [vip["standbys"] for vip in view["vips"] if vip["name"] in (WEB, DNS)] == [2, 2]
    for host in hosts:
        until(lambda: is_well(host), f"all is well on {host.name}")


def report(site):
    for host in site.all:
        if host.process:
            print(f"--- {host.name}", tool(host, "status"), host.sh(pool.REPORT),
                  host.sh(f"docker logs -t --tail 40 {TASK} 2>&1", check=False), sep="\n")


@pytest.fixture(scope="module", params=pool.SUITES)
def deployed(request):
    """The stack `app` has the global services web and dns. A proxy has their ports on 0.0.0.0."""
    app = 'version: "3.8"\nservices:\n' + "".join(
        SERVICE.format(name=name, address=address, image=IMAGE)
        for name, address in (("web", WEB), ("dns", DNS)))
    with pool.site(3, request.param) as site:
        site.boot()
        for host in site.all:
            site.hosts.join(host, "worker")
            host.sh("docker run -d --name proxy --restart=always -p 443:443 -p 53:53/udp "
                    f"{IMAGE} proxy 443 53")
        sh = site.all[0].sh
        sh("docker run --rm vipgossip vipgossip keygen | docker secret create vipgossip.key -")
        sh(f"VIPGOSSIP_POOL={pool.POOL} VIPGOSSIP_SPREAD=yes VIPGOSSIP_KEEP_CONNECTIONS=10m "
           "docker stack deploy --resolve-image never -c - vipgossip",
           artifacts.stack().read_bytes())
        sh("docker stack deploy --resolve-image never -c - app", app.encode())
        try:
            settle(site)
        except AssertionError:
            report(site)
            raise
        yield site


@pytest.fixture
def site(deployed, request):
    settle(deployed)
    yield deployed
    if getattr(request.node, "has_failed", False):
        report(deployed)
    if deployed.all[0].process and deployed.all[0].sh("docker service ls -qf name=extra"):
        deployed.all[0].sh("docker service rm extra")
        for host in deployed.all:
            until(lambda: not host.sh("docker ps -qf name=extra"), "the task has ended")
    deployed.wait_free(OTHER)


@pytest.fixture
def measure(site, request, capsys):
    """Runs an action under load, and returns the longest outage in ms."""
    def run(action, address=WEB, dual_ms_max=SWITCHOVER_MS):
        since_ns = time.monotonic_ns()
        with pool.Load(site.client, address) as load:
            action()
        with capsys.disabled():
            print(f"\n{request.node.name}: {load}")
        assert len(load.services()) == 1, "another service replied"
        assert site.watch.dual_ms(address, since_ns) < dual_ms_max
        return load.outage_ms()
    return run


def task(host, service):
    return host.sh(f"docker ps -q -f name={service}")


def has_ended(connection):
    """Waits for a FIN or a reset without sending anything, as a client of a websocket does."""
    return bool(select.select([connection], [], [], 5)[0])


def test_two_services_and_a_proxy_share_ports_and_see_the_client(site):
    for address, service in ((WEB, "web"), (DNS, "dns")):
        for port in PORTS:
            assert site.ask(address, port)[:3] == (service, site.holder(address).name, pool.CLIENT)
    for host in site.all:
        assert {site.ask(host.address, port).service for port in PORTS} == {"proxy"}


def test_spread_puts_the_two_addresses_on_two_nodes(site):
    until(lambda: site.holder(WEB) is not site.holder(DNS), "the addresses are on two nodes")


def test_every_node_and_its_containers_reach_the_holders_task(site):
    found, wanted = {}, {}
    for host in site.all:
        clients = {name: pool.inside(host, task(host, name)) for name in ("proxy", "app_web")}
        for name, ns in {"host": host.host.ns, **clients}.items():
            for address, service in ((WEB, "web"), (DNS, "dns")):
                for port in PORTS:
                    found[host.name, name, address, port] = pool.ask(ns, address, port)[:2]
                    wanted[host.name, name, address, port] = (service, site.holder(address).name)
    assert found == wanted


def test_status_and_the_page_name_the_service_on_every_node(site):
    for host in site.all:
        assert re.search(rf"^{WEB} .*app_web.*443.*53/udp", tool(host, "status"), re.M)
        page = until(lambda: host.sh("busybox wget -qO- http://127.0.0.1:9712/status", check=False),
                     "the page is served")
        [vip] = [vip for vip in json.loads(page)["vips"] if vip["name"] == WEB]
        assert "app_web" in json.dumps(vip["service"])


# Docker reports a crash only during its cleanup, and which event is first depends on the version.
@pytest.mark.parametrize("end, events", [
    ("docker stop {}", ["kill"]),
    ("kill -9 $(docker inspect -f '{{{{.State.Pid}}}}' {})", ["die", "disconnect"]),
], ids=["stop", "crash"])
def test_the_address_moves_within_100_ms_of_dockers_event(site, capsys, end, events):
    holder = site.holder(WEB)
    container, before = task(holder, "app_web"), time.monotonic_ns()
    holder.sh(end.format(container))
    moved = until(lambda: [event for event in site.watch.of(WEB) if event.at_ns > before
                           and event.added and event.host != holder.host.name], "the address moves")
    took_ms = (moved[0].at_ns - pool.event_ns(holder, container, *events)) / 1e6
    with capsys.disabled():
        print(f"\nthe next node had the address {took_ms:.0f} ms after '{' or '.join(events)}'")
    assert took_ms <= 100


def test_a_drain_keeps_a_mapped_connection_and_the_end_of_its_task_ends_it(site):
    holder = site.holder(WEB)
    with pool.connect(site.client, WEB, "443") as connection:
        connection.settimeout(10)
        assert pool.request(connection).hostname == holder.name
        try:
            tool(holder, "drain")
            until(lambda: site.ask(WEB).hostname not in ("", holder.name), "the address has moved")
            assert pool.request(connection)[:3] == ("web", holder.name, pool.CLIENT)
            holder.sh(f"docker stop {task(holder, 'app_web')}")
            assert pool.request(connection) == pool.Reply()
        finally:
            tool(holder, "undrain")


def test_a_drain_fails_no_request_and_a_udp_flow_follows(site, measure):
    holder = site.holder(WEB)
    with pool.connect(site.client, WEB, "53/udp") as flow:
        assert pool.request(flow).hostname == holder.name
        try:
            outage_ms = measure(lambda: tool(holder, "drain"))
            assert pool.request(flow).hostname == site.holder(WEB).name != holder.name
        finally:
            tool(holder, "undrain")
    assert outage_ms == 0


def test_a_restart_of_vipgossip_keeps_or_ends_a_mapped_connection(site):
    holder = site.holder(WEB)
    with pool.connect(site.client, WEB, "443") as connection:
        assert pool.request(connection).hostname == holder.name
        holder.sh(f"docker stop {TASK}")
        settle(site)
        holder.sh(f"docker stop {task(holder, 'app_web')}")
        assert has_ended(connection)


def test_a_swarm_drain_leaves_no_connection_hanging(site, measure):
    holder, manager = site.holder(WEB), site.all[0]

    def drain_and_activate():
        manager.sh(f"docker node update --availability drain {holder.name}")
        try:
            until(lambda: not task(holder, "app_") and not task(holder, "vipgossip"), "tasks end")
            assert has_ended(connection)
        finally:
            manager.sh(f"docker node update --availability active {holder.name}")
        settle(site)

    with pool.connect(site.client, WEB, "443") as connection:
        assert pool.request(connection).hostname == holder.name
        assert measure(drain_and_activate) <= 300


@pytest.mark.parametrize("order", ["stop-first", "start-first"])
def test_a_rolling_update_of_a_global_service(site, measure, order):
    update = ("docker service update -q --no-resolve-image --force --update-monitor 1s "
              f"--update-order {order} app_web")
    assert measure(lambda: (site.all[0].sh(update), settle(site))) <= 100


def test_one_replica_on_workers_is_updated_and_moved_with_its_address(site, measure, capsys):
    manager = site.all[0]
    manager.sh(f"{CREATE}{LABELS}{PUBLISH}-e LINGER=1 --constraint node.role==worker "
               f"--update-order start-first --update-monitor 1s {PROGRAM}")
    reply = site.wait_served(OTHER, "extra")
    first = site.holder(OTHER)
    assert reply[1:3] == (first.name, pool.CLIENT) and first is not manager
    came_ms = site.changed_ms(OTHER, pool.event_ns(first, task(first, "extra"), "start"), True)
    with capsys.disabled():
        print(f"\nthe address came {came_ms:.0f} ms after the task's start")
    until(lambda: re.search(rf"^{OTHER} .*extra", tool(manager, "status"), re.M),
          "the manager names the service")
    assert tool(manager, "status").startswith("OK")
    update = ("docker service update -q --no-resolve-image --constraint-add "
              f"node.hostname!={first.name} extra")
    assert measure(lambda: manager.sh(update), OTHER) <= 100
    assert site.holder(OTHER) not in (first, manager)
    assert came_ms <= 500


# `fix` translates the remedy into options; {} is the text that the remedy quotes, as KEY=VALUE.
@pytest.mark.parametrize("options, named, fix", [
    (LABELS.replace("--container-label", "--label") + PUBLISH, "deploy.labels",
     "--label-rm vipgossip.address --label-rm vipgossip.ports "
     + LABELS.replace("-label", "-label-add")),
    (LABELS.replace("address", "adress") + PUBLISH, "vipgossip.adress",
     "--container-label-rm vipgossip.adress --container-label-add {}=" + OTHER),
    (LABELS, "443", "--publish-add {}"),
    (LABELS.replace(OTHER, "192.168.4.50") + PUBLISH, "192.168.4.50", "--container-label-add {}"),
    (LABELS.replace(OTHER, WEB) + PUBLISH, "app_web", "--container-label-add {}"),
], ids=["deploy_labels", "misspelt", "unpublished", "outside", "taken"])
def test_a_mistake_on_a_worker_is_named_on_every_node_with_its_remedy(site, options, named, fix):
    manager = site.all[0]
    with pool.Load(site.client, WEB) as load:
        manager.sh(f"{CREATE}{options}--constraint node.hostname==node-3 {PROGRAM}")
        for host in site.all:
            problem, remedy = until(
                lambda: [one for one in pool.problems(tool(host, "status --json"))
                         if "extra" in one[0]], f"{host.name} names the service")[0]
            assert named in problem
    assert (load.services(), load.failed()) == ({"web"}, 0)
    quoted = "".join(remedy.split("'")[1:2]).strip("{}").replace(": ", "=").replace(" ", "")
    manager.sh(f"docker service update -d --no-resolve-image {fix.format(quoted)} extra")
    site.wait_served(quoted.partition("vipgossip.address=")[2] or OTHER, "extra")
    settle(site)


def test_a_udp_service_that_keeps_crashing_is_critical_until_it_is_turned_off(site):
    manager = site.all[0]

    def stays(word):
        until(lambda: tool(manager, "status").startswith(word), f"status is {word}")
        for _ in range(12):
            time.sleep(1)
            assert tool(manager, "status").startswith(word)

    manager.sh(f"{CREATE}{LABELS.replace('443', '53/udp')}-p mode=host,target=53,protocol=udp "
               "--mode global --constraint node.hostname==node-2 --restart-delay 3s "
               f"--entrypoint busybox {IMAGE} sh -c 'busybox sleep 3; exit 1'")
    until(lambda: manager.sh("docker service ps extra").count("Failed") >= 2, "two tasks fail")
    stays("CRITICAL")
    manager.sh("docker service update -d --no-resolve-image --constraint-add node.labels.on==yes "
               "extra")
    stays("OK")


def test_the_holders_task_crashes(site, measure):
    """The client's outage includes the time that Docker takes to report the exit."""
    holder, witness = site.holder(WEB), stalls.witness()
    pid = holder.sh(f"docker inspect -f '{{{{.State.Pid}}}}' {task(holder, 'app_web')}")
    stalled_ms = []

    def crash():
        since_ns = time.monotonic_ns()
        holder.sh(f"kill -9 {pid}")
        until(lambda: site.holders(WEB) not in ([], [holder]), "a failover")
        stalled_ms.append(witness.longest_ms(since_ns, time.monotonic_ns()))
        settle(site)

    assert measure(crash) - stalled_ms[0] <= 500


@pytest.mark.two_holders("the kernel of a killed holder")
def test_the_holders_vipgossip_is_killed(site, measure):
    holder = site.holder(WEB)

    def kill():
        holder.sh(f"docker kill {TASK}")
        until(lambda: site.holders(WEB) not in ([], [holder]), "a failover")
        settle(site)

    # The kernel removes the address after kernel_lease (2 s), which it counts in whole seconds.
    assert measure(kill, dual_ms_max=3500) <= 3500


def test_a_restart_of_docker_on_the_holder(site, measure):
    holder = site.holder(WEB)
    assert measure(lambda: (holder.sh("systemctl restart docker"), settle(site))) <= 500


@pytest.mark.two_holders("the kernel of a host without power")
def test_the_holders_host_dies(site, measure):
    """Runs last: the host stays off."""
    holder = site.holder(WEB)
    assert measure(lambda: (holder.power_off(), site.holder(WEB)), dual_ms_max=3500) <= 500
    assert site.ask(WEB, "53/udp")[:3] == ("web", site.holder(WEB).name, pool.CLIENT)

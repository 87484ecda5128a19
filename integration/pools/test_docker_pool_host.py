# SPDX-License-Identifier: MIT
"""A pool on one host with a real Docker engine, as its clients see it: `docker run` and Compose.
The daemon runs beside Docker, as from a package. A proxy publishes 443, 53 and 8080 on 0.0.0.0,
and the host itself serves port 22. Run by `scripts/test --long pools`."""
import collections
import contextlib
import json
import re
import socket
import subprocess
import time

import pytest

from lab import cluster, daemon, paths, pool
from lab.pool import IMAGE, until

pytestmark = pytest.mark.docker
WEB, DNS, OTHER = "192.168.4.101", "192.168.4.102", "192.168.4.103"
WEB6 = "fd00:4::101"
PORTS = ("443", "53/udp")
PUBLISHED = "-p 443 -p 53/udp"
# The daemon does not see the host's /run, but it sees this directory.
SECOND_SOCKET = "[Socket]\nListenStream=/var/lib/docker/lab.sock\n"
COMPOSE = f"""version: "3.8"
services:
  web:
    image: {IMAGE}
    command: [web, "443", "53"]
    labels:
      vipgossip.address: {WEB}
      vipgossip.ports: "443,53/udp"
    ports: ["443", "53/udp"]
"""


class Single:
    def __init__(self, site):
        self.site, [self.host] = site, site.all
        self.sh, self.ask, self.wait_served = self.host.sh, site.ask, site.wait_served
        self.node = daemon.Vipgossip(self.host.host, self.host.at / "node")
        self.node.write_key(cluster.keygen())
        self.node.write_config({"cluster": "home", "min_nodes": 1, "pool": {"lan": {
            "address": [pool.POOL, pool.POOL6],
            "docker_socket": str(self.host.at / "docker/lab.sock")}}})

    def run(self, name, address, options=PUBLISHED, ports="443,53/udp"):
        labels = f"-l vipgossip.address={address} " + (f"-l vipgossip.ports={ports}" * bool(ports))
        return self.sh(f"docker run -d -l test --name {name} {labels} {options} {IMAGE} "
                       f"{name} 443 53 8443")

    def serve(self, name, address, options=PUBLISHED):
        container = self.run(name, address, options)
        self.wait_served(address.split(",")[0], name)
        return container

    def ip(self, name):
        [found] = json.loads(self.sh(f"docker inspect {name}"))
        return [one["IPAddress"] for one in found["NetworkSettings"]["Networks"].values()]

    def restart_docker(self, **settings):
        """reset-failed, because Docker's unit allows only three starts a minute."""
        self.sh("cat >/etc/docker/daemon.json; systemctl reset-failed; systemctl restart docker",
                json.dumps(settings).encode())

    def problems(self):
        return pool.problems(self.node.tool("status", "--json").stdout)

    def wait_ok(self):
        until(lambda: self.node.tool("status").returncode == 0, "status is OK")


@pytest.fixture(scope="module", params=pool.SUITES)
def booted(request):
    with pool.site(1, request.param) as site, contextlib.ExitStack() as stack:
        one = Single(site)
        stack.callback(one.node.close)
        unit = one.host.at / "upper/etc/systemd/system/docker.socket.d/lab.conf"
        unit.parent.mkdir(parents=True)
        unit.write_text(SECOND_SOCKET)
        site.boot()
        one.sh("docker network create --ipv6 --subnet fd00:6::/64 six; docker run -d --name proxy "
               f"--restart=always -p 443:443 -p 53:53/udp -p 8080:443 {IMAGE} proxy 443 53")
        own = stack.enter_context(subprocess.Popen(
            one.host.host.ns.command(paths.tool("vg-answer"), "host", "22")))
        stack.callback(own.terminate)
        yield one


@pytest.fixture
def one(booted, request):
    """The daemon runs, and all addresses are free."""
    if not booted.node.pids():
        booted.node.start()
    booted.wait_ok()
    logged = len(booted.node.log_text())
    yield booted
    if getattr(request.node, "has_failed", False):
        print(booted.node.log_text()[logged:], booted.node.tool("status").stdout,
              booted.sh(pool.REPORT), sep="\n")
    booted.sh("{ docker ps -aqf label=test; docker ps -aqf label=com.docker.compose.project; } |"
              " xargs -r docker rm -f")
    for address in (WEB, DNS, OTHER, WEB6):
        booted.site.wait_free(address)
    # The outages of several tests would add up to flapping.
    if " is down: " in booted.node.log_text()[logged:] and booted.node.pids():
        booted.node.stop_cleanly()


def test_unused_addresses_cause_no_warning_and_no_traffic(one):
    with one.site.client.inside():
        wire = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))  # ETH_P_ALL
    frames = []
    with wire, contextlib.suppress(BlockingIOError):
        time.sleep(2)
        while True:
            frames.append(wire.recv(2000, socket.MSG_DONTWAIT))
    addresses = [socket.inet_aton(f"192.168.4.{number}") for number in range(100, 116)] + \
        [socket.inet_pton(socket.AF_INET6, f"fd00:4::10{number}") for number in range(4)]
    assert [frame for frame in frames if any(address in frame for address in addresses)] == []
    assert one.problems() == [] and "warning" not in one.node.log_text()
    assert len(re.findall(r"^.*192\.168\.4\.1\d\d", one.node.tool("status").stdout, re.M)) == 1


def test_the_address_comes_and_goes_with_the_container(one, capsys):
    container = one.serve("web", WEB, f"-e LINGER=1 {PUBLISHED}")
    came_ms = one.site.changed_ms(WEB, pool.event_ns(one.host, container, "start"), added=True)
    one.sh("docker stop web")
    one.site.wait_free(WEB)
    exit_ns = pool.event_ns(one.host, container, "die", "disconnect")
    went_ms = one.site.changed_ms(WEB, exit_ns, added=False)
    with capsys.disabled():
        print(f"\nthe address came {came_ms:.0f} ms after the start, "
              f"and went {went_ms:.0f} ms after the exit")
    one.wait_ok()
    assert came_ms <= 500 and 0 <= went_ms <= 100


def test_the_proxy_never_replies_in_place_of_a_service_that_starts_or_stops(one):
    with pool.Load(one.site.client, WEB) as tcp, pool.Load(one.site.client, WEB, "53/udp") as udp:
        for end in ("stop", "kill"):
            one.serve("web", WEB)
            time.sleep(0.3)
            one.sh(f"docker {end} web; docker rm web")
    assert tcp.services() == udp.services() == {"web"}


@pytest.mark.parametrize("options, then, code", [
    ("--health-cmd false --health-interval 1h", "true", None),
    ("--health-cmd false --health-interval 200ms --health-retries 1", "true", "holder_unhealthy"),
    ("", "docker pause web", "no_healthy_container"),
    ("", "docker restart -t 0 web", None),
    ("", "docker network connect six web; docker network disconnect bridge web", None),
], ids=["starting", "unhealthy", "paused", "restarted", "moved"])
def test_the_address_answers_exactly_if_the_published_port_does(one, options, then, code):
    one.serve("web", WEB, f"{options} -p 9443:443 -p 9053:53/udp")
    one.sh(then)
    until(lambda: one.node.status()["problem_codes"] == [code] * bool(code), f"status has {code}")
    for port, published in (("443", "9443"), ("53/udp", "9053/udp")):
        wanted = "" if code == "no_healthy_container" else "web"
        until(lambda: one.ask(WEB, port).service == one.ask(one.host.address, published).service
              == wanted, f"both ways to port {port} agree")


def test_the_address_is_back_at_once_after_a_pause(one):
    container = one.serve("web", WEB)
    one.sh("docker pause web")
    one.site.wait_free(WEB)
    one.sh("docker unpause web")
    one.site.wait_served(WEB, "web")
    assert one.site.changed_ms(WEB, pool.event_ns(one.host, container, "unpause"), True) <= 1000


def test_a_container_that_has_failed_is_critical_until_it_is_removed(one):
    one.serve("web", WEB)
    one.sh("kill -9 $(docker inspect -f '{{.State.Pid}}' web)")
    until(lambda: one.node.status()["problem_codes"] == ["no_healthy_container"], "an outage")
    one.sh("docker rm web")
    one.wait_ok()


def test_a_crash_loop_is_critical_until_it_is_stopped(one):
    one.sh(f"docker run -d -l test --name web --restart=always -l vipgossip.address={WEB} "
           f"-l vipgossip.ports=443 -p 443 --entrypoint busybox {IMAGE} false")
    until(lambda: one.node.tool("status").returncode == 2, "status is CRITICAL")
    for _ in range(10):
        time.sleep(0.5)
        assert one.node.status()["problem_codes"] == ["no_healthy_container"]
    one.sh("docker stop web")
    one.wait_ok()


def test_a_range_that_is_published_on_loopback_is_open_only_on_the_address(one):
    one.run("web", WEB, "-p 127.0.0.1:9442-9443:8442-8443", "'\"8442-8443\"'")
    one.wait_served(WEB, "web", "8443")
    assert not one.ask(one.host.address, "9443").service
    one.wait_ok()


def test_without_dockers_iptables_status_names_the_firewall(one):
    one.restart_docker(iptables=False)
    try:
        one.sh("iptables -F; iptables -t nat -F; iptables -P FORWARD DROP")
        one.run("web", WEB, "-p 9443:443", "443")
        one.wait_served(one.host.address, "web", "9443")
        until(lambda: not one.ask(WEB).service and
              one.node.status()["problem_codes"] == ["port_blocked"], "status names the cause")
    finally:
        one.restart_docker()


def test_two_services_and_a_proxy_share_ports_and_see_the_client(one):
    one.serve("web", WEB)
    one.run("dns", DNS, "-p 8443 -p 53/udp", "443:8443,53/udp")
    assert one.wait_served(DNS, "dns").port == "8443"
    for address, service in ((WEB, "web"), (DNS, "dns"), (one.host.address, "proxy")):
        for port in PORTS:
            reply = one.ask(address, port)
            assert (reply.service, reply.client) == (service, pool.CLIENT), (address, port)


def test_the_host_and_its_containers_reach_the_right_service(one):
    one.serve("web", f"{WEB},{WEB6}", f"--network six {PUBLISHED}")
    one.serve("dns", DNS)
    one.sh(f"docker run -d -l test --name near --network six {IMAGE} near 1")
    clients = {"host": one.host.host.ns,
               **{name: pool.inside(one.host, name) for name in ("proxy", "near", "web", "dns")}}
    wanted = {(name, address, port): service for name in clients for port in PORTS
              for address, service in ((WEB, "web"), (DNS, "dns"), (WEB6, "web"))
              if address != WEB6 or name in ("host", "near", "web")}
    assert {key: pool.ask(clients[key[0]], *key[1:]).service for key in wanted} == wanted


def test_no_other_port_replies_on_the_address_but_ping_does(one):
    one.serve("web", f"{WEB},{WEB6}", f"--network six {PUBLISHED}")
    one.serve("dns", DNS)
    one.wait_served(WEB6, "web")
    others = ["22", "22/udp", "8080", one.sh("docker port dns 443").rpartition(":")[2]]
    for port in others:
        assert one.ask(one.host.address, port).service, port
    for address in (WEB, WEB6):
        assert [port for port in others if one.ask(address, port).service] == []
        one.site.client.run("ping", "-c1", "-W5", address)


def test_without_ports_the_address_is_a_plain_vip(one):
    one.sh(f"docker run -d -l test --network host -l vipgossip.address={WEB} {IMAGE} web 81")
    assert one.wait_served(WEB, "web", "81").client == pool.CLIENT
    assert one.ask(WEB, "22").service == "host"


def test_a_service_has_an_address_of_each_family(one):
    one.serve("web", f"{WEB},{WEB6}", f"--network six {PUBLISHED}")
    for port in PORTS:
        assert one.wait_served(WEB6, "web", port).client == pool.CLIENT6
    one.wait_ok()


def test_a_container_without_ipv6_is_reached_by_ipv6_and_status_says_what_that_costs(one):
    one.serve("web", f"{WEB},{WEB6}")
    for port in PORTS:
        assert one.wait_served(WEB6, "web", port).client != pool.CLIENT6
    until(lambda: "docker-proxy" in one.node.tool("status").stdout, "status names docker-proxy")


def test_replicas_of_a_compose_service_share_the_connections(one):
    def shares(port):
        return collections.Counter(one.ask(WEB, port).hostname for _ in range(60))

    one.sh("docker-compose -p shop -f - up -d --scale web=3", COMPOSE.encode())
    names = set(one.sh("docker ps -qf name=shop").split())
    one.wait_served(WEB, "web")
    until(lambda: shares("443").keys() == names, "all three replicas reply")
    for port in PORTS:
        assert shares(port).keys() == names
    one.wait_ok()
    changes = one.site.watch.changes(WEB)
    one.sh(f"docker stop {names.pop()}")
    assert shares("443").keys() == names and one.site.watch.changes(WEB) == changes


def test_a_udp_flow_follows_its_service_and_not_the_containers_ip_address(one):
    """A client such as a forwarding resolver or WireGuard keeps its source port."""
    def service():
        with contextlib.suppress(OSError):
            return pool.request(flow).service
        return ""

    one.sh("docker-compose -p shop -f - up -d --scale web=2", COMPOSE.encode())
    one.wait_served(WEB, "web")
    with pool.connect(one.site.client, WEB, "53/udp") as flow:
        first = pool.request(flow).hostname
        ip = one.ip(first)
        one.sh(f"docker rm -f {first}")
        one.serve("other", OTHER, f"--network shop_default {PUBLISHED}")
        assert one.ip("other") == ip
        assert until(service, "the flow is served again") == "web"


@pytest.mark.parametrize("victim", ["all", "conns", "checker", "engine"])
def test_after_kill_9_no_client_reaches_the_next_owner_of_the_ip_address(one, victim):
    one.serve("web", WEB)
    ip = one.ip("web")
    with pool.Load(one.site.client, WEB) as tcp, pool.Load(one.site.client, WEB, "53/udp") as udp:
        if victim == "all":
            one.node.kill()
        else:
            subprocess.run(["kill", "-9", str(one.node.pid_of(victim))], check=True)
        one.sh("docker rm -f web")
        one.run("other", OTHER)
        assert one.ip("other") == ip
        time.sleep(1)
        if not one.node.pids():
            one.node.start()
        one.wait_served(OTHER, "other")
    assert tcp.services() == udp.services() == {"web"}


def test_a_restart_of_docker_is_survived(one):
    one.run("early", OTHER)  # does not come back, so the others get new IP addresses
    for name, address in (("web", WEB), ("dns", DNS)):
        one.serve(name, address, f"--restart=always {PUBLISHED}")
    with pool.Load(one.site.client, WEB) as web, pool.Load(one.site.client, DNS, "53/udp") as dns:
        one.restart_docker()
        one.wait_served(WEB, "web")
        one.wait_served(DNS, "dns", "53/udp")
    assert (web.services(), dns.services()) == ({"web"}, {"dns"})
    one.site.wait_free(OTHER)
    one.wait_ok()


def test_a_restart_of_docker_with_live_restore_keeps_the_address(one):
    """Docker rewrites its firewall when it starts, which interrupts published ports too."""
    one.restart_docker(**{"live-restore": True})
    try:
        one.serve("web", WEB)
        changes = one.site.watch.changes(WEB)
        with pool.Load(one.site.client, WEB) as load, \
                pool.Load(one.site.client, one.host.address) as published:
            one.restart_docker(**{"live-restore": True})
            one.wait_ok()
        assert load.services() == {"web"} and one.site.watch.changes(WEB) == changes
        print(f"restart with live-restore: {load}; a published port: {published}")
        assert load.outage_ms() <= published.outage_ms() + 500
    finally:
        one.restart_docker()


def test_nft_flush_ruleset_is_survived(one, capsys):
    """Docker's own rules stay away until it restarts."""
    one.serve("web", WEB)
    try:
        with pool.Load(one.site.client, WEB) as load:
            one.sh("nft flush ruleset")
            one.wait_served(WEB, "web")
        with capsys.disabled():
            print(f"\nnft flush ruleset: {load}")
        assert load.services() == {"web"} and load.outage_ms() <= 1000
        assert [one.ask(WEB, port)[::2] for port in PORTS] == [("web", pool.CLIENT)] * 2
        assert not one.ask(WEB, "22").service
    finally:
        one.restart_docker()


def test_without_docker_proxy_clients_outside_and_on_the_same_bridge_are_served(one):
    one.restart_docker(**{"userland-proxy": False})
    try:
        one.serve("web", WEB)
        for ns in (one.host.host.ns, pool.inside(one.host, "proxy"), pool.inside(one.host, "web")):
            assert [pool.ask(ns, WEB, port).service for port in PORTS] == ["web"] * 2, ns.name
        assert [one.ask(WEB, port)[::2] for port in PORTS] == [("web", pool.CLIENT)] * 2
    finally:
        one.restart_docker()


def test_a_label_of_the_image_does_not_count(one):
    one.sh(f"docker commit -p=false -c 'LABEL vipgossip.address={WEB}' proxy labelled")
    changes = one.site.watch.changes(WEB)
    one.sh(f"docker run -d -l test --name heir {PUBLISHED} labelled heir 443")
    until(lambda: re.search("heir.*image", one.node.tool("status").stdout), "status explains it")
    one.sh(f"docker run -d -l test --name own -l vipgossip.address={DNS} -l vipgossip.ports=443 "
           f"{PUBLISHED} labelled own 443")
    one.wait_served(DNS, "own")
    assert one.site.watch.changes(WEB) == changes


@pytest.mark.parametrize("labels, named", [
    ("-l vipgossip.address=192.168.4.50 -l vipgossip.ports=443", "192.168.4.50"),
    ("-l vipgossip.address=192.168.4.1 -l vipgossip.ports=22:443", "192.168.4.1"),
    (f"-l vipgossip.address={WEB} -l vipgossip.ports=443", WEB),
    (f"-l vipgossip.address={DNS} -l vipgossip.ports=443:22", "22"),
    (f"-l vipgossip.address={OTHER}", "no port"),
    (f"-l vipgossip.address={DNS} -l vipgossip.ports=https", "https"),
    (f"-l vipgossip.adress={DNS} -l vipgossip.ports=443", "vipgossip.adress"),
], ids=["outside", "the_hosts", "taken", "unpublished", "forgotten", "no_port", "misspelt"])
def test_a_mistake_is_named_and_affects_no_other_service(one, labels, named):
    one.serve("web", WEB)
    with pool.Load(one.site.client, WEB) as load:
        one.sh(f"docker run -d -l test --name wrong {labels} -p 443 {IMAGE} wrong 443 8443 22")
        [(problem, remedy)] = until(one.problems, "status has a problem")
        assert "wrong" in problem and named in problem and remedy
        assert one.ask(one.host.address, "22").service == "host"
        assert not one.ask(DNS).service and not one.site.holders("192.168.4.50")
        one.sh("docker rm -f wrong")
        one.serve("wrong", DNS)
        one.wait_ok()
    assert (load.services(), load.failed()) == ({"web"}, 0)


@pytest.mark.parametrize("network, kind", [
    ("host -p 9443", "host"), ("container:proxy", "container"), ("lan -p 9443", "macvlan")])
def test_a_network_without_published_ports_is_named(one, network, kind):
    one.sh("docker network create -d macvlan -o parent=docker0 --subnet 10.99.0.0/24 lan")
    try:
        one.sh(f"docker run -d -l test --name wrong -l vipgossip.address={WEB} "
               f"-l vipgossip.ports=9443 --network {network} {IMAGE} wrong 9443")
        [(problem, _)] = until(one.problems, "status has a problem")
        assert "wrong" in problem and f"({kind})" in problem
    finally:
        one.sh("docker rm -f wrong; docker network rm lan")


def test_a_service_gets_its_address_back_from_a_competitor_after_a_restart(one):
    one.serve("web", WEB)
    one.run("wrong", WEB)
    [(problem, _)] = until(one.problems, "status names the competitor")
    one.sh("docker stop web")
    time.sleep(1)
    one.sh("docker start web")
    one.wait_served(WEB, "web")
    until(lambda: [text for text, _ in one.problems()] == [problem], "status is as before")


def test_status_events_and_metrics_name_the_service(one):
    one.serve("shop", WEB)
    [line] = [line for line in one.node.tool("status").stdout.splitlines()
              if line.startswith(WEB) and "shop" in line]
    assert "443" in line and "53/udp" in line
    assert "shop" in json.dumps(one.node.vip(WEB)["service"])
    for command in ("events", "metrics"):
        assert [line for line in one.node.tool(command).stdout.splitlines()
                if WEB in line and "shop" in line and "53/udp" in line], command


@pytest.mark.parametrize("removed", ["VIRTUAL_IPS", "NOTHING"], ids=["alone", "with_a_vip"])
def test_the_pool_of_the_compose_file(one, removed):
    """The service that the VIP follows does not run."""
    one.node.stop()
    shipped = (paths.ROOT / "scripts/container/compose.yml").read_text()
    one.sh("cat >compose.yml", re.sub(rf" *VIPGOSSIP_({removed}): .*\n", "", shipped)
           .replace("# VIPGOSSIP_POOL", "VIPGOSSIP_POOL").encode())
    one.sh("docker run --rm vipgossip vipgossip keygen >vipgossip.key; "
           "docker-compose -f compose.yml up -d --no-build")
    try:
        one.serve("web", WEB)
        assert one.ask(WEB, "53/udp")[::2] == ("web", pool.CLIENT)
    finally:
        print(one.sh("docker-compose -f compose.yml logs; docker-compose -f compose.yml down -v"))
    assert not one.site.holders(WEB) and "vipgossip" not in one.sh("nft list tables")

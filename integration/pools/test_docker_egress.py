# SPDX-License-Identifier: MIT
"""vipgossip.egress on two real Docker engines, as the service's partners see it. vipgossip runs
from its image. Each test has one address of each family. Run by `scripts/test --long egress`."""
import contextlib
import json
import subprocess
import time

import pytest

from lab import cluster, netns, partners, paths, pool
from lab.pool import IMAGE, until

pytestmark = pytest.mark.docker
# Addresses come in pairs: IPv4, IPv6.
MAIL = ("192.168.4.101", "fd00:4::101")
SIP = ("192.168.4.102", "fd00:4::102")
PARTNER = (pool.CLIENT, pool.CLIENT6)
STORAGE, STORAGE_SIDE = ("10.9.0.2", "fd00:9::2"), ("10.9.0.1", "fd00:9::1")
TCP, UDP = "25", "25/udp"
WITH_IPV6 = {"experimental": True, "ip6tables": True, "ipv6": True, "fixed-cidr-v6": "fd00:17::/64"}
NETWORKS = """docker network create --ipv6 --subnet 172.30.0.0/24 --subnet fd00:30::/64 fixed
docker network create --ipv6 --subnet fd00:19::/64 \
    -o com.docker.network.bridge.name=docker_gwbridge docker_gwbridge"""
FIXED = "--network fixed --ip 172.30.0.9 --ip6 fd00:30::9"
DAEMON = f"""docker run -d --name vipgossip --net=host --cap-drop=ALL --cap-add=NET_ADMIN \
    --cap-add=NET_RAW -v /var/run/docker.sock:/var/run/docker.sock \
    -e VIPGOSSIP_POOL={pool.POOL},{pool.POOL6} -e VIPGOSSIP_INTERFACE=eth0 \
    -e VIPGOSSIP_INTERVAL=500ms -e VIPGOSSIP_KEY="$(cat)" vipgossip"""


def tool(host, command):
    return host.sh(f"docker exec vipgossip vipgossip {command}", check=False)


def status(host):
    return json.loads(tool(host, "status --json") or "{}")


def own(host):
    return (host.address, f"fd00:4::{host.name[-1]}")


def labels(addresses, option="-l", egress="yes"):
    return (f"{option} vipgossip.address={','.join(addresses)} {option} vipgossip.ports=25 "
            f"{option} vipgossip.egress={egress}")


def run(host, name, options=""):
    """Starts a container, and returns its network namespace."""
    host.sh(f"docker run -d -l test --name {name} -p 25 {options} {IMAGE} {name} 25")
    return pool.inside(host, name)


def sources(ns, partner=PARTNER):
    """Returns where the partner sees new TCP and UDP connections come from."""
    tcp, udp = (tuple(pool.ask(ns, one, port).client for one in partner) for port in (TCP, UDP))
    return tcp if tcp == udp else (tcp, udp)


def wait_sources(ns, wanted, partner=PARTNER):
    until(lambda: sources(ns, partner) == wanted, f"connections come from {wanted}")


def source_of(connection):
    try:
        return pool.request(connection).client or "refused"
    except TimeoutError:
        return "timeout"


class Flows:
    """A lasting connection to the partner in each family."""

    def __init__(self, ns, port):
        self.connections = [pool.connect(ns, one, port) for one in PARTNER]

    def sources(self):
        return tuple(map(source_of, self.connections))

    def wait(self, wanted):
        until(lambda: self.sources() == wanted, f"the open flows give {wanted}")


def rules(host):
    return [line for line in host.sh("nft list ruleset").splitlines() if " snat ip" in line]


@contextlib.contextmanager
def answering(ns):
    with subprocess.Popen(ns.command(paths.tool("vg-answer"), "partner", TCP)) as server:
        try:
            yield
        finally:
            server.terminate()


@pytest.fixture(scope="module", params=pool.SUITES)
def booted(request):
    with pool.site(2, request.param) as site, answering(site.client):
        for host in site.all:
            settings = host.at / "upper/etc/docker/daemon.json"
            settings.parent.mkdir(parents=True)
            settings.write_text(json.dumps(WITH_IPV6))
        site.boot()
        key = cluster.keygen().encode()
        for host in site.all:
            host.sh(NETWORKS)
            host.sh(DAEMON, key)
        yield site


@pytest.fixture
def site(booted, request):
    """Both daemons run, and all addresses are free."""
    for host in booted.all:
        until(lambda: [node["state"] for node in status(host).get("nodes", [])] == ["alive"] * 2,
              f"{host.name} sees both nodes")
    yield booted
    for host in booted.all:
        if getattr(request.node, "has_failed", False):
            print(f"--- {host.name}", tool(host, "status"), host.sh(pool.REPORT),
                  host.sh("docker logs -t --tail 30 vipgossip 2>&1"), sep="\n")
        host.sh("docker unpause vipgossip || docker start vipgossip; "
                "docker ps -aqf label=test | xargs -r docker rm -f")
        tool(host, "undrain")
    for address in (*MAIL, *SIP):
        booted.wait_free(address)
    until(lambda: not any(map(rules, booted.all)), "no rule is left")


@pytest.fixture
def replicas(site):
    """The service mail on both hosts. The first holds its addresses."""
    first, second = site.all
    holder = run(first, "mail", labels(MAIL))
    wait_sources(holder, MAIL)
    standby = run(second, "mail", labels(MAIL))
    until(lambda: [vip["standbys"] for vip in status(first)["vips"] if vip["name"] in MAIL]
          == [1, 1], "the second host stands by")
    wait_sources(standby, own(second))
    return holder, standby


@pytest.mark.parametrize("options", ["", FIXED], ids=["default bridge", "own network"])
def test_the_pool_address_precedes_the_masquerade_of_docker(site, options):
    host = site.all[0]
    wait_sources(run(host, "mail", f"{labels(MAIL)} {options}"), MAIL)
    assert tuple(site.ask(address, TCP).client for address in MAIL) == PARTNER
    assert tuple(vip["name"] for vip in status(host)["vips"] if vip["egress"]) == MAIL
    assert f"Egress: mail connects out from {MAIL[0]}" in tool(host, "status")


def test_neighbours_and_other_interfaces_are_unaffected(site, request):
    host = site.all[0]
    storage = netns.Netns(f"{host.host.ns.name}-storage")
    request.addfinalizer(storage.remove)
    host.host.ns.ip(f"link add storage type veth peer name storage netns {storage.name}")
    for ns, (v4, v6) in ((host.host.ns, STORAGE_SIDE), (storage, STORAGE)):
        ns.ip("link set storage up", f"address add {v4}/24 dev storage",
              f"address add {v6}/64 dev storage nodad")
    mail = run(host, "mail", f"{labels(MAIL)} {FIXED}")
    neighbour = run(host, "db", "--network fixed --ip 172.30.0.8 --ip6 fd00:30::8")
    wait_sources(mail, MAIL)

    wait_sources(neighbour, own(host))
    assert sources(host.host.ns) == own(host)
    assert sources(mail, ("172.30.0.8", "fd00:30::8")) == ("172.30.0.9", "fd00:30::9")
    assert {pool.ask(ns, one, TCP).service for ns in (mail, neighbour) for one in MAIL} == {"mail"}
    with answering(storage):
        wait_sources(mail, STORAGE_SIDE, STORAGE)


def test_a_standby_connects_out_from_its_node(site, replicas):
    assert [sources(one) for one in replicas] == [MAIL, own(site.all[1])]
    assert [len(rules(host)) for host in site.all] == [2, 0]


def test_open_flows_follow_a_move(site, replicas):
    first, second = site.all
    old_tcp, old_udp, new_tcp, new_udp = (Flows(ns, port) for ns in replicas for port in (TCP, UDP))
    assert old_tcp.sources() == old_udp.sources() == MAIL
    assert new_tcp.sources() == new_udp.sources() == own(second)

    tool(first, "drain")
    new_udp.wait(MAIL)
    old_udp.wait(own(first))
    assert old_tcp.sources() == ("refused", "refused")
    assert new_tcp.sources() == own(second)
    assert [sources(one) for one in replicas] == [own(first), MAIL]
    assert rules(first) == []


@pytest.mark.parametrize("signal, revival", [("pause", "unpause"), ("kill", "start")])
@pytest.mark.two_holders("the kernel of a killed or frozen holder")
def test_a_frozen_or_killed_daemon_cuts_nobody_off(site, replicas, signal, revival):
    first = site.all[0]
    flows = Flows(replicas[0], UDP)
    assert flows.sources() == MAIL
    first.sh(f"docker {signal} vipgossip")
    until(lambda: all(site.holders(one) == site.all[1:] for one in MAIL), "the addresses expire")
    assert sources(replicas[0]) == own(first)
    if signal == "kill":
        assert (rules(first), flows.sources()) == ([], own(first))
    wait_sources(replicas[1], MAIL)

    first.sh(f"docker {revival} vipgossip")
    until(lambda: flows.sources() == sources(replicas[0]), "the open flows are like new ones")


def test_the_rule_follows_recreation_and_removal(site):
    host = site.all[0]
    for options in (FIXED, "", FIXED):
        wait_sources(run(host, "mail", f"{labels(MAIL)} {options}"), MAIL)
        assert len(rules(host)) == 2
        host.sh("docker rm -f mail")
    wait_sources(run(host, "unrelated", FIXED), own(host))
    assert rules(host) == []


def test_a_stale_rule_spares_the_next_container_with_that_address(site, request):
    host = site.all[0]
    wait_sources(run(host, "mail", f"{labels(MAIL)} {FIXED}"), MAIL)
    host.sh("docker pause vipgossip; docker rm -f mail")
    # The addresses must not expire, or that alone would disarm the rules.
    for address in MAIL:
        site.wait_free(address)
    host.host.ns.ip(f"address add {MAIL[0]}/24 dev eth0",
                    f"address add {MAIL[1]}/128 dev eth0 nodad preferred_lft 0")
    request.addfinalizer(lambda: host.host.ns.ip(*(f"address flush to {one}" for one in MAIL)))
    wait_sources(run(host, "unrelated", FIXED), own(host))
    assert len(rules(host)) == 2


def test_other_services_keep_their_rules_and_connections(site):
    host = site.all[0]
    sip = run(host, "sip", labels(SIP))
    wait_sources(sip, SIP)
    tcp, udp = Flows(sip, TCP), Flows(sip, UDP)
    assert tcp.sources() == udp.sources() == SIP
    with pool.Load(sip, PARTNER[0], TCP) as v4, pool.Load(sip, PARTNER[1], TCP) as v6:
        wait_sources(run(host, "mail", labels(MAIL)), MAIL)
        host.sh("docker stop mail")
        until(lambda: len(rules(host)) == 2, "only the rules of sip are left")
    assert {reply.result().client for _, reply in v4.sent + v6.sent} == set(SIP)
    assert tcp.sources() == udp.sources() == SIP


def test_a_container_has_the_address_of_its_node_until_it_listens(site, capsys):
    host = site.all[0]
    host.sh(f"docker run -d -l test --name mail -p 25 {labels(MAIL)} --entrypoint busybox {IMAGE} "
            "sleep 600")
    mail = pool.inside(host, "mail")
    flows = Flows(mail, UDP)
    flows.wait(own(host))
    with answering(mail):
        since = time.monotonic()
        flows.wait(MAIL)
        gap = time.monotonic() - since
        assert sources(mail) == MAIL
    with capsys.disabled():
        print(f"\nthe source changed {gap * 1000:.0f} ms after the container began to listen")
    assert gap < 2


@pytest.mark.parametrize("options, code", [
    (labels(MAIL, egress="no"), None),
    (labels(MAIL, egress="maybe"), "label_bad_egress"),
    (labels(MAIL).replace("-l vipgossip.ports=25", "--net=host"), "label_bad_egress"),
    (labels(MAIL).replace("egress", "egres"), "label_misspelt"),
], ids=["off", "bad value", "no ports", "misspelt"])
def test_a_label_that_does_not_work_leaves_the_address_served(site, options, code):
    first, second = site.all
    mail = run(first, "mail", options)
    for address in MAIL:
        site.wait_served(address, "mail", TCP)
    wait_sources(mail, own(first))
    until(lambda: [one for one in status(second)["problem_codes"] if one.startswith("label")]
          == [code] * bool(code), f"the other node reports {code}")
    assert not any(vip["egress"] for vip in status(first)["vips"])


@pytest.fixture(scope="module")
def with_partners(booted):
    if reason := partners.missing():
        pytest.skip(reason)
    partners.load_image(booted.all[0])
    with partners.serving(booted.client, MAIL):
        yield


@pytest.fixture
def clients(site, with_partners):
    """Mosquitto's and PostgreSQL's clients in each family: with the label, and then without."""
    host = site.all[0]
    for name, options in (("mail", labels(MAIL)), ("sip", labels(SIP, egress="no"))):
        host.sh(f"docker run -d -l test --name {name} -p 25 {options} {partners.IMAGE} "
                f"vg-answer {name} 25")
    wait_sources(pool.inside(host, "mail"), MAIL)
    return [partners.Clients(host, name, one) for name in ("mail", "sip") for one in PARTNER]


def reboot_switch(site):
    net = site.hosts.net
    net.switch.ip(*(f"link set {port} down" for port in net.hosts))
    time.sleep(5)
    net.switch.ip(*(f"link set {port} up" for port in net.hosts))


ABSENCES = {
    "restart": lambda site: site.all[0].sh("docker restart vipgossip"),
    "kill": lambda site: site.all[0].sh("docker kill vipgossip; sleep 6; docker start vipgossip"),
    "pause": lambda site: site.all[0].sh("docker pause mail sip; sleep 5; docker unpause mail sip"),
    "switch": reboot_switch,
}


@pytest.mark.parametrize("absence", ABSENCES)
def test_long_connections_survive_a_short_absence_of_the_address(site, clients, absence):
    began_ns = time.monotonic_ns()
    ABSENCES[absence](site)
    for address in MAIL:
        site.wait_served(address, "mail", TCP)
        assert site.changed_ms(address, began_ns, added=True) > 0
    for one in clients:
        one.wait_progress()
    assert [one.lost() for one in clients] == [0] * 4
    assert [one.sessions() for one in clients] == [[one] for one in (*MAIL, *own(site.all[0]))]
    assert tool(site.all[0], "status").count("; 0 connections bypass it") == 2


@pytest.mark.parametrize("move", ["exec vipgossip vipgossip drain", "stop vipgossip"])
def test_long_connections_are_renewed_at_once_after_a_move(site, clients, move):
    first, second = site.all
    run(second, "mail", labels(MAIL))
    until(lambda: [vip["standbys"] for vip in status(first)["vips"] if vip["name"] in MAIL]
          == [1, 1], "the second host stands by")
    first.sh(f"docker {move}", check=False)
    wait_sources(pool.inside(second, "mail"), MAIL)
    for one in clients:
        one.wait_progress()
    assert [one.sessions() for one in clients] == \
        [*map(list, zip(MAIL, own(first))), *([one] for one in own(first))]
    # mosquitto_sub waits a second before it reconnects. The limit is 3 s.
    assert all(one.lost() <= limit for one, limit in zip(clients, (12, 12, 0, 0)))


def test_a_service_that_needs_its_partner_gets_a_hint_and_starts_if_it_retries(site, with_partners):
    host, login = site.all[0], partners.login(PARTNER[0])
    start = f"docker run -d -l test --restart=always --name mail -p 25 {labels(MAIL)}"
    host.sh(f"{start} {partners.IMAGE} sh -c '{login} && exec vg-answer mail 25'")
    for one in site.all:
        until(lambda: "make it retry" in str(status(one)["problem_remedies"]), "status has a hint")
    host.sh(f"docker rm -f mail; {start} {partners.IMAGE} "
            f"sh -c 'until {login}; do busybox sleep 1; done; exec vg-answer mail 25'")
    site.wait_served(MAIL[0], "mail", TCP)


def test_a_start_first_update_passes_a_health_check_that_needs_the_partner(site, with_partners,
                                                                           request):
    host = site.all[0]
    site.hosts.join(host)
    request.addfinalizer(lambda: host.sh("docker swarm leave --force"))
    host.sh("timeout 60 docker service create -q --no-resolve-image --name mail "
            f"{labels(MAIL, '--container-label')} --publish mode=host,target=25 "
            f"--health-cmd '{' && '.join(map(partners.login, PARTNER))}' --health-interval 2s "
            f"{partners.IMAGE} vg-answer mail 25")
    old = site.wait_served(MAIL[0], "mail", TCP).hostname
    host.sh("timeout 60 docker service update -q --no-resolve-image --force "
            "--update-order start-first mail")
    assert site.wait_served(MAIL[0], "mail", TCP).hostname != old


def test_a_swarm_task_connects_out_from_its_address_also_after_an_update(site, request):
    host = site.all[0]
    site.hosts.join(host)
    request.addfinalizer(lambda: host.sh("docker swarm leave --force"))
    host.sh("docker network create -d overlay back; docker service create -q --no-resolve-image "
            f"--name mail --network back {labels(MAIL, '--container-label')} "
            f"--publish mode=host,target=25 {IMAGE} mail 25")
    task = "$(docker ps -qlf name=mail)"
    wait_sources(pool.inside(host, task), MAIL)
    host.sh("docker service update -q --no-resolve-image --force --update-order start-first mail")
    wait_sources(pool.inside(host, task), MAIL)
    until(lambda: len(rules(host)) == 2, "only the new task has rules")

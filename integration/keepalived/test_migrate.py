# SPDX-License-Identifier: MIT
"""The commands of docs/KEEPALIVED.md, on hosts with systemd and Debian's keepalived."""
import re
import socket
import subprocess
import time

import pytest

from lab import cluster as lab_cluster
from lab import network, parity, systemd

VIP = lab_cluster.VIP
SECOND = "10.77.0.101"
OUTAGE_MS = 100
# A keepalived that starts is master after 3.6 s.
BACK_MS = 5000
IMPORT = "vipgossip import >/etc/vipgossip/vipgossip.conf"
ENABLE = "systemctl enable --now vipgossip-scripts.socket"
SCRIPT = """vrrp_script alive {
    script /etc/keepalived/alive
    interval 2
    rise 10
}
"""
PROGRAMS = {
    "alive": "test -r /etc/keepalived/secret && test ! -e /etc/keepalived/fails",
    "tell": 'sleep "$2"; echo "$1 $(id -un)" >>/etc/keepalived/told',
}
SCRIPTED = """track_script {
    alive
}
notify_master "/etc/keepalived/tell master 0"
notify_stop "/etc/keepalived/tell stop 0.5"
"""


def instance(address, priority, more=""):
    number = address.rpartition(".")[2]
    return (f"vrrp_instance v{number} {{\ninterface eth0\nvirtual_router_id {number}\n"
            f"priority {priority}\nvirtual_ipaddress {{\n{address}/16\n}}\n{more}\n}}\n")


class Host(systemd.Machine):
    """Boots with keepalived enabled and vipgossip installed."""

    def __init__(self, host, text):
        super().__init__(host)
        self.keepalived = self.root / "etc/keepalived"
        self.keepalived.mkdir(exist_ok=True)
        (self.keepalived / "keepalived.conf").write_text(text)
        (self.keepalived / "secret").touch(mode=0o600)
        (self.root / "etc/hostname").write_text(f"{host.name}\n")
        (self.root / "etc/systemd/system/vg.target").write_text(
            systemd.TARGET.format("basic.target"))
        # With Debian's unit, systemd's SIGTERM can also hit the notify_stop that it has caused.
        drop_in = self.root / "etc/systemd/system/keepalived.service.d"
        drop_in.mkdir()
        (drop_in / "kill.conf").write_text("[Service]\nKillMode=mixed\n")
        for name, line in PROGRAMS.items():
            (self.keepalived / name).write_text(f"#!/bin/sh\n{line}\n")
            (self.keepalived / name).chmod(0o755)

    def is_started(self):
        return self.run("is-active", "vg.target").strip() == "active"

    def shell(self, line, codes=(0,)):
        done = self.call("env", "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin", "sh",
                         "-c", line, seconds=120)
        assert done.returncode in codes, f"{line}: {done.stdout}{self.journal()}"
        return done.stdout

    def told(self):
        path = self.keepalived / "told"
        return path.read_text().splitlines() if path.exists() else []

    def print_journal(self):
        print(self.told(), self.run("-n", "70", "-o", "short-precise", program="journalctl"))

    def runs(self, unit):
        return self.run("is-active", unit).strip() == "active"


@pytest.fixture
def make_hosts(make_cluster):
    if systemd.missing():
        pytest.skip(systemd.missing())

    def make(*texts):
        cluster = make_cluster(len(texts), services=True)
        hosts = []
        for name, text in zip(cluster.nodes, texts):
            hosts.append(Host(cluster[name].host, text))
            cluster.closers.append(hosts[-1].close)
            cluster.closers.append(hosts[-1].print_journal)
            (hosts[-1].root / "root/cluster.key").write_text(cluster.key)
            hosts[-1].boot()
            hosts[-1].shell("systemctl enable --now keepalived")
            cluster.wait_until(lambda: parity.places(cluster.net, VIP), "keepalived serves")
        return cluster, hosts

    return make


def prepare(hosts):
    for host in hosts:
        if ENABLE in host.shell(IMPORT, (0, 1)):
            host.shell(ENABLE)
        print(host.shell("vipgossip migrate prepare </root/cluster.key"))


def assert_migrated(cluster, hosts):
    """Status is OK, and keepalived has stopped. `finish` does not wait for the watchers, which
    exit by themselves."""
    cluster.wait_until(lambda: all(host.facts()["status"] == "ok" for host in hosts), "all is well")
    assert not any(host.runs("keepalived") for host in hosts)
    cluster.wait_until(lambda: not any(host.runs("vipgossip-migrate") for host in hosts),
                       "the watchers have exited")


def finish(cluster, hosts, holders):
    """No client notices, no VIP leaves its host, and no keepalived is left."""
    clients = {address: cluster.client(address) for address in holders}
    since_ns = time.monotonic_ns()
    time.sleep(0.3)
    for host in hosts:
        host.shell("vipgossip migrate finish")
    assert_migrated(cluster, hosts)
    for address, client in clients.items():
        report = client.stop()
        print(address, "outage", report.outage_ms, "ms, stalls up to", report.stall_ms_max, "ms")
        assert cluster.dual_ms(address, since_ns) == 0
        assert set(report.answered_by()) == {holders[address]}
        assert report.outage_ms < OUTAGE_MS + report.stall_ms_max


def assert_migrating(cluster, host, code, step):
    """No channel calls the VIP down, and every remedy leads to the next step."""
    cluster.wait_until(lambda: code in host.facts()["problem_codes"], f"status reports {code}")
    facts = host.facts()
    assert (facts["vips"][0]["verdict"], facts["status"]) == ("unknown", "critical")
    remedies = facts["problem_remedies"] + [
        line["remedy"] for line in host.ask("doctor")["checks"] if line["result"] == "fail"]
    assert all("vipgossip migrate" in remedy for remedy in remedies), remedies
    assert f"run 'vipgossip migrate {step}'" in remedies[0]
    said = host.shell("vipgossip status; vipgossip doctor; vipgossip events; vipgossip metrics")
    print(said.partition("# ")[0])
    assert not re.search(r"is down:|VIP down|-> down|undrain|^vipgossip_vip_served", said, re.M)


def complaints(host):
    """Maps the checks about keepalived and the daemon that doctor does not pass to their remedy."""
    names = ("service", "daemon", "address", "rivals", "duplicate", "vrrp")
    return {line["name"]: line["remedy"] for line in host.ask("doctor")["checks"]
            if line["name"] in names and line["result"] in ("warn", "fail")}


def go_back(hosts):
    for host in hosts:
        host.shell("vipgossip migrate back")
    for host in hosts:
        host.shell("systemctl enable --now keepalived")


@pytest.mark.long
def test_scripts_keep_their_user_and_their_order(make_hosts):
    cluster, hosts = make_hosts(*(SCRIPT + instance(VIP, priority, SCRIPTED)
                                  for priority in (150, 100)))
    assert ENABLE in hosts[0].shell(IMPORT, (1,))
    assert ENABLE in hosts[0].shell("vipgossip migrate prepare </root/cluster.key", (1,))
    prepare(hosts[:1])
    assert "no other node has joined" in hosts[0].shell("vipgossip migrate finish", (1,))
    prepare(hosts[1:])
    finish(cluster, hosts, {VIP: "n1"})
    cluster.wait_until(lambda: hosts[0].told() == ["master root", "stop root", "master root"],
                       "our notify_master follows keepalived's notify_stop")
    (hosts[0].keepalived / "fails").touch()
    cluster.wait_holder("n2")
    go_back(hosts)
    cluster.wait_until(lambda: hosts[1].told()[-3:] == ["master root", "stop root", "master root"],
                       "keepalived's notify_master follows our notify_stop")
    cluster.wait_holder("n2")


@pytest.mark.long
@pytest.mark.parametrize("place", ("/16", "/32 dev lo"))
def test_status_and_doctor_are_true_at_every_step(make_hosts, place):
    cluster, hosts = make_hosts(*(instance(VIP, priority).replace("/16", place)
                                  for priority in (150, 100, 50)))
    master, backups, is_routed = hosts[0], hosts[1:], "lo" in place
    master.shell(IMPORT, (0, 1))
    remedies = complaints(master).values()
    assert remedies and all("migrate prepare" in remedy for remedy in remedies), remedies
    prepare(backups)
    for host in backups:
        assert_migrating(cluster, host, "vip_unknown" if is_routed else "address_conflict",
                         "prepare")
    prepare([master])
    assert_migrating(cluster, master, "address_added_locally", "finish")
    assert_migrating(cluster, backups[0], "vip_unknown" if is_routed else "address_added_locally",
                     "finish")
    for host in hosts[::-1]:
        host.shell("vipgossip migrate finish")
    cluster.wait_until(lambda: all(host.facts()["status"] == "ok" for host in hosts), "all is well")
    assert [complaints(host) for host in hosts[:2]] == [{}, {}]
    master.shell("systemctl enable keepalived")
    assert list(complaints(master)) == ["rivals"]
    master.shell("systemctl disable keepalived")
    backups[0].shell("vipgossip migrate back")
    assert "enable --now keepalived" in complaints(backups[0])["daemon"]
    assert master.facts()["vips"][0]["verdict"] == "served"


@pytest.mark.long
@pytest.mark.two_holders("a leftover keepalived")
def test_doctor_advises_disabling_a_keepalived_that_returns_on_a_standby(make_hosts):
    cluster, hosts = make_hosts(instance(VIP, 150), instance(VIP, 100))
    prepare(hosts)
    finish(cluster, hosts, {VIP: "n1"})
    hosts[1].shell("systemctl enable --now keepalived")
    cluster.wait_until(lambda: "address_added_locally" in hosts[0].facts()["problem_codes"],
                       "the holder reports keepalived's address")
    on_holder, on_standby = map(complaints, hosts)
    assert "migrate" not in str((on_holder, on_standby))
    disable = "systemctl disable --now keepalived"
    assert f"'{disable}' on {cluster['n2'].host.v4}" in on_holder["vrrp"]
    assert all(f"'{disable}' on this host" in on_standby[name] for name in ("address", "rivals"))
    hosts[1].shell(disable)
    cluster.wait_until(lambda: all(host.facts()["status"] == "ok" for host in hosts), "all is well")
    cluster.wait_holder("n1")


@pytest.mark.long
def test_a_master_that_is_prepared_first_names_the_other_hosts(make_hosts):
    cluster, hosts = make_hosts(instance(VIP, 150), instance(VIP, 100))
    prepare(hosts[:1])
    assert_migrating(cluster, hosts[0], "too_few_nodes", "prepare")


@pytest.mark.long
@pytest.mark.parametrize("order", (1, -1))
def test_two_masters_stop_together(make_hosts, order):
    cluster, hosts = make_hosts(instance(VIP, 150) + instance(SECOND, 100),
                                instance(VIP, 100) + instance(SECOND, 150))
    cluster.wait_holder("n2", SECOND)
    prepare(hosts[::order])
    finish(cluster, hosts[::order], {VIP: "n1", SECOND: "n2"})


# Each ends the daemon, and starts it again. A shutdown is brief, so the watcher may miss one.
INTERRUPTIONS = ["systemctl restart vipgossipd"] * 4 + [
    "systemctl stop vipgossipd && sleep 4 && systemctl start vipgossipd",
    "kill $(systemctl show --value -p MainPID vipgossipd) && sleep 1 && systemctl start vipgossipd"]


@pytest.mark.long
def test_a_daemon_that_restarts_between_the_steps_stops_no_keepalived(make_hosts):
    cluster, hosts = make_hosts(instance(VIP, 150) + instance(SECOND, 100),
                                instance(VIP, 100) + instance(SECOND, 150))
    cluster.wait_holder("n2", SECOND)
    prepare(hosts)

    def sees_both_masters(host):
        facts = host.facts()
        masters = [vip["taken_on"] for vip in facts["vips"]]
        return not facts["starting"] and masters == [["n1"], ["n2"]]

    for command in INTERRUPTIONS:
        hosts[0].shell(command)
        cluster.wait_until(lambda: all(map(sees_both_masters, hosts)), "both keepalived serve")
        cluster.quiet(1, lambda: all(host.runs("keepalived") for host in hosts))
    assert all(host.runs("vipgossip-migrate") for host in hosts)
    finish(cluster, hosts, {VIP: "n1", SECOND: "n2"})


@pytest.mark.long
@pytest.mark.parametrize("more", ("nopreempt", "nopreempt\nuse_vmac"))
def test_a_vip_stays_with_a_master_of_lower_priority(make_hosts, more):
    cluster, hosts = make_hosts(instance(VIP, 100, more), instance(VIP, 150, more))
    prepare(hosts[::-1])
    finish(cluster, hosts[::-1], {VIP: "n1"})
    neighbours = cluster.net.hosts["client"].ns.json("neigh", "show", VIP)
    assert (neighbours[0]["lladdr"] == "00:00:5e:00:01:64") == ("use_vmac" in more)


@pytest.mark.long
def test_a_backup_that_is_prepared_first_leaves_a_routed_vip_to_the_master(make_hosts):
    cluster, hosts = make_hosts(*(instance(VIP, priority).replace("/16", "/32 dev lo")
                                  for priority in (150, 100)))

    def is_on(name):
        return parity.places(cluster.net, VIP) == {f"{name} lo"}

    prepare(hosts[1:])
    cluster.quiet(2, lambda: is_on("n1"))
    go_back(hosts[1:])
    assert is_on("n1") and not (hosts[1].root / "var/lib/vipgossip/drained").exists()
    prepare(hosts[::-1])
    for host in hosts[::-1]:
        host.shell("vipgossip migrate finish")
        assert is_on("n1")
    assert_migrated(cluster, hosts)
    hosts[0].shell("systemctl stop vipgossipd")
    cluster.wait_until(lambda: is_on("n2"), "n2 takes over")


@pytest.mark.long
def test_two_masters_of_routed_vips_stop_together(make_hosts):
    cluster, hosts = make_hosts(*((instance(VIP, first) + instance(SECOND, second)).replace(
        "/16", "/32 dev lo") for first, second in ((150, 100), (100, 150))))

    def is_placed():
        return [parity.places(cluster.net, one) for one in (VIP, SECOND)] == [{"n1 lo"}, {"n2 lo"}]

    cluster.wait_until(is_placed, "each host is a master")
    prepare(hosts)
    assert is_placed()
    hosts[0].shell("vipgossip migrate finish")
    cluster.wait_until(lambda: not hosts[1].runs("keepalived"), "n2's keepalived has stopped")
    assert is_placed()


@pytest.mark.long
def test_backups_cannot_finish_before_the_master_of_a_routed_vip_is_prepared(make_hosts):
    cluster, hosts = make_hosts(*(instance(VIP, priority).replace("/16", "/32 dev lo")
                                  for priority in (150, 100, 50)))
    prepare(hosts[1:])
    assert "on the master first" in hosts[1].shell("vipgossip migrate finish", (1,))
    cluster.quiet(2, lambda: parity.places(cluster.net, VIP) == {"n1 lo"})


@pytest.mark.long
@pytest.mark.parametrize("hook", ("other-hook", "vipgossip-cloud"))
def test_masters_are_recognised_when_their_vips_move_from_the_uplink_to_lo(make_hosts, hook):
    """Only with a hook named vipgossip-cloud does the daemon ignore a copy on the uplink."""
    cluster, hosts = make_hosts(instance(VIP, 150) + instance(SECOND, 100),
                                instance(VIP, 100) + instance(SECOND, 150))

    def is_on(device):
        return [parity.places(cluster.net, one) for one in (VIP, SECOND)] == [
            {f"n1 {device}"}, {f"n2 {device}"}]

    cluster.wait_until(lambda: is_on("eth0"), "each host is a master")
    for host in hosts:
        host.shell(f"cp /bin/true /etc/vipgossip/{hook}")
        host.shell("vipgossip import | sed 's/eth0/lo/; 1i heartbeat_interface = eth0\\n"
                   f"hook = /etc/vipgossip/{hook}' >/etc/vipgossip/vipgossip.conf")
        assert "still serves" in host.shell("vipgossip migrate prepare </root/cluster.key")
    cluster.quiet(1, lambda: is_on("eth0"))
    for host in hosts:
        host.shell("vipgossip migrate finish")
        assert is_on("lo") and not any(one.runs("keepalived") for one in hosts)


@pytest.mark.long
@pytest.mark.parametrize("order", (1, -1))
def test_the_way_back_works_with_a_connection_open(make_hosts, order):
    cluster, hosts = make_hosts(instance(VIP, 150), instance(VIP, 100))
    prepare(hosts)
    finish(cluster, hosts, {VIP: "n1"})
    for host in hosts:
        host.shell("sed -i '/^vip /a keep_connections = 10m' /etc/vipgossip/vipgossip.conf")
        host.shell("vipgossip reload")
    with cluster["n1"].host.ns.inside():
        server = socket.create_server(("", 8000))
    with cluster.net.hosts["client"].ns.inside():
        connection = socket.create_connection((VIP, 8000), timeout=5)
    with server, connection, server.accept()[0]:
        client = cluster.client()
        go_back(hosts[::order])
        time.sleep(BACK_MS / 1000)
        cluster.wait_holder("n1")
        report = client.stop()
        print("back: outage", report.outage_ms, "ms")
        assert report.outage_ms < BACK_MS + report.stall_ms_max
        cluster.net.flush_neighbours()
        client = cluster.client()
        time.sleep(1)
        assert client.stop().answered_by() == ["n1"]
    assert not any(host.runs("vipgossipd") for host in hosts)


def ask_service(cluster):
    """Returns the name of the host that serves the client, or "" if none does."""
    curl = cluster.net.hosts[network.CLIENT].ns.command(
        "curl", "-q", "--noproxy", "*", "-sm1", f"http://{VIP}:8099/hostname")
    return subprocess.run(curl, capture_output=True, text=True, timeout=20).stdout.strip()


@pytest.mark.long
@pytest.mark.two_holders("the kernel of a host without power")
def test_a_script_of_the_login_user_is_refused_and_serves_after_the_printed_fix(make_hosts):
    cluster, hosts = make_hosts(*(instance(VIP, priority) for priority in (150, 100)))
    for host, priority in zip(hosts, (150, 100)):
        host.shell("useradd -m pi && mkdir /srv/app && cp /etc/hostname /srv/app")
        (host.root / "etc/systemd/system/app.service").write_text(
            "[Service]\nExecStart=/usr/bin/python3 -m http.server -d /srv/app 8099\n")
        (host.root / "home/pi/role.sh").write_text(
            "#!/bin/sh\ncase $3 in MASTER) systemctl start app ;; "
            "BACKUP | FAULT) systemctl stop app ;; esac\n")
        (host.keepalived / "keepalived.conf").write_text(
            instance(VIP, priority, "notify /home/pi/role.sh"))
        host.shell("chown pi /home/pi/role.sh && chmod 755 /home/pi/role.sh && "
                   "systemctl daemon-reload && systemctl restart keepalived")
    cluster.wait_until(lambda: ask_service(cluster) == "n1", "keepalived has started the service")
    for host in hosts:
        host.shell(IMPORT, (1,))
        said = host.shell("vipgossip migrate prepare </root/cluster.key", (1,))
        print(said)
        assert "/home/pi/role.sh may not run as root" in said
        assert "/home/pi/role.sh may not run as root" in host.doctor("programs")["detail"]
        assert host.runs("keepalived") and not host.runs("vipgossipd")
        assert ask_service(cluster) == "n1"
        for fix in re.findall(r"Fix: Run '(.*?)'", said):
            host.shell(fix)
        host.shell("vipgossip migrate prepare </root/cluster.key")
    finish(cluster, hosts, {VIP: "n1"})
    assert [host.doctor("programs")["result"] for host in hosts] == ["ok", "ok"]
    assert ask_service(cluster) == "n1" and not hosts[1].runs("app")
    cluster.net.link("n1", False)
    network.kill([hosts[0].init])
    cut = time.monotonic()
    cluster.wait_until(lambda: ask_service(cluster) == "n2", "n2 serves the client")
    print(f"served after {time.monotonic() - cut:.1f} s")
    assert hosts[1].facts()["notify_faults"] == []

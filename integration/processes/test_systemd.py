# SPDX-License-Identifier: MIT
"""What systemd's other parts do to a VIP and to the daemon, on hosts with a systemd of their own.
Run by `scripts/test --long systemd`."""
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess

import pytest

from lab import cluster as lab_cluster
from lab import config, pages, paths, roots, systemd

pytestmark = pytest.mark.long
EXAMPLES = paths.ROOT / "scripts" / "systemd"
NETWORK = """[Match]
Name=eth0

[Network]
Address={}/16
LinkLocalAddressing=no
IPv6AcceptRA=no
"""
CONNECTION = """[connection]
id=eth0
type=ethernet
interface-name=eth0

[ipv4]
method=manual
address1=10.77.0.1/16

[ipv6]
method=disabled
"""
WATCHDOG_SECONDS = 30
POLKIT = ["systemd", "systemd-sysv", "dbus", "libpam-systemd", "polkitd"]
MANAGER = [*POLKIT, "network-manager", "udev"]
SERVICE = """[Service]
ExecStart=/bin/sleep infinity
"""
FOLLOWER = """#!/bin/sh
exec >>/var/log/followed
echo "begin $VIPGOSSIP_EVENT $VIPGOSSIP_VIP $(id -un)"
[ "$VIPGOSSIP_EVENT" != holding ] || setsid sleep infinity >/dev/null 2>&1 &
sleep 0.3
echo "end $VIPGOSSIP_EVENT"
"""
DROP_IN = """[Unit]
ConditionFileNotEmpty=
[Service]
Environment=VIPGOSSIP_PEERS=10.77.0.1=200,10.77.0.2=100
Environment=VIPGOSSIP_VIRTUAL_IPS=10.77.0.100
Environment=VIPGOSSIP_KEY_FILE=/etc/vipgossip/cluster.key
"""


def bring_library(machine):
    """That of msgpack, which has another name since Debian 13."""
    found = subprocess.run(["ldd", paths.TOOL], capture_output=True, text=True, check=True).stdout
    for path in re.findall(r"=> (\S*libmsgpackc\S*)", found):
        shutil.copy(path, machine.root / "usr/lib" / pathlib.Path(path).name)


@pytest.fixture
def make_machine(make_cluster):
    """n1 runs under a systemd that starts these units too, which give it its address; n2 as ever.
    Files by their path. `vip` changes the VIP on n1 alone."""
    if systemd.missing():
        pytest.skip(systemd.missing())

    def make(*units, files=None, lower="/", vip=None):
        cluster = make_cluster(2)
        machine = systemd.Machine(cluster["n1"].host, *units, lower=lower)
        if units:
            cluster["n1"].host.ns.ip("addr flush dev eth0")
        cluster.closers.append(machine.close)
        machine.cluster = cluster
        for path, text in (files or {}).items():
            (machine.root / path).parent.mkdir(parents=True, exist_ok=True)
            (machine.root / path).write_text(text)
            (machine.root / path).chmod(0o600 if "system-connections" in path else 0o644)
        machine.write("cluster.key", cluster.key)
        machine.write("vipgossip.conf", config.text(config.merge(
            cluster.config, {"key_file": "/etc/vipgossip/cluster.key",
                             "vip": {"web": vip or {}}})), 0o644)
        if lower != "/":
            bring_library(machine)
        machine.boot()
        cluster.start("n2")
        cluster.wait_holder("n1")
        return machine

    return make


def networkd(make_machine, keep):
    address = "10.77.0.1"
    files = {"etc/systemd/network/10-eth0.network": NETWORK.format(address)}
    if keep:
        files["etc/systemd/network/10-eth0.network.d/vipgossip.conf"] = (
            EXAMPLES / "networkd.conf").read_text()
    machine = make_machine("dbus.service", "systemd-networkd.service",
                           "systemd-networkd-wait-online.service", files=files)
    machine.cluster.wait_until(
        lambda: "configured" in machine.run("list", "eth0", program="networkctl"),
        "networkd has configured eth0", seconds=30)
    return machine


def losses(cluster):
    """Counts how often n1 was left without the VIP. When the host's own address goes or comes, the
    daemon changes the VIP's scope, and a copy with another prefix length stands in meanwhile."""
    prefixes, count = set(), 0
    for event in cluster.watch.of(lab_cluster.VIP):
        if event.host == "n1":
            (prefixes.add if event.added else prefixes.discard)(event.prefix)
            count += not prefixes
    return count


def test_networkd_with_the_drop_in_leaves_the_vip_alone(make_machine):
    machine = networkd(make_machine, keep=True)
    before = losses(machine.cluster)
    for words in (("reconfigure", "eth0"), ("reload",)):
        machine.run(*words, program="networkctl")
        machine.cluster.quiet(3, lambda: "n2" not in machine.cluster.holders())
    assert (losses(machine.cluster), machine.cluster.holders()) == (before, {"n1"})


def test_networkd_without_it_takes_the_vip_away_and_the_daemon_puts_it_back(make_machine):
    machine = networkd(make_machine, keep=False)
    before = losses(machine.cluster)
    machine.run("reconfigure", "eth0", program="networkctl")
    machine.cluster.wait_until(lambda: losses(machine.cluster) > before, "it was taken away")
    machine.cluster.wait_holder("n1")


@pytest.mark.parametrize("keep", (True, False))
def test_networkd_that_is_restarted_leaves_the_vip_alone(make_machine, keep):
    machine = networkd(make_machine, keep)
    cluster = machine.cluster

    def restart():
        machine.run("restart", "systemd-networkd")
        cluster.wait_until(
            lambda: "configured" in machine.run("list", "eth0", program="networkctl"),
            "networkd has configured eth0 again", seconds=30)
        cluster.quiet(3, lambda: cluster.holders() == {"n1"})

    cluster.undisturbed(restart)


@pytest.mark.parametrize("keep", (True, False))
def test_networkd_that_takes_its_own_address_when_the_cable_is_pulled_gives_the_vip_back(
        make_machine, keep):
    """The address of the node goes and comes; the daemon's sockets outlive that."""
    machine = networkd(make_machine, keep)
    lose_carrier(machine, seconds=5)
    assert machine.show("NRestarts") == "0"


def test_networkd_that_sets_the_interface_down_and_up_moves_the_vip_away_and_back(make_machine):
    machine = networkd(make_machine, keep=True)
    machine.run("down", "eth0", program="networkctl")
    machine.cluster.wait_holder("n2")
    machine.run("up", "eth0", program="networkctl")
    machine.cluster.wait_holder("n1", seconds=30)


def test_the_vip_follows_the_hosts_address_into_a_bridge_that_networkd_makes(make_machine):
    machine = networkd(make_machine, keep=True)
    cluster, directory = machine.cluster, machine.root / "etc/systemd/network"
    (directory / "10-eth0.network").write_text("[Match]\nName=eth0\n\n[Network]\nBridge=br0\n")
    (directory / "20-br0.netdev").write_text("[NetDev]\nName=br0\nKind=bridge\n\n"
                                             "[Bridge]\nForwardDelaySec=0\n")
    (directory / "20-br0.network").write_text(
        NETWORK.format("10.77.0.1").replace("Name=eth0", "Name=br0"))
    machine.run("reload", program="networkctl")
    cluster.wait_until(lambda: "br0" in machine.run("-o", "addr", "show", "to", lab_cluster.VIP,
                                                    program="ip"), "the VIP is on br0", seconds=30)
    cluster.wait_holder("n1")
    assert machine.show("NRestarts") == "0"


@pytest.fixture
def network_manager(make_machine):
    if roots.missing():
        pytest.skip(roots.missing())

    def make(example):
        files = {"etc/NetworkManager/system-connections/eth0.nmconnection": CONNECTION}
        if example:
            files["etc/NetworkManager/conf.d/vipgossip.conf"] = (
                EXAMPLES / "NetworkManager.conf").read_text()
        machine = make_machine("dbus.service", "NetworkManager.service",
                               "NetworkManager-wait-online.service", files=files,
                               lower=roots.debian([*MANAGER, *roots.group("run")]))
        machine.cluster.wait_until(lambda: "eth0:connected" in machine.run(
            "-t", "-f", "DEVICE,STATE", "device", program="nmcli"), "NetworkManager has eth0")
        return machine

    return make


def lose_carrier(machine, seconds):
    """As a cable that is pulled for so long; whether the host kept its own address."""
    switch, watch = machine.cluster.net.switch, machine.cluster.watch
    before = len(watch.of("10.77.0.1"))
    switch.ip("link set n1 down")
    machine.cluster.wait_holder("n2")
    machine.cluster.quiet(seconds, lambda: machine.cluster.holders() == {"n2"})
    switch.ip("link set n1 up")
    machine.cluster.wait_holder("n1", seconds=30)
    machine.cluster.quiet(3, lambda: machine.cluster.holders() == {"n1"})
    return all(event.added for event in watch.of("10.77.0.1")[before:])


@pytest.mark.parametrize("example", (True, False))
def test_network_manager_with_the_example_lets_the_interface_be_when_the_cable_comes_back(
        network_manager, example):
    assert lose_carrier(network_manager(example), seconds=10) is example


@pytest.mark.parametrize("order", (("device", "reapply", "eth0"), ("connection", "up", "eth0")))
def test_network_manager_that_takes_the_vip_away_gets_it_put_back(network_manager, order):
    machine = network_manager(True)
    cluster = machine.cluster
    before = losses(cluster)
    machine.run(*order, program="nmcli")
    cluster.wait_until(lambda: losses(cluster) > before, "it was taken away")
    cluster.wait_holder("n1")


def test_services_may_bind_to_the_vip_on_a_standby(make_machine):
    machine = make_machine()
    for family in ("ipv4", "ipv6"):
        name = f"net.{family}.ip_nonlocal_bind"
        assert machine.run("-n", name, program="sysctl").strip() == "1", name


def test_a_key_that_is_for_root_alone_is_opened_to_the_daemon_at_the_next_start(make_machine):
    machine = make_machine()
    machine.write("cluster.key", machine.cluster.key, 0o600)
    machine.run("restart", "vipgossipd")
    machine.cluster.wait_holder("n1")
    status = (machine.root / "etc/vipgossip/cluster.key").stat()
    assert (status.st_uid, status.st_mode & 0o777) == (0, 0o640)


def test_a_drop_in_with_the_environment_is_configuration_enough(make_cluster):
    if systemd.missing():
        pytest.skip(systemd.missing())
    cluster = make_cluster(2)
    machine = systemd.Machine(cluster["n1"].host)
    cluster.closers.append(machine.close)
    drop_in = machine.root / "etc/systemd/system/vipgossipd.service.d/override.conf"
    drop_in.parent.mkdir()
    drop_in.write_text(DROP_IN)
    machine.write("cluster.key", cluster.key)
    machine.boot()
    cluster.wait_holder("n1")


@pytest.mark.parametrize("prefix", ["/usr/local", "/opt/vipgossip"])
def test_the_manual_installs_a_build_under_any_prefix(make_cluster, prefix):
    if reason := systemd.missing() or roots.missing():
        pytest.skip(reason)
    cluster = make_cluster(1)
    packages = ["systemd", "systemd-sysv", "procps", *roots.group("run")]
    machine = systemd.Debian(cluster["n1"].host, roots.debian(packages))
    cluster.closers.append(machine.close)
    subprocess.run(["cmake", "--install", paths.BUILD, "--prefix", prefix], check=True, timeout=60,
                   capture_output=True, env={**os.environ, "DESTDIR": str(machine.root)})
    machine.boot()
    steps = pages.block("docs/INSTALL.md", "prefix=").partition("--prefix $prefix\n")[2]
    done = machine.call("sh", "-ec", f"prefix={prefix}\n{steps}"
                        "vipgossip keygen /etc/vipgossip/cluster.key; vipgossipd --version")
    assert done.returncode == 0, done.stdout
    machine.write("vipgossip.conf", config.text(cluster.config))
    machine.run("start", "vipgossipd")
    cluster.wait_holder("n1")
    assert machine.run("is-enabled", "vipgossipd") == "enabled\n"
    for unit in ("vipgossip-serve", "vipgossip-follow", "vipgossip-scripts.socket"):
        assert machine.run("show", "-P", "LoadState", unit) == "loaded\n"
    disable = pages.block("docs/INSTALL.md", "units=").partition("xargs")[0]
    done = machine.call("sh", "-ec", f"prefix={prefix}\n{disable}")
    assert done.returncode == 0, done.stdout
    cluster.wait_until(lambda: not cluster.holders(), "the VIP is released")
    assert not list((machine.root / "etc/systemd").rglob("vipgossip*"))


@pytest.mark.two_holders("the kernel of a killed holder")
def test_watchdog_ends_a_daemon_that_stands_still_and_starts_it_again(make_machine):
    """The parent alone is frozen, which nothing else notices."""
    machine = make_machine()
    os.kill(machine.pids()[0], signal.SIGSTOP)
    machine.cluster.wait_holder("n2", seconds=2 * WATCHDOG_SECONDS)
    machine.cluster.wait_holder("n1", seconds=2 * WATCHDOG_SECONDS)
    assert machine.show("NRestarts") == "1"
    assert "Watchdog timeout" in machine.run("-u", "vipgossipd", "--no-pager",
                                             program="journalctl")


# What follows a VIP: docs/CONFIGURE.md.


@pytest.fixture(params=["bookworm", "trixie"])
def with_polkit(request):
    """The root directory of a release that has polkit."""
    if roots.missing():
        pytest.skip(roots.missing())
    packages = MANAGER if request.param == roots.SUITE else POLKIT  # one root directory less
    return roots.debian([*packages, *roots.libraries(request.param)], request.param)


def polkit_command():
    """What the manual has people type, for nginx.service."""
    text = (paths.ROOT / "docs" / "CONFIGURE.md").read_text()
    return re.search(r"^cat >/etc/polkit-1/.*?^END$", text, re.M | re.S).group(0)


def test_the_doctor_learns_the_state_of_a_unit_from_systemd(make_machine, with_polkit):
    """The unit is an instance of a template, and multi-user.target does not want it."""
    unit = SERVICE + "[Install]\nWantedBy=graphical.target\n"
    machine = make_machine(files={"etc/systemd/system/app@.service": unit},
                           lower=with_polkit, vip={"service": "app@1.service"})
    machine.run("start", "dbus")  # without it, systemd replies only to root
    machine.call("sh", "-c", polkit_command().replace("nginx.service", "app@1.service"))

    def details():
        """What root is told, and what another user is."""
        user = machine.call("setpriv", "--reuid=vipgossip", "--regid=vipgossip", "--clear-groups",
                            "vipgossip", "doctor", "--json").stdout
        return [line["detail"] for answer in (machine.ask("doctor"), json.loads(user))
                for line in answer["checks"] if line["name"] == "units"]

    for command, words in (("enable app@2", "1 unit follows a VIP"),
                           ("enable app@1", "app@1.service is enabled"),
                           ("mask app@1", "app@1.service is masked")):
        machine.run(*command.split())
        assert [words in detail for detail in details()] == [True, True], details()


def test_a_unit_follows_the_vip_once_polkit_has_the_rule_of_the_manual(make_machine, with_polkit):
    """It is refused before, and the doctor names the same rule."""
    machine = make_machine(files={"etc/systemd/system/nginx.service": SERVICE},
                           lower=with_polkit, vip={"service": "nginx.service"})

    def wait_service(state, active, what):
        machine.cluster.wait_until(
            lambda: (machine.facts()["vips"][0]["service"]["state"],
                     machine.run("is-active", "nginx").strip()) == (state, active), what, 60)

    machine.run("start", "dbus.socket")
    machine.cluster.wait_until(
        lambda: "authentication required" in " ".join(machine.facts()["problems"]),
        "status says that systemd has refused", 60)
    missing = machine.doctor("units")
    assert missing["result"] == "fail" and "nginx.service" in missing["detail"], missing
    assert "/etc/polkit-1/rules.d/50-vipgossip.rules" in missing["remedy"]
    assert "polkit.addRule(" in missing["remedy"]
    assert machine.call("sh", "-c", polkit_command()).returncode == 0
    wait_service("started", "active", "it is tried again")
    assert machine.doctor("units")["result"] == "ok"
    assert machine.call("vipgossip", "drain").returncode == 0
    wait_service("stopped", "inactive", "the unit has stopped")
    assert machine.call("vipgossip", "undrain").returncode == 0
    wait_service("started", "active", "the unit runs again")
    machine.run("stop", "vipgossipd")
    assert machine.run("is-active", "nginx").strip() == "inactive"


def test_the_unit_for_programs_as_root_calls_one_at_a_time_and_in_order(make_machine):
    machine = make_machine()

    def wait_told(*events):
        lines = [line for event in events for line in (f"begin {event} web root", f"end {event}")]
        machine.cluster.wait_until(
            lambda: machine.call("cat", "/var/log/followed").stdout.splitlines() == lines,
            f"the program was told {events}", 30)

    machine.run("enable", "--now", "vipgossip-follow")
    assert machine.run("is-active", "vipgossip-follow").strip() == "inactive"  # there is no program
    machine.write("follow", FOLLOWER, 0o755)
    machine.run("start", "vipgossip-follow")
    wait_told("holding")
    assert machine.call("vipgossip", "drain").returncode == 0
    wait_told("holding", "standby")
    assert machine.call("vipgossip", "undrain").returncode == 0
    wait_told("holding", "standby", "holding")
    machine.run("stop", "vipgossip-follow")
    assert len(machine.call("pgrep", "-x", "sleep").stdout.split()) == 2  # what it started runs on

# SPDX-License-Identifier: MIT
"""The Debian package: built, judged by lintian, and installed, upgraded, removed and purged on a
Debian 12 and 13 that systemd has booted. Run by `scripts/test --long deb`."""
import os
import pathlib
import re
import shutil
import subprocess

import pytest

from lab import cluster as lab_cluster
from lab import artifacts, config, network, roots, systemd
from shipped import ways

pytestmark = pytest.mark.long
# Beside the package's libraries. The hosts reach no mirror, so they need what is recommended too.
SYSTEM = ["systemd", "systemd-sysv", "dbus", "libpam-systemd", "ca-certificates", "curl",
          "bash-completion"]
APT_SECONDS = 120
# Not the package's: what dpkg, apt and systemd keep about all packages and all that ever ran.
KEPT = re.compile(r"(proc|sys|dev|run|tmp)/|var/(log|cache|tmp)/|var/lib/(dpkg|apt|systemd|dbus)/"
                  r"|etc/(machine-id|hostname|resolv.conf|passwd-|group-|shadow-|gshadow-"
                  r"|\.pwd\.lock|\.updated|ld\.so\.cache)|var/\.updated|root/")


@pytest.fixture(scope="module")
def packages(tmp_path_factory):
    """The package, and the same as a newer and as a still newer version."""
    first = artifacts.deb(tmp_path_factory.mktemp("packages"))
    return [first, *(artifacts.repack(first, suffix) for suffix in ("+1", "+2"))]


@pytest.fixture(params=["bookworm", "trixie"])
def three(request, make_cluster, packages):
    """n1, which is preferred, is a Debian on which nothing is installed yet; n2 and n3 run."""
    for reason in (systemd.missing(), roots.missing()):
        if reason:
            pytest.skip(reason)
    cluster = make_cluster(3)
    root = roots.debian([*SYSTEM, *roots.libraries(request.param)], request.param)
    machine = systemd.Debian(cluster["n1"].host, root)
    cluster.closers.append(machine.close)
    machine.cluster = cluster
    for package in packages:
        shutil.copy(package, machine.root / "root")
    machine.boot()
    cluster.start("n2", "n3")
    cluster.wait_holder("n2")
    return machine


def apt(machine, *arguments):
    done = machine.call("env", "DEBIAN_FRONTEND=noninteractive", "apt-get", "-q", "-y",
                        *arguments, seconds=APT_SECONDS)
    assert done.returncode == 0, done.stdout
    return done.stdout


def install(machine, package):
    return apt(machine, "install", f"/root/{package.name}")


def configure(machine, **changes):
    cluster = machine.cluster
    machine.write("cluster.key", cluster.key)
    machine.write("vipgossip.conf", config.text(config.merge(
        cluster.config, {"key_file": "/etc/vipgossip/cluster.key", **changes})), 0o644)


def install_and_start(machine, package):
    install(machine, package)
    configure(machine)
    assert machine.call("systemctl", "start", "vipgossipd").returncode == 0
    machine.cluster.wait_holder("n1")


def moves(cluster):
    return cluster.changes(lab_cluster.VIP)


def files(machine):
    found = set()
    for at, directories, names in os.walk(machine.root):
        for name in names + directories:
            path = os.path.relpath(os.path.join(at, name), machine.root)
            if not KEPT.match(f"{path}/") and not KEPT.match(path):
                found.add(path)
    return found


def names(machine):
    return [line.split(":")[0] for file in ("passwd", "group")
            for line in (machine.root / "etc" / file).read_text().splitlines()]


def programs(machine):
    """What runs there, by name."""
    return [pathlib.Path(f"/proc/{pid}/comm").read_text().strip()
            for pid in network.children(machine.init) if not network.gone(pid)]


def contents(package):
    listed = subprocess.run(["dpkg-deb", "--contents", package], capture_output=True, text=True,
                            check=True).stdout
    return [(line.split()[0], line.split()[5]) for line in listed.splitlines()]


def test_scripts_package_builds_a_package_with_the_files_of_the_release(packages):
    """Without a release, it has built the package under test."""
    built = artifacts.built_deb()
    assert contents(built) == contents(packages[0])
    assert ("-rwxr-xr-x", "./usr/sbin/vipgossipd") in contents(built)


@pytest.mark.parametrize("command", ("vipgossip", "vipgossipd", "vipgossip-sim"))
def test_each_command_has_its_completion(packages, command):
    assert (("-rw-r--r--", f"./usr/share/bash-completion/completions/{command}")
            in contents(packages[0]))


def test_the_package_has_the_changelog_with_the_upgrade_steps(packages):
    assert "./usr/share/doc/vipgossip/CHANGELOG.md" in {
        name.removesuffix(".gz") for _, name in contents(packages[0])}


def test_lintian_has_nothing_to_say(packages):
    if shutil.which("lintian") is None:
        pytest.skip("lintian is not installed")
    # INSTALL.md also explains upgrades and removal, and other pages of the package link to it.
    done = subprocess.run(["lintian", "--allow-root", "--fail-on", "error,warning",
                           "--suppress-tags=package-contains-upstream-installation-documentation",
                           packages[0]],
                          capture_output=True, text=True, timeout=300, check=False)
    assert (done.returncode, done.stdout) == (0, ""), done.stdout + done.stderr


def test_installed_it_waits_for_its_configuration_and_then_serves(three, packages):
    failed = three.run("--failed", "--plain", "--no-legend")
    said = install(three, packages[0])
    assert "/etc/vipgossip/vipgossip.conf" in said and "vipgossip keygen" in said
    assert three.show("ActiveState") == "inactive"
    assert three.show("ConditionResult") == "no"
    assert three.run("is-enabled", "vipgossipd").strip() == "enabled"
    assert three.run("--failed", "--plain", "--no-legend") == failed
    assert three.call("cat", "/proc/sys/net/ipv4/ip_nonlocal_bind").stdout == "1\n"
    moved = moves(three.cluster)
    configure(three)
    assert three.call("vipgossipd", "-t").returncode == 0
    assert three.call("systemctl", "start", "vipgossipd").returncode == 0
    three.cluster.wait_holder("n1")
    assert moves(three.cluster) == moved + 1
    assert three.call("vipgossip", "status").returncode == 0
    assert (three.root / "etc/vipgossip/vipgossip.conf").stat().st_mode & 0o777 == 0o640
    for page in ("man8/vipgossipd.8", "man8/vipgossip.8", "man5/vipgossip.conf.5"):
        assert (three.root / "usr/share/man" / f"{page}.gz").exists(), page


def test_upgrade_moves_the_vip_once_where_it_stays_and_back_where_it_prefers_a_node(three,
                                                                                  packages):
    install_and_start(three, packages[0])
    cluster = three.cluster
    moved = moves(cluster)
    assert "vipgossip keygen" not in install(three, packages[1])
    cluster.wait_until(lambda: moves(cluster) >= moved + 2, "it went, and came back")
    cluster.wait_holder("n1")
    cluster.quiet(2, lambda: cluster.holders() == {"n1"})
    assert moves(cluster) == moved + 2
    assert three.show("NRestarts") == "0"
    assert cluster.dual_ms() < 50


def test_upgrade_moves_the_vip_once_with_preempt_off_and_not_at_all_on_a_standby(three, packages):
    cluster = three.cluster
    cluster.config["vip"]["web"]["preempt"] = False
    for node in (cluster["n2"], cluster["n3"]):
        node.write_config(cluster.config)
        assert node.tool("reload").returncode == 0
    install(three, packages[0])
    configure(three)
    three.call("systemctl", "start", "vipgossipd")
    cluster.wait_agreed("n2", nodes=["n2", "n3"])
    cluster.wait_alive("n2", "n1")
    assert cluster["n2"].tool("drain", "--wait", "10s").returncode == 0
    cluster.wait_holder("n1")
    assert cluster["n2"].tool("undrain").returncode == 0
    moved = moves(cluster)
    install(three, packages[1])
    cluster.wait_holder("n2")
    cluster.wait_alive("n2", "n1")
    cluster.quiet(2, lambda: cluster.holders() == {"n2"})
    assert moves(cluster) == moved + 1
    install(three, packages[2])
    cluster.wait_alive("n2", "n1")
    cluster.quiet(2, lambda: cluster.holders() == {"n2"})
    assert moves(cluster) == moved + 1
    assert cluster.dual_ms() < 50


def test_upgrade_runs_the_stop_script_as_root_only_with_the_socket_enabled(three, packages):
    stops = three.root / "var/lib/vipgossip/stops"
    three.cluster.config["vip"]["web"]["preempt"] = True
    three.cluster.config["vip"]["web"]["notify"] = {"stop": {
        "exec": ["/bin/sh", "-c", "id -un >>/var/lib/vipgossip/stops"], "user": "root"}}
    install_and_start(three, packages[0])
    install(three, packages[1])
    three.cluster.wait_holder("n1")
    units = ("vipgossip-scripts.socket", "vipgossip-scripts.service")
    assert three.run("is-active", *units).split() == ["inactive", "inactive"]
    three.run("enable", "--now", units[0])
    assert three.run("is-active", *units).split() == ["active", "active"]
    install(three, packages[2])
    three.cluster.wait_holder("n1")
    three.run("stop", "vipgossipd")
    assert stops.read_text().split() == ["vipgossip", "root", "root"]


def test_an_enabled_socket_runs_before_the_daemon_after_a_reinstallation(three, packages):
    calls = three.root / "var/lib/vipgossip/calls"
    three.cluster.config["vip"]["web"]["preempt"] = True
    three.cluster.config["vip"]["web"]["notify"] = {"any": {
        "exec": ["/bin/sh", "-c", "id -un >>/var/lib/vipgossip/calls"], "user": "root"}}
    install_and_start(three, packages[0])
    for order, state, user in (("enable", "active", "root"), ("disable", "inactive", "vipgossip")):
        three.run(order, "--now", "vipgossip-scripts.socket")
        apt(three, "remove", "vipgossip")
        calls.unlink()
        install(three, packages[0])
        assert three.run("is-active", "vipgossip-scripts.socket").strip() == state
        three.cluster.wait_holder("n1")
        three.cluster.wait_until(lambda: calls.exists() and calls.read_text(), "the script has run")
        assert set(calls.read_text().split()) == {user}


def test_only_an_enabled_follower_runs_after_a_reinstallation(three, packages):
    install_and_start(three, packages[0])
    three.write("follow", "#!/bin/sh\n", 0o755)
    for order, state in (("enable", "active"), ("disable", "inactive")):
        three.run(order, "--now", "vipgossip-follow")
        apt(three, "remove", "vipgossip")
        assert three.run("is-active", "vipgossip-follow").strip() == "inactive"
        install(three, packages[0])
        assert three.run("is-active", "vipgossip-follow").strip() == state


def test_upgrade_to_a_version_that_refuses_the_file_leaves_the_former_one_running(three, packages):
    install_and_start(three, packages[0])
    moved, pid = moves(three.cluster), three.show("MainPID")
    three.write("vipgossip.conf", "cluster = ", 0o644)
    said = install(three, packages[1])
    assert "vipgossip.conf:1: " in said
    assert "systemctl restart vipgossipd" in said
    three.cluster.quiet(2, lambda: three.cluster.holders() == {"n1"})
    assert (moves(three.cluster), three.show("MainPID")) == (moved, pid)
    configure(three)
    install(three, packages[2])
    assert three.show("MainPID") != pid
    three.cluster.wait_holder("n1")


def test_remove_keeps_what_is_the_administrators_and_purge_leaves_nothing(three, packages):
    before, users = files(three), names(three)
    install_and_start(three, packages[0])
    moved = moves(three.cluster)
    apt(three, "remove", "vipgossip")
    three.cluster.wait_holder("n2")
    assert moves(three.cluster) == moved + 1
    assert three.cluster.dual_ms() < 50
    assert not [name for name in programs(three) if name.startswith("vipgossip")]
    assert (three.root / "etc/vipgossip/vipgossip.conf").exists()
    assert (three.root / "etc/vipgossip/cluster.key").exists()
    apt(three, "purge", "vipgossip")
    assert files(three) == before
    assert names(three) == users
    assert not three.call("sh", "-c", "ls -d /run/vipgossip /run/systemd/*/vipgossip* "
                          "2>/dev/null || true").stdout


def test_only_a_purge_deletes_the_boot_order(three, packages):
    before = files(three)
    install_and_start(three, packages[0])
    assert three.call("sh", "-ec", ways.WRITE_BOOT_ORDER).returncode == 0
    for command in (("install", f"/root/{packages[1].name}"), ("remove", "vipgossip"),
                    ("install", f"/root/{packages[1].name}")):
        apt(three, *command)
        assert three.run("is-enabled", ways.BOOT_ORDER).strip() == "enabled"
    assert ways.BOOT_ORDER in three.show("After").split()
    three.cluster.wait_holder("n1")
    apt(three, "remove", "vipgossip")
    apt(three, "purge", "vipgossip")
    assert files(three) == before
    assert three.run("show", "-P", "LoadState", ways.BOOT_ORDER).strip() == "not-found"


def test_a_removal_deletes_the_watcher_of_an_unfinished_migration(three, packages):
    install_and_start(three, packages[0])
    assert three.call("sh", "-ec", ways.START_WATCHER).returncode == 0
    assert "sleep" in programs(three)
    apt(three, "remove", "vipgossip")
    assert "sleep" not in programs(three)
    assert not [path for path in files(three)
                if re.search(r"vipgossip-migrate|vipgossipd\.service\.wants", path)]

# SPDX-License-Identifier: MIT
"""The unit for systemd: as systemd-analyze sees it, and as a real systemd runs it."""
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess

import pytest

from lab import config, memory, paths, safety, systemd, timing

EXPOSURE_MAX = 2.1
UNIT = paths.ROOT / "scripts" / "systemd" / "vipgossipd.service"
NET_RAW = 1 << 13
NET_ADMIN = 1 << 12
NET = NET_ADMIN | NET_RAW


@pytest.fixture
def unit(tmp_path):
    """The unit with the daemon of the build in it: systemd-analyze looks whether it is there."""
    if shutil.which("systemd-analyze") is None:
        pytest.skip("systemd-analyze is not installed")
    copy = tmp_path / UNIT.name
    copy.write_text(UNIT.read_text().replace("/usr/sbin/vipgossipd", str(paths.DAEMON))
                    .replace("/usr/bin/vipgossip", str(paths.TOOL)))
    return copy


def analyze(*arguments):
    return subprocess.run(["systemd-analyze", *arguments], capture_output=True, text=True,
                          timeout=30, check=False)


def test_unit_has_no_mistake(unit):
    done = analyze("verify", "--man=no", str(unit))
    assert (done.returncode, done.stdout, done.stderr) == (0, "", "")


def test_unit_is_exposed_at_most_2_1(unit):
    done = analyze("security", "--offline=true", "--no-pager", str(unit))
    found = re.search(r"Overall exposure level for vipgossipd.service: ([0-9.]+)", done.stdout)
    assert done.stderr == ""
    assert float(found.group(1)) <= EXPOSURE_MAX, done.stdout


def test_systemd_waits_until_the_longest_kernel_lease_without_a_note_is_over(tmp_path):
    def seconds(key):
        return int(re.search(rf"^{key}=([0-9]+)s$", UNIT.read_text(), re.M).group(1))

    def notes(lease):
        file = tmp_path / "vipgossip.conf"
        file.write_text(config.text({"cluster": "x", "node": {"a": {"address": ["10.0.0.1"]}},
                                     "vip": {"w": {"address": ["10.0.0.2"],
                                                   "kernel_lease": f"{lease}s"}}}))
        return subprocess.run([paths.DAEMON, "-t", "-c", file], capture_output=True, text=True,
                              timeout=10, check=True).stdout

    longest = min(seconds("TimeoutStopSec"), seconds("WatchdogSec") // 2) - 1
    assert "vipgossipd.service" not in notes(longest)
    assert "timeouts of vipgossipd.service" in notes(longest + 1)


@pytest.fixture
def make_machine(make_cluster):
    """n1 runs under a systemd, n2 as ever once it is started."""
    if systemd.missing():
        pytest.skip(systemd.missing())
    if not paths.filtered():
        pytest.skip("a sanitizer needs what the unit forbids")

    def make(**changes):
        cluster = make_cluster(2, **changes)
        one = systemd.Machine(cluster["n1"].host)
        cluster.closers.append(one.close)
        one.cluster = cluster
        one.write("cluster.key", cluster.key)
        one.write("vipgossip.conf", config.text(config.merge(
            cluster.config, {"key_file": "/etc/vipgossip/cluster.key"})), 0o644)
        return one

    return make


@pytest.fixture
def machine(make_machine):
    """n1 holds the VIP."""
    one = make_machine()
    one.boot()
    one.cluster.start("n2")
    one.cluster.wait_holder("n1")
    return one


@pytest.mark.root("boot systemd")
@timing.sensitive()
def test_a_host_that_boots_before_its_address_is_there_serves_when_it_is(make_machine):
    one = make_machine()
    host = one.host
    host.ns.ip("addr flush dev eth0")
    one.boot()
    assert one.show("StatusText") == "waiting for this host to get a node address"
    host.add_address(f"{host.v4}/16")
    one.cluster.wait_holder("n1")
    assert one.show("NRestarts") == "0"


@pytest.mark.root("boot systemd")
@timing.sensitive()
def test_what_root_alone_may_read_is_read_at_start_and_at_each_reload(make_machine):
    """As files are that an administrator with a strict umask makes."""
    one = make_machine()
    files = [one.root / "etc/vipgossip" / name for name in ("vipgossip.conf", "cluster.key")]
    for file in files:
        file.chmod(0o600)
    (one.root / "etc/vipgossip").chmod(0o700)
    one.boot()
    for file in files:
        copy = file.with_suffix(".new")
        copy.write_text(file.read_text())
        copy.chmod(0o600)
        copy.rename(file)
    said = one.call("vipgossip", "reload")
    assert said.returncode != 0 and "chgrp" in said.stdout
    assert one.doctor("configuration")["result"] == one.doctor("key")["result"] == "warn"
    assert reload(one)[0] == 0
    assert one.doctor("configuration")["result"] == one.doctor("key")["result"] == "ok"
    assert files[0].stat().st_mode & 0o777 == 0o640


@pytest.mark.root("boot systemd")
@timing.sensitive()
def test_other_users_can_never_read_the_configuration(make_machine):
    one = make_machine()
    file = "/etc/vipgossip/vipgossip.conf"
    plain = (one.root / file[1:]).read_text()

    def permissions():
        return one.run("-L", "-c", "%U:%G:%a", file, program="stat").strip()

    one.write("token", "for root's own job\n", 0o600)
    one.boot()
    assert permissions() == "root:vipgossip:640"
    assert (one.root / "etc/vipgossip/token").stat().st_mode & 0o777 == 0o600
    one.write("vipgossip.conf", f"{plain}invalid\n", 0o666)
    assert reload(one)[0] != 0 and permissions() == "root:vipgossip:640"
    one.write("vipgossip.conf", plain, 0o600)
    one.run("daemon:daemon", file, program="chown")  # a user's import
    assert reload(one)[0] == 0 and permissions() == "daemon:vipgossip:640"
    one.call("sh", "-ec", f"install -m 644 {file} /etc/linked.conf; ln -sf ../linked.conf {file}")
    assert reload(one)[0] == 0 and permissions() == "root:vipgossip:640"


@pytest.mark.root("boot systemd")
@timing.sensitive()
def test_a_start_lets_only_the_daemon_into_a_closed_directory(make_machine):
    one = make_machine()
    one.boot()
    for group, mode, expected in (("vipgossip", 750, "vipgossip:750"), ("root", 711, "root:711"),
                                  ("root", 700, "vipgossip:710"), ("root", 777, "root:755")):
        one.call("sh", "-ec", f"chgrp {group} /etc/vipgossip; chmod {mode} /etc/vipgossip")
        assert one.call("systemctl", "restart", "vipgossipd").returncode == 0
        assert one.run("-c", "%G:%a", "/etc/vipgossip", program="stat").strip() == expected


@pytest.mark.root("boot systemd")
@timing.sensitive()
def test_a_daemon_that_root_starts_makes_its_file_private_except_in_a_container(make_machine):
    one = make_machine()
    file = one.root / "etc/vipgossip/vipgossip.conf"
    one.boot()
    one.run("stop", "vipgossipd")
    one.write("vipgossip.conf", "invalid\n", 0o644)  # ends the daemon at once
    for variables, mode in ((["container=oci"], 0o644), ([], 0o640)):
        assert one.call("env", "-i", *variables, "/usr/local/sbin/vipgossipd").returncode == 2
        assert file.stat().st_mode & 0o777 == mode
    one.call("sed", "-i", "/^vipgossip:/d", "/etc/passwd")
    group = file.stat().st_gid
    for mode, expected in ((0o640, (group, 0o640)), (0o600, (group, 0o600)), (0o644, (0, 0o640))):
        one.call("chmod", f"{mode:o}", "/etc/vipgossip/vipgossip.conf")
        assert one.call("env", "-i", "/usr/local/sbin/vipgossipd").returncode == 2
        assert (file.stat().st_gid, file.stat().st_mode & 0o777) == expected, "without its user"


@pytest.mark.root("boot systemd")
@timing.sensitive()
def test_a_soft_reboot_is_a_boot_and_a_restart_is_none(make_machine):
    """A soft reboot keeps /run and the boot id, and runs systemd-tmpfiles as any boot does."""
    one = make_machine(startup_delay="10m")
    one.boot()
    one.run("restart", "vipgossipd")
    assert "the host has booted" not in one.journal()
    one.run("stop", "vipgossipd")
    one.call("systemd-tmpfiles", "--create", "--remove", "--boot", "vipgossip.conf")
    one.run("start", "vipgossipd")
    one.cluster.wait_until(lambda: "the host has booted" in one.journal(), "the node waits")


@pytest.mark.root("boot systemd")
@timing.sensitive()
def test_the_doctor_needs_nothing_that_the_start_does_by_itself(make_machine):
    """After keygen and a file, before the first start."""
    one = make_machine()
    (one.root / "etc/vipgossip/vipgossip.conf").rename(one.root / "etc/vipgossip/later.conf")
    one.is_started = lambda: re.fullmatch("[1-9][0-9]*", one.show("ConditionTimestampMonotonic"))
    one.boot()
    one.run("/etc/vipgossip/later.conf", "/etc/vipgossip/vipgossip.conf", program="mv")
    lines = one.ask("doctor")["checks"]
    assert {line["name"] for line in lines if line["result"] == "fail"} == set(), lines
    assert {line["name"] for line in lines if line["result"] == "warn"} <= {
        "service", "daemon", "peers", "reachable"}, lines


@pytest.mark.root("boot systemd")
@timing.sensitive()
def test_the_unit_lets_a_voter_note_for_how_long_it_promises(make_machine):
    """With the boot id, without which the next run abstains for the longest lease that there is."""
    one = make_machine(vip={"web": {"mode": "quorum"}})
    one.boot()
    note = pathlib.Path(f"/proc/{one.init}/root/run/vipgossip/control.sock.voted").read_text()
    # The machine has a boot id of its own, which only some versions of systemd show to the unit.
    boot_id = pathlib.Path(f"/proc/{one.pids()[0]}/root/proc/sys/kernel/random/boot_id")
    assert boot_id.read_text().strip() in note
    assert "cannot" not in one.journal()


@pytest.mark.root("boot systemd")
@timing.sensitive()
def test_a_real_systemd_runs_the_unit_and_restarts_what_crashed(machine):
    pids = machine.pids()
    # parent, keeper, conns, state, engine
    for pid, capabilities in zip(pids, (NET_RAW, NET, NET, 0, 0), strict=True):
        status = memory.status(pid)
        assert status["Uid"].split()[0] != "0"
        assert int(status["CapEff"], 16) == capabilities
        assert int(status["CapBnd"], 16) == NET
        assert (status["NoNewPrivs"], status["Seccomp"]) == ("1", "2")
    assert machine.show("StatusText").startswith("node n1 of cluster lab")
    assert machine.show("WatchdogUSec") == "30s"
    assert machine.ask("status")["memory_locked"]
    socket = pathlib.Path(f"/proc/{machine.init}/root/run/vipgossip/control.sock")
    assert socket.stat().st_mode & 0o777 == 0o660
    journal = machine.journal()
    assert "warning" not in journal and "cannot" not in journal and "failed" not in journal
    assert "Landlock" not in journal
    os.kill(memory.named(pids, "engine"), signal.SIGKILL)
    machine.cluster.wait_holder("n2")
    machine.cluster.wait_holder("n1")  # systemd started it again, and it is preferred
    assert machine.show("NRestarts") == "1"
    machine.run("stop", "vipgossipd")
    machine.cluster.wait_holder("n2")
    assert machine.show("Result") == "success"
    assert not socket.exists()


@pytest.mark.root("boot systemd")
@timing.sensitive()
def test_the_journal_finds_what_became_of_a_vip(machine):
    """Each change is there once, with its fields, among the lines of the unit."""
    machine.cluster.wait_until(lambda: "VIPGOSSIP_TO" in machine.run(
        "VIPGOSSIP_VIP=web", "-o", "json", "--no-pager", program="journalctl"), "it has fields")
    lines = machine.run("VIPGOSSIP_VIP=web", "-o", "json", "--no-pager", program="journalctl")
    first = json.loads(lines.splitlines()[0])
    assert first["SYSLOG_IDENTIFIER"] == "vipgossipd"
    assert first["_SYSTEMD_UNIT"] == "vipgossipd.service"
    assert first["MESSAGE"].startswith("vip web: ") and first["VIPGOSSIP_REASON"]
    assert machine.journal().splitlines().count(first["MESSAGE"]) == 1


@pytest.mark.root("boot systemd")
@timing.sensitive()
def test_events_are_told_while_the_daemon_does_not_run(machine):
    machine.run("stop", "vipgossipd")
    done = machine.call("vipgossip", "events", "--since", "1h")
    assert done.returncode == 3
    *events, source, reason = done.stdout.splitlines()
    assert events[-1].endswith("stopped  clean shutdown")
    assert source == "vipgossip: these events are from /var/lib/vipgossip/events"
    assert "no daemon answers" in reason


def reload(machine):
    """`systemctl reload`: its exit code and what it says."""
    said = machine.run("-c", "systemctl reload vipgossipd; echo code $?", program="sh")
    return int(said.rsplit("code ", 1)[1]), said


@pytest.mark.root("boot systemd")
@timing.sensitive()
def test_systemctl_reload_says_whether_it_was_applied(machine):
    pids = machine.pids()
    machine.cluster.config["vip"]["other"] = {"address": ["10.77.0.101"]}
    own = {"key_file": "/etc/vipgossip/cluster.key"}
    machine.write("vipgossip.conf", config.text(config.merge(machine.cluster.config, own)), 0o644)
    assert reload(machine)[0] == 0
    machine.cluster.wait_holder("n1", "10.77.0.101")
    assert "applied: 1 VIP added" in machine.journal()
    machine.write("vipgossip.conf", "cluster = ", 0o644)
    code, said = reload(machine)
    assert code != 0, said
    assert "vipgossip.conf:1: " in machine.journal()
    assert "keeping the running configuration" in machine.journal()
    assert machine.show("ActiveState") == "active"
    safety.require(machine.pids()[:5] == pids[:5])
    assert machine.cluster.holders() == {"n1"} == machine.cluster.holders("10.77.0.101")


@pytest.mark.parametrize("nonlocal_bind", (0, 1))
def test_named_node_waits_for_its_address_whether_or_not_others_can_be_bound(make_cluster,
                                                                           nonlocal_bind):
    cluster = make_cluster(2)
    host = cluster["n1"].host
    host.ns.sysctl(net__ipv4__ip_nonlocal_bind=nonlocal_bind)
    host.ns.ip(f"addr del {host.v4}/16 dev eth0")
    cluster.config["vip"]["web"]["interface"] = "eth0"
    for node in cluster.nodes.values():
        node.write_config(cluster.config)
    cluster.start("n2")
    cluster.wait_holder("n2")
    cluster["n1"].start("-n", "n1")
    cluster.wait_until(lambda: "waiting for one" in cluster["n1"].log_text(), "n1 says so")
    host.add_address(f"{host.v4}/16")
    cluster.settle("n1")


@pytest.mark.root("boot systemd")
@timing.sensitive()
def test_the_page_has_a_unit_and_a_user_of_its_own(machine):
    assert machine.run("start", "vipgossip-serve") == ""
    said = machine.call("curl", "-sf", "--retry", "9", "--retry-connrefused", "--retry-delay", "1",
                        "http://127.0.0.1:9712/status")
    assert json.loads(said.stdout)["vips"][0]["holder"] == "n1"
    pid = machine.run("show", "-P", "MainPID", "vipgossip-serve").strip()
    status = dict(line.split(":\t", 1) for line in
                  machine.call("cat", f"/proc/{pid}/status").stdout.splitlines())
    parent = memory.status(machine.pids()[0])
    safety.require(status["Uid"].split()[0] not in ("0", parent["Uid"].split()[0]))
    assert int(status["CapBnd"], 16) == 0
    assert machine.call("nsenter", "-t", pid, "-m", "ls", "/etc/vipgossip").stdout == ""
    journal = machine.run("-u", "vipgossip-serve", "-o", "cat", program="journalctl")
    assert "http://127.0.0.1:9712/ shows the cluster" in journal
    assert "warning" not in journal and "cannot" not in journal

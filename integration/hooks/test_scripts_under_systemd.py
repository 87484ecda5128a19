# SPDX-License-Identifier: MIT
"""Scripts on a host with a real systemd. Run by `scripts/test --long systemd`. The upgrade of the
.deb is in packages/test_deb.py."""
import re

import pytest

from lab import config, netns, network, paths, systemd

pytestmark = pytest.mark.long
SOCKET = "vipgossip-scripts.socket"
SERVICE = "vipgossip-scripts.service"
STATE = "var/lib/vipgossip"
PAGE = "seq 20000 && seq 20000 >&2"


def script(text, user="root"):
    return {"exec": ["/bin/sh", "-c", text], **({"user": user} if user else {})}


STOP = {"stop": script(f"sleep 0.5; id -un >>/{STATE}/stops")}


class Host(systemd.Machine):
    def sh(self, line):
        done = self.call("sh", "-ec", line)
        assert done.returncode == 0, done.stdout
        return done.stdout.strip()

    def lines(self, name):
        path = self.root / STATE / name
        return path.read_text().splitlines() if path.exists() else []

    def service_pid(self):
        return int(self.run("show", "-P", "MainPID", SERVICE))

    def edit_config(self, pattern, replacement):
        path = self.root / "etc/vipgossip/vipgossip.conf"
        path.write_text(re.sub(pattern, replacement, path.read_text()))
        self.sh("systemctl reload vipgossipd")

    def stop_daemon(self):
        self.sh("systemctl stop vipgossipd")
        assert self.show("Result") == "success", self.journal()


@pytest.fixture
def boot(make_cluster):
    if systemd.missing():
        pytest.skip(systemd.missing())

    def start(notify, is_enabled=True, **changes):
        cluster = make_cluster(1, **changes)
        host = Host(cluster["n1"].host, "basic.target")
        cluster.closers.append(host.close)
        host.write("cluster.key", cluster.key)
        host.write("vipgossip.conf", config.text(config.merge(cluster.config, {
            "key_file": "/etc/vipgossip/cluster.key", "vip": {"web": {"notify": notify}}})), 0o644)
        if is_enabled:
            netns.run("systemctl", f"--root={host.root}", "enable", SOCKET)
        host.boot()
        cluster.wait_holder("n1")
        return cluster, host

    return start


def upgrade(host):
    """Runs the step with which the tarball and the .rpm end an upgrade."""
    text = (paths.ROOT / "scripts/portable/setup").read_text()
    (host.root / "setup").write_text(text.replace("@PREFIX@", "/usr/local"))
    host.sh("sh /setup upgrade")


def test_the_stop_script_runs_at_the_first_stop_after_a_boot(boot):
    _, host = boot(STOP)
    host.stop_daemon()
    assert host.lines("stops") == ["root"]
    assert "ordering cycle" not in host.sh("journalctl -b")


def test_the_stop_script_runs_at_a_shutdown(boot):
    _, host = boot(STOP)
    host.stop()
    assert host.lines("stops") == ["root"]


def test_the_stop_script_runs_after_the_service_was_killed(boot):
    cluster, host = boot(STOP)
    killed = host.service_pid()
    host.sh(f"systemctl kill --signal=KILL {SERVICE}")
    cluster.wait_until(lambda: host.service_pid() not in (0, killed), "the service runs again")
    host.stop_daemon()
    assert host.lines("stops") == ["root"]


def test_the_stop_script_runs_at_an_upgrade_that_finds_only_the_socket_active(boot):
    cluster, host = boot(STOP)
    host.sh(f"systemctl stop {SERVICE}")
    upgrade(host)
    assert host.lines("stops") == ["root"]
    cluster.wait_holder("n1")
    host.stop_daemon()
    assert host.lines("stops") == ["root"] * 2


def test_no_root_service_runs_unless_the_socket_is_enabled(boot):
    _, host = boot(STOP, is_enabled=False)
    upgrade(host)
    assert host.run("is-active", SOCKET, SERVICE).split() == ["inactive"] * 2
    assert host.lines("stops") == ["vipgossip"]


@pytest.mark.parametrize("user", [None, "root"])
def test_scripts_and_their_background_programs_may_print(boot, user):
    leave = script(f"{PAGE}; while {PAGE}; do echo >>/{STATE}/rounds; sleep 0.2; done &", user)
    cluster, host = boot({"master": leave, "stop": leave}, fail_open=False,
                         check={"page": {**script(PAGE, user), "timeout": "10s", "rise": 1}})
    cluster.wait_until(lambda: host.lines("rounds"), "the program has printed")
    host.sh(f"systemctl restart {SERVICE}; systemctl reload vipgossipd")
    before = len(host.lines("rounds"))
    cluster.wait_until(lambda: len(host.lines("rounds")) > before + 2, "the program prints again")
    host.stop_daemon()


# The remedies for a check that the unit keeps from working.


def boot_with_failing_check(boot, command):
    check = {"exec": command, "interval": "200ms", "timeout": "2s"}
    cluster, host = boot({}, is_enabled=False, min_nodes=1, check={"it": check})
    cluster.wait_until(lambda: "check_failed" in host.facts()["problem_codes"], "the check fails")
    return cluster, host


def wait_repaired(cluster, host):
    cluster.wait_until(lambda: host.facts()["checks"][0]["ok"] and host.facts()["status"] == "ok",
                       "the check passes")


@pytest.mark.parametrize("groups", ["1 0", "0 2147483647"], ids=["no_icmp_socket", "icmp_socket"])
@pytest.mark.parametrize("output", ["", ">/dev/null 2>&1"], ids=["loud", "silent"])
def test_status_reports_that_ping_lacks_a_privilege_whatever_the_sysctl_allows(boot, groups,
                                                                               output):
    cluster, host = boot_with_failing_check(boot, ["/bin/false"])
    host.host.ns.run("sysctl", f"net.ipv4.ping_group_range={groups}")
    host.edit_config('"/bin/false"', f'"/bin/sh", "-c", "ping -c 1 127.0.0.1 {output}"')
    cluster.wait_until(lambda: "ping lacks a privilege" in host.facts()["checks"][0]["detail"],
                       "status names the cause")
    advice = host.call("vipgossip", "status").stdout + host.call("vipgossip", "doctor").stdout
    assert "`gateway`" in advice
    assert not re.search("ping_group_range|process = |repair the checked", advice)


@pytest.mark.parametrize("user", ["root", "nobody"])
def test_ping_passes_with_a_user_as_status_advises(boot, user):
    cluster, host = boot_with_failing_check(boot, ["/bin/ping", "-c", "1", "127.0.0.1"])
    advice = re.search(r"set the check's `user` and run '(.*?)'",
                       " ".join(host.facts()["problem_remedies"]))
    host.sh(advice[1])
    host.edit_config("exec = ", f'user = "{user}"  exec = ')
    wait_repaired(cluster, host)


def test_a_gateway_check_replaces_ping_as_status_advises(boot):
    cluster, host = boot_with_failing_check(boot, ["/bin/ping", "-c", "1", "127.0.0.1"])
    assert "Use a `gateway` check" in " ".join(host.facts()["problem_remedies"])
    host.edit_config("exec = .*", f'gateway = "{cluster.net.hosts[network.CLIENT].v4}"')
    wait_repaired(cluster, host)


@pytest.mark.parametrize("command", [["/usr/bin/killall", "-0", "systemd"],
                                     ["/usr/bin/pkill", "-0", "-x", "systemd"],
                                     ["/bin/sh", "-c", "killall -0 systemd || exit 1"]],
                         ids=["killall", "pkill", "script"])
def test_a_process_check_replaces_a_signal_as_doctor_advises(boot, command):
    cluster, host = boot_with_failing_check(boot, command)
    advice = re.search("Replace 'exec' with '(.*?)'", host.call("vipgossip", "doctor").stdout)
    host.edit_config("exec = .*", advice[1])
    wait_repaired(cluster, host)


def test_a_script_that_the_unit_hides_runs_after_doctors_fix(boot):
    cluster, host = boot_with_failing_check(boot, ["/home/check"])
    host.sh("printf '#!/bin/sh\\n' >/home/check; chmod 755 /home/check")
    line = host.doctor("programs")
    assert "ProtectHome=" in line["detail"]
    host.sh(re.search("'(.*?)'", line["remedy"])[1])
    host.sh("systemctl reload vipgossipd")
    wait_repaired(cluster, host)

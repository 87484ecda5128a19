# SPDX-License-Identifier: MIT
"""What doctor, `migrate prepare` and status say about a program that cannot run as configured. The
migration under a real systemd is in keepalived/test_migrate.py."""
import json
import os
import pathlib
import re
import shutil
import signal
import shlex
import subprocess
import sys

import pytest

from lab import cluster as lab_cluster
from lab import paths

pytestmark = pytest.mark.root("switch users")
CONF = "/etc/vipgossip/vipgossip.conf"
ENABLE = "systemctl enable --now vipgossip-scripts.socket"
UNIT = "/etc/systemd/system/vipgossipd.service"
# The build may be below /home, so it is mounted elsewhere first.
FILES = """
mount -t tmpfs -o mode=755 run /run
mkdir /run/build /run/upper /run/work
mount --bind "$1" /run/build
mount -t overlay overlay -o lowerdir=/etc,upperdir=/run/upper,workdir=/run/work /etc
mkdir -p /etc/vipgossip /etc/systemd/system
for path in /etc/vipgossip /etc/systemd/system /home /srv /var/lib; do
    mount -t tmpfs -o mode=755 none $path
done
sed -i '/^vipgossip:/d; /^pi:/d' /etc/passwd /etc/group
printf 'vipgossip:x:64900:64900::/:/bin/false\npi:x:64901:64901::/home/pi:/bin/sh\n' >>/etc/passwd
printf 'vipgossip:x:64900:\npi:x:64901:\nteam:x:64902:pi\n' >>/etc/group
install -d -o pi /home/pi
install -d -o vipgossip /run/vipgossip /var/lib/vipgossip
printf '#!/bin/sh\nid -un >>/run/ran\n' >/srv/s
chmod 755 /srv/s
install -o pi /srv/s /home/pi/s
install -m 666 /dev/null /run/ran
echo ready
exec sleep 600
"""
SERVICE = """import os, socket
listener = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
listener.bind("/run/vipgossip-scripts.sock")
os.chown("/run/vipgossip-scripts.sock", 64900, 0)
listener.listen()
print("ready", flush=True)
os.dup2(listener.fileno(), 0)
os.execvp("vipgossip", ["vipgossip", "scripts"])
"""
SANDBOX = rf"printf '[Service]\nUser=vipgossip\nProtectHome=yes\n' >{UNIT}"
ODD = "/home/pi/my $(role) !.sh"


def keys(command, user=None):
    return f"exec = {{{json.dumps(command)[1:-1]}}}" + (f' user = "{user}"' if user else "")


def notify(command, user=None, state="master"):
    return f'notify "{state}" {{ {keys(command, user)} }}\n'


class Host:
    """n1, with its own /etc, /run, /home and /srv. /srv/s and /home/pi/s record their user."""

    def __init__(self, cluster):
        self.cluster, self.node = cluster, cluster["n1"]
        anchor = self.spawn(*self.node.host.ns.command("unshare", "--mount", "sh", "-ec", FILES,
                                                       "sh", str(paths.BUILD)))
        self.root = pathlib.Path(f"/proc/{anchor.pid}/root")
        self.enter = ["nsenter", "-t", str(anchor.pid), "-m", "-n", "env",
                      "PATH=/run/build:/usr/sbin:/usr/bin:/sbin:/bin"]
        self.node.command = lambda: [*self.enter, "vipgossipd"]
        self.before_prepare = ""

    def spawn(self, *command):
        process = subprocess.Popen(command, stdout=subprocess.PIPE, text=True, umask=0o022)
        self.cluster.closers.append(lambda: (process.kill(), process.wait(5)))
        with process.stdout:
            assert process.stdout.readline() == "ready\n"
        return process

    def sh(self, line, check=True):
        done = subprocess.run([*self.enter, "sh", "-ec", line], input="", stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, timeout=30, umask=0o022)
        assert done.returncode == 0 or not check, done.stdout
        return done.stdout

    def configure(self, inside="", outside=""):
        (self.root / CONF[1:]).write_text(
            f'cluster = "c"\nnode "n1" {{ address = "10.77.0.1" }}\n{outside}\n'
            f'vip "web" {{ address = "{lab_cluster.VIP}"\n{inside}}}\n')
        self.sh(f"chmod 644 {CONF}")

    def enable_socket(self):
        self.spawn(*self.enter, sys.executable, "-c", SERVICE)

    def refusal(self):
        """Without a key, `prepare` changes nothing even if it accepts the programs. It must not see
        the keepalived of another test, which has the same VIP in another network."""
        line = shlex.quote(f"{self.before_prepare}\nvipgossip migrate prepare")
        said = self.sh(f"unshare --pid --fork --mount-proc sh -c {line}", check=False)
        return None if "cluster.key does not exist" in said else said

    def doctor(self, prefix=""):
        lines = json.loads(self.sh(f"{prefix} vipgossip doctor --json", check=False))["checks"]
        return next(line for line in lines if line["name"] == "programs")

    def status(self):
        return json.loads(self.sh("vipgossip status --json", check=False))

    def faults(self):
        return [(one["script"], one["started"]) for one in self.status()["notify_faults"]]

    def wait_calls(self, count):
        self.cluster.wait_until(
            lambda: len(re.findall(r", (MASTER|FAULT): ", self.node.log_text())) >= count,
            f"{count} calls have ended")

    def start(self, calls=1):
        (self.root / "etc/vipgossip/cluster.key").write_text(self.cluster.key)
        self.sh("chmod 600 /etc/vipgossip/cluster.key")
        self.node.start()
        self.wait_calls(calls)

    def wait_faults(self, expected):
        self.cluster.wait_until(lambda: self.faults() == expected, f"the faults are {expected}")


@pytest.fixture
def host(make_cluster):
    return Host(make_cluster(1))


def paste_fix(host):
    host.sh(re.search(r"Fix: [^']*'(.*?)'", host.refusal()).group(1))


@pytest.mark.parametrize("setup, command, user, cause", [
    ("", ["/home/pi/s"], "root", "/home/pi/s may not run as root, because another user can change"),
    ("", ["/usr/bin/timeout", "5", "sh", "/home/pi/s"], "root", "/home/pi/s may not run"),
    ("cp /srv/s '/home/pi/a (b)!'", ["/usr/bin/env", "/home/pi/a (b)!"], "root", "may not run"),
    ("ln -s /home/pi/s /srv/link", ["/srv/link"], "root", "can change /home/pi"),
    ("chown pi /srv/s", ["/srv/s"], "root", "can change /srv/s"),
    ("chmod 777 /srv/s", ["/srv/s"], "pi", "can change /srv/s"),
    (f"chown pi {CONF}", ["/srv/s"], "root", f"the configuration through {CONF}"),
    ("chmod 644 /srv/s", ["/usr/bin/env", "/srv/s"], "root", "/srv/s is not executable"),
    ("chmod 700 /srv/s", ["/srv/s"], "pi", "permission denied for user pi"),
    ("chmod 711 /srv/s", ["/srv/s"], None, "permission denied for user vipgossip"),
    ("chmod 600 /srv/s", ["/srv/s"], None, "permission denied for user vipgossip"),
    ("chmod 640 /srv/s", ["/srv/s"], "pi", "permission denied for user pi"),
    ("chmod 700 /srv", ["/bin/sh", "/srv/s"], None, "/srv is not accessible to user vipgossip"),
    ("mount -o remount,bind,noexec /srv", ["/srv/s"], "root", "noexec"),
    ("sed -i 1d /srv/s", ["/srv/s"], None, "/srv/s does not begin with a #! line"),
    (r"sed -i 's/$/\r/' /srv/s", ["/srv/s"], None, "of /srv/s is missing"),
    (f"{SANDBOX}; ln -s /home/pi/s /srv/link", ["/srv/link"], None, "ProtectHome="),
])
def test_a_script_runs_as_asked_after_the_printed_fix(host, setup, command, user, cause):
    host.configure(notify(command, user))
    host.sh(setup)
    host.enable_socket()
    said = host.refusal()
    assert cause in said
    paste_fix(host)
    assert host.refusal() is None
    assert host.sh("stat -c %U:%a /home/pi /home/pi/s").split() == ["pi:755"] * 2
    host.start()
    assert host.sh("cat /run/ran").split() == [user or "vipgossip"]


@pytest.mark.parametrize("setup, path", [("chmod 700 /home/pi", "/home/pi/s"),
                                         ("chown pi /srv/s; chmod 700 /srv/s", "/srv/s")])
def test_the_fix_for_a_notify_script_keeps_it_working_as_a_check(host, setup, path):
    host.configure(notify([path], "root"), f'check "c" {{ {keys([path], "pi")} rise = 1 }}')
    host.sh(setup)
    host.enable_socket()
    host.sh(re.search(r"Fix: Run '(.*?)'", host.refusal()).group(1))
    host.start()
    assert set(host.sh("cat /run/ran").split()) == {"pi", "root"}


BASH = "if [[ -n $BASH ]]; then id -un >>/run/ran; fi\n"
NO_BASH = "mount --bind /run/ran /bin/bash"  # a file that cannot be executed


@pytest.mark.parametrize("setup, before, after", [
    ("", "# role\n\n#!/bin/bash -e\n" + BASH, "#!/bin/bash -e\n# role\n\n" + BASH),
    ("", "\ufeff  #!/usr/bin/env bash\n" + BASH, "#!/usr/bin/env bash\n" + BASH),
    ("", "\n#!/bin/sh\nid -un >>/run/ran\n", "#!/bin/sh\n\nid -un >>/run/ran\n"),
    ("", f"#\n#!!!\n{BASH}#!/bin/sh\n", f"#!/bin/bash\n#\n#!!!\n{BASH}#!/bin/sh\n"),
    (NO_BASH, "id -un >>/run/ran\n", "#!/bin/sh\nid -un >>/run/ran\n")])
def test_a_script_keeps_its_interpreter(host, setup, before, after):
    host.configure(notify(["/srv/s"]))
    host.sh(setup)
    (host.root / "srv/s").write_text(before)
    paste_fix(host)
    assert (host.root / "srv/s").read_text() == after
    host.start()
    assert host.sh("cat /run/ran").split() == ["vipgossip"]


@pytest.mark.parametrize("text", [BASH, "# role\n#!/bin/bash\ntrue\n"])
def test_a_bash_script_is_not_edited_on_a_host_without_bash(host, text):
    host.configure(notify(["/srv/s"]))
    host.sh(NO_BASH)
    (host.root / "srv/s").write_text(text)
    assert "seems to need /bin/bash" in host.refusal() and "sed" not in host.refusal()


def start_keepalived(host):
    """From now on, `prepare` finds a process of that name."""
    host.sh("cp /bin/sleep /run/keepalived")
    host.before_prepare = ("/run/keepalived 600 & "
                           "until grep -q keepalived /proc/$!/comm; do sleep 0.01; done")


@pytest.mark.parametrize("setup", ["sed -i 1d", "sed -i '1i# role'", r"sed -i 's/$/\r/'"])
def test_only_a_copy_is_edited_while_keepalived_runs(host, setup):
    host.configure(notify(["/srv/s"]))
    host.sh(f"{setup} /srv/s; cp /srv/s /run/original")
    start_keepalived(host)
    paste_fix(host)
    host.sh("cmp /srv/s /run/original")
    assert host.refusal() is None
    host.start()
    assert host.sh("cat /run/ran").split() == ["vipgossip"]


def test_another_interpreter_is_tested_first(host):
    host.configure(notify(["/srv/s"], "root"))
    host.sh("install -o pi /bin/sh /home/pi/python; sed -i '1c#!/home/pi/python' /srv/s")
    host.enable_socket()
    assert "test the script with it. Only then correct the first line" in host.refusal()
    start_keepalived(host)
    assert "test the script with it. Only then configure a copy" in host.refusal()


@pytest.mark.parametrize("command, user, result", [
    (["/srv/sudo", "true"], None, "warn"), (["/srv/sudo", "true"], "root", "ok"),
    (["/usr/bin/env", "PATH=/srv", "sudo", "true"], None, "warn"),
    (["/bin/sh", "-c", "/srv/sudo true"], None, "warn"), (["/srv/s", "sudo"], None, "ok")])
def test_doctor_warns_of_sudo_without_a_user(host, command, user, result):
    host.configure(notify(command, user))
    host.sh(f"{SANDBOX}; cp /srv/s /srv/sudo")
    host.enable_socket()
    line = host.doctor()
    assert (line["result"], "sudo cannot work" in line["detail"]) == (result, result == "warn")
    assert host.refusal() is None


def test_the_daemon_can_read_its_private_configuration_after_the_fix(host):
    host.configure(notify(["/srv/s"], "root"))
    host.sh(f"chown vipgossip {CONF}; chmod 600 {CONF}")
    host.enable_socket()
    host.sh(re.search(r"Fix: Run '(.*?)'", host.refusal()).group(1))
    assert host.sh(f"stat -c %U:%G:%a {CONF}") == "root:vipgossip:640\n"


def test_a_copy_avoids_a_configuration_directory_that_is_closed_to_its_user(host):
    host.sh("chgrp vipgossip /etc/vipgossip; chmod 750 /etc/vipgossip; chmod 700 /srv")
    host.configure(notify(["/srv/s"], "pi"))
    host.enable_socket()
    host.sh(re.search(r"Fix: Run '(.*?)'", host.refusal()).group(1))
    assert host.refusal() is None
    assert host.sh("stat -c %a /etc/vipgossip") == "750\n"


def test_a_copy_is_as_private_as_its_script_and_replaces_no_other(host):
    host.sh(f"chmod 700 /home/pi; install -D /srv/s /home/pi/bin/s; cp /srv/s '{ODD}'")
    host.configure("".join(notify(["/bin/sh", path], "root")
                           for path in ("/home/pi/s", "/home/pi/bin/s", ODD)))
    host.enable_socket()
    for fix in re.findall(r"Fix: Run '(.*?)'", host.refusal()):
        host.sh(fix)
    copies = host.sh(r"find /etc/vipgossip/scripts -type f -printf '%m %P\n'")
    assert sorted(copies.splitlines()) == [
        "750 home-pi-bin/s", "750 home-pi/my $(role) !.sh", "750 home-pi/s"]


@pytest.mark.parametrize("setup, command, user", [
    ("chmod 700 /srv /srv/s", ["/srv/s"], "root"),
    ("chgrp team /srv /srv/s; chmod 750 /srv /srv/s", ["/srv/s"], "pi"),
    (SANDBOX, ["/home/pi/s"], "pi"),
    (rf"{SANDBOX}; mkdir {UNIT}.d; printf '[Service]\nProtectHome=read-only\n' >{UNIT}.d/a.conf",
     ["/home/pi/s"], None),
    ("sed -i 1d /srv/s", ["/srv/s"], "root"),
    ("sed -i 1d /srv/s", ["/usr/bin/env", "/srv/s"], None),
    ("chmod 644 /srv/s", ["/bin/sh", "-e", "/srv/s", "/absent"], None),
    ("", ["/usr/bin/env", "PATH=/srv:/usr/bin", "s"], None),
    ("", ["/usr/bin/timeout", "-s", "KILL", ".5m", "/srv/s"], None),
    ("", ["/usr/bin/flock", "-n", "/run/lock", "/srv/s"], "root"),
    ("", ["/bin/sh", "-c", "[ -x /absent ] && /absent; /srv/s"], "root"),
    ("", ["/bin/sh", "-c", "/absent || /srv/s"], None),
    ("", ["/bin/sh", "-c", "/absent 2>/dev/null; /srv/s"], None),
])
def test_a_script_that_runs_is_not_reported(host, setup, command, user):
    host.configure(notify(command, user))
    host.sh(setup)
    host.enable_socket()
    assert host.refusal() is None
    host.start()
    assert host.sh("cat /run/ran").split() == [user or "vipgossip"]


@pytest.mark.main_path
def test_doctor_reports_checks_notify_scripts_and_the_hook_at_once(host):
    host.configure(notify(["/home/pi/s"], "root", "stop") + notify(["/home/pi/s"], "root"),
                   f'hook = "/absent"\ncheck "c" {{ {keys(["/usr/bin/env", "absent"])} }}')
    line = host.doctor()
    assert line["result"] == "fail" and "from its systemd units" in line["remedy"]
    assert line["detail"].split("; ") == [
        "check c: absent is missing or not a program",
        "hook: /absent is missing or not a program",
        "notify of VIP web: /home/pi/s may not run as root, because another user can change "
        "/home/pi",
        "notify of VIP web: /home/pi/s would run without privileges, not as root, because "
        "vipgossip-scripts.socket is off"]


def test_a_node_needs_no_script_of_a_vip_that_it_cannot_hold(host):
    host.configure('nodes = {"n2"}\n' + notify(["/absent"], "root"),
                   f'node "n2" {{ address = "10.77.0.2" }}\ncheck "c" {{ {keys(["/absent"])} }}')
    assert host.refusal() is None


def test_without_root_doctor_reports_only_what_it_can_see(host):
    as_pi = "setpriv --reuid pi --regid pi --clear-groups"
    host.sh("chmod 700 /srv")
    host.configure(notify(["/srv/s"], "root"))
    host.enable_socket()
    assert host.doctor(as_pi)["result"] == "ok"
    host.configure(notify(["/home/pi/s"], "root"))
    assert host.doctor(as_pi)["result"] == "fail"


@pytest.mark.parametrize("user", [None, "root"])
def test_status_tells_a_script_that_did_not_start_from_one_that_failed(host, user):
    host.sh(r"printf '#!/usr/bin/env absent\n' >/srv/lost; chmod 755 /srv/lost")
    commands = [*(["/bin/sh", "-c", f"exit {code}"] for code in (1, 126, 127)),
                ["/bin/sh", "-c", "kill $$"], ["/bin/sleep", "9"], ["/absent"], ["/srv/s"],
                ["/usr/bin/env", "absent"], ["/bin/sh", "-c", "/gone --token secret"],
                ["/bin/sh", "-c", 'exec "$0" "$@"', "/srv/lost"]]
    host.configure("".join(notify(command, user) for command in commands), "hook_timeout = 1s")
    host.enable_socket()
    host.start(len(commands))
    host.wait_faults([(name, False) for name in ("/absent", "absent", "/gone", "/srv/lost")])


def test_a_failed_check_shows_its_message_or_where_to_find_it(host):
    command = ["/usr/bin/killall", "-0", "absent2"]
    host.configure(notify(["/srv/s"]), f'check "a" {{ {keys(command)} interval = 200ms }}\n'
                   f'check "b" {{ {keys(command, "root")} interval = 200ms }}')
    host.enable_socket()
    host.start()
    host.cluster.wait_until(lambda: host.status()["problem_codes"].count("check_failed") == 2,
                            "both fail")
    said = host.sh("vipgossip status", check=False)
    assert "exit code 1: absent2: no process found" in said
    assert "exit code 1; see 'journalctl -u vipgossip-scripts'" in said


def test_without_its_user_a_script_counts_only_if_it_fails(host):
    host.configure(notify(["/srv/s"], "root") + notify(["/usr/bin/touch", "/srv/up"], "root"))
    assert ENABLE in host.refusal()
    host.start(2)
    host.wait_faults([("/usr/bin/touch", True)])
    assert "systemctl" not in host.status()["problem_remedies"][0]
    assert host.doctor()["result"] == "warn"
    assert "systemctl" not in host.sh("vipgossip doctor", check=False)
    host.sh(f"mkdir -p /run/systemd/system; touch {UNIT}")
    host.node.stop_cleanly()
    host.start(4)  # the log still has the two calls of the first run
    host.wait_faults([("/usr/bin/touch", True)])
    assert ENABLE in host.status()["problem_remedies"][0]
    assert ENABLE in host.doctor()["remedy"]


@pytest.mark.main_path
def test_the_warning_outlives_the_checker_and_ends_with_a_reload(host):
    host.configure(notify(["/home/pi/s"], "root") + notify(["/srv/s"], "ghost"),
                   f'check "c" {{ {keys(["/srv/s"])} interval = 200ms rise = 1 }}')
    host.enable_socket()
    assert "/srv/s cannot run as ghost: there is no such user" in host.refusal()
    host.start(2)
    host.wait_faults([("/home/pi/s", False), ("/srv/s", False)])
    os.kill(host.node.pid_of("checker"), signal.SIGKILL)
    host.sh(": >/run/ran")
    host.cluster.wait_until(lambda: len(host.sh("cat /run/ran").split()) > 1, "checks run again")
    status = host.status()
    assert (status["status"], status["problem_codes"]) == ("warning", ["notify_not_run"] * 2)
    assert host.cluster.holders() == {"n1"}
    assert "reload" not in host.doctor()["remedy"], "a reload does not repeat the call"
    host.sh("vipgossip reload")
    assert host.status()["status"] == "ok"


def test_a_good_call_ends_the_warning_only_for_its_own_script(host):
    host.configure(
        notify(["/srv/role", "up"]) + notify(["/absent"]) + notify(["/srv/role"], state="fault"),
        f'fail_open = false\ncheck "c" {{ {keys(["/usr/bin/test", "!", "-e", "/srv/role"])} '
        "interval = 200ms rise = 1 }")
    host.start(2)
    host.wait_faults([("/srv/role", False), ("/absent", False)])
    host.sh("mv /srv/s /srv/role")
    host.wait_faults([("/absent", False)])


def test_a_node_that_joins_does_not_end_the_warning(make_cluster):
    cluster = make_cluster(2)
    shared = {key: value for key, value in cluster.config.items() if key != "node"}
    vip = {**shared["vip"]["web"], "notify": {"master": {"exec": ["/absent"]}}}
    for name in cluster.nodes:
        cluster[name].write_config({**shared, "vip": {"web": vip}})
    cluster["n1"].start("-n", "n1")
    cluster.wait_until(lambda: (cluster["n1"].status() or {}).get("notify_faults"), "n1 warns")
    cluster["n2"].start("-n", "n2")
    cluster.wait_until(lambda: len(cluster["n1"].status()["nodes"]) == 2, "n2 has joined")
    assert "notify_not_run" in cluster["n1"].status()["problem_codes"]


def test_in_a_container_root_cannot_run_another_users_private_script(host):
    host.sh("sed -i /^vipgossip:/d /etc/passwd; chmod 700 /srv/s /home/pi/s")
    host.configure(notify(["/srv/s"]) + notify(["/home/pi/s"]))
    assert host.doctor("container=docker")["detail"] == (
        "notify of VIP web: vipgossipd cannot run /home/pi/s: permission denied for user root")


def test_in_a_container_a_failed_check_shows_its_own_message_and_nothing_names_the_socket(host):
    message = "netstat: invalid option -- 'p', which this busybox does not have"
    check = keys(["/bin/sh", "-c", "! cat /srv/message"], "root")
    host.sh(f'echo "{message}" >/srv/message')
    host.configure(notify(["/srv/s"], "root", "any"), f'check "c" {{ {check} interval = 200ms }}')
    host.node.command = lambda: [*host.enter, "container=docker", "vipgossipd"]
    host.start()
    host.cluster.wait_until(lambda: "check_failed" in host.status()["problem_codes"], "it fails")
    assert host.status()["checks"][0]["detail"] == f"exit code 1: {message}"
    said = host.sh("vipgossip status || :; vipgossip doctor", check=False)
    assert "scripts.socket" not in said + host.node.log_text()


@pytest.mark.skipif(not shutil.which("ping"), reason="ping is not installed")
def test_in_a_container_the_remedy_for_ping_is_only_a_gateway_check(host):
    check = keys(["/bin/sh", "-c", "ping -c 1 -W 1 127.0.0.1"])
    host.configure(notify(["/srv/s"], state="any"), f'check "c" {{ {check} interval = 200ms }}')
    host.node.command = lambda: [*host.enter, "container=docker", "vipgossipd"]
    host.start()
    host.cluster.wait_until(lambda: "check_failed" in host.status()["problem_codes"], "it fails")
    remedies = str(host.status()["problem_remedies"])
    assert "`gateway` check" in remedies and "systemctl" not in remedies


@pytest.mark.parametrize("prefix", ["container=docker", "unshare --pid --fork --mount-proc"])
def test_in_a_container_doctor_warns_only_of_the_user_of_a_notify_script(host, prefix):
    check = f'check "c" {{ {keys(["/srv/s"], "root")} }}'
    host.configure(outside=check)
    assert host.doctor(prefix)["result"] == "ok"
    host.configure(notify(["/srv/s"], "root"), check)
    line = host.doctor(prefix)
    assert (line["result"], line["detail"]) == (
        "warn", "notify of VIP web: /srv/s would run without privileges, not as root")
    assert "no effect in a container" in line["remedy"]


@pytest.mark.parametrize("setup", ["chmod 644", "sed -i 1d", r"sed -i 's/$/\r/'"])
def test_the_script_of_a_container_is_repaired_on_its_host(host, setup):
    host.configure(notify(["/srv/s"]))
    host.sh(f"{setup} /srv/s")
    fix = re.search(r"'(.*) FILE' on the host for the file that is mounted at /srv/s, then restart",
                    host.doctor("container=docker")["remedy"])
    host.sh(f"{fix.group(1)} /srv/s")
    assert host.doctor("container=docker")["result"] == "ok"


@pytest.mark.parametrize("script, result, finding", [
    ("/srv/s", "ok", None), ("", "ok", None),
    ("/container/service/keepalived/assets/notify.sh", "ok", None),
    ("/srv/plain", "fail", "/srv/plain is not executable"),
    ("/absent", "fail", "/absent is missing or not a program"),
    ("notify.sh", "warn", "it is ignored, because it contains no path")])
@pytest.mark.parametrize("variable", ["KEEPALIVED_NOTIFY", "KEEPALIVED_NOTIFY_SCRIPT"])
def test_doctor_reports_the_script_of_keepalived_notify(host, variable, script, result, finding):
    host.sh("install -m 644 /srv/s /srv/plain")
    line = host.doctor(f"KEEPALIVED_VIRTUAL_IPS={lab_cluster.VIP} {variable}={script} "
                       f"VIPGOSSIP_KEY={host.cluster.key.strip()}")
    assert (line["result"], line["detail"]) == (
        result, f"{variable}: {finding}" if finding else "0 checks, no hook")


@pytest.mark.parametrize("owner, needs_root", [("root:vipgossip", False), ("vipgossip:pi", False),
                                               ("root:pi", True)])
def test_import_needs_no_root_for_a_track_file_of_the_daemons_user(host, owner, needs_root):
    (host.root / "srv/keepalived.conf").write_text(
        "track_file f {\nfile /srv/f\nweight 0\n}\nvrrp_instance web {\ninterface eth0\n"
        "virtual_router_id 1\nvirtual_ipaddress {\n10.77.0.100\n}\ntrack_file {\nf\n}\n}\n")
    said = host.sh(f"echo 0 >/srv/f; chown {owner} /srv/f; chmod 640 /srv/f; "
                   "vipgossip import /srv/keepalived.conf", check=False)
    assert '"/srv/f"' in said
    assert ('user = "root"' in said) == needs_root

# SPDX-License-Identifier: MIT
"""Every command on a healthy node, for a user without root and in an unprivileged container."""
import json
import pathlib
import re
import subprocess

import pytest

from lab import config, paths, systemd

pytestmark = pytest.mark.root("boot systemd, and map users")

USERS = {"outsider": "--clear-groups", "member": "--groups=vipgossip"}
# Advice that would harm a healthy node, or open its key to others.
HARMFUL = re.compile(r"chgrp|chmod|chown|stop that program|import >|not ready|is not running|"
                     r"systemctl (re)?start|privileged container|^(fail|warn|WARNING|CRITICAL)",
                     re.MULTILINE)
ASKS_FOR_ROOT = re.compile(r"sudo|as root")
# These refusals are not for lack of a permission, and root gets them too.
REFUSED_TO_ALL = {"vipgossip message", "vipgossip forget n1", "vipgossip rotate switch",
                  "vipgossip scripts", "vipgossip decode", "vipgossipd"}
# Each command line, with its exit code for an outsider and for a member of the group vipgossip.
COMMANDS = {
    "vipgossip status": (3, 0),
    "vipgossip events": (3, 0),
    "vipgossip metrics": (3, 0),
    "timeout --preserve-status 1 vipgossip serve": (0, 0),
    "vipgossip message": (3, 1),
    "vipgossip take": (3, 0),
    "vipgossip take --release": (3, 0),
    "vipgossip drain": (3, 0),
    "vipgossip undrain": (3, 0),
    "vipgossip reload": (3, 0),
    "vipgossip forget n1": (3, 1),
    "vipgossip doctor": (0, 0),
    "vipgossip report": (0, 0),
    "vipgossip decode": (1, 1),
    "vipgossip keygen /etc/vipgossip/new.key": (1, 1),
    "vipgossip keygen | vipgossip pubkey": (0, 0),
    "vipgossip keygen | vipgossip rotate add": (3, 1),
    "vipgossip rotate switch": (3, 1),
    "vipgossip rotate remove": (3, 0),
    "vipgossip import": (2, 2),
    "vipgossip migrate prepare": (1, 1),
    "vipgossip migrate finish": (1, 1),
    "vipgossip migrate back": (1, 1),
    "timeout --preserve-status 1 vipgossip follow /bin/true": (0, 0),
    "vipgossip scripts": (2, 2),
    "vipgossip help": (0, 0),
    "vipgossipd": (2, 1),
    "vipgossipd --test": (2, 0),
    "vipgossipd --groups": (2, 0),
    "vipgossipd --cleanup": (0, 0),
}


def test_the_table_has_every_command():
    done = subprocess.run([paths.TOOL, "help"], capture_output=True, text=True, check=True)
    names = re.findall(r"^  ([a-z]+) ", done.stdout, re.MULTILINE)
    assert "status" in names
    assert [name for name in names
            if not any(f"vipgossip {name}" in line for line in COMMANDS)] == []


@pytest.fixture
def machine(make_cluster):
    """A single node under the packaged unit. Only the daemon's user can see its check."""
    if systemd.missing():
        pytest.skip(systemd.missing())
    if not paths.filtered():
        pytest.skip("a sanitizer needs what the unit forbids")
    cluster = make_cluster(1)
    one = systemd.Machine(cluster["n1"].host)
    cluster.closers.append(one.close)
    (one.root / "etc/keepalived").mkdir(exist_ok=True)
    (one.root / "etc/keepalived/keepalived.conf").touch(mode=0o600)
    one.write("cluster.key", cluster.key)
    settings = config.merge(cluster.config, {"key_file": "/etc/vipgossip/cluster.key",
                                             "min_nodes": 1})
    one.write("vipgossip.conf", config.text(settings), 0o644)
    one.boot()
    one.call("sh", "-ec", "install -d -m 700 -o vipgossip /srv/own; cp /bin/true /srv/own")
    one.run("enable", "vipgossipd")
    one.write("vipgossip.conf", config.text(config.merge(
        settings, {"check": {"own": {"exec": "/srv/own/true"}}})), 0o640)
    assert one.call("vipgossip", "reload").returncode == 0
    cluster.wait_until(lambda: (facts := one.facts())["status"] == "ok"
                       and facts["vips"][0]["holder"] == "n1", "n1 holds the VIP")
    return one


def datagram():
    """Returns a well-formed datagram in hexadecimal."""
    vectors = json.loads((paths.ROOT / "proto/vectors/messages.json").read_text())["vectors"]
    return next(step["receive"] for step in vectors[0]["steps"] if "receive" in step)


def run_as(machine, user, line):
    return machine.call("setpriv", "--reuid=4711", "--regid=4711", USERS[user], "env",
                        "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin", "sh", "-c",
                        f"exec </dev/null; {line}")


@pytest.mark.parametrize("directory", ["755", "750"])
def test_no_command_blames_the_node_or_advises_opening_the_key(machine, directory):
    machine.call("sh", "-ec", f"chgrp vipgossip /etc/vipgossip; chmod {directory} /etc/vipgossip")
    wrong = []
    for index, user in enumerate(USERS):
        for line, codes in COMMANDS.items():
            done = run_as(machine, user, line)
            is_explained = (done.returncode == 0 or line in REFUSED_TO_ALL
                            or ASKS_FOR_ROOT.search(done.stdout))
            if done.returncode != codes[index] or HARMFUL.search(done.stdout) or not is_explained:
                wrong.append(f"{user}: {line}: exit {done.returncode}\n{done.stdout}")

    said = run_as(machine, "outsider", "timeout 1 vipgossip follow /bin/true").stdout
    assert "no access" in said and ASKS_FOR_ROOT.search(said)
    for line in ("vipgossip doctor", "vipgossip report | grep -A 4 '=== configuration'",
                 f"echo {datagram()} | vipgossip decode"):
        if not ASKS_FOR_ROOT.search(said := run_as(machine, "outsider", line).stdout):
            wrong.append(f"does not say how to read the configuration: {line}\n{said}")
    assert not wrong, "\n".join(wrong)
    assert machine.facts()["status"] == "ok"


def test_doctor_ends_with_ok_only_if_it_could_ask_the_daemon(machine):
    endings = {user: run_as(machine, user, "vipgossip doctor").stdout.splitlines()[-1].split(":")[0]
               for user in USERS}
    assert endings == {"outsider": "incomplete", "member": "ok"}


def test_doctor_is_not_ok_if_it_finds_neither_configuration_nor_daemon(machine):
    machine.run("stop", "vipgossipd")
    done = run_as(machine, "outsider", "vipgossip doctor")
    assert done.returncode == 1 and "no daemon listens" in done.stdout, done.stdout
    assert ASKS_FOR_ROOT.search(done.stdout)


class Container:
    """A network namespace that belongs to a user namespace."""

    def __init__(self, cluster, name, *create):
        self.name, self.closers = name, cluster.closers
        self.file = cluster["n1"].file.with_name(f"{name}.conf")
        self.socket = self.file.with_suffix(".sock")
        anchor = self.spawn(*create, "sh", "-c", "echo; exec sleep 120", stdout=subprocess.PIPE)
        with anchor.stdout:
            assert anchor.stdout.readline()
        self.pid = anchor.pid
        self.enter = ("nsenter", "-t", str(self.pid), "--user", "--net")

    def spawn(self, *command, **streams):
        process = subprocess.Popen(command, **streams)
        self.closers.append(lambda: (process.terminate(), process.wait(10)))
        return process

    def run(self, *command):
        return subprocess.run([*self.enter, *command], stdout=subprocess.PIPE, text=True,
                              stderr=subprocess.STDOUT, timeout=30, check=False)

    def tool(self, *arguments):
        return self.run(paths.TOOL, "--socket", self.socket, *arguments)

    def start(self, address, key):
        self.run("sh", "-ec", f"ip link set lo up; ip link set {self.name} up; "
                              f"ip address add {address}/24 dev {self.name}")
        self.file.write_text(f'cluster = "web"\nkey_file = "{key}"\n'
                             f'control_socket = "{self.socket}"\n'
                             f'state_dir = "{self.file.with_suffix(".state")}"\n'
                             'vip "web" { address = "192.0.2.100" }\n')
        with self.file.with_suffix(".log").open("w") as log:
            self.spawn(*self.enter, paths.DAEMON, "-c", self.file, "-n", self.name, stderr=log)

    def is_protected(self):
        done = self.tool("status", "--json")
        return done.returncode == 0 and json.loads(done.stdout)["vips"][0]["verdict"] == "served"


def test_an_unprivileged_container_gets_no_warning_about_connections(make_cluster):
    cluster = make_cluster(1)
    first = Container(cluster, "first", "unshare", "--user", "--net")
    for name in ("uid_map", "gid_map"):
        pathlib.Path(f"/proc/{first.pid}/{name}").write_text("0 0 65536\n", encoding="ascii")
    second = Container(cluster, "second", *first.enter, "unshare", "--net")
    first.run("ip", "link", "add", "first", "type", "veth", "peer", "second", "netns",
              str(second.pid))
    first.start("192.0.2.1", cluster["n1"].key)
    second.start("192.0.2.2", cluster["n1"].key)
    cluster.wait_until(lambda: first.is_protected() and second.is_protected(), "a standby is ready")
    for line in ("take --wait 10s", "drain --wait 10s", "undrain", "reload"):
        assert (done := first.tool(*line.split())).returncode == 0, done.stdout
    cluster.wait_until(first.is_protected, "the standby is ready again")
    for one in (first, second):
        status = one.tool("status").stdout
        assert status.startswith("OK") and "connections" not in status
        checks = json.loads(one.tool("doctor", "--json").stdout)["checks"]
        assert [line for line in checks if line["remedy"] and line["name"] == "connections"] == []
        assert not HARMFUL.search(one.tool("events").stdout)
        assert not re.search("warning.*connections", one.file.with_suffix(".log").read_text())

# SPDX-License-Identifier: MIT
"""The procedures of docs/OPERATIONS.md. Its commands are taken from the page and run on hosts with
a systemd and an sshd, while a client uses the VIP. Run by `scripts/test --long howto`; the
rotation on a swarm is in test_docker_stack.py."""
import json
import os
import re
import shutil
import subprocess
import time

import pytest

from lab import cluster as lab
from lab import config, earlier, pages, paths, systemd

pytestmark = pytest.mark.long
PAGE = "docs/OPERATIONS.md"
NAMES = ("node-1", "node-2", "node-3")
RENUMBERED = "10.77.0.33"
PATIENCE = 90
SWITCHOVER_MS = 300


def is_ready(view):
    return view and view["status"] == "ok" and not view["starting"]


class Host(systemd.Machine):
    """vipgossip is installed and not configured. Root reaches every host by ssh."""

    def __init__(self, host, name, keys):
        super().__init__(host)
        self.node = name
        (self.root / "etc/hostname").write_text(f"{name}\n")
        ssh = self.root / "home/operator"
        ssh.mkdir(parents=True)
        shutil.copy(keys / "id", ssh / "id")
        shutil.copy(keys / "id.pub", ssh / "id.pub")
        (self.root / "etc/ssh/ssh_config").write_text(
            "IdentityFile /home/operator/id\nUserKnownHostsFile /dev/null\nLogLevel error\n"
            "StrictHostKeyChecking no\n")
        (self.root / "etc/ssh/sshd_config").write_text(
            "HostKey /home/operator/id\nAuthorizedKeysFile /home/operator/id.pub\n"
            "SetEnv PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin\n"
            "Subsystem sftp internal-sftp\n")

    def is_started(self):
        return self.run("is-active", self.target).strip() == "active"

    def sh(self, commands):
        done = self.call("env", "-i", "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin",
                         "bash", "-ec", f"cd /home/operator\n{commands}", seconds=PATIENCE)
        assert done.returncode == 0, f"{self.node}: {commands}\n{done.stdout}\n{self.journal()}"
        return done.stdout

    def view(self):
        done = self.call("vipgossip", "status", "--json")
        return json.loads(done.stdout) if done.returncode < 3 else None


class Site:
    """node-1, which is preferred, and node-2 run. n3 and n4 are addresses for node-3."""

    def __init__(self, cluster, is_open):
        self.cluster, self.is_open, self.hosts, self.listed = cluster, is_open, {}, {}
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f",
                        cluster.directory / "id"], check=True, timeout=30)
        cluster.closers.append(lambda: [self.power_off(name) for name in list(self.hosts)])
        for name, place in zip(NAMES, ("n1", "n2")):
            self.boot(name, place)
            self.listed[name] = self.hosts[name].host.v4
        self.first = self.hosts["node-1"]
        for host in self.hosts.values():
            host.write("cluster.key", cluster.key)
            self.configure(host)
            host.sh("systemctl start vipgossipd")
        self.settle()

    def boot(self, name, place):
        self.cluster.net.hosts[place].ns.ip("link set eth0 up")
        self.hosts[name] = Host(self.cluster.net.hosts[place], name, self.cluster.directory)
        self.hosts[name].boot()
        self.hosts[name].sh("systemd-sysusers; mkdir -p /run/sshd; systemd-run /usr/sbin/sshd -D")
        names = "".join(f"{host.host.v4} {host.node}\n" for host in self.hosts.values())
        for host in self.hosts.values():
            (host.root / "etc/hosts").write_text(f"127.0.0.1 localhost\n{names}")
        self.cluster.wait_until(lambda: ":22 " in self.hosts[name].sh("ss -ltn"), "sshd listens")

    def power_off(self, name):
        self.hosts[name].host.ns.ip("link set eth0 down")
        self.hosts.pop(name).close()

    def configure(self, host):
        nodes = {} if self.is_open else {
            name: {"address": [address]} for name, address in self.listed.items()}
        host.write("vipgossip.conf", config.text(config.merge(
            {"cluster": "web", "interval": "500ms", "vip": {"web": {"address": [lab.VIP]}},
             "node": nodes}, {"node": {"node-1": {"priority": 200}}})), 0o644)

    def list_third(self, address):
        """Edits and reloads the other two nodes of a closed cluster."""
        if self.is_open:
            return
        self.listed.pop("node-3", None)
        if address:
            self.listed["node-3"] = address
        for name in NAMES[:2]:
            self.configure(self.hosts[name])
            self.hosts[name].sh(pages.block(PAGE, "vipgossipd -t"))

    def add_third(self, place):
        self.boot("node-3", place)
        self.list_third(self.hosts["node-3"].host.v4)
        if self.is_open:  # the closed cluster shows that the file is optional
            self.first.write("webhook.url", "http://127.0.0.1/unused\n")
        text = self.first.sh(pages.block(PAGE, "tar -C"))
        self.hosts["node-3"].sh(f"{{ {pages.block(PAGE, 'base64 -d')}}} <<END\n{text}END\n")
        assert ("webhook.url" in self.hosts["node-3"].sh("ls /etc/vipgossip")) == self.is_open
        self.settle()

    def settle(self, names=None):
        names = set(names or self.hosts)

        def is_well(view):
            return is_ready(view) and view["vips"][0]["holder"] == "node-1" and \
                {(node["name"], node["state"]) for node in view["nodes"]} == \
                {(name, "alive") for name in names}
        self.cluster.wait_until(lambda: all(is_well(self.hosts[name].view()) for name in names),
                                f"all is well on {sorted(names)}", PATIENCE)


@pytest.fixture
def make_site(make_cluster):
    for reason in (systemd.missing(), None if shutil.which("sshd") else "sshd is not installed"):
        if reason:
            pytest.skip(reason)
    return lambda is_open: Site(make_cluster(4, services=True), is_open)


@pytest.mark.parametrize("is_open", [True, False], ids=["open", "closed"])
def test_a_node_is_added_replaced_and_removed_and_the_key_is_rotated(make_site, is_open):
    site = make_site(is_open)
    changes, client = site.cluster.changes(), site.cluster.client()
    site.add_third("n3")
    for place in ("n3", "n4"):  # the same address, then another one
        site.power_off("node-3")
        site.add_third(place)

    if not is_open:  # renumbers the running node
        site.hosts["node-3"].host.add_address(f"{RENUMBERED}/24")
        site.list_third(RENUMBERED)
        site.configure(site.hosts["node-3"])
        site.hosts["node-3"].sh("systemctl restart vipgossipd")
        site.settle()

    said = site.first.sh(pages.block(PAGE, "vipgossip keygen") + pages.block(PAGE, "for node in"))
    assert said.count("accepts only the new key") == 3
    [key] = {host.sh("cat /etc/vipgossip/cluster.key") for host in site.hosts.values()}
    assert key != site.cluster.key
    assert site.first.sh("stat -c %a:%U:%G /etc/vipgossip/cluster.key") == "640:root:vipgossip\n"
    site.settle()

    site.hosts["node-3"].sh(pages.block(PAGE, "vipgossip drain --wait 10m"))
    if is_open:
        site.first.sh(pages.block(PAGE, "vipgossip forget"))
    site.list_third(None)
    site.settle(NAMES[:2])
    assert client.stop().lost == 0 and site.cluster.changes() == changes


def install_earlier(host):
    source = earlier.programs()
    for name, place in (("vipgossipd", "sbin"), ("vipgossip", "bin"),
                        ("libexec/vipgossip-engine", "libexec/vipgossip"),
                        ("libexec/vipgossip-checker", "libexec/vipgossip")):
        target = host.root / "usr/local" / place / os.path.basename(name)
        target.rename(f"{target}.new")
        shutil.copy(source / name, target)
    host.sh("systemctl restart vipgossipd")


def test_a_cluster_is_upgraded_and_a_node_is_drained(make_site):
    if reason := earlier.missing():
        pytest.skip(reason)
    site = make_site(False)
    for host in site.hosts.values():
        install_earlier(host)
        site.settle()
    before = site.first.view()["version"]
    # What a package does; test_release.py has the packages themselves.
    install = ("for new in $(find /usr/local/{bin,sbin,libexec} -name 'vipgossip*.new'); do "
               "mv $new ${new%.new}; done; systemctl restart vipgossipd")
    client = site.cluster.client()
    site.hosts["node-2"].sh(install)
    site.settle()
    steps, found = re.subn("apt-get install .*", lambda _: install,
                           pages.block("docs/UPGRADE.md", "apt-get install"))
    assert found == 1
    site.first.sh(steps)
    site.settle()
    assert before not in {host.view()["version"] for host in site.hosts.values()}
    site.first.sh(pages.block(PAGE, "vipgossip drain --wait 5m"))
    site.settle()
    seen = client.stop()
    assert seen.answered_by() == ["n1", "n2", "n1", "n2", "n1"] and seen.outage_ms < SWITCHOVER_MS


def test_a_key_in_a_variable_is_rotated_by_restarts(make_cluster):
    cluster = make_cluster(2, services=True)
    old, new = cluster.key.strip(), lab.keygen().strip()

    def start(name):
        cluster[name].start_without_file(VIRTUAL_IPS=lab.VIP, NODE=name, PRIORITIES="n1=200")

    def settle():
        for node in cluster.nodes.values():
            cluster.wait_until(lambda: is_ready(node.status()), "all is well")
        cluster.wait_holder("n1")

    start("n1")
    start("n2")
    settle()
    client = cluster.client()
    for keys in (f"{old},{new}", f"{new},{old}", new):
        for name, node in cluster.nodes.items():
            assert node.drops()["mac"] == 0 and node.stop() == 0
            node.write_key(keys)
            start(name)
            settle()
    seen = client.stop()
    assert seen.outage_ms < SWITCHOVER_MS, f"{seen.outages()}\n{cluster.report()}"


def milliseconds(text):
    number, unit = re.match(r"([\d.]+) ?(m?s)", text).groups()
    return float(number) * (1 if unit == "ms" else 1000)


@pytest.mark.parametrize("interval, dead", re.findall(
    r"^\| (\d+m?s)[^|]*\| ([\d.]+ m?s) \|", (paths.ROOT / PAGE).read_text(), re.M))
def test_a_reloaded_interval_gives_the_failover_time_of_the_table(three, interval, dead):
    assert milliseconds(dead) == pytest.approx(1.7 * milliseconds(interval))
    for node in three.nodes.values():
        node.write_config({**three.config, "interval": interval})
        assert node.tool("reload").returncode == 0
    three.quiet(3, lambda: three.holders() == {"n1"})
    before_ns = time.monotonic_ns()
    three["n1"].host.ns.ip("link set eth0 down")
    after_ns = time.monotonic_ns()
    three.wait_until(lambda: three.holders() - {"n1"}, "another node holds the VIP")
    taken_ns = max(one.at_ns for one in three.watch.of(lab.VIP) if one.added)
    earliest_ms = milliseconds(dead) - milliseconds(interval)
    assert (taken_ns - before_ns) / 1e6 > earliest_ms - lab.STALL_MS
    assert (taken_ns - after_ns) / 1e6 < milliseconds(dead) + lab.STALL_MS

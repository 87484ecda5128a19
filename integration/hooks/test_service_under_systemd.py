# SPDX-License-Identifier: MIT
"""nginx as the `service` of a VIP, on two hosts with a systemd of their own, as CONFIGURE.md
describes it. Run by `scripts/test --long systemd`."""
import re
import subprocess
import time

import pytest

from lab import config, http_client, network, paths, roots, systemd
from lab.cluster import VIP

pytestmark = [pytest.mark.long, pytest.mark.parametrize("mode", ["available", "quorum"])]
PACKAGES = ["systemd", "systemd-sysv", "dbus", "libpam-systemd", "polkitd", "nginx", "procps"]
MANUAL = (paths.ROOT / "docs" / "CONFIGURE.md").read_text()
RECIPE = re.search(r'^vip .* service = .*\n.*holder_only.*\n', MANUAL, re.M).group(0)
WITHOUT_CHECK = RECIPE.splitlines()[0]
OLD_RECIPE = (WITHOUT_CHECK + '\ncheck "nginx" { exec = {"/bin/sh", "-c", '
              '"! systemctl -q is-failed nginx.service"} }')
POLKIT_RULE = re.search(r"^cat >/etc/polkit-1/.*?^END$", MANUAL, re.M | re.S).group(0)
REPORT_SECONDS = 15


class Site:
    """n1 holds the VIP and serves. In mode quorum, n3 is a witness."""

    def __init__(self, make_cluster, mode, recipe, files):
        witness = {"n3": {"witness": True, "priority": None}} if mode == "quorum" else {}
        self.cluster = make_cluster(2 + len(witness), interval="200ms", node=witness)
        self.client = self.cluster.net.hosts[network.CLIENT]
        common = {**self.cluster.config, "vip": {}, "key_file": "/etc/vipgossip/cluster.key"}
        recipe = re.sub(r'"192\.168\.4\.\d+"', f'"{VIP}" mode = "{mode}"', recipe)
        root = roots.debian([*PACKAGES, *roots.libraries(roots.SUITE)])
        self.hosts = {}
        for name, node in self.cluster.nodes.items():
            machine = systemd.Machine(node.host, "dbus.socket", lower=root)
            self.cluster.closers.append(machine.close)
            machine.write("cluster.key", self.cluster.key)
            machine.write("vipgossip.conf", config.text(common) + recipe + "\n", 0o644)
            for path, text in files.items():
                (machine.root / "etc/systemd/system" / path).parent.mkdir(exist_ok=True)
                (machine.root / "etc/systemd/system" / path).write_text(text)
            rule = machine.root / re.search(r"/(etc/\S+)", POLKIT_RULE).group(1)
            rule.write_text("\n".join(POLKIT_RULE.splitlines()[1:-1]))
            machine.boot()
            self.hosts[name] = machine
        self.wait_served("n1", seconds=60)
        self.wait_level("ok")

    def sh(self, name, command):
        done = self.hosts[name].call("sh", "-c", command)
        assert done.returncode == 0, done.stdout

    def follow_remedy(self, name):
        """Runs the command that the first remedy in that node's status gives."""
        remedy = self.hosts[name].facts()["problem_remedies"][0]
        command, host = re.search(r"run '(.*?)' on (n\d)", remedy).groups()
        self.sh(host, command)

    def is_served(self):
        page = self.client.ns.run("curl", "-sf", "-m1", "--noproxy", "*", VIP, check=False)
        return "nginx" in page

    def wait_served(self, name, seconds=25):
        self.cluster.wait_until(lambda: self.cluster.holders() == {name} and self.is_served(),
                                f"{name} serves the client", seconds)

    def level(self, name):
        return self.hosts[name].facts()["status"]

    def wait_level(self, level, seconds=25):
        self.cluster.wait_until(lambda: self.level("n1") == self.level("n2") == level,
                                f"status is {level}", seconds)

    def stays_ok(self, seconds):
        self.cluster.quiet(seconds, lambda: self.cluster.holders() == {"n1"} and
                           self.level("n1") == "ok")


@pytest.fixture
def make_site(make_cluster, mode):
    if reason := systemd.missing() or roots.missing():
        pytest.skip(reason)
    return lambda recipe=RECIPE, files=None: Site(make_cluster, mode, recipe, files or {})


def drop_in(text):
    return {"nginx.service.d/test.conf": f"[Service]\n{text}\n"}


@pytest.mark.parametrize("fault, seconds", [
    pytest.param("systemctl stop nginx", 5, id="stopped"),
    pytest.param("pkill -KILL -x nginx", 5, id="killed"),
    # Mode quorum waits until systemd has killed it, which takes twice nginx's TimeoutStopSec.
    pytest.param("pkill -STOP -x nginx", 20, id="frozen")])
def test_clients_are_served_again_and_the_printed_remedy_works(make_site, fault, seconds):
    site = make_site()

    def fail_over():
        site.sh("n1", fault)
        site.wait_served("n2")

    outage = http_client.longest_outage(site.client, VIP, fail_over)
    print(f"outage: {outage:.2f} s")
    assert outage < seconds
    site.wait_level("warning")
    site.cluster.quiet(3, lambda: site.cluster.holders() == {"n2"})
    site.follow_remedy("n2")
    site.wait_served("n1", seconds=40)
    site.wait_level("ok")


def test_a_crash_fails_over_to_a_node_whose_nginx_was_restarted_under_load(make_site):
    """An upgrade restarts nginx, which refuses clients while it waits for an open download."""
    site = make_site()
    site.sh("n1", "truncate -s 1G /var/www/html/large")
    with subprocess.Popen(site.client.ns.command(
            "curl", "-s", "-m15", "--noproxy", "*", "--limit-rate", "100k", "-o", "/dev/null",
            f"{VIP}/large")):
        site.stays_ok(1)
        site.sh("n1", "systemctl restart --no-block nginx")
        site.wait_served("n2")
        site.cluster.quiet(60, lambda: site.cluster.holders() == {"n2"})

    def crash():
        site.sh("n2", "systemctl kill -s KILL nginx")
        site.wait_served("n1")

    outage = http_client.longest_outage(site.client, VIP, crash)
    print(f"outage: {outage:.2f} s")
    assert outage < 5


def test_a_preferred_node_whose_unit_cannot_start_soon_returns_the_vip(make_site):
    # Mode quorum would add nginx's graceful stop, of up to 5 s, as it does to any planned move.
    site = make_site(files=drop_in("ExecStop="))
    # The witness boots last. Until it votes, n2 has no majority without n1.
    site.cluster.wait_until(
        lambda: not any(host.facts()["abstains_ms"] for host in site.hosts.values()), "all vote")
    site.sh("n1", "systemctl stop vipgossipd; echo nonsense >/etc/nginx/conf.d/broken.conf")
    site.wait_served("n2")

    def come_back():
        site.sh("n1", "systemctl start --no-block vipgossipd")
        site.cluster.wait_holder("n1")
        site.wait_served("n2")

    outage = http_client.longest_outage(site.client, VIP, come_back)
    print(f"outage: {outage:.2f} s")
    assert outage < 5


def test_a_slow_start_and_planned_moves_are_no_failure(make_site):
    site = make_site(files=drop_in("ExecStartPre=/bin/sleep 10\nExecStop=\nExecStop=/bin/sleep 3"))
    site.sh("n1", "vipgossip drain")
    site.cluster.wait_holder("n2")
    site.sh("n1", "vipgossip undrain")
    site.cluster.wait_holder("n1")
    site.cluster.wait_until(
        lambda: site.hosts["n1"].facts()["vips"][0]["service"]["state"] == "started", "it starts")
    site.wait_served("n1")
    site.wait_level("ok")
    assert not any("failed" in machine.journal() for machine in site.hosts.values())


def test_a_service_that_is_broken_on_both_nodes_recovers_on_the_holder(make_site):
    site = make_site(RECIPE.replace("holder_only", 'start_period = "3s" holder_only'))
    for name in "n2", "n1":
        site.sh(name, "echo nonsense >/etc/nginx/conf.d/broken.conf; systemctl stop nginx")
    site.cluster.wait_holder("n2")
    site.wait_level("critical")
    site.cluster.quiet(15, lambda: site.cluster.holders() == {"n2"})
    site.sh("n2", "rm /etc/nginx/conf.d/broken.conf")
    site.wait_served("n2")  # a failed start is retried
    site.wait_level("warning")


def test_a_standby_that_is_repaired_after_its_try_serves_without_a_command(make_site):
    site = make_site()
    site.stays_ok(40)  # good health gives n1 a try
    for name in "n2", "n1":
        site.sh(name, "echo nonsense >/etc/nginx/conf.d/broken.conf; systemctl stop nginx")
    site.cluster.wait_holder("n2")
    site.cluster.wait_holder("n1", seconds=40)
    site.wait_level("critical")
    site.sh("n2", "rm /etc/nginx/conf.d/broken.conf")
    repaired = time.monotonic()
    site.wait_served("n2", seconds=120)
    print(f"served {time.monotonic() - repaired:.0f} s after the repair")
    site.wait_level("warning", seconds=60)


def test_without_such_a_check_a_stop_is_reported_and_nothing_else_happens(make_site):
    site = make_site(OLD_RECIPE)
    holder = site.hosts["n1"]
    site.sh("n1", "systemctl stop nginx")
    site.cluster.wait_until(lambda: site.level("n1") == "critical", "it is seen", REPORT_SECONDS)
    assert "nginx.service has stopped" in holder.facts()["problems"][0]
    assert "nginx.service has stopped" in holder.call("vipgossip", "events").stdout
    assert holder.doctor("daemon")["result"] == "fail"
    assert holder.doctor("units")["result"] == "ok"
    metrics = holder.call("vipgossip", "metrics").stdout
    assert re.search(r"^vipgossip_vip_served\S* 0$", metrics, re.M)
    site.cluster.quiet(20, lambda: site.cluster.holders() == {"n1"} and not site.is_served())
    site.follow_remedy("n1")
    site.wait_level("ok")
    site.sh("n1", "pkill -KILL -x nginx")  # the old recipe still moves the VIP for a failure
    site.wait_served("n2")


def test_a_restart_and_a_finished_oneshot_unit_raise_no_alarm_but_a_crash_loop_does(make_site):
    site = make_site(WITHOUT_CHECK, drop_in("ExecStartPre=/bin/sleep 9"))
    site.sh("n1", "systemctl restart --no-block nginx")
    site.stays_ok(REPORT_SECONDS)

    def replace_unit(text):
        site.sh("n1", "rm -rf /etc/systemd/system/nginx.service.d; systemctl stop nginx;"
                f"printf '[Service]\\n{text}\\n' >/etc/systemd/system/nginx.service;"
                "systemctl daemon-reload; systemctl start nginx")

    replace_unit("Type=oneshot\\nExecStart=/bin/true")
    site.stays_ok(REPORT_SECONDS)
    replace_unit("ExecStart=/bin/sleep 1\\nRestart=always\\nRestartSec=2")
    site.cluster.wait_until(lambda: "keeps crashing" in str(site.hosts["n1"].facts()["problems"]),
                            "the crash loop is reported")

# SPDX-License-Identifier: MIT
"""On a migrated host, vipgossipd has keepalived's place in the boot. `migrate` sets that up, and so
does the block in docs/KEEPALIVED.md for any other host."""
import re

import pytest

from lab import import_advice, network, pages, server_host, switch_hosts
from lab.switch_hosts import CONF, NOTIFY, PREPARE, SLEEPER, drop_in

pytestmark = [pytest.mark.long, pytest.mark.root("boot systemd")]

UNITS = server_host.UNITS
ORDER = f"{UNITS}/vipgossip-boot-order.service"
RESULT = import_advice.CONF
START = "systemctl enable --now keepalived nginx"
ENABLED = "[Install]\nWantedBy=multi-user.target\n"
# A unit that keeps starting for as long as the file /etc/closed exists.
GATE = ("[Service]\nType=oneshot\nRemainAfterExit=yes\n"
        "ExecStart=/bin/sh -c 'while [ -e /etc/closed ]; do sleep 0.1; done'\n")


@pytest.fixture
def make_hosts(make_cluster):
    if reason := switch_hosts.missing():
        pytest.skip(reason)
    return lambda count=2: switch_hosts.Hosts(make_cluster(count))


def paste_block(host):
    return host.shell(pages.block("docs/KEEPALIVED.md", "unit="))


def forget_order(host):
    """Leaves the host as if it had been migrated by hand."""
    host.shell(f"systemctl disable vipgossip-boot-order && rm {ORDER} && systemctl daemon-reload")


def migrate(hosts, writer, files, enabled=""):
    for path, text in files.items():
        hosts.put(path, text)
    hosts.start(command=f"{START} {enabled}")
    hosts.migrate()
    if writer == "block":
        forget_order(hosts.master)
        paste_block(hosts.master)


def boot_until_the_gate(host):
    host.shell("touch /etc/closed")
    host.cut_power()
    host.power_on(until="nginx")


def assert_waits_for_the_gate(hosts):
    host = hosts.master
    # vipgossipd is ordered after these two, so without the gate it would have started by then.
    hosts.cluster.wait_until(lambda: host.runs("basic.target") and host.runs("dbus"), "n1 is up")
    line = host.doctor("daemon")
    assert "as keepalived did" in line["detail"] and "status gate.service" in line["remedy"], line
    assert host.show("ActiveState") == "inactive"


def open_gate(hosts):
    hosts.master.shell("rm /etc/closed")
    hosts.wait_served("n1")


@pytest.mark.parametrize("writer", ("migrate", "block"))
def test_the_boot_waits_for_the_network_and_a_restart_does_not(make_hosts, writer):
    hosts = make_hosts()
    host = hosts.master
    hosts.put(f"{UNITS}/nginx.service",
              f"[Service]\nExecStart=/usr/sbin/nginx -g 'daemon off;'\n{ENABLED}")
    migrate(hosts, writer, {f"{UNITS}/gate.service": f"[Unit]\nBefore=network-online.target\n{GATE}"
                            "[Install]\nWantedBy=network-online.target\n"}, "gate")
    boot_until_the_gate(host)
    hosts.wait_served("n2")
    assert_waits_for_the_gate(hosts)
    assert "network-online.target" in host.doctor("daemon")["detail"]
    open_gate(hosts)
    host.shell("touch /etc/closed && systemctl --no-block restart gate network-online.target && "
               "timeout 20 systemctl restart vipgossipd")
    hosts.wait_served("n1")


# Units that keepalived is ordered after. They neither block vipgossipd nor start because of it.
ODD_UNITS = {
    f"{UNITS}/failing.service": f"[Service]\nType=oneshot\nExecStart=/bin/false\n{ENABLED}",
    f"{UNITS}/idle.service": SLEEPER,
    f"{UNITS}/odd\\x2dname.service": SLEEPER,
    f"{UNITS}/starter.service": f"[Unit]\nWants=keepalived.service\n{SLEEPER}",
    f"{UNITS}/later.service": f"[Unit]\nAfter=vipgossipd.service\n{SLEEPER}{ENABLED}",
}
ODD_NAMES = "absent.service masked.service " + " ".join(path.split("/")[-1] for path in ODD_UNITS)


@pytest.mark.parametrize("after", ("gate.service", "multi-user.target"))
def test_odd_units_cause_no_cycle_and_only_wanted_ones_start(make_hosts, after):
    hosts = make_hosts()
    host = hosts.master
    host.shell("systemctl mask masked")
    migrate(hosts, "migrate", {
        **ODD_UNITS, f"{UNITS}/gate.service": GATE + ENABLED, f"{UNITS}/wanted.service": SLEEPER,
        **drop_in("keepalived.service",
                  f"After={after} wanted.service {ODD_NAMES}\n"
                  "Wants=wanted.service starter.service absent.service masked.service")},
            "gate later; systemctl enable failing")
    assert "After=odd\\x2dname.service\n" in host.path(ORDER).read_text()
    boot_until_the_gate(host)
    assert_waits_for_the_gate(hosts)
    open_gate(hosts)
    assert [unit for unit in ("wanted", "later", "idle", "starter", "keepalived")
            if host.runs(unit)] == ["wanted", "later"]
    assert "ordering cycle" not in host.shell("journalctl -b")


@pytest.mark.two_holders("the kernel of a host without power")
def test_a_notify_script_has_the_time_of_the_startup_delay(make_hosts):
    hosts = make_hosts()
    host = hosts.master
    hosts.put("/etc/keepalived/stamp", '#!/bin/sh\necho "$3" $(date +%s.%N) >>/var/log/calls\n',
              0o755)
    hosts.start("notify /etc/keepalived/stamp\ntrack_interface {\nlo weight -10\n}", START,
                "vrrp_startup_delay 5")
    assert "startup delay" not in hosts.migrate()
    assert "ExecStart=/bin/true\n" in host.path(ORDER).read_text()
    host.cut_power()
    hosts.wait_served("n2")
    host.put("/var/log/calls", "")
    host.power_on(until="nginx")
    hosts.cluster.wait_until(lambda: "MASTER" in host.path("/var/log/calls").read_text(),
                             "n1 is master again", 30)
    calls = dict(map(str.split, host.path("/var/log/calls").read_text().splitlines()))
    assert float(calls["MASTER"]) - float(calls["BACKUP"]) >= 5 + 3, calls


def test_prepare_warns_of_a_startup_delay_that_nothing_covers(make_hosts):
    hosts = make_hosts(1)
    hosts.start(command=START)
    hosts.master.shell(f"printf 'global_defs {{\\nvrrp_startup_delay 30\\n}}\\n' >>{CONF}")
    assert "Set 'startup_delay = 30000ms'" in hosts.master.shell(PREPARE)


def test_prepare_asks_for_no_startup_delay_if_another_vip_keeps_the_group_from_failing_back(
        make_hosts):
    hosts = make_hosts(1)
    hosts.start(command=START)
    hosts.master.shell(f"printf 'global_defs {{\\nvrrp_startup_delay 30\\n}}\\n' >>{CONF}")
    text = hosts.master.path(RESULT).read_text().replace("preempt_delay", "group = g preempt_delay")
    hosts.master.put(RESULT, f"{text}vip db {{ address = {network.V4.format(101)} group = g "
                             "preempt_delay = never }\n")
    assert "startup delay" not in hosts.master.shell(PREPARE)


@pytest.mark.two_holders("the kernel of a host without power")
def test_doctor_names_the_way_out_of_a_stalled_boot_once_the_peer_is_dead(make_hosts):
    hosts = make_hosts()
    host = hosts.master
    migrate(hosts, "migrate", {f"{UNITS}/gate.service": GATE + ENABLED,
                               **drop_in("keepalived.service", "After=gate.service")}, "gate")
    boot_until_the_gate(host)
    hosts.wait_served("n2")
    hosts.cluster.wait_until(lambda: host.runs("dbus"), "n1 is up")
    line = host.doctor("daemon")
    assert "gate.service" in line["detail"] and "systemctl stop" not in line["remedy"], line
    hosts.backup.cut_power()
    host.shell(re.search(r"end the wait with '(.*?)'", host.doctor("daemon")["remedy"])[1])
    hosts.wait_served("n1")
    assert host.run("is-failed", "vipgossip-boot-order").strip() == "inactive"
    assert host.run("is-enabled", "vipgossip-boot-order").strip() == "enabled"


def list_units(host):
    return host.shell(f"find {UNITS} -name '*vipgossip*' -printf '%p %T@\\n' | sort")


def test_a_second_run_changes_nothing_and_a_rollback_leaves_nothing(make_hosts):
    hosts = make_hosts()
    hosts.start(NOTIFY)
    before = [list_units(host) for host in hosts.all]
    said = hosts.master.shell(PREPARE)
    assert re.findall("Wrote.*", said) == [
        f"Wrote {ORDER}: like keepalived, vipgossipd waits at boot for network-online.target."]
    written = list_units(hosts.master)
    assert "Wrote" not in hosts.master.shell(PREPARE) and list_units(hosts.master) == written
    hosts.master.shell("vipgossip migrate back")
    assert list_units(hosts.master) == before[0]
    hosts.master.shell("systemctl enable keepalived")
    hosts.migrate()
    hosts.roll_back()
    assert [list_units(host) for host in hosts.all] == before


@pytest.mark.parametrize("damage", (
    "true", "systemctl mask keepalived",
    "rm -r /lib/systemd/system/keepalived.service /etc/keepalived && systemctl daemon-reload"),
    ids=("intact", "masked", "purged"))
def test_the_remedy_of_a_refused_rollback_restores_the_boot_order(make_hosts, damage):
    hosts = make_hosts()
    hosts.start(command=START)
    hosts.migrate()
    order = hosts.backup.path(ORDER).read_text()
    hosts.backup.shell(f"{damage} && vipgossip migrate back")
    said = hosts.master.shell("systemctl mask keepalived; vipgossip migrate back", (1,))
    start, restore = re.findall(r"run '(.*?)'", said)
    hosts.backup.shell(f"{start} && {restore}")
    assert hosts.each("systemctl is-enabled vipgossip-boot-order") == ["enabled\n"] * 2
    assert hosts.backup.path(ORDER).read_text() == order
    assert hosts.server() == "n1"
    hosts.master.cut_power()
    hosts.wait_served("n2")


def test_the_boot_order_stays_until_keepalived_can_start_and_a_missing_one_is_reported(make_hosts):
    hosts = make_hosts()
    host = hosts.backup
    hosts.start(command=START)
    hosts.migrate()
    assert "boot order stays" in host.shell("systemctl mask keepalived && vipgossip migrate back")
    host.shell("systemctl unmask keepalived && vipgossip migrate back")
    assert not host.path(ORDER).exists()
    assert "cannot wait at boot" in host.shell(f"systemctl mask keepalived && {PREPARE}")


def read_settings(host):
    lines = host.path(ORDER).read_text().splitlines()
    return {line for line in lines if "=" in line and not line.startswith("Documentation")}


def test_the_block_writes_the_unit_of_a_stock_host_and_keeps_an_existing_one(make_hosts):
    hosts = make_hosts(1)
    host = hosts.master
    hosts.start(command=START)
    host.shell(PREPARE)
    by_migrate, pid = read_settings(host), host.show("MainPID")
    forget_order(host)
    paste_block(host)
    assert read_settings(host) == by_migrate
    host.shell(f"sed -i 's,/bin/true,/bin/sleep 600,' {ORDER}")
    edited = list_units(host)
    paste_block(host)
    assert list_units(host) == edited and host.show("MainPID") == pid
    assert host.run("is-active", "vipgossip-boot-order").strip() == "inactive"

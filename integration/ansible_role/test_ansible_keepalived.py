# SPDX-License-Identifier: MIT
"""from-keepalived.yml, by a real ansible over ssh, on hosts with a systemd that runs keepalived.
Run by `scripts/test --long playbook`."""
import contextlib
import re
import subprocess
import threading
import time

import pytest

from lab import ansible, network

pytestmark = pytest.mark.long
VIP = ansible.VIP
CROSS = "10.77.0.101"  # n2 is its master, and n1 its backup
OLD = """vrrp_instance vip{number} {{
    state BACKUP
    interface eth0
    virtual_router_id {number}
    priority {priority}
    advert_int 1
    unicast_src_ip {source}
    unicast_peer {{
{peers}
    }}
    virtual_ipaddress {{
        {vip}/16
    }}
}}
"""
SERVICE = """[Service]
ExecStart=/bin/sleep infinity
"""
WEB = """[Unit]
{unit}
[Service]
ExecStartPre=/bin/sleep {start_seconds}
ExecStart=/usr/bin/python3 -m http.server -d /etc/keepalived 80
[Install]
WantedBy=vg.target
"""
FORCE = ("-e", "vipgossip_force=true")
NOTIFY = """notify_master "/bin/systemctl start web"
# notify_backup "/bin/systemctl stop web"
notify_stop "/bin/sh /etc/keepalived/stop.sh"
"""
# Opens another port every second, as a DNS forwarder does for its queries.
RESOLVER = """[Service]
ExecStart=/usr/bin/python3 -c "import socket, time; \\
  [(socket.create_server(('', port)), time.sleep(1))[1] for port in range(2000, 9000)]"
"""
BFD = """bfd_instance peer {{
    neighbor_ip {peer}
}}
"""
# Balances load on the VIP, and has an address of its own.
OTHER_KEEPALIVED = f"""virtual_server {VIP} 8080 {{
}}
vrrp_instance other {{
    interface eth0
    virtual_router_id 99
    virtual_ipaddress {{
        10.77.0.199/16  # not {VIP}
    }}
}}
"""
ROLE_NOTIFY = "".join(f'notify_{state} "/bin/sh /etc/keepalived/role.sh {state}"\n'
                      for state in ("master", "backup"))
ROLE_SCRIPT = """echo $1 $(systemctl is-active vipgossipd) >>/run/calls
if [ $1 = master ]; then systemctl start web; else sleep 0.5; systemctl stop web; fi
"""
JOB = """[Service]
ExecStart=/bin/sh -c 'echo %N >>/run/jobs; while {condition}; do sleep 0.5; done'
"""
SNAP = "snap.keepalived.daemon.service"
SNAP_UNIT = """[Service]
Type=forking
ExecStart=/opt/keepalived-519
[Install]
WantedBy=vg.target
"""
# Fails for one host as soon as Ansible has logged a task's name.
SSH = """#!/bin/sh
case " $* " in *" {address} "*) grep -qF '{task}' {log} && exit 255 ;; esac
exec ssh "$@"
"""
ETC = "/etc/keepalived/keepalived.conf"
UNITS = ("keepalived", "vipgossipd")
# The kernel's own time, and that of a busy machine.
GAP_MS = 1000


@pytest.fixture(scope="module")
def fleet(tmp_path_factory):
    """Three hosts with a systemd, and a keepalived as its unit. n1 and n2 serve a VIP each; nothing
    of vipgossip is there. Each test begins where the one before has ended."""
    if ansible.missing():
        pytest.skip(ansible.missing())
    one = ansible.Fleet("2.14", 3, members=3)
    try:
        one.inventory = one.vary(
            vipgossip_install="archive", vipgossip_wait=30,
            vipgossip_archive=ansible.archive(tmp_path_factory.mktemp("old")),
            vipgossip_vips=[{"name": "web", "address": VIP, "service": "haproxy.service"},
                            {"name": "cross", "address": CROSS}])
        for name, host in one.hosts.items():
            host.path("etc/keepalived").mkdir(exist_ok=True)
            peers = [f"        {one.net.hosts[other].v4}" for other in one.hosts if other != name]
            priority = one.host_vars(int(name[1:]))["vipgossip_priority"]
            own = {"source": one.net.hosts[name].v4, "peers": "\n".join(peers)}
            host.path("etc/keepalived/keepalived.conf").write_text(
                OLD.format(number=51, vip=VIP, priority=priority, **own) +
                OLD.format(number=52, vip=CROSS, priority=254 if name == "n2" else priority, **own))
            host.path("etc/systemd/system/haproxy.service").write_text(SERVICE)
            host.run("daemon-reload")
            host.run("start", "dbus.socket")
            host.run("enable", "--now", "keepalived")
        wait_served(one)
        yield one
    finally:
        one.close()


def wait_served(fleet):
    deadline = time.monotonic() + 60
    while fleet.holders() != {"n1"} or fleet.watch.holders(CROSS) != {"n2"}:
        assert time.monotonic() < deadline, fleet.holders()
        fleet.watch.wait(0.2)


def units(fleet):
    """Of each host: which of both daemons run, and which start at boot."""
    answers = {"is-active": "active", "is-enabled": "enabled"}
    return {name: tuple(tuple(unit for unit in UNITS if host.run(question, unit).strip() == yes)
                        for question, yes in answers.items())
            for name, host in fleet.hosts.items()}


def filter_vip(fleet):
    """As port security does: the holder is but unreachable."""
    fleet.net.rules += [f"arp saddr ip {VIP} drop", f"ip daddr {VIP} drop"]
    fleet.net.apply()


def after_the_switch(fleet, action):
    """Runs the action in the background, when n1's keepalived has stopped."""
    def wait():
        while fleet.hosts["n1"].run("is-active", "keepalived").strip() == "active":
            time.sleep(0.2)
        action()

    threading.Thread(target=wait, daemon=True).start()


def failure(result):
    """Returns the output without the recap, which has the word "unreachable" too."""
    return result.text.partition("PLAY RECAP")[0]


def test_a_cluster_that_is_not_well_goes_back_to_keepalived(fleet):
    since_ns = time.monotonic_ns()
    # Until the switch, vipgossip must be able to probe who has the address.
    after_the_switch(fleet, lambda: filter_vip(fleet))
    result = fleet.play("from-keepalived")
    assert result.code != 0
    assert "keepalived serves again" in result.text and "unreachable" in failure(result)
    assert units(fleet) == {name: (("keepalived",), ("keepalived",)) for name in fleet.hosts}
    fleet.net.heal()
    wait_served(fleet)
    print(f"nobody had the address for {fleet.watch.max_gap_ms(VIP, since_ns):.0f} ms")
    assert fleet.turns() == ["n1"]


def test_the_address_is_served_during_the_move(fleet):
    client, since_ns = fleet.client(), time.monotonic_ns()
    result = fleet.play("from-keepalived")
    assert result.code == 0, result.text
    report = client.stop()
    assert units(fleet) == {name: (("vipgossipd",), ("vipgossipd",)) for name in fleet.hosts}
    fleet.settle()
    assert [name for name, host in fleet.hosts.items()
            if host.run("is-active", "haproxy").strip() == "active"] == ["n1"]
    assert report.outage_ms < GAP_MS + report.stall_ms_max, report.data
    assert fleet.watch.dual_ms(VIP, since_ns) < 5
    assert fleet.watch.dual_ms(CROSS, since_ns) < 5
    assert fleet.turns() == ["n1"]


def test_a_second_run_changes_nothing_even_if_all_is_not_well(fleet):
    client = fleet.client()
    result = fleet.play("from-keepalived")
    assert (result.code, result.changed()) == (0, {}), result.text
    report = client.stop()
    assert report.lost == 0 or report.stalls, report.data
    filter_vip(fleet)
    result = fleet.play("from-keepalived")
    assert result.code != 0 and result.changed() == {}, result.text
    assert "Not rolled back, because no keepalived was serving before" in result.text
    assert fleet.holders() == {"n1"}
    assert units(fleet) == {name: (("vipgossipd",), ("vipgossipd",)) for name in fleet.hosts}


@pytest.fixture(scope="module")
def pair(tmp_path_factory):
    """Two hosts, and the other version of Ansible."""
    if ansible.missing():
        pytest.skip(ansible.missing())
    one = ansible.Fleet("2.19", 2, members=2)
    try:
        archive = ansible.archive(tmp_path_factory.mktemp("pair"))
        one.controller.share(archive.rpartition("/")[0])
        one.inventory = one.vary(vipgossip_install="archive", vipgossip_archive=archive,
                                 vipgossip_vips=[{"name": "web", "address": VIP}])
        with open(one.directory / ".ansible.cfg", "a", encoding="utf-8") as settings:
            settings.write(f"log_path = {one.directory}/log\n")
        for host in one.hosts.values():
            host.run("start", "dbus.socket")
        yield one
    finally:
        one.close()


def write_web(host, unit="", start_seconds=0):
    host.path("etc/systemd/system/web.service").write_text(
        WEB.format(unit=unit, start_seconds=start_seconds))
    host.run("daemon-reload")


def start_keepalived(pair, notify="", unit="", vips=(VIP,), has_bfd=False):
    """Without notify scripts, the web server runs on both hosts."""
    for host in pair.hosts.values():
        host.path("etc/keepalived/stop.sh").unlink(missing_ok=True)
        for old in ("vipgossipd", "keepalived", "web"):
            host.run("disable", "--now", old)
    for name, host in pair.hosts.items():
        host.path("etc/keepalived/conf.d").mkdir(parents=True, exist_ok=True)
        host.path("etc/keepalived/conf.d/notify.conf").write_text(notify)
        # In the background, because the script itself dies with keepalived after a second.
        host.path("etc/keepalived/stop.sh").write_text("(sleep 3; systemctl stop web) &\n")
        peer, = (pair.net.hosts[other].v4 for other in pair.hosts if other != name)
        text = OLD.format(number=51, vip="/16\n".join(vips), peers=peer,
                          source=pair.net.hosts[name].v4,
                          priority=pair.host_vars(int(name[1:]))["vipgossip_priority"])
        if has_bfd:
            text = BFD.format(peer=peer) + text.replace(
                "    advert_int", "    track_bfd {\n        peer weight 5\n    }\n    advert_int")
        host.path("etc/keepalived/role.sh").write_text(ROLE_SCRIPT)
        host.path("etc/keepalived/keepalived.conf").write_text(
            text.replace("    advert_int", "    include conf.d/*.conf\n    advert_int"))
        # As in upstream's unit. With Debian's, systemd may kill notify_stop.
        drop_in = host.path("etc/systemd/system/keepalived.service.d")
        drop_in.mkdir(exist_ok=True)
        (drop_in / "kill.conf").write_text("[Service]\nKillMode=process\n")
        write_web(host, unit)
        host.run("enable", "--now", "keepalived", *([] if notify else ["web"]))
        wait_until(lambda: is_served(pair))


def wait_until(condition):
    deadline = time.monotonic() + 30
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.5)


def holders(pair):
    return [name for name, host in pair.hosts.items()
            if f" {VIP}/" in host.run("-o", "address", program="ip")]


def on_both(pair, daemon):
    """Returns what units() does if only that daemon is active and enabled."""
    return {name: ((daemon,), (daemon,)) for name in pair.hosts}


def is_served(pair):
    request = (f"import http.client; web = http.client.HTTPConnection('{VIP}', timeout=3); "
               "web.request('GET', '/'); assert web.getresponse().status == 200")
    command = pair.net.hosts[network.CLIENT].ns.command("/usr/bin/python3", "-c", request)
    return subprocess.run(command, capture_output=True, timeout=30, check=False).returncode == 0


def assert_rolled_back(pair, result):
    assert result.code != 0, result.text
    assert "keepalived serves again. The switch left the service down" in result.text, result.text
    assert units(pair) == on_both(pair, "keepalived")
    assert is_served(pair)


def test_notify_scripts_stop_the_playbook_before_it_changes_anything(pair):
    start_keepalived(pair, notify=NOTIFY)
    result = pair.play("from-keepalived")
    assert result.code != 0 and result.changed() == {}, result.text
    included = "/etc/keepalived/conf.d/notify.conf"
    assert f"on n1 has notify scripts ({included}:1, {included}:3)" in result.text
    assert "vipgossip migrate" in result.text and " ".join(FORCE) in result.text
    assert units(pair) == on_both(pair, "keepalived")


def test_a_service_that_notify_stop_stops_is_rolled_back(pair):
    start_keepalived(pair, notify=NOTIFY)
    # vipgossipd starts the service when it takes the VIP, which would undo an earlier stop.
    pair.hosts["n1"].path("etc/keepalived/stop.sh").write_text(
        """(sleep 3; timeout 20 sh -c 'until vipgossip status --json | grep -q \\"started\\"; do
        sleep 0.2; done'; systemctl stop web) &\n""")
    result = pair.play("from-keepalived", *FORCE, inventory=pair.vary(
        vipgossip_vips=[{"name": "web", "address": VIP, "service": "web.service"}]))
    assert_rolled_back(pair, result)


def test_a_unit_that_stops_with_keepalived_runs_again_although_its_check_is_slow(pair):
    start_keepalived(pair, unit="Requires=keepalived.service")
    result = pair.play("from-keepalived", inventory=pair.vary(
        vipgossip_checks=[{"name": "web", "tcp": "127.0.0.1:80", "interval": "5s", "fall": 30}]))
    assert_rolled_back(pair, result)
    assert "has notify scripts" not in result.text
    assert pair.hosts["n2"].run("is-active", "web").strip() == "active"


def test_a_server_that_the_inventory_does_not_name_is_missed_by_its_port(pair):
    start_keepalived(pair, unit="Requires=keepalived.service")
    result = pair.play("from-keepalived")
    assert_rolled_back(pair, result)
    assert "web.service no longer listens on 80/tcp" in result.text


def test_neither_a_slow_start_nor_a_service_that_was_down_is_rolled_back(pair):
    start_keepalived(pair, notify=NOTIFY.partition("\n")[0], vips=(VIP, CROSS))
    write_web(pair.hosts["n2"], start_seconds=70)
    for host in pair.hosts.values():
        host.path("etc/systemd/system/broken.service").write_text(
            "[Service]\nExecStart=/bin/false\n")
        host.path("etc/systemd/system/resolver.service").write_text(RESOLVER)
        host.run("start", "resolver")
        assert host.run("is-active", "resolver").strip() == "active"
    result = pair.play("from-keepalived", *FORCE, inventory=pair.vary(
        vipgossip_vips=[{"name": "web", "address": VIP, "priorities": {"n2": 250},
                         "service": ["web.service", "broken.service"]},
                        {"name": "cross", "address": CROSS}],
        vipgossip_checks=[{"name": "down", "tcp": "127.0.0.1:9", "vip": "cross"}]))
    assert result.code == 0 and "could not verify" not in result.text, result.text
    assert units(pair) == on_both(pair, "vipgossipd")
    assert pair.holders() == {"n2"} and is_served(pair)


def test_the_ports_of_bfd_are_no_service(pair):
    start_keepalived(pair, has_bfd=True)
    assert ":3784 " in pair.hosts["n1"].run("-Hlun", program="ss")
    result = pair.play("from-keepalived")
    assert result.code == 0 and "could not verify" not in result.text, result.text
    assert units(pair) == on_both(pair, "vipgossipd") and is_served(pair)


def test_a_module_in_the_login_folder_is_not_imported(pair):
    start_keepalived(pair)
    stray = pair.hosts["n1"].path("root/ipaddress.py")
    stray.write_text("open('/run/stray', 'w')\n")
    try:
        result = pair.play("from-keepalived", "--check")
    finally:
        stray.unlink()
    assert not pair.hosts["n1"].path("run/stray").exists()
    assert result.code == 0, result.text


def play_with_a_failing_standby(pair, inventory=None):
    """Causes a rollback, without the minute that the playbook waits for a service."""
    after_the_switch(pair, lambda: pair.hosts["n2"].run("stop", "vipgossipd"))
    return pair.play("from-keepalived", *FORCE, "-e", "vipgossip_wait=2", inventory=inventory)


def test_a_rollback_restores_what_it_has_stopped_and_repeats_no_job(pair):
    start_keepalived(pair)
    jobs = {"early": "! systemctl -q is-active vipgossipd",
            "late": "systemctl -q is-active keepalived",
            "nightly": "systemctl -q is-active keepalived"}
    for host in pair.hosts.values():
        system = host.path("etc/systemd/system")
        for job, condition in jobs.items():
            (system / f"{job}.service").write_text(JOB.format(condition=condition))
        (system / "nightly.timer").write_text("[Timer]\nOnActiveSec=0\nAccuracySec=1ms\n")
        (system / "worker.service").write_text("[Unit]\nRequires=keepalived.service\n" + SERVICE)
        host.run("start", "early", "late", "nightly.timer", "worker")
    result = play_with_a_failing_standby(pair)
    workers = [host.run("is-active", "worker").strip() for host in pair.hosts.values()]
    for host in pair.hosts.values():
        host.run("stop", *jobs, "nightly.timer", "worker")
    assert "keepalived serves again" in result.text, result.text
    for host in pair.hosts.values():
        assert sorted(host.path("run/jobs").read_text().split()) == sorted(jobs)
    assert workers == ["active", "active"]
    assert re.search(r"not started again: .*late.service", result.text)


def test_a_rollback_restores_a_daemon_that_a_script_has_ended(pair):
    start_keepalived(pair)
    host = pair.hosts["n1"]
    host.path("etc/systemd/system/agent.service").write_text(
        JOB.format(condition="systemctl -q is-active keepalived")
        + "[Install]\nWantedBy=vg.target\n")
    host.run("enable", "--now", "agent")
    result = play_with_a_failing_standby(pair)
    state = host.run("is-active", "agent").strip()
    host.run("disable", "--now", "agent")
    host.path("run/jobs").unlink()
    assert state == "active", result.text


def test_vipgossipd_serves_again_if_no_keepalived_starts_in_a_rollback(pair):
    start_keepalived(pair)
    for host in pair.hosts.values():
        host.path("etc/keepalived/keepalived.conf").write_text("")
    result = play_with_a_failing_standby(pair)
    assert "keepalived did not start" in failure(result) and "serves again" not in result.text
    assert units(pair) == on_both(pair, "vipgossipd")
    wait_until(lambda: is_served(pair))


def test_notify_scripts_do_not_run_beside_a_holder_in_a_rollback(pair):
    start_keepalived(pair, notify=ROLE_NOTIFY)
    calls = pair.hosts["n1"].path("run/calls")
    calls.unlink()
    result = play_with_a_failing_standby(pair)
    assert "keepalived serves again" in result.text, result.text
    wait_until(lambda: is_served(pair))
    assert calls.read_text().splitlines() == ["backup inactive", "master inactive"]


def losing(pair, name, task, **variables):
    """Returns an inventory with which Ansible cannot reach the host from that task on."""
    ssh, log = pair.directory / "ssh", pair.directory / "log"
    log.write_text("")
    ssh.write_text(SSH.format(address=pair.net.hosts[name].v4, task=task, log=log))
    ssh.chmod(0o755)
    return pair.vary(ansible_ssh_executable=str(ssh), **variables)


def assert_reported(result, name, *phrases):
    assert result.code != 0 and "serves again" not in result.text, result.text
    report = re.findall(rf"fatal: .*Ansible cannot reach {name}, .*", result.text)
    assert report and all(phrase in report[-1] for phrase in phrases), result.text


def test_the_backup_is_restarted_if_the_master_is_lost_before_the_deployment(pair):
    start_keepalived(pair)
    result = pair.play("from-keepalived", inventory=losing(pair, "n1", "Stop keepalived on the"))
    assert_reported(result, "n1", "Nothing was deployed")
    assert units(pair) == on_both(pair, "keepalived")


def test_a_host_that_is_lost_in_the_deployment_was_provided_for(pair):
    start_keepalived(pair)
    result = pair.play("from-keepalived", inventory=losing(pair, "n2", "Wait for the node"))
    assert result.code != 0 and "serves again" not in result.text, result.text
    assert "vipgossipd may hold a VIP meanwhile" in result.text
    assert holders(pair) == ["n1"] and is_served(pair)


def test_no_switch_is_made_without_a_lost_backup(pair):
    start_keepalived(pair)
    result = pair.play("from-keepalived", inventory=losing(pair, "n2", "Disable keepalived on"))
    assert_reported(result, "n2", "vipgossipd may still hold", "The switch was not made")
    assert "keepalived" in units(pair)["n1"][0]
    assert holders(pair) == ["n1"] and is_served(pair)


def test_a_lost_holder_gets_no_keepalived_beside_it_and_a_second_run_finishes(pair):
    start_keepalived(pair)
    result = pair.play("from-keepalived", inventory=losing(pair, "n1", "Wait for whatever stops"))
    assert_reported(result, "n1", "vipgossipd may still hold", "Not rolled back",
                    "'systemctl disable --now vipgossipd'")
    assert units(pair) == on_both(pair, "vipgossipd")
    assert holders(pair) == ["n1"] and is_served(pair)
    result = pair.play("from-keepalived")
    assert (result.code, result.changed()) == (0, {}), result.text


def test_a_check_that_never_passed_on_the_standby_does_not_condemn_a_lost_holder(pair):
    start_keepalived(pair)
    pair.hosts["n2"].run("stop", "web")
    result = pair.play("from-keepalived", inventory=losing(
        pair, "n1", "Wait for the service on",
        vipgossip_checks=[{"name": "web", "tcp": "127.0.0.1:80"}]))
    assert_reported(result, "n1", "Not rolled back")
    assert holders(pair) == ["n1"] and is_served(pair)


@pytest.mark.two_holders("keepalived starts beside the lost holder")
def test_a_service_that_is_down_is_restored_without_the_lost_holder(pair):
    start_keepalived(pair, unit="Requires=keepalived.service")
    result = pair.play("from-keepalived", inventory=losing(pair, "n1", "Wait for the service on"))
    assert_reported(result, "n1", "Rolled back only on n2", "no longer listens on 80/tcp")
    assert pair.hosts["n2"].run("is-active", "keepalived", "web").split() == ["active"] * 2
    pair.hosts["n1"].run("disable", "--now", "vipgossipd")


@pytest.mark.two_holders("keepalived starts beside the lost holder")
def test_the_remedy_for_a_host_that_is_lost_in_the_rollback_works(pair):
    start_keepalived(pair)
    result = play_with_a_failing_standby(pair, losing(pair, "n1", "Start keepalived on the holder"))
    assert_reported(result, "n1", "Rolled back only on n2", "vipgossipd may still hold")
    for command in re.findall(r"'systemctl ([^']*)'", failure(result).rpartition("fatal: ")[2]):
        pair.hosts["n1"].run(*command.split())
    assert units(pair) == on_both(pair, "keepalived")
    wait_until(lambda: holders(pair) == ["n1"] and is_served(pair))


def test_the_startup_delay_is_carried_over_and_kept_until_the_inventory_has_one(pair):
    def delays():
        return [re.findall(r"(?m)^startup_delay = (\S+)",
                           host.path("etc/vipgossip/vipgossip.conf").read_text())
                for host in pair.hosts.values()]

    start_keepalived(pair)
    for host in pair.hosts.values():
        with host.path("etc/keepalived/keepalived.conf").open("a") as file:
            file.write("global_defs {\nvrrp_startup_delay 2.5\nvrrp_delay_after_boot 600\n}\n")
        # As after a rollback and a reboot.
        host.path("var/lib/vipgossip").mkdir(exist_ok=True)
        host.path("var/lib/vipgossip/boot").write_text("vipgossip-boot 1 0 another\n")
        host.run("-rf", "/run/vipgossip", program="rm")
    result = pair.play("from-keepalived")
    assert result.code == 0 and is_served(pair), result.text
    assert delays() == [["600000ms"]] * 2
    result = pair.play("deploy")
    assert (result.code, result.changed()) == (0, {}), result.text
    result = pair.play("deploy", inventory=pair.vary(vipgossip_startup_delay="0s"))
    assert result.code == 0 and delays() == [[], []], result.text


def test_a_keepalived_for_other_addresses_is_not_refused(pair):
    start_keepalived(pair)
    host = pair.hosts["n1"]
    host.path("etc/keepalived/other.conf").write_text(OTHER_KEEPALIVED)
    host.run("-u", "other", "keepalived", "-nP", "-f", "/etc/keepalived/other.conf",
             "-p", "/run/other.pid", "-r", "/run/other-vrrp.pid", program="systemd-run")
    result = pair.play("from-keepalived", "--check")
    state = host.run("is-active", "other").strip()
    host.run("stop", "other")
    assert (result.code, state) == (0, "active"), result.text


def test_the_snap_is_refused_with_a_remedy_that_works(pair):
    start_keepalived(pair)
    for host in pair.hosts.values():
        host.run("disable", "--now", "keepalived")
        host.run("/usr/sbin/keepalived", "/opt/keepalived-519", program="cp")
        host.path(f"etc/systemd/system/{SNAP}").write_text(SNAP_UNIT)
        host.run("enable", "--now", SNAP)
    try:
        wait_until(lambda: holders(pair) == ["n1"])
        result = pair.play("from-keepalived")
        assert result.code != 0 and result.changed() == {}, result.text
        assert "keepalived runs outside keepalived.service on n2" in result.text
        assert f"run 'systemctl disable --now {SNAP}'" in result.text
        pair.hosts["n2"].run("disable", "--now", SNAP)
        options = re.findall(r"deploy.yml with '(.*?)'", result.text)[0]
        result = pair.play("deploy", *options.split())
        assert result.code == 0, result.text
        assert holders(pair) == ["n1"] and is_served(pair)
    finally:
        for host in pair.hosts.values():
            host.run("disable", "--now", SNAP)
    pair.settle()
    assert is_served(pair)


def test_the_playbook_stops_if_a_keepalived_outside_the_unit_reads_another_file(pair):
    start_keepalived(pair)
    host = pair.hosts["n2"]
    # As a unit does that starts a container.
    own = host.path("etc/systemd/system/keepalived.service.d/own.conf")
    own.write_text("[Service]\nType=simple\nExecStart=\nExecStart=/bin/sleep infinity\n")
    try:
        shell(host, f"""cp {ETC} /etc/own.conf
            systemctl daemon-reload; systemctl restart keepalived
            systemd-run -u outside -p Type=notify keepalived -nf /etc/own.conf""")
        result = pair.play("from-keepalived", "--check")
        assert result.code != 0 and f"but {ETC} exists too" in result.text, result.text
    finally:
        own.unlink()
        shell(host, "systemctl stop outside; systemctl daemon-reload")


def test_forcing_the_playbook_does_not_replace_the_key_of_a_running_node(pair):
    start_keepalived(pair)
    assert pair.play("from-keepalived").code == 0
    key = pair.hosts["n1"].path("etc/vipgossip/cluster.key")
    before = key.read_text()
    result = pair.play("from-keepalived", *FORCE, inventory=pair.vary(vipgossip_key="A" * 43 + "="))
    assert result.code != 0 and "different cluster key" in result.text, result.text
    assert key.read_text() == before


def test_the_playbook_reads_only_the_units_own_file_and_stops_in_doubt(pair):
    start_keepalived(pair)
    host = pair.hosts["n1"]
    own = host.path("etc/systemd/system/keepalived.service.d/own.conf")
    shell(host, f"""sed 's,include .*,notify_fault /bin/true,' {ETC} >/etc/own.conf
        cp /bin/sh /opt/keepalived
        systemd-run -u other --uid nobody /opt/keepalived -c 'sleep 600; :' x -f /etc/own.conf""")
    try:
        assert pair.play("from-keepalived", "--check").code == 0
        own.write_text("[Service]\nType=forking\nPIDFile=/run/keepalived.pid\nExecStart=\n"
                       "WorkingDirectory=/etc\nExecStart=/usr/sbin/keepalived -f own.conf\n")
        shell(host, "systemctl daemon-reload; systemctl restart keepalived")
        result = pair.play("from-keepalived", "--check")
        assert result.code != 0 and "on n1 may have notify scripts" in result.text, result.text
    finally:
        own.unlink(missing_ok=True)
        shell(host, "systemctl stop other; systemctl daemon-reload")


def shell(host, script):
    done = host.call("sh", "-ec", script)
    assert done.returncode == 0, done.stdout


@contextlib.contextmanager
def init_script(pair, name):
    """Runs keepalived from a copy of Debian's init script, with a configuration that -f names."""
    start_keepalived(pair)
    for host in pair.hosts.values():
        shell(host, f"""systemctl disable --now keepalived
            mv /lib/systemd/system/keepalived.service /etc/init.d/keepalived /root
            sed -e '/^# Provides:/s/keepalived/{name}/' -e 's,[$]DAEMON_ARGS,-f /etc/own.conf,' \\
                /root/keepalived >/etc/init.d/{name}
            chmod +x /etc/init.d/{name}
            sed 's,include .*,notify_fault /bin/true,' {ETC} >/etc/own.conf
            systemctl daemon-reload; systemctl enable {name}; systemctl start {name}""")
    try:
        wait_until(lambda: holders(pair) == ["n1"])
        yield
    finally:
        for host in pair.hosts.values():
            shell(host, f"""systemctl disable {name}; systemctl stop {name}; rm /etc/init.d/{name}
                mv /root/keepalived /etc/init.d; mv /root/keepalived.service /lib/systemd/system
                systemctl daemon-reload""")


def test_an_init_script_of_another_name_is_refused_with_a_remedy_that_works(pair):
    with init_script(pair, "keepalived-lan"):
        result = pair.play("from-keepalived")
        assert result.code != 0 and result.changed() == {}, result.text
        remedy = re.findall(r"To stop keepalived, run '(.*?)'", result.text)[0]
        for host in pair.hosts.values():
            shell(host, remedy)
            assert "disabled" in host.run("is-enabled", "keepalived-lan").split()
        wait_until(lambda: not holders(pair))


def test_an_init_script_is_disabled_on_a_stopped_backup_and_the_way_back_starts_it(pair):
    with init_script(pair, "keepalived"):
        pair.hosts["n2"].run("stop", "keepalived")  # as after a run that was cut short
        result = pair.play("from-keepalived")
        assert "on n1 has notify scripts (/etc/own.conf:" in result.text
        result = pair.play("from-keepalived", *FORCE)
        assert result.code == 0, result.text
        for host in pair.hosts.values():
            assert "disabled" in host.run("is-enabled", "keepalived").split()
        way_back = re.findall(r"To go back to keepalived instead, .*", result.text)[0]
        for command in re.findall(r"'(systemctl .*?)'", way_back):
            for host in pair.hosts.values():
                shell(host, command)
        for host in pair.hosts.values():
            assert "enabled" in host.run("is-enabled", "keepalived").split()
        wait_until(lambda: holders(pair) == ["n1"] and is_served(pair))

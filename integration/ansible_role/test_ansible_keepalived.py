# SPDX-License-Identifier: MIT
"""from-keepalived.yml, by a real ansible over ssh, on hosts with a systemd that runs keepalived.
Run by `scripts/test --long ansible`."""
import subprocess
import threading
import time

import pytest

from lab import ansible, network

pytestmark = [pytest.mark.long, pytest.mark.xdist_group("keepalived")]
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
NOTIFY = """notify_master "/bin/systemctl start web"
# notify_backup "/bin/systemctl stop web"
notify_stop "/bin/sh /etc/keepalived/stop.sh"
"""
# Opens another port every second, as a DNS forwarder does for its queries.
RESOLVER = """[Service]
ExecStart=/usr/bin/python3 -c "import socket, time; \\
  [(socket.create_server(('', port)), time.sleep(1))[1] for port in range(2000, 9000)]"
"""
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


def filter_vip_later(fleet):
    """When keepalived has stopped: before, vipgossip asks the wire who has the address."""
    while fleet.hosts["n1"].run("is-active", "keepalived").strip() == "active":
        time.sleep(0.2)
    filter_vip(fleet)


def failure(result):
    """Returns the output without the recap, which has the word "unreachable" too."""
    return result.text.partition("PLAY RECAP")[0]


def test_a_cluster_that_is_not_well_goes_back_to_keepalived(fleet):
    since_ns = time.monotonic_ns()
    fault = threading.Thread(target=filter_vip_later, args=(fleet,), daemon=True)
    fault.start()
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
        for host in one.hosts.values():
            host.run("start", "dbus.socket")
        yield one
    finally:
        one.close()


def write_web(host, unit="", start_seconds=0):
    host.path("etc/systemd/system/web.service").write_text(
        WEB.format(unit=unit, start_seconds=start_seconds))
    host.run("daemon-reload")


def start_keepalived(pair, notify="", unit="", vips=(VIP,)):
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
        host.path("etc/keepalived/keepalived.conf").write_text(
            text.replace("    advert_int", "    include conf.d/*.conf\n    advert_int"))
        # As in upstream's unit. With Debian's, systemd may kill notify_stop.
        drop_in = host.path("etc/systemd/system/keepalived.service.d")
        drop_in.mkdir(exist_ok=True)
        (drop_in / "kill.conf").write_text("[Service]\nKillMode=process\n")
        write_web(host, unit)
        host.run("enable", "--now", "keepalived", *([] if notify else ["web"]))
        deadline = time.monotonic() + 30
        while not is_served(pair):
            assert time.monotonic() < deadline
            time.sleep(0.5)


def is_served(pair):
    request = (f"import http.client; web = http.client.HTTPConnection('{VIP}', timeout=3); "
               "web.request('GET', '/'); assert web.getresponse().status == 200")
    command = pair.net.hosts[network.CLIENT].ns.command("/usr/bin/python3", "-c", request)
    return subprocess.run(command, capture_output=True, timeout=30, check=False).returncode == 0


def assert_rolled_back(pair, result):
    assert result.code != 0, result.text
    assert "keepalived serves again. The switch left the service down" in result.text, result.text
    assert units(pair) == {name: (("keepalived",), ("keepalived",)) for name in pair.hosts}
    assert is_served(pair)


def test_a_service_that_notify_stop_stops_is_rolled_back_after_a_warning(pair):
    start_keepalived(pair, notify=NOTIFY)
    result = pair.play("from-keepalived", inventory=pair.vary(
        vipgossip_vips=[{"name": "web", "address": VIP, "service": "web.service"}]))
    assert_rolled_back(pair, result)
    early = result.text.partition("Stop keepalived on the other hosts")[0]
    included = "/etc/keepalived/conf.d/notify.conf"
    assert f"on n1 has notify scripts ({included}:1, {included}:3)" in early
    assert "vipgossip migrate" in early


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
    result = pair.play("from-keepalived", inventory=pair.vary(
        vipgossip_vips=[{"name": "web", "address": VIP, "priorities": {"n2": 250},
                         "service": ["web.service", "broken.service"]},
                        {"name": "cross", "address": CROSS}],
        vipgossip_checks=[{"name": "down", "tcp": "127.0.0.1:9", "vip": "cross"}]))
    assert result.code == 0 and "could not verify" not in result.text, result.text
    assert units(pair) == {name: (("vipgossipd",), ("vipgossipd",)) for name in pair.hosts}
    assert pair.holders() == {"n2"} and is_served(pair)

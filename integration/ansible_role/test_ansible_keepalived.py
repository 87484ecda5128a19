# SPDX-License-Identifier: MIT
"""from-keepalived.yml, by a real ansible over ssh, on hosts with a systemd that runs keepalived.
Run by `scripts/test --long ansible`."""
import threading
import time

import pytest

from lab import ansible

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

# SPDX-License-Identifier: MIT
"""Every node names the real cause of a move, and a fault that is over is not reported any more."""
import json
import os
import re
import shutil
import subprocess
import sys

import pytest

from lab import cluster as lab
from lab import daemon, frames, paths, remedy, timing, web

NODES = ("n1", "n2", "n3")


def wait_reason(cluster, code, text):
    for name in NODES:
        def says(node=cluster[name]):
            # The reason in status changes when the move begins, the event comes when it is over.
            events = map(json.loads, node.tool("events", "--json").stdout.splitlines())
            move = [event for event in events if event["kind"] == "holder"][-1]
            return all((one["reason_code"], one["reason"]) == (code, text)
                       for one in (node.vip(), move))
        cluster.wait_until(says, f"{name} says in status and events: {text}")


def wait_codes(cluster, name, codes, seconds=15):
    cluster.wait_until(lambda: (cluster[name].status() or {}).get("problem_codes") == codes,
                       f"{name} reports {codes}", seconds)


@pytest.mark.main_path
@timing.sensitive()
def test_every_node_names_the_cause_of_a_move(make_cluster):
    cluster = make_cluster(3, check={
        "always": {"exec": ["/bin/true"]},
        "proxy": {"tcp": "127.0.0.1:1", "interval": "100ms"}})
    listen = ("import socket\ns = socket.create_server(('127.0.0.1', 1))\n"
              "while True: s.accept()[0].close()")
    servers = {}

    def serve(name):
        servers[name] = subprocess.Popen(
            cluster[name].host.ns.command(sys.executable, "-c", listen))

    def stop(name):
        servers[name].kill()
        servers[name].wait()
    for name in NODES:
        serve(name)
        cluster.closers.append(lambda name=name: stop(name))
    cluster.start()
    cluster.settle("n1", seconds=30)
    stop("n1")
    wait_reason(cluster, "check_failed", "check proxy failed on n1")
    assert cluster["n3"].status()["problems"] == ["node n1 is unhealthy: check proxy failed"]
    serve("n1")
    wait_reason(cluster, "preempted", "n1 had a higher priority than n2")
    assert cluster["n1"].tool("drain").returncode == 0
    wait_reason(cluster, "holder_drained", "n1 was drained")


@pytest.mark.root("rewrite packets")
@timing.sensitive()
def test_a_holder_with_another_key_is_not_blamed_on_the_network(three):
    three.wait_stable()
    three["n1"].write_key(lab.keygen())
    assert "applied: cluster key changed" in three["n1"].tool("reload").stdout
    wait_codes(three, "n1", ["key_mismatch"])
    wait_codes(three, "n2", ["holder_unheard", "key_mismatch"])
    for name in NODES:
        assert not re.search("firewall|UDP|port|outside", three[name].tool("status").stdout)
    three["n1"].write_key(three.key)
    assert three["n1"].tool("reload").returncode == 0
    for name in NODES:
        wait_codes(three, name, [])
        three.wait_until(lambda node=three[name]: "Note:" not in node.tool("status").stdout,
                         f"{name} has no note", 5)


@pytest.mark.long
@pytest.mark.two_holders("two hosts run as one node")
def test_the_alarm_ends_soon_after_a_clone_is_switched_off(three):
    clone = daemon.Vipgossip(three.net.add_host("clone", 1), three.directory / "clone")
    clone.write_key(three.key)
    clone.write_config(three.config)
    three.closers.append(clone.close)
    clone.start()
    three.wait_until(lambda: "duplicate_node" in three["n3"].status()["problem_codes"],
                     "n3 reports the clone", 60)
    three.net.switch.ip("link set clone down")
    clone.kill()
    three.wait_until(lambda: all(three[name].status()["status"] != "critical" for name in NODES),
                     "no node is CRITICAL", 25)


def announce(host):
    with host.ns.inside():
        sender = frames.open_raw("eth0")
    with sender:
        sender.send(frames.claim(host.mac, lab.VIP))


@pytest.mark.parametrize("count", [pytest.param(1, marks=pytest.mark.long), 3])
@pytest.mark.two_holders("an address added by hand")
@timing.sensitive()
def test_a_conflict_ends_within_seconds_after_the_foreign_host_has_gone(make_cluster, count):
    cluster = make_cluster(count)
    cluster.start()
    cluster.settle("n1")
    foreign = cluster.net.hosts["client"]
    foreign.add_address(f"{lab.VIP}/32")
    announce(foreign)
    for name in NODES[:count]:
        cluster.wait_until(
            lambda node=cluster[name]: (node.vip()["conflict"] or {}).get("count", 0) >= 2,
            f"the host has replied to a probe of {name}")
        assert cluster[name].status()["problem_codes"] == ["address_conflict"]
    foreign.ns.ip(f"addr del {lab.VIP}/32 dev eth0")
    for name in NODES[:count]:
        wait_codes(cluster, name, [], 12)


@pytest.mark.long
@pytest.mark.skipif(not shutil.which("keepalived"), reason="keepalived is not installed")
@pytest.mark.parametrize("end", ["stopped", "powered off"])
def test_a_keepalived_that_has_just_ended_is_not_reported(make_cluster, end):
    cluster = make_cluster(3)
    old = cluster.net.add_host("old", 66)
    keepalived = daemon.start_forgotten_keepalived(cluster, old, lab.VIP)
    cluster.wait_until(lambda: lab.VIP in old.ns.run("ip", "address"), "keepalived has the VIP", 20)
    cluster.start()
    for name in NODES:
        wait_codes(cluster, name, ["address_conflict"])
    cluster.quiet(3, lambda: True)  # every node probes it meanwhile
    if end == "powered off":
        cluster.net.switch.ip("link set old down")
    keepalived.stop()
    for name in NODES:
        wait_codes(cluster, name, [], 12)
    cluster.wait_holder("n1")


@pytest.mark.long
@pytest.mark.parametrize("is_clean", [False, True])
def test_a_host_that_is_switched_off_is_never_said_to_be_up(three, is_clean):
    """Status learns it when the kernel's ARP entry expires; the doctor asks at once."""
    if is_clean:
        three["n3"].stop()
    three.net.isolate("n3")
    if not is_clean:
        three["n3"].kill()
        wait_codes(three, "n1", ["node_dead"])
    found = {line["name"]: line for line in remedy.doctor(three["n1"])}
    assert "Power on n3" in found["reachable"]["remedy"], found

    def is_named():
        text = three["n1"].tool("status").stdout
        assert "Fix: run 'systemctl" not in text and "n3 is dead: its host is up" not in text
        return "Fix: power on the host" in text
    three.wait_until(is_named, "n1 says that the host is off", 100)


@pytest.mark.long
@pytest.mark.two_holders("a partition")
def test_no_loss_is_reported_after_a_cable_is_plugged_in_again(three):
    three.quiet(10, lambda: True)  # enough heartbeats for a percentage
    three.net.isolate("n3")
    three.wait_alive("n1", "n3", state="dead")
    three.quiet(10, lambda: True)
    three.net.heal()
    for name in NODES:
        wait_codes(three, name, [], 30)
    three.quiet(10, lambda: not any("are lost" in three[name].tool("status").stdout
                                    for name in NODES))


@timing.sensitive()
def test_a_container_gets_no_advice_for_systemd_and_no_warning_from_a_reload(make_cluster):
    cluster = make_cluster(2)
    variables = {"PEERS": "10.77.0.1=200,10.77.0.2", "VIRTUAL_IPS": lab.VIP}
    node = cluster["n1"].start_without_file(**variables)
    cluster.wait_until(lambda: "daemon_down" in (node.status() or {}).get("problem_codes", []),
                       "n1 misses the daemon of n2", 30)
    assert node.tool("reload").returncode != 0
    assert node.status()["problem_codes"] == ["daemon_down"]
    status = node.tool("status").stdout
    assert "restart the vipgossip container on 10.77.0.2" in status
    doctor = subprocess.run(
        node.host.ns.command(str(paths.TOOL), "doctor", "--socket", str(node.socket)),
        env={"PATH": os.environ["PATH"], "VIPGOSSIP_KEY": cluster.key.strip(),
             **{f"VIPGOSSIP_{name}": text for name, text in variables.items()}},
        capture_output=True, text=True, timeout=30, check=False).stdout
    assert "start the vipgossip container on 10.77.0.2" in doctor
    assert not re.search(r"systemctl|journalctl|vipgossip\.conf", status + doctor)


@timing.sensitive()
def test_the_page_answers_to_the_full_name_of_its_host_and_to_added_names(two):
    hosts = two.directory / "hosts"
    hosts.write_text("127.0.0.1 localhost\n10.77.0.1 n1.example.net n1\n")
    on_n1 = ("unshare", "--uts", "--mount", "sh", "-c",
             'hostname n1 && mount --bind "$0" /etc/hosts && exec "$@"', hosts, paths.TOOL)
    server = web.Serve(two["n1"], "--allow-host", "vip.example.org", tool=on_n1)
    two.closers.append(server.close)
    codes = [server.ask("/status", Host=f"{name}:{server.port}")[0]
             for name in ("n1", "n1.example.net", "vip.example.org", "n2.example.net")]
    assert codes == [200, 200, 200, 403]

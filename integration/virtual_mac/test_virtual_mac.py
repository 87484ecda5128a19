# SPDX-License-Identifier: MIT
"""A MAC address that moves with its VIP, as a client sees it behind a router that pins it."""
import os
import signal
import socket
import subprocess
import time

import pytest

from lab import earlier, network, safety, timing
from lab import moves as lab

pytestmark = pytest.mark.root("rewrite packets")
MAC = "02:00:5e:10:00:01"
OTHER_MAC = "02:00:5e:10:00:02"
TABLE = "vipgossip-mac-10.77.0.100"
GUARD = "vipgossip-guard-10.77.0.100"


def known_as(ns, address):
    return [one.get("lladdr") for one in ns.json("neigh", "show", address)]


def has_table(ns):
    return TABLE in ns.run("nft", "list", "tables")


def accepts(ns, mac=MAC):
    """Is the MAC address in the filter of the interface?"""
    return mac in ns.run("bridge", "fdb", "show", "dev", "eth0")


def served_by(moves, ns):
    return {moves.talk(vip, ns=ns, timeout=10).at for vip in lab.VIPS}


def pin(moves):
    """Returns a client behind a router that keeps the first MAC address it learns for the VIP."""
    far, router = moves.add_far_client()
    assert served_by(moves, far) == {"n1"}
    for vip in lab.VIPS:
        assert known_as(router, vip) == [MAC]
        router.ip(f"neigh replace {vip} lladdr {MAC} dev eth0 nud permanent")
    return far


def wait_verified(cluster, name, by):
    cluster.wait_until(lambda: set(cluster[name].vip()["verified_by"]) == by,
                       f"{name} says that {by} have verified the VIP")


def tables(ns):
    return {line.split()[-1] for line in ns.run("nft", "list", "tables").splitlines()} & {
        TABLE, GUARD}


def send_to(ns, target, source=None):
    """Sends a datagram, for which the kernel has to resolve the target."""
    with ns.inside(), socket.socket(socket.AF_INET6 if ":" in target else socket.AF_INET,
                                    socket.SOCK_DGRAM) as one:
        if source is not None:
            one.bind((source, 0))
        one.sendto(b"", (target, 9))


def learnt(net, from_node=None):
    """Returns the MAC addresses that the client learns for the VIP when it has forgotten them: by
    asking, or from the requests of a node that sends to it from the VIP."""
    client = net.hosts[network.CLIENT]
    net.flush_neighbours()
    if from_node is not None:
        net.flush_neighbours(from_node)
    for vip in lab.VIPS:
        if from_node is None:
            send_to(client.ns, vip)
        else:
            send_to(net.hosts[from_node].ns, client.v6 if ":" in vip else client.v4, vip)
    time.sleep(0.05)
    return {one["dst"]: one["lladdr"] for one in client.ns.json("neigh")
            if one["dst"] in lab.VIPS and "lladdr" in one}


def assert_silent(moves):
    assert moves.on_link("n1") == set(lab.VIPS)
    assert learnt(moves.net) == {} == learnt(moves.net, "n1")


def assert_no_conflict(cluster, *names):
    for name in names:
        assert cluster[name].vip()["conflict"] is None
        assert "outside the cluster" not in cluster[name].log_text()


@pytest.mark.two_holders("the kernel of a host without power")
@pytest.mark.main_path
@timing.sensitive()
def test_a_router_that_pins_the_mac_address_follows_moves_and_a_failover(make_cluster):
    moves = lab.Moves(make_cluster, mac=MAC, keep_connections="1m")
    cluster = moves.cluster
    far = pin(moves)
    wait_verified(cluster, "n1", {"n2", "n3"})
    assert cluster["n1"].status()["status"] == "ok"
    talks = [moves.talk(vip, ns=far) for vip in lab.VIPS]
    assert cluster["n1"].tool("drain").returncode == 0
    moves.wait_holder("n2")
    assert served_by(moves, far) == {"n2"}
    assert [talk.ask() for talk in talks] == ["n1", "n1"]
    cluster.wait_until(lambda: not accepts(moves.ns("n1")), "n1 has let go of the MAC address")
    assert accepts(moves.ns("n2"))
    cluster.net.isolate("n2")
    cluster["n2"].kill()
    cluster.wait_until(lambda: moves.on_link("n3") == set(lab.VIPS), "n3 has taken over")
    assert served_by(moves, far) == {"n3"}
    assert not has_table(moves.ns("n2")) and not accepts(moves.ns("n2"))
    assert_no_conflict(cluster, "n1", "n3")


@timing.sensitive()
def test_the_holders_own_requests_name_the_virtual_mac_address(make_cluster):
    """A reply to a new client begins with an ARP request or a solicitation from the VIP."""
    moves = lab.Moves(make_cluster, nodes=2, mac=MAC)
    for vip in lab.VIPS:
        moves.net.flush_neighbours()
        moves.net.flush_neighbours("n1")
        client = moves.net.hosts[network.CLIENT]
        moves.ns("n1").run("ping", "-c1", "-W5", "-I", vip, client.v6 if ":" in vip else client.v4)
        assert known_as(client.ns, vip) == [MAC]
    moves.ns().run("ping", "-c1", "-W5", moves.net.hosts["n1"].v4)
    assert known_as(moves.ns(), moves.net.hosts["n1"].v4) == [moves.net.hosts["n1"].mac]


@pytest.mark.two_holders("the kernel of a frozen holder")
@timing.sensitive()
def test_a_frozen_holder_stops_accepting_the_mac_address(make_cluster):
    """A former holder that forwards packets would duplicate all that the switch floods."""
    moves = lab.Moves(make_cluster, nodes=2, mac=MAC)
    far = pin(moves)
    moves.cluster["n1"].kill(signal.SIGSTOP)
    moves.wait_holder("n2")
    moves.cluster.wait_until(
        lambda: "elements" not in moves.ns("n1").run("nft", "list", "set", "netdev", TABLE, "held"),
        "the MAC address has expired on n1")
    moves.net.switch.ip("link set br0 type bridge ageing_time 0")
    assert served_by(moves, far) == {"n2"}
    assert "DUP" not in far.run("ping", "-c3", "-i0.02", lab.VIPS[0])


@safety.critical()
def test_a_killed_keeper_leaves_nothing_of_the_mac_address(make_cluster):
    moves = lab.Moves(make_cluster, nodes=2, mac=MAC)
    far = pin(moves)
    os.kill(moves.cluster["n1"].keeper_pid(), signal.SIGKILL)
    moves.wait_holder("n2")
    assert served_by(moves, far) == {"n2"}
    assert not has_table(moves.ns("n1")) and not accepts(moves.ns("n1"))


@pytest.mark.parametrize("victim", ["all", "keeper", "engine", "conns", "parent"])
@pytest.mark.two_holders("the kernel of a killed holder")
@timing.sensitive()
def test_no_router_learns_the_real_mac_address_of_a_killed_holder(make_cluster, victim):
    moves = lab.Moves(make_cluster, nodes=2, mac=MAC)
    node = moves.cluster["n1"]
    moves.ns().sysctl(net__ipv4__conf__all__drop_gratuitous_arp=1)
    if victim == "all":
        node.kill()
    else:
        os.kill(node.process.pid if victim == "parent" else node.pid_of(victim), signal.SIGKILL)
    seen = set()

    def has_moved():
        seen.update(learnt(moves.net).values())
        return not moves.on_link("n1") and moves.on_link("n2") == set(lab.VIPS)

    moves.cluster.wait_until(has_moved, "n2 alone has the addresses")
    assert seen <= {MAC}
    assert served_by(moves, moves.ns()) == {"n2"}


@timing.sensitive()
def test_a_killed_holders_addresses_are_silent_until_a_restart_or_a_cleanup(make_cluster):
    moves = lab.Moves(make_cluster, nodes=1, mac=MAC, kernel_lease="off")
    node, ns = moves.cluster["n1"], moves.ns("n1")
    ns.run("nft", "flush", "ruleset")
    moves.cluster.wait_until(lambda: "elements" in ns.run(
        "nft", "list", "set", "netdev", GUARD, "held", check=False), "the guard is there")
    node.kill()
    assert_silent(moves)
    moves.ns().run("ping", "-c1", "-W5", moves.net.hosts["n1"].v4)

    node.start()
    moves.wait_holder("n1")
    ns.run(node.programs / "vipgossipd", "--cleanup")
    assert learnt(moves.net) == dict.fromkeys(lab.VIPS, MAC) == learnt(moves.net, "n1")
    assert tables(ns) == {TABLE, GUARD}
    node.kill()
    assert_silent(moves)

    ns.run(node.programs / "vipgossipd", "--cleanup")
    assert not tables(ns) and not moves.on_link("n1")


@pytest.mark.two_holders("the kernel of a frozen holder")
@timing.sensitive()
def test_a_frozen_holder_is_silent_while_its_addresses_outlive_the_mac_address(make_cluster):
    moves = lab.Moves(make_cluster, nodes=2, mac=MAC, kernel_lease="20s")
    moves.cluster["n1"].kill(signal.SIGSTOP)
    moves.net.isolate("n2")
    seen = set()

    def is_silent():
        now = learnt(moves.net)
        seen.update(now.values())
        return not now

    moves.cluster.wait_until(is_silent, "the MAC address has expired on n1")
    assert seen == {MAC}
    assert_silent(moves)


@pytest.mark.parametrize("release", ["this", "earlier"])
@timing.sensitive()
def test_a_guard_that_a_kill_has_left_does_not_hinder_a_daemon_without_mac(make_cluster, release):
    if release == "earlier" and earlier.missing():
        pytest.skip(earlier.missing())
    moves = lab.Moves(make_cluster, nodes=1, mac=MAC, kernel_lease="off")
    node = moves.cluster["n1"]
    node.kill()
    if release == "earlier":
        node.programs = earlier.programs()
    del moves.cluster.config["vip"]["web"]["mac"]
    node.write_config(moves.cluster.config)
    node.start()
    moves.wait_holder("n1")
    assert served_by(moves, moves.ns()) == {"n1"}
    assert learnt(moves.net) == dict.fromkeys(lab.VIPS, moves.net.hosts["n1"].mac)
    assert not tables(moves.ns("n1"))


@timing.sensitive()
def test_on_a_macvlan_clients_are_served_and_status_warns(make_cluster):
    cluster = make_cluster(1, vip={"web": {"interface": "lan", "mac": MAC}})
    host = cluster.net.hosts["n1"]
    host.ns.sysctl(net__ipv4__conf__eth0__arp_ignore=1)
    host.ns.ip("link add lan link eth0 up type macvlan mode bridge",
               f"addr add {host.v4}/16 dev lan", f"addr del {host.v4}/16 dev eth0")
    cluster.start().wait_agreed("n1")
    cluster.net.hosts[network.CLIENT].ns.run("ping", "-c1", "-w10", lab.VIPS[0])
    assert "mac_refused" in cluster["n1"].status()["problem_codes"]
    assert "parent interface" in cluster["n1"].tool("status").stdout


@timing.sensitive()
def test_a_reload_adds_changes_and_removes_the_mac_address(make_cluster):
    moves = lab.Moves(make_cluster, nodes=2)
    cluster = moves.cluster
    assert served_by(moves, moves.ns()) == {"n1"}
    for mac in (MAC, OTHER_MAC, "none"):
        cluster.config["vip"]["web"]["mac"] = mac
        for node in cluster.nodes.values():
            node.write_config(cluster.config)
            assert node.tool("reload").returncode == 0
        wanted = moves.net.hosts["n1"].mac if mac == "none" else mac
        cluster.wait_until(lambda: all(known_as(moves.ns(), vip) == [wanted] for vip in lab.VIPS),
                           f"the client has learnt {wanted}")
        assert served_by(moves, moves.ns()) == {"n1"}
    assert not any(tables(moves.ns(name)) or accepts(moves.ns(name), OTHER_MAC)
                   for name in moves.names)


@pytest.mark.parametrize("address", lab.VIPS)
@timing.sensitive()
def test_a_network_that_drops_frames_to_the_mac_address_is_noticed(make_cluster, address):
    cluster = make_cluster(2, vip={"web": {"address": [address], "mac": MAC}})
    cluster.net.rules.append(f"ether daddr {MAC} drop")
    cluster.net.apply()
    cluster.start()
    cluster.wait_until(lambda: (cluster["n1"].vip() or {}).get("unverified_by") == ["n2"],
                       "n2 does not reach the VIP", 40)
    cluster.wait_until(lambda: cluster["n1"].vip()["verdict"] == "down", "more probes confirm it")
    assert cluster["n1"].tool("status").returncode == 2


@timing.sensitive()
def test_status_warns_while_the_kernel_refuses_the_rules(make_cluster):
    cluster = make_cluster(1, vip={"web": {"mac": MAC}})
    node, ns = cluster["n1"], cluster.net.hosts["n1"].ns
    ns.run("nft", "add", "table", "netdev", TABLE)
    cluster.start().wait_holder("n1")
    for mac, is_refused in ((MAC, True), (OTHER_MAC, False)):
        cluster.config["vip"]["web"].update(mac=mac, announce_refresh="7s")
        node.write_config(cluster.config)
        assert "mac_refused" in node.status()["problem_codes"]
        assert node.tool("status").returncode == 1
        if not is_refused:
            ns.run("nft", "delete", "table", "netdev", TABLE)
        assert node.tool("reload").returncode == 0
        cluster.wait_until(lambda: node.vip()["mac_error"] == (
            "File exists" if is_refused else None), "status follows the reload")
    assert has_table(ns) and "mac_refused" not in node.status()["problem_codes"]


@timing.sensitive()
def test_status_warns_while_the_kernel_refuses_the_guard(make_cluster):
    cluster = make_cluster(1, vip={"web": {"mac": MAC}})
    ns = cluster.net.hosts["n1"].ns
    with subprocess.Popen(ns.command("nft", "-i"), stdin=subprocess.PIPE, bufsize=0) as owner:
        owner.stdin.write(f"add table netdev {GUARD} {{ flags owner; }}\n".encode())
        cluster.wait_until(lambda: tables(ns), "another program owns the table")
        cluster.start().wait_agreed("n1")
    assert "mac_unguarded" in cluster["n1"].status()["problem_codes"]
    assert learnt(cluster.net) == {lab.VIPS[0]: MAC}


@timing.sensitive()
def test_the_mac_address_works_on_a_bridge_that_appears_later(make_cluster):
    cluster = make_cluster(1, vip={"web": {"interface": "lan", "mac": MAC}})
    host = cluster.net.hosts["n1"]
    client = cluster.net.hosts[network.CLIENT].ns
    cluster.start()
    cluster.wait_until(lambda: "waiting for it" in cluster["n1"].log_text(), "n1 waits")
    host.ns.ip("link add lan type bridge", "link set eth0 master lan", "link set lan up",
               f"addr add {host.v4}/16 dev lan", f"addr del {host.v4}/16 dev eth0")
    cluster.wait_agreed("n1")
    client.run("ping", "-c1", "-w10", lab.VIPS[0])
    assert known_as(client, lab.VIPS[0]) == [MAC]


@timing.sensitive()
def test_a_node_of_the_earlier_release_takes_the_mac_address_for_the_clusters_own(make_cluster):
    if earlier.missing():
        pytest.skip(earlier.missing())
    cluster = make_cluster(2)
    cluster["n2"].programs = earlier.programs()
    cluster["n1"].write_config({**cluster.config,
                                "vip": {"web": {**cluster.config["vip"]["web"], "mac": MAC}}})
    cluster.start()
    cluster.settle("n1")
    wait_verified(cluster, "n2", {"n2"})
    assert_no_conflict(cluster, "n1", "n2")
    os.kill(cluster["n1"].engine_pid(), signal.SIGKILL)
    cluster.wait_holder("n2")
    assert_no_conflict(cluster, "n2")

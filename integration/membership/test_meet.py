# SPDX-License-Identifier: MIT
"""The nodes of an open cluster meet wherever a listed pair would."""
import json
import shutil
import subprocess

import pytest

from lab import cluster as lab_cluster, config, network, paths, timing
from lab.cluster import VIP
from lab.members import listed, name_host

VIP6 = "fd77::100"
STATEFUL = """table inet firewall {{
    chain input {{
        type filter hook input priority 0; policy drop
        {first}
        ct state established,related accept
        iif lo accept
        meta l4proto {{ icmp, ipv6-icmp }} accept
    }}
}}
"""
COUNTING = """table inet count {{
    chain output {{
        type filter hook output priority 0
        udp dport 7112 {match} counter
    }}
}}
"""


def firewall(cluster, *names, first=""):
    """Lets in only replies, as most hosts' firewalls do."""
    for name in names:
        cluster.net.hosts[name].ns.run("nft", "-f", "-", stdin=STATEFUL.format(first=first))


def count_sent(cluster, name, match):
    """Returns a function that counts the matching datagrams that the host has sent since."""
    ns = cluster.net.hosts[name].ns
    ns.run("nft", "-f", "-", stdin=COUNTING.format(match=match))

    def count():
        items = json.loads(ns.run("nft", "-j", "list", "table", "inet", "count"))["nftables"]
        return items[-1]["rule"]["expr"][-1]["counter"]["packets"]
    return count


def add_private_network(cluster):
    """Gives each host eth1 with 10.1.0.N, and drops all UDP on the VIP's link."""
    switch = cluster.net.switch
    switch.ip("link add br1 type bridge forward_delay 0", "link set br1 up")
    for name in cluster.nodes:
        ns = cluster.net.hosts[name].ns
        switch.ip(f"link add {name}-p type veth peer name eth1 netns {ns.name}",
                  f"link set {name}-p master br1 up")
        ns.ip("link set eth1 up", f"addr add 10.1.0.{name[1:]}/24 dev eth1")
        ns.sysctl(net__ipv4__conf__all__rp_filter=1)
    cluster.net.rules.append('iifname { "n1", "n2" } meta l4proto udp drop')
    cluster.net.apply()


@pytest.mark.parametrize("names", [["n1"], ["n1", "n2", "n3"]], ids=("holder", "all"))
@pytest.mark.main_path
def test_nodes_meet_through_stateful_firewalls(make_open, names):
    cluster = make_open(3)
    firewall(cluster, *names)
    cluster.start("n1", "n2").settle("n1")
    cluster.start("n3").settle("n1")
    cluster["n1"].stop_cleanly()
    cluster.wait_until(lambda: len(cluster.holders() - {"n1"}) == 1, "a standby holds")
    cluster.assert_no_overlap(beyond_ms=5)


@timing.sensitive()
def test_they_do_so_in_ipv6_although_the_kernel_prefers_another_source(make_open):
    cluster = make_open(2, vip={"web": {"address": [VIP6]}})
    firewall(cluster, "n1", "n2")
    for number, name in enumerate(cluster.nodes, 1):
        host = cluster.net.hosts[name]
        host.ns.ip(f"addr del {host.v4}/16 dev eth0",
                   f"addr add fd77::9:{number}/128 dev eth0 nodad",
                   f"route add fd77::/112 dev eth0 src fd77::9:{number}")
    cluster.start().settle("n1", VIP6)
    assert listed(cluster["n1"])["n2"]["addresses"] == ["fd77::2"]
    cluster.assert_no_overlap(VIP6)


def test_they_do_so_without_broadcasts_when_only_one_side_has_a_seed(make_open):
    cluster = make_open(3, broadcasts=False, join=["10.77.0.1"])
    firewall(cluster, *cluster.nodes)
    cluster.start().settle("n1")
    cluster.assert_no_overlap()


@pytest.mark.two_holders("nodes that cannot meet start together", unhealed=True)
@timing.sensitive()
def test_a_closed_port_stays_closed_and_another_key_opens_nothing(make_open):
    cluster = make_open(3)
    cluster["n3"].write_key(lab_cluster.keygen())
    firewall(cluster, "n1", "n2", first="udp dport 7112 drop")
    to_n1 = count_sent(cluster, "n2", "ip daddr 10.77.0.1")
    to_n3 = count_sent(cluster, "n1", "ip daddr 10.77.0.3")
    cluster.start().wait_until(to_n1, "n2 calls n1")
    cluster.quiet(1, lambda: "n2" not in listed(cluster["n1"]))
    assert to_n1() <= 1 + 4 * cluster["n2"].status()["uptime_ms"] / 1000 + 1
    assert to_n3() == 0


def test_a_node_calls_the_host_that_answers_for_the_vip(make_open):
    cluster = make_open(2)
    cluster.net.rules.append("ip daddr 255.255.255.255 drop")
    cluster.net.apply()
    cluster.start("n1").wait_holder("n1")
    cluster.start("n2").settle("n1")
    cluster.assert_no_overlap()


@timing.sensitive()
def test_heartbeats_take_the_way_to_the_seed_and_broadcasts_do_not(make_open):
    cluster = make_open(2)
    cluster["n2"].write_config({**cluster.config, "join": ["10.1.0.1"]})
    add_private_network(cluster)
    broadcasts = [count_sent(cluster, name, 'oifname "eth1" ip daddr 255.255.255.255')
                  for name in cluster.nodes]
    cluster.start().settle("n1")
    for name, other in (("n1", "n2"), ("n2", "n1")):
        assert listed(cluster[other])[name]["addresses"] == [f"10.77.0.{name[1]}",
                                                             f"10.1.0.{name[1]}"]
    assert [count() for count in broadcasts] == [0, 0]
    cluster.assert_no_overlap()


@timing.sensitive()
def test_a_routed_vip_has_one_holder_when_a_name_leads_to_the_seed(make_open):
    cluster = make_open(2, join=["seed.test"], vip={"web": {"interface": "lo"}})
    add_private_network(cluster)
    hosts = cluster.directory / "hosts"
    hosts.write_text("10.1.0.1 seed.test\n")
    for name, node in cluster.nodes.items():
        cluster.net.hosts[name].ns.ip("route add default via 10.77.0.200")
        name_host(node, name, hosts)
    cluster.start().wait_agreed("n1")
    assert "-> holding" not in cluster["n2"].log_text()


def test_a_node_that_stopped_and_lost_its_state_is_called(make_open):
    cluster = make_open(2, broadcasts=False)
    cluster["n2"].write_config({**cluster.config, "join": ["10.77.0.1"]})
    cluster.start().settle("n1")
    cluster["n2"].stop_cleanly()
    shutil.rmtree(cluster["n2"].state)
    cluster["n2"].write_config(cluster.config)
    cluster.start("n2").settle("n1", seconds=15)  # the round that calls every node takes 30 s


@timing.sensitive()
def test_an_address_in_the_network_of_the_vip_replaces_another(make_open):
    cluster = make_open(2, vip={"web": {"interface": "eth0"}})
    host = cluster.net.hosts["n2"]
    host.ns.ip(f"addr del {host.v4}/16 dev eth0", "addr add 192.168.9.2/24 dev eth0")
    host.ns.sysctl(net__ipv4__conf__all__rp_filter=1)
    cluster.start("n1").wait_holder("n1")
    cluster.start("n2").wait_until(lambda: listed(cluster["n2"]), "n2 runs")
    host.add_address(f"{host.v4}/16")
    cluster.settle("n1")
    assert listed(cluster["n1"])["n2"]["addresses"] == [host.v4]


@timing.sensitive()
def test_a_holder_that_is_renumbered_keeps_the_vip(make_open):
    cluster = make_open(2).start()
    cluster.settle("n1")
    host = cluster.net.hosts["n1"]
    host.ns.sysctl(net__ipv4__conf__eth0__promote_secondaries=1)
    host.ns.ip("addr add 10.77.0.51/16 dev eth0", f"addr del {host.v4}/16 dev eth0")
    cluster.wait_until(lambda: listed(cluster["n2"])["n1"]["addresses"] == ["10.77.0.51"],
                       "n2 has the new address")
    cluster.quiet(0.4, lambda: "n2" not in cluster.holders())
    assert "n2" not in cluster.watch.intervals(VIP)
    timing.assert_below(cluster.max_gap_ms(), 20)


@timing.sensitive()
def test_a_burst_of_joins_leaves_the_holder_alone(make_open):
    cluster = make_open(8, interval="200ms").start("n1")
    cluster.wait_holder("n1")
    cluster.start(*list(cluster.nodes)[1:]).settle("n1")
    assert cluster.changes() == 1
    network.kill([cluster["n1"].engine_pid()])  # each node got a last will when it joined
    for name in list(cluster.nodes)[1:]:
        cluster.wait_alive(name, "n1", "left")


@pytest.mark.long
def test_status_reports_a_silent_and_a_missing_join_until_the_remedy(make_open):
    cluster = make_open(2, broadcasts=False, vip={"web": {"interface": "lo"}})
    cluster.net.hosts["n1"].add_address("10.77.9.1/16")
    cluster.net.hosts["n2"].ns.ip("route add default via 10.77.0.200")
    cluster["n1"].write_config({**cluster.config, "join": ["10.77.9.1", "10.77.0.9"]})
    cluster.start()
    for name, code in (("n1", "join_unanswered"), ("n2", "join_missing")):
        cluster.wait_until(lambda: code in (cluster[name].status() or {}).get("problem_codes", []),
                           f"{name} reports {code}")
    join = cluster["n1"].status()["join"]
    assert (join["self"], join["silent"]) == (["10.77.9.1"], ["10.77.0.9"])
    for node in cluster.nodes.values():
        node.write_config({**cluster.config, "join": ["10.77.9.1", "10.77.0.2"]})
        assert node.tool("reload").returncode == 0
    cluster.wait_agreed("n1")
    cluster.wait_until(lambda: not any(cluster[name].status()["problems"] for name in ("n1", "n2")),
                       "no problem is left")


@pytest.mark.parametrize("changes, is_noted", [
    ({}, True), ({"join": ["10.77.0.2"]}, False),
    ({"node": {"n2": {"address": "10.77.0.2"}}}, False),
    ({"vip": {"web": {"address": VIP, "interface": "eth0"}}}, False)],
    ids=("alone", "join", "list", "link"))
def test_the_check_of_a_configuration_notes_a_routed_vip_without_seeds(tmp_path, changes, is_noted):
    file = tmp_path / "vipgossip.conf"
    file.write_text(config.text({"cluster": "lab",
                                 "vip": {"web": {"address": VIP, "interface": "lo"}}, **changes}))
    done = subprocess.run([paths.DAEMON, "-t", "-c", file], capture_output=True, text=True,
                          timeout=10, check=False)
    assert done.returncode == 0
    assert ("only by broadcast" in done.stdout + done.stderr) == is_noted

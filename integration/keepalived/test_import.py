# SPDX-License-Identifier: MIT
"""`vipgossip import` on each host: what it reads from the host, and the cluster that results."""
import re

import pytest

from lab import cluster as lab_cluster
from lab import parity, timing

VIP = lab_cluster.VIP
SECOND = "10.77.0.101"
FLOATING = "203.0.113.9"
ROUTE = "virtual_routes { 10.200.0.0/16 via %s }"
PEER = "unicast_peer { 10.66.0.2 }"


def instance(address, interface="eth0", inside="", number=51):
    return (f"vrrp_instance v{number} {{\ninterface {interface}\nvirtual_router_id {number}\n"
            f"advert_int 0.2\nvirtual_ipaddress {{\n{address}\n}}\n{inside}\n}}\n")


def convert(node, text, code=0):
    """Makes the result the node's configuration. Returns all that import printed."""
    file = node.directory / "keepalived.conf"
    file.write_text(text)
    done = parity.run_import_on(node.host, file)
    assert done.returncode == code, done.stderr
    own = f'key_file = "{node.key}"\ncontrol_socket = "{node.socket}"\nstate_dir = "{node.state}"'
    node.file.write_text(re.sub("^key_file = .*", own, done.stdout, flags=re.M))
    return done.stdout + done.stderr


def start(cluster, *texts):
    for (name, node), text in zip(cluster.nodes.items(), texts):
        convert(node, text)
        node.start("-n", name)


def peers(node):
    return {one["name"]: one["config"] for one in (node.status() or {}).get("nodes", [])
            if not one["self"]}


@pytest.fixture
def node(make_cluster):
    """A host with eth0 and eth2, on which no daemon runs."""
    cluster = make_cluster(1)
    parity.add_second_switch(cluster.net)
    return cluster["n1"]


def test_the_addresses_of_the_host_decide_the_source(node):
    node.host.ns.ip("addr add 10.88.0.100/24 dev eth0 label eth0:vip")  # keepalived is master
    assert "source =" not in convert(node, instance(f"{VIP}/16", inside=ROUTE % "10.77.0.254"))
    assert "source =" in convert(node, instance("10.88.0.100/24", inside=ROUTE % "10.88.0.254"))
    assert "source =" not in convert(node, instance("10.88.0.100/24"))
    node.host.ns.ip("addr flush dev eth0 scope global")
    assert "source =" in convert(node, instance("10.88.0.100/24 dev eth0", "eth2"))
    assert "MASQUERADE" in convert(node, instance("10.88.0.100/24 dev eth0", "eth2",
                                                  ROUTE % "10.66.0.254"), 1)


def test_an_address_that_may_be_routed_to_the_holder_is_reported(node):
    convert(node, instance(f"{VIP} dev eth0", "eth2", PEER))
    convert(node, instance(FLOATING))
    convert(node, instance(FLOATING, inside="unicast_peer { 10.77.0.2 }"))
    convert(node, instance(f"{FLOATING} dev lo", "eth2", PEER))
    for text in (instance(f"{FLOATING}/32 dev eth0", "eth2", PEER),
                 instance(FLOATING, inside="unicast_peer { 192.0.2.77 }")):
        assert 'set interface = "lo"' in convert(node, text, 1)


def test_an_interface_of_vrrp_with_only_a_link_local_address_is_reported(node):
    node.host.ns.ip("addr flush dev eth2 scope global")
    assert "heartbeats cannot use" in convert(node, instance("fe80::1/64", "eth2"), 1)


@pytest.mark.parametrize("device", ("eth0", "lo"))
@pytest.mark.main_path
@timing.sensitive()
def test_hosts_meet_on_the_interface_of_vrrp(make_cluster, device):
    cluster = make_cluster(2)
    parity.add_second_switch(cluster.net)
    for one in cluster.nodes.values():
        one.host.ns.ip("addr flush dev eth0 scope global")
    start(cluster, *(instance(f"{VIP} dev {device}", "eth2", f"priority {priority}")
                     for priority in (150, 100)))
    cluster.wait_until(lambda: peers(cluster["n2"]) == {"n1": "same"}, "the hosts have met")
    cluster.wait_until(lambda: parity.places(cluster.net, VIP) == {f"n1 {device}"}, "n1 holds")
    cluster.wait_until(lambda: cluster["n1"].status()["problems"] == [], "n1 has no problem")
    cluster["n1"].stop()
    cluster.wait_until(lambda: parity.places(cluster.net, VIP) == {f"n2 {device}"}, "n2 holds")


@pytest.mark.parametrize("public", ("10.77.0.2/16", "5.0.0.2/24"))
@timing.sensitive()
def test_paths_do_not_cross_if_one_host_has_a_vip_on_the_interface_of_vrrp(make_cluster, public):
    cluster = make_cluster(2)
    parity.add_second_switch(cluster.net)
    cluster["n2"].host.ns.ip("addr flush dev eth0 scope global")
    cluster["n2"].host.ns.ip(f"addr add {public} dev eth0")
    for one in cluster.nodes.values():
        with one.host.ns.inside(), open("/proc/sys/net/ipv4/conf/all/rp_filter", "w") as file:
            file.write("1")
    web = instance(f"{VIP}/16 dev eth0", "eth2")
    start(cluster, web, web + instance("10.66.0.100/24", "eth2", number=52))
    cluster.wait_until(lambda: [peers(one) for one in cluster.nodes.values()]
                       == [{"n2": "same"}, {"n1": "same"}], "the hosts hear each other")


@timing.sensitive()
def test_hosts_may_have_different_instances_and_other_pairs_are_not_listed(make_cluster):
    cluster = make_cluster(4)
    web, db = instance(VIP), instance(SECOND, number=52)
    start(cluster, web, web + db, db, instance(f"{SECOND}\n10.77.0.102", number=52))
    wanted = {"n1": {"n2": "same"}, "n2": {"n1": "same", "n3": "same", "n4": "differs"},
              "n3": {"n2": "same", "n4": "differs"}}
    cluster.wait_until(lambda: {name: peers(cluster[name]) for name in wanted} == wanted,
                       f"the nodes list {wanted}")
    cluster.wait_until(lambda: cluster["n1"].status()["problems"] == [], "n1 has no problem")

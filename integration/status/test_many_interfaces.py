# SPDX-License-Identifier: MIT
"""A host's VIPs can be on 32 interfaces, and status reports those that do not fit."""
from lab import config

LIMIT = 32


def addresses(interface_count):
    """Returns one address on eth0, and one on each further interface."""
    return ["10.77.0.100", *(f"10.18.{number}.100" for number in range(1, interface_count))]


def add_networks(host, numbers):
    host.ns.ip(*(line for number in numbers for line in (
        f"link add lan{number} up type veth peer name end{number}", f"link set end{number} up",
        f"address add 10.18.{number}.1/24 dev lan{number}")))


def test_an_address_beyond_the_last_interface_is_reported_until_it_is_removed(make_cluster):
    cluster = make_cluster(1, min_nodes=1, vip={"web": {"address": addresses(LIMIT + 1)}})
    node = cluster["n1"]
    add_networks(node.host, range(1, LIMIT + 1))
    cluster.start().settle("n1")
    status = node.status()
    assert status["problem_codes"] == ["too_many_interfaces"]
    assert status["misplaced_addresses"] == {"web": f"10.18.{LIMIT}.100"}

    node.write_config(config.merge(cluster.config, {"vip": {"web": {"address": addresses(LIMIT)}}}))
    assert node.tool("reload").returncode == 0
    cluster.wait_until(lambda: node.status()["status"] == "ok", "status is OK")


def test_a_vip_whose_network_appears_beyond_the_last_interface_disturbs_no_other(make_cluster):
    """The two VIPs without a network share the last entry of the keeper's table."""
    cluster = make_cluster(1, min_nodes=1, vip={
        "web": {"address": addresses(LIMIT - 1)}, "late": {"address": "10.18.50.100"},
        "never": {"address": "10.18.51.100"}})
    node = cluster["n1"]
    add_networks(node.host, range(1, LIMIT - 1))
    cluster.start().wait_holder("n1")
    add_networks(node.host, [50])
    cluster.quiet(3, lambda: cluster.holders() == {"n1"})
    assert node.vip("late")["link"] == node.vip("never")["link"] != node.vip("web")["link"]
    node.stop_cleanly()

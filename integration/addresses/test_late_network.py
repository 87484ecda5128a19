# SPDX-License-Identifier: MIT
"""What comes later than the daemon: the network of a VIP, its interface, the node's own address."""
import contextlib
import json
import os
import signal

import pytest

from lab import config, network, paths, safety, timing

LATE = "10.88.0.100"


def problem(cluster, text, name="n1"):
    """Until `vipgossip status` on that node says so."""
    cluster.wait_until(lambda: text in cluster[name].tool("status").stdout, f"{name} says: {text}")


def late_vip(**more):
    return {"late": {"address": [LATE], **more}}


@pytest.mark.parametrize("mode", ("available", "quorum"))
@timing.sensitive()
def test_a_vip_waits_for_its_network_and_the_others_do_not(make_cluster, mode):
    cluster = make_cluster(3, vip=late_vip(mode=mode))
    cluster.start()
    cluster.settle("n1")
    problem(cluster, f"no connected network contains {LATE}")
    assert cluster["n1"].vip("late")["link"] == "no network"
    assert cluster["n1"].vip("late")["interface"] is None
    assert "vip late: standby -> claiming" not in cluster["n1"].log_text()
    cluster.net.hosts["n2"].add_address("10.88.0.2/24")
    cluster.wait_holder("n2", LATE)  # the others have no place for it, and vote
    cluster.net.hosts["n1"].add_address("10.88.0.1/24")
    cluster.wait_holder("n1", LATE)
    assert cluster["n1"].vip("late")["interface"] == "eth0"
    safety.require(cluster.dual_ms(LATE) < 5 if mode == "available" else cluster.dual_ms(LATE) == 0)
    assert cluster.changes() == 1


@pytest.mark.main_path
def test_a_vip_waits_for_an_interface_that_is_not_there_yet(make_cluster):
    """A VPN, a USB network card."""
    cluster = make_cluster(1, vip=late_vip(interface="tun7"))
    ns = cluster.net.hosts["n1"].ns
    cluster.start()
    cluster.settle("n1")
    problem(cluster, "there is no interface tun7")
    ns.ip("link add tun7 type veth peer name far7", "link set far7 up", "link set tun7 up")
    cluster.wait_holder("n1", LATE)


@timing.sensitive()
def test_a_node_that_is_no_candidate_needs_no_network_of_the_vip(make_cluster):
    """As one in another subnet, which votes and passes on what it hears."""
    cluster = make_cluster(2, vip=late_vip(nodes=["n1"]))
    cluster.net.hosts["n1"].add_address("10.88.0.1/24")
    cluster.start()
    cluster.settle("n1")
    cluster.wait_holder("n1", LATE)
    cluster.wait_until(lambda: cluster["n2"].status()["problems"] == [], "n2 has no problem")
    assert "waiting" not in cluster["n2"].log_text()


@timing.sensitive()
def test_a_reload_while_the_network_is_gone_moves_nothing(make_cluster):
    """It found no interface, and in mode quorum another one is refused."""
    cluster = make_cluster(1, vip={"web": {"mode": "quorum"}})
    cluster.start()
    cluster.settle("n1", seconds=25)
    ns = cluster.net.hosts["n1"].ns
    ns.ip("route del 10.77.0.0/16 dev eth0")
    done = cluster["n1"].tool("reload")
    assert done.returncode == 0, done.stderr
    ns.ip("route add 10.77.0.0/16 dev eth0 src 10.77.0.1")
    assert cluster["n1"].tool("reload").returncode == 0
    cluster.quiet(1, lambda: cluster.holders() == {"n1"})
    assert cluster["n1"].vip()["interface"] == "eth0"
    assert cluster.changes() == 1


@contextlib.contextmanager
def without_address(cluster, name="n1"):
    """Until the end of the block the host has none of its own."""
    host = cluster.net.hosts[name]
    host.ns.ip(f"addr del {host.v4}/16 dev eth0")
    yield
    host.add_address(f"{host.v4}/16")


@pytest.mark.parametrize("arguments", ([], ["-n", "n1"]))
@timing.sensitive()
def test_a_node_waits_for_its_own_address_and_says_so(make_cluster, arguments):
    cluster = make_cluster(2)
    cluster.start("n2")
    with without_address(cluster):
        cluster["n1"].start(*arguments)
        problem(cluster, f"waits for {'10.77.0.1' if arguments else 'the address of a'}")
        status = cluster["n1"].status()
        assert status["node"] == ("n1" if arguments else None)
        assert status["status"] == "warning"
        with safety.critical():
            cluster.quiet(1.5, lambda: cluster["n1"].process.poll() is None)
    cluster.settle("n1")
    assert cluster["n1"].status()["waits_for"] is None
    cluster["n1"].stop_cleanly()


@timing.sensitive()
def test_a_daemon_that_waits_stops_in_order_and_says_what_it_cannot_do(make_cluster):
    cluster = make_cluster(1)
    node = cluster["n1"]
    with without_address(cluster):
        node.start()
        problem(cluster, "waits for the address")
        for command, text in (("drain", "no node address"), ("reload", "restart")):
            done = node.tool(command)
            assert done.returncode == 1 and text in done.stderr
        network.kill([node.process.pid], signal.SIGHUP)
        cluster.wait_until(lambda: "restart vipgossipd instead" in node.log_text(), "it says how")
        pids = node.pids()
        node.stop_cleanly()
        safety.require(network.wait_gone(pids))
        assert not os.path.exists(node.socket)


@safety.critical()
def test_a_daemon_that_waits_leaves_no_address_of_an_earlier_run(make_cluster):
    cluster = make_cluster(2, vip={"web": {"kernel_lease": "off"}})
    cluster.start("n1")
    cluster.wait_holder("n1")
    cluster["n1"].kill()
    with without_address(cluster):
        cluster["n1"].start()
        cluster.wait_holder(None)


@timing.sensitive()
def test_addresses_of_two_nodes_are_a_mistake_that_names_both(make_cluster):
    cluster = make_cluster(2)
    cluster["n1"].write_config(config.merge(cluster.config, {"node": {"n2": {
        "address": ["fd77::1"]}}}))
    cluster.start("n1")
    cluster["n1"].assert_exit(2)
    assert "several nodes: n1, n2" in cluster["n1"].log_text()


@pytest.mark.parametrize("is_late", (False, True))
@timing.sensitive()
def test_an_interface_may_be_named_by_another_name_of_it(make_cluster, is_late):
    cluster = make_cluster(1, vip=late_vip(interface="enp7s0"))
    ns = cluster.net.hosts["n1"].ns
    other_name = "link property add dev eth0 altname enp7s0"
    if not is_late:
        ns.ip(other_name)
    cluster.start()
    cluster.settle("n1")
    if is_late:
        problem(cluster, "there is no interface enp7s0")
        ns.ip(other_name)
    cluster.wait_holder("n1", LATE)
    assert cluster["n1"].vip("late")["interface"] == "eth0"
    assert cluster["n1"].tool("reload").returncode == 0
    cluster.quiet(1, lambda: cluster.holders(LATE) == {"n1"})
    assert cluster.changes(LATE) == 1
    said = ns.run(str(paths.TOOL), "doctor", "--json", "-c", str(cluster["n1"].file), check=False)
    lines = {line["name"]: line for line in json.loads(said)["checks"]}
    for name in ("interface", "arp_ignore", "rp_filter", "ipv6"):
        assert lines[name]["result"] == "ok", lines[name]
    assert "on eth0" in lines["route"]["detail"]  # and its network is nowhere


@pytest.mark.parametrize("more", ({}, {"interface": "eth0"}), ids=("by route", "named"))
@timing.sensitive()
def test_a_node_that_loses_the_network_is_no_standby_and_holds_only_as_the_last(make_cluster, more):
    """The heartbeats use another network, as with a private link and an expired DHCP lease."""
    cluster = make_cluster(2, vip=late_vip(**more))
    n1, n2 = (cluster.net.hosts[name] for name in ("n1", "n2"))
    n1.add_address("10.88.0.1/24")
    n2.add_address("10.88.0.2/24")
    cluster.start().wait_holder("n1", LATE)
    cluster.wait_until(lambda: cluster["n1"].vip("late")["standbys"] == 1, "n2 is a standby")
    for name, host, address in (("n2", n2, "10.88.0.2/24"), ("n1", n1, "10.88.0.1/24")):
        host.ns.ip(f"addr del {address} dev eth0")
        problem(cluster, f"no connected network contains {LATE}", name)
    assert cluster["n2"].tool("reload").returncode == 0
    assert cluster["n2"].vip("late")["link"] == "no network"
    assert cluster["n1"].vip("late")["standbys"] == 0 and cluster.holders(LATE) == {"n1"}
    n2.add_address("10.88.0.2/24")
    cluster.wait_holder("n2", LATE)
    assert cluster.changes(LATE) == 2


def test_a_node_without_ipv6_is_no_standby_of_a_dual_stack_vip(make_cluster):
    cluster = make_cluster(2, vip={"web": {"address": ["10.77.0.100", "fd77::100"]}})
    ns = cluster.net.hosts["n2"].ns

    def wait_standbys(count):
        cluster.wait_until(lambda: cluster["n1"].vip()["standbys"] == count, f"{count} standbys")

    ns.sysctl(net__ipv6__conf__eth0__disable_ipv6=1)
    cluster.start().wait_holder("n1")
    problem(cluster, "IPv6 is disabled on eth0", "n2")
    wait_standbys(0)
    ns.run(*cluster["n2"].status()["problem_remedies"][0].split("'")[1].split())
    wait_standbys(1)
    ns.sysctl(net__ipv6__conf__eth0__disable_ipv6=1)
    wait_standbys(0)

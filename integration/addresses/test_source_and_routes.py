# SPDX-License-Identifier: MIT
"""What goes along with a VIP: its use as a source address, and its routes."""
import signal
import time

import pytest

from lab import config, network, safety, timing

VIP = "10.77.0.100"
VIP6 = "fd77::100"
NETWORK, PLAIN, NETWORK6 = "203.0.113.0/24", "198.18.0.0/15", "2001:db8:9::/48"
INSIDE = {NETWORK: "203.0.113.7", PLAIN: "198.18.0.7", NETWORK6: "2001:db8:9::7"}
GATEWAY, GATEWAY6 = "10.77.0.200", "fd77::200"
ROUTES = (f"{NETWORK} via {GATEWAY} src {VIP}", f"{PLAIN} via {GATEWAY} metric 7",
          f"{NETWORK6} via {GATEWAY6} src {VIP6}")
# What the kernel may need beyond a lifetime of 2 s.
LIFETIME_SECONDS = 40


def uses(cluster, name, wanted):
    """Has the host a route to that network, and by which source? None: it has none."""
    host = cluster.net.hosts[name]
    family = ("-6",) if ":" in wanted else ()
    for line in host.ns.run("ip", *family, "route", "get", INSIDE[wanted],
                            check=False).splitlines():
        words = line.split()
        if "via" in words:
            return words[words.index("src") + 1]
    return None


def routed(cluster):
    """The hosts that have a route, by network."""
    return {wanted: {name for name in cluster.nodes if uses(cluster, name, wanted)}
            for wanted in INSIDE}


@pytest.fixture
def routers(make_cluster):
    """Two nodes with a VIP that has routes; n1 holds it."""
    cluster = make_cluster(2, interval="1s", vip={"web": {"address": [VIP, VIP6],
                                                          "route": ROUTES}})
    cluster.start()
    cluster.settle("n1", seconds=40)
    return cluster


def wait_routed(cluster, name, wanted=tuple(INSIDE), seconds=40):
    names = set() if name is None else {name}
    cluster.wait_until(lambda: all(routed(cluster)[one] == names for one in wanted),
                       f"{wanted} on {name or 'nobody'}: {routed(cluster)}", seconds)


# Source.


@timing.sensitive(stall_ms=100)
def test_the_kernel_chooses_a_vip_as_source_only_where_it_may(make_cluster):
    """On a NAT gateway say, whose outside interface has no address but the VIP."""
    cluster = make_cluster(1, interval="1s", vip={"web": {"interface": "out0"}})
    ns = cluster.net.hosts["n1"].ns
    cluster.net.hosts["n1"].add_interface("out0", "10.77.1.1")
    ns.ip("addr flush dev out0")

    def source():
        ns.ip(f"route replace {NETWORK} dev out0")
        words = ns.run("ip", "route", "get", INSIDE[NETWORK]).split()
        return words[words.index("src") + 1]

    cluster.start()
    cluster.wait_holder("n1", seconds=40)
    assert source() == "10.77.0.1"
    for may, wanted in ((True, VIP), (False, "10.77.0.1")):
        cluster["n1"].write_config(config.merge(cluster.config, {"vip": {"web": {"source": may}}}))
        assert cluster["n1"].tool("reload").returncode == 0
        cluster.wait_until(lambda: cluster.holders() and source() == wanted, f"{wanted} is chosen")
        time.sleep(3)  # longer than a lifetime: it is renewed as what it is
        assert source() == wanted
        assert cluster["n1"].vip()["state"] == "holding"


@pytest.mark.main_path
@timing.sensitive()
def test_the_routes_of_a_source_lead_out_from_it(make_cluster):
    cluster = make_cluster(1, interval="1s", vip={"web": {
        "source": True, "route": [f"{NETWORK} via {GATEWAY}"]}})
    cluster.start()
    cluster.wait_agreed("n1", seconds=40)  # routes come after the address, and before this
    assert uses(cluster, "n1", NETWORK) == VIP


# Routes.


@pytest.mark.main_path
@timing.sensitive()
def test_routes_come_and_go_with_the_vip(routers):
    wait_routed(routers, "n1")
    assert uses(routers, "n1", NETWORK) == VIP and uses(routers, "n1", NETWORK6) == VIP6
    assert uses(routers, "n1", PLAIN) == routers.net.hosts["n1"].v4
    routers["n1"].stop_cleanly()
    assert not any("n1" in names for names in routed(routers).values())
    routers.wait_holder("n2", seconds=40)
    wait_routed(routers, "n2")


@safety.critical()
def test_a_killed_engine_leaves_no_route(routers):
    wait_routed(routers, "n1")
    network.kill([routers["n1"].engine_pid()])
    routers["n1"].assert_exit(1)
    assert not any("n1" in names for names in routed(routers).values())


@pytest.mark.parametrize("all_of_them", [False, True])
@pytest.mark.two_holders("the kernel of a killed holder")
@timing.sensitive()
def test_the_kernel_ends_what_a_killed_keeper_leaves_and_the_next_start_the_rest(routers,
                                                                                 all_of_them):
    wait_routed(routers, "n1")
    if all_of_them:
        routers["n1"].kill()
    else:
        network.kill([routers["n1"].keeper_pid()])
    routers.wait_holder("n2", seconds=LIFETIME_SECONDS)
    wait_routed(routers, "n2", (NETWORK, NETWORK6), seconds=LIFETIME_SECONDS)
    assert uses(routers, "n1", PLAIN)  # no address ties it to the VIP
    with safety.critical():
        routers.wait_until(lambda: not routers["n1"].pids(), "every process has ended", 20)
    routers["n2"].stop()
    routers["n2"].start()
    routers.wait_holder("n2", seconds=40)
    routers["n1"].start()
    routers.wait_until(lambda: "left by an earlier run" in routers["n1"].log_text(),
                       "the start removes it")
    routers.wait_holder("n1", seconds=40)
    wait_routed(routers, "n1")


@pytest.mark.two_holders("the kernel of a frozen holder")
def test_a_frozen_daemon_has_no_route_from_the_vip(routers):
    wait_routed(routers, "n1")
    routers["n1"].kill(signal.SIGSTOP)
    wait_routed(routers, "n2", (NETWORK, NETWORK6), seconds=LIFETIME_SECONDS)
    routers["n1"].kill(signal.SIGCONT)


@timing.sensitive()
def test_a_route_of_another_program_stays_and_is_named(make_cluster):
    cluster = make_cluster(1, interval="1s", vip={"web": {"route": [f"{PLAIN} via {GATEWAY}"]}})
    ns = cluster.net.hosts["n1"].ns
    ns.ip(f"route add {PLAIN} via 10.77.0.9")
    cluster.start()
    cluster.wait_holder("n1", seconds=40)

    told = (f"the route {PLAIN} via {GATEWAY} of VIP web is missing on n1: "
            "another route has the same metric")

    def is_missing():
        return told in cluster["n1"].tool("status").stdout.replace("\n  Fix:", ":")

    cluster.wait_until(is_missing, "status says so")
    assert "another route has the same metric" in cluster["n1"].log_text()
    cluster["n1"].write_config(config.merge(cluster.config, {"vip": {"web": {
        "route": [f"{NETWORK} via {GATEWAY}", f"{PLAIN} via {GATEWAY}"]}}}))
    assert cluster["n1"].tool("reload").returncode == 0
    cluster.wait_until(lambda: uses(cluster, "n1", NETWORK), "the route of the new file")
    assert is_missing()
    assert "via 10.77.0.9 " in ns.run("ip", "route", "show", PLAIN)
    ns.ip(f"route del {PLAIN} via 10.77.0.9")
    cluster.wait_until(lambda: uses(cluster, "n1", PLAIN), "the route comes as soon as it can")
    cluster.wait_until(lambda: not is_missing(), "status is content")
    ns.ip(f"route del {PLAIN}")
    cluster.wait_until(lambda: uses(cluster, "n1", PLAIN), "the route is put back")
    assert "another program removed route" in cluster["n1"].log_text()


@timing.sensitive()
def test_a_reload_touches_only_the_routes_that_change(routers):
    wait_routed(routers, "n1")
    changed = config.merge(routers.config, {"vip": {"web": {
        "route": [ROUTES[2], "192.0.2.0/24 dev eth0"]}}})
    routers["n1"].write_config(changed)

    def reload():
        assert routers["n1"].tool("reload").returncode == 0
        routers.wait_until(lambda: "eth0" in ns.run("ip", "route", "show", "192.0.2.0/24"),
                           "the new route")

    ns = routers.net.hosts["n1"].ns
    routers.undisturbed(reload)
    assert not uses(routers, "n1", PLAIN) and not uses(routers, "n1", NETWORK)
    assert uses(routers, "n1", NETWORK6) == VIP6


# Groups.


OUTSIDE = "10.88.0.100"


@pytest.fixture
def gateways(make_cluster):
    """Two routers with an inside and an outside address that belong together; n1 has both."""
    cluster = make_cluster(2, interval="1s", vip={
        "web": {"group": "router"}, "outside": {"address": [OUTSIDE], "group": "router"}})
    for number in (1, 2):
        cluster.net.hosts[f"n{number}"].add_interface("eth1", f"10.88.0.{number}")
    cluster.start()
    wait_both(cluster, "n1")
    return cluster


def wait_both(cluster, name, seconds=40):  # also after a fault of a busy machine
    cluster.wait_until(lambda: cluster.holders() == cluster.holders(OUTSIDE) == {name},
                       f"both addresses on {name}", seconds)
    cluster.wait_until(lambda: all(one["next"] for one in cluster[name].status()["vips"]),
                       "somebody is next for both")


@pytest.mark.parametrize("interface", ["eth0", "eth1"])
@timing.sensitive()
def test_both_addresses_of_a_router_leave_with_either_cable(gateways, interface):
    ns = gateways.net.hosts["n1"].ns
    ns.ip("route add 10.77.0.2/32 dev eth1 metric 9")  # heartbeats go on by the other network
    # Both of n1's interfaces reply to ARP, so n2 may have learnt the one that goes down.
    mac = ns.mac("eth1" if interface == "eth0" else "eth0")
    gateways.net.hosts["n2"].ns.ip(f"neigh replace 10.77.0.1 lladdr {mac} dev eth0")
    ns.ip(f"link set {interface} down")
    gateways.wait_until(lambda: gateways.holders() == gateways.holders(OUTSIDE) == {"n2"},
                        "both addresses on n2", 20)
    assert gateways["n2"].vip("outside")["group"] == "router"
    ns.ip(f"link set {interface} up")
    wait_both(gateways, "n1")


@timing.sensitive()
def test_a_drain_for_one_vip_takes_its_group_along(gateways):
    assert gateways["n1"].tool("drain", "--vip", "outside").returncode == 0
    wait_both(gateways, "n2")
    assert gateways["n1"].tool("undrain", "--vip", "outside").returncode == 0
    wait_both(gateways, "n1")

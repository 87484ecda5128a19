# SPDX-License-Identifier: MIT
"""VIPs on lo that BIRD or FRR announces, judged by a client behind the router. The long ones are
run by `scripts/test --long routed`."""
import json
import shutil
import subprocess
import time

import pytest

from lab import client, earlier, paths, roots, routed, timing
from lab.routed import VIP, VIP6

# Far below the router's hold time, and generous for a busy machine.
OUTAGE_MS = 3000

pytestmark = pytest.mark.skipif(shutil.which("bird") is None, reason="bird2 is not installed")
needs_frr = pytest.mark.skipif(not (routed.FRR / "bgpd").exists(), reason="frr is not installed")
needs_root = pytest.mark.skipif(roots.missing() is not None, reason=f"{roots.missing()}")
speakers = pytest.mark.parametrize("speaker", [
    "bird", pytest.param("frr", marks=needs_frr),
    *(pytest.param(name, marks=needs_root) for name in routed.NEWER)])


def start(make_cluster, speaker="bird", nodes=2, old=(), **changes):
    cluster = make_cluster(nodes, services=True, **changes)
    net = routed.Routed(cluster, speaker)
    for name in old:
        cluster[name].programs = earlier.programs()
    cluster.start()
    cluster.wait_agreed("n1")
    net.wait_sessions()
    net.wait_routed_to("n1")
    return cluster, net


def move(net, action, to):
    """Clients of both families end up at that node, and soon."""
    clients = [client.Client(net.lab.net, address) for address in (VIP, VIP6)]
    net.lab.closers.extend(one.close for one in clients)
    time.sleep(0.2)
    action()
    net.wait_routed_to(to)
    time.sleep(0.3)
    for address, one in zip((VIP, VIP6), clients):
        report = one.stop()
        print(f"{address} to {to}: outage {report.outage_ms:.0f} ms")
        assert report.answered_by()[-1] == to
        timing.assert_below(report.outage_ms, OUTAGE_MS)


def wait_verified(cluster, by, key="verified_by"):
    cluster.wait_until(lambda: cluster["n1"].vip()[key] == by, f"{key} is {by}", 40)


@timing.sensitive()
def test_a_failover_does_not_wait_for_the_hold_time(make_cluster):
    cluster, net = start(make_cluster)
    wait_verified(cluster, ["n2"])
    move(net, lambda: net.power_off("n1"), "n2")
    for address in (VIP, VIP6):
        meds = net.meds(address)
        assert meds["n2"] < meds["n1"]


@timing.sensitive()
def test_the_metric_lasts_for_a_tenure_and_its_routes_leave_nothing(make_cluster):
    cluster = make_cluster(1, vip={"web": {"address": [VIP, VIP6], "interface": "lo"}})
    node, ns = cluster["n1"], cluster.net.hosts["n1"].ns

    def routes():
        return {(route["dst"], route.get("prefsrc"), route["metric"]) for family in ("-4", "-6")
                for route in ns.json(family, "route", "show", "table", "all", "proto", "118")}

    def kernel_routes():
        """The kernel's own route to an IPv6 address on lo would outlive the address."""
        return ns.json("-6", "route", "show", "table", "main", "root", "fd09::/64")

    def wait_metric(metric, *addresses):
        def is_shown():
            on_lo = {(one["local"], one["metric"])
                     for one in ns.json("addr", "show", "lo")[0]["addr_info"] if "metric" in one}
            return (on_lo == {(address, metric) for address in addresses}
                    and routes() == {(address, address, metric) for address in addresses})
        cluster.wait_until(is_shown, f"{addresses} and their routes have the metric {metric}")
        cluster.wait_until(lambda: not kernel_routes(), "table main has no route to the VIP", 1)
        assert not any(one.get("noprefixroute")
                       for one in ns.json("addr", "show", "lo")[0]["addr_info"])

    cluster.start()
    wait_metric(16777214, VIP, VIP6)
    ns.ip(f"addr del {VIP6}/128 dev lo", f"route del {VIP}")
    wait_metric(16777214, VIP, VIP6)
    cluster.config["vip"]["web"]["address"] = ["10.9.9.10", "fd09::10"]
    node.write_config(cluster.config)
    assert node.tool("reload").returncode == 0
    wait_metric(16777214, "10.9.9.10", "fd09::10")
    cluster.wait_until((node.state / "epoch").exists, "the epoch is stored")
    node.kill()
    assert not kernel_routes()
    cluster.start()
    wait_metric(16777213, "10.9.9.10", "fd09::10")
    node.stop_cleanly()
    assert routes() == set() and not kernel_routes()


@pytest.mark.long
@speakers
@pytest.mark.parametrize("vip", [{}, {"mode": "quorum"}], ids=["available", "quorum"])
def test_each_new_holder_wins_in_both_directions(make_cluster, speaker, vip):
    cluster, net = start(make_cluster, speaker, nodes=3, vip={"web": vip})
    for _ in range(3):
        move(net, lambda: net.power_off("n1"), "n2")
        net.power_on("n1")
        cluster.wait_agreed("n1")
        net.wait_routed_to("n1")
        move(net, lambda: cluster["n1"].tool("drain"), "n2")
        cluster.wait_until(lambda: list(net.meds()) == list(net.meds(VIP6)) == ["n2"],
                           "n1 has withdrawn its routes", 60)
        move(net, lambda: net.power_off("n2"), "n3")
        net.power_on("n2")
        cluster["n1"].tool("undrain")
        cluster.wait_agreed("n1")
        net.wait_routed_to("n1")


@pytest.mark.long
@speakers
def test_renewals_cause_no_updates_and_a_former_holder_reaches_the_vip(make_cluster, speaker):
    # With a short interval, a stall of the machine would remove the address and add it again.
    cluster, net = start(make_cluster, speaker, interval="1s")
    cluster.wait_until(lambda: net.meds() == net.meds(VIP6) == {"n1": 16777214}, "the MED is set")
    updates = net.updates()
    # FRR repeats each of the two routes once, when it applies its route maps 5 s after its start.
    cluster.quiet(6, lambda: 0 < net.updates() <= updates + 2)
    move(net, lambda: cluster["n1"].tool("drain"), "n2")
    for address in (VIP, VIP6):
        assert "gateway" in cluster.net.hosts["n1"].ns.json("route", "get", address)[0]


@pytest.mark.long
@speakers
def test_the_metric_survives_a_restart_of_all_nodes(make_cluster, speaker):
    """n2 comes back alone, while the router still has the route of n1."""
    cluster, net = start(make_cluster, speaker)
    stored = cluster["n2"].state / "epoch"
    cluster.wait_until(stored.exists, "n2 has stored the epoch")
    cluster["n2"].kill()
    net.power_off("n1")
    cluster.start("n2")
    net.wait_routed_to("n2")
    assert net.meds()["n2"] == net.meds()["n1"] - 1


@pytest.mark.long
@speakers
def test_the_routes_of_a_killed_daemon_are_withdrawn(make_cluster, speaker):
    """Without a kernel_lease, a node that nobody can replace would keep its address for 30 s."""
    cluster, net = start(make_cluster, speaker, nodes=1, vip={"web": {"kernel_lease": "2s"}})
    cluster["n1"].kill()
    cluster.wait_until(lambda: not net.meds() and not net.meds(VIP6), "the router has no route")


@pytest.mark.long
@pytest.mark.parametrize("fault", ["blackhole", "another host"])
def test_a_vip_that_the_router_sends_elsewhere_is_critical(make_cluster, fault):
    cluster, net = start(make_cluster)
    wait_verified(cluster, ["n2"])
    for address in (VIP, VIP6):
        net.router.ip(f"route add blackhole {address} metric 1" if fault == "blackhole"
                      else f"addr add {address} dev n1")
    wait_verified(cluster, ["n2"], "unverified_by")
    cluster.wait_until(lambda: "through the router" in cluster["n1"].tool("status").stdout,
                       "status says so", 30)
    cluster.wait_until(lambda: cluster["n1"].vip()["verdict"] == "down", "more probes confirm it")
    assert cluster["n1"].tool("status").returncode == 2
    for address in (VIP, VIP6):
        net.router.ip(f"route del blackhole {address} metric 1" if fault == "blackhole"
                      else f"addr del {address} dev n1")
    wait_verified(cluster, ["n2"])


@pytest.mark.long
@pytest.mark.parametrize("to4, to6", [("", ""), (f"ip daddr {VIP}", f"ip6 daddr {VIP6}")],
                         ids=["all", "to the VIP"])
def test_a_network_that_drops_pings_raises_no_alarm(make_cluster, to4, to6):
    cluster = make_cluster(2)
    net = routed.Routed(cluster, "bird")
    net.router.run("nft", "-f", "-", stdin=(
        "table inet no_ping { chain f { type filter hook forward priority 0;\n"
        f"{to4} icmp type echo-request drop; {to6} icmpv6 type echo-request drop; }}\n}}\n"))
    cluster.start()
    cluster.wait_agreed("n1")
    cluster.quiet(8, lambda: cluster["n1"].vip()["unverified_by"] == [])
    assert cluster["n1"].vip()["verified_by"] == []


@pytest.mark.long
@pytest.mark.parametrize("name", ["n1", "n2"])
def test_doctor_has_no_warning_about_the_network(make_cluster, name):
    cluster, _ = start(make_cluster)
    node, ns = cluster[name], cluster.net.hosts[name].ns
    ns.sysctl(net__ipv4__conf__all__rp_filter=1, net__ipv4__conf__all__arp_ignore=2)
    done = subprocess.run(ns.command(str(paths.TOOL), "doctor", "--json", "-c", str(node.file)),
                          capture_output=True, text=True, timeout=60, check=False)
    warned = [check for check in json.loads(done.stdout)["checks"]
              if check["result"] in ("warn", "fail")
              and check["name"] not in ("service", "kernel", "limits")]  # of the test machine
    assert warned == []


@pytest.mark.long
@pytest.mark.skipif(earlier.missing() is not None, reason=f"{earlier.missing()}")
@speakers
@pytest.mark.parametrize("old", ["n1", "n2"])
def test_a_cluster_with_the_earlier_release_moves_the_vip_both_ways(make_cluster, speaker, old):
    cluster, net = start(make_cluster, speaker, old=[old])
    if old == "n1":
        wait_verified(cluster, ["n2"])
    move(net, lambda: cluster["n1"].tool("drain"), "n2")
    move(net, lambda: cluster["n1"].tool("undrain"), "n1")

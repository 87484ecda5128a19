# SPDX-License-Identifier: MIT
"""fe80::1 as the gateway of two networks: the same address, but a VIP of its own on each."""
import pytest

from lab import network, parity, timing

GATEWAY = "fe80::1"
INTERFACES = {"lan": "eth0", "guests": "eth2"}


def make_routers(make_cluster, **settings):
    """n1 is preferred for both. It also has the address on an unrelated link, as Docker adds it."""
    cluster = make_cluster(2, vip={"web": None} | {
        name: {"address": [GATEWAY], "interface": interface, **settings}
        for name, interface in INTERFACES.items()})
    parity.add_second_switch(cluster.net)
    cluster.net.hosts["n1"].ns.ip("link add docker0 type veth peer name container",
                                  "link set container up", "link set docker0 up",
                                  f"addr add {GATEWAY}/64 dev docker0")
    return cluster


def wait_places(cluster, lan, guests):
    wanted = {f"{lan} eth0", f"{guests} eth2", "n1 docker0"}
    cluster.wait_until(lambda: parity.places(cluster.net, GATEWAY) == wanted, f"only {wanted}")
    client = cluster.net.hosts[network.CLIENT].ns
    for interface in INTERFACES.values():
        cluster.wait_until(
            lambda: " 0% packet loss" in client.run("ping", "-c1", "-W0.2",
                                                    f"{GATEWAY}%{interface}", check=False),
            f"the client reaches the gateway on {interface}")


@pytest.mark.parametrize("settings", ({}, {"mac": "02:00:5e:00:02:01"}), ids=("plain", "mac"))
@pytest.mark.root("rewrite packets")
@pytest.mark.two_holders("one address on two networks")
@timing.sensitive()
def test_each_network_has_its_own_holder(make_cluster, settings):
    cluster = make_routers(make_cluster, **settings).start()
    wait_places(cluster, "n1", "n1")
    assert cluster["n1"].tool("drain", "--vip", "guests").returncode == 0
    wait_places(cluster, "n1", "n2")
    for name in cluster.nodes:
        assert [(vip["conflict"], vip["taken_on"], vip["mac_fault"])
                for vip in cluster[name].status()["vips"]] == [(None, [], None)] * 2
    assert cluster["n1"].tool("undrain", "--vip", "guests").returncode == 0
    wait_places(cluster, "n1", "n1")
    cluster["n1"].stop_cleanly()
    wait_places(cluster, "n2", "n2")


@pytest.mark.long
@pytest.mark.two_holders("one address on two networks", unhealed=True)
def test_a_foreign_host_on_one_network_blocks_only_that_vip(make_cluster):
    """It is there from the start, because only a first claim probes the address [SPEC R66]."""
    cluster = make_routers(make_cluster)
    cluster.net.hosts[network.CLIENT].ns.ip(f"addr add {GATEWAY}/64 dev eth2 nodad")
    cluster.start()
    wanted = {"n1 eth0", "client eth2", "n1 docker0"}
    cluster.wait_until(lambda: parity.places(cluster.net, GATEWAY) == wanted, f"only {wanted}")
    cluster.wait_until(lambda: cluster["n1"].vip("guests")["conflict"], "n1 sees the foreign host")
    assert parity.places(cluster.net, GATEWAY) == wanted
    assert cluster["n1"].vip("lan")["conflict"] is None

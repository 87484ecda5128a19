# SPDX-License-Identifier: MIT
"""The example under "Routes and outgoing traffic" in docs/CONFIGURE.md, as it is printed."""
import pytest

from lab import config, network, pages, timing

ADDRESS, GATEWAY, REMOTE = "198.51.100.10", "198.51.100.1", "203.0.113.7"


@pytest.mark.parametrize("is_open", [True, False], ids=["open", "closed"])
@timing.sensitive()
def test_the_example_works_as_the_only_vip(make_cluster, make_open, is_open):
    cluster = make_open(2) if is_open else make_cluster(2)
    example = pages.block("docs/CONFIGURE.md", "heartbeat_interface")
    if not is_open:
        example = example.partition("\n")[2]  # as the page says
    cluster.net.add_cables(cluster.nodes)
    cluster.net.switch.ip(f"addr add {GATEWAY}/28 dev br1")
    for node in cluster.nodes.values():
        node.host.ns.ip(f"addr flush dev {network.CABLE}")
        settings = {key: value for key, value in cluster.config.items() if key != "vip"}
        node.file.write_text(config.text({**settings, **node.own_paths()}) + example)

    def assert_routes_through(name):
        cluster.wait_holder(name, ADDRESS)
        cluster.wait_agreed(name, "outside")
        route = cluster[name].host.ns.run("ip", "route", "get", REMOTE)
        assert f"via {GATEWAY} dev {network.CABLE} src {ADDRESS} " in route

    cluster.start()
    assert_routes_through("n1")
    cluster.wait_until(lambda: cluster["n2"].status()["status"] == "ok", "n2 is a ready standby")
    cluster["n1"].stop_cleanly()
    assert_routes_through("n2")

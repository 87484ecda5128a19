# SPDX-License-Identifier: MIT
"""A router that tests its IPv6 address for duplicates keeps it while the nodes probe it."""
import pytest

from lab import safety, sites
from lab.profiles import router


@pytest.fixture
def gateway():
    return router.Router()


@pytest.fixture
def site(make_site, gateway):
    return make_site([gateway], sites.VIP6)


def wait_booted(site, gateway):
    site.cluster.wait_until(gateway.has_booted, "the router has tested its addresses")
    safety.require(not gateway.harm(), gateway.harm())


@pytest.mark.main_path
def test_a_gateway_check_survives_a_reboot_of_the_router(site, gateway):
    site.configure(check={"router": {"gateway": router.V6, "interval": "300ms", "timeout": "300ms",
                                     "rise": 1, "fall": 2}})
    site.start()
    gateway.power_off()
    site.cluster.wait_until(lambda: not site.passes_checks("n1"), "the check fails")
    gateway.boot()
    wait_booted(site, gateway)
    site.cluster.wait_until(lambda: site.passes_checks("n1"), "the check passes again")


@pytest.mark.long
@pytest.mark.parametrize("via", [router.V6, router.LINK_LOCAL], ids=["global", "link-local"])
@pytest.mark.two_holders("a partition")
def test_clients_are_served_when_the_switch_boots_last_after_a_power_cut(site, gateway, via):
    """The nodes have a carrier all the time, as virtual machines do."""
    gateway.power_off()
    for name, node in site.cluster.nodes.items():
        node.host.ns.ip("route del 0.0.0.0/0", "route del ::/0",
                        f"route add default via {via} dev eth0")
        site.net.isolate(name)
    site.cluster.start()
    site.cluster.wait_until(lambda: len(site.on_link()) == 2, "both isolated nodes hold")
    gateway.boot()
    site.net.heal()
    wait_booted(site, gateway)
    site.wait_served("n1")


@pytest.mark.long
def test_the_router_reboots_while_a_blocked_standby_makes_the_holder_probe_it(site, gateway):
    site.add_second_path()
    site.start()
    site.net.isolate("n2")
    gateway.power_off()
    site.assert_stays("n1", 4)
    gateway.boot()
    wait_booted(site, gateway)
    site.wait_served("n1")

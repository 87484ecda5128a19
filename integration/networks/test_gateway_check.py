# SPDX-License-Identifier: MIT
"""The `gateway` check tells a router that answers only broadcasts from a switch's cache."""
import pytest

from lab import discovery, timing
from lab.profiles import router

pytestmark = pytest.mark.long
CHECK = {"router": {"gateway": router.V4, "interval": "100ms", "timeout": "300ms", "fall": 2}}


@timing.sensitive()
def test_a_gateway_that_ignores_unicast_passes_while_the_kernel_asks_for_it_too(make_site):
    site = make_site("router")
    site.net.rules.append(
        f'oifname "{router.NAME}" arp operation request ether daddr != ff:ff:ff:ff:ff:ff drop')
    site.net.apply()
    site.configure(check=CHECK)
    site.start()
    host = site.net.hosts["n1"]
    for _ in range(3):
        discovery.send(host, discovery.request(host.mac, host.v4, router.V4))
        site.cluster.quiet(1.5, lambda: site.passes_checks("n1"))


@timing.sensitive()
def test_a_dead_gateway_fails_although_the_switch_answers_for_it(make_site):
    site = make_site("cache+router")
    site.configure(check=CHECK)
    site.start()
    site.cluster.quiet(2, lambda: site.passes_checks("n1"))
    site.net.isolate(router.NAME)
    site.cluster.wait_until(lambda: not site.passes_checks("n1"), "the check fails")
    site.cluster.quiet(1, lambda: not site.passes_checks("n1"))
    site.net.heal()
    site.cluster.wait_until(lambda: site.passes_checks("n1"), "the check passes again")

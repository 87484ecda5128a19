# SPDX-License-Identifier: MIT
"""Open clusters in which something is late: an address, a process or a host."""
import os
import signal

import pytest

from lab.cluster import VIP
from lab.members import listed, wait_listed


def test_another_family_stands_in_until_the_right_address_comes(make_open):
    cluster = make_open(2, vip={"web": {"address": [VIP], "interface": "eth0"}})
    for host in cluster.net.hosts.values():
        host.ns.ip(f"addr del {host.v4}/16 dev eth0")
    cluster.start().settle("n1")
    for name, other in (("n2", "n1"), ("n1", "n2")):
        host = cluster.net.hosts[name]
        host.add_address(f"{host.v4}/16")
        cluster.wait_until(lambda: host.v4 in listed(cluster[other])[name]["addresses"],
                           f"{other} knows the new address of {name}")
        cluster.quiet(0.7, lambda: cluster.holders() == {"n1"})
    cluster.assert_no_overlap()


def test_joins_wait_for_a_busy_connections_process(make_open):
    cluster = make_open(6).start("n1")
    cluster.wait_holder("n1")
    conns = cluster["n1"].pid_of("conns")
    os.kill(conns, signal.SIGSTOP)
    try:
        for name in list(cluster.nodes)[1:]:
            cluster.start(name)
            cluster.wait_until(lambda: f"node {name} joined" in cluster["n1"].log_text(),
                               "it joins")
        cluster.quiet(0.3, lambda: cluster["n1"].pid_of("conns") == conns)
    finally:
        os.kill(conns, signal.SIGCONT)
    wait_listed(cluster, *cluster.nodes)
    cluster.settle("n1")


@pytest.mark.parametrize("first, late", [("n1", "n2"), ("n2", "n1")])
def test_a_late_host_of_equal_priority_moves_nothing(make_open, first, late):
    cluster = make_open(2, node={"n1": {"priority": 100}}).start(first)
    cluster.settle(first)
    cluster.undisturbed(lambda: cluster.start(late).settle(first))

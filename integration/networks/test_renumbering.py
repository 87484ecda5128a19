# SPDX-License-Identifier: MIT
"""Probes come from an address that the host has now."""
import socket

import pytest

from lab import timing
from lab.profiles import port_security

ADDRESS = "10.99.0.100"
OLD, NEW = "10.99.0.2", "10.99.0.22"
ETH_P_ARP = 0x0806
SENDER, TARGET = slice(28, 32), slice(38, 42)


@pytest.mark.long
@timing.sensitive()
def test_a_standby_probes_from_its_new_address_once_its_host_is_renumbered(make_cluster):
    ports = port_security.PortSecurity(ports=["n2"])
    cluster = make_cluster(2, profiles=[ports], interval="200ms",
                           vip={"web": {"address": [f"{ADDRESS}/24"]}})
    holder, standby = cluster["n1"].host, cluster["n2"].host
    ports.allow("n2", {"own": {"address": [OLD, NEW]}})
    holder.add_address("10.99.0.1/24")
    standby.add_address(f"{OLD}/24")
    with holder.ns.inside():
        tap = socket.socket(socket.AF_PACKET, socket.SOCK_RAW | socket.SOCK_NONBLOCK,
                            socket.htons(ETH_P_ARP))
    cluster.closers.append(tap.close)

    def sees_probe_from(sender):
        wanted = (socket.inet_aton(sender), socket.inet_aton(ADDRESS))
        try:
            while True:
                frame = tap.recv(128)
                if (frame[SENDER], frame[TARGET]) == wanted:
                    return True
        except BlockingIOError:
            return False

    cluster.start().settle("n1", ADDRESS)
    cluster.wait_until(lambda: sees_probe_from(OLD), f"n2 probes from {OLD}")
    standby.ns.ip(f"addr del {OLD}/24 dev eth0", f"addr add {NEW}/24 dev eth0")
    cluster.wait_until(lambda: sees_probe_from(NEW), f"n2 probes from {NEW}")

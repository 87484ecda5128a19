# SPDX-License-Identifier: MIT
"""NAT entries for the daemon's port, as a container without the host's network leaves them."""
import pathlib
import socket

import pytest

PORT, OTHER_PORT = 7112, 7113
CONTAINER = "172.17.0.2"
MASQUERADE = f"""table ip nat {{
    chain out {{
        type nat hook postrouting priority 100
        ip saddr {CONTAINER} masquerade
    }}
}}"""


@pytest.mark.root("NAT")
def test_a_node_hears_its_peer_after_a_container_has_used_its_port(make_cluster):
    cluster = make_cluster(2)
    host = cluster["n2"].host
    host.ns.run("nft", "-f", "-", stdin=MASQUERADE)
    host.ns.ip(f"address add {CONTAINER}/32 dev lo")
    for port in PORT, OTHER_PORT:
        with host.ns.inside(), socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as container:
            container.bind((CONTAINER, port))
            container.sendto(b"heartbeat", (cluster["n1"].host.v4, port))
    cluster.start("n1").wait_holder("n1")
    cluster.start("n2").settle("n1")
    assert "deleted the NAT entries" in cluster["n2"].log_text()
    assert "deleted the NAT entries" not in cluster["n1"].log_text()
    with host.ns.inside():
        entries = pathlib.Path("/proc/thread-self/net/nf_conntrack").read_text().splitlines()
    [left] = [entry for entry in entries if CONTAINER in entry]
    assert f"sport={OTHER_PORT}" in left

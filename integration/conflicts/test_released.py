# SPDX-License-Identifier: MIT
"""After another program has released a VIP, a node adds it only once no host answers for it."""
import signal
import socket
import struct
import time

from lab import frames, network, timing
from lab.cluster import VIP

VRRP_PROTOCOL = 112
VRRP_GROUP = "224.0.0.18"


def release_advert(address):
    """An advertisement of VRRP version 2 with priority 0."""
    head = bytes([0x21, 51, 0, 1, 0, 1])
    body = socket.inet_aton(address) + bytes(8)
    return head + struct.pack("!H", frames.checksum(head + bytes(2) + body)) + body


def start_beside_foreign_holder(make_cluster):
    cluster = make_cluster(1)
    foreign = cluster.net.add_host("foreign", 66)
    foreign.add_address(f"{VIP}/32")
    cluster.start()
    cluster.wait_until(lambda: (cluster["n1"].vip() or {}).get("state") == "fault",
                       "n1 is in fault")
    return cluster, foreign


def open_vrrp(host):
    with host.ns.inside():
        vrrp = socket.socket(socket.AF_INET, socket.SOCK_RAW, VRRP_PROTOCOL)
    vrrp.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b"eth0")
    return vrrp


def expect_claim_only_after_the_removal(cluster, foreign):
    cluster.wait_until(lambda: cluster["n1"].log_text().count("standby -> claiming") > 1,
                       "n1 has claimed the VIP again")
    cluster.quiet(0.1, lambda: "n1" not in cluster.holders())
    foreign.ns.ip(f"address del {VIP}/32 dev eth0")
    cluster.wait_holder("n1")


@timing.sensitive(stall_ms=30)  # a claim after a release waits that long for replies
def test_a_host_that_was_heard_just_before_its_release_keeps_the_vip_while_it_answers(make_cluster):
    """The keeper limits its reports of a host, and that must not hide the replies to a claim."""
    cluster, foreign = start_beside_foreign_holder(make_cluster)
    cluster["n1"].prioritize_keeper()
    with foreign.ns.inside():
        arp = frames.open_raw("eth0")
    with arp, open_vrrp(foreign) as vrrp:
        time.sleep(0.1)  # the reply that caused the fault no longer counts against the limit
        arp.send(frames.claim(foreign.mac, VIP))
        time.sleep(0.003)  # the engine hears of that frame before the release
        vrrp.sendto(release_advert(VIP), (VRRP_GROUP, 0))
    expect_claim_only_after_the_removal(cluster, foreign)


def test_a_keeper_that_stalls_after_a_release_lets_no_claim_through(make_cluster):
    cluster, foreign = start_beside_foreign_holder(make_cluster)
    keeper = [cluster["n1"].keeper_pid()]
    with open_vrrp(foreign) as vrrp:
        vrrp.sendto(release_advert(VIP), (VRRP_GROUP, 0))
    for _ in range(3):
        time.sleep(0.005)  # the keeper reports the release, or sends a probe
        network.kill(keeper, signal.SIGSTOP)
        time.sleep(0.1)
        network.kill(keeper, signal.SIGCONT)
    expect_claim_only_after_the_removal(cluster, foreign)

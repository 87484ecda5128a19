# SPDX-License-Identifier: MIT
"""The profiles of Proxmox drop what pve-firewall drops. No daemon runs here."""
import contextlib
import socket
import time

import pytest

from lab import discovery, frames, moves, network, timing, wire
from lab.discovery import request
from lab.profiles import proxmox

pytestmark = [pytest.mark.long, pytest.mark.root("track bridged connections")]
VIP, VIP6 = "10.77.0.100", "fd77::100"
OTHER_MAC = "02:00:5e:10:00:77"
CLOSED_PORT = 9
SILENCE_SECONDS = 0.3
WAIT_SECONDS = 20


@pytest.fixture
def make_net():
    def make(profile):
        if reason := profile.missing():
            pytest.skip(reason)
        net = cleanup.enter_context(contextlib.closing(network.Network(2, profiles=[profile])))
        net.allow("n1", {"web": {"address": [VIP, VIP6]}})
        return net

    with contextlib.ExitStack() as cleanup:
        yield make


def open_socket(host, address, kind, protocol=0):
    with host.ns.inside():
        opened = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, kind,
                               protocol)
    opened.settimeout(WAIT_SECONDS)
    return opened


def arrives(receiver, is_expected):
    receiver.settimeout(WAIT_SECONDS if is_expected else SILENCE_SECONDS)
    try:
        return bool(receiver.recv(100))
    except TimeoutError:
        return False


@pytest.mark.parametrize("allow_invalid", [False, True])
def test_the_datacenter_drops_a_reset_without_a_connection(make_net, allow_invalid):
    n1, n2 = map(make_net(proxmox.Firewall(allow_invalid=allow_invalid)).hosts.get, ("n1", "n2"))
    header = bytes([0, 9, 0, 9, *bytes(8), 0x50, 0x04, *bytes(6)])
    pseudo_header = discovery.packed(n1.v4) + discovery.packed(n2.v4) + bytes([0, 6, 0, 20])
    reset = header[:16] + frames.checksum(pseudo_header + header).to_bytes(2, "big") + header[18:]
    with open_socket(n2, n2.v4, socket.SOCK_RAW, socket.IPPROTO_TCP) as receiver, \
            open_socket(n1, n1.v4, socket.SOCK_RAW, socket.IPPROTO_TCP) as sender:
        sender.sendto(reset, (n2.v4, 0))
        assert arrives(receiver, allow_invalid) == allow_invalid


@pytest.mark.parametrize("family", ["v4", "v6"])
def test_a_guest_receives_only_on_its_ports(make_net, family):
    net = make_net(proxmox.GuestFirewall())
    address = getattr(net.hosts["n2"], family)
    for port, passes in ((wire.PORT, True), (moves.PORT, True), (CLOSED_PORT, False)):
        with open_socket(net.hosts["n2"], address, socket.SOCK_DGRAM) as receiver, \
                open_socket(net.hosts["n1"], address, socket.SOCK_DGRAM) as sender:
            receiver.bind((address, port))
            sender.sendto(b"hello", (address, port))
            assert arrives(receiver, passes) == passes, port


def test_the_ip_filter_passes_only_listed_senders_of_arp_and_discovery(make_net):
    net = make_net(proxmox.IpFilter())
    own = net.hosts["n1"].mac
    dropped = [request(own, "0.0.0.0", VIP), request(own, "::", VIP6),
               request(own, "fe80::77", VIP6), request(own, "10.77.0.77", VIP),
               frames.claim(OTHER_MAC, VIP), frames.claim(OTHER_MAC, VIP6)]
    passed = [request(own, net.hosts["n1"].v4, VIP), request(own, discovery.link_local(own), VIP6),
              frames.claim(own, VIP), frames.claim(own, VIP6)]
    with contextlib.closing(discovery.Recorder(net)) as recorder:
        def received():
            return {packet.frame for packet in recorder.received_by("n2")}

        discovery.send(net.hosts["n1"], *dropped, *passed)
        timing.wait(lambda: received() >= set(passed), WAIT_SECONDS, lambda: time.sleep(0.02),
                    lambda: "the listed senders do not pass")
        assert not received() & set(dropped)

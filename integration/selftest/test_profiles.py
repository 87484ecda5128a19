# SPDX-License-Identifier: MIT
"""Each profile of the network does what it says. No daemon runs here."""
import contextlib
import socket
import time

import pytest

from lab import discovery, frames, netns, network, timing
from lab.discovery import request, send, sent_from, sent_to
from lab.profiles import (
    arp_limit, bystanders, cache, names, ovn, port_security, router, suppression)

VIP, VIP6 = "10.77.0.100", "fd77::100"
UNLISTED, UNLISTED6 = "10.77.0.77", "fd77::77"
MAC, UNLISTED_MAC = "02:00:5e:10:00:01", "02:00:5e:10:00:77"
SILENCE_SECONDS = 0.2
FILTERS = [port_security.PortSecurity, pytest.param(ovn.Ovn, marks=pytest.mark.long)]


class Link:
    """Hosts n1, n2 and a client, and a record of their packets."""

    def __init__(self, profiles, cleanup):
        self.net = cleanup.enter_context(contextlib.closing(network.Network(2, profiles=profiles)))
        self.recorder = cleanup.enter_context(contextlib.closing(discovery.Recorder(self.net)))
        self.n1, self.n2 = self.net.hosts["n1"], self.net.hosts["n2"]

    def has_received(self, name, frame):
        return any(packet.frame == frame for packet in self.recorder.received_by(name))

    def replies_to(self, frame):
        """Sends a request from n2, and returns what the replies say."""
        self.recorder.packets.clear()
        send(self.n2, frame)
        time.sleep(SILENCE_SECONDS)
        return [one.binding for one in self.recorder.received_by("n2") if not one.is_request]


@pytest.fixture
def make_link():
    def make(*profiles):
        for profile in profiles:
            if reason := profile.missing():
                pytest.skip(reason)
        return Link(profiles, cleanup)

    with contextlib.ExitStack() as cleanup:
        yield make


def wait_until(condition):
    deadline = time.monotonic() + 20
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.02)


def reaches(host, address):
    return ", 0 received" not in host.run("ping", "-c1", "-W1", address, check=False)


@pytest.mark.parametrize("profile", FILTERS)
def test_port_security_passes_only_listed_senders_of_arp_and_discovery(make_link, profile):
    link = make_link(profile(ports=["n1"]))
    link.net.allow("n1", {"web": {"address": [VIP, f"{VIP6}/64"], "mac": MAC}})
    own, v4 = link.n1.mac, link.n1.v4
    dropped = [request(own, "0.0.0.0", VIP), sent_to(link.n2.mac, request(own, "0.0.0.0", VIP)),
               request(own, UNLISTED6, VIP6), request(UNLISTED_MAC, "::", VIP6),
               request(MAC, v4, VIP), frames.claim(own, UNLISTED), frames.claim(own, UNLISTED6),
               frames.claim(MAC, VIP).replace(discovery.ARP, discovery.RARP, 1)]
    passed = [request(own, v4, VIP), request(own, v4, v4), request(own, v4, "0.0.0.0"),
              request(own, v4, VIP) + b"padding", request(own, "::", VIP6),
              sent_to(link.n2.mac, request(own, "::", VIP6)),
              request(own, discovery.link_local(own), VIP6)]
    for vip in (VIP, VIP6):
        dropped += [frames.claim(UNLISTED_MAC, vip), sent_from(own, frames.claim(MAC, vip)),
                    sent_from(MAC, frames.claim(own, vip))]
        passed += [frames.claim(own, vip), frames.claim(MAC, vip)]
    send(link.n1, *dropped, *passed)
    wait_until(lambda: all(link.has_received("n2", frame) for frame in passed))
    assert not [frame for frame in dropped if link.has_received("n2", frame)]

    from_open_port = request(link.n2.mac, "0.0.0.0", VIP)
    send(link.n2, from_open_port)
    wait_until(lambda: link.has_received("n1", from_open_port))


@pytest.mark.parametrize("profile", FILTERS)
@pytest.mark.parametrize("family, vip, own", [(socket.AF_INET, VIP, "v4"),
                                              (socket.AF_INET6, VIP6, "v6")], ids=["v4", "v6"])
def test_port_security_drops_packets_from_a_forbidden_address(make_link, profile, family, vip, own):
    ports = profile(forbidden=[vip])
    link = make_link(ports)
    link.net.allow("n1", {"web": {"address": vip}})
    target = (getattr(link.n2, own), 9000)
    link.n1.ns.ip(f"addr add {vip} dev eth0 nodad",
                  f"neigh replace {target[0]} dev eth0 lladdr {link.n2.mac}")
    with link.n2.ns.inside(), socket.socket(family, socket.SOCK_DGRAM) as receiver, \
            link.n1.ns.inside(), socket.socket(family, socket.SOCK_DGRAM) as sender:
        receiver.bind(target)
        receiver.settimeout(20)
        sender.bind((vip, 0))
        sender.sendto(b"forbidden", target)
        time.sleep(SILENCE_SECONDS)
        ports.forbid([])
        time.sleep(SILENCE_SECONDS)  # Open vSwitch has cached its verdict
        sender.sendto(b"allowed", target)
        assert receiver.recv(16) == b"allowed"


@timing.sensitive(stall_ms=200)
def test_arp_limit_shuts_a_port_at_the_sixteenth_packet_in_a_second(make_link):
    limit = arp_limit.ArpLimit()
    link = make_link(limit)
    frame = request(link.n1.mac, link.n1.v4, UNLISTED)
    send(link.n1, *[frame] * 15, request(link.n1.mac, "::", VIP6))
    assert reaches(link.n1.ns, link.n2.v4)  # the kernels' packets do not count
    time.sleep(1.05)
    send(link.n1, *[frame] * 8)
    time.sleep(0.5)
    assert (limit.peak("n1"), limit.peak("n2"), limit.harm()) == (15, 0, [])
    send(link.n1, *[frame] * 8)
    wait_until(limit.harm)
    assert (limit.peak("n1"), limit.shut) == (16, {"n1"})
    assert "LOWER_UP" not in link.n1.ns.json("link", "show", "eth0")[0]["flags"]


@pytest.mark.parametrize("vip, senders", [(VIP, ("0.0.0.0", "10.77.0.2")),
                                          (VIP6, ("::", "fd77::2"))], ids=["v4", "v6"])
@timing.sensitive(stall_ms=100)
def test_cache_answers_for_a_vanished_address_unless_asked_by_unicast(make_link, vip, senders):
    switch = cache.Cache()
    link = make_link(switch)
    requests = [request(link.n2.mac, sender, vip) for sender in senders]
    assert link.replies_to(requests[0]) == []
    send(link.n1, frames.claim(link.n1.mac, vip))
    wait_until(lambda: switch.updates)
    switch.wait_for_rules()
    for frame in requests:
        assert link.replies_to(frame) == [(vip, link.n1.mac)]
        assert not link.has_received("n1", frame)
        assert link.replies_to(sent_to(link.n1.mac, frame)) == []
        assert link.has_received("n1", sent_to(link.n1.mac, frame))
    frames.ping(link.n2.ns, vip)
    wait_until(lambda: frames.cached_mac(link.n2.ns, vip) == link.n1.mac)


@timing.sensitive(stall_ms=100)
def test_cache_sees_nothing_that_a_port_drops(make_link):
    link = make_link(*names.parse("port-security+cache"))
    link.net.allow("n1", {"web": {"address": [VIP]}})
    send(link.n1, frames.claim(link.n1.mac, VIP), frames.claim(link.n1.mac, UNLISTED))
    assert link.replies_to(request(link.n2.mac, link.n2.v4, UNLISTED)) == []
    assert link.replies_to(request(link.n2.mac, "0.0.0.0", VIP)) == []
    assert link.replies_to(request(link.n2.mac, link.n2.v4, VIP)) == [(VIP, link.n1.mac)]
    link.net.isolate("n2")
    assert link.replies_to(request(link.n2.mac, link.n2.v4, VIP)) == []


@pytest.mark.parametrize("vip, sender", [(VIP, "10.77.0.2"), (VIP6, "fd77::2")], ids=["v4", "v6"])
@timing.sensitive(stall_ms=100)
def test_suppression_holds_back_announcements_and_answers_in_their_place(make_link, vip, sender):
    switch = suppression.Suppression()
    link = make_link(switch)
    frame, announcement = request(link.n2.mac, sender, vip), frames.claim(link.n1.mac, vip)
    assert link.replies_to(frame) == []
    assert link.has_received("n1", frame)
    send(link.n1, announcement)
    wait_until(lambda: vip in switch.entries)
    switch.wait_for_routes()
    assert not link.has_received("n2", announcement)
    assert link.replies_to(frame) == [(vip, link.n1.mac)]
    assert not link.has_received("n1", frame)
    link.net.isolate("n1")
    switch.withdraw("n1")
    assert link.replies_to(frame) == []


@pytest.mark.long
@pytest.mark.parametrize("sender, is_harmed", [("::", True), ("fd77::1", False)])
def test_late_router_loses_its_address_only_to_a_duplicate_test(make_link, sender, is_harmed):
    gateway = router.LateRouter()
    link = make_link(gateway)
    assert router.V6 not in gateway.addresses()
    wait_until(lambda: link.recorder.sent_by(router.NAME))
    send(link.n1, request(link.n1.mac, sender, router.V6))
    wait_until(gateway.has_booted)
    assert bool(gateway.harm()) == is_harmed
    assert reaches(gateway.far, link.n2.v4)
    assert reaches(gateway.far, link.n2.v6) != is_harmed


def test_bystanders_report_each_kind_of_harm(make_link):
    link = make_link(bystanders.Bystanders())
    n1, n2 = link.n1, link.n2
    send(n1, request(n1.mac, "0.0.0.0", VIP), request(n1.mac, n1.v4, n2.v4))
    assert link.net.harm() == []
    send(n1, request(n1.mac, "0.0.0.0", n2.v4), request(n1.mac, "::", router.V6))
    n2.ns.ip(f"addr del {n2.v6}/64 dev eth0", f"neigh replace {n1.v4} dev eth0 lladdr {MAC}")
    wait_until(lambda: link.net.harm() == [
        "n1 probed 10.77.0.2 of n2 from 0.0.0.0", "n1 probed fd77::251 of gw from ::",
        f"n2 has 10.77.0.1 of n1 at {MAC}", "n2 lost fd77::2"])


@pytest.mark.long
def test_ovn_routes_obeys_the_faults_and_leaves_nothing_behind(make_link):
    switch = ovn.Ovn()
    link = make_link(switch)
    far = switch.far
    link.net.cut("n1", "n2")
    assert not reaches(link.n1.ns, link.n2.v4)
    assert reaches(far, link.n1.v4) and reaches(far, link.n2.v6)
    link.net.heal()
    link.net.flush_neighbours("n1")  # or its next ARP request could be a second away
    assert reaches(link.n1.ns, link.n2.v4)
    link.net.rules.append("meta l4proto icmp drop")
    link.net.apply()
    assert not reaches(link.n1.ns, link.n2.v4)
    link.net.isolate("n1")
    assert not reaches(far, link.n1.v6)
    assert set(switch.chassis) == {"n1", "n2", "others"}
    pids = netns.processes(link.net.switch.name, *(one.ns.name for one in switch.chassis.values()))
    switch.close()
    assert pids and all(map(network.gone, pids)) and not switch.directory.exists()


@pytest.mark.parametrize("text", ["", "cache+typo", "ovn+cache", "ovn+router",
                                  "suppression+cache"])
def test_an_impossible_network_is_refused(text):
    with pytest.raises(ValueError):
        names.parse(text)

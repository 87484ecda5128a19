# SPDX-License-Identifier: MIT
"""ARP and IPv6 neighbour discovery: builds frames, and records them with the kernel's times."""
import contextlib
import ctypes
import dataclasses
import ipaddress
import socket
import struct
import threading
from typing import Callable

from lab import frames, network, wire

ARP, RARP, IPV6 = b"\x08\x06", b"\x80\x35", b"\x86\xdd"
REQUEST, REPLY = 1, 2
SOLICITATION, ADVERTISEMENT = 135, 136
SOLICITED, OVERRIDE = 0x40, 0x20
SOURCE_OPTION, TARGET_OPTION = b"\x01\x01", b"\x02\x01"  # each precedes a link-layer address
BRIDGE = "br0"
UNSPECIFIED = ("0.0.0.0", "::")
SO_ATTACH_FILTER, SO_TIMESTAMPNS = 26, 35
# Classic BPF for "arp or rarp or icmp6", so that a client's traffic costs the recorder nothing.
FILTER = ((0x28, 0, 0, 12), (0x15, 4, 0, 0x0806), (0x15, 3, 0, 0x8035), (0x15, 0, 3, 0x86DD),
          (0x30, 0, 0, 20), (0x15, 0, 1, socket.IPPROTO_ICMPV6), (0x06, 0, 0, 256), (0x06, 0, 0, 0))


def packed(address: str) -> bytes:
    return ipaddress.ip_address(address).packed


def link_local(mac: str) -> str:
    """Returns the address that Linux and OVN derive from a MAC address [RFC 4291 appendix A]."""
    raw = frames.mac_bytes(mac)
    return str(ipaddress.ip_address(packed("fe80::")[:8] + bytes([raw[0] ^ 2]) + raw[1:3]
                                    + b"\xff\xfe" + raw[3:]))


def arp(operation: int, mac: str, sender: str, target: bytes) -> bytes:
    """Builds a broadcast. `target` is a MAC address and an IP address."""
    own = frames.mac_bytes(mac)
    return (b"\xff" * 6 + own + ARP + struct.pack("!HHBBH", 1, 0x0800, 6, 4, operation)
            + own + packed(sender) + target)


def icmpv6(kind: int, mac: str, addresses: bytes, body: bytes) -> bytes:
    """Builds a multicast. `addresses` are the source and the destination."""
    length = 4 + len(body)
    total = frames.checksum(
        addresses + struct.pack("!IIBxH", length, socket.IPPROTO_ICMPV6, kind, 0) + body)
    return (b"\x33\x33" + addresses[-4:] + frames.mac_bytes(mac) + IPV6
            + struct.pack("!IHBB", 0x60000000, length, socket.IPPROTO_ICMPV6, 255) + addresses
            + struct.pack("!BxH", kind, total) + body)


def request(mac: str, sender: str, target: str) -> bytes:
    """Builds a broadcast ARP request, or a multicast neighbour solicitation."""
    if ":" not in target:
        return arp(REQUEST, mac, sender, bytes(6) + packed(target))
    group = packed("ff02::1:ff00:0")[:13] + packed(target)[13:]
    option = b"" if sender == "::" else SOURCE_OPTION + frames.mac_bytes(mac)
    return icmpv6(SOLICITATION, mac, packed(sender) + group, bytes(4) + packed(target) + option)


def reply(asked: "Packet", mac: str, override: bool = True) -> bytes:
    """Builds the reply that the owner of the requested address would send from that MAC address.
    An IPv6 proxy would not `override`."""
    if asked.is_arp:
        frame = arp(REPLY, mac, asked.target, asked.frame[22:32])
    else:
        destination, flags = ((frames.ALL_NODES[1], OVERRIDE) if asked.sender == "::"
                              else (asked.sender, SOLICITED | (OVERRIDE if override else 0)))
        frame = icmpv6(ADVERTISEMENT, mac, packed(asked.target) + packed(destination),
                       bytes([flags, 0, 0, 0]) + packed(asked.target) + TARGET_OPTION
                       + frames.mac_bytes(mac))
    return sent_to(asked.frame[6:12].hex(":"), frame)


def sent_to(mac: str, frame: bytes) -> bytes:
    """Replaces only the Ethernet destination."""
    return frames.mac_bytes(mac) + frame[6:]


def sent_from(mac: str, frame: bytes) -> bytes:
    """Replaces only the Ethernet source."""
    return frame[:6] + frames.mac_bytes(mac) + frame[12:]


def send(host: network.Host, *some: bytes) -> None:
    with host.ns.inside(), frames.open_raw("eth0") as raw:
        for frame in some:
            raw.send(frame)


@dataclasses.dataclass(frozen=True)
class Packet:
    """An ARP, RARP or neighbour discovery packet on a port of the switch."""

    at_ns: int  # of the real-time clock
    port: str
    is_from_host: bool
    frame: bytes

    @property
    def is_arp(self) -> bool:
        return self.frame[12:14] == ARP

    @property
    def is_ipv6(self) -> bool:
        return self.frame[12:14] == IPV6

    @property
    def is_request(self) -> bool:
        return self.frame[54] == SOLICITATION if self.is_ipv6 else self.frame[21] == REQUEST

    @property
    def sender(self) -> str:
        return str(ipaddress.ip_address(self.frame[22:38] if self.is_ipv6 else self.frame[28:32]))

    @property
    def target(self) -> str:
        return str(ipaddress.ip_address(self.frame[62:78] if self.is_ipv6 else self.frame[38:42]))

    @property
    def is_unicast(self) -> bool:
        return not self.frame[0] & 1

    @property
    def binding(self) -> tuple[str, str] | None:
        """The IP address and the MAC address that a receiver can learn."""
        if self.sender in UNSPECIFIED:
            return None
        if self.is_arp:
            return self.sender, self.frame[22:28].hex(":")
        if self.frame[78:80] in (SOURCE_OPTION, TARGET_OPTION):
            return self.sender if self.is_request else self.target, self.frame[80:86].hex(":")
        return None

    def __str__(self) -> str:
        padding = "" if self.is_ipv6 else self.frame[42:46].hex()
        return (f"{self.at_ns / 1e9 % 1000:.3f} {'request' if self.is_request else 'reply'} "
                f"from {self.sender} for {self.target} to {self.frame[:6].hex(':')} {padding}")


class Recorder:
    """Records the packets on the bridge and the hosts' ports, even if the switch drops them."""

    def __init__(self, net: network.Network,
                 on_packet: Callable[[Packet], None] = lambda _packet: None) -> None:
        self.net = net
        self.on_packet = on_packet
        self.packets: list[Packet] = []
        self.is_running = True
        self.thread = threading.Thread(target=self.follow, args=(open_tap(net),), daemon=True)
        self.thread.start()

    def follow(self, tap: socket.socket) -> None:
        with tap:
            while self.is_running:
                with contextlib.suppress(TimeoutError):
                    self.receive(tap)

    def receive(self, tap: socket.socket) -> None:
        frame, ancillary, _, (port, _, direction, *_) = tap.recvmsg(256, 64)
        if port not in (BRIDGE, *self.net.hosts) or not is_discovery(frame):
            return
        seconds, nanoseconds = struct.unpack("ll", ancillary[0][2])
        packet = Packet(seconds * frames.NS_PER_S + nanoseconds, port,
                        direction != socket.PACKET_OUTGOING, frame)
        self.packets.append(packet)
        self.on_packet(packet)

    def sent_by(self, name: str) -> list[Packet]:
        return [one for one in self.packets if one.port == name and one.is_from_host]

    def received_by(self, name: str) -> list[Packet]:
        return [one for one in self.packets if one.port == name and not one.is_from_host]

    def close(self) -> None:
        self.is_running = False
        self.thread.join()


def is_discovery(frame: bytes) -> bool:
    if frame[12:14] == IPV6:
        return (len(frame) >= 78 and frame[20] == socket.IPPROTO_ICMPV6
                and frame[54] in (SOLICITATION, ADVERTISEMENT))
    return len(frame) >= 42 and frame[12:14] in (ARP, RARP)


def open_tap(net: network.Network) -> socket.socket:
    """Opens a socket on all ports of the switch."""
    with net.switch.inside():
        tap = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(wire.ETH_P_ALL))
    program = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *row) for row in FILTER))
    tap.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER,
                   struct.pack("HP", len(FILTER), ctypes.addressof(program)))
    tap.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)
    tap.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 8 << 20)
    tap.settimeout(0.05)
    return tap

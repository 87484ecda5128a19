#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""Beacons: spec/wire.md, K9 and J1 to J3. As a program it prints vectors/beacons.txt."""
import hmac
import ipaddress
import re
import struct
from typing import Any, Dict, Iterator, List, Tuple

import keys
import packing

MAGIC = b"vd"
HEADER = struct.Struct(">2sBBIIIQQ")
HEADER_BYTES = 48
U32_MAX = 2**32 - 1
NO_HOSTS = [ipaddress.ip_network(text) for text in (
    "0.0.0.0/8", "224.0.0.0/4", "255.255.255.255/32", "::/128", "::ffff:0:0/96", "fe80::/10",
    "ff00::/8")]


def discovery_key(cluster_key: bytes, cluster: str) -> bytes:
    """[SPEC K9]"""
    name = cluster.encode("ascii")
    return bytes(keys.blake2b(b"vipgossip-1 discovery" + len(name).to_bytes(2, "big") + name,
                              cluster_key))


def seal(cluster_key: bytes, cluster: str, body: List[Any], **changes: int) -> bytes:
    """[SPEC J1] `changes` replace fields of the header."""
    fields = {"sender": keys.name_id(body[0][0].decode("ascii")), "receiver": 0,
              "incarnation": 1, "counter": 1, **changes}
    head = HEADER.pack(MAGIC, 1, keys.key_id(cluster_key), keys.name_id(cluster), *fields.values())
    packed = packing.pack(body)
    return bytes(head + keys.mac(discovery_key(cluster_key, cluster), head, packed) + packed)


def check_address(address: bytes) -> bytes:
    if len(address) not in (4, 16) or any(ipaddress.ip_address(address) in network
                                          for network in NO_HOSTS):
        raise packing.Malformed("no address of a host")
    return address


def read_contact(reader: packing.Reader) -> Dict[str, Any]:
    count = reader.array(4, 64)
    name = reader.string(1, 63)
    if not re.fullmatch(rb"[A-Za-z0-9._:-]+", name):
        raise packing.Malformed("no name")
    contact = {"name": name.decode("ascii"), "priority": reader.integer(1, 255),
               "addresses": [check_address(reader.string(4, 16))
                             for _ in range(reader.array(1, 4))],
               "swarm_key": reader.integer()}
    reader.skip(count - 4)
    return contact


def read_tombstone(reader: packing.Reader) -> Tuple[int, int]:
    count = reader.array(2, 64)
    tombstone = reader.integer(1, U32_MAX), reader.integer(0, U32_MAX)
    reader.skip(count - 2)
    return tombstone


def read_body(data: bytes) -> Dict[str, Any]:
    """[SPEC J2] Raises packing.Malformed."""
    reader = packing.Reader(data)
    count = reader.array(9, 64)
    body = {"sender": read_contact(reader), "nonce": reader.integer(1), "echo": reader.integer(),
            "digest": reader.integer(0, U32_MAX), "flags": reader.integer(0, 255),
            "refusal": reader.integer(0, 3), "name_user": reader.string(0, 16),
            "contacts": [read_contact(reader) for _ in range(reader.array(0, 32))],
            "tombstones": [read_tombstone(reader) for _ in range(reader.array(0, 16))]}
    if body["name_user"]:
        check_address(body["name_user"])
    reader.skip(count - 9)
    if not reader.at_end():
        raise packing.Malformed("bytes follow the body")
    return body


def judge(cluster_key: bytes, cluster: str, data: bytes) -> str:
    """[SPEC J3] The label of the drop, or "none"."""
    if not HEADER_BYTES <= len(data) <= 1400:
        return "too_short" if len(data) < HEADER_BYTES else "too_long"
    magic, version, key_id, cluster_id, sender, receiver, *numbers = HEADER.unpack_from(data)
    mac = keys.mac(discovery_key(cluster_key, cluster), data[:HEADER.size], data[HEADER_BYTES:])
    for label, is_good in (
            ("magic", magic == MAGIC), ("version", version == 1),
            ("unknown_cluster", cluster_id == keys.name_id(cluster)),
            ("mac", key_id == keys.key_id(cluster_key)
             and hmac.compare_digest(mac, data[HEADER.size:HEADER_BYTES]))):
        if not is_good:
            return label
    try:
        name = read_body(data[HEADER_BYTES:])["sender"]["name"]
    except packing.Malformed:
        return "malformed"
    is_good = sender == keys.name_id(name) and receiver == 0 and all(numbers)
    return "none" if is_good else "malformed"


def cases(key: bytes) -> Iterator[Tuple[str, bytes]]:
    one: List[Any] = [b"swarm-1", 200, [bytes([192, 0, 2, 1])], 0]
    two = [b"swarm-2", 100, [bytes([192, 0, 2, 2]), b"\xfd" + bytes(14) + b"\2"], 2**63 + 4]
    call: List[Any] = [one, 2**60 + 1, 0, 0xCAFE, 0, 0, b"", [], []]

    def changed(index: int, value: Any) -> bytes:
        return seal(key, "swarm", [*call[:index], value, *call[index + 1:]])

    yield "call", seal(key, "swarm", call)
    yield "reply", seal(key, "swarm", [one, 9, 7, 1, 3, 0, b"", [two], [[0xD00D, 30]]])
    yield "refusal", seal(key, "swarm", [one, 9, 7, 1, 2, 3, bytes([192, 0, 2, 9]), [], []])
    yield "grown", seal(key, "swarm", [[*one, [1]], *call[1:], b"later"])
    yield "short", seal(key, "swarm", call)[:47]
    yield "other_key", seal(bytes(32), "swarm", call)
    yield "other_cluster", seal(key, "other", call)
    yield "changed_bit", seal(key, "swarm", call)[:-1] + b"\x91"
    yield "other_sender", seal(key, "swarm", call, sender=1)
    yield "a_receiver", seal(key, "swarm", call, receiver=1)
    yield "incarnation_0", seal(key, "swarm", call, incarnation=0)
    yield "blank_in_name", changed(0, [b"a b", *one[1:]])
    yield "no_address", changed(0, [*one[:2], [], 0])
    yield "multicast", changed(0, [*one[:2], [bytes([224, 0, 0, 1])], 0])
    yield "nonce_0", changed(1, 0)
    yield "refusal_4", changed(5, 4)
    yield "33_contacts", changed(7, [one] * 33)
    yield "17_tombstones", changed(8, [[1, 0]] * 17)


def main() -> None:
    key = bytes(range(32))
    for name, data in cases(key):
        print(name, judge(key, "swarm", data), data.hex())


if __name__ == "__main__":
    main()

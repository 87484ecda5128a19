# SPDX-License-Identifier: MIT
"""Parcels and the messages in them: spec/wire.md, C1 and C2."""
import struct
from typing import NamedTuple, Optional

MAGIC = b"vc"
HEADER_BYTES = 56
MESSAGE_BYTES_MAX = 1280
OFFER_BYTES = 10
LIST_BYTES_MAX = 3 + 18 * 64 + 38 * 262_144  # [SPEC C3]
INVENTORY_BYTES_MAX = 65_536  # [SPEC R137]
TYPES = {1: "offer", 2: "ready", 3: "chunk", 4: "ack", 5: "forwarding", 6: "done",
         7: "fetch", 8: "inventory"}
_MESSAGE = struct.Struct(">BIIII")


class Message(NamedTuple):
    type: int
    vip: int
    serial: int = 0
    number: int = 0
    total: int = 0
    body: bytes = b""


def wrap(incarnation: int, contents: bytes) -> bytes:
    """What follows the header of D1 in a parcel for that incarnation of the receiver."""
    return incarnation.to_bytes(8, "big") + contents


def unwrap(body: bytes) -> tuple[int, bytes]:
    return int.from_bytes(body[:8], "big"), body[8:]


def encode(message: Message) -> bytes:
    return _MESSAGE.pack(*message[:-1]) + message.body


def decode(contents: bytes) -> Optional[Message]:
    """The message, or None if a receiver ignores it."""
    if not _MESSAGE.size <= len(contents) <= MESSAGE_BYTES_MAX:
        return None
    kind, vip, serial, number, total = _MESSAGE.unpack_from(contents)
    body = contents[_MESSAGE.size:]
    name = TYPES.get(kind)
    if name is None or (name == "offer" and len(body) < OFFER_BYTES):
        return None
    most = {"chunk": LIST_BYTES_MAX, "inventory": INVENTORY_BYTES_MAX}.get(name)
    if most and not number < number + len(body) <= total <= most:
        return None
    return Message(kind, vip, serial, number, total, body)

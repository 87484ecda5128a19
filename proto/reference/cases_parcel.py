# SPDX-License-Identifier: MIT
"""Vectors about parcels: C1 and C2."""
from typing import Iterator

import keys
from parcel import Message, encode
from stories import INCARNATIONS, LATER, VIP, Peer, Story

DONE = encode(Message(6, VIP))
MESSAGES = (
    Message(1, VIP, 7, body=bytes.fromhex("020000000001" "c0000201")),
    Message(2, VIP, 7, 1),
    Message(3, VIP, 8, 0, 3, bytes(3)),
    Message(3, VIP, 8, 1263, 4000, bytes(1263)),
    Message(4, VIP, 8, 3),
    Message(5, VIP),
    Message(6, VIP),
    Message(7, 0, 9, 1263),
    Message(8, 0, 9, 0, 9, bytes.fromhex("92" "90" "91" "9309c400c400")),
)
IGNORED = {
    "no contents": b"",
    "a message of 16 bytes": DONE[:16],
    "type 0": encode(Message(0, VIP)),
    "a type of a later version": encode(Message(9, VIP)),
    "an offer without an address": encode(Message(1, VIP, body=bytes(9))),
    "an empty chunk": encode(Message(3, VIP, total=3)),
    "a chunk beyond the end of its list": encode(Message(3, VIP, 8, 1, 3, bytes(3))),
    "a list that is too long": encode(Message(3, VIP, 8, 0, 2**32 - 1, bytes(3))),
    "an inventory that is too long": encode(Message(8, 0, 9, 0, 65_537, bytes(3))),
    "the largest contents": DONE.ljust(1344, b"\0"),
}


def parcels() -> Iterator[Story]:
    """Parcels: what they carry, which are dropped, their replay window, and how they are sent."""
    story, peer = Story("a parcel carries each type of message", ["C1", "C2"]), Peer()
    for message in MESSAGES:
        story.receives(peer.parcel(encode(message)))
    yield story
    story = Story("a parcel arrives even if its message is then ignored", ["C1", "C2"])
    for about, contents in IGNORED.items():
        story.about(about).receives(peer.parcel(contents))
    yield story
    yield dropped()
    yield replayed()
    story = Story("one counter numbers the parcels to all receivers", ["C1"])
    for name in ("swarm-1", "swarm-3", "swarm-1"):
        story.sends_parcel(name, DONE, 1)
    story.forgets("swarm-3").about("no incarnation is known").sends_parcel("swarm-3", DONE, 0)
    yield story


def dropped() -> Story:
    story, peer = Story("each check of a parcel", ["C1", "D2", "D3"]), Peer()
    good = peer.parcel(DONE)
    for about, data, label in (
            ("55 bytes", good[:55], "too_short"),
            ("length is judged before the version", b"vc\2" + good[3:55], "too_short"),
            ("1401 bytes", peer.parcel(bytes(1345)), "too_long"),
            ("version 2", peer.parcel(DONE, version=2), "version"),
            ("another cluster", peer.parcel(DONE, cluster=1), "unknown_cluster"),
            ("its own", peer.parcel(DONE, sender=keys.name_id("swarm-2")), "reflected"),
            ("an unknown sender", peer.parcel(DONE, sender=1), "unknown_sender"),
            ("for another node", peer.parcel(DONE, to="swarm-3"), "wrong_receiver"),
            ("changed contents", good[:-1] + b"\1", "mac"),
            ("the MAC covers the magic", b"vc" + peer.seal(peer.record())[2:], "mac"),
            ("incarnation 0", peer.parcel(DONE, incarnation=0), "dead_incarnation"),
            ("an unconfirmed sender", peer.parcel(DONE, incarnation=LATER), "dead_incarnation"),
            ("for another incarnation", peer.parcel(DONE, LATER), "dead_incarnation")):
        story.about(about).receives(data, label)
    story.knows({"swarm-1": {"dead": INCARNATIONS["swarm-1"]}})
    story.about("a node that has left still sends its list").receives(good)
    return story


def replayed() -> Story:
    story, peer = Story("parcels have a replay window of their own", ["C1", "D5"]), Peer()
    story.receives(peer.seal(peer.record(), counter=100))
    story.receives(peer.parcel(DONE, counter=100))
    story.receives(peer.parcel(DONE, counter=100), "replayed")
    story.receives(peer.parcel(DONE, counter=37))
    story.receives(peer.parcel(DONE, counter=36), "replayed")
    story.knows({"swarm-1": {"incarnation": LATER}})
    story.about("a new incarnation").receives(peer.parcel(DONE, incarnation=LATER, counter=1))
    return story

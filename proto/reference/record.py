# SPDX-License-Identifier: MIT
"""Records: spec/wire.md, F1 to F10. A record is a dict; its keys stand in the tables below."""
from keys import TOKEN_BYTES
from packing import U64_MAX, Malformed, Reader, pack

ID_MAX = 2**32 - 1
ELEMENTS_MAX = 64
UNHEARD_MAX = 16
VIPS_MAX = 32
EXCEPTIONS_MAX = 64
KEPT_MAX = 2**16 - 1
ASSIGNED_MAX = 3
MAC_MAX = 2**48 - 1
MAC_GROUP = 2**40
CONTACT_MAX = 2**40 - 1
CONTACT_UNUSED = 0xE0
TRAITS = {"has_webhook": 1, "may_promote": 2}
DELAY_MAX = 2**20 - 1

# (key, least, most), in the order of the elements.
RECORD_NUMBERS = (
    ("node", 1, ID_MAX),
    ("incarnation", 1, U64_MAX),
    ("seq", 1, U64_MAX),
    ("interval_ms", 10, 10_000),
    ("next_ms", 0, 100_000),
    ("config", 0, ID_MAX),
    ("flags", 0, 31),
)
VIP_NUMBERS = (
    ("vip", 1, ID_MAX),
    ("addresses", 0, ID_MAX),
    ("conduct", 0, 255),
    ("priority", 1, 255),
    ("lease_ms", 0, 60_000),
    ("elects", 0, ID_MAX),
    ("released_to", 0, ID_MAX),
)
# (key, most) of the optional elements, whose default is 0.
VIP_APPENDED = (("kept", KEPT_MAX), ("assigned", ASSIGNED_MAX), ("service", ID_MAX),
                ("waiting_since", ID_MAX), ("shortfall", 255), ("global", 1))
STATES_BITS_MAX = 255
STATES = ("standby", "claiming", "holding", "releasing", "fault")
READINESS = ("no", "only if vacant", "yes")
MODES = ("available", "quorum")


AVAILABILITIES = ("unknown", "active", "pause", "drain")
WORDS = ("none", "part", "whole")


def _numbers(reader, table):
    return {key: reader.integer(least, most) for key, least, most in table}


def _split_conduct(vip):
    """[SPEC F4]"""
    conduct = vip.pop("conduct")
    vip["state"], vip["ready"] = conduct & 7, conduct >> 3 & 3
    vip["mode"], vip["unhealthy"] = conduct >> 5 & 1, conduct >> 6 & 1
    vip["drained"] = conduct >> 7
    if vip["state"] >= len(STATES) or vip["ready"] >= len(READINESS):
        raise Malformed(f"no such conduct: {conduct}")
    return vip


def _decode_unheard(reader):
    count = reader.array(3, ELEMENTS_MAX)
    unheard = {"node": reader.integer(1, ID_MAX),
               "relays": [reader.integer(0, ID_MAX), reader.integer(0, ID_MAX)]}
    reader.skip(count - 3)
    return unheard


def _decode_vip(reader):
    count = reader.array(len(VIP_NUMBERS), ELEMENTS_MAX)
    vip = _split_conduct(_numbers(reader, VIP_NUMBERS))
    for key, most in VIP_APPENDED[:count - len(VIP_NUMBERS)]:
        value = reader.integer(0, most)
        vip.update({key: value} if value else {})
    reader.skip(max(count - len(VIP_NUMBERS) - len(VIP_APPENDED), 0))
    return vip


def _decode_swarm(reader):
    """[SPEC F7] None if it says nothing."""
    count = reader.array(3, ELEMENTS_MAX)
    conduct = reader.integer(0, 4 * (len(WORDS) - 1) + len(AVAILABILITIES) - 1)
    swarm = {"availability": conduct & 3, "word": conduct >> 2, "index": reader.integer(0, ID_MAX)}
    swarm["exceptions"] = [reader.integer(1, U64_MAX)
                           for _ in range(reader.array(0, EXCEPTIONS_MAX))]
    reader.skip(count - 3)
    if any(exception & 3 < 2 for exception in swarm["exceptions"]):
        raise Malformed("an exception that is none")
    if swarm["exceptions"] and not swarm["word"]:
        raise Malformed("exceptions without a word")
    return swarm if conduct else None


def _decode_link(reader):
    """[SPEC F8] None if it says nothing."""
    count = reader.array(3, ELEMENTS_MAX)
    link = {"vip": reader.integer(0, ID_MAX), "own": reader.integer(0, MAC_MAX),
            "seen": reader.integer(0, MAC_MAX), "verifies": 0, "misses": 0, "other": 0}
    for key, most in (("verifies", ID_MAX), ("misses", ID_MAX), ("other", MAC_MAX))[:count - 3]:
        link[key] = reader.integer(0, most)
    checks = reader.integer(0, ID_MAX) if count > 6 else 0
    link.update({"checks": checks} if checks else {})
    reader.skip(max(count - 7, 0))
    if (link["own"] | link["seen"] | link["other"]) & MAC_GROUP:
        raise Malformed("the MAC address of a group")
    return link if link["vip"] else None


def _decode_takes(reader, record):
    """[SPEC F9]"""
    record["has_takes"] = 1
    for vip in record["vips"][:reader.array(0, len(record["vips"]))]:
        take = reader.integer(0, ID_MAX)
        vip.update({"take": take} if take else {})


def _decode_contacts(reader, record):
    """[SPEC F9]"""
    for vip in record["vips"][:reader.array(0, len(record["vips"]))]:
        contact = reader.integer(0, CONTACT_MAX) & ~CONTACT_UNUSED
        vip.update({"contact": contact} if contact else {})


def _decode_delays(reader, record):
    """[SPEC F10]"""
    for vip in record["vips"][:reader.array(0, len(record["vips"]))]:
        delay = reader.integer(0, DELAY_MAX)
        vip.update({"delay": delay} if delay else {})


def decode(data):
    """[SPEC F3] to [SPEC F10]. Raises Malformed."""
    reader = Reader(data)
    listed = len(RECORD_NUMBERS) + 2
    count = reader.array(listed, ELEMENTS_MAX)
    record = _numbers(reader, RECORD_NUMBERS)
    record["unheard"] = [_decode_unheard(reader) for _ in range(reader.array(0, UNHEARD_MAX))]
    record["vips"] = [_decode_vip(reader) for _ in range(reader.array(0, VIPS_MAX))]
    if count > listed:
        swarm = _decode_swarm(reader)
        record.update({"swarm": swarm} if swarm else {})
    if count > listed + 1:
        link = _decode_link(reader)
        record.update({"link": link} if link else {})
    if count > listed + 2:
        states = reader.integer(0, STATES_BITS_MAX)
        record.update({"states": states} if states else {})
    if count > listed + 3:
        anchor = reader.string(TOKEN_BYTES, TOKEN_BYTES)
        record.update({"anchor": anchor} if any(anchor) else {})
    if count > listed + 4:
        epoch = reader.integer(0, ID_MAX)
        record.update({"epoch": epoch} if epoch else {})
    if count > listed + 5:
        check = reader.integer(0, ID_MAX)
        record.update({"failed_check": check} if check else {})
    if count > listed + 6:
        inventory = reader.integer(0, ID_MAX)
        record.update({"inventory": inventory} if inventory else {})
    if count > listed + 7:
        _decode_takes(reader, record)
    if count > listed + 8:
        record["pause_ms"] = reader.integer(0, record["next_ms"])
    if count > listed + 9:
        _decode_contacts(reader, record)
    if count > listed + 10:
        traits = reader.integer(0, ID_MAX)
        record.update({name: 1 for name, bit in TRAITS.items() if traits & bit})
    if count > listed + 11:
        _decode_delays(reader, record)
        reader.skip(count - listed - 12)
    if not reader.at_end():
        raise Malformed("something follows the record")
    if len({vip["vip"] for vip in record["vips"]}) != len(record["vips"]):
        raise Malformed("a VIP twice")
    return record


def elements(record):
    """The record as the nested lists that are packed; tests change them before they pack."""
    numbers = [record[key] for key, _, _ in RECORD_NUMBERS]
    unheard = [[entry["node"], *entry["relays"]] for entry in record["unheard"]]
    vips = []
    for vip in record["vips"]:
        values = dict(vip, conduct=vip["state"] + 8 * vip["ready"] + 32 * vip["mode"]
                      + 64 * vip["unhealthy"] + 128 * vip["drained"])
        appended = [vip.get(key, 0) for key, _ in VIP_APPENDED]
        while appended and appended[-1] == 0:
            appended.pop()
        vips.append([values[key] for key, _, _ in VIP_NUMBERS] + appended)
    return [*numbers, unheard, vips, *_appended(record)]


def _per_vip(record, key):
    """One number for each VIP, without the zeros at the end [SPEC F9]."""
    numbers = [vip.get(key, 0) for vip in record["vips"]]
    while numbers and numbers[-1] == 0:
        numbers.pop()
    return numbers


def _appended(record):
    """Up to the last element that says something [SPEC F6]."""
    swarm, link = record.get("swarm"), record.get("link")
    anchor, epoch = record.get("anchor"), record.get("epoch", 0)
    appended = [[0, 0, []], [0, 0, 0], record.get("states", 0), anchor or bytes(TOKEN_BYTES),
                epoch, record.get("failed_check", 0), record.get("inventory", 0)]
    if swarm:
        appended[0] = [swarm["availability"] + 4 * swarm["word"], swarm["index"],
                       list(swarm["exceptions"])]
    if link:
        said = [link["verifies"], link["misses"], link["other"], link.get("checks", 0)]
        while said and said[-1] == 0:
            said.pop()
        appended[1] = [link["vip"], link["own"], link["seen"], *said]
    if "pause_ms" in record:
        appended += [_per_vip(record, "take"), record["pause_ms"]]
        contacts = _per_vip(record, "contact")
        traits = sum(bit for name, bit in TRAITS.items() if record.get(name))
        if delays := _per_vip(record, "delay"):
            return [*appended, contacts, traits, delays]
        if traits:
            return [*appended, contacts, traits]
        return [*appended, contacts] if contacts else appended
    if record.get("has_takes"):
        return [*appended, _per_vip(record, "take")]
    last = 5 if epoch else 4 if anchor else 3 if appended[2] else 2 if link else 1 if swarm else 0
    return appended if appended[6] else appended[:6 if appended[5] else last]


def encode(record):
    return pack(elements(record))

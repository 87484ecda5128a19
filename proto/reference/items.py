# SPDX-License-Identifier: MIT
"""Items: spec/wire.md, I1 to I9. A datagram carries a dict of lists and numbers, see empty()."""
import record as records
from keys import TOKEN_BYTES
from packing import U64_MAX, Malformed, Reader, pack
from record import ELEMENTS_MAX, ID_MAX

RECORD, QUESTION, ANSWER, ASK, ECHO, GRANT, RENEWAL, PACE = range(8)
RECORD_BYTES_MAX = 1214
ABOUT_MAX = 8
AGE_US_MAX = 2**32 - 1
SIGNATURE_BYTES = 64
VERDICTS = ("granted", "promised", "deferred", "abstained", "refused")
REST_MS_MAX = 60_000
RENEWAL_BYTES = 1 + TOKEN_BYTES
NEXT_MS_MAX = 100_000
VOTES_MAX = 32
VOTE = (("vip", 1, ID_MAX), ("verdict", 0, len(VERDICTS) - 1), ("holder", 0, ID_MAX),
        ("rest_ms", 0, REST_MS_MAX))
# Type -> (elements with the type, how many in a datagram).
KINDS = {RECORD: (5, 12), QUESTION: (3, 1), ANSWER: (2, 1), ASK: (4, 4), ECHO: (8, 4),
         GRANT: (5, 1), RENEWAL: (2, 1), PACE: (2, 1)}


def empty():
    """No item at all. Lists of dicts, but for answer (0: none), question (None), and grant,
    renewal and next_ms, which are there only if there is one."""
    return {"records": [], "question": None, "answer": 0, "asks": [], "echoes": []}


def _renewal(reader):
    data = reader.string(RENEWAL_BYTES, RENEWAL_BYTES)
    return {"steps": data[0], "token": data[1:]} if data[0] else None


def _record(reader, ret, rest):
    item = {"age_us": reader.integer(0, AGE_US_MAX), "key_id": reader.integer(0, 255),
            "signature": reader.string(SIGNATURE_BYTES, SIGNATURE_BYTES),
            "bytes": reader.string(1, RECORD_BYTES_MAX)}
    item["record"] = records.decode(item["bytes"])
    renewal = _renewal(reader) if rest else None
    if renewal:
        item["renewal"] = renewal
        item["record"]["seq"] += renewal["steps"]
        if item["record"]["seq"] >= U64_MAX:
            raise Malformed("a renewal after the last seq")
    ret["records"].append(item)
    return 1 if rest else 0


def _question(reader, ret, _):
    number = reader.integer(1)
    about = [reader.integer(1, ID_MAX) for _ in range(reader.array(0, ABOUT_MAX))]
    ret["question"] = {"id": number, "about": about}


def _answer(reader, ret, _):
    ret["answer"] = reader.integer(1)


def _ask(reader, ret, _):
    ret["asks"].append({"target": reader.integer(1, ID_MAX), "asker": reader.integer(1, ID_MAX),
                        "challenge": reader.integer()})


def _echo(reader, ret, _):
    ret["echoes"].append({
        "node": reader.integer(1, ID_MAX), "incarnation": reader.integer(1),
        "seq": reader.integer(1), "asker": reader.integer(1, ID_MAX),
        "challenge": reader.integer(), "key_id": reader.integer(0, 255),
        "signature": reader.string(SIGNATURE_BYTES, SIGNATURE_BYTES)})


def _vote(reader):
    count = reader.array(len(VOTE), ELEMENTS_MAX)
    vote = {key: reader.integer(least, most) for key, least, most in VOTE}
    reader.skip(count - len(VOTE))
    return vote


def _grant(reader, ret, _):
    grant = {"incarnation": reader.integer(1), "seq": reader.integer(1),
             "voters": reader.integer(0, ID_MAX)}
    grant["votes"] = [_vote(reader) for _ in range(reader.array(1, VOTES_MAX))]
    if len({vote["vip"] for vote in grant["votes"]}) < len(grant["votes"]):
        raise Malformed("two votes on a VIP")
    ret["grant"] = grant


def _renewal_alone(reader, ret, _):
    ret["renewal"] = _renewal(reader)
    if ret["renewal"] is None:
        raise Malformed("a renewal of 0 steps")


def _pace(reader, ret, _):
    ret["next_ms"] = reader.integer(1, NEXT_MS_MAX)


_DECODERS = {RECORD: _record, QUESTION: _question, ANSWER: _answer, ASK: _ask, ECHO: _echo,
             GRANT: _grant, RENEWAL: _renewal_alone, PACE: _pace}


def decode(data):
    """[SPEC I1]. Raises Malformed."""
    reader = Reader(data)
    ret = empty()
    seen = dict.fromkeys(KINDS, 0)
    if reader.at_end():
        raise Malformed("no item")
    while not reader.at_end():
        count = reader.array(1, ELEMENTS_MAX)
        kind = reader.integer()
        if kind not in KINDS:
            reader.skip(count - 1)
            continue
        listed, most = KINDS[kind]
        seen[kind] += 1
        if count < listed or seen[kind] > most:
            raise Malformed(f"{count} elements in item {seen[kind]} of type {kind}")
        rest = count - listed
        rest -= _DECODERS[kind](reader, ret, rest) or 0
        reader.skip(rest)
    return ret


def _renewal_bytes(renewal):
    return bytes([renewal["steps"]]) + renewal["token"]


def record_item(age_us, key_id, signature, data, renewal=None):
    appended = [_renewal_bytes(renewal)] if renewal else []
    return pack([RECORD, age_us, key_id, signature, data, *appended])


def question_item(question):
    return pack([QUESTION, question["id"], question["about"]])


def answer_item(number):
    return pack([ANSWER, number])


def ask_item(ask):
    return pack([ASK, ask["target"], ask["asker"], ask["challenge"]])


def echo_item(echo):
    return pack([ECHO, echo["node"], echo["incarnation"], echo["seq"], echo["asker"],
                 echo["challenge"], echo["key_id"], echo["signature"]])


def grant_item(grant):
    votes = [[vote[key] for key, _, _ in VOTE] for vote in grant["votes"]]
    return pack([GRANT, grant["incarnation"], grant["seq"], grant["voters"], votes])


def renewal_item(renewal):
    return pack([RENEWAL, _renewal_bytes(renewal)])


def pace_item(next_ms):
    return pack([PACE, next_ms])


def echo_bytes(echo):
    """What the signature of an echo covers [SPEC I6]."""
    return b"".join(echo[key].to_bytes(width, "big") for key, width in (
        ("node", 4), ("incarnation", 8), ("seq", 8), ("asker", 4), ("challenge", 8)))

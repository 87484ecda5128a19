# SPDX-License-Identifier: MIT
"""Attackers against real daemons: replays of what was recorded, floods, false addresses, a node of
another cluster, a node that lies about another. docs/internals/THREATS.md says what holds.

Each in a short form here, and in a long one for scripts/test --long attack, which prints figures.
"""
import base64
import functools
import itertools
import json
import socket
import struct
import subprocess
import threading
import time

import pytest

from lab import attack, paths, safety, stalls, timing, wire

ATTACKER = "attacker"
FLOOD_KINDS = ("forged", "replayed", "recorded")
QUIET_SECONDS_MAX = 5
GROWTH_KB_MAX = 256
GAP_MS = 50
# Of the datagrams that were to be sent; less would be no such flood.
SENT_PART_MIN = 0.9
# An engine that waits for a processor so long: its time is the machine's, not its own. In the short
# form its gaps are not judged then; the long one wants a machine for itself.
WAITED_PERCENT_MAX = 15
BUSY = 30
# A bare recvmmsg is the measure; a MAC and a decoder come on top.
SINK_TIMES_MAX = 5
PORT_UNREACHABLE = 3, 3


@pytest.fixture
def attacked(make_cluster):
    """Three nodes, n1 holds; somebody else is on their network."""
    def make(urgent=False, **changes):
        cluster = make_cluster(3, **changes)
        cluster.net.add_host(ATTACKER, 210)
        if urgent:
            make_urgent(cluster)
        cluster.start()
        cluster.settle("n1")
        return cluster
    return make


@functools.cache
def urgency():
    urgent = ("chrt", "-r", "5")
    done = subprocess.run([*urgent, "true"], capture_output=True, check=False)
    return urgent if done.returncode == 0 else ()


def make_urgent(cluster):
    """Daemons at real-time priority, where that is allowed: what else runs on this machine is not
    what a flood is judged by."""
    for node in cluster.nodes.values():
        node.command = lambda plain=node.command(): [*urgency(), *plain]


def address(cluster, name):
    return cluster.net.hosts[name].v4


def heard_by(cluster, captured, name, source=None):
    """The datagrams that were meant for that node, perhaps of that one only."""
    return [data for sender, target, data in captured if target == address(cluster, name)
            and source in (None, next(n for n, host in cluster.net.hosts.items()
                                      if host.v4 == sender))]


def make_news(node):
    """It sends whole records then. At rest it only renews them."""
    for command in ("drain", "undrain"):
        assert node.tool(command).returncode == 0


def flood_of(cluster, target, corpus, **options):
    return attack.Flood(cluster.net.hosts[ATTACKER], address(cluster, target), corpus, **options)


# Replays.


def record_fast(attacked, seconds):
    """A cluster that beats twenty times as often as by default, and all that n2 and n3 heard in
    these seconds; the cluster goes on at the default interval."""
    cluster = attacked(interval="10ms")
    captured = attack.collect(cluster.net, "n2", seconds, lambda: make_news(cluster["n1"]))
    said = {name: heard_by(cluster, captured, name) for name in ("n1", "n2")}
    for node in cluster.nodes.values():
        node.stop_cleanly()
    cluster.config["interval"] = "200ms"
    for node in cluster.nodes.values():
        node.write_config(cluster.config)
    cluster.start()
    cluster.settle("n1")
    return cluster, said


def replay(cluster, restarted, said):
    """All of `said` to n2, in the name of n1: while these nodes restart, while all are there, in
    order and reversed, and while n1 is dead. Judged by who holds, and by what n2 thinks of n1."""
    slow = flood_of(cluster, "n2", said, rate=10000, seconds=4, source=address(cluster, "n1"))
    for name in restarted:
        cluster[name].stop_cleanly()
        cluster.start(name)
    cluster.settle("n1")
    slow.result()

    def say_all():
        for corpus in (said, said[::-1]):
            flood_of(cluster, "n2", corpus, source=address(cluster, "n1")).result()
            assert cluster.holders() == {"n1"}
        cluster.settle("n1")

    cluster.undisturbed(say_all)
    since_ns = time.monotonic_ns()
    cluster.net.isolate("n1")
    cluster["n1"].kill()
    if "n2" in restarted:  # which knows n1 only by what the attacker says
        cluster["n2"].stop_cleanly()
        cluster.wait_holder("n3")
        cluster.start("n2")
    floods = [flood_of(cluster, "n2", corpus, rate=5000, seconds=2,
                       source=address(cluster, "n1")) for corpus in (said, said[::-1])]
    cluster.wait_until(lambda: "n2" in cluster.holders(), "n2 takes over", 15)
    cluster.quiet(1, lambda: "n2" in cluster.holders())
    for flood in floods:
        flood.result()
    cluster.wait_agreed("n2", nodes=["n2", "n3"])
    # The attacker's datagrams are n1's own; n1 is dead, and it does not come back to life.
    assert cluster["n2"].sees("n1")["state"] in ("dead", "left", "unknown")
    cluster.assert_no_overlap("10.77.0.100", since_ns, beyond_ms=5000)  # the dead host's kernel
    cluster.net.heal()
    cluster.start("n1")
    cluster.settle("n1")


RESTARTED = {"the sender": ["n1"], "the receiver": ["n2"], "both": ["n1", "n2"]}


@pytest.mark.parametrize("restarted", RESTARTED)
@pytest.mark.two_holders("the kernel of a host without power")
@timing.sensitive()
def test_replay_of_what_was_recorded_before_a_restart_changes_nothing(attacked, restarted):
    cluster, said = record_fast(attacked, seconds=2)
    sample = next(record for record in map(attack.own_record, said["n2"]) if record is not None)
    said["n2"] += attack.history(cluster, sample, "n2", hours=0.1)
    replay(cluster, RESTARTED[restarted], said["n2"])


@pytest.mark.long
@pytest.mark.parametrize("restarted", RESTARTED)
@pytest.mark.two_holders("the kernel of a host without power")
def test_replay_of_hours_changes_nothing(attacked, restarted):
    """A minute at an interval of 10 ms is as many datagrams as twenty minutes by default; hours
    more are made with the cluster's key, of a node that restarted every half hour."""
    cluster, said = record_fast(attacked, seconds=60)
    sample = next(record for record in map(attack.own_record, said["n2"]) if record is not None)
    recorded = len(said["n2"])
    said["n2"] += attack.history(cluster, sample, "n2", hours=4, restarts=8)
    print(f"{recorded} datagrams recorded, {len(said['n2']) - recorded} of four hours more")
    replay(cluster, RESTARTED[restarted], said["n2"])


# Floods.


def corpora(cluster, name, hours):
    """Kind of flood to the datagrams of it, for that node."""
    captured = attack.collect(cluster.net, name, 2.5, lambda: make_news(cluster["n3"]))
    real = heard_by(cluster, captured, name)
    record = next(one for one in map(attack.own_record, real) if one is not None)
    return {"forged": attack.forgeries(real), "replayed": real,
            "recorded": attack.history(cluster, record, name, hours)}


class Figures:
    """What a phase of the flood, or of quiet before it, did to a node."""

    def __init__(self, cluster, name, witness):
        self.node = cluster[name]
        self.pids = [self.node.keeper_pid(), self.node.engine_pid()]
        self.beats = attack.Beats(cluster.net, name, witness)
        self.began_ns = time.monotonic_ns()
        self.ran_s, self.waited_s = attack.cpu_s(self.pids[1])
        self.rss_kb = sum(map(attack.rss_kb, self.pids))
        self.unread = attack.socket_drops(self.node.host)

    def end(self):
        ran_s, waited_s = attack.cpu_s(self.pids[1])
        self.ran_s, self.waited_s = ran_s - self.ran_s, waited_s - self.waited_s
        self.ended_ns = time.monotonic_ns()
        self.grown_kb = sum(map(attack.rss_kb, self.pids)) - self.rss_kb
        self.unread = attack.socket_drops(self.node.host) - self.unread
        self.gap_ms, self.count = self.beats.close()
        return self


def sink_us(cluster, corpus, rate):
    sink = attack.Sink(cluster.net.hosts["client"], urgency())
    flood_of(cluster, "client", corpus, rate=rate, seconds=2).result()
    return sink.us_per_datagram()


def judge_flood(cluster, name, corpus, rate, seconds, short=False):
    """Quiet, then the flood for so long."""
    witness = next(other for other in ("n2", "n3") if other != name)
    machine = stalls.Stalls()
    cluster.closers.append(machine.close)
    quiet = Figures(cluster, name, witness)
    time.sleep(min(seconds, QUIET_SECONDS_MAX))
    quiet.end()
    drops = sum(cluster[name].drops().values())
    flood = Figures(cluster, name, witness)
    sent = flood_of(cluster, name, corpus, rate=rate, seconds=seconds).result()
    flood.end()
    stall_ms = machine.longest_ms(flood.began_ns, flood.ended_ns)
    sink = sink_us(cluster, corpus, rate)
    found = {"node": name, "sent": sent["sent"], "seconds": sent["seconds"],
             "gap_ms": [round(quiet.gap_ms, 1), round(flood.gap_ms, 1)],
             "beats": [quiet.count, flood.count], "grown_kb": flood.grown_kb,
             "engine_percent": round(100 * flood.ran_s / sent["seconds"], 1),
             "engine_waited_percent": round(100 * flood.waited_s / sent["seconds"], 1),
             "engine_us": round(flood.ran_s * 1e6 / sent["sent"], 2), "sink_us": round(sink, 2),
             "no_room": flood.unread, "stall_ms": round(stall_ms, 1),
             "dropped": sum(cluster[name].drops().values()) - drops}
    print(json.dumps(found))
    assert cluster.holders() == {"n1"} and cluster.changes() == 1, cluster.report()
    assert flood.grown_kb < GROWTH_KB_MAX
    assert found["engine_us"] < SINK_TIMES_MAX * sink
    cluster.settle("n1")
    starved = found["engine_waited_percent"] > WAITED_PERCENT_MAX
    if short and (starved or sent["sent"] < SENT_PART_MIN * rate * seconds):
        pytest.skip(f"the holder stayed; other programs take the processors: {found}")
    assert sent["sent"] >= SENT_PART_MIN * rate * seconds
    assert not starved, "this is measured on a machine without other work"
    timing.assert_below(flood.gap_ms, quiet.gap_ms + GAP_MS + 2 * stall_ms)


@pytest.mark.parametrize("name", ["n1", "n2"])
@timing.sensitive()
def test_flood_moves_nothing_grows_nothing_and_keeps_the_beat(attacked, name):
    """Holder, standby: garbage, replays and what looks like a node that restarts all the time."""
    cluster = attacked(urgent=True)
    kinds = corpora(cluster, name, hours=0.1)
    mixed = [one for three in zip(*(itertools.islice(itertools.cycle(kind), 3000)
                                    for kind in kinds.values())) for one in three]
    # Each phase needs two heartbeats to measure a gap, and those of a standby are 2 s apart.
    judge_flood(cluster, name, mixed, rate=20000, seconds=3 if name == "n1" else 5, short=True)


@pytest.mark.long
@pytest.mark.parametrize("kind", FLOOD_KINDS)
@pytest.mark.parametrize("name", ["n1", "n2"])
def test_flood_of_fifty_thousand_per_second_for_half_a_minute(attacked, name, kind):
    cluster = attacked(urgent=True)
    judge_flood(cluster, name, corpora(cluster, name, hours=1)[kind], rate=50000, seconds=30)


@pytest.fixture
def busy():
    """Programs of normal priority that want every processor."""
    programs = [subprocess.Popen(["sh", "-c", "while :; do :; done"]) for _ in range(BUSY)]
    yield
    for one in programs:
        one.kill()
        one.wait()


@pytest.mark.long
@pytest.mark.parametrize("kind", FLOOD_KINDS)
def test_flood_beside_busy_programs_costs_the_holder_nothing(attacked, busy, kind):
    """At normal priority, like them: its heartbeat does not wait until all is read."""
    cluster = attacked()
    corpus = corpora(cluster, "n1", hours=0.2)[kind]
    machine = stalls.witness()
    found = Figures(cluster, "n1", "n3")
    sent = flood_of(cluster, "n1", corpus, rate=50000, seconds=15).result()
    found.end()
    stall_ms = machine.longest_ms(found.began_ns, found.ended_ns)
    print(json.dumps({"kind": kind, "sent": sent["sent"], "gap_ms": round(found.gap_ms, 1),
                      "engine_ran_s": round(found.ran_s, 2),
                      "engine_waited_s": round(found.waited_s, 2), "no_room": found.unread,
                      "stall_ms": round(stall_ms, 1)}))
    assert sent["sent"] >= SENT_PART_MIN * 50000 * 15
    assert cluster.holders() == {"n1"} and cluster.changes() == 1, cluster.report()
    assert "missed its own deadline" not in cluster["n1"].log_text()


@timing.sensitive()
def test_source_address_of_a_peer_is_believed_by_nobody(attacked):
    """Forgeries and real datagrams of others, as if they came from n2."""
    cluster = attacked()
    captured = attack.collect(cluster.net, "n1", 2)
    real = heard_by(cluster, captured, "n1")
    before = cluster["n1"].drops()
    for corpus in (attack.forgeries(real), real * 20):
        flood_of(cluster, "n1", corpus, rate=5000, source=address(cluster, "n2")).result()
    cluster.wait_until(lambda: cluster["n1"].drops()["replayed"] - before["replayed"]
                       >= len(real) * 19, "replays are counted")
    cluster.settle("n1")
    assert cluster.changes() == 1
    assert cluster["n1"].sees("n2")["path"] == "direct"


def unreachable(source, target):
    """The ICMP message of `source` that nobody listens on its port, to a datagram of `target`."""
    quoted = struct.pack("!BBHHHBBH4s4sHHHH", 0x45, 0, 128, 1, 0, 64, 17, 0,
                         socket.inet_aton(target), socket.inet_aton(source), wire.PORT, wire.PORT,
                         108, 0)
    message = struct.pack("!BBHI", *PORT_UNREACHABLE, 0, 0) + quoted
    words = struct.unpack(f"!{len(message) // 2}H", message)
    total = sum(words)
    total = (total & 0xFFFF) + (total >> 16)
    checksum = ~((total & 0xFFFF) + (total >> 16)) & 0xFFFF
    return message[:2] + struct.pack("!H", checksum) + message[4:]


@timing.sensitive()
def test_forged_port_unreachable_moves_nothing(attacked):
    """It only makes its victim ask sooner: n1 answers."""
    cluster = attacked()
    with cluster.net.hosts[ATTACKER].ns.inside():
        out = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP)
    out.setsockopt(socket.IPPROTO_IP, 19, 1)  # IP_TRANSPARENT
    out.bind((address(cluster, "n1"), 0))
    suspicions = cluster["n2"].status()["counters"]["suspicions"]
    end = time.monotonic() + 3
    with out:
        while time.monotonic() < end:
            for name in ("n2", "n3"):
                out.sendto(unreachable(address(cluster, "n1"), address(cluster, name)),
                           (address(cluster, name), 0))
            time.sleep(0.002)
    assert cluster["n2"].status()["counters"]["suspicions"] > suspicions  # it was taken notice of
    assert cluster.holders() == {"n1"} and cluster.changes() == 1
    cluster.settle("n1")


# Somebody with keys.


@pytest.mark.parametrize("other", ["name", "key"])
@timing.sensitive()
def test_node_with_a_valid_key_of_another_cluster_is_nobody(attacked, other):
    """Its own cluster has the same nodes, and another name or another key; it holds there."""
    cluster = attacked(vip={"web": {"preempt": False}})
    cluster["n3"].stop()
    changes = {"cluster": "other"} if other == "name" else {}
    stranger = cluster["n3"]
    if other == "key":
        stranger.write_key("dmlwZ29zc2lwIHRlc3Qga2V5LCBub3QgYSBzZWNyZXQ=")
    vip = {"theirs": {"address": ["10.77.0.150"]}}
    stranger.write_config({**cluster.config, **changes, "vip": vip})
    before = cluster["n1"].drops()
    stranger.start()
    cluster.wait_holder("n3", "10.77.0.150")
    label = "unknown_cluster" if other == "name" else "mac"
    cluster.wait_until(lambda: cluster["n1"].drops()[label] >= before[label] + 5, "it is counted")
    for name in ("n1", "n2"):
        assert cluster[name].sees("n3")["state"] == "left"
    assert cluster.holders() == {"n1"} and cluster.changes() == 1


class Liar:
    """Has n3's own key and nobody else's. It answers for itself, as it must to be believed."""

    def __init__(self, cluster, speaker, record):
        self.cluster = cluster
        self.speaker = speaker
        self.record = dict(record, incarnation=0x1234567890ABCDEF, seq=0, next_ms=5000)
        host = cluster.net.hosts[speaker.name]
        with host.ns.inside():
            self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.socket.bind((host.v4, wire.PORT))
        self.socket.settimeout(0.05)
        self.lock = threading.Lock()
        self.running = True
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def say(self, name, *body, header=None):
        """A datagram to that node, with the own record in front."""
        with self.lock:
            self.record["seq"] += 1
            own = self.speaker.record_item(self.record)
            data = self.speaker.seal(name, self.record["incarnation"], own, *body)
        if header is not None:
            data = header(data)
        self.socket.sendto(data, (address(self.cluster, name), wire.PORT))

    def run(self):
        spoken = 0
        while self.running:
            if time.monotonic() - spoken > 0.2:
                spoken = time.monotonic()
                for name in ("n1", "n2"):
                    self.say(name)
            try:
                self.answer(self.socket.recv(2048))
            except OSError:
                continue

    def answer(self, data):
        """Who asks whether this incarnation lives is told so."""
        header, _, _, body = attack.datagrams.parse(data)
        for ask in attack.items.decode(body)["asks"]:
            if ask["target"] == self.record["node"]:
                echo = {"node": self.record["node"], "incarnation": self.record["incarnation"],
                        "seq": self.record["seq"], "asker": ask["asker"],
                        "challenge": ask["challenge"]}
                self.say(self.speaker.keyring.names[header["sender"]],
                         self.speaker.echo_item(echo))

    def close(self):
        self.running = False
        self.thread.join()
        self.socket.close()


def give_own_keys(cluster):
    """Each node its own key; name to (seed, public key)."""
    pairs = {}
    for name, node in cluster.nodes.items():
        file = node.directory / "node.key"
        subprocess.run([paths.TOOL, "keygen", file], check=True, timeout=10)
        public = subprocess.run([paths.TOOL, "pubkey"], input=file.read_text(), text=True,
                                capture_output=True, check=True, timeout=10).stdout.strip()
        pairs[name] = base64.b64decode(file.read_text()), base64.b64decode(public)
        cluster.config["node"][name]["public_key"] = public
    for node in cluster.nodes.values():
        node.write_config({**cluster.config, "node_key_file": str(node.directory / "node.key")})
    return pairs


@pytest.fixture
def liar(make_cluster):
    """The cluster, the records of its nodes, and n3's keys in hands that they should not be in."""
    cluster = make_cluster(3)
    pairs = give_own_keys(cluster)
    # From the start on, when every node sends whole records.
    captured = attack.collect(cluster.net, "n1", 1.5, cluster.start)
    cluster.settle("n1")
    captured += attack.collect(cluster.net, "n3", 1.5)
    own = {attack.datagrams.parse(data)[0]["sender"]: attack.own_record(data)
           for _, _, data in captured if attack.own_record(data) is not None}
    known = {name: own[attack.keys.name_id(name)] for name in cluster.nodes}
    cluster["n3"].stop_cleanly()
    speaker = attack.Speaker(cluster, "n3", node_key=pairs["n3"][0],
                             nodes={name: public for name, (_, public) in pairs.items()})
    one = Liar(cluster, speaker, known["n3"])
    cluster.closers.append(one.close)
    for name in ("n1", "n2"):
        cluster.wait_alive(name, "n3")
    return cluster, one, known


def lies(one, known):
    """Label of the drop to what n3 says of others: it can sign with its own key only."""
    holding = [dict(vip, state=attack.records.STATES.index("holding"), priority=255)
               for vip in known["n2"]["vips"]]
    later = dict(known["n2"], seq=known["n2"]["seq"] + 1000)
    will = 2**64 - 1
    for about in (dict(later, vips=holding), dict(later, seq=will, next_ms=0),
                  dict(later, incarnation=99), dict(known["n1"], incarnation=99, seq=5)):
        yield "record_signature", [one.speaker.record_item(about)], None
    # In n2's name, under the only key that n1 and n3 share.
    yield "mac", [], lambda data: data[:8] + struct.pack("!I", known["n2"]["node"]) + data[12:]
    yield "echo_unasked", [one.speaker.echo_item(
        {"node": known["n2"]["node"], "incarnation": 99, "seq": 1,
         "asker": known["n1"]["node"], "challenge": 7})], None


@timing.sensitive()
def test_node_that_lies_about_another_is_not_believed(liar):
    cluster, one, known = liar
    before = cluster.changes()
    seen = cluster["n1"].sees("n2")
    for label, body, header in lies(one, known):
        dropped = cluster["n1"].drops()[label]
        for _ in range(20):
            one.say("n1", *body, header=header)
            time.sleep(0.01)
        cluster.wait_until(lambda: cluster["n1"].drops()[label] >= dropped + 20,
                           f"{label} is counted")
        assert cluster.holders() == {"n1"}
        now = cluster["n1"].sees("n2")
        assert now["state"] == "alive" and now["effective_priority"] == seen["effective_priority"]
    safety.require(cluster["n1"].process.poll() is None, "a lie about another n1 has ended n1")
    cluster.wait_agreed("n1", nodes=["n1", "n2"])
    assert cluster.changes() == before

# SPDX-License-Identifier: MIT
"""What is done to each program, and what is measured. A scenario gets the class of a subject, runs
one round, and returns a dictionary of figures; those that begin with an underscore tell of the
machine, not of the program."""
import contextlib
import datetime
import json
import os
import random
import signal
import socket
import statistics
import subprocess
import sys
import threading
import time

import forming
import pressure
import subject
from lab import moves, network, wire
from lab.profiles import arp_limit, port_security, router

NS_PER_MS = 1e6
NS_PER_US = 1e3
ANSWERS = 2000
MEGABYTES = 64
MEGABYTE = b"x" * (2**20 - 1) + b"\n"
OPENED = 500
MOVES = 20
WARM_UP_SECONDS = 0.3  # the client learns the holder's MAC
AFTER_SECONDS = 1.0
CUT_SECONDS = 0.25
FALSE_TAKEOVER_SECONDS = 12  # keepalived's clients wait for their ARP cache
WORST_PHASE = 0.97
PAUSE_MS_MAX = 640
PAUSE_MS_STEP = 5
PAUSE_TRIES = 3
PAUSE_MARGIN_MS = 50  # for stopping and waking the processes
FOR_EVER_SECONDS = 5  # that two holders for so long will not end by itself
IDLE_SECONDS = 10
EVENT_ERROR_MS = 0.5  # an event's time has whole milliseconds
COPIES = 8  # of each kind of cluster in idle_previous
STARTUP_SECONDS = 65  # a new daemon looks for a missing default route until then
ANNOUNCED_SECONDS = 5  # both programs announce an address once more so long after taking it
POOL_QUIET_SECONDS = 15  # until the nodes have reported on each address of a pool
QUIET_BEATS = 4  # of a standby, until vipgossip knows the way to all nodes
SLOW_SECONDS_MAX = 5  # between two of them [SPEC R2]
MANY = [f"10.77.{i // 200 + 1}.{i % 200 + 1}" for i in range(500)]
LOSS_SECONDS = 60
BUSY_SECONDS = 60
MEET_SECONDS = 120

# Synchronises the programs that are measured at the same time; schedule.py replaces it for a pair.
barrier = threading.Barrier(1)


def meet():
    """Waits for the other program of a pair, if there is one. Returns True to exactly one."""
    return barrier.wait(MEET_SECONDS) == 0


def machine(report):
    return {"_stalls": report.stalls, "_stall_ms_max": report.stall_ms_max}


def running(subject_class, **options):
    subject = subject_class(**options)
    try:
        subject.start()
        subject.settle()
    except BaseException:
        subject.close()
        raise
    return subject


def lose_holder(subject, phase):
    client = subject.client()
    time.sleep(WARM_UP_SECONDS)
    subject.wait_phase(phase)
    died_ns = time.monotonic_ns()
    subject.net.isolate("n1")
    subject.nodes["n1"].kill()
    subject.wait(lambda: subject.taken_ns("n2", died_ns), "n2 takes over")
    time.sleep(AFTER_SECONDS)
    report = client.stop()
    return {"outage_ms": report.outage_ms_in(died_ns), **machine(report)}


def node_dies(subject_class, phase, **options):
    """The holder's host dies: all its traffic stops, then its processes."""
    with running(subject_class, **options) as subject:
        return lose_holder(subject, phase)


def event_ns(node, to):
    """When the node last gave n1 that state, by the clock of the other measurements. An event has
    whole milliseconds: this is the middle of its one."""
    events = [json.loads(line) for line in node.tool("events", "--json").stdout.splitlines()]
    text = [one["time"] for one in events if (one["node"], one["to"]) == ("n1", to)][-1]
    wall_ns = datetime.datetime.fromisoformat(text).timestamp() * 1e9 + EVENT_ERROR_MS * NS_PER_MS
    return wall_ns - time.time_ns() + time.monotonic_ns()


def takeover_parts(subject_class, _phase):
    """The holder's host dies: the parts of the time from the missing heartbeat to the first answer
    that a client gets. Only vipgossip does it."""
    if subject_class.label != "vipgossip":
        return {}
    with running(subject_class) as subject:
        client = subject.client(per_ms=10)
        time.sleep(WARM_UP_SECONDS)
        missed_ns = wire.wait_beat(subject.net, "n1") + subject.interval_ms * NS_PER_MS
        subject.net.isolate("n1")
        died_ns = time.monotonic_ns()
        subject.nodes["n1"].kill()
        time.sleep(AFTER_SECONDS)
        node = subject.nodes["n2"]
        report = client.stop()
        moments = [missed_ns, event_ns(node, "suspect"), event_ns(node, "dead"),
                   subject.taken_ns("n2", died_ns), report.outages(died_ns)[0]["end_ns"]]
        names = ("grace_ms", "questions_ms", "adding_ms", "announcing_ms")
        return {**{name: (end - begin) / NS_PER_MS
                   for name, begin, end in zip(names, moments, moments[1:])}, **machine(report)}


def growth(subject_class, phase):
    """With 3 and with 64 nodes, at the default interval of 200 ms: nothing happens, then the
    holder's host dies. Only vipgossip does it."""
    if subject_class.label != "vipgossip":
        return {}
    figures = {}
    for nodes in (3, 64):
        with subject.VipgossipDefault(nodes=nodes) as cluster:
            # Nodes that start at once on one machine would take its load for their round trips.
            for name in cluster.nodes:
                cluster.start(name)
                time.sleep(cluster.interval_ms / 1000)
            cluster.settle()
            measured = {**cost(cluster), **lose_holder(cluster, phase)}
        figures.update({f"{name}_with_{nodes}": measured[name]
                        for name in ("outage_ms", "cpu_holder_ms_per_s", "cpu_second_ms_per_s")})
    return figures


def forming_at_once(subject_class, _phase):
    """63 nodes start at once beside a holder, as a closed and as an open cluster. Only vipgossip
    does it."""
    return forming.compare(subject_class, 0)


def forming_one_by_one(subject_class, _phase):
    """The same, with one start every 200 ms."""
    return forming.compare(subject_class, forming.ONE_BY_ONE_SECONDS)


def node_dies_quorum(subject_class, phase, **options):
    """The holder's host dies, with vipgossip in mode quorum."""
    if subject_class is subject.Vipgossip:
        subject_class = subject.VipgossipQuorum
    return node_dies(subject_class, phase, **options)


def node_dies_open(subject_class, phase):
    """The holder's host dies, with vipgossip as an open cluster."""
    if subject_class is subject.Vipgossip:
        subject_class = subject.VipgossipOpen
    return node_dies(subject_class, phase)


def node_dies_filtered(subject_class, phase):
    """The holder's host dies behind port security."""
    return node_dies(subject_class, phase, profiles=[port_security.PortSecurity()])


def node_dies_filtered_quorum(subject_class, phase):
    """The same, with vipgossip in mode quorum."""
    return node_dies_quorum(subject_class, phase, profiles=[port_security.PortSecurity()])


def arp_packets(subject_class, phase):
    """The most ARP packets that any node's port receives from its host in a second: at the start,
    in a switchover and back, and in a failover."""
    switch = arp_limit.ArpLimit(arp_limit.NO_LIMIT)
    with running(subject_class, profiles=[router.Router(), switch]) as cluster:
        def peak():
            time.sleep(ANNOUNCED_SECONDS + AFTER_SECONDS)
            most = max(map(switch.peak, cluster.nodes))
            switch.reset_peaks()
            return most

        start = peak()
        cluster.nodes["n1"].stop()
        cluster.settle("n2")
        cluster.start("n1")
        cluster.settle()
        switchover = peak()
        lose_holder(cluster, phase)
        return {"start": start, "switchover": switchover, "failover": peak()}


def arp_packets_quorum(subject_class, phase):
    """The same, with vipgossip in mode quorum."""
    if subject_class is subject.Vipgossip:
        subject_class = subject.VipgossipQuorum
    return arp_packets(subject_class, phase)


def ordered_stop(subject_class, phase):
    """SIGTERM to the holder's daemon."""
    with running(subject_class) as subject:
        client = subject.client()
        time.sleep(WARM_UP_SECONDS)
        subject.wait_phase(phase)
        stopped_ns = time.monotonic_ns()
        subject.nodes["n1"].stop()
        subject.wait(lambda: subject.taken_ns("n2", stopped_ns), "n2 takes over")
        time.sleep(AFTER_SECONDS)
        report = client.stop()
        return {"outage_ms": report.outage_ms_in(stopped_ns), **machine(report)}


def false_takeover(subject_class, phase):
    """The holder's link is cut for 250 ms and healed: did another take over, and how long after the
    heal is the client served again?"""
    with running(subject_class) as subject:
        client = subject.client()
        time.sleep(WARM_UP_SECONDS)
        subject.wait_phase(phase)
        cut_ns = time.monotonic_ns()
        subject.net.isolate("n1")
        time.sleep(max(0, CUT_SECONDS - (time.monotonic_ns() - cut_ns) / 1e9))
        subject.net.heal()
        healed_ns = time.monotonic_ns()
        subject.wait(lambda: subject.holds("n1"), "n1 holds alone again")
        time.sleep(AFTER_SECONDS)
        taken = subject.taken_ns("n2", cut_ns) is not None
        if taken:
            wait_served(subject, healed_ns)
        report = client.stop()
        figures = {"takeovers_percent": 100.0 if taken else 0.0, **machine(report)}
        if taken:
            figures["served_after_ms"] = report.served_after_ms(healed_ns)
        return figures


def survives_pause(subject, pause_ms):
    """Stops the holder's processes just before a heartbeat is due, which is the worst moment."""
    node, address = subject.nodes["n1"], subject.addresses[0]
    pids, before = node.pids(), subject.watch.changes(address)
    subject.wait_phase(WORST_PHASE)
    network.kill(pids, signal.SIGSTOP)
    time.sleep(pause_ms / 1000)
    network.kill(pids, signal.SIGCONT)
    time.sleep(WARM_UP_SECONDS)
    if subject.holds("n1") and subject.watch.changes(address) == before:
        return True
    subject.settle()
    return False


def longest_pause(subject_class, _phase):
    """The longest pause of the holder's daemon that moves nothing, found by bisection."""
    with running(subject_class) as subject:
        survived, failed = 0, PAUSE_MS_MAX
        while failed - survived > PAUSE_MS_STEP:
            middle = (survived + failed) // 2
            # A pause that begins a little late, just after a heartbeat, may be an interval longer.
            if all(survives_pause(subject, middle) for _ in range(PAUSE_TRIES)):
                survived = middle
            else:
                failed = middle
        return {"pause_ms": survived}


def longest_pause_quorum(subject_class, phase):
    """The same, with vipgossip in mode quorum."""
    if subject_class is subject.Vipgossip:
        subject_class = subject.VipgossipQuorum
    return longest_pause(subject_class, phase)


def same_tolerance(subject_class, phase):
    """keepalived at its default, and vipgossip with the same tolerated pause: the holder pauses
    for almost that long, then its host dies."""
    is_ours = subject_class is subject.Vipgossip
    with running(subject.VipgossipTolerant if is_ours else subject.KeepalivedDefault) as cluster:
        survived = survives_pause(cluster, subject.TOLERATED_MS - PAUSE_MARGIN_MS)
        figures = lose_holder(cluster, phase)
    return {"survived_percent": 100.0 if survived else 0.0,
            "beyond_ms": figures["outage_ms"] - subject.TOLERATED_MS, **figures}


def service_dies(subject_class, phase, fall=1):
    """The holder's service dies. Both programs have the same check, with keepalived's default
    `fall`."""
    is_ours = subject_class is subject.Vipgossip
    checked = subject.VipgossipChecked if is_ours else subject.KeepalivedChecked
    with running(checked, fall=fall) as cluster:
        client = cluster.client()
        time.sleep(WARM_UP_SECONDS)
        cluster.kill_service(phase)
        died_ns = time.monotonic_ns()
        cluster.wait(lambda: cluster.taken_ns("n2", died_ns), "n2 takes over")
        time.sleep(AFTER_SECONDS)
        report = client.stop()
        return {"outage_ms": report.outage_ms_in(died_ns), **machine(report)}


def service_dies_fall_3(subject_class, phase):
    """The same with vipgossip's default `fall`."""
    return service_dies(subject_class, phase, 3)


def wait_served(subject, healed_ns):
    """Until the client's own kernel knows n1's MAC again, or it has waited long enough."""
    host = subject.net.hosts[network.CLIENT]
    mac = subject.net.hosts["n1"].mac

    def knows():
        waited = time.monotonic_ns() - healed_ns > FALSE_TAKEOVER_SECONDS * 1e9
        return waited or mac in host.ns.run("ip", "neigh", "show", subject.addresses[0])

    subject.wait(knows, "the client finds n1", FALSE_TAKEOVER_SECONDS + 2)
    time.sleep(AFTER_SECONDS)


def preferred_returns(subject_class, _phase):
    """The preferred node's daemon starts again and takes the address back."""
    with running(subject_class) as subject:
        subject.nodes["n1"].stop()
        subject.settle("n2")
        client = subject.client()
        time.sleep(WARM_UP_SECONDS)
        started_ns = time.monotonic_ns()
        subject.nodes["n1"].start()
        subject.wait(lambda: subject.taken_ns("n1", started_ns), "n1 takes it back")
        time.sleep(AFTER_SECONDS)
        report = client.stop()
        return {"lost": report.lost_in(started_ns), "dual_ms": subject.dual_ms(started_ns),
                **machine(report)}


def planned_moves(subject_class, _phase):
    """The preferred node's daemon is stopped and started, 20 moves in all, under 10 datagrams per
    millisecond: how many does one move lose? Stops and starts are kept apart: their losses can
    differ so much that a common median describes neither."""
    with running(subject_class) as subject:
        client = subject.client(per_ms=10)
        time.sleep(WARM_UP_SECONDS)
        node = subject.nodes["n1"]
        moments = []
        for move, holder in [(node.stop, "n2"), (node.start, "n1")] * (MOVES // 2):
            moments.append(time.monotonic_ns())
            move()
            subject.settle(holder)
        report = client.stop()
        lost = [report.lost_in(*span) for span in zip(moments, [*moments[1:], None])]
        stops, starts = lost[0::2], lost[1::2]
        return {"stop_lost_median": statistics.median(stops), "stop_lost_most": max(stops),
                "start_lost_median": statistics.median(starts), "start_lost_most": max(starts),
                **machine(report)}


def worker_killed(subject_class, phase):
    """kill -9 of the process that speaks on the network (engine; vrrp child)."""
    with running(subject_class) as subject:
        client = subject.client()
        time.sleep(WARM_UP_SECONDS)
        subject.wait_phase(phase)
        killed_ns = time.monotonic_ns()
        subject.kill_worker("n1")
        time.sleep(AFTER_SECONDS)
        report = client.stop()
        return {"outage_ms": report.outage_ms_in(killed_ns), "dual_ms": subject.dual_ms(killed_ns),
                **machine(report)}


@contextlib.contextmanager
def busy_programs(per_processor):
    with contextlib.ExitStack() as stack:
        for _ in range(per_processor * os.cpu_count()):
            # The kernel may give all programs of one session the share of one [sched(7)].
            hog = subprocess.Popen([sys.executable, "-c", "while True: pass"],
                                   start_new_session=True)
            stack.callback(hog.wait)
            stack.callback(hog.kill)
        yield


def worker_killed_busy(subject_class, phase):
    """As worker_killed, with twice as many busy programs as there are processors."""
    with busy_programs(2):
        return worker_killed(subject_class, phase)


def all_killed(subject_class, phase):
    """kill -9 of all processes of the holder; its host lives on."""
    return two_holders(subject_class, phase, lambda subject: subject.nodes["n1"].kill())


def worker_frozen(subject_class, phase):
    """SIGSTOP to the process that speaks on the network: two holders, or nobody between them?"""
    with running(subject_class) as subject:
        subject.wait_phase(phase)
        since_ns = time.monotonic_ns()
        subject.kill_worker("n1", signal.SIGSTOP)
        time.sleep(FOR_EVER_SECONDS)
        spans = subject.watch.intervals(subject.addresses[0])
        gone_ns = spans["n1"][-1][1]
        early_ms = (subject.taken_ns("n2", since_ns) - gone_ns) / NS_PER_MS
        return {"dual_ms": subject.dual_ms(since_ns), "nobody_ms": max(0.0, early_ms)}


def all_frozen(subject_class, phase):
    """SIGSTOP to all processes of the holder."""
    return two_holders(subject_class, phase,
                       lambda subject: subject.nodes["n1"].kill(signal.SIGSTOP))


def two_holders(subject_class, phase, fault):
    with running(subject_class) as subject:
        subject.wait_phase(phase)
        since_ns = time.monotonic_ns()
        fault(subject)
        time.sleep(FOR_EVER_SECONDS)
        return {"dual_ms": subject.dual_ms(since_ns)}


def cut_from_second(subject_class, phase):
    """No datagram passes between holder and second; the third hears both."""
    def fault(subject):
        subject.net.cut("n1", "n2")
    return two_holders(subject_class, phase, fault)


def many_addresses(subject_class, _phase):
    """500 IPv4 addresses: from the first to the last on the node that takes over."""
    with running(subject_class, addresses=MANY) as subject:
        since_ns = time.monotonic_ns()
        subject.net.isolate("n1")
        subject.nodes["n1"].kill()
        wanted = set(MANY)

        def taken():
            return {e.address: e.at_ns for e in reversed(subject.watch.snapshot())
                    if e.host == "n2" and e.added and e.at_ns > since_ns and e.address in wanted}

        subject.wait(lambda: len(taken()) == len(MANY), "n2 has all addresses")
        times = taken().values()
        return {"span_ms": (max(times) - min(times)) / NS_PER_MS}


def talking(talk):
    """Of a connection: how long an answer takes, and how fast it takes a megabyte after another."""
    times = []
    for _ in range(ANSWERS):
        begin_ns = time.perf_counter_ns()
        talk.ask()
        times.append((time.perf_counter_ns() - begin_ns) / NS_PER_US)
    begin = time.perf_counter()
    for _ in range(MEGABYTES):
        talk.ask(MEGABYTE)
    return statistics.median(times), MEGABYTES / (time.perf_counter() - begin)


def opening(subject, name):
    """New connections per second to that holder. The kernel takes them, no program."""
    client = subject.net.hosts[network.CLIENT].ns
    with contextlib.ExitStack() as stack:
        with subject.net.hosts[name].ns.inside():
            server = stack.enter_context(socket.create_server(("", moves.PORT + 1),
                                                              backlog=2 * OPENED))
        with client.inside():
            sockets = [stack.enter_context(socket.socket()) for _ in range(OPENED)]
        assert server.fileno() >= 0
        begin = time.perf_counter()
        for one in sockets:
            one.connect((subject.addresses[0], moves.PORT + 1))
        return OPENED / (time.perf_counter() - begin)


def connections(subject_class, _phase):
    """One TCP connection, direct and then passed on by the next holder, and new ones per second
    without and with the rules for that. Only vipgossip does it."""
    if subject_class.label != "vipgossip":
        return {}
    with running(subject.VipgossipKeeping) as pair, contextlib.ExitStack() as stack:
        for name in ("n1", "n2"):
            stack.callback(moves.Server(pair.net.hosts[name].ns, name, moves.PORT).close)
        talk = moves.Talk(pair.net.hosts[network.CLIENT].ns, pair.addresses[0])
        stack.callback(talk.close)
        direct, without = talking(talk), opening(pair, "n1")
        pair.nodes["n1"].tool("drain")
        pair.settle("n2")
        passed_on, with_rules = talking(talk), opening(pair, "n2")
        if talk.ask() != "n1":
            raise RuntimeError("the connection was not kept")
        return {"answer_us_direct": direct[0], "answer_us_passed_on": passed_on[0],
                "sent_mb_per_s_direct": direct[1], "sent_mb_per_s_passed_on": passed_on[1],
                "opened_per_s_without_rules": without, "opened_per_s_with_rules": with_rules}


def usage(subjects):
    """The CPU time, the traffic and the wakeups of each cluster, over the same seconds."""
    def read():
        return [{name: (one.cpu_ms(name), one.sent_bytes(name), network.wakeups(node.pids()),
                        time.monotonic()) for name, node in one.nodes.items()} for one in subjects]

    def figures(before, after):
        cpu, sent, woken = ({n: (after[n][i] - before[n][i]) / (after[n][-1] - before[n][-1])
                             for n in after} for i in range(3))
        return {"cpu_holder_ms_per_s": cpu["n1"], "cpu_second_ms_per_s": cpu["n2"],
                "cpu_all_ms_per_s": sum(cpu.values()), "bytes_all_per_s": sum(sent.values()),
                "wakeups_all_per_s": sum(woken.values())}

    first = read()
    time.sleep(IDLE_SECONDS)
    return list(map(figures, first, read()))


def cost(subject):
    """What a quiet cluster costs: one second of holder and of second, and memory."""
    slow_seconds = min(2 * len(subject.nodes) * subject.interval_ms / 1000, SLOW_SECONDS_MAX)
    time.sleep(max(ANNOUNCED_SECONDS, QUIET_BEATS * slow_seconds))
    meet()
    figures = {**usage([subject])[0], "pss_holder_kb": subject.pss_kb("n1"),
               "pss_second_kb": subject.pss_kb("n2")}
    meet()
    return figures


def idle(subject_class, nodes):
    with running(subject_class, nodes=nodes) as subject:
        return cost(subject)


def idle_3(subject_class, _phase):
    """Three nodes, nothing happens."""
    return idle(subject_class, 3)


def idle_3_quorum(subject_class, _phase):
    """Three nodes, nothing happens: vipgossip in mode quorum."""
    if subject_class is subject.Vipgossip:
        subject_class = subject.VipgossipQuorum
    return idle(subject_class, 3)


def side_by_side(classes, quiet_seconds):
    """The idle cost of one cluster of each class, measured at the same time."""
    with contextlib.ExitStack() as stack:
        clusters = [stack.enter_context(one()) for one in classes]
        for cluster in clusters:
            cluster.start()
        clusters[-1].settle()
        time.sleep(quiet_seconds)
        costs = usage(clusters)
        for cluster in clusters:  # a cluster with a problem is not idle
            status = cluster.nodes["n1"].tool("status")
            assert status.returncode == 0 and cluster.holds("n1"), status.stdout
    return costs


def idle_previous(subject_class, _phase):
    """Three nodes, nothing happens: this version beside the previous release. Only vipgossip does
    it. A timer that keeps finding the CPU awake costs up to 20 % less, so each cluster has its own
    interval. The order A B B A gives both versions the same mean."""
    if subject_class.label != "vipgossip":
        return {}
    pairs = {"available": (subject.Vipgossip, subject.VipgossipPrevious),
             "quorum": (subject.VipgossipQuorum, subject.VipgossipPreviousQuorum)}
    orders = (random.sample(pair, 2) for pair in pairs.values())
    kinds = [one for a, b in orders for one in (a, b, b, a)] * (COPIES // 2)
    classes = [type(kind.__name__, (kind,), {"interval_ms": interval_ms})
               for interval_ms, kind in enumerate(kinds, subject.INTERVAL_MS - len(kinds) // 2)]
    random.shuffle(classes)
    costs = list(zip(classes, side_by_side(classes, STARTUP_SECONDS)))

    def total(figure, wanted):
        return sum(one[f"{figure}_per_s"] for kind, one in costs if kind.__base__ is wanted)

    return {f"{figure}_percent_{mode}": 100 * total(figure, this) / total(figure, previous)
            for mode, (this, previous) in pairs.items() for figure in ("cpu_all_ms", "wakeups_all")}


def idle_pool(subject_class, _phase):
    """Three nodes, nothing happens: a VIP, a VIP that follows a container, and two pools. The four
    clusters are measured at the same time. Only vipgossip does it."""
    if subject_class.label != "vipgossip":
        return {}
    classes = {"plain": subject.Vipgossip, "container": subject.VipgossipContainer,
               "pool": subject.VipgossipPool, "spread": subject.VipgossipPoolSpread}
    return {f"{figure}_{name}": one[figure]
            for name, one in zip(classes, side_by_side(classes.values(), POOL_QUIET_SECONDS))
            for figure in ("cpu_all_ms_per_s", "bytes_all_per_s")}


def idle_3_open(subject_class, _phase):
    """Three nodes, nothing happens: vipgossip as an open cluster."""
    if subject_class is subject.Vipgossip:
        subject_class = subject.VipgossipOpen
    return idle(subject_class, 3)


def idle_tickle(subject_class, _phase):
    """Three nodes and 1000 open connections, nothing happens: vipgossip with tickle = yes."""
    if subject_class is subject.Vipgossip:
        subject_class = subject.VipgossipTickle
    with running(subject_class) as one, contextlib.ExitStack() as stack:
        with one.net.hosts["n1"].ns.inside():
            stack.enter_context(socket.create_server(("", moves.PORT), backlog=1000))
        with one.net.hosts[network.CLIENT].ns.inside():
            for _ in range(1000):
                stack.enter_context(socket.create_connection((one.addresses[0], moves.PORT), 5))
        return cost(one)


def idle_5(subject_class, _phase):
    """Five nodes, nothing happens."""
    return idle(subject_class, 5)


def idle_20(subject_class, _phase):
    """Twenty nodes, nothing happens."""
    return idle(subject_class, 20)


def same_outage(subject_class, phase, nodes=3):
    """Three nodes, nothing happens, then the holder's host dies: keepalived with an interval of
    100 ms, vipgossip with 240 ms."""
    if subject_class is subject.Vipgossip:
        subject_class = subject.VipgossipSlower
    with running(subject_class, nodes=nodes) as cluster:
        return {"cpu_all_ms_per_s": cost(cluster)["cpu_all_ms_per_s"],
                **lose_holder(cluster, phase)}


def same_outage_20(subject_class, phase):
    """The same with twenty nodes."""
    return same_outage(subject_class, phase, 20)


def busy(subject_class, _phase):
    """15 busy programs per processor for 60 s: how often does the address move?"""
    with running(subject_class) as subject:
        before = subject.watch.changes(subject.addresses[0])
        with busy_programs(15 if meet() else 0):
            time.sleep(BUSY_SECONDS)
        meet()
        return {"takeovers": subject.watch.changes(subject.addresses[0]) - before}


def short_of_memory(subject_class, _phase):
    """The holder is a small machine on which a backup runs, and then a program leaks."""
    return pressure.press_holder(subject_class.label)


def short_of_memory_standby(subject_class, phase):
    """The standby is that machine, and the holder's host dies meanwhile."""
    return pressure.press_standby(subject_class.label, phase)


def loss(subject_class, percent):
    with running(subject_class) as subject:
        before = subject.watch.changes(subject.addresses[0])
        subject.net.loss(percent)
        client = subject.client()
        time.sleep(LOSS_SECONDS)
        report = client.stop()
        return {"takeovers": subject.watch.changes(subject.addresses[0]) - before,
                **machine(report)}


def loss_20(subject_class, _phase):
    """20 % of all datagrams between nodes lost for 60 s."""
    return loss(subject_class, 20)


def loss_30(subject_class, _phase):
    """30 % of all datagrams between nodes lost for 60 s."""
    return loss(subject_class, 30)


def loss_40(subject_class, _phase):
    """40 % of all datagrams between nodes lost for 60 s."""
    return loss(subject_class, 40)

# SPDX-License-Identifier: MIT
"""Who holds an address, as the kernels say: never as the daemons say."""
import collections
import subprocess
import threading
import time

from lab import audit, paths, safety

NS_PER_MS = 1e6
MARK = 0x76  # KERNEL_MARK of host/kernel.h


class Event:
    """An address came (or was renewed) or went on a host."""

    def __init__(self, line, names):
        fields = line.split()
        self.at_ns = int(fields[0])
        self.host = names[fields[1]]
        self.added = fields[2] == "add"
        self.address, _, prefix = fields[3].partition("/")
        self.prefix = int(prefix)
        self.valid_s, self.scope, self.proto = (int(f.partition("=")[2]) for f in fields[4:7])

    def is_ours(self):
        """Linux before 5.18 stores no mark, but the lab's other addresses do not expire."""
        return self.proto == MARK or self.valid_s >= 0


class Watch:
    """Follows the addresses of all hosts through netlink, in the order of their changes."""

    def __init__(self, network):
        names = {host.ns.name: name for name, host in network.hosts.items()}
        self.network = network
        self.changed = threading.Condition()
        self.events = []
        self.process = subprocess.Popen([paths.tool("vg-watch"), *names], text=True,
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        for line in self.process.stdout:
            if line == "ready\n":
                break
            self.events.append(Event(line, names))
        else:
            raise RuntimeError(f"vg-watch did not start; it exited with code {self.process.wait()}")
        self.thread = threading.Thread(target=self.follow, args=(names,), daemon=True)
        self.thread.start()
        audit.enroll(self.overlaps)
        audit.enroll(self.crashes)

    def follow(self, names):
        for line in self.process.stdout:
            with self.changed:
                self.events.append(Event(line, names))
                self.changed.notify_all()

    def close(self):
        audit.release(self.overlaps)
        audit.release(self.crashes)
        self.process.stdin.close()
        self.process.wait(5)
        self.thread.join(5)

    def crashes(self):
        """Without vg-watch, every test would find that no address had two holders."""
        if self.process.poll() is not None:
            yield audit.Crash(f"vg-watch exited with code {self.process.returncode}")

    def wait(self, seconds):
        """Until something changed, or so long."""
        with self.changed:
            self.changed.wait(seconds)

    def snapshot(self):
        with self.changed:
            return list(self.events)

    def forget(self):
        """Only the newest event of each address on each host stays; for runs of hours."""
        with self.changed:
            newest = {(event.host, event.address): event for event in self.events}
            self.events = sorted(newest.values(), key=lambda event: event.at_ns)

    def of(self, address):
        return [event for event in self.snapshot() if event.address == address]

    def holders(self, address):
        """The hosts that have the address now."""
        hosts = {event.host for event in self.latest(address).values() if event.added}
        safety.OBSERVED.holders = len(hosts)
        return hosts

    def latest(self, address):
        """Host to its newest event of this address."""
        return {event.host: event for event in self.of(address)}

    def intervals(self, address):
        """Host to [start_ns, end_ns] spans in which it had the address; the last may end now."""
        spans = {}
        now = time.monotonic_ns()
        for event in self.of(address):
            own = spans.setdefault(event.host, [])
            is_open = bool(own) and own[-1][1] is None
            if event.added and not is_open:
                own.append([event.at_ns, None])
            elif not event.added and is_open:
                own[-1][1] = event.at_ns
        return {host: [(start, now if end is None else end) for start, end in own]
                for host, own in spans.items()}

    def levels(self, address, since_ns=0):
        """(start_ns, end_ns, number of holders) from the first holding to now, without a hole."""
        edges = []
        for own in self.intervals(address).values():
            for start, end in own:
                edges += [(start, 1), (end, -1)]
        edges.sort()
        level = 0
        for (at, step), (until, _) in zip(edges, edges[1:] + [(time.monotonic_ns(), 0)]):
            level += step
            if until > since_ns:
                yield max(at, since_ns), until, level

    def dual_ms(self, address, since_ns=0):
        """How long more than one host had the address, in all."""
        return sum(end - start for start, end, level in self.levels(address, since_ns)
                   if level > 1) / NS_PER_MS

    def overlaps(self):
        """Each span in which several hosts had an address that vipgossip has held."""
        events = self.snapshot()
        vips = {event.address for event in events if event.is_ours()}
        holders, since_ns = collections.defaultdict(set), {}
        for event in events:
            if event.address not in vips:
                continue
            hosts = holders[event.address]
            (hosts.add if event.added else hosts.discard)(event.host)
            if len(hosts) > 1:
                since_ns.setdefault(event.address, event.at_ns)
            elif event.address in since_ns:
                yield audit.Overlap(event.address, since_ns.pop(event.address), event.at_ns)
        for address, start_ns in since_ns.items():
            yield audit.Overlap(address, start_ns, None, self.is_unhealed(address))

    def is_unhealed(self, address):
        """Whether a fault still keeps the holders of the address from settling their conflict:
        the network drops packets, or the keeper that added the address is dead or frozen."""
        return self.network.has_fault() or any(
            event.added and event.is_ours() and not self.network.hosts[name].runs_keeper()
            for name, event in self.latest(address).items())

    def max_gap_ms(self, address, since_ns=0):
        """The longest time in which no host had it, between two holdings or until now."""
        return max((end - start for start, end, level in self.levels(address, since_ns)
                    if level == 0), default=0) / NS_PER_MS

    def changes(self, address):
        """How often a host took the address."""
        return sum(len(own) for own in self.intervals(address).values())

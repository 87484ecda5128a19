# SPDX-License-Identifier: MIT
"""A cluster of vipgossip nodes in a network of its own."""
import pathlib
import shutil
import subprocess
import tempfile
import time

from lab import again, audit, client, config, daemon, network, paths, safety, stalls, timing, watch

VIP = "10.77.0.100"
PRIORITIES = (200, 150, 100, 80, 60, 50, 40, 30, *range(20, 0, -1), *[1] * 36)
POLL_SECONDS = 0.05
# A node whose kernel was slow tries again after ten seconds; who waits for less than that fails for
# a busy machine.
PATIENCE_SECONDS = 25
# A machine that runs nothing for so long makes nodes miss each other's heartbeats.
STALL_MS = 100
# A well-formed key that no cluster uses.
KEY_EXAMPLE = "dmlwZ29zc2lwIHRlc3Qga2V5LCBub3QgYSBzZWNyZXQ="
BOOT_ID = pathlib.Path("/proc/sys/kernel/random/boot_id").read_text(encoding="ascii").strip()


def keygen():
    return subprocess.run([paths.TOOL, "keygen"], capture_output=True, text=True, timeout=10,
                          check=True).stdout


def base_config(net, nodes):
    """The file of a plain cluster: priorities 200, 150, 100..., one VIP named web."""
    return {
        "cluster": "lab",
        "interval": "100ms",
        "node": {f"n{i}": {"address": [net.hosts[f"n{i}"].v4], "priority": PRIORITIES[i - 1]}
                 for i in range(1, nodes + 1)},
        "vip": {"web": {"address": [VIP]}},
    }


def is_settled(view, holder, running):
    """Does that status say that the node holds the VIP web, and that all of these live?"""
    alive = {node["name"] for node in view["nodes"] if node["state"] == "alive"}
    named = {vip["holder"] for vip in view["vips"] if vip["name"] == "web"}
    return named == {holder} and alive >= set(running)


class Cluster:
    """Nodes n1..nN with the same file. Nothing runs before start()."""

    def __init__(self, nodes=3, services=False, profiles=(), **changes):
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="vg-lab-"))
        self.closers = [lambda: shutil.rmtree(self.directory, ignore_errors=True)]
        try:
            self.net = network.Network(nodes, profiles=profiles)
            self.closers.append(self.net.close)
            self.watch = watch.Watch(self.net)
            self.closers.append(self.watch.close)
            if services:
                self.closers.append(client.Services(self.net).close)
            self.config = config.merge(base_config(self.net, nodes), changes)
            self.key = keygen()
            self.stalls = None
            self.stretch = 1
            self.nodes = {}
            for number in range(1, nodes + 1):
                self.add_node(f"n{number}")
        except BaseException:
            self.close()
            raise

    def add_node(self, name, host=None):
        node = daemon.Vipgossip(host or self.net.hosts[name], self.directory / name)
        node.allow_vips = lambda vips: self.net.allow(node.host.name, vips)
        node.write_key(self.key)
        node.write_config(self.config)
        self.nodes[name] = node
        self.closers.append(node.close)
        return node

    def add_second_path(self, via_client=True):
        """Gives the heartbeats a second network. With `via_client`, the client becomes the gateway
        of the first."""
        self.net.add_cables(self.nodes)
        for name, node in self.nodes.items():
            self.config["node"][name]["address"].append(network.CABLE_V4.format(name[1:]))
            if via_client:
                node.host.ns.ip(f"route add default via {self.net.hosts[network.CLIENT].v4}")
        for node in self.nodes.values():
            node.write_config(self.config)

    def __getitem__(self, name):
        return self.nodes[name]

    def close(self):
        """Takes everything away, whatever happened; the last thing made goes first."""
        if hasattr(self, "watch"):
            audit.release(self.watch.overlaps)  # killing the nodes in turn makes two holders
        while self.closers:
            try:
                self.closers.pop()()
            except Exception as error:  # the rest has to go all the same
                print(f"cluster: closing: {error}")

    def client(self, address=VIP, ns=None, per_ms=1):
        one = client.Client(self.net, address, per_ms=per_ms, ns=ns)
        self.closers.append(one.close)
        return one

    def start(self, *names):
        """Starts these nodes, or all."""
        for name in names or self.nodes:
            self.nodes[name].start()
        return self

    # Waiting. Every wait ends with an event or a failure that says what was waited for.

    def wait_until(self, predicate, what, seconds=PATIENCE_SECONDS):
        """Until the predicate is true; looks again at each change of an address, or soon."""
        result = timing.wait(predicate, seconds, self.await_change,
                             lambda: f"after {seconds} s still not: {what}\n{self.report()}")
        safety.OBSERVED.holders = 0
        return result

    def await_change(self):
        self.watch.wait(POLL_SECONDS * self.stretch)

    def wait_holder(self, name, address=VIP, seconds=PATIENCE_SECONDS):
        """Until that node, and nobody else, has the address in its kernel; None: nobody has."""
        wanted = set() if name is None else {name}
        return self.wait_until(lambda: self.holders(address) == wanted,
                               f"{address} held by {name or 'nobody'}", seconds)

    def wait_agreed(self, name, vip="web", nodes=None, seconds=PATIENCE_SECONDS):
        """Until every node says that this one holds the VIP."""
        def agreed():
            views = [self.nodes[node].vip(vip) for node in nodes or self.running()]
            return bool(views) and all(view and view["holder"] == name for view in views)
        return self.wait_until(agreed, f"every node says that {name} holds {vip}", seconds) or True

    def wait_alive(self, observer, name, state="alive", seconds=PATIENCE_SECONDS):
        def seen():
            node = self.nodes[observer].sees(name)
            return node is not None and node["state"] == state
        return self.wait_until(seen, f"{observer} says that {name} is {state}", seconds)

    def settle(self, name="n1", address=VIP, seconds=PATIENCE_SECONDS):
        """Until this node holds, all agree, and all know each other alive."""
        self.wait_holder(name, address, seconds)
        running = self.running()

        def agreed():
            views = [self.nodes[node].status() for node in running]
            return bool(views) and all(view is not None and is_settled(view, name, running)
                                       for view in views)
        self.wait_until(agreed, f"{', '.join(running)} say that {name} holds and all live", seconds)

    def stable(self, states=("alive", "left")):
        """VIP to holder, if each has one, the one that every node elects and names, and all nodes
        are in one of these states; else None."""
        views = [self.nodes[name].status() for name in self.running()]
        if not views or None in views:
            return None
        result = {}
        for name, vip in self.config.get("vip", {}).items():
            holders = self.holders(vip["address"][0])
            elected = {node["elects"].get(name) for view in views for node in view["nodes"]
                       if node["state"] == "alive"}
            named = {one["holder"] for view in views for one in view["vips"]
                     if one["name"] == name}
            if len(holders) != 1 or elected != holders or named != holders:
                return None
            result[name] = next(iter(holders))
        if any(node["state"] not in states for view in views
               for node in view["nodes"]):
            return None
        return result

    def wait_stable(self, seconds=15):
        return self.wait_until(self.stable, "each VIP has the one holder that all elect", seconds)

    def quiet(self, seconds, check):
        """For so long, at every look, the check holds: for what must not happen. The time is
        stretched with the interval (conftest.py), so that it covers as many heartbeats."""
        since_ns = timing.begin_wait()
        while time.monotonic_ns() < since_ns + seconds * self.stretch * 1e9:
            if not check():
                raise timing.Disturbance(f"not quiet for {seconds} s\n{self.report()}",
                                         since_ns=since_ns)
            safety.OBSERVED.holders = 0
            self.await_change()

    def undisturbed(self, action, address=VIP, runs=3):
        """Runs `action`, during which the address has to stay where it is: for tests that are about
        something else than who holds it. Where it moved, or the action failed, and the machine
        itself stood still meanwhile, that says nothing: once all is as it was, it is run again.
        A failure of safety is never retried."""
        witness = self.stalls or stalls.witness()
        holders = self.holders(address)
        for left in reversed(range(runs)):
            changes, since_ns, failure = self.changes(address), timing.begin_wait(), None
            try:
                with timing.sensitive():
                    result = action()
            except timing.TimingError as error:
                failure = error
                if safety.OBSERVED.holders > 1:
                    raise
            if (self.holders(address), self.changes(address)) != (holders, changes):
                failure = failure or timing.Disturbance(f"{address} moved\n{self.report()}",
                                                        since_ns=since_ns)
            if failure is None:
                return result
            stall_ms, _ = again.explain(failure, witness)
            if left == 0 or not stall_ms:
                raise failure
            reason = str(failure).partition("\n")[0]
            again.INNER.append(f"the machine stalled for {stall_ms:.0f} ms: {reason}")
            self.wait_until(lambda: self.holders(address) == holders, "all is as it was")
        raise AssertionError("no run was asked for")

    # Measuring.

    def running(self):
        return [name for name, node in self.nodes.items() if node.pids()]

    def holders(self, address=VIP):
        return self.watch.holders(address)

    def dual_ms(self, address=VIP, since_ns=0):
        return self.watch.dual_ms(address, since_ns)

    def assert_no_overlap(self, address=VIP, since_ns=0, beyond_ms=0):
        dual_ms = self.dual_ms(address, since_ns)
        safety.require(dual_ms <= beyond_ms, f"two hosts had {address} for {dual_ms} ms")

    def max_gap_ms(self, address=VIP, since_ns=0):
        return self.watch.max_gap_ms(address, since_ns)

    def changes(self, address=VIP):
        return self.watch.changes(address)

    def report(self):
        """The last lines of every log and the last events, for a failure's text."""
        parts = []
        for name, node in self.nodes.items():
            tail = node.log_text().splitlines()[-25:]
            parts.append(f"--- {name}, log\n" + "\n".join(tail))
        virtual = {address for vip in self.config.get("vip", {}).values()
                   for address in vip["address"]}
        parts.append("--- addresses\n" + "\n".join(
            f"{event.at_ns / 1e6:.1f} ms {event.host} {'add' if event.added else 'del'} "
            f"{event.address}" for event in self.watch.snapshot()[-200:]
            if event.address in virtual))
        return "\n".join(parts)


def remember(cluster, lease_ms):
    """As if these daemons had run before: without that they would abstain for 10 s."""
    for node in cluster.nodes.values():
        note = node.socket.with_name(node.socket.name + ".voted")
        note.write_text(f"vipgossip-voted 1 {BOOT_ID} {lease_ms} 0\n")


def lifetime(cluster, name):
    links = cluster.net.hosts[name].ns.json("addr", "show", "dev", "eth0")
    return sum(one["valid_life_time"] for one in links[0]["addr_info"] if one["local"] == VIP)


def wait_sole(cluster, name="n1"):
    cluster.wait_until(lambda: lifetime(cluster, name) > 20, f"{name} has extended the lifetime")

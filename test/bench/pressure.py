# SPDX-License-Identifier: MIT
"""A pair of nodes, one of which runs short of memory. Each product gets a machine of its own,
because the C library that vipgossip locks in memory would help keepalived too."""
import contextlib
import json
import pathlib
import select
import shlex
import shutil
import socket
import subprocess
import tempfile
import threading
import time
from typing import Any, Iterator

import small_host
import subject
from lab import daemon, network, paths, stalls, watch
from lab import cluster as lab_cluster

NS_PER_MS = 1e6
SMALL, ROOMY = "n1", "n2"
USED_MIB = 380  # four fifths of what the machine's kernel leaves
BACKUP_MB = 300
SETTLE_SECONDS = 8  # until keepalived has elected its master, and the first announcements are over
RETURN_SECONDS = 60
BACKUP_PEAK_SECONDS = 20  # the copy has filled the page cache by then
PING_SECONDS = 0.005
ECHO_REQUEST = b"\x08\x00\xf7\xff\x00\x00\x00\x00"

HOG = paths.tool("vg-hog")
LEAK = f"{HOG} {2 * small_host.MEMORY_MIB} 40"
# {poll} stands for monitoring, which asks for the status.
LOADS = {
    "backup": f"{HOG} {USED_MIB} 100 >/dev/null & hog=$!; "
              "while sleep 10; do {poll}; done >/dev/null & poll=$!; "
              f"dd if=/dev/zero of=/data bs=1M count={BACKUP_MB}; cp /data /copy; sync; "
              "rm /copy; kill $hog $poll",
    "leak": LEAK,
    "leak_reading": f"while :; do cat /data; done >/dev/null & reader=$!; {LEAK}; kill $reader",
}


class Pair:
    """Both nodes have the defaults of their product, and a preference for `holder`."""

    def __init__(self, stack: contextlib.ExitStack, label: str, holder: str) -> None:
        directory = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory("-vg-bench")))
        self.net = network.Network(2)
        stack.callback(self.net.close)
        self.watch = watch.Watch(self.net)
        stack.callback(self.watch.close)
        self.client = self.net.hosts[network.CLIENT]
        self.is_ours, self.holder = label == daemon.Vipgossip.label, holder
        self.small, self.roomy = (daemon.PRODUCTS[label](self.net.hosts[name], directory / name)
                                  for name in (SMALL, ROOMY))
        stack.callback(self.roomy.close)
        self.configure()
        small_host.make_disk(directory / "disk", [HOG, *self.programs()], self.small.directory)
        self.guest = small_host.SmallHost(self.net, self.small.host, directory / "disk")
        stack.callback(self.guest.close)
        self.roomy.host.ns.ip(f"route add default via {self.client.v4}")
        echo = subprocess.Popen(self.roomy.host.ns.command(
            "busybox", "nc", "-ll", "-p", str(small_host.ECHO_PORT), "-e", "cat"),
            stderr=subprocess.DEVNULL)
        stack.callback(echo.kill)
        self.guest.run(f"{shlex.join(self.command(self.small))} >/run/log 2>&1 &")
        self.start_roomy()

    def programs(self) -> list[str]:
        if not self.is_ours:
            return [str(shutil.which("keepalived"))]
        return [str(paths.DAEMON), str(paths.TOOL), str(paths.BUILD / "libexec/vipgossip-engine")]

    def command(self, node: Any) -> list[str]:
        command: list[str] = type(node).command(node)
        return [*command, "-n", node.host.name] if self.is_ours else command

    def configure(self) -> None:
        key = lab_cluster.keygen()
        for node, peer in (self.small, self.roomy), (self.roomy, self.small):
            node.command = lambda node=node: self.command(node)
            if self.is_ours:
                node.write_key(key)
                node.write_config({"cluster": "web", "node": {self.holder: {"priority": 200}},
                                   "vip": {"web": {"address": [subject.VIP]}}})
            else:
                node.write_config(200 if node.host.name == self.holder else 100, [subject.VIP],
                                  [peer.host.v4], subject.KeepalivedDefault.interval_ms)

    def start_roomy(self) -> None:
        self.roomy.start()
        self.settle()

    def settle(self) -> None:
        """Waits until the preferred node has the VIP."""
        deadline = time.monotonic() + RETURN_SECONDS
        while time.monotonic() < deadline:
            time.sleep(SETTLE_SECONDS)
            holders = self.watch.holders(subject.VIP)
            if f" {subject.VIP}/" in self.guest.run("ip -o address"):
                holders.add(SMALL)
            if holders == {self.holder}:
                return
        raise TimeoutError(f"{self.holder} does not hold the VIP\n{self.guest.run('cat /run/log')}")

    def status_command(self) -> str:
        return f"{paths.TOOL} status --socket {self.small.socket}" if self.is_ours else ":"

    def load(self, name: str) -> Iterator[str]:
        return self.guest.lines(LOADS[name].format(poll=self.status_command()))

    def major_faults(self) -> int:
        """Counts those of the small host's processes that a failover needs."""
        names = ("(vipgossip-engin)", "(vipgossip-keepe)", "(keepalived)")
        rows = [line.split() for line in self.guest.run("cat /proc/[0-9]*/stat").splitlines()]
        return sum(int(row[11]) for row in rows if len(row) > 11 and row[1] in names)

    def pss_kb(self) -> int:
        """The daemon's memory. No other program on the small host shares its libraries."""
        text = self.guest.run("for p in /proc/[0-9]*; do grep -qE '^(vipgossip|keepalived)' $p/comm"
                              " && cat $p/smaps_rollup; done 2>/dev/null")
        return sum(int(line.split()[1]) for line in text.splitlines() if line.startswith("Pss:"))

    def own_figures(self) -> dict[str, float]:
        if not self.is_ours:
            return {}
        status = json.loads(self.guest.run(f"{self.status_command()} --json"))
        return {"longest_stall_ms": status["counters"]["lateness_max_us"] / 1000}


class Session(threading.Thread):
    """A patient client with one long connection to the VIP, such as ssh. It counts the breaks."""

    def __init__(self, pair: Pair) -> None:
        super().__init__(daemon=True)
        self.ns, self.breaks, self.is_over = pair.client.ns, 0, threading.Event()
        self.start()

    def run(self) -> None:
        with self.ns.inside():
            while not self.is_over.wait(0.2):
                with contextlib.suppress(OSError), socket.create_connection(
                        (subject.VIP, small_host.ECHO_PORT), RETURN_SECONDS) as link:
                    self.talk(link)

    def talk(self, link: socket.socket) -> None:
        with contextlib.suppress(OSError):
            while link.send(b"x") and link.recv(1):
                if self.is_over.wait(0.1):
                    return
        self.breaks += 1


def machine(since_ns: int) -> dict[str, float]:
    """A stall of the real machine stalls the virtual one too, whatever runs in it."""
    return {"_stall_ms_max": stalls.witness().longest_ms(since_ns, time.monotonic_ns())}


def press_holder(label: str) -> dict[str, float]:
    stalls.witness()
    with contextlib.ExitStack() as stack:
        pair = Pair(stack, label, holder=SMALL)
        figures: dict[str, float] = {"pss_kb": pair.pss_kb()}
        session = Session(pair)
        stack.callback(session.is_over.set)
        since_ns, faults = time.monotonic_ns(), pair.major_faults()
        for name in LOADS:
            failovers = pair.watch.changes(subject.VIP)
            list(pair.load(name))
            pair.settle()
            figures[f"failovers_{name}"] = pair.watch.changes(subject.VIP) - failovers
        return {**figures, "broken_connections": session.breaks, **pair.own_figures(),
                "major_faults": pair.major_faults() - faults, **machine(since_ns)}


def outage_ms(pair: Pair) -> float:
    """Kills the holder's host, and pings the VIP until the standby's kernel replies."""
    with pair.client.ns.inside():
        probe = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP)
    with probe:
        pair.net.isolate(ROOMY)
        died_ns = time.monotonic_ns()
        pair.roomy.kill()
        probe.connect((subject.VIP, 0))
        while time.monotonic_ns() < died_ns + RETURN_SECONDS * 1e9:
            with contextlib.suppress(OSError):  # the VIP is unreachable
                probe.send(ECHO_REQUEST)
            if select.select([probe], [], [], PING_SECONDS)[0]:
                with contextlib.suppress(OSError):
                    if probe.recv(64)[12:16] == socket.inet_aton(subject.VIP):
                        break
        return (time.monotonic_ns() - died_ns) / NS_PER_MS


def revive(pair: Pair) -> None:
    pair.roomy.host.ns.ip(f"address flush to {subject.VIP}/32")
    pair.net.heal()
    pair.start_roomy()


def press_standby(label: str, phase: float) -> dict[str, float]:
    stalls.witness()
    with contextlib.ExitStack() as stack:
        pair = Pair(stack, label, holder=ROOMY)
        since_ns = time.monotonic_ns()
        backup = threading.Thread(target=list, args=[pair.load("backup")], daemon=True)
        backup.start()
        time.sleep(BACKUP_PEAK_SECONDS + phase)
        figures = {"outage_backup_ms": outage_ms(pair)}
        backup.join()
        revive(pair)
        available_mib = int(pair.guest.run("grep MemAvailable /proc/meminfo").split()[1]) // 1024
        sizes = pair.load("leak_reading")
        next((size for size in sizes if size.strip() == str(available_mib)), None)
        figures["outage_leak_ms"] = outage_ms(pair)
        list(sizes)
        return {**figures, **machine(since_ns)}

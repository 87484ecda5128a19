# SPDX-License-Identifier: MIT
"""The clusters under measurement, each in a network of its own. lab.daemon runs their nodes."""
import contextlib
import json
import pathlib
import shutil
import signal
import socket
import tempfile
import time

from lab import bridges, client, config, daemon, earlier, mock_docker, network, watch, wire
from lab import cluster as lab_cluster

VIP = "10.77.0.100"
POOL = [f"10.77.0.{100 + i}" for i in range(30)]
SERVICES = 10
INTERVAL_MS = 100
PRIORITIES = (200, 100, *range(90, 28, -1))
# The pause that keepalived survives by default: it waits three intervals and a skew that depends on
# the standby's priority [RFC 5798 6.1], and one interval may have passed already.
TOLERATED_MS = 2000 + 1000 * (256 - PRIORITIES[1]) // 256
CHECK_SECONDS = 1  # the default interval of both programs
CHECK_SCRIPT = f"</dev/tcp/127.0.0.1/{client.PORT}"
KEEPALIVED_CHECK = """vrrp_script service {{
    script "/bin/bash -c '{script}'"
    interval {seconds}
    timeout {seconds}
    fall {fall}
}}
"""
SETTLE_SECONDS = 20
NS_PER_MS = 1e6


class Subject:
    """N nodes of one program; n1 has the highest priority, then n2 and so on."""

    interval_ms = INTERVAL_MS

    def __init__(self, nodes=3, addresses=(VIP,), profiles=()):
        self.addresses = list(addresses)
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="vg-bench-"))
        self.stack = contextlib.ExitStack()
        self.stack.callback(shutil.rmtree, self.directory, ignore_errors=True)
        with contextlib.ExitStack() as failing:
            failing.callback(self.close)
            self.net = network.Network(nodes, profiles=profiles)
            self.stack.callback(self.net.close)
            self.watch = watch.Watch(self.net)
            self.stack.callback(self.watch.close)
            self.services = client.Services(self.net)
            self.stack.callback(self.services.close)
            self.nodes = {f"n{i}": self.make_node(f"n{i}", i - 1, nodes)
                          for i in range(1, nodes + 1)}
            for name, node in self.nodes.items():
                self.stack.callback(node.close)
                self.net.allow(name, {"web": {"address": self.addresses}})
            failing.pop_all()

    def make_node(self, name, index, count):
        raise NotImplementedError

    def __enter__(self):
        return self

    def __exit__(self, *_error):
        self.close()

    def close(self):
        self.stack.close()

    def client(self, per_ms=1):
        one = client.Client(self.net, self.addresses[0], per_ms=per_ms)
        self.stack.callback(one.close)
        return one

    def start(self, *names):
        for name in names or self.nodes:
            self.nodes[name].start()

    def wait(self, predicate, what, seconds=SETTLE_SECONDS):
        deadline = time.monotonic() + seconds
        while not predicate():
            if time.monotonic() > deadline:
                logs = "\n".join(node.log_text()[-1500:] for node in self.nodes.values())
                raise TimeoutError(f"{type(self).__name__}: not after {seconds} s: {what}\n{logs}")
            self.watch.wait(0.02)

    def holds(self, name):
        """This node, and nobody else, has the last address: they are added in order."""
        return self.watch.holders(self.addresses[-1]) == {name}

    def settle(self, name="n1"):
        """Held by this node alone, and quiet for ten beats: no announcement is on its way."""
        self.wait(lambda: self.holds(name), f"{name} holds")
        time.sleep(10 * self.interval_ms / 1000)

    def wait_phase(self, phase):
        """Until that part (0 to 1) of an interval after a heartbeat of n1. Where in the interval a
        fault falls decides over up to one interval of outage: rounds are to spread evenly."""
        at_ns = wire.wait_beat(self.net, "n1") + phase * self.interval_ms * NS_PER_MS
        time.sleep(max(0, at_ns - time.monotonic_ns()) / 1e9)

    def taken_ns(self, name, since_ns, address=VIP):
        """When this node took the address, after that moment; None if it did not."""
        return next((start for start, _ in self.watch.intervals(address).get(name, ())
                     if start > since_ns), None)

    def dual_ms(self, since_ns):
        return self.watch.dual_ms(self.addresses[0], since_ns)

    def pss_kb(self, name):
        """Memory of all processes of one node, shared pages divided among their users."""
        total = 0
        for pid in self.nodes[name].pids():
            text = pathlib.Path(f"/proc/{pid}/smaps_rollup").read_text(encoding="ascii")
            total += int(next(line.split()[1] for line in text.splitlines()
                              if line.startswith("Pss:")))
        return total

    def cpu_ms(self, name):
        """Processor time of all processes of one node so far."""
        texts = [pathlib.Path(f"/proc/{pid}/schedstat").read_text(encoding="ascii")
                 for pid in self.nodes[name].pids()]
        return sum(int(text.split()[0]) for text in texts) / NS_PER_MS

    def sent_bytes(self, name):
        """Bytes that left the node's interface so far, Ethernet header included."""
        statistics = self.net.hosts[name].ns.run("ip", "-s", "-s", "-j", "link", "show", "eth0")
        return json.loads(statistics)[0]["stats64"]["tx"]["bytes"]

    def kill_worker(self, name, number=signal.SIGKILL):
        network.kill([self.nodes[name].worker_pid()], number)


class Keepalived(Subject):
    """Debian's keepalived: VRRPv3, unicast, advert_int 0.1."""

    label = daemon.Keepalived.label

    def make_node(self, name, index, count):
        node = daemon.Keepalived(self.net.hosts[name], self.directory / name)
        peers = [self.net.hosts[f"n{i}"].v4 for i in range(1, count + 1) if f"n{i}" != name]
        node.write_config(PRIORITIES[index], self.addresses, peers, self.interval_ms)
        return node


class Vipgossip(Subject):
    """vipgossip in mode available."""

    label = daemon.Vipgossip.label
    vip_keys = {}

    def make_node(self, name, index, count):
        if index == 0:
            self.key = lab_cluster.keygen()
        node = daemon.Vipgossip(self.net.hosts[name], self.directory / name)
        node.write_key(self.key)
        common = config.merge(lab_cluster.base_config(self.net, count), {
            "interval": f"{self.interval_ms}ms",
            "vip": {"web": {"address": self.addresses, **self.vip_keys}},
            "node": {f"n{i + 1}": {"priority": PRIORITIES[i]} for i in range(count)}})
        node.write_config(config.merge(common, self.changes(node, index)))
        return node

    def changes(self, _node, _index):
        """What a subclass changes in the node's configuration."""
        return {}


class VipgossipSlower(Vipgossip):
    """With this interval an outage is as long as with keepalived at 100 ms."""

    interval_ms = 240


class VipgossipDefault(Vipgossip):
    """With the default interval. At 100 ms, 64 nodes on one machine keep each other waiting."""

    interval_ms = 200


class KeepalivedDefault(Keepalived):
    """With its default interval."""

    interval_ms = 1000


class VipgossipTolerant(VipgossipDefault):
    """Tolerates the same pause as KeepalivedDefault."""

    def changes(self, _node, _index):
        return {"pause_tolerance": f"{TOLERATED_MS}ms"}


class Checked(Subject):
    """Each node's service also has a TCP port, which a check tests."""

    def __init__(self, fall):
        self.fall = fall
        self.ports = {}
        super().__init__()

    def make_node(self, name, index, count):
        with self.net.hosts[name].ns.inside():
            self.ports[name] = self.stack.enter_context(
                socket.create_server(("127.0.0.1", client.PORT)))
        return super().make_node(name, index, count)

    def kill_service(self, phase):
        """Ends n1's service that part (0 to 1) of an interval after a run of its check."""
        port = self.ports["n1"]
        port.setblocking(False)
        with contextlib.suppress(BlockingIOError):
            while True:  # the connections of earlier runs
                port.accept()[0].close()
        port.settimeout(SETTLE_SECONDS)
        port.accept()[0].close()
        time.sleep(phase * CHECK_SECONDS)
        port.close()
        self.services.processes[0].kill()


class KeepalivedChecked(Checked, KeepalivedDefault):
    """Tracks the service with a script."""

    def make_node(self, name, index, count):
        node = super().make_node(name, index, count)
        check = KEEPALIVED_CHECK.format(script=CHECK_SCRIPT, seconds=CHECK_SECONDS, fall=self.fall)
        unclosed = node.file.read_text().rpartition("}")[0]  # the instance is the last section
        node.file.write_text(check + unclosed + "    track_script {\n        service\n    }\n}\n")
        return node


class VipgossipChecked(Checked, VipgossipDefault):
    """Runs the same script with the same settings."""

    def changes(self, _node, _index):
        return {"check": {"service": {
            "exec": ["/bin/bash", "-c", CHECK_SCRIPT], "interval": f"{CHECK_SECONDS}s",
            "timeout": f"{CHECK_SECONDS}s", "fall": self.fall}}}


class VipgossipTickle(Vipgossip):
    """The holder lists its connections for the next node."""

    vip_keys = {"tickle": True}


class VipgossipKeeping(Vipgossip):
    """A former holder keeps serving its connections."""

    vip_keys = {"keep_connections": "10m"}


class VipgossipQuorum(Vipgossip):
    """The same in mode quorum, with the default lease."""

    vip_keys = {"mode": "quorum"}


class VipgossipPrevious(Vipgossip):
    """The previous release."""

    def make_node(self, name, index, count):
        node = super().make_node(name, index, count)
        node.programs = earlier.programs(is_optimized=True)
        return node


class VipgossipPreviousQuorum(VipgossipPrevious, VipgossipQuorum):
    """The previous release in mode quorum."""


class VipgossipContainer(Vipgossip):
    """The VIP follows a service that runs on every node."""

    def changes(self, node, _index):
        engine = mock_docker.Engine(node.directory / "docker.sock")
        self.stack.callback(engine.close)
        engine.task("web")
        return {"check": {"web": {"container": "web", "docker_socket": str(engine.path),
                                  "role": True}}}


class VipgossipPool(Vipgossip):
    """A pool instead of the VIP. Each service has a mapped port, and runs on every node."""

    def hosts_of(self, _service):
        """The indexes of the nodes that run the service; the first one holds its address."""
        return (0, 1, 2)

    def changes(self, node, index):
        engine = mock_docker.Engine(node.directory / "docker.sock")
        docker = bridges.Docker(node.host.ns, engine, has_proxy=False)
        self.stack.callback(docker.close)
        for service in range(SERVICES):
            if index in self.hosts_of(service):
                container = bridges.Container(docker, f"web{service}", service + 2, ["443"],
                                              has_v6=False)
                container.request(f"web{service}", POOL[service], "443")
        # No client comes, and the polling of the servers would keep the processors awake.
        docker.servers.runs = False
        for container in docker.containers:
            container.servers.runs = container.proxies.runs = False
        return {"vip": None, "pool": {"lan": {"address": [f"{POOL[0]}-{POOL[-1]}"],
                                              "docker_socket": str(engine.path)}}}

    def holds(self, _name):
        return all(self.watch.holders(POOL[service]) == {f"n{self.hosts_of(service)[0] + 1}"}
                   for service in range(SERVICES))


class VipgossipPoolSpread(VipgossipPool):
    """The same with one replica of each service, so that all nodes hold addresses."""

    def hosts_of(self, service):
        return (service % 3,)


class VipgossipOpen(Vipgossip):
    """The same without a list of nodes."""

    def make_node(self, name, index, count):
        node = super().make_node(name, index, count)
        node.write_config({"cluster": "lab", "interval": f"{self.interval_ms}ms",
                           "priority": PRIORITIES[index],
                           "vip": {"web": {"address": self.addresses}}})
        command = [*node.command(), "-n", name]
        node.command = lambda: command
        return node

    def settle(self, name="n1"):
        """Also until the calls of a start have slowed down [SPEC J5]."""
        super().settle(name)
        time.sleep(3)


BOTH = (Keepalived, Vipgossip)

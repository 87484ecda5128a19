# SPDX-License-Identifier: MIT
"""Runs one situation with one product, in network namespaces of its own."""
import contextlib
import functools
import pathlib
import tempfile
import time
import traceback

from lab import cluster, daemon, mock_docker, network
from lab.profiles import names, router
from versus import clients, configs, eventloop, model, observers, server, units

START_S = 20
# The story begins when n1 has served for this long, which lets the standbys settle too.
STEADY_S = 3
# Real hosts do not start at the same moment, so their health checks are not in step.
STAGGER_S = 0.3


class Testbed:
    """The hosts, daemons, servers and clients on which steps act."""

    def __init__(self, situation: model.Situation, product: type[daemon.Product],
                 cleanup: contextlib.ExitStack) -> None:
        self.situation = situation
        self.cleanup = cleanup
        self.directory = pathlib.Path(
            cleanup.enter_context(tempfile.TemporaryDirectory(prefix="vg-versus-")))
        self.directory.chmod(0o755)
        self.observers = observers.Observers()
        self.net = network.Network(situation.nodes, profiles=(
            [*names.parse(situation.network), *self.observers.profiles]
            if situation.network else []))
        cleanup.callback(self.net.close)
        self.loop = eventloop.EventLoop()
        cleanup.callback(self.loop.close)
        self.key = cluster.keygen()
        self.storage = units.Storage(self.directory)
        self.names = [f"n{i}" for i in range(1, situation.nodes + 1)]
        self.daemons: dict[str, daemon.Product] = {}
        self.servers: dict[str, server.Server] = {}
        self.containers: dict[str, mock_docker.Container] = {}  # the newest of each node
        self.groups: list[clients.Group] = []
        self.clock = 0.0  # the moment that the story has reached
        for name in self.names:
            self.install(name, product)
            self.add_server(name)
            if situation.pool:
                self.add_docker(name)
            if situation.network:
                self.net.allow(name, {**situation.settings.get("vip", {}),
                                      "web": {"address": situation.address}})
                self.observers.add_receiver(self.net.hosts[name], cleanup)
        if situation.heartbeat_cable or situation.second_path:
            self.net.add_cables(self.names)

    def install(self, name: str, product: type[daemon.Product]) -> None:
        one = product(self.net.hosts[name], self.directory / f"{name}-{product.label}")
        if self.situation.follows:
            one.replace_systemctl(self.storage.systemctl(name))
        configs.configure(one, self.situation, self.key, {})
        self.daemons[name] = one
        self.cleanup.callback(one.close)

    def add_server(self, name: str) -> None:
        wildcard = "::" if ":" in self.situation.vip else "0.0.0.0"
        self.servers[name] = server.Server(name, self.net.hosts[name].ns, wildcard)
        self.cleanup.callback(lambda: self.loop.call(self.servers[name].stop()))
        if self.situation.follows:
            self.servers[name].may_run = functools.partial(self.storage.runs_on, name)

    def add_docker(self, name: str) -> None:
        engine = mock_docker.Engine(configs.docker_socket(self.directory, name))
        self.cleanup.callback(engine.close)
        self.containers[name] = engine.tenant("web", self.situation.vip)

    def add_clients(self, spec: model.Clients) -> clients.Group:
        spaces = {name: host.ns for name, host in self.net.hosts.items()} | {
            router.FAR: one.far for one in self.net.profiles if isinstance(one, router.Router)}
        group = clients.Group(spec, spaces[spec.host], spec.address or self.situation.vip)
        self.loop.call(group.start())
        self.cleanup.callback(lambda: self.loop.call(group.stop()))
        self.groups.append(group)
        return group

    def wait(self, seconds: float) -> None:
        """Advances the story. Slow steps do not shift it, so both products get the same time."""
        self.clock += seconds
        time.sleep(max(0.0, self.clock - time.monotonic()))

    def begin(self) -> None:
        for step in self.situation.setup:
            step(self)
        for name in self.names:
            self.loop.call(self.servers[name].start())
        for name in self.names:
            self.daemons[name].start()
            time.sleep(STAGGER_S if name == "n1" else 0)
        main = self.add_clients(model.Clients(port=self.situation.port))
        deadline = time.monotonic() + START_S
        first = self.situation.ends_on if self.situation.ends_on == model.BACKEND else "n1"
        while not main.is_served(first, STEADY_S):
            for name, one in self.daemons.items():
                if one.process.poll() is not None:
                    raise RuntimeError(f"the daemon of {name} exited: {one.log_text()[-500:]}")
            if time.monotonic() > deadline:
                raise TimeoutError(f"n1 did not serve clients within {START_S} s of the start")
            time.sleep(0.1)
        for spec in self.situation.clients:
            self.add_clients(spec)
        time.sleep(0.5)

    def play(self) -> dict[str, dict[str, model.Score]]:
        self.observers.begin()
        since = self.clock = time.monotonic()
        for step in self.situation.story:
            step(self)
        until = time.monotonic()
        time.sleep(clients.DEADLINE_S)  # for the requests that are under way
        return {group.spec.label: group.scores(since, until) for group in self.groups}

    def logs(self) -> str:
        return "".join(f"--- {log.parent.name}\n{log.read_text(errors='replace')}"
                       for log in sorted(self.directory.glob("*/log")))


def run(situation: model.Situation, product: type[daemon.Product]) -> model.Result:
    """One at a time per process: the network collects every child process when it closes."""
    result = model.Result()
    with contextlib.ExitStack() as cleanup:
        bed = None
        try:
            bed = Testbed(situation, product, cleanup)
            bed.begin()
            result.scores = bed.play()
            if situation.network:
                result.effects = bed.observers.effects(bed.names)
        except Exception as error:
            result.error = str(error).strip() or repr(error)
            result.logs = traceback.format_exc()
        result.logs += bed.logs() if bed else ""
    return result

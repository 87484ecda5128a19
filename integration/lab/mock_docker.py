# SPDX-License-Identifier: MIT
"""The part of Docker's Engine API that the checks and pools use: /_ping, /info, /nodes, /events,
/containers, /images, /networks and /services. test_docker_stack.py compares it with a real
engine."""
import collections
import http.server
import itertools
import json
import os
import pathlib
import queue
import re
import secrets
import socketserver
import threading
import time
import urllib.parse
from typing import Any, Iterable, Optional

SWARM_SERVICE = "com.docker.swarm.service.name"
COMPOSE_SERVICE = "com.docker.compose.service"
HEALTH = {None: "", "starting": " (health: starting)", "healthy": " (healthy)",
          "unhealthy": " (unhealthy)"}


class Container:
    """Each method does what the docker command of its name does, with the same events."""

    def __init__(self, engine: "Engine", name: str, labels: dict[str, str]) -> None:
        self.engine = engine
        self.id = secrets.token_hex(32)
        self.name = name
        self.labels = labels
        self.state = "created"
        self.health: Optional[str] = None
        self.config: dict[str, Any] = {}
        self.created = int(time.time())
        self.starts = 0
        self.image = "sha256:" + "0" * 64
        self.ports: list[dict[str, Any]] = []
        self.networks: dict[str, dict[str, str]] = {}
        self.gateway_address = ""  # on docker_gwbridge
        self.inspect_seconds = 0.0
        self.network_mode = "default"

    def publish(self, port: str, host_port: int = 0,
                hosts: Iterable[str] = ("0.0.0.0", "::")) -> None:
        """Publishes "443" or "53/udp", by default on a dynamic host port."""
        number, _, protocol = port.partition("/")
        public = host_port or next(self.engine.host_ports)
        self.ports += [{"IP": host, "PrivatePort": int(number), "PublicPort": public,
                        "Type": protocol or "tcp"} for host in hosts]

    def attach(self, network: str, v4: str, v6: str = "") -> None:
        """The network "overlay" has no gateway: `v4` is then the address on docker_gwbridge."""
        if network == "overlay":
            self.gateway_address = v4
            self.networks[network] = {"IPAddress": "10.0.1.5", "Gateway": ""}
        else:
            self.networks[network] = {"IPAddress": v4, "Gateway": v4.rpartition(".")[0] + ".1",
                                      "GlobalIPv6Address": v6}

    def event(self, action: str, **attributes: str) -> dict[str, Any]:
        return {"Type": "container", "Action": action, "Actor": {
            "ID": self.id, "Attributes": {**self.labels, "name": self.name, **attributes}}}

    def change(self, state: str, action: str, **attributes: str) -> None:
        self.state = state
        self.engine.emit(self.event(action, **attributes))

    def start(self) -> None:
        self.starts += 1
        for endpoint in self.networks.values():
            endpoint["EndpointID"] = secrets.token_hex(32)
        self.change("running", "start")

    def kill(self, number: int) -> None:
        """The process lives on until end()."""
        self.change(self.state, "kill", signal=str(int(number)))

    def end(self) -> None:
        self.change("exited", "die", exitCode="0")

    def pause(self) -> None:
        self.change("paused", "pause")

    def unpause(self) -> None:
        self.change("running", "unpause")

    def turn(self, health: str) -> None:
        self.health = health
        if self.engine.is_podman:
            self.engine.emit({**self.event("health_status"), "HealthStatus": health})
        else:
            self.change(self.state, f"health_status: {health}")

    def matches(self, filters: dict[str, list[str]]) -> bool:
        """Every label has to match, and one of the regular expressions for the name."""
        labels = {f"{key}={value}" for key, value in self.labels.items()}
        if self.id not in filters.get("id", [self.id]):
            return False
        return labels >= set(filters.get("label", [])) and any(
            re.search(pattern, f"/{self.name}") for pattern in filters.get("name", [""]))

    def listed(self) -> dict[str, Any]:
        more = " (Paused)" if self.state == "paused" else \
            HEALTH[None if self.engine.is_podman else self.health]
        return {"Id": self.id, "Names": [f"/{self.name}"], "Labels": self.labels,
                "State": self.state, "Status": f"Up 2 minutes{more}", "Created": self.created,
                "ImageID": self.image, "Ports": self.ports,
                "HostConfig": {"NetworkMode": self.network_mode},
                "NetworkSettings": {"Networks": self.networks}}

    def details(self) -> dict[str, Any]:
        health = {"Health": {"Status": self.health}} if self.health else {}
        return {"Config": self.config, "State": {"StartedAt": f"run {self.starts}", **health}}


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: "Engine"

    def log_message(self, *_: Any) -> None:
        pass

    def reply(self, status: int, body: bytes) -> None:
        self.send_response(status)
        self.send_header("Api-Version", self.server.api)
        if swarm := self.server.swarm_header():
            self.send_header("Swarm", swarm)
        if self.server.is_podman:
            self.send_header("Libpod-Api-Version", "4.3.1")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def stream(self, query: dict[str, list[str]]) -> None:
        filters = json.loads(query["filters"][0])
        events = self.server.subscribe(float(query.get("since", ["inf"])[0]))
        self.send_response(200)
        self.send_header("Transfer-Encoding", "chunked")
        self.end_headers()
        self.close_connection = True
        while (event := events.get()) is not None:
            if event["Type"] in filters["type"] and \
                    event["Action"].partition(":")[0] in filters["event"]:
                line = json.dumps(event).encode() + b"\n"
                for part in (line[:20], line[20:]):  # a chunk need not be a line
                    self.wfile.write(b"%x\r\n%s\r\n" % (len(part), part))

    def do_GET(self) -> None:
        engine = self.server
        target = self.path.removeprefix(f"/v{engine.api}")
        url = urllib.parse.urlsplit(target)
        path = url.path
        engine.asked.append(self.path)
        engine.requests[path] += 1
        engine.awake.wait()
        details = {f"/containers/{one.id}/json": one for one in engine.containers}
        if path in engine.hanging:
            self.rfile.read(1)
            self.close_connection = True
        elif override := engine.overrides.get(target) or engine.overrides.get(path):
            self.reply(*override)
        elif path == "/_ping":
            self.reply(200, b"OK")
        elif path == "/nodes" and not engine.swarm["ControlAvailable"]:
            self.reply(503, b'{"message":"This node is not a swarm manager."}')
        elif path == "/events":
            self.stream(urllib.parse.parse_qs(url.query))
        elif path == "/containers/json":
            query = urllib.parse.parse_qs(url.query)
            filters = json.loads(query.get("filters", ["{}"])[0])
            hidden = () if "all" in query else ("created", "exited")
            chosen = [one.listed() for one in engine.containers
                      if one.state not in hidden and one.matches(filters)]
            engine.listed.update(one["Names"][0] for one in chosen)
            time.sleep(engine.list_seconds)
            self.reply(200, json.dumps(chosen).encode())
        elif path in details:
            time.sleep(details[path].inspect_seconds)
            self.reply(200, json.dumps(details[path].details()).encode())
        elif (document := engine.document(path)) is not None:
            self.reply(200, json.dumps(document).encode())
        else:
            self.reply(404, b'{"message":"page not found"}')


class Engine(socketserver.ThreadingUnixStreamServer):
    """Listens at `path` until close(). It hangs while `awake` is cleared. With `is_podman` it
    tells the health as Podman 4 and 5 do: not in the list, and in another field of the event."""

    daemon_threads = True

    def __init__(self, path: pathlib.Path, api: str = "1.41") -> None:
        path.unlink(missing_ok=True)
        super().__init__(str(path), Handler)
        os.chmod(path, 0o666)
        self.path = path
        self.api = api
        self.swarm: dict[str, Any] = {"LocalNodeState": "inactive", "ControlAvailable": False}
        self.nodes: list[dict[str, Any]] = []
        self.asked: list[str] = []  # each request, with its version and query
        self.containers: list[Container] = []
        self.streams: list[queue.Queue[Optional[dict[str, Any]]]] = []
        self.history: list[tuple[float, dict[str, Any]]] = []  # each event, after its Unix time
        self.history_lock = threading.Lock()
        self.requests: collections.Counter[str] = collections.Counter()
        self.overrides: dict[str, tuple[int, bytes]] = {}  # by path, with or without its query
        self.hanging: set[str] = set()  # the paths that get no reply
        self.listed: set[str] = set()  # the names that any list had
        self.images: dict[str, dict[str, str]] = {}  # the labels, by image ID
        self.services: Optional[list[dict[str, Any]]] = None  # a list on a manager
        self.host_ports = itertools.count(32768)
        self.hosts = itertools.count(2)
        self.list_seconds = 0.0
        self.is_podman = False
        self.awake = threading.Event()
        self.awake.set()
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def handle_error(self, *_: Any) -> None:
        """A check that times out closes its connection."""

    def run(self, name: str, labels: Optional[dict[str, str]] = None,
            health: Optional[str] = None, **config: Any) -> Container:
        container = Container(self, name, labels or {})
        container.health, container.config = health, config
        self.containers.append(container)
        container.start()
        return container

    def task(self, service: str, health: Optional[str] = "healthy", **config: Any) -> Container:
        return self.run(f"{service}.1.{secrets.token_hex(12)}", {SWARM_SERVICE: service}, health,
                        **config)

    def node_task(self, service: str, slot: str = "", health: str = "healthy") -> Container:
        """A task with the labels that name its node. Without a slot, its service is global."""
        node = self.swarm.setdefault("NodeID", secrets.token_hex(12))
        name = f"{service}.{slot or node}.{secrets.token_hex(12)}"
        return self.run(name, {SWARM_SERVICE: service, "com.docker.swarm.node.id": node,
                               "com.docker.swarm.task.name": name}, health)

    def create(self, service: str, address: str, ports: Optional[str] = None,
               health: Optional[str] = "healthy") -> Container:
        """A task on `bridge` that requests a pool address, and publishes what `ports` maps.
        Without `ports` it is in the host's network."""
        labels = {SWARM_SERVICE: service, "vipgossip.address": address}
        container = Container(self, f"{service}.1.{secrets.token_hex(12)}", labels)
        container.health = health
        container.attach("bridge", f"172.17.0.{next(self.hosts) % 253 + 1}")
        if ports is None:
            container.network_mode = "host"
        else:
            labels["vipgossip.ports"] = ports
            for port in re.findall(r"(\d+(?:/\w+)?) *(?:,|$)", ports):
                container.publish(port)
        self.containers.append(container)
        return container

    def tenant(self, service: str, address: str, ports: Optional[str] = None,
               health: Optional[str] = "healthy") -> Container:
        """Like create(), and starts the task."""
        container = self.create(service, address, ports, health)
        container.start()
        return container

    def deploy(self, service: str, labels: dict[str, str], replicas: int = 1,
               visible: Optional[dict[str, str]] = None) -> None:
        """Makes the engine a manager, and creates or updates a service with these `deploy.labels`.
        `visible` are the labels of its containers."""
        others = [one for one in self.services or [] if one["Spec"]["Name"] != service]
        self.services = [*others, {"Spec": {
            "Name": service, "Labels": labels, "Mode": {"Replicated": {"Replicas": replicas}},
            "TaskTemplate": {"ContainerSpec": {"Labels": visible}}}}]
        self.emit({"Type": "service", "Action": "create",
                   "Actor": {"ID": "s" * 25, "Attributes": {"name": service}}})

    def join(self, node_id: str = "abc", role: str = "worker", **fields: Any) -> "Engine":
        """Makes the engine a node of a swarm. `fields` replace those under Swarm in /info."""
        self.swarm = {"LocalNodeState": "active", "ControlAvailable": role == "manager",
                      "Error": "", "NodeAddr": "10.77.0.1", "NodeID": node_id, **fields}
        return self

    def list_nodes(self, index: int, **availability: str) -> None:
        """Sets a manager's /nodes: each node's availability at that index of the swarm's log."""
        self.nodes = [{"ID": name, "Version": {"Index": index}, "Spec": {"Availability": word}}
                      for name, word in availability.items()]

    def swarm_header(self) -> Optional[str]:
        """Engines send it since API 1.42."""
        if tuple(map(int, self.api.split("."))) < (1, 42):
            return None
        state = self.swarm["LocalNodeState"]
        role = "manager" if self.swarm["ControlAvailable"] else "worker"
        return f"{state}/{role}" if state == "active" else state

    def document(self, path: str) -> Any:
        """The reply about the swarm, images, networks or services, or None."""
        if path == "/info":
            return {"Swarm": self.swarm}
        if path == "/nodes":
            return self.nodes
        if path == "/networks/docker_gwbridge":
            return {"Containers": {
                one.id: {"IPv4Address": f"{one.gateway_address}/16", "IPv6Address": ""}
                for one in self.containers if one.gateway_address and one.state != "exited"}}
        if path == "/services":
            return self.services
        images = {f"/images/{image}/json": labels for image, labels in self.images.items()}
        return {"Config": {"Labels": images[path]}} if path in images else None

    def subscribe(self, since: float) -> queue.Queue[Optional[dict[str, Any]]]:
        """Opens a stream, which begins with the events since that Unix time."""
        stream: queue.Queue[Optional[dict[str, Any]]] = queue.Queue()
        with self.history_lock:
            for at, event in self.history:
                if at >= since:
                    stream.put(event)
            self.streams.append(stream)
        return stream

    def emit(self, event: Optional[dict[str, Any]]) -> None:
        """None ends every stream."""
        with self.history_lock:
            if event is not None:
                self.history.append((time.time(), event))
            for stream in self.streams:
                stream.put(event)

    def close(self) -> None:
        self.awake.set()
        self.emit(None)
        self.shutdown()
        self.server_close()


class Proxy(socketserver.ThreadingTCPServer):
    """A socket proxy on 127.0.0.1:2375 of the caller's namespace. The engine's `overrides` stand
    for its refusals."""

    daemon_threads = True

    def __init__(self, engine: Engine) -> None:
        super().__init__(("127.0.0.1", 2375),
                         lambda request, peer, _: Handler(request, peer, engine))
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def handle_error(self, *_: Any) -> None:
        """A check that times out closes its connection."""

    def close(self) -> None:
        self.shutdown()
        self.server_close()

# SPDX-License-Identifier: MIT
"""Fixtures of stored state: the files that a version has left, and what it said about them.

Each folder of protocol/stored was written by the commit in its name. After a change to what the
daemon stores, record another one as root, and commit it. Never edit or delete an existing one.

    cd integration && /usr/bin/python3 -m lab.stored NUMBER-NAME
"""
import contextlib
import json
import lzma
import pathlib
import sys
from typing import Any

from lab import answering, chat, config, members, paths
from lab.cluster import BOOT_ID, Cluster

FOLDER = paths.ROOT / "integration" / "protocol" / "stored"
MAC = "02:00:00:77:00:02"  # the file `identity` is only valid on the host that has this address
ROUTED = "10.9.9.9"
LEASE_MS = 900  # not the default, so that only the file can have told it
OPEN = {"node": {}, "webhook": chat.URL,
        "vip": {"db": {"address": ["10.77.0.101"]},
                "routed": {"address": [ROUTED], "interface": "lo"}}}
QUORUM = {"vip": {"web": {"mode": "quorum", "lease": f"{LEASE_MS}ms"}}}


def events(node: Any) -> list[dict[str, Any]]:
    return [json.loads(line) for line in node.tool("events", "--json").stdout.splitlines()]


def facts(node: Any) -> dict[str, Any]:
    """Returns the part of the status that comes from state_dir while the node runs alone."""
    status = node.status()
    return {"node": status["node"], "alias_of": status.get("alias_of"),
            "drain": {key: status["drain"][key] for key in ("node", "vips")},
            "peers": {one["name"]: one["addresses"] for one in status["nodes"] if not one["self"]}}


def metric(node: Any) -> int | None:
    """Returns the metric of the routed VIP, which falls with each new holder."""
    routes = node.host.ns.json("route", "show", ROUTED)
    return routes[0].get("metric") if routes else None


class Scene:
    """An open cluster of three hosts. The state of n2 is the fixture."""

    def __init__(self, cluster: Cluster, host_name: str = "n1", **changes: Any) -> None:
        """By default n2 has the host name of n1, and so runs under an alias."""
        self.cluster = cluster
        self.node = cluster["n2"]
        self.node.host.ns.ip(f"link set eth0 address {MAC}")
        cluster.config = config.merge({**cluster.config, "node": {}}, config.merge(OPEN, changes))
        self.room = chat.Chat(cluster, self.receive)
        for name, node in cluster.nodes.items():
            members.name_host(node, host_name if node is self.node else name)

    def receive(self, cluster: Cluster, host: str, answers: dict[str, Any]) -> answering.Answering:
        receiver = answering.Answering(9100, answers, ns=cluster.net.hosts[host].ns)
        cluster.closers.append(receiver.close)
        return receiver

    def wait_alive(self, count: int) -> None:
        def alive() -> int:
            return sum(one["state"] == "alive" for one in members.listed(self.node).values())
        self.cluster.wait_until(lambda: alive() == count, f"n2 knows of {count} running nodes")

    def meet(self) -> None:
        self.cluster.start("n1").wait_holder("n1")
        self.cluster.start("n2")
        self.wait_alive(2)

    def forget_a_node(self) -> None:
        self.cluster.start("n3")
        self.wait_alive(3)
        self.cluster["n3"].stop_cleanly()
        self.cluster.wait_until(lambda: self.node.tool("forget", "n3").returncode == 0,
                                "n3 is forgotten")

    def drain_and_crash(self) -> None:
        assert self.node.tool("drain", "--vip", "db").returncode == 0
        self.node.drain()
        self.cluster.wait_until(lambda: self.node.status()["drain"]["kept"], "the drain is stored")
        self.cluster.quiet(2, self.node.status)  # the history is written in the background
        self.node.kill()
        self.cluster.start("n2")
        self.wait_alive(2)

    def hold_alone(self) -> None:
        self.cluster["n1"].stop_cleanly()
        self.cluster.wait_holder("n2")

    def begin_outage(self) -> None:
        self.room.serve("n2", False)
        self.room.wait(event="down")

    def play(self) -> dict[str, Any]:
        """Makes n2 store something of each kind. Returns what it reported before it stopped."""
        self.meet()
        self.forget_a_node()
        self.drain_and_crash()
        self.hold_alone()
        self.begin_outage()
        self.cluster.quiet(2, self.node.status)
        reported = {"facts": facts(self.node), "metric": metric(self.node),
                    "events": events(self.node)}
        self.node.stop_cleanly()
        return reported


def vote(cluster: Cluster) -> None:
    """Starts and stops n2 in mode quorum."""
    cluster.config = config.merge(cluster.config, QUORUM)
    cluster["n2"].write_config(cluster.config)
    cluster.wait_until(cluster.start("n2")["n2"].status, "n2 runs")
    cluster["n2"].stop_cleanly()


def files(node: Any) -> dict[str, bytes]:
    """Reads state_dir and the notes beside the control socket. Keys are relative paths."""
    found = [*node.state.glob("*"), *node.directory.glob(f"{node.socket.name}.*")]
    return {str(path.relative_to(node.directory)): path.read_bytes() for path in found}


def save(folder: pathlib.Path, stored: dict[str, bytes], reported: dict[str, Any]) -> None:
    (folder / "state").mkdir(parents=True)
    for name, data in stored.items():
        if name == "state/events":  # 2 MB, nearly all zeros
            name, data = f"{name}.xz", lzma.compress(data)
        (folder / name).write_bytes(data)
    lines = "".join(f"{json.dumps(event)}\n" for event in reported.pop("events"))
    (folder / "events.jsonl").write_text(lines)
    (folder / "reported.json").write_text(json.dumps({"boot_id": BOOT_ID, **reported}) + "\n")


class Fixture:
    def __init__(self, folder: pathlib.Path) -> None:
        self.folder = folder
        self.reported = json.loads((folder / "reported.json").read_text())
        self.events = list(map(json.loads, (folder / "events.jsonl").read_text().splitlines()))
        self.files = {
            str(path.relative_to(folder)).removesuffix(".xz"):
            lzma.decompress(path.read_bytes()) if path.suffix == ".xz" else path.read_bytes()
            for path in (*folder.glob("state/*"), *folder.glob("control.sock.*"))}

    def restore(self, node: Any) -> None:
        """Gives the node these files, as if they had been written since this machine's boot."""
        node.state.mkdir()
        for name, data in self.files.items():
            (node.directory / name).write_bytes(
                data.replace(self.reported["boot_id"].encode(), BOOT_ID.encode()))


def fixtures() -> list[pathlib.Path]:
    """Lists the folders, the oldest first."""
    return sorted(FOLDER.iterdir(), key=lambda path: int(path.name.partition("-")[0]))


def record(folder: pathlib.Path) -> None:
    with contextlib.closing(Cluster(3, interval="400ms")) as cluster:
        reported = Scene(cluster).play()
        stored = files(cluster["n2"])
    with contextlib.closing(Cluster(3, interval="200ms")) as cluster:
        vote(cluster)
        stored = files(cluster["n2"]) | stored
    save(folder, stored, reported)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    record(FOLDER / sys.argv[1])

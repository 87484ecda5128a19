# SPDX-License-Identifier: MIT
"""Which hosts answer for the VIP, and which conflicts a node has reported."""
import json
import time
from typing import Any

from lab import frames
from lab.cluster import VIP, Cluster


def conflicts(cluster: Cluster, name: str) -> list[dict[str, Any]]:
    lines = cluster[name].tool("events", "--json").stdout.splitlines()
    return [one for one in map(json.loads, lines) if one["kind"] == "conflict"]


def answers(cluster: Cluster, name: str) -> set[str]:
    """The MAC addresses that answer that host when it asks who has the VIP."""
    tap = frames.Tap(cluster.net, name)
    cluster.net.flush_neighbours(name)
    frames.ping(cluster.net.hosts[name].ns, VIP)
    time.sleep(0.3)
    return {frame.source for frame in tap.stop().read("arp.opcode == 2") if frame.address == VIP}

# SPDX-License-Identifier: MIT
"""Forming a large cluster around a running holder: what it costs, and whether the VIP stays."""
import time
from typing import Any

import subject

NS_PER_MS = 1e6
LIMIT_SECONDS = 60  # a cluster that has not formed by then is reported with this time
AFTER_SECONDS = 4  # the discovery rounds of the last join slow down meanwhile [SPEC J5]
ONE_BY_ONE_SECONDS = 0.2

nodes = 64  # bench.py sets it


class Open(subject.VipgossipOpen):
    """With the default interval."""

    interval_ms = subject.VipgossipDefault.interval_ms


def knows_all(node: Any) -> bool:
    listed = (node.status() or {}).get("nodes", [])
    return sum(one["state"] == "alive" for one in listed) == nodes


def form(subject_class: Any, pause_seconds: float) -> dict[str, float]:
    """n1 holds the VIP and has the highest priority; then all other nodes start."""
    with subject_class(nodes=nodes) as cluster:
        cluster.start("n1")
        cluster.wait(lambda: cluster.holds("n1"), "n1 holds")
        changes = cluster.watch.changes(subject.VIP)
        begin_ns, begin = time.monotonic_ns(), time.monotonic()
        for name in list(cluster.nodes)[1:]:
            cluster.start(name)
            time.sleep(pause_seconds)
        for node in cluster.nodes.values():
            while time.monotonic() - begin < LIMIT_SECONDS and not knows_all(node):
                time.sleep(0.1)
        formed = min(time.monotonic() - begin, LIMIT_SECONDS)
        time.sleep(AFTER_SECONDS)
        return {"formed_s": formed,
                "cpu_all_ms": sum(cluster.cpu_ms(name) for name in cluster.nodes),
                "cpu_holder_ms": cluster.cpu_ms("n1"),
                "vacant_ms": cluster.watch.max_gap_ms(subject.VIP, begin_ns),
                "dual_ms": cluster.dual_ms(begin_ns),
                "takeovers": cluster.watch.changes(subject.VIP) - changes}


def compare(subject_class: Any, pause_seconds: float) -> dict[str, float]:
    if subject_class.label != "vipgossip":
        return {}
    return {f"{figure}_{kind}": value
            for kind, program in (("closed", subject.VipgossipDefault), ("open", Open))
            for figure, value in form(program, pause_seconds).items()}

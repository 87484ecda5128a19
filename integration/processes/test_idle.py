# SPDX-License-Identifier: MIT
"""Most of an idle daemon's CPU time goes into waking up. Unlike that time, wakeups can be counted
on a busy machine. test/bench/instructions.py holds the budget of instructions."""
import time

import pytest

from lab import timing
from lab.network import wakeups
from lab.cluster import remember

INTERVAL_MS = 200
ANNOUNCED_SECONDS = 6  # a new holder repeats its announcement after 5 s
SECONDS = 12
# Of all processes of three nodes, per heartbeat; 4.0 and 4.6 are measured. One more wakeup per
# second on each node exceeds it.
BUDGET = {"available": 4.5, "quorum": 5.1}


@pytest.mark.parametrize("mode", BUDGET)
@timing.sensitive(stall_ms=100)
def test_an_idle_cluster_stays_within_its_budget_of_wakeups(make_cluster, mode):
    cluster = make_cluster(3, interval=f"{INTERVAL_MS}ms", vip={"web": {"mode": mode}})
    remember(cluster, 4 * INTERVAL_MS)
    cluster.start().settle("n1")
    time.sleep(ANNOUNCED_SECONDS)
    pids = [pid for node in cluster.nodes.values() for pid in node.pids()]
    before, began = wakeups(pids), time.monotonic()
    time.sleep(SECONDS)
    count, heartbeats = wakeups(pids) - before, (time.monotonic() - began) * 1000 / INTERVAL_MS
    assert 2 < count / heartbeats <= BUDGET[mode]

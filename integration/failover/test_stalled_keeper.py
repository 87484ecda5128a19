# SPDX-License-Identifier: MIT
"""A keeper stalls while its engine runs. Its probes have not left, so their silence proves nothing,
and its addresses expire."""
import signal
import time

import pytest

from lab import network, safety, timing
from lab.cluster import remember


def start(make_cluster, nodes, mode):
    cluster = make_cluster(nodes, vip={"web": {"mode": mode}})
    remember(cluster, 400 * cluster.stretch)
    cluster.start()
    cluster.settle("n1", seconds=30)
    return cluster


@pytest.mark.parametrize("delay", [0, 0.3])
def test_a_stall_on_the_standby_does_not_hide_the_kernel_of_a_frozen_holder(make_cluster, delay):
    cluster = start(make_cluster, 3, "quorum")
    holder, keepers = cluster["n1"].pids(), [cluster[name].keeper_pid() for name in ("n2", "n3")]
    network.kill(holder, signal.SIGSTOP)
    time.sleep(delay)
    network.kill(keepers, signal.SIGSTOP)
    time.sleep(0.4)
    network.kill(keepers, signal.SIGCONT)
    cluster.wait_until(lambda: cluster.holders() in ({"n2"}, {"n3"}), "a standby alone holds", 30)
    network.kill(holder, signal.SIGKILL)
    cluster.assert_no_overlap()


@pytest.mark.crash("n2: the daemon exited with code 1")
@pytest.mark.parametrize("mode", ["available", "quorum"])
@timing.sensitive()
def test_a_standby_whose_keeper_stays_frozen_makes_way_for_the_next(make_cluster, mode):
    cluster = start(make_cluster, 3, mode)
    network.kill([cluster["n2"].keeper_pid()], signal.SIGSTOP)
    network.kill([cluster["n1"].engine_pid()], signal.SIGSTOP)
    cluster.wait_holder("n3", seconds=2)  # n2 would leave the cluster only after 3 s or more
    network.kill([cluster["n1"].engine_pid(), cluster["n2"].keeper_pid()], signal.SIGCONT)


@pytest.mark.parametrize("mode", ["available", "quorum"])
@timing.sensitive()
def test_status_is_not_ok_once_the_address_of_a_frozen_keeper_has_expired(make_cluster, mode):
    cluster = start(make_cluster, 3, mode)
    cluster.wait_until(lambda: cluster["n2"].status()["status"] == "ok", "status is OK", 30)
    keeper = [cluster["n1"].keeper_pid()]
    since_ns = time.monotonic_ns()
    network.kill(keeper, signal.SIGSTOP)
    cluster.wait_holder(None)
    for name in "n1", "n2":
        status = cluster[name].status()
        assert cluster.holders() or status["status"] != "ok"
    cluster.wait_holder("n2")
    timing.assert_below(cluster.max_gap_ms(since_ns=since_ns), 3000)
    network.kill(keeper, signal.SIGCONT)
    cluster["n1"].assert_exit(1)
    safety.require(cluster.holders() == {"n2"}, "n2 alone holds")


@timing.sensitive()
def test_a_holder_whose_keeper_resumes_after_the_expiry_is_the_only_claimant(make_cluster):
    """With a second VIP and a recent move, a probe is pending, so the keeper counts as stalled."""
    cluster = make_cluster(3, vip={"web": {}, "db": {"address": ["10.77.0.101"], "mode": "quorum"}})
    cluster.start()
    cluster.settle("n1")
    for command, holder in ("drain", "n2"), ("undrain", "n1"):
        cluster["n1"].tool(command)
        cluster.wait_holder(holder)
    keeper = [cluster["n1"].keeper_pid()]
    cluster.quiet(0.4, lambda: cluster.holders() == {"n1"})
    claim = "vip web: standby -> claiming"
    claims = cluster["n2"].log_text().count(claim)
    network.kill(keeper, signal.SIGSTOP)
    cluster.wait_until(lambda: "has not renewed" in cluster["n1"].log_text(), "the VIP expires")
    time.sleep(0.45)
    network.kill(keeper, signal.SIGCONT)
    cluster.settle("n1")
    assert cluster["n2"].log_text().count(claim) == claims


@timing.sensitive()
def test_an_interface_that_cannot_send_delays_no_vip_of_another(make_cluster):
    cluster = make_cluster(2, vip={"web": {}, "back": {"address": ["10.88.0.100"]}})
    for number in 1, 2:
        cluster.net.hosts[f"n{number}"].add_interface("eth1", f"10.88.0.{number}")
    cluster.start()
    cluster.wait_holder("n1")
    cluster.net.hosts["n2"].ns.run(*"tc qdisc add dev eth1 root pfifo limit 0".split())
    cluster.wait_until(lambda: any(vip["unverified_by"] for vip in cluster["n2"].status()["vips"]),
                       "the probes of n2 count as lost", 30)
    cluster["n1"].stop_cleanly()
    cluster.wait_holder("n2")

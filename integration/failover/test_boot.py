# SPDX-License-Identifier: MIT
"""The waits after a boot, and what status and the webhook say about them. n1 is preferred."""
import re
import time

import pytest

from lab import chat, safety, timing


def shut_down(node):
    """The next start finds an empty runtime directory, as after a reboot."""
    node.stop_cleanly()
    for note in node.directory.glob(f"{node.socket.name}.*"):
        note.unlink()


def reboot(cluster):
    """Reboots n1. n2 holds the VIP meanwhile."""
    shut_down(cluster["n1"])
    cluster.wait_holder("n2")
    cluster.start("n1")


def start(cluster):
    cluster.start("n1").wait_holder("n1")
    cluster.start("n2").settle("n1")
    return cluster


def wait_said(cluster, name, pattern):
    """Returns the status of that node once it matches."""
    def said():
        done = cluster[name].tool("status")
        return re.search(pattern, " ".join(done.stdout.split())) and done
    return cluster.wait_until(said, f"{name} says {pattern}")


@pytest.mark.main_path
@timing.sensitive()
def test_a_booted_node_claims_nothing_until_the_remedy_ends_its_wait(make_cluster):
    cluster = start(make_cluster(2, startup_delay="10m"))
    reboot(cluster)
    for name in cluster.nodes:
        done = wait_said(cluster, name, "no standby: n1 has booted")
        assert done.returncode == 1
        assert re.search(r"Note: n1 does not claim web for another (9|10) m", done.stdout)
        (delay,) = cluster[name].status()["vips"][0]["delays"]
        assert (delay["node"], delay["cause"]) == ("n1", "booted")
    cluster["n2"].stop_cleanly()
    done = wait_said(cluster, "n1", "CRITICAL: .*startup_delay")
    safety.require(not cluster.holders(), "n1 has claimed the VIP during startup_delay")
    remedy = re.search(r"vipgossip (take[^']*)'", " ".join(done.stdout.split()))[1]
    assert cluster["n1"].tool(*remedy.split()).returncode == 0
    cluster.wait_holder("n1")


@timing.sensitive()
def test_a_restart_continues_the_wait_and_a_drain_ends_it(make_cluster):
    cluster = start(make_cluster(2, startup_delay="10m"))
    reboot(cluster)
    wait_said(cluster, "n2", "n1 does not claim web")
    cluster["n1"].stop_cleanly()
    cluster.start("n1")
    wait_said(cluster, "n1", "n1 does not claim web")
    assert cluster["n2"].tool("drain").returncode == 0
    assert cluster.holders() == {"n1"}


@timing.sensitive()
def test_after_a_restart_only_preemption_waits(make_cluster):
    cluster = start(make_cluster(2, startup_delay="10m"))
    cluster["n1"].stop_cleanly()
    cluster.wait_holder("n2")
    cluster.start("n1")
    assert wait_said(cluster, "n2", "n1 does not preempt web .* has started").returncode == 0
    cluster["n2"].stop_cleanly()
    cluster.wait_holder("n1")


@pytest.mark.parametrize("check", ({}, {"link": {"interface": "lo"}}), ids=("none", "interface"))
@timing.sensitive()
def test_a_vip_without_a_service_check_is_not_preempted_after_a_boot(make_cluster, check):
    cluster = start(make_cluster(2, check=check))
    reboot(cluster)
    for name in cluster.nodes:
        done = wait_said(cluster, name, r"n1 does not preempt web for another (5\d|1 m).*no check")
        assert done.returncode == 0
    cluster["n2"].stop_cleanly()
    cluster.wait_holder("n1")


@timing.sensitive()
def test_after_a_power_cut_the_host_that_boots_first_does_not_keep_the_vip(make_cluster):
    cluster = start(make_cluster(2))
    for name in "n2", "n1":
        shut_down(cluster[name])
    cluster.start("n2").wait_holder("n2")
    assert cluster["n2"].status()["vips"][0]["delays"] == []
    cluster.start("n1").wait_holder("n1", seconds=15)


@pytest.mark.parametrize("changes", (
    {"vip": {"web": {"preempt_delay": "0s"}}}, {"check": {"up": {"exec": ["/bin/true"]}}}),
    ids=("preempt_delay", "check"))
def test_a_check_or_a_preempt_delay_replaces_that_wait(make_cluster, changes):
    cluster = start(make_cluster(2, **changes))
    reboot(cluster)
    cluster.wait_holder("n1")


@pytest.mark.long
@timing.sensitive()
def test_the_wait_after_a_quick_reboot_raises_no_alarm(make_cluster, api):
    """The wait outlasts the time after which a missing standby is reported."""
    cluster = make_cluster(2, interval="400ms", startup_delay="40s", webhook=chat.URL)
    room = chat.Chat(cluster, api)
    reboot(start(cluster))
    cluster.wait_holder("n1", seconds=60)
    time.sleep(3)
    assert {post["event"] for post in room.posts()} == {"holding"}, room.posts()

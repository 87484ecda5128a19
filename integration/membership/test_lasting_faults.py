# SPDX-License-Identifier: MIT
"""Faults of an open cluster that last for longer than forget_after [SPEC J22..J24]."""
import signal

import pytest

from lab import earlier, safety, timing
from lab.chat import URL, Chat
from lab.cluster import VIP, keygen
from lab.members import listed

OTHER_VIP = "10.77.0.101"
FORGET_AFTER = "2s"
# Without the tests of the link, two nodes would have forgotten each other in turn by then.
LASTS_SECONDS = 8
LINK_FRAMES = "ether type arp @nh,224,16 0x7667"  # their magic number


@pytest.fixture
def forget_soon(make_open):
    return lambda count, **changes: make_open(count, forget_after=FORGET_AFTER, **changes)


def block_heartbeats(cluster, *matches):
    cluster.net.rules.extend(f"{match} udp dport 7112 drop" for match in matches)
    cluster.net.apply()


def assert_lasts(cluster, holders):
    """`holders` maps each address to the one node that has it."""
    with safety.critical():
        cluster.quiet(LASTS_SECONDS, lambda: all(cluster.holders(address) == {name}
                                                 for address, name in holders.items()))


@pytest.mark.parametrize("standby", ["this", "earlier"])
def test_a_holder_that_gets_no_heartbeats_keeps_its_standby(forget_soon, standby):
    cluster = forget_soon(2)
    if standby == "earlier":
        if reason := earlier.missing():
            pytest.skip(reason)
        cluster["n2"].programs = earlier.programs()
    cluster.start().settle("n1")
    block_heartbeats(cluster, 'oifname "n1"')
    cluster.wait_alive("n1", "n2", "dead")
    assert_lasts(cluster, {VIP: "n1"})
    refused = cluster["n1"].tool("forget", "n2")
    assert refused.returncode == 1 and "still runs" in refused.stderr
    cluster["n2"].kill()
    cluster.wait_until(lambda: "n2" not in listed(cluster["n1"]),
                       "n1 forgets n2 after several unanswered tests", seconds=30)


def test_a_holder_without_a_link_to_test_overhears_its_standby(forget_soon):
    cluster = forget_soon(2)
    cluster.start().settle("n1")
    cluster.net.rules.append(f"{LINK_FRAMES} drop")
    cluster.net.apply()
    cluster.net.hosts["n1"].ns.run("nft", "-f", "-", stdin=(
        "add table inet host\n"
        "add chain inet host input { type filter hook input priority 0; }\n"
        "add rule inet host input udp dport 7112 drop\n"))
    cluster.wait_alive("n1", "n2", "dead")
    assert_lasts(cluster, {VIP: "n1"})
    assert "n2" in listed(cluster["n1"])


@pytest.mark.parametrize("fault", ["firewall", "key"])
def test_two_holders_keep_one_vip_each(forget_soon, fault):
    cluster = forget_soon(2, vip={"mail": {"address": [OTHER_VIP]}})
    cluster.start().settle("n1")
    assert cluster["n2"].tool("take", "--vip", "mail").returncode == 0
    cluster.wait_holder("n2", OTHER_VIP)
    cluster.wait_until(lambda: cluster["n1"].vip("mail")["verified_by"]
                       and cluster["n1"].vip()["verified_by"], "each node verifies the other")
    if fault == "firewall":
        block_heartbeats(cluster, "")
    else:
        cluster["n2"].write_key(keygen())
        cluster["n2"].reload()
    cluster.wait_alive("n1", "n2", "dead")
    assert_lasts(cluster, {VIP: "n1", OTHER_VIP: "n2"})
    assert "n2" in listed(cluster["n1"]) and "n1" in listed(cluster["n2"])


@timing.sensitive()
def test_status_keeps_reporting_a_node_that_restarted_with_a_wrong_key(make_open):
    cluster = make_open(2, forget_after="5s")  # the restart itself must not time out
    cluster.start().settle("n1")
    cluster["n2"].stop_cleanly()
    cluster["n2"].write_key(keygen())
    cluster.start("n2")
    assert_lasts(cluster, {VIP: "n1"})
    for name in cluster.nodes:
        assert "key_mismatch" in cluster[name].status()["problem_codes"]


@pytest.mark.two_holders("an unhealthy holder does not reply to link probes")
@timing.sensitive()
def test_a_standby_that_gets_no_heartbeats_still_takes_over(forget_soon, api):
    cluster = forget_soon(2, webhook=URL)
    room = Chat(cluster, api)
    cluster.start().settle("n1")
    block_heartbeats(cluster, 'oifname "n2"')
    room.wait(event="isolated", node="n2")
    assert_lasts(cluster, {VIP: "n1"})
    assert not room.posts(event="connected")
    room.serve("n1", False)
    cluster.wait_holder("n2")


@timing.sensitive()
def test_an_unplugged_standby_reports_no_outage(forget_soon, api):
    cluster = forget_soon(2, webhook=URL)
    room = Chat(cluster, api)
    cluster.start().settle("n1")
    cluster.net.switch.ip("link set n2 down")
    cluster.wait_until(lambda: "n2" not in listed(cluster["n1"]), "n1 forgets n2")
    room.wait(event="isolated", node="n2")
    assert "n1" in listed(cluster["n2"]) and not room.posts(event="connected")
    cluster.net.switch.ip("link set n2 up")
    cluster.settle("n1")
    room.wait(event="connected", node="n2")
    assert not room.posts(event="down")


@timing.sensitive()
def test_the_last_node_forgets_peers_that_died_together_and_posts_no_reunion(make_open, api):
    cluster = make_open(3, forget_after="25s", webhook=URL)  # the isolation is posted first
    room = Chat(cluster, api)
    cluster.start().settle("n1")
    for name in ("n2", "n3"):
        cluster.net.isolate(name)
        cluster[name].kill()
    room.wait(event="isolated", node="n1")
    cluster.wait_until(lambda: any("the only node" in post["text"] for post in room.posts()),
                       "n1 reports that it is the only node", seconds=45)
    assert b'"connected"' not in b"".join(room.bodies)
    assert [post["peer"] for post in room.posts(event="removed")] == [None]


def test_the_last_node_forgets_a_peer_that_was_its_neighbour_before_it_joined(forget_soon):
    """A silent neighbour would make n1 believe that it is cut off."""
    cluster = forget_soon(3)
    cluster.net.rules.append(f'iifname "n3" {LINK_FRAMES} drop')  # they would reveal a node
    cluster.net.apply()
    cluster.start("n1").wait_holder("n1")
    cluster.net.hosts["n3"].ns.run("ping", "-c1", VIP)
    for name in ("n2", "n3"):  # the start of n2 makes n1 read the ARP request
        cluster.start(name)
        cluster.wait_until(lambda: name in listed(cluster["n1"]), f"{name} joins")
        cluster.wait_alive("n1", name)
    for name in ("n2", "n3"):
        cluster.net.isolate(name)
        cluster[name].kill()
    cluster.wait_until(lambda: len(listed(cluster["n1"])) == 1, "n1 forgets both peers")


def test_a_standby_that_resumes_after_it_was_forgotten_takes_nothing(forget_soon):
    cluster = forget_soon(2)
    cluster.start().settle("n1")
    cluster["n2"].kill(signal.SIGSTOP)
    cluster.wait_until(lambda: "n2" not in listed(cluster["n1"]), "n1 forgets n2")
    block_heartbeats(cluster, "")  # or n2 might join again before it misses n1
    cluster["n2"].kill(signal.SIGCONT)
    cluster.wait_alive("n2", "n1", "dead")
    assert_lasts(cluster, {VIP: "n1"})
    cluster.net.heal()
    cluster.settle("n1")

# SPDX-License-Identifier: MIT
"""The kernel's lifetime of an address, the third string: it ends when nobody renews it, and its
renewal costs next to nothing."""
import json
import pathlib
import signal
import time

import pytest

from lab import frames, safety, timing, wire

VIP = "10.77.0.100"
# kernel_lease is 2 s here, and the kernel takes its time; what the measurement needs comes on top.
GONE_SECONDS = 3.5
SETTLE_SECONDS = 20


def addresses(family, count):
    if family == "v4":
        return [f"10.77.{i // 200 + 1}.{i % 200 + 1}" for i in range(count)]
    return [f"fd77::1:{i + 1:x}" for i in range(count)]


def start(make_cluster, many, interval=None, **vip):
    """Two nodes; n1 holds all of them, and n2 could take over."""
    # The kernel needs 40 ms for 500 IPv6 addresses, and many times that on a busy machine: they
    # have to be there within two intervals.
    interval = interval or ("500ms" if len(many) > 100 else "200ms")
    cluster = make_cluster(2, interval=interval,
                           vip={"web": {"address": many, "interface": "eth0", **vip}})
    cluster.start()
    cluster.settle("n1", many[-1], seconds=SETTLE_SECONDS)
    return cluster


@safety.critical()
def wait_gone(cluster, many, since_ns):
    cluster.wait_until(lambda: not any("n1" in cluster.holders(address) for address in many),
                       "n1 has none of them", GONE_SECONDS + 3)
    last_ns = max(cluster.watch.intervals(address)["n1"][-1][1] for address in many)
    assert (last_ns - since_ns) / 1e9 < GONE_SECONDS


@pytest.mark.parametrize("family,count,number", [
    ("v4", 1, signal.SIGKILL), ("v6", 1, signal.SIGSTOP),
    ("v4", 500, signal.SIGSTOP), ("v6", 500, signal.SIGKILL)])
@pytest.mark.root("enlarge socket buffers")
@pytest.mark.two_holders("the kernel of a killed or frozen holder")
@timing.sensitive(stall_ms=100)
def test_both_processes_at_once_and_the_kernel_removes_all(make_cluster, family, count, number):
    many = addresses(family, count)
    cluster = start(make_cluster, many)
    cluster.wait_until(lambda: len(cluster.watch.of(many[-1])) > 1, "it was renewed")
    since_ns = time.monotonic_ns()
    cluster["n1"].kill(number)
    wait_gone(cluster, many, since_ns)


@pytest.mark.two_holders("the kernel of a killed holder")
@pytest.mark.main_path
@timing.sensitive(stall_ms=100)
def test_both_families_of_one_vip_go_and_another_node_serves_them(make_cluster):
    many = [VIP, "fd77::100"]
    cluster = start(make_cluster, many)
    since_ns = time.monotonic_ns()
    cluster["n1"].kill()
    wait_gone(cluster, many, since_ns)
    for address in many:
        cluster.wait_holder("n2", address)
        cluster.assert_no_overlap(address, beyond_ms=GONE_SECONDS * 1000)


@pytest.mark.two_holders("the kernel of a killed holder")
@safety.critical()
def test_container_that_is_removed_by_force_leaves_nothing(make_cluster):
    """The daemon is the first process of a pid namespace; the kernel ends the rest with it."""
    cluster = make_cluster(2)
    plain = cluster["n1"].command
    cluster["n1"].command = lambda: ["unshare", "--pid", "--fork", "--kill-child", *plain()]
    cluster.start()
    cluster.settle("n1")
    since_ns = time.monotonic_ns()
    cluster["n1"].process.kill()
    cluster["n1"].process.wait()
    wait_gone(cluster, [VIP], since_ns)
    cluster.wait_holder("n2")


def lifetimes(host):
    """Of the VIPs on this host: seconds, or 2^32 - 1 for ever."""
    links = json.loads(host.ns.run("ip", "-j", "addr", "show", "dev", "eth0"))
    return [one["valid_life_time"] for one in links[0]["addr_info"]
            if one["local"] in (VIP, "fd77::100")]


@timing.sensitive()
def test_addresses_are_renewed_long_before_they_end(make_cluster):
    cluster = start(make_cluster, [VIP, "fd77::100"], kernel_lease="4s")
    host = cluster.net.hosts["n1"]
    cluster.undisturbed(lambda: cluster.quiet(
        5, lambda: all(1 <= seconds <= 4 for seconds in lifetimes(host))))
    assert len(lifetimes(cluster.net.hosts["n1"])) == 2


@timing.sensitive(stall_ms=100)
def test_without_a_lease_the_address_has_no_end_and_is_removed_all_the_same(make_cluster):
    cluster = start(make_cluster, [VIP, "fd77::100"], kernel_lease="off")
    assert lifetimes(cluster.net.hosts["n1"]) == [2**32 - 1] * 2
    cluster["n1"].process.terminate()
    cluster.wait_holder("n2", VIP)
    cluster.wait_holder("n2", "fd77::100")
    cluster["n2"].kill()
    time.sleep(GONE_SECONDS)
    assert cluster.holders(VIP) == {"n2"}  # what "off" costs
    cluster.start("n1", "n2")
    cluster.settle("n1")


def switches(pid):
    """How often the process was put on a processor so far."""
    text = pathlib.Path(f"/proc/{pid}/status").read_text(encoding="ascii")
    return sum(int(line.split()[1]) for line in text.splitlines() if "ctxt_switches" in line)


def announcements(cluster, many, seconds, enough=None):
    """How often n1 said so, in that time or until that is often enough."""
    mac = bytes.fromhex(cluster.net.hosts["n1"].mac.replace(":", ""))
    deadline = time.monotonic() + seconds
    count = 0
    with wire.open_tap(cluster.net, "n1") as tap:
        tap.settimeout(0.2)
        while time.monotonic() < deadline and count != enough:
            try:
                frame = tap.recv(2048)
            except TimeoutError:
                continue
            count += frame[6:12] == mac and frames.speaks_for(frame) in many
    return count


def silent_span(cluster, many, seconds=3):
    """A span in which n1 announced nothing, after the series of its takeover: how often its keeper
    ran, and what the kernel said of the addresses."""
    pid = cluster["n1"].keeper_pid()
    assert announcements(cluster, many, 25, enough=1) == 1, "the series does not go on"
    for _ in range(5):
        before, events = switches(pid), len(cluster.watch.snapshot())
        if announcements(cluster, many, seconds) == 0:
            return switches(pid) - before, cluster.watch.snapshot()[events:]
    raise AssertionError(f"announced in each {seconds} s\n{cluster.report()}")


@pytest.mark.parametrize("family,count", [("v4", 1), ("v6", 1), ("v4", 500), ("v6", 500)])
@pytest.mark.root("enlarge socket buffers")
@timing.sensitive()
def test_own_renewals_are_recognised_and_cause_no_work(make_cluster, family, count):
    many = addresses(family, count)
    # One that was not run for half an interval announces itself again.
    cluster = start(make_cluster, many, interval="1s" if count == 1 else "3s")
    cluster["n2"].stop_cleanly()  # a standby asks who has them, and is answered
    runs, news = silent_span(cluster, many)
    # They happened, and others heard of it.
    renewed = [one for one in news if one.host == "n1"]
    assert all(one.added for one in renewed) and len(renewed) >= 2 * count
    # One per heartbeat and a few per renewal, not one per address and second.
    assert runs < 400
    assert len(cluster.holders(many[-1])) == 1
    vip = cluster["n1"].vip()
    assert vip["state"] == "holding" and vip["foreign_removals"] == 0

# SPDX-License-Identifier: MIT
"""The laboratory itself: an instrument that errs would make every other test worthless."""
import contextlib
import mmap
import os
import signal
import subprocess
import time
import types

import pytest

from lab import again, client, growth, netns, network, timing, watch

ADDRESS = "10.77.0.100"


@pytest.fixture
def lab():
    net = network.Network(2)
    try:
        yield net
    finally:
        net.close()


@pytest.fixture
def watched(lab):
    one = watch.Watch(lab)
    yield one
    one.close()


def add(lab, name, address=ADDRESS):
    lab.hosts[name].ns.ip(f"addr add {address}/32 dev eth0")


def remove(lab, name, address=ADDRESS):
    lab.hosts[name].ns.ip(f"addr del {address}/32 dev eth0")


def test_a_namespace_inherits_no_setting_of_the_host(monkeypatch):
    inherited = {"ipv4/ip_forward": 1, "ipv4/conf/all/rp_filter": 2,
                 "ipv4/conf/default/rp_filter": 2, "ipv4/conf/default/promote_secondaries": 1,
                 "ipv6/conf/all/disable_ipv6": 1}
    batch = netns.batch

    def batch_on_such_a_host(verb, names, *options, **checked):
        batch(verb, names, *options, **checked)
        for name in names if verb == "add" else ():
            netns.Netns(name, is_new=False).sysctl(
                **{f"net/{key}": value for key, value in inherited.items()})

    monkeypatch.setattr(netns, "batch", batch_on_such_a_host)
    with contextlib.closing(network.Network(1)) as net:
        files = [f"/proc/sys/net/{key.replace('default', interface)}"
                 for key in inherited for interface in ("lo", "eth0")]
        assert set(net.hosts["n1"].ns.run("cat", *files).split()) == {"0"}


def test_a_removed_namespace_leaves_no_bridge_for_the_kernel_to_clean_up(lab):
    ns = lab.hosts["n1"].ns
    ns.ip("link add left0 up type bridge", "link add left1 type bridge",
          "link set eth0 master left0")
    with open(netns.RUN / ns.name, "rb") as kept:  # the open file postpones the cleanup
        ns.remove()
        links = netns.run("nsenter", f"--net=/proc/{os.getpid()}/fd/{kept.fileno()}", "ip", "link")
    assert "eth0" in links and "left" not in links


def wait_holders(watched, names, address=ADDRESS):
    deadline = time.monotonic() + 5
    while watched.holders(address) != names:
        assert time.monotonic() < deadline, watched.holders(address)
        watched.wait(0.05)


def reaches(lab, source, target):
    return "1 received" in lab.hosts[source].ns.run(
        "ping", "-c", "1", "-W", "1", lab.hosts[target].v4, check=False)


@pytest.mark.main_path
@timing.sensitive(stall_ms=100)
def test_watch_measures_two_holders_and_the_gap_between_holders(lab, watched):
    add(lab, "n1")
    add(lab, "n2")
    time.sleep(0.1)
    remove(lab, "n1")
    remove(lab, "n2")
    time.sleep(0.2)
    add(lab, "n1")
    wait_holders(watched, {"n1"})
    assert 90 < watched.dual_ms(ADDRESS) < 1000
    assert 190 < watched.max_gap_ms(ADDRESS) < 1500
    assert watched.changes(ADDRESS) == 3


@pytest.mark.parametrize("stall_ms,runs", ((0, 1), (500, 2)))
@timing.sensitive()
def test_what_a_stall_of_the_machine_has_disturbed_is_run_again(make_cluster, stall_ms, runs):
    """The address moves in the first run: without a stall that is a failure."""
    cluster = make_cluster(2).start()
    cluster.settle("n1")
    cluster.stalls = types.SimpleNamespace(longest_ms=lambda since_ns, until_ns: stall_ms)
    ran = []

    def action():
        ran.append(None)
        if len(ran) == 1:
            assert cluster["n1"].tool("drain", "--wait", "5s").returncode == 0
            assert cluster["n1"].tool("undrain").returncode == 0
        return "said"

    if stall_ms == 0:
        with pytest.raises(AssertionError, match="moved"):
            cluster.undisturbed(action)
    else:
        assert cluster.undisturbed(action) == "said"
    assert len(ran) == runs
    assert len(again.INNER) == runs - 1
    again.INNER.clear()  # staged, so the summary must not count it


@pytest.mark.parametrize("results,stall_ms,runs", (
    ("fp", 500, 2), ("fffp", 500, 3), ("fp", 0, 1), ("pf", 500, 1)))
def test_only_a_failure_beside_a_stall_of_the_machine_is_run_again(results, stall_ms, runs):
    left, notes = list(results), []

    def run_once():
        failed = left.pop(0) == "f"
        return [types.SimpleNamespace(failed=False),
                types.SimpleNamespace(failed=failed, longrepr="it moved\nfar" if failed else None,
                                      stall_ms=stall_ms)]

    reports = again.run(run_once, notes.append)
    assert reports[1].failed == (results[runs - 1] == "f")
    assert len(left) == len(results) - runs
    assert notes == ["the machine stalled for 500 ms: it moved"] * (runs - 1)


@contextlib.contextmanager
def stalled(watched):
    watched.process.send_signal(signal.SIGSTOP)
    os.waitid(os.P_PID, watched.process.pid, os.WSTOPPED)
    try:
        yield
    finally:
        watched.process.send_signal(signal.SIGCONT)


@pytest.mark.parametrize("first,second", [("n1", "n2"), ("n2", "n1")])
def test_stalled_watch_keeps_the_order_of_a_handover(lab, watched, first, second):
    many = [f"10.77.1.{number}" for number in range(1, 100)] + [ADDRESS]

    def change(name, verb):
        lab.hosts[name].ns.ip(*(f"addr {verb} {address}/32 dev eth0" for address in many))

    change(first, "add")
    wait_holders(watched, {first})
    with stalled(watched):
        change(first, "del")
        change(second, "add")
    wait_holders(watched, {second})
    gone_ns = max(watched.intervals(address)[first][0][1] for address in many)
    taken_ns = min(watched.intervals(address)[second][0][0] for address in many)
    assert gone_ns < taken_ns


@pytest.mark.parametrize("first,second", [("n1", "n2"), ("n2", "n1")])
def test_stalled_watch_does_not_miss_two_holders(lab, watched, first, second):
    last = "10.77.0.101"  # shows that the watch has caught up
    with stalled(watched):
        add(lab, first)
        add(lab, second)
        remove(lab, first)
        add(lab, second, last)
    wait_holders(watched, {second}, last)
    assert watched.dual_ms(ADDRESS) > 0


def test_watch_outlives_every_process_of_the_hosts(lab, watched):
    netns.empty(*(host.ns.name for host in lab.hosts.values()))
    add(lab, "n1")
    wait_holders(watched, {"n1"})


def test_watch_that_cannot_start_is_an_error(lab):
    lab.close()
    with pytest.raises(RuntimeError, match="vg-watch did not start"):
        watch.Watch(lab)


def test_watch_sees_an_address_that_was_there_before_it(lab):
    add(lab, "n2")
    one = watch.Watch(lab)
    assert one.holders(ADDRESS) == {"n2"}
    one.close()


def test_cut_in_one_direction_lets_the_other_pass(lab):
    assert reaches(lab, "n1", "n2")
    lab.cut("n1", "n2")
    assert not reaches(lab, "n1", "n2")
    lab.heal()
    assert reaches(lab, "n1", "n2")
    lab.cut("n1", "n2", both=False)
    assert not reaches(lab, "n2", "n1")
    assert reaches(lab, "client", "n2")


@timing.sensitive(stall_ms=100)
def test_loss_drops_about_the_part_asked_for(lab):
    services = client.Services(lab)
    lab.loss(20)
    one = client.Client(lab, lab.hosts["n1"].v4)
    time.sleep(1)
    report = one.stop()
    services.close()
    # Question and answer both run the risk: 1 - 0.8 * 0.8 = 36 %.
    assert 0.2 < report.lost / report.sent < 0.5


@pytest.mark.parametrize("address", ["10.77.0.100", "fd77::100"])
@timing.sensitive(stall_ms=100)
def test_client_measures_an_outage_and_who_answers(lab, address):
    def nodad(name):
        return f"addr add {address} dev eth0" + (" nodad" if ":" in address else "")

    services = client.Services(lab)
    lab.hosts["n1"].ns.ip(nodad("n1"))
    one = client.Client(lab, address)
    time.sleep(0.5)
    lab.hosts["n1"].ns.ip(f"addr del {address} dev eth0")
    time.sleep(0.3)
    lab.hosts["n1"].ns.ip(nodad("n1"))
    time.sleep(0.5)
    report = one.stop()
    services.close()
    assert 250 < report.outage_ms < 2000
    assert report.answered_by() == ["n1"]
    assert report.lost <= report.sent // 2


@pytest.mark.parametrize("grown_kb", [0, 32])
def test_growth_of_a_process_is_told_and_one_that_has_ended_is_left_out(grown_kb):
    ended = subprocess.Popen(["true"])
    ended.wait()
    node = types.SimpleNamespace(pids=lambda: [os.getpid(), ended.pid],
                                 host=types.SimpleNamespace(name="n1"))
    found, kept = growth.Growth(node), []
    for _ in range(2 * growth.SAMPLES_MIN):
        if grown_kb > 0:  # of the kernel: what a Python has lying about would do for an object
            kept.append(mmap.mmap(-1, 1024 * grown_kb, flags=mmap.MAP_PRIVATE | mmap.MAP_ANONYMOUS))
            kept[-1].write(b"1" * 1024 * grown_kb)
        found.sample()
    assert [name.split()[1] for name in found.found()] == [str(os.getpid())]
    grew = [text for text in found.complaints() if "grew" in text]
    assert len(grew) == (1 if grown_kb > 0 else 0), found.found()

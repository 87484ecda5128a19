# SPDX-License-Identifier: MIT
"""Which failures are retried after a stall, and how the summary counts them. Runs a nested pytest
with the real conftest.py, and a witness that reports staged stalls."""
import shutil
import subprocess
import sys

import pytest

from lab import audit, paths

# Each test fails in its first run only.
PRELUDE = '''
import collections, json, os, pathlib, signal, time, types
import pytest
from lab import cluster, daemon, safety, stalls, timing, watch

stalls.witness = lambda: types.SimpleNamespace(forget=lambda _: None,
                                               longest_ms=lambda *_: STALL_MS)
RUNS = collections.Counter()

@pytest.fixture
def first(request):
    RUNS[request.node.name] += 1
    return RUNS[request.node.name] == 1

def seen(*hosts):
    one = cluster.Cluster.__new__(cluster.Cluster)
    one.stalls, one.watch = None, watch.Watch.__new__(watch.Watch)
    one.watch.snapshot = lambda: [types.SimpleNamespace(
        host=host, address=cluster.VIP, added=True, at_ns=0) for host in hosts]
    return one
'''
SHORT_STALL_TESTS = '''
@pytest.mark.parametrize("outage_ms", [130, 132])
def test_limit(first, outage_ms):
    timing.assert_below(outage_ms if first else 0, 100)

@pytest.mark.parametrize("interval,timeout", [("60ms", "2s"), ("1s", "30ms"), ("100ms", "2s")])
@timing.sensitive()
def test_timer(first, tmp_path, interval, timeout):
    daemon.Vipgossip(None, tmp_path).write_config(
        {"interval": interval, "check": {"up": {"timeout": timeout}}})
    assert not first

@timing.sensitive()
def test_count(first):
    moves = 2 if first else 1
    assert moves < 2

def test_inner():
    def action():
        RUNS["inner"] += 1
        assert RUNS["inner"] > 1
    seen("n1").undisturbed(action)
'''
TESTS = '''
@pytest.fixture(autouse=True)
def timers(request, tmp_path):
    if request.node.name != "test_no_daemon":
        daemon.Vipgossip(None, tmp_path).write_config({})

@timing.sensitive()
def test_no_daemon(first):
    assert not first

def run_daemon(directory, script):
    one = daemon.Daemon(types.SimpleNamespace(ns=types.SimpleNamespace(
        command=lambda *words: words)), directory)
    one.command = lambda: ["sh", "-c", "ulimit -c 0; " + script]
    one.start()
    assert daemon.network.wait_gone([one.process.pid])

@timing.sensitive()
def test_time_limit(first):
    assert not first, f"the message mentions {seen('n1').dual_ms()}"

@timing.sensitive()
def test_hang(first):
    if first:
        signal.raise_signal(signal.SIGALRM)

@timing.sensitive()
def test_wrong_holder(first):
    assert seen("n2" if first else "n1").holders() == {"n1"}

@timing.sensitive()
def test_clean_exit(first, tmp_path):
    run_daemon(tmp_path, "exit 0")
    assert not first

def test_inner_time_limit():
    def action():
        RUNS["inner"] += 1
        assert RUNS["inner"] > 1
    seen("n1").undisturbed(action)

@timing.sensitive()
def test_overlap(first):
    seen("n1", "n2" if first else "n1").assert_no_overlap()

@timing.sensitive()
def test_both_hold(first):
    assert seen("n1", "n2" if first else "n1").holders() == {"n1"}

def test_inner_overlap():
    def action():
        RUNS["overlap"] += 1
        safety.require(RUNS["overlap"] > 1)
    seen("n1").undisturbed(action)

@pytest.mark.parametrize("script", ["kill -SEGV $$", "exit 1", "echo killed by signal 6"],
                         ids=["signal", "exit", "child"])
@timing.sensitive()
def test_crash(first, tmp_path, script):
    run_daemon(tmp_path, script)
    assert not first

def test_plain_assertion(first):
    assert not first

@safety.critical()
def test_marked(first):
    timing.assert_below(first, 1)

@pytest.fixture
def untidy(first):
    yield
    timing.assert_below(first, 1)

def test_cleanup(untidy):
    pass
'''
# On real clusters. The only stalls are those that a test reports with stall().
PLANTED = '''
WITNESS = stalls.Stalls(os.devnull)
stalls.witness = lambda: WITNESS

def stall(length_ms, after_ms=0):
    start_ns = time.monotonic_ns() + after_ms * 10**6
    WITNESS.seen.append((start_ns, start_ns + length_ms * 10**6))

@pytest.fixture
def pair(make_cluster):
    """n2 runs no daemon, so a real stall moves nothing."""
    WITNESS.seen.clear()
    one = make_cluster(2, check={"up": {"interface": "eth0"}}).start("n1")
    one.wait_holder("n1")
    return one

def hold_twice(pair, seconds):
    pair["n2"].host.ns.ip("link add spare type bridge", f"addr add {cluster.VIP}/32 dev spare")
    time.sleep(seconds)
    pair["n2"].host.ns.ip("link del spare")
    pair.wait_holder("n1")
'''
FAULTS = '''
@timing.sensitive(stall_ms=100)
def test_no_failover(first, pair):
    stall(100, after_ms=500)
    pair.wait_holder("n2" if first else "n1")

@timing.sensitive()
def test_invalid_json(first, pair):
    stall(100)
    json.loads("{" if first else "{}")

@timing.sensitive()
def test_two_holders_and_an_assertion(first, pair):
    if first:
        stall(100, after_ms=500)
        hold_twice(pair, 1)
        stall(100)
    assert not first

def test_segfault_of_the_checker(pair):
    os.kill(pair["n1"].pid_of("checker"), signal.SIGSEGV)
'''
DECLARATIONS = '''
def test_undeclared(pair):
    hold_twice(pair, 0.2)
    pair.close()

@pytest.mark.two_holders("planted")
def test_declared(pair):
    hold_twice(pair, 0.2)

@pytest.mark.parametrize("cause", [
    pytest.param(cause, marks=pytest.mark.two_holders("planted", quorum=cause))
    for cause in (None, "a partition", "cut off")], ids=["none", "unlisted", "listed"])
def test_declared_in_quorum(pair, cause):
    pair["n2"].write_config({"vip": {"web": {"address": [cluster.VIP], "mode": "quorum"}}})
    hold_twice(pair, 0.2)

@pytest.mark.parametrize("fault", [
    pytest.param(fault, marks=pytest.mark.two_holders("planted", unhealed=fault == "unseen"))
    for fault in ("healed", "partition", "killed", "frozen", "unseen")])
def test_two_at_the_end(pair, fault):
    pair.net.cut("n1", "n2")
    pair["n2"].host.ns.ip("link add spare type bridge", f"addr add {cluster.VIP}/32 dev spare")
    pair.wait_until(lambda: len(pair.holders()) == 2, "both hold")
    if fault != "partition":
        pair.net.heal()
    if fault in ("killed", "frozen"):
        pair["n1"].kill(signal.SIGKILL if fault == "killed" else signal.SIGSTOP)

@pytest.mark.parametrize("mode", ["available", "quorum"])
def test_stalled_holder(first, pair, mode):
    pair["n2"].write_config({"vip": {"web": {"address": [cluster.VIP], "mode": mode}}})
    if first:
        stall(60_000)
        hold_twice(pair, 0.2)

@pytest.mark.crash("checker was killed by signal 11")
@pytest.mark.parametrize("name", ["SIGSEGV", "SIGABRT"])
def test_crash(pair, name):
    os.kill(pair["n1"].pid_of("checker"), signal.Signals[name])

def test_dead_watch(pair):
    pair.watch.process.kill()
    pair.watch.process.wait()
'''
WAITS = '''
@pytest.fixture(params=["before", "during"])
def stalled(request):
    WITNESS.seen.clear()
    stall(60_000, after_ms=-62_000 if request.param == "before" else 0)

def test_late(first, stalled):
    looks = iter([not first, True])
    timing.wait(lambda: next(looks), 0, None, lambda: "late")

@timing.sensitive(stall_ms=100)
def test_assertion(first, stalled):
    assert not first

@timing.sensitive(stall_ms=100)
def test_earlier_wait(first):
    WITNESS.seen.clear()
    stall(100)
    time.sleep(1.2)
    timing.wait(lambda: True, 1, None, None)
    assert not first
'''
RETRIED = {"test_time_limit", "test_wrong_holder", "test_clean_exit", "test_inner_time_limit"}
FAILED = {"test_overlap", "test_both_hold", "test_inner_overlap", "test_crash[signal]",
          "test_crash[exit]", "test_crash[child]", "test_plain_assertion", "test_marked",
          "test_cleanup", "test_hang", "test_no_daemon"}


def names(lines, prefix):
    return {line.split(": ")[1] for line in lines if line.startswith(prefix)}


def tally_of(tmp_path, tests, stall_ms):
    """Returns the lines and the exit code of the tally, and what pytest printed."""
    source, copy = paths.ROOT / "integration", tmp_path / "integration"
    shutil.copytree(source / "lab", copy / "lab")
    for name in ("conftest.py", "pytest.ini", "earlier-version"):
        shutil.copy(source / name, copy)
    (copy / "test_nested.py").write_text(PRELUDE.replace("STALL_MS", str(stall_ms)) + tests)
    junit = tmp_path / "junit.xml"
    nested = subprocess.run(
        [sys.executable, "-m", "pytest", "-q", f"--junitxml={junit}",
         f"--basetemp={junit.parent}/nested"], cwd=copy, text=True,
        env={"VG_BUILD": str(paths.BUILD), "PATH": "/usr/sbin:/usr/bin:/sbin:/bin"},
        capture_output=True, timeout=250, check=False)
    tally = subprocess.run([sys.executable, paths.ROOT / "test/tally.py", junit], text=True,
                           capture_output=True, timeout=30, check=False)
    return tally.stdout.splitlines(), tally.returncode, nested.stdout


def test_failures_of_safety_are_not_retried_and_the_last_line_counts_the_retries(tmp_path):
    lines, code, output = tally_of(tmp_path, TESTS, 500)
    assert (names(lines, "RETRIED"), names(lines, "FAILED")) == (RETRIED, FAILED), output
    assert lines[-2:] == ["4 passed, 11 failed, 0 skipped",
                          "4 passed, 11 failed, 0 skipped, 4 retries"]
    assert code == 1


def test_a_stall_earns_a_retry_only_if_it_can_explain_the_failure(tmp_path):
    lines, _, output = tally_of(tmp_path, SHORT_STALL_TESTS, 31)
    assert names(lines, "RETRIED") == {
        "test_limit[130]", "test_timer[60ms-2s]", "test_timer[1s-30ms]"}, output
    assert names(lines, "FAILED") == {
        "test_limit[132]", "test_timer[100ms-2s]", "test_count", "test_inner"}, output


@pytest.fixture
def namespaces(make_cluster):
    """Skips the test where the nested run could make no cluster."""
    make_cluster(1).close()


def test_planted_faults_fail_although_the_machine_stalls(tmp_path, namespaces):
    lines, _, output = tally_of(tmp_path, PLANTED + FAULTS, 0)
    assert lines[-1] == "0 passed, 4 failed, 0 skipped, 0 retries", output
    for cause in ("after 25 s still not: 10.77.0.100 held by n2", "JSONDecodeError",
                  "two hosts had 10.77.0.100", "a process crashed: n1"):
        assert cause in output


@pytest.mark.main_path
def test_a_test_may_have_only_the_crash_or_the_two_holders_that_it_declares(tmp_path, namespaces):
    lines, _, output = tally_of(tmp_path, PLANTED + DECLARATIONS, 0)
    assert names(lines, "RETRIED") == {"test_stalled_holder[available]"}, output
    assert names(lines, "FAILED") == {
        "test_undeclared", "test_stalled_holder[quorum]", "test_crash[SIGABRT]",
        "test_declared_in_quorum[none]", "test_declared_in_quorum[unlisted]",
        "test_two_at_the_end[healed]", "test_dead_watch"}, output


def test_the_manual_states_each_cause_of_two_holders_in_mode_quorum():
    page = " ".join((paths.ROOT / "docs/GUARANTEES.md").read_text(encoding="utf-8").split())
    assert [words for words in audit.QUORUM_CAUSES.values() if words not in page] == []


def test_a_stall_outside_the_failed_wait_earns_no_retry(tmp_path):
    lines, _, output = tally_of(tmp_path, PLANTED + WAITS, 0)
    assert names(lines, "RETRIED") == {"test_late[during]", "test_assertion[during]"}, output
    assert names(lines, "FAILED") == {
        "test_late[before]", "test_assertion[before]", "test_earlier_wait"}, output

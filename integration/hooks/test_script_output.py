# SPDX-License-Identifier: MIT
"""Scripts that print a lot, and the programs that they leave running."""
import contextlib
import os
import signal

import pytest

from lab import memory, network

MIB = 1024 * 1024
KINDS = ("hook", "notify")
# Each round overfills the pipe. The program ends once the test deletes the file `run`.
CHATTY = f"""touch run; while [ -e run ] && head -c {MIB} /dev/zero && echo line >&2
    do echo >>rounds; sleep 0.05; done &"""
QUICK = {"exec": ["/bin/true"], "interval": "100ms", "timeout": "2s", "fall": 1}


def prepare(cluster, kind, text):
    """Makes n1 run the shell text in its directory when it takes the VIP."""
    node = cluster["n1"]
    script = node.directory / "script"
    script.write_text(f'#!/bin/sh\n[ "$VIPGOSSIP_EVENT" = holding ] || exit 0\n'
                      f"cd {node.directory}\n{text}\n")
    script.chmod(0o755)
    if kind == "hook":
        cluster.config["hook"] = str(script)
    else:
        cluster.config["vip"]["web"]["notify"] = {"master": {"exec": [str(script)]}}
    node.write_config(cluster.config)
    cluster.closers.append(lambda: (node.directory / "run").unlink(missing_ok=True))
    return node


def wait_log(cluster, text, count=1):
    cluster.wait_until(lambda: cluster["n1"].log_text().count(text) >= count, f"{text} is logged")


def wait_printing(cluster):
    rounds = cluster["n1"].directory / "rounds"
    cluster.wait_until(rounds.exists, "the program has printed")
    before = rounds.stat().st_size
    cluster.wait_until(lambda: rounds.stat().st_size > before + 2, "the program prints again")


def sinks(node):
    """Lists the running sinks on the node's host."""
    with node.host.ns.inside():
        own = os.readlink("/proc/thread-self/ns/net")
    found = []
    for pid in map(int, filter(str.isdigit, os.listdir("/proc"))):
        with contextlib.suppress(OSError):
            if os.readlink(f"/proc/{pid}/ns/net") == own and memory.named([pid], "sink"):
                found.append(pid)
    return found


def descriptors(pid):
    return len(os.listdir(f"/proc/{pid}/fd"))


def test_a_check_may_print_16_mib(make_cluster):
    cluster = make_cluster(1, check={
        name: {"exec": ["/bin/sh", "-c", f"yes page | head -c {size}"], "timeout": "10s"}
        for name, size in (("fits", 16 * MIB), ("too-large", 16 * MIB + 1))})
    cluster.start()
    cluster.wait_holder("n1")
    cluster.wait_until(lambda: [check["detail"] for check in cluster["n1"].status()["checks"]] ==
                       ["page", "killed after printing more than 16 MiB"], "both are judged")


@pytest.mark.parametrize("kind", KINDS)
def test_a_script_that_prints_a_lot_is_judged_by_its_exit_code(make_cluster, kind):
    cluster = make_cluster(1)
    node = prepare(cluster, kind, f"echo first; head -c {100 * MIB} /dev/zero; exit 9")
    cluster.start()
    wait_log(cluster, "exit code 9: first")
    assert not sinks(node)


@pytest.mark.parametrize("text, logged", [
    ("yes", "timed out after 2000 ms"),
    ("timeout 3 yes & sleep 0.5", "done: y")], ids=["script", "background"])
def test_endless_output_starves_no_check(make_cluster, text, logged):
    cluster = make_cluster(1, hook_timeout="2s", check={"quick": QUICK})
    node = prepare(cluster, "notify", text)
    cluster.start()
    wait_log(cluster, logged)
    cluster.wait_until(lambda: not sinks(node), "the output has ended")
    assert not [line for line in node.log_text().splitlines() if "quick" in line and "fail" in line]


@pytest.mark.parametrize("kind", KINDS)
def test_a_background_program_outlives_its_script_the_checker_and_the_daemon(make_cluster, kind):
    cluster = make_cluster(1)
    node = prepare(cluster, kind, f"[ ! -e run ] || exit 0\necho first; {CHATTY} exit 9")
    cluster.start()
    wait_log(cluster, "exit code 9: first")
    wait_printing(cluster)
    checker = node.pid_of("checker")
    os.kill(checker, signal.SIGKILL)
    cluster.wait_until(lambda: node.pid_of("checker") not in (None, checker), "a new checker runs")
    wait_printing(cluster)
    node.stop_cleanly()
    wait_printing(cluster)
    assert [descriptors(pid) for pid in sinks(node)] == [1]
    (node.directory / "run").unlink()
    cluster.wait_until(lambda: not sinks(node), "the sink has exited with the program")


def test_calls_leave_no_descriptor_and_no_zombie_in_a_container(make_cluster):
    cluster = make_cluster(2, vip={"web": {"preempt": True}})
    node = prepare(cluster, "notify", "(sleep 0.2; echo late) &")
    command = node.command()
    node.command = lambda: ["unshare", "--pid", "--kill-child", "--mount-proc", *command]
    cluster.start()
    cluster.settle("n1")
    wait_log(cluster, "MASTER: done")
    init, checker = node.pids()[1], node.pid_of("checker")
    before = descriptors(checker)
    for calls in range(2, 8):
        node.drain()
        cluster.wait_holder("n2")
        node.undrain()
        wait_log(cluster, "MASTER: done", calls)
    cluster.wait_until(lambda: not sinks(node), "the programs have ended")
    cluster.wait_until(lambda: not any(map(network.gone, network.children(init))), "no zombie")
    cluster.wait_until(lambda: descriptors(checker) <= before, "the pipes are closed")

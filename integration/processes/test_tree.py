# SPDX-License-Identifier: MIT
"""The process tree: a child that dies or freezes is replaced, or the daemon ends with a failure;
and the children do without a parent that is frozen or killed."""
import errno
import os
import pathlib
import signal
import sys

import pytest

from lab import memory, network, safety, timing

FROZEN_SECONDS = 25  # a sign of life every 8 s, and 8 s of patience

REFUSE_NETLINK = pathlib.Path(__file__).parents[1] / "lab" / "refuse_netlink.py"
NETLINK_SOCK_DIAG = 4

# Stands in for systemctl, in a mount namespace of the daemon's own.
SYSTEMCTL = """#!/bin/sh
for word; do case $word in start|stop) echo $word >>{orders};; esac; done
"""


def with_service(make_cluster, **changes):
    cluster = make_cluster(2, vip={"web": {"service": "db.service"}}, **changes)
    for node in cluster.nodes.values():
        program = node.directory / "systemctl"
        program.write_text(SYSTEMCTL.format(orders=node.directory / "orders"))
        program.chmod(0o755)
        node.command = lambda plain=node.command(), program=program: [
            "unshare", "--mount", "sh", "-c", 'mount --bind "$0" /usr/bin/systemctl && exec "$@"',
            str(program), *plain]
    cluster.start()
    cluster.settle("n1")
    wait_served(cluster, "n1")
    return cluster


def wait_served(cluster, name):
    """The unit runs on that node and on no other."""
    def runs(node):
        orders = node.directory / "orders"
        return orders.exists() and orders.read_text().split()[-1:] == ["start"]

    cluster.wait_until(lambda: [one for one, node in cluster.nodes.items() if runs(node)] == [name],
                       f"the unit runs on {name} alone")


needs_systemctl = pytest.mark.skipif(not os.path.exists("/usr/bin/systemctl"),
                                     reason="there is no systemctl to stand in for")


@pytest.mark.main_path
@timing.sensitive()
def test_every_process_is_a_child_of_the_parent_and_has_its_name(make_cluster):
    cluster = make_cluster(2, check={"router": {"gateway": "10.77.0.2"}})
    cluster.start()
    cluster.settle("n1")
    parent, *children = cluster["n1"].pids()
    assert memory.status(parent)["Name"] == "vipgossipd"
    titles = [pathlib.Path(f"/proc/{pid}/cmdline").read_text().strip("\0") for pid in children]
    assert sorted(titles) == [f"vipgossip-{name}" for name in
                              ("checker", "conns", "engine", "gateway", "keeper", "state")]
    for pid, title in zip(children, titles):
        assert (memory.status(pid)["Name"], memory.status(pid)["PPid"]) == (title[:15], str(parent))


@pytest.mark.crash("was killed by signal 11")
@pytest.mark.parametrize("name", ["conns", "checker", "webhook", "state"])
@timing.sensitive()
def test_a_child_that_crashes_during_a_shutdown_is_logged(make_cluster, name):
    cluster = make_cluster(1, webhook="http://127.0.0.1:9/", check={"up": {"exec": ["/bin/true"]}})
    node = cluster.start()["n1"]
    cluster.wait_holder("n1")
    victim = cluster.wait_until(lambda: node.pid_of(name), f"{name} runs")
    supervised = [node.keeper_pid(), node.engine_pid()]
    network.kill([victim], signal.SIGSTOP)
    node.process.terminate()
    cluster.wait_until(lambda: not set(supervised) & set(node.pids()), "keeper and engine exit")
    network.kill([victim], signal.SIGSEGV)
    network.kill([victim], signal.SIGCONT)
    node.assert_exit(0)
    assert node.log_text().count(f"vipgossip-{name} was killed by signal 11") == 1


@needs_systemctl
@timing.sensitive()
def test_killed_helpers_are_replaced_and_service_and_drain_work(make_cluster):
    cluster = with_service(make_cluster)
    for node in cluster.nodes.values():
        network.kill([node.pid_of("state"), node.pid_of("checker")])
    assert cluster["n1"].tool("drain").returncode == 0  # while there is neither
    assert (cluster["n1"].state / "drained").read_text() == "*\n"
    wait_served(cluster, "n2")
    assert "vipgossip-state was killed by signal 9" in cluster["n1"].log_text()
    cluster["n1"].stop_cleanly()


@timing.sensitive()
def test_without_conns_the_vip_is_handed_over_and_the_daemon_fails(two):
    network.kill([two["n1"].pid_of("conns")])
    two["n1"].assert_exit(1)
    two.wait_holder("n2")
    assert "vipgossip-conns was killed by signal 9" in two["n1"].log_text()
    assert "told" not in two["n1"].log_text()  # no last will: it was a clean shutdown
    two.assert_no_overlap()


@timing.sensitive()
def test_frozen_children_are_replaced_or_end_the_daemon(make_cluster):
    """On standbys, where no deadline finds them; all at once, because it takes long."""
    cluster = make_cluster(4)
    cluster.start()
    cluster.settle("n1")
    frozen = [cluster[node].pid_of(name) for node, name in
              (("n1", "state"), ("n2", "engine"), ("n3", "conns"), ("n4", "keeper"))]
    network.kill(frozen, signal.SIGSTOP)
    for name in ("n2", "n3", "n4"):
        cluster[name].assert_exit(1, FROZEN_SECONDS)
    cluster.wait_until(lambda: cluster["n1"].pid_of("state") not in (None, frozen[0]),
                       "a new state process", seconds=FROZEN_SECONDS)
    safety.require(network.wait_gone(frozen))
    assert cluster.changes() == 1
    assert cluster["n1"].tool("drain").returncode == 0


@needs_systemctl
@timing.sensitive()
def test_killed_parent_is_followed_by_a_clean_shutdown(make_cluster):
    cluster = with_service(make_cluster)
    parent, *children = cluster["n1"].pids()
    network.kill([parent])
    cluster.wait_holder("n2")
    wait_served(cluster, "n2")
    network.reap(children)
    safety.require(network.wait_gone(children))
    assert "told" not in cluster["n1"].log_text()
    cluster.start("n1")
    cluster.settle("n1")
    wait_served(cluster, "n1")
    cluster.assert_no_overlap()


@needs_systemctl
@timing.sensitive()
def test_vip_service_drain_and_last_will_do_not_wait_for_a_frozen_parent(make_cluster):
    cluster = with_service(make_cluster)
    parents = [node.process.pid for node in cluster.nodes.values()]
    network.kill(parents, signal.SIGSTOP)
    assert cluster["n1"].tool("drain").returncode == 0
    wait_served(cluster, "n2")
    assert cluster["n1"].tool("undrain").returncode == 0
    wait_served(cluster, "n1")
    network.kill([cluster["n1"].engine_pid()])
    wait_served(cluster, "n2")
    cluster.wait_until(lambda: "notified 1 node" in cluster["n1"].log_text(), "the last will")
    network.kill(parents, signal.SIGCONT)
    cluster["n1"].assert_exit(1)
    cluster["n2"].stop_cleanly()
    cluster.assert_no_overlap()


def test_reload_that_meets_a_dead_keeper_leaves_the_engine_its_claim(two):
    """The parent is stopped, so that it sees the request and the keeper's end at once."""
    parent, keeper = two["n1"].process.pid, two["n1"].keeper_pid()
    network.kill([parent], signal.SIGSTOP)
    network.kill([parent], signal.SIGHUP)
    network.kill([keeper])
    network.kill([parent], signal.SIGCONT)
    two.wait_holder("n2")
    two["n1"].assert_exit(1)
    two.assert_no_overlap()


def test_stop_without_a_keeper_waits_for_a_long_kernel_lease(make_cluster):
    cluster = make_cluster(2, vip={"web": {"kernel_lease": "18s"}})
    cluster.start()
    cluster.settle("n1")
    network.kill([cluster["n1"].keeper_pid()])
    cluster["n1"].process.terminate()
    cluster.wait_holder("n2", seconds=FROZEN_SECONDS)
    cluster["n1"].assert_exit(1)
    cluster.assert_no_overlap()


def test_second_signal_ends_the_wait_for_the_kernel_lease(make_cluster):
    cluster = make_cluster(2, vip={"web": {"kernel_lease": "60s"}})
    cluster.start()
    cluster.settle("n1")
    network.kill([cluster["n1"].keeper_pid()])

    def has_ended():
        cluster["n1"].process.terminate()
        return cluster["n1"].process.poll() is not None

    cluster.wait_until(has_ended, "the daemon ends", seconds=8)


def test_the_engine_ignores_signals_to_its_process_group(make_cluster):
    """Ctrl-C and systemd signal every process, but only the parent may stop the engine."""
    cluster = make_cluster(2)
    cluster.start()
    cluster.settle("n1")
    engine = cluster["n1"].engine_pid()
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP, signal.SIGPIPE):
        network.kill([engine], number)
    cluster.settle("n1")
    assert cluster["n1"].engine_pid() == engine


def without_socket_diagnostics(make_cluster, error):
    """Only conns opens such a socket."""
    cluster = make_cluster(2)
    refusal = [sys.executable, str(REFUSE_NETLINK), str(NETLINK_SOCK_DIAG), str(error)]
    cluster["n1"].command = lambda plain=cluster["n1"].command(): refusal + plain
    return cluster


@timing.sensitive()
def test_kernel_that_cannot_keep_connections_moves_vips_without_them(make_cluster):
    cluster = without_socket_diagnostics(make_cluster, errno.EPROTONOSUPPORT)
    cluster.start()
    cluster.settle("n1")
    assert "connections will break when a VIP moves" in cluster["n1"].log_text()
    assert cluster["n1"].tool("drain").returncode == 0
    cluster.wait_holder("n2")
    cluster["n1"].stop_cleanly()


@timing.sensitive()
def test_conns_that_fails_at_start_ends_the_daemon(make_cluster):
    node = without_socket_diagnostics(make_cluster, errno.ENOBUFS)["n1"]
    node.start()
    node.assert_exit(1)
    assert "vipgossip-conns exited with code 1" in node.log_text()

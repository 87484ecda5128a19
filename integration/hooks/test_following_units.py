# SPDX-License-Identifier: MIT
"""Systemd units, and programs with the rights of root, that follow a VIP. systemctl is a script
here, which writes down what it is asked for; only the daemon and what it starts see it."""
import os
import signal
import subprocess

import pytest

from lab import config, timing
from lab.hooks import Systemd

START = "--no-ask-password start haproxy.service varnish.service"
STOP = "--no-ask-password --no-block stop haproxy.service varnish.service"
UNITS = ["haproxy.service", "varnish.service"]
FOREIGN = "10.77.0.100/16 dev eth0"  # the VIP, as keepalived adds it


@pytest.fixture
def served(make_cluster):
    """Two nodes with services that follow the VIP; n1 holds it."""
    cluster = make_cluster(2, interval="1s", vip={"web": {"service": UNITS}})
    cluster.directory.chmod(0o755)
    cluster.systemd = {name: Systemd(node) for name, node in cluster.nodes.items()}
    cluster.start()
    cluster.settle("n1", seconds=40)
    return cluster


def wait_order(cluster, name, order):
    cluster.wait_until(lambda: cluster.systemd[name].orders()[-1:] == [order],
                       f"{name}: {order}, not {cluster.systemd[name].orders()}", 30)


@timing.sensitive()
def test_services_follow_the_vip(served):
    wait_order(served, "n1", START)
    served.wait_until(lambda: served["n1"].vip()["service"]["state"] == "started", "status says so")
    assert served["n1"].tool("drain").returncode == 0
    wait_order(served, "n2", START)
    wait_order(served, "n1", STOP)
    served["n2"].stop_cleanly()  # and a shutdown stops them, too
    wait_order(served, "n2", STOP)


@timing.sensitive()
def test_a_service_that_is_not_started_holds_up_no_vip_and_is_named(served):
    served.systemd["n2"].refusal.write_text("Interactive authentication required.\n")
    served["n1"].stop()
    served.wait_holder("n2", seconds=40)
    served.wait_until(lambda: any("Interactive authentication required" in problem
                                  for problem in served["n2"].status()["problems"]),
                      "status names the reason", 20)
    assert "the service failed" in served["n2"].tool("events").stdout
    served.systemd["n2"].refusal.unlink()
    served.wait_until(lambda: served["n2"].vip()["service"]["state"] == "started",
                      "it is tried again", 40)


@timing.sensitive()
def test_a_crash_leaves_services_running_where_the_vip_comes_back(make_cluster):
    cluster = make_cluster(1, interval="1s", vip={"web": {"service": UNITS}})
    cluster.directory.chmod(0o755)
    cluster.systemd = {"n1": Systemd(cluster["n1"])}
    cluster.start()
    cluster.wait_holder("n1", seconds=40)
    wait_order(cluster, "n1", START)
    cluster["n1"].kill()
    cluster["n1"].start()
    cluster.wait_until(lambda: len(cluster.systemd["n1"].orders()) == 2, "ordered again", 20)
    assert set(cluster.systemd["n1"].orders()) == {START}


@timing.sensitive()
def test_a_reload_stops_the_units_that_it_takes_away(served):
    def reload(units, *orders):
        before = len(served.systemd["n1"].orders())
        served["n1"].write_config(config.merge(served.config, {"vip": {"web": {"service": units}}}))
        assert served["n1"].tool("reload").returncode == 0
        served.wait_until(lambda: set(served.systemd["n1"].orders()[before:]) ==
                          {f"--no-ask-password {order}" for order in orders}, str(orders), 30)

    wait_order(served, "n1", START)
    reload(UNITS[0], "--no-block stop varnish.service", "start haproxy.service")
    reload(None, "--no-block stop haproxy.service")
    reload(UNITS[1], "start varnish.service")


def stop_a_unit(cluster):
    """Returns once n1 has reported that."""
    wait_order(cluster, "n1", START)
    cluster.systemd["n1"].states.write_text("ActiveState=active\n\nActiveState=inactive\n")
    cluster.wait_until(lambda: cluster["n1"].vip()["verdict"] == "down", "the VIP is down")


@timing.sensitive()
def test_a_stopped_unit_is_reported_until_a_reload_removes_it(served):
    stop_a_unit(served)
    status = served["n1"].status()
    assert status["status"] == "critical"
    assert "varnish.service has stopped" in status["problems"][0]
    assert "'systemctl start varnish.service'" in status["problem_remedies"][0]
    assert (served.holders(), served.systemd["n1"].orders()) == ({"n1"}, [START])
    served["n1"].write_config(config.merge(served.config, {"vip": {"web": {"service": None}}}))
    assert served["n1"].tool("reload").returncode == 0
    served.wait_until(lambda: served["n1"].vip()["verdict"] == "served", "the VIP is served")


@pytest.mark.crash("checker was killed by signal 9")
@timing.sensitive()
def test_a_new_checker_does_not_start_a_unit_that_someone_has_stopped(served):
    stop_a_unit(served)
    os.kill(served["n1"].pid_of("checker"), signal.SIGKILL)
    served.systemd["n1"].states.write_text("ActiveState=active\n\nActiveState=active\n")
    served.wait_until(lambda: served["n1"].vip()["verdict"] == "served", "the next checker polls")
    assert served.systemd["n1"].orders() == [START]
    served["n1"].drain()
    wait_order(served, "n1", STOP)
    served["n1"].undrain()
    wait_order(served, "n1", START)


def follow(cluster):
    """Starts `vipgossip follow` on n1. Its process, and the file in which the calls stand."""
    log = cluster.directory / "log"
    program = cluster.directory / "program"
    program.write_text(f'#!/bin/sh\necho "$1 $VIPGOSSIP_EVENT $VIPGOSSIP_VIP $VIPGOSSIP_ADDRESSES" '
                       f'>> {log}\n')
    program.chmod(0o755)
    log.touch()
    one = cluster["n1"].host.ns.command(cluster["n1"].programs / "vipgossip", "follow", "--socket",
                                        cluster["n1"].socket, program, "x")
    follower = subprocess.Popen([str(word) for word in one])
    cluster.closers.append(lambda: (follower.kill(), follower.wait()))
    return follower, log


def events(log):
    return [line.split()[1] for line in log.read_text().splitlines() if " web " in line]


@timing.sensitive()
def test_what_serves_the_address_of_another_program_is_left_alone(make_cluster):
    """The VIP that n1 never holds shows when the time for stopping has come."""
    cluster = make_cluster(2, interval="1s", vip={
        "web": {"service": UNITS},
        "mail": {"address": ["10.77.0.101"], "nodes": ["n2"], "service": [UNITS[0], "a.service"]}})
    cluster.directory.chmod(0o755)
    cluster.systemd = {name: Systemd(node) for name, node in cluster.nodes.items()}
    other = "--no-ask-password --no-block stop a.service"
    cluster["n1"].host.ns.ip(f"addr add {FOREIGN}")
    _, log = follow(cluster)
    cluster.start()
    wait_order(cluster, "n1", other)
    cluster["n2"].stop_cleanly()  # or it might be the first to take the address
    cluster["n1"].host.ns.ip(f"addr del {FOREIGN}")
    wait_order(cluster, "n1", START)
    cluster.wait_until(lambda: events(log), "the program is called", 30)
    assert (cluster.systemd["n1"].orders(), events(log)) == ([other, START], ["holding"])


def test_what_another_program_takes_over_runs_until_its_address_has_gone(served):
    _, log = follow(served)
    wait_order(served, "n1", START)
    served.wait_until(lambda: events(log) == ["holding"], "it is told what is so", 30)
    served["n1"].host.ns.ip(f"addr add {FOREIGN}")
    served.wait_until(lambda: served["n1"].vip()["state"] == "fault", "n1 gives way", 30)
    served["n2"].stop_cleanly()
    served.quiet(2, lambda: served.systemd["n1"].orders()[-1] == START and len(events(log)) == 1)
    served["n1"].host.ns.ip("link set eth0 down")  # so that nobody holds it afterwards
    served["n1"].host.ns.ip(f"addr del {FOREIGN}")
    wait_order(served, "n1", STOP)
    served.wait_until(lambda: events(log)[-1] in ("standby", "fault"), "it is told at last", 30)


@timing.sensitive()
def test_a_follower_that_is_stopped_right_after_the_daemon_still_says_standby(make_cluster):
    cluster = make_cluster(1, interval="1s")
    cluster.start()
    cluster.wait_holder("n1", seconds=40)
    follower, log = follow(cluster)
    cluster.wait_until(lambda: events(log) == ["holding"], "it is told what is so", 30)
    follower.send_signal(signal.SIGSTOP)
    cluster["n1"].stop_cleanly()
    follower.terminate()
    follower.send_signal(signal.SIGCONT)
    assert (follower.wait(30), events(log)) == (0, ["holding", "standby"])


@pytest.mark.two_holders("the kernel of a killed holder")
@timing.sensitive()
def test_a_program_with_rights_follows_the_vip(make_cluster):
    cluster = make_cluster(2, interval="1s")
    cluster.start()
    cluster.settle("n1", seconds=40)
    _, log = follow(cluster)

    def told(*wanted):
        lines = [f"x {event} web 10.77.0.100" for event in wanted]
        return lambda: log.read_text().splitlines() == lines

    cluster.wait_until(told("holding"), "it is told what is so")
    assert cluster["n1"].tool("drain").returncode == 0
    cluster.wait_until(told("holding", "standby"), "it is told that the VIP has gone")
    assert cluster["n1"].tool("undrain").returncode == 0
    cluster.wait_until(told("holding", "standby", "holding"), "it is told that the VIP is back")
    cluster["n1"].kill()
    cluster.wait_until(lambda: log.read_text().splitlines()[-1].startswith("x standby web"),
                       "it is told that the daemon has gone")

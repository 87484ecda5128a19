# SPDX-License-Identifier: MIT
"""A check with `holder_only`. Its service is a file: the check passes on a node while the node has
the file `up`, and counts its runs in `runs`. test_service_under_systemd.py has a real one."""
import contextlib

import pytest

from lab import answering, config, earlier, timing
from lab.cluster import VIP
from lab.hooks import Systemd

OTHER_VIP = "10.77.0.101"
SEVERAL_RUNS = 1  # seconds; more than `fall` runs of the check
QUICK = {"start_period": "500ms", "timeout": "500ms"}
NEW_TRY = 8  # seconds; with QUICK, a holder that is healthy for this long renews every node's try
PAUSE = 60  # seconds between the first round of tries and the second


class Pair:
    def __init__(self, make_cluster, check=None, count=2, **changes):
        self.cluster = make_cluster(count, **changes)
        self.cluster.directory.chmod(0o755)
        self.check = {"holder_only": True, "interval": "100ms", "timeout": "5s", **(check or {})}
        for name, node in self.cluster.nodes.items():
            node.directory.chmod(0o755)
            (node.directory / "runs").touch()
            (node.directory / "runs").chmod(0o666)
            self.configure(name)

    def configure(self, name, **changes):
        node = self.cluster[name]
        script = f"echo >>{node.directory}/runs; test -e {node.directory}/up"
        check = {"exec": ["/bin/sh", "-c", script], **self.check}
        node.write_config(config.merge({**self.cluster.config, "check": {"app": check}}, changes))

    def start(self):
        """n1 holds the VIP, and its check has passed."""
        self.serve("n1")
        self.cluster.start().settle("n1")
        self.wait_passing("n1")
        return self.cluster

    def serve(self, name):
        (self.cluster[name].directory / "up").touch()

    def stop_serving(self, name):
        (self.cluster[name].directory / "up").unlink()

    def runs(self, name):
        return (self.cluster[name].directory / "runs").stat().st_size

    def state(self, name):
        check = self.cluster[name].status()["checks"][0]
        return check["ok"], check["running"], check["starting"]

    def wait_passing(self, name):
        self.cluster.wait_until(lambda: self.state(name) == (True, True, False),
                                f"the check passes on {name}")

    def wait_level(self, level):
        self.cluster.wait_until(
            lambda: {self.cluster[name].status()["status"] for name in self.cluster.running()}
            == {level}, f"status is {level} on all nodes")

    def stays_on(self, name):
        self.cluster.quiet(SEVERAL_RUNS, lambda: self.cluster.holders() == {name})

    def fail_over(self):
        """n1's service dies, and n2 serves."""
        self.serve("n2")
        self.stop_serving("n1")
        self.cluster.settle("n2")
        self.wait_passing("n2")


@pytest.mark.main_path
@timing.sensitive()
def test_the_vip_leaves_a_dead_service_and_returns_only_after_an_undrain(make_cluster):
    pair = Pair(make_cluster)
    cluster = pair.start()
    pair.wait_level("ok")
    assert pair.runs("n2") == 0
    assert "not running" in cluster["n2"].tool("status").stdout
    pair.stop_serving("n1")
    cluster.settle("n2")
    pair.stays_on("n2")
    assert pair.state("n2") == (True, True, True)
    pair.serve("n2")
    pair.serve("n1")
    pair.wait_passing("n2")
    pair.wait_level("warning")
    runs = pair.runs("n1")
    pair.stays_on("n2")
    assert pair.runs("n1") == runs
    for node in cluster.nodes.values():
        assert any("undrain" in remedy and "on n1" in remedy
                   for remedy in node.status()["problem_remedies"])
    assert cluster["n1"].tool("undrain").returncode == 0
    cluster.settle("n1")
    pair.wait_level("ok")


@timing.sensitive()
def test_a_failure_survives_a_reload_but_not_a_restart(make_cluster):
    pair = Pair(make_cluster)
    cluster = pair.start()
    pair.fail_over()
    pair.configure("n1", check={"app": {"start_period": "20s", "exec": ["/bin/true"]}})
    assert cluster["n1"].tool("reload").returncode == 0
    pair.stays_on("n2")
    assert "exit code 1" in cluster["n1"].status()["problems"][0]
    cluster["n1"].stop_cleanly()
    cluster.start("n1").settle("n1")
    pair.wait_level("ok")


@timing.sensitive()
def test_a_reload_that_edits_the_check_applies_on_the_holder(make_cluster):
    pair = Pair(make_cluster, {"start_period": "0s"})
    cluster = pair.start()
    pair.configure("n1", check={"app": {"exec": None, "tcp": "127.0.0.1:9"}})
    assert cluster["n1"].tool("reload").returncode == 0
    pair.serve("n2")
    cluster.settle("n2")


@timing.sensitive()
def test_a_failure_ends_when_the_node_holds_the_vip_again_and_serves(make_cluster):
    pair = Pair(make_cluster)
    cluster = pair.start()
    pair.fail_over()
    cluster["n2"].stop_cleanly()
    cluster.wait_holder("n1")
    pair.wait_level("critical")
    pair.serve("n1")
    pair.wait_passing("n1")


@pytest.mark.parametrize("weight", [{}, {"weight": -80}], ids=["unhealthy", "weight"])
@timing.sensitive()
def test_a_service_that_is_broken_everywhere_does_not_bounce_the_vip(make_cluster, weight):
    pair = Pair(make_cluster, {"start_period": "500ms", **weight})
    cluster = pair.start()
    pair.stop_serving("n1")
    cluster.wait_until(lambda: not pair.state("n1")[0] and not pair.state("n2")[0], "both fail")
    last = "n1" if weight else "n2"
    cluster.settle(last)
    cluster.quiet(3 * SEVERAL_RUNS, lambda: cluster.holders() == {last})


@timing.sensitive()
def test_a_planned_move_and_a_slow_start_are_no_failure(make_cluster):
    pair = Pair(make_cluster, {"fall": 1})
    cluster = pair.start()
    for command, former, holder in ("drain", "n1", "n2"), ("undrain", "n2", "n1"):
        assert cluster["n1"].tool(command).returncode == 0
        cluster.settle(holder)
        pair.stop_serving(former)
        pair.stays_on(holder)
        pair.serve(holder)
        pair.wait_passing(holder)
    pair.wait_level("ok")
    assert not any("-> failed" in node.log_text() for node in cluster.nodes.values())


@timing.sensitive()
def test_a_success_while_the_unit_starts_does_not_end_the_start_period(make_cluster):
    """After a quick move back, the unit's previous run may still answer."""
    pair = Pair(make_cluster, vip={"web": {"service": ["app.service"]}})
    started = pair.cluster.directory / "started"
    for node in pair.cluster.nodes.values():
        Systemd(node)
        (node.directory / "systemctl").write_text(
            f'#!/bin/sh\nwhile [ "$2" = start ] && [ ! -e {started} ]; do sleep 0.02; done\n')
    cluster = pair.start()
    pair.stop_serving("n1")
    pair.stays_on("n1")
    pair.serve("n1")
    started.touch()
    cluster.wait_until(lambda: cluster["n1"].vip()["service"]["state"] == "started", "it starts")
    runs = pair.runs("n1")
    cluster.wait_until(lambda: pair.runs("n1") > runs + 1, "the check has passed since")
    pair.stop_serving("n1")
    cluster.wait_holder("n2", seconds=15)  # well within start_period


@timing.sensitive()
def test_a_reload_starts_the_check_on_the_holder_and_its_failure_moves_the_group(make_cluster):
    vips = {"web": {"group": "g"}, "mail": {"address": [OTHER_VIP], "group": "g"}}
    pair = Pair(make_cluster, {"vip": ["mail"]}, vip=vips)
    cluster = pair.cluster
    for node in cluster.nodes.values():
        node.write_config(cluster.config)
    cluster.start().settle("n1")
    for name, node in cluster.nodes.items():
        pair.configure(name)
        assert node.tool("reload").returncode == 0
    pair.stays_on("n1")
    pair.serve("n1")
    pair.wait_passing("n1")
    pair.fail_over()
    cluster.wait_holder("n2", OTHER_VIP)
    assert cluster["n1"].tool("undrain", "--vip", "mail").returncode == 0
    for address in VIP, OTHER_VIP:
        cluster.wait_holder("n1", address)


@timing.sensitive()
def test_a_stalled_checker_makes_the_node_unhealthy_only_while_it_stalls(make_cluster):
    pair = Pair(make_cluster)
    cluster = pair.start()
    pair.serve("n2")
    with cluster["n1"].stalled_checker():
        cluster.wait_holder("n2")
    cluster.settle("n1")
    pair.wait_level("ok")


@pytest.mark.skipif(earlier.missing() is not None, reason=f"{earlier.missing()}")
@timing.sensitive()
def test_a_peer_of_the_previous_release_takes_over(make_cluster):
    pair = Pair(make_cluster)
    pair.cluster["n2"].programs = earlier.programs()
    pair.cluster["n2"].write_config(pair.cluster.config)
    cluster = pair.start()
    pair.stop_serving("n1")
    cluster.settle("n2")
    pair.stays_on("n2")


@pytest.mark.parametrize("peer", ["this", pytest.param("previous", marks=pytest.mark.skipif(
    earlier.missing() is not None, reason=f"{earlier.missing()}"))])
@timing.sensitive()
def test_a_failed_standby_tries_again_when_no_node_is_healthy(make_cluster, peer):
    pair = Pair(make_cluster, QUICK)
    if peer == "previous":
        pair.cluster["n2"].programs = earlier.programs()
    cluster = pair.start()
    pair.fail_over()
    pair.serve("n1")
    cluster.quiet(NEW_TRY, lambda: cluster.holders() == {"n2"})
    pair.stop_serving("n2")
    cluster.settle("n1")
    pair.wait_passing("n1")
    assert "tries again" in cluster["n1"].log_text()


@timing.sensitive()
def test_a_prompt_first_try_is_an_ordinary_failover(make_cluster):
    """The node that served last waits long enough for the verdict to be down for a moment."""
    pair = Pair(make_cluster, {**QUICK, "start_period": "2s"})
    cluster = pair.start()
    cluster.quiet(NEW_TRY + 2, lambda: cluster.holders() == {"n1"})
    pair.stop_serving("n1")
    cluster.wait_holder("n2")
    pair.serve("n1")
    cluster.settle("n1")
    assert "is down" in cluster["n1"].log_text()
    assert cluster["n1"].vip()["verdict"] == "unprotected"


@pytest.mark.parametrize("fail_open", [True, False])
@timing.sensitive()
def test_a_failed_start_ends_the_start_period_only_with_fail_open(make_cluster, fail_open):
    pair = Pair(make_cluster, vip={"web": {"service": ["app.service"], "fail_open": fail_open}})
    cluster = pair.cluster
    for node in cluster.nodes.values():
        Systemd(node)
    (cluster["n1"].directory / "systemctl").write_text('#!/bin/sh\n[ "$2" != start ]\n')
    pair.serve("n2")
    cluster.start()
    cluster.wait_until(lambda: "cannot start" in cluster["n1"].log_text(), "the start fails")
    if fail_open:
        cluster.wait_holder("n2", seconds=15)  # well within start_period
    else:
        cluster.settle("n1")
        pair.stays_on("n1")


@timing.sensitive()
def test_a_success_while_the_hook_stops_the_service_does_not_end_the_start_period(make_cluster):
    pair = Pair(make_cluster, vip={"web": {"preempt": True}})
    stopping = pair.cluster.directory / "stopping"
    pair.configure("n1", hook_timeout="1m",
                   hook=["/bin/sh", "-c", f"while [ -e {stopping} ]; do sleep 0.02; done"])
    cluster = pair.start()
    stopping.touch()
    for command, holder in ("drain", "n2"), ("undrain", "n1"):
        assert cluster["n1"].tool(command).returncode == 0
        cluster.settle(holder)
    pair.stays_on("n1")
    pair.stop_serving("n1")
    stopping.unlink()
    pair.stays_on("n1")
    pair.serve("n1")
    pair.wait_passing("n1")
    pair.stop_serving("n1")
    cluster.wait_holder("n2", seconds=15)  # well within start_period


@timing.sensitive()
def test_the_webhook_posts_no_recovery_until_a_retried_check_passes(make_cluster, api):
    """A failed check gets its own message only while a standby is left, so this needs n3."""
    pair = Pair(make_cluster, {**QUICK, "start_period": "6s"}, count=3,
                webhook="http://127.0.0.1:9100/")
    receiver = api(pair.cluster, "n1", {"/": (204, {}, b"")})
    cluster = pair.start()

    def has_posted(text):
        return any(text in str(body) for body in receiver.bodies)

    pair.fail_over()
    cluster.wait_until(lambda: has_posted("check app fails on n1"), "the failure is posted")
    assert cluster["n3"].tool("drain").returncode == 0
    cluster.quiet(NEW_TRY + 6, lambda: cluster.holders() == {"n2"})
    pair.stop_serving("n2")
    cluster.wait_until(lambda: has_posted("by n1: check app failed on n2"), "the move is posted")
    assert not has_posted("works again")
    pair.serve("n1")
    cluster.wait_until(lambda: has_posted("works again"), "the recovery is posted")


@timing.sensitive()
def test_grace_does_not_end_the_start_period(make_cluster):
    """The last good response came from the service's old run, before the VIP was away."""
    pair = Pair(make_cluster)
    cluster = pair.cluster
    pair.configure("n1", check={"app": {"exec": None, "http": "http://127.0.0.1:9100/",
                                        "grace": "10m"}})
    with contextlib.closing(answering.Answering(9100, {"/": (200, {}, b"")},
                                                ns=cluster["n1"].host.ns)):
        pair.start()
        assert cluster["n1"].tool("drain").returncode == 0
        cluster.settle("n2")
    assert cluster["n1"].tool("undrain").returncode == 0
    cluster.settle("n1")
    pair.stays_on("n1")
    assert pair.state("n1") == (True, True, True)


@timing.sensitive()
def test_a_later_round_finds_a_repair_and_posts_only_that(make_cluster, api):
    """In the second round, n1 tries in vain, and n2 succeeds."""
    pair = Pair(make_cluster, {**QUICK, "start_period": "3s"}, webhook="http://127.0.0.1:9100/")
    receivers = [api(pair.cluster, name, {"/": (204, {}, b"")}) for name in ("n1", "n2")]
    cluster = pair.start()

    def posts():
        return [str(body) for receiver in receivers for body in receiver.bodies]

    def is_critical():
        return all(node.status()["status"] == "critical" for node in cluster.nodes.values())

    pair.stop_serving("n1")
    cluster.wait_holder("n2")
    cluster.wait_until(lambda: any("is down" in post for post in posts()), "the outage is posted")
    before = posts()
    cluster.wait_holder("n1", seconds=PAUSE + 10)
    pair.serve("n2")
    cluster.quiet(5 / cluster.stretch, is_critical)
    cluster.wait_holder("n2")
    cluster.quiet(5 / cluster.stretch, is_critical)
    assert posts() == before
    cluster.wait_until(lambda: posts() != before, "the recovery is posted")
    pair.wait_level("warning")
    pair.stays_on("n2")
    assert ["served again, by n2" in post for post in posts() if post not in before] == [True]

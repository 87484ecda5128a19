# SPDX-License-Identifier: MIT
"""Mode quorum: a unit has stopped on the former holder before it starts on the next one."""
import signal
import time

from lab import config, timing
from lab.cluster import remember
from lab.hooks import Systemd

# The unit stops once the file `hold` is gone. All nodes write to one log, in the order of events.
SYSTEMCTL = """#!/bin/sh
case " $* " in
*" start "*) echo "{name} start" >> {log} ;;
*" --no-block "* | *" show "*) ;;
*) [ ! -e {refusal} ] || exit 1
   [ ! -s {refusal}.once ] || {{ : >{refusal}.once; exit 1; }}
   echo "{name} stopping" >> {log}
   while [ -e {hold} ]; do sleep 0.02; done
   echo "{name} stopped" >> {log} ;;
esac
"""
WEB = {"mode": "quorum", "lease": "600ms", "service": ["db.service"]}
LONGER_THAN_A_LEASE = 1.2


class Database:
    """Two nodes and a witness. n1 holds the VIP, and its unit stops only after finish_stop()."""

    def __init__(self, make_cluster, web=None, **others):
        self.cluster = make_cluster(3, node={"n3": {"witness": True, "priority": None}},
                                    vip={"web": {**WEB, **(web or {})}, **others})
        self.cluster.directory.chmod(0o755)
        self.log, self.hold = self.cluster.directory / "log", self.cluster.directory / "hold"
        self.refusal = self.cluster.directory / "refusal"
        self.log.touch()
        self.log.chmod(0o666)
        self.hold.touch()
        for name in self.cluster.nodes:
            Systemd(self.cluster[name])
            (self.cluster[name].directory / "systemctl").write_text(SYSTEMCTL.format(
                name=name, log=self.log, refusal=self.refusal,
                hold=self.hold if name == "n1" else "/nonexistent"))
        remember(self.cluster, 600)
        self.cluster.start()
        self.cluster.settle("n1")
        self.wait("n1 start")

    def events(self):
        return self.log.read_text().splitlines()

    def wait(self, event):
        self.cluster.wait_until(lambda: event in self.events(), event)

    def assert_n2_waits_for_the_stop(self):
        self.wait("n1 stopping")
        self.cluster.wait_holder(None)
        self.cluster.quiet(LONGER_THAN_A_LEASE, lambda: "n2 start" not in self.events())
        self.hold.unlink()
        self.cluster.wait_holder("n2", seconds=10)  # much less than the timeout
        self.wait("n2 start")
        assert self.events().index("n1 stopped") < self.events().index("n2 start")
        self.cluster.assert_no_overlap()


@timing.sensitive()
def test_a_drain_waits_for_the_stop(make_cluster):
    database = Database(make_cluster)
    assert database.cluster["n1"].tool("drain").returncode == 0
    database.assert_n2_waits_for_the_stop()


@timing.sensitive()
def test_status_names_the_stop_that_a_drain_waits_for(make_cluster):
    database = Database(make_cluster)
    cluster = database.cluster
    assert cluster["n1"].tool("drain").returncode == 0
    database.wait("n1 stopping")
    cluster.quiet(4, lambda: "n2 start" not in database.events())  # longer than kernel_lease + 1 s
    for name in cluster.nodes:
        problems = " ".join(cluster[name].status()["problems"])
        assert "until its service has stopped on n1" in problems
        assert "no other node can take over" not in problems
    database.assert_n2_waits_for_the_stop()


@timing.sensitive()
def test_a_clean_shutdown_waits_for_the_stop(make_cluster):
    database = Database(make_cluster)
    database.cluster["n1"].process.send_signal(signal.SIGTERM)
    database.assert_n2_waits_for_the_stop()
    database.cluster["n1"].assert_exit(0)


@timing.sensitive()
def test_both_vips_of_a_unit_wait_for_its_stop(make_cluster):
    database = Database(make_cluster, {"group": "db"},
                        other={**WEB, "group": "db", "address": ["10.77.0.101"]})
    database.cluster.wait_holder("n1", "10.77.0.101")
    assert database.cluster["n1"].tool("drain").returncode == 0
    database.assert_n2_waits_for_the_stop()


def assert_drain_takes_the_timeout(database):
    begin = time.monotonic()
    assert database.cluster["n1"].tool("drain").returncode == 0
    database.cluster.wait_holder("n2", seconds=10)
    assert time.monotonic() - begin >= 1
    assert "n1 stopped" not in database.events()
    assert "did not stop within service_stop_timeout" in database.cluster["n1"].log_text()


@timing.sensitive()
def test_a_unit_that_hangs_delays_the_vip_by_the_timeout(make_cluster):
    database = Database(make_cluster, {"service_stop_timeout": "1s"})
    assert_drain_takes_the_timeout(database)
    database.hold.unlink()


@timing.sensitive()
def test_a_stop_that_systemd_refuses_does_not_count_as_done(make_cluster):
    database = Database(make_cluster, {"service_stop_timeout": "1s"})
    database.refusal.touch()
    assert_drain_takes_the_timeout(database)


@timing.sensitive()
def test_a_stop_that_fails_once_is_tried_again_soon(make_cluster):
    database = Database(make_cluster)
    once = database.refusal.with_suffix(".once")
    once.write_text("the next stop fails, and empties this file")
    once.chmod(0o666)
    database.hold.unlink()
    assert database.cluster["n1"].tool("drain").returncode == 0
    database.cluster.wait_holder("n2", seconds=10)
    assert "cannot stop the service" in database.cluster["n1"].log_text()
    assert "n1 stopped" in database.events()


@timing.sensitive()
def test_a_reload_that_removes_the_vip_does_not_wait(make_cluster):
    database = Database(make_cluster, other={"address": ["10.77.0.101"]})
    cluster = database.cluster
    cluster["n1"].write_config(config.merge(cluster.config, {"vip": {"web": None}}))
    assert cluster["n1"].tool("reload").returncode == 0
    assert "n1" not in cluster.holders()
    database.hold.unlink()

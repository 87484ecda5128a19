# SPDX-License-Identifier: MIT
"""Pairs of databases on stock hosts lose no write through maintenance and failures. A client on the
network and a container on each host write all the time. Run by `scripts/test --long deb`."""
import contextlib
import functools
import shutil
import time

import pytest

from lab import artifacts, databases, moves, safety, stock
from lab.stock import VIP

pytestmark = pytest.mark.long
SERVERS = ("postgresql", "redis-server")
# The warning about two primaries is due after 10 s; a check takes a few more to pass.
TWO_PRIMARIES_SECONDS = 15
# Replication is asynchronous. These are one client's writes in a stall of 500 ms.
IN_FLIGHT = 10


class Story:
    """After each step, every client writes to the primary, and the replica follows it."""

    def __init__(self, stack, make_pair):
        self.site = site = stack.enter_context(stock.site(SERVERS, ["bookworm"] * 2))
        site.quick_start()
        spaces = {"client": site.client.ns}
        for host in site.pair:
            spaces[host.hostname] = moves.add_client_container(host.host.ns)
            stack.callback(spaces[host.hostname].remove)
        self.pair = make_pair(site)
        self.primary, self.replica = site.pair
        self.wait_well()
        self.writers = [stack.enter_context(contextlib.closing(databases.Writer(self.pair, *one)))
                        for one in spaces.items()]
        self.two_primaries = stack.enter_context(contextlib.closing(
            databases.TwoPrimaries(self.pair)))
        self.lost, self.replicated = set(), set()
        self.cut_ns = 0
        self.judge("the setup")

    def wait_well(self):
        self.site.wait(lambda: self.site.holders(VIP) == [self.primary]
                       and self.pair.is_streaming(self.primary), "the replica follows the holder")
        assert self.site.roles(VIP) == [self.primary, self.replica]

    def swap(self):
        self.primary, self.replica = self.replica, self.primary
        self.site.wait(lambda: self.site.holders(VIP) == [self.primary], "the VIP has moved")

    def judge(self, step, in_flight=0):
        """Waits until each client of a running host writes again, and looks for lost writes."""
        writers = [one for one in self.writers if self.replica.init
                   or one.name != self.replica.hostname]
        enough = [len(one.confirmed) + 2 * IN_FLIGHT for one in writers]
        self.site.wait(lambda: all(len(one.confirmed) >= count for one, count
                                   in zip(writers, enough)), f"the clients write after {step}")
        confirmed = [set(one.confirmed) for one in self.writers]
        stored = self.pair.stored(self.primary)
        lost = [names - stored - self.lost for names in confirmed]
        print(f"{step}: {sum(map(len, lost))} of {sum(map(len, confirmed))} writes lost; OK beside "
              f"two primaries for {self.two_primaries.longest_seconds:.1f} s at most")
        with safety.critical():
            assert self.site.holders(VIP) == [self.primary], step
            assert self.site.watch.dual_ms(VIP, self.cut_ns) <= 5, step
            assert self.replicated <= stored, step
            assert max(map(len, lost)) <= in_flight, step
            assert self.two_primaries.longest_seconds <= TWO_PRIMARIES_SECONDS, step
        self.lost.update(*lost)
        if self.replica.init and self.pair.is_streaming(self.primary):
            self.replicated |= self.pair.stored(self.replica)

    def drain(self, in_flight=0):
        self.primary.paste("vipgossip drain\n")
        self.pair.switch_over(self.primary, self.replica)
        self.swap()
        self.judge("the drain", in_flight)
        self.replica.paste("vipgossip undrain\n")
        self.wait_well()
        self.judge("the undrain")

    def upgrade(self, host, moves_vip=False):
        package, pid = artifacts.repack(stock.package(), "+1"), host.show("MainPID")
        shutil.copy(package, host.home)
        host.paste(f"apt-get install -y ./{package.name}\n")
        assert host.show("MainPID") != pid
        if moves_vip:
            self.swap()
        self.wait_well()
        self.judge(f"the upgrade of {host.hostname}", IN_FLIGHT if moves_vip else 0)

    def cut_power(self):
        self.replicated |= self.pair.stored(self.replica)
        self.primary.host.ns.ip("link set app down")  # its container stops with it
        self.primary.cut_power(self.site.net)
        self.cut_ns = time.monotonic_ns()  # until now, the VIP was in the isolated host's kernel

    def fail_over(self):
        self.pair.fail_over(self.replica)
        self.swap()
        self.judge("the power cut", IN_FLIGHT)

    def power_on(self):
        self.replica.power_on(self.site.net)
        self.replica.host.ns.ip("link set app up")
        self.site.wait(lambda: (view := self.replica.status()) and not view["starting"]
                       and not self.pair.is_primary(self.replica), "the old primary has yielded")
        self.judge("the old primary's return")

    def rejoin(self):
        self.pair.rejoin(self.replica)
        self.wait_well()
        self.judge("the old primary's repair")


@pytest.fixture
def make_story():
    if reason := stock.missing():
        pytest.skip(reason)
    with contextlib.ExitStack() as stack:
        yield functools.partial(Story, stack)


def test_the_postgresql_how_to_as_printed(make_story):
    story = make_story(databases.Postgresql)
    site, pair = story.site, story.pair
    site.assert_configured([VIP], ["primary", "running", "timeline"])
    story.drain()

    story.replica.paste("systemctl kill --signal STOP postgresql@15-main\n")
    changes = site.watch.changes(VIP)
    time.sleep(35)  # the role check would time out three times
    assert site.watch.changes(VIP) == changes
    story.replica.paste("systemctl kill --signal CONT postgresql@15-main\n")
    story.judge("a replica that hangs")

    story.cut_power()
    site.wait(lambda: story.replica.status()["status"] == "critical", "status is CRITICAL")
    assert site.holders(VIP) == []
    story.fail_over()
    story.power_on()
    site.wait(lambda: all(host.status()["status"] == "warning" for host in site.pair)
              and "running" in story.replica.call("vipgossip", "status").stdout.splitlines()[0],
              "status warns of the stopped server")

    # Even without the new primary, the old one now starts only as a replica.
    story.primary.paste("systemctl stop postgresql@15-main\n")
    story.replica.paste("systemctl restart postgresql@15-main\n")
    site.wait(lambda: pair.query(story.replica, "select pg_is_in_recovery()") == "t\n"
              and not site.holders(VIP), "the old primary is in recovery")
    story.primary.paste("systemctl start postgresql@15-main\n")
    site.wait(lambda: site.holders(VIP) == [story.primary]
              and story.primary.status()["status"] == "warning"
              and [check["name"] for check in story.replica.status()["checks"]
                   if not check["ok"]] == ["primary", "timeline"],
              "status still warns of the diverged replica")
    story.rejoin()
    story.drain()


def test_a_postgresql_pair_loses_no_write_under_default_settings(make_story):
    story = make_story(functools.partial(databases.Postgresql, omitted=("tickle", "preempt")))
    story.drain()
    story.upgrade(story.replica)
    story.upgrade(story.primary)
    story.cut_power()
    story.fail_over()
    story.power_on()
    story.rejoin()


@pytest.mark.two_holders("a killed holder")
def test_a_scripted_redis_pair_loses_no_write_under_default_settings(make_story):
    story = make_story(databases.Redis)
    story.drain(IN_FLIGHT)
    story.upgrade(story.replica)
    story.upgrade(story.primary, moves_vip=True)
    assert story.primary.hostname == "node-1"  # which would take the VIP back by its priority
    story.cut_power()
    story.fail_over()
    story.power_on()
    story.rejoin()

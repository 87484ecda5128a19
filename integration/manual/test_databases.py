# SPDX-License-Identifier: MIT
"""Pairs of databases on stock hosts lose no write through maintenance and failures. A client on the
network and a container on each host write all the time. Run by the long part `databases`."""
import contextlib
import functools
import shutil
import time

import psycopg2
import pytest

from lab import artifacts, databases, moves, safety, stock
from lab.stock import VIP

pytestmark = pytest.mark.long
SERVERS = ("postgresql", "redis-server")
# The warning about two primaries is due after 30 s; a check takes a few more to pass.
TWO_PRIMARIES_SECONDS = 35
# Replication is asynchronous. These are one client's writes in a stall of 500 ms.
IN_FLIGHT = 10
SECOND_PRIMARY = "role_on_several"
# Long enough for every check to fail, and for a standby to take over.
AWAY_SECONDS = 10
BIN, DATA = "/usr/lib/postgresql/15/bin", "/var/lib/postgresql/15/main"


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

    def wait_writes(self, step):
        """Waits until each client of a running host writes again."""
        writers = [one for one in self.writers if self.replica.init
                   or one.name != self.replica.hostname]
        enough = [len(one.confirmed) + 2 * IN_FLIGHT for one in writers]
        self.site.wait(lambda: all(len(one.confirmed) >= count for one, count
                                   in zip(writers, enough)), f"the clients write after {step}")

    def count_lost(self, host, step, in_flight):
        """The host has every confirmed write, but for `in_flight` new ones of each client."""
        confirmed = [set(one.confirmed) for one in self.writers]
        stored = self.pair.stored(host)
        lost = [names - stored - self.lost for names in confirmed]
        print(f"{step}: {sum(map(len, lost))} of {sum(map(len, confirmed))} writes lost; OK beside "
              f"two primaries for {self.two_primaries.longest_seconds:.1f} s at most")
        with safety.critical():
            assert self.replicated <= stored, step
            assert max(map(len, lost)) <= in_flight, step
        self.lost.update(*lost)

    def judge(self, step, in_flight=0):
        """Looks for lost writes, once the clients write again."""
        self.wait_writes(step)
        self.count_lost(self.primary, step, in_flight)
        with safety.critical():
            assert self.site.holders(VIP) == [self.primary], step
            assert self.site.watch.dual_ms(VIP, self.cut_ns) <= 5, step
            assert self.two_primaries.longest_seconds <= TWO_PRIMARIES_SECONDS, step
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

    def install_upgrade(self, host):
        package, pid = artifacts.repack(stock.package(), "+1"), host.show("MainPID")
        shutil.copy(package, host.home)
        host.paste(f"apt-get install -y ./{package.name}\n")
        assert host.show("MainPID") != pid

    def upgrade(self, host, moves_vip=False):
        self.install_upgrade(host)
        if moves_vip:
            self.swap()
        self.wait_well()
        self.judge(f"the upgrade of {host.hostname}", IN_FLIGHT if moves_vip else 0)

    def switch_off(self, host):
        host.host.ns.ip("link set app down")  # its container stops with it
        host.cut_power(self.site.net)
        self.cut_ns = time.monotonic_ns()  # until now, the VIP was in the isolated host's kernel

    def switch_on(self, host):
        host.power_on(self.site.net)
        host.host.ns.ip("link set app up")

    def reboot(self, host):
        host.paste(f"systemctl stop vipgossipd {self.pair.unit}\n")
        self.switch_off(host)
        self.switch_on(host)
        self.wait_well()
        self.judge(f"the reboot of {host.hostname}")

    def cut_power(self):
        self.replicated |= self.pair.stored(self.replica)
        self.switch_off(self.primary)

    def fail_over(self):
        self.pair.fail_over(self.replica)
        self.swap()
        self.judge("the power cut", IN_FLIGHT)

    def power_on(self, as_primary=False):
        """Brings the old primary back, and waits until it has yielded or status warns of it."""
        old = self.replica
        self.switch_on(old)
        self.site.wait(lambda: (view := old.status()) and not view["starting"]
                       and self.pair.is_primary(old) == as_primary
                       and (SECOND_PRIMARY in view["problem_codes"]) == as_primary,
                       "the old primary is back")
        self.judge("the old primary's return")

    def stumble(self):
        """The new primary is away in four ways. The old one never gets the VIP, and so no write."""
        new, old, unit = self.primary, self.replica, self.pair.unit
        tenures = len(self.site.watch.intervals(VIP)[old.host.name])

        def stay_away():
            self.site.wait(lambda: old.status()["status"] == "critical", "status is CRITICAL")
            time.sleep(AWAY_SECONDS)
            if self.pair.is_primary(old):
                safety.require("vipgossip take" in old.call("vipgossip", "status").stdout,
                               "status does not say how to end the outage")

        def judge(step):
            safety.require(len(self.site.watch.intervals(VIP)[old.host.name]) == tenures,
                           f"the old primary got the VIP in {step}")
            self.judge(step)

        new.paste("systemctl restart vipgossipd\n")
        judge("the restart of the new primary's daemon")
        new.paste(f"systemctl stop {unit}\n")
        stay_away()
        new.paste(f"systemctl start {unit}\n")
        judge("the restart of the new primary's database")
        new.paste("vipgossip drain\n")
        self.install_upgrade(new)
        self.site.wait(new.status, "the new daemon answers")
        new.paste("vipgossip undrain\n")
        judge("the upgrade of the new primary")
        self.switch_off(new)
        stay_away()
        self.switch_on(new)
        judge("the power cut of the new primary")

    def rejoin(self):
        self.pair.rejoin(self.replica)
        self.wait_well()
        self.judge("the old primary's repair")

    def wait_warning(self, what):
        """Waits until both hosts say that the replica does not follow."""
        self.site.wait(lambda: all(host.status()["status"] == "warning" and "check replication"
                                   in host.call("vipgossip", "status").stdout
                                   for host in self.site.pair), f"status warns of {what}")

    @contextlib.contextmanager
    def undisturbed(self, step):
        """The VIP stays, and the clients write after the step."""
        changes = self.site.watch.changes(VIP)
        yield
        self.wait_well()
        self.judge(step)
        assert self.site.watch.changes(VIP) == changes, step


@pytest.fixture
def make_story():
    if reason := stock.missing():
        pytest.skip(reason)
    with contextlib.ExitStack() as stack:
        yield functools.partial(Story, stack)


def test_the_postgresql_how_to_as_printed(make_story):
    story = make_story(databases.Postgresql)
    site, pair = story.site, story.pair
    site.assert_configured([VIP], ["primary", "replication"])
    story.reboot(story.replica)
    story.drain()
    story.reboot(story.replica)

    with story.undisturbed("a replica that hangs"):
        story.replica.paste(f"systemctl kill --signal STOP {pair.unit}\n")
        story.wait_warning("the replica that hangs")
        story.replica.paste(f"systemctl kill --signal CONT {pair.unit}\n")

    story.cut_power()
    site.wait(lambda: story.replica.status()["status"] == "critical", "status is CRITICAL")
    assert site.holders(VIP) == []
    site.wait(lambda: not any(check["ok"] for check in story.replica.status()["checks"]),
              "the check fails on the good replica too")
    assert pair.was_following(story.replica)
    story.fail_over()
    story.switch_on(story.replica)
    site.wait(lambda: (story.replica.root / DATA[1:] / "standby.signal").exists()
              and not pair.is_primary(story.replica), "the script has stopped the old primary")
    story.wait_warning("the stopped server")
    story.stumble()

    # Even without the new primary, the old one now starts only as a replica.
    story.primary.paste(f"systemctl stop {pair.unit}\n")
    story.replica.paste(f"systemctl restart {pair.unit}\n")
    site.wait(lambda: pair.query(story.replica, "select pg_is_in_recovery()") == "t\n"
              and not site.holders(VIP), "the old primary is in recovery")
    story.primary.paste(f"systemctl start {pair.unit}\n")
    story.judge("the old primary's start as a replica")
    story.wait_warning("the diverged replica")
    story.rejoin()
    story.drain()


def test_a_busy_postgresql_primary_keeps_its_vip(make_story):
    story = make_story(databases.Postgresql)
    site, pair, primary = story.site, story.pair, story.primary

    with story.undisturbed("full connection slots"), contextlib.ExitStack() as sessions:
        pair.query(primary, "alter role postgres password 'app'")

        def is_full():
            with site.client.ns.inside(), contextlib.suppress(psycopg2.OperationalError):
                while True:
                    sessions.enter_context(pair.connect("postgres"))
            return primary.status()["status"] == "critical"

        site.wait(is_full, "status reports that logins fail")
        story.wait_writes("the last slot was taken")

    with story.undisturbed("slow logins"):
        slow = "/etc/postgresql/15/main/conf.d/slow.conf"
        primary.paste(f"echo pre_auth_delay = 12 >{slow}; systemctl reload {pair.unit}\n")
        site.wait(lambda: primary.status()["status"] == "critical", "status reports slow logins")
        time.sleep(AWAY_SECONDS)
        primary.paste(f"rm {slow}; systemctl reload {pair.unit}\n")


def test_status_warns_of_a_postgresql_replica_that_does_not_follow(make_story):
    story = make_story(databases.Postgresql)
    pair, primary, replica = story.pair, story.primary, story.replica

    def change_behind_replica(*statements):
        replica.paste(f"systemctl stop {pair.unit}\n")
        for statement in statements:
            assert pair.query(primary, statement)
        replica.paste(f"systemctl start {pair.unit}\n")
        time.sleep(AWAY_SECONDS)  # the warning must outlast the one about the stopped server
        story.wait_warning(statements[0])

    with story.undisturbed("a changed password"):
        change_behind_replica("alter role replicator password 'changed'")
        story.site.follow(f"sed -i s/{stock.PASSWORD}/changed/ ~postgres/.pgpass\n")
    with story.undisturbed("recycled WAL"):
        change_behind_replica("alter system set wal_keep_size = 0", "select pg_reload_conf()",
                              *["select pg_switch_wal()", "checkpoint"] * 4)
        pair.rejoin(replica)


def test_a_postgresql_replica_whose_replay_is_paused_is_reported_and_repaired(make_story):
    story = make_story(databases.Postgresql)
    site, pair, primary, replica = story.site, story.pair, story.primary, story.replica

    def set_limit(host, limit):
        host.paste(f"echo max_connections = {limit} >/etc/postgresql/15/main/conf.d/more.conf\n"
                   f"systemctl restart {pair.unit}\n")

    def pause_replay(limit):
        set_limit(primary, limit)
        site.wait(lambda: pair.query(replica, "select pg_is_wal_replay_paused()") == "t\n"
                  and pair.is_streaming(primary), "the replica streams, but does not replay")
        story.wait_writes("the primary's restart")
        assert replica.call("su", "-", "postgres", "-c", "is-replicating").returncode == 1
        story.wait_warning("the paused replay")

    pause_replay(150)
    with story.undisturbed("the replica's restart"):
        set_limit(replica, 150)

    pause_replay(200)
    story.cut_power()
    site.wait(lambda: replica.status()["vips"][0]["holder"] is None, "the VIP has no holder")
    assert not pair.was_following(replica)
    set_limit(replica, 200)
    story.fail_over()


@pytest.mark.parametrize("fill", (
    f"{BIN}/pg_upgrade -b {BIN} -d {DATA}.old -D {DATA}",
    f"{BIN}/pg_ctl -D {DATA} -o '-p 5433' -l log start && {BIN}/psql -q -p 5433 -f dump && "
    f"{BIN}/pg_ctl -D {DATA} stop"), ids=("pg_upgrade", "dump"))
def test_the_only_postgresql_primary_keeps_running_on_a_lower_timeline(make_story, fill):
    story = make_story(databases.Postgresql)
    story.drain()
    locale = story.pair.query(story.primary, "show lc_collate").strip()
    story.primary.paste(f"""systemctl stop vipgossipd
su - postgres -c '{BIN}/pg_dumpall -f dump'
systemctl stop {story.pair.unit}
systemctl start vipgossipd
mv {DATA} {DATA}.old
su - postgres -c "cd {DATA}.old && touch postgresql.conf && cp /etc/postgresql/15/main/pg_*.conf ."
su - postgres -c "{BIN}/initdb -N -E UTF8 --locale {locale} {DATA} && {fill}"
systemctl start {story.pair.unit}
""")
    story.judge("the new database's start")
    story.wait_warning("the replica of the former database")
    story.rejoin()


def test_a_history_file_does_not_hide_a_promotion_from_the_old_postgresql_primary(make_story):
    """A server fetches that file if it has been the replica of a promoted one, however briefly."""
    story = make_story(databases.Postgresql)
    story.primary.paste(f"su - postgres -c 'touch {DATA}/pg_wal/00000002.history'; sync\n")
    story.cut_power()
    story.fail_over()
    story.switch_on(story.replica)
    story.site.wait(lambda: (story.replica.root / DATA[1:] / "standby.signal").exists(),
                    "the script has stopped the old primary")


def test_an_old_postgresql_primary_that_cannot_log_in_gets_no_write(make_story):
    story = make_story(databases.Postgresql)
    story.cut_power()
    story.fail_over()
    assert story.pair.query(story.primary, "alter role replicator password 'changed'")
    story.power_on(as_primary=True)
    story.stumble()


def test_an_old_redis_primary_with_a_role_check_gets_no_write(make_story):
    story = make_story(databases.RoleCheckedRedis)
    story.cut_power()
    story.fail_over()
    story.power_on(as_primary=True)
    story.stumble()
    story.rejoin()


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
    story = make_story(databases.ScriptedRedis)
    story.drain(IN_FLIGHT)
    story.upgrade(story.replica)
    story.upgrade(story.primary, moves_vip=True)
    assert story.primary.hostname == "node-1"  # which would take the VIP back by its priority
    story.cut_power()
    story.fail_over()
    story.power_on()
    story.rejoin()


@pytest.mark.two_holders("a partition")
def test_a_scripted_redis_primary_that_was_cut_off_gets_no_write_after_its_return(make_story):
    story = make_story(databases.ScriptedRedis)
    site, old = story.site, story.primary
    # A client on the old primary's own host reaches that database until the host yields.
    (local,) = (one for one in story.writers if one.name == old.hostname)
    story.writers.remove(local)
    site.net.isolate(old.host.name)
    time.sleep(AWAY_SECONDS)
    story.wait_writes("the cut")
    story.count_lost(story.replica, "the cut", IN_FLIGHT)
    changes, healed_ns = site.watch.changes(VIP), time.monotonic_ns()
    site.net.heal()
    site.wait(lambda: len(site.holders(VIP)) == 1, "one host has yielded")
    safety.require(site.holders(VIP) == [story.replica], "the old primary has kept the VIP")
    print(f"the old primary yielded after {site.watch.dual_ms(VIP, healed_ns):.0f} ms")
    story.swap()
    story.cut_ns = time.monotonic_ns()
    story.wait_well()
    story.lost.update(local.confirmed)
    story.writers.append(local)
    story.judge("the old primary's return")
    safety.require(site.watch.changes(VIP) == changes, "the old primary took the VIP back")

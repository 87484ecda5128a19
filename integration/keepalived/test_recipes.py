# SPDX-License-Identifier: MIT
"""An operator who does exactly what import prints is no worse off than with keepalived: before
`finish`, after it, and after `migrate back`.

Each recipe of lab/recipes.py meets the same faults and the same limits at every stage. The stage
"keepalived" shows that keepalived itself keeps those limits."""
import contextlib
import dataclasses
import shutil
import time

import pytest

from lab import cluster as lab_cluster
from lab import recipe_pair, recipes, stalls, systemd

pytestmark = [pytest.mark.long, pytest.mark.root("boot systemd")]

STAGES = ("keepalived", "prepared", "finished", pytest.param(
    "rolled_back", marks=pytest.mark.two_holders("keepalived preempts before the holder lets go")))
# For the scripts to run, and for a request that the client sent in vain to time out.
MARGIN_SECONDS = 1.5
# Longer than a check and a returning keepalived's wait together.
AWAY_SECONDS = 10


class Judge:
    """Judges what the client gets. It collects its complaints, so that a slow failover does not
    hide what the recovery loses."""

    def __init__(self, pair):
        self.pair, self.complaints = pair, []

    @contextlib.contextmanager
    def event(self, name, outage_seconds):
        client, since = self.pair.client, time.monotonic()
        yield
        start, end = client.outage(since)
        stalled = stalls.witness().longest_ms(start * 1e9, end * 1e9) / 1000
        limit = outage_seconds + MARGIN_SECONDS + stalled
        # Redis sends a write to a connected replica before it confirms it, and the lab's network
        # loses no packet. Every confirmed write must therefore survive.
        lost = client.lost_writes()
        result = (f"{name}: outage {end - start:.2f} s (limit {limit:.2f} s), "
                  f"{len(lost)} of {len(client.served)} confirmed requests lost")
        print(result)
        if lost or end - start > limit:
            self.complaints.append(result)

    def migrate(self, stage, edits=True):
        pair = self.pair
        if stage != "keepalived":
            with self.event("prepare", 0):
                pair.prepare(edits)
        if stage in ("finished", "rolled_back"):
            with self.event("finish", 0):
                pair.finish()
        if stage == "rolled_back":
            # With notify scripts, keepalived starts after vipgossipd, and waits for a master.
            with self.event("rollback", pair.recipe.host_failover_seconds):
                pair.roll_back()

    def fail_over(self, fault, seconds):
        pair = self.pair
        with self.event("failover", seconds):
            fault()
            pair.cluster.wait_until(lambda: pair.client.replies(time.monotonic() - 0.2)
                                    and pair.cluster.holders() == {"n2"}, "n2 serves the client",
                                    seconds + lab_cluster.PATIENCE_SECONDS)
            pair.wait_served("n2", requests=60)

    def recover(self, repair):
        pair = self.pair
        with self.event("recovery", 0):
            repair()
            if pair.recipe.stays_away:
                time.sleep(AWAY_SECONDS)
            else:
                pair.settle()
        if pair.recipe.stays_away and pair.cluster.holders() != {"n2"}:
            self.complaints.append("recovery: the VIP did not stay on n2")

    def conclude(self):
        assert not self.complaints, "; ".join(self.complaints)


@pytest.fixture
def start(make_cluster):
    """Returns a pair that runs the recipe at that stage, and its judge."""
    def make(recipe, stage, edits=True):
        if systemd.missing():
            pytest.skip(systemd.missing())
        for program in ("/usr/sbin/keepalived", recipe.program):
            if shutil.which(program) is None:
                pytest.skip(f"{program} is not installed")
        judge = Judge(recipe_pair.Pair(make_cluster(2), recipe))
        judge.migrate(stage, edits)
        return judge.pair, judge

    return make


@pytest.mark.parametrize("stage", STAGES)
@pytest.mark.parametrize("name", recipes.BY_NAME)
def test_the_service_dies_and_recovers(start, name, stage):
    pair, judge = start(recipes.BY_NAME[name], stage)
    judge.fail_over(pair.break_service, pair.recipe.service_failover_seconds)
    judge.recover(pair.repair_service)
    judge.conclude()


@pytest.mark.parametrize("stage", STAGES)
@pytest.mark.parametrize("name", recipes.BY_NAME)
def test_the_host_dies_and_returns(start, name, stage):
    pair, judge = start(recipes.BY_NAME[name], stage)
    judge.fail_over(pair.preferred.cut_power, pair.recipe.prepared_host_failover_seconds
                    if stage == "prepared" else pair.recipe.host_failover_seconds)
    judge.recover(pair.power_on)
    judge.conclude()


@pytest.mark.parametrize("stage", [stage for stage in STAGES if stage != "prepared"])
@pytest.mark.parametrize("name", recipes.SLOW_BY_NAME)
def test_the_preferred_host_reboots_and_its_service_starts_slowly(start, name, stage):
    pair, judge = start(recipes.SLOW_BY_NAME[name], stage, edits=False)
    judge.fail_over(pair.preferred.cut_power, pair.recipe.host_failover_seconds)
    judge.recover(pair.power_on)
    judge.conclude()


@pytest.mark.parametrize("stage", ("keepalived", "finished"))
@pytest.mark.parametrize("name", recipes.DELAYED_BY_NAME)
def test_the_startup_delay_covers_the_boot_of_the_preferred_host(start, name, stage):
    pair, judge = start(recipes.DELAYED_BY_NAME[name], stage, edits=False)
    judge.fail_over(pair.preferred.cut_power, pair.recipe.host_failover_seconds)
    judge.recover(pair.power_on)
    judge.conclude()


@pytest.mark.parametrize("stage", ("keepalived", "finished"))
def test_the_startup_delay_covers_the_late_network_of_a_standby(start, stage):
    pair, judge = start(recipes.DELAYED_BY_NAME["redis"], stage, edits=False)
    changes = pair.cluster.changes()
    with judge.event("late network", 0):
        pair.standby.cut_power()
        pair.standby.power_on(until="basic.target", has_network=False)
        pair.wait_started(pair.standby)
        time.sleep(pair.recipe.startup_seconds - 2)
        pair.cluster.net.heal()
        pair.settle()
        time.sleep(pair.recipe.host_failover_seconds)
    judge.conclude()
    assert pair.cluster.changes() == changes


@pytest.mark.parametrize("stage", ("keepalived", "finished"))
def test_a_rolling_reboot_that_does_not_wait_costs_the_rest_of_the_startup_delay(start, stage):
    recipe = dataclasses.replace(recipes.SLOW_BY_NAME["slow"], startup_seconds=10)
    pair, judge = start(recipe, stage, edits=False)
    judge.fail_over(pair.preferred.cut_power, recipe.host_failover_seconds)
    pair.power_on()
    with judge.event("rolling reboot", recipe.startup_seconds + recipe.host_failover_seconds):
        pair.standby.shell("systemctl stop keepalived vipgossipd")
        pair.settle()
    judge.conclude()


def test_redis_keeps_its_writes_over_a_power_cut_after_a_migration_without_edits(start):
    pair, judge = start(recipes.REDIS, "finished", edits=False)
    judge.fail_over(pair.preferred.cut_power, pair.recipe.host_failover_seconds)
    judge.recover(pair.power_on)
    judge.conclude()


@pytest.mark.parametrize("stage", STAGES)
def test_the_check_restarts_nginx_without_a_failover(start, stage):
    pair, judge = start(recipes.NGINX, stage)
    changes = pair.cluster.changes()
    with judge.event("restart", recipes.CHECK_SECONDS):
        pair.kill_service()
        pair.wait_served("n1", requests=60)
    judge.conclude()
    assert pair.cluster.changes() == changes

# SPDX-License-Identifier: MIT
"""A migrated pair of Redis with `nopreempt` on the master only never sends a client back to an old
primary. Import gives the master `preempt_delay = never`, and the backup a delay that ends."""
import shutil
import time

import pytest

from lab import recipe_pair, recipes, safety, systemd

pytestmark = [pytest.mark.long, pytest.mark.root("boot systemd")]

RECIPE = recipes.NOPREEMPT
CUT_SECONDS = 10
# Longer than a check and the backup's preempt_delay together.
AWAY_SECONDS = 10


@pytest.fixture
def pair(make_cluster):
    if reason := systemd.missing():
        pytest.skip(reason)
    for program in ("/usr/sbin/keepalived", RECIPE.program):
        if shutil.which(program) is None:
            pytest.skip(f"{program} is not installed")
    made = recipe_pair.Pair(make_cluster(2), RECIPE)
    made.prepare(edits=True)
    made.finish()
    return made


def promote(pair, host):
    """Promotes the replica once it has the VIP, so that it is a primary after a restart too."""
    pair.cluster.wait_until(lambda: host.host.name in pair.cluster.holders(), "the VIP fails over")
    host.shell("sed -i /^replicaof/d /etc/redis/redis.conf && redis-cli replicaof no one")
    since = time.monotonic()
    pair.cluster.wait_until(lambda: len(pair.client.replies(since)) >= 20, "writes succeed again")


def judge_return(pair, event, old, new):
    """Watches an old primary that has just returned, and then makes it the replica."""
    since = time.monotonic()
    time.sleep(AWAY_SECONDS)
    confirmed = pair.client.served.copy()
    assert "role:master" in old.shell("redis-cli info replication")
    stored = set(new.shell("redis-cli smembers writes").split())
    lost = [number for number in confirmed if str(number) not in stored]
    result = f"{event}: {len(lost)} of {len(confirmed)} confirmed writes are not on the new primary"
    print(result)
    safety.require(not lost, result)
    assert pair.client.replies(since) and pair.cluster.holders() == {new.host.name}

    old.shell(f"redis-cli replicaof {new.host.v4} 6379")
    pair.cluster.wait_until(
        lambda: "master_link_status:up" in old.shell("redis-cli info replication"),
        f"{old.host.name} replicates")


def take_and_lose_the_database(pair, old, new):
    old.shell("vipgossip take")
    pair.wait_served(old.host.name)
    pair.break_service(old)
    promote(pair, new)
    pair.repair_service(old)
    judge_return(pair, f"the repair of {old.host.name}", old, new)


def cut_off(pair, old, new):
    pair.cluster.net.isolate(old.host.name)
    end = time.monotonic() + CUT_SECONDS
    promote(pair, new)
    time.sleep(max(0, end - time.monotonic()))
    pair.cluster.net.heal()
    judge_return(pair, f"the cut of {old.host.name}", old, new)


@pytest.mark.two_holders("a partition")
def test_an_old_primary_gets_no_write_after_a_take_and_a_repair_or_after_a_cut(pair):
    take_and_lose_the_database(pair, pair.preferred, pair.standby)
    take_and_lose_the_database(pair, pair.standby, pair.preferred)
    cut_off(pair, pair.preferred, pair.standby)

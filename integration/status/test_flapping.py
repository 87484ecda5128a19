# SPDX-License-Identifier: MIT
"""What status counts as flapping: no retry of another program's address, and no restart."""
import pytest

from lab import timing
from lab.cluster import VIP

ADDRESS = f"{VIP}/16 dev eth0"
# So many failures in quick succession count as flapping.
FLAPPING = 3


def wait_faults(cluster, name, count):
    cluster.wait_until(lambda: cluster[name].log_text().count("claiming -> fault") >= count,
                       f"{name} has failed {count} times", seconds=60)


@timing.sensitive()
@pytest.mark.two_holders("another program adds the address before it deletes the former copy")
def test_a_vip_that_another_program_moves_before_any_node_has_held_it_is_not_flapping(make_cluster):
    """keepalived does that in a migration. n1 tries again after each move, and fails.

    Only n1 runs. A daemon on n2 would claim while n1 is in fault, and a move just after its last
    probe would give it the VIP."""
    cluster = make_cluster(2)
    master, backup = (cluster.net.hosts[name].ns for name in ("n1", "n2"))
    master.ip(f"address add {ADDRESS}")
    cluster.start("n1")
    wait_faults(cluster, "n1", 1)
    for move in range(1, 2 * FLAPPING):
        backup.ip(f"address add {ADDRESS}")
        master.ip(f"address del {ADDRESS}")
        master, backup = backup, master
        wait_faults(cluster, "n1", 1 + move)
    assert not cluster["n1"].vip()["flapping"]


@timing.sensitive()
@pytest.mark.two_holders("another program adds the address on the standby")
def test_a_vip_that_had_a_holder_is_not_flapping_while_a_node_retries_its_hosts_copy(make_cluster):
    """n2 tries again after 10 s and after 30 s, and leaves the fault state each time."""
    cluster = make_cluster(2).start()
    cluster.settle("n1")
    cluster.net.hosts["n2"].ns.ip(f"address add {ADDRESS}")
    cluster["n1"].stop_cleanly()
    wait_faults(cluster, "n2", FLAPPING)
    assert not cluster["n2"].vip()["flapping"]


@timing.sensitive()
@pytest.mark.two_holders("a partition")
def test_a_standby_that_has_restarted_counts_the_same_moves_as_the_others(three):
    def counts():
        return {name: three[name].vip()["moves"] for name in ("n2", "n3")}

    three["n3"].stop_cleanly()
    three.start("n3")
    three.settle("n1")
    assert counts() == {"n2": 0, "n3": 0}
    assert "held by n1 for at least" in three["n3"].tool("status").stdout
    assert "at least" not in three["n1"].tool("status").stdout
    three.net.isolate("n1")
    three.wait_until(lambda: counts() == {"n2": 1, "n3": 1}, "both have counted the failover")
    assert not three["n3"].vip()["since_is_minimum"]
    three.net.heal()
    three.settle("n1")

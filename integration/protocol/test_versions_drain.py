# SPDX-License-Identifier: MIT
"""`vipgossip drain` with the daemon of an earlier release, whose status has fewer facts."""
import pytest

from lab import earlier, paths, timing

pytestmark = pytest.mark.long


@pytest.mark.parametrize("release", [earlier.V1_0, earlier.V1_2], ids=["1.0.0", "1.2.0"])
@timing.sensitive()
def test_drain_announces_only_a_move_that_happens(make_cluster, release):
    if reason := earlier.missing(release):
        pytest.skip(reason)
    cluster = make_cluster(2)
    cluster["n1"].programs = earlier.programs(release)
    cluster.start()
    cluster.settle("n1")
    cluster["n1"].programs = paths.BUILD
    cluster["n2"].drain()
    cluster.wait_until(lambda: cluster["n1"].sees("n2")["drained"], "n1 knows of the drain")
    said = cluster["n1"].tool("drain").stdout
    assert "web: stays here until another node can take over: n2 is drained" in said
    assert cluster.holders() == {"n1"}
    cluster["n1"].undrain()
    cluster["n2"].undrain()
    cluster.wait_until(lambda: not cluster["n1"].sees("n2")["drained"], "n1 knows of the undrain")
    cluster.settle("n1")
    assert "web: held by n2" in cluster["n1"].tool("drain").stdout

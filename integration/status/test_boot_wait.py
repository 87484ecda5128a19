# SPDX-License-Identifier: MIT
"""What status says while a node with `pause_tolerance` waits for its peers after a boot."""
import pytest


@pytest.mark.parametrize("more_vips", [0, 4])
def test_the_first_line_names_the_wait(make_cluster, more_vips):
    vips = {f"v{i}": {"address": f"10.77.0.{101 + i}"} for i in range(more_vips)}
    cluster = make_cluster(2, pause_tolerance="10s", vip=vips)
    node = cluster["n1"]
    node.start()
    cluster.wait_until(lambda: node.tool("status").returncode != 3, "n1 replies")
    cluster.wait_until(lambda: node.status()["uptime_ms"] > 2000, "a usual start would be over")
    done = node.tool("status")
    assert done.stdout.startswith("OK: n1 waits for its peers before it claims a VIP\n")
    assert done.returncode == 0

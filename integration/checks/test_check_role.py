# SPDX-License-Identifier: MIT
"""A check with `role` says where a VIP belongs, and `fail_open` can be set for one VIP."""
import socket

import pytest

from lab import cluster as lab_cluster
from lab import chat, network, safety, timing

PRIMARY, REPLICA = lab_cluster.VIP, "10.77.0.101"
VIPS = {"web": {"address": [PRIMARY]}, "read": {"address": [REPLICA]}}
CHECK_POST_SECONDS = 5  # longer than the post about a failed check waits


def flagged(make_cluster, checks, vips=None, **changes):
    """Each check passes on a node while the node has a file of the check's name."""
    return write_flag_checks(make_cluster(2, vip=vips or VIPS, **changes), checks)


def write_flag_checks(cluster, checks):
    for node in cluster.nodes.values():
        node.write_config({**cluster.config, "check": {
            name: {"exec": ["/usr/bin/test", "-e", str(node.directory / name)], "rise": 1,
                   "fall": 1, "interval": "100ms", "timeout": "5s", **keys}
            for name, keys in checks.items()}})
    return cluster


def wait_status(cluster, code):
    cluster.wait_until(lambda: {node.tool("status").returncode for node in cluster.nodes.values()}
                       == {code}, f"status exits with {code} on all nodes")


@pytest.mark.main_path
@timing.sensitive()
def test_one_vip_follows_the_primary_and_one_the_replica(make_cluster):
    cluster = flagged(make_cluster, {"primary": {"role": True, "vip": ["web"]},
                                     "replica": {"role": True, "vip": ["read"]}})
    one, two = cluster["n1"].directory, cluster["n2"].directory
    (two / "primary").touch()
    (one / "replica").touch()
    cluster.start().settle("n2")
    cluster.wait_holder("n1", REPLICA)
    wait_status(cluster, 0)
    (two / "primary").unlink()
    cluster.wait_holder(None)
    wait_status(cluster, 2)
    assert "web is down: role check primary passes on no node" in \
        cluster["n1"].status()["problems"][0]
    (one / "replica").rename(one / "primary")
    (two / "replica").touch()
    cluster.wait_holder("n1")
    cluster.wait_holder("n2", REPLICA)
    wait_status(cluster, 0)
    safety.require(cluster.dual_ms() == cluster.dual_ms(REPLICA) == 0)


def start_database(cluster):
    """n1 is the primary, and the check `replication` passes everywhere."""
    write_flag_checks(cluster, {"primary": {"role": True}, "replication": {}})
    for node in cluster.nodes.values():
        (node.directory / "replication").touch()
    (cluster["n1"].directory / "primary").touch()
    cluster.start().settle("n1")
    wait_status(cluster, 0)
    return cluster


def wait_headline(cluster, words):
    for name in cluster.running():
        cluster.wait_until(lambda: cluster[name].status()["problems"][:1] == [f"web {words}"],
                           f"{name} says that web {words}")


@pytest.mark.parametrize("nodes", [2, 3])
@timing.sensitive()
def test_without_a_primary_the_missing_role_comes_before_a_failed_check(make_cluster, nodes):
    cluster = start_database(make_cluster(nodes))
    (cluster["n1"].directory / "primary").unlink()
    cluster.wait_holder(None)
    for node in cluster.nodes.values():
        (node.directory / "replication").unlink()
    missing = "is down: role check primary passes on no node; check replication fails on"
    wait_headline(cluster, f"{missing} {'n1 and n2' if nodes == 2 else 'all 3 nodes'}")
    cluster["n1"].stop_cleanly()
    wait_headline(cluster, f"{missing} {'n2' if nodes == 2 else 'n2 and n3'}; n1 has shut down")


@timing.sensitive()
def test_the_webhook_posts_no_failed_check_beside_a_missing_role(make_cluster, api):
    cluster = make_cluster(2, webhook=chat.URL)
    room = chat.Chat(cluster, api)
    start_database(cluster)
    (cluster["n1"].directory / "primary").unlink()
    cluster.wait_holder(None)
    for node in cluster.nodes.values():
        (node.directory / "replication").unlink()
    assert "role check primary passes on no node" in room.wait(event="down")["text"]
    cluster.quiet(CHECK_POST_SECONDS,
                  lambda: {post["event"] for post in room.posts()} <= {"holding", "down"})


@timing.sensitive()
def test_a_failed_check_is_blamed_while_there_is_a_primary(make_cluster):
    cluster = start_database(make_cluster(2, vip={"web": {"fail_open": False}}))
    (cluster["n2"].directory / "replication").unlink()
    for node in cluster.nodes.values():
        cluster.wait_until(lambda: node.vip()["verdict_cause"] == "unhealthy", "n2 is blamed")
    wait_status(cluster, 1)
    (cluster["n2"].directory / "replication").touch()
    (cluster["n1"].directory / "replication").unlink()
    wait_headline(cluster, "is down: role check primary does not pass on n2; "
                           "check replication fails on n1")


@pytest.mark.parametrize("successor", ["ready", "later"])
def test_losing_the_role_resets_a_client_that_only_waits(make_cluster, successor):
    cluster = flagged(make_cluster, {"primary": {"role": True}})
    flags = {name: node.directory / "primary" for name, node in cluster.nodes.items()}
    flags["n1"].touch()
    cluster.start().settle("n1")
    if successor == "ready":
        cluster.wait_until(lambda: cluster["n2"].status()["checks"][0]["ok"] is False,
                           "n2 is a replica")
        flags["n2"].touch()
        cluster.wait_until(lambda: cluster["n1"].vip()["next"] == "n2", "n2 is promoted")
    with cluster.net.hosts["n1"].ns.inside():
        server = socket.create_server(("", 5432))
    with cluster.net.hosts[network.CLIENT].ns.inside():
        client = socket.create_connection((PRIMARY, 5432), timeout=10)
    with server, client, server.accept()[0]:
        flags["n1"].unlink()
        if successor == "later":
            cluster.wait_holder(None)
            flags["n2"].touch()
        cluster.wait_holder("n2")
        with pytest.raises(ConnectionResetError):
            client.recv(1)


@pytest.mark.parametrize("fault", ["missing", "not executable", "interpreted", "socket is off"])
def test_a_role_check_that_cannot_run_is_a_warning(make_cluster, fault):
    cluster = make_cluster(2)
    script = cluster["n2"].directory / "is-primary"
    check = {"exec": [str(script)], "role": True, "interval": "200ms", "timeout": "5s"}
    broken = {"interpreted": {"exec": ["/usr/bin/python3", str(script)]},
              "socket is off": {"user": "nobody"}}.get(fault, {})
    if fault in ("not executable", "socket is off"):
        script.write_text("#!/bin/sh\nexit 1\n")
        script.chmod(0o644 if fault == "not executable" else 0o755)
    for name, keys in ("n1", {"exec": ["/bin/true"]}), ("n2", broken):
        cluster[name].write_config({**cluster.config, "check": {"primary": {**check, **keys}}})
    cluster.start().settle("n1")
    cluster.wait_until(lambda: cluster["n2"].status()["problem_codes"] == ["check_failed"],
                       "n2 warns")
    assert cluster["n2"].tool("status").returncode == 1
    assert "the check cannot run" in cluster["n2"].status()["problem_remedies"][0]

    script.write_text("#!/bin/sh\nexit 1\n")
    script.chmod(0o755)
    cluster["n2"].write_config({**cluster.config, "check": {"primary": check}})
    cluster["n2"].reload()
    wait_status(cluster, 0)


def test_a_vip_has_a_fail_open_of_its_own(make_cluster):
    cluster = flagged(make_cluster, {"fit": {}}, fail_open=False,
                      vips={**VIPS, "read": {"address": [REPLICA], "fail_open": True}})
    cluster.start().wait_until(lambda: cluster.holders(REPLICA), "an unhealthy node holds")
    cluster.quiet(0.5, lambda: not cluster.holders(PRIMARY))


@pytest.mark.two_holders("the kernel of a killed holder")
def test_a_promoted_replica_does_not_wait_for_a_primary_whose_daemon_was_killed(make_cluster):
    cluster = flagged(make_cluster, {"primary": {"role": True}})
    (cluster["n1"].directory / "primary").touch()
    cluster.start().settle("n1")
    cluster["n1"].kill()
    cluster.wait_alive("n2", "n1", "dead")
    (cluster["n2"].directory / "primary").touch()
    cluster.wait_holder("n2", seconds=5)

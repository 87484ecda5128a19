# SPDX-License-Identifier: MIT
"""vipgossip rotate: three phases replace the cluster key, and none of them cuts a node off."""
import os
import subprocess

import pytest

from lab import cluster as lab
from lab import earlier, paths, timing

PHASES = ("add", "switch", "remove")


def rotate(node, phase, *options, key="", before=()):
    """This version's command, whatever the daemon's is."""
    done = subprocess.run(
        [*before, paths.TOOL, "rotate", phase, "--socket", node.socket, *options], input=key,
        capture_output=True, text=True, timeout=20, check=False)
    for word in (key + node.key.read_text()).split():
        assert len(word) != 44 or word not in done.stdout + done.stderr + node.log_text()
    return done


def succeed(node, phase, *options, key=""):
    done = rotate(node, phase, *options, key=key)
    assert done.returncode == 0, done.stderr
    return done.stdout


def refuse(node, phase, *options, **more):
    text = node.key.read_text()
    done = rotate(node, phase, *options, **more)
    assert done.returncode == 1, done.stdout
    assert node.key.read_text() == text
    assert not list(node.directory.glob(".*"))
    return done.stderr


@pytest.mark.parametrize("mode, versions", [
    ("available", ("this",) * 3),
    pytest.param("available", ("this", "earlier", "this"), marks=pytest.mark.long),
    pytest.param("quorum", ("earlier", "this", "this"), marks=pytest.mark.long)])
@timing.sensitive()
def test_a_client_loses_nothing_while_each_phase_runs_twice(make_cluster, mode, versions):
    if "earlier" in versions and (reason := earlier.missing()):
        pytest.skip(reason)
    cluster = make_cluster(3, services=True, interval="200ms", vip={"web": {"mode": mode}})
    nodes = cluster.nodes.values()
    for node, version in zip(nodes, versions):
        node.programs = earlier.programs() if version == "earlier" else paths.BUILD
        node.write_key(f"# of the lab\n{cluster.key}")
    cluster.start().settle("n1")

    def rotation():
        new, client = lab.keygen(), cluster.client()
        for phase, following in zip(PHASES, ("rotate switch", "rotate remove", "is complete")):
            for node in nodes:
                assert following in succeed(node, phase, key=new)
                text = node.key.read_text()
                succeed(node, phase, key=new)
                assert node.key.read_text() == text
        seen = client.stop()
        assert seen.sent > 0 and seen.lost == 0
        assert {node.key.read_text() for node in nodes} == {f"# of the lab\n{new}"}

    cluster.undisturbed(rotation)
    assert [node.drops()["mac"] for node in nodes] == [0, 0, 0]
    cluster["n3"].stop_cleanly()
    cluster.start("n3").settle("n1")


@pytest.mark.main_path
@timing.sensitive()
def test_a_phase_is_refused_until_the_other_nodes_are_ready(three):
    n1, n2, n3 = three.nodes.values()
    new = lab.keygen()
    assert "rotate add" in refuse(n1, "switch")
    for node, key in ((n1, new), (n2, new), (n3, lab.keygen())):
        succeed(node, "add", key=key)
    assert "old key" in refuse(n1, "add", key=three.key)
    assert "rotate switch" in refuse(n1, "remove")
    text = refuse(n1, "switch")
    assert "'vipgossip rotate add' on n3" in text and "n2" not in text
    assert n3.status()["problem_codes"] == []

    succeed(n3, "add", key=new)
    succeed(n1, "switch")
    assert "n1 still uses" in refuse(n2, "add", key=lab.keygen())
    assert "not finished" in refuse(n1, "add", key=lab.keygen())
    succeed(n2, "switch")
    text = refuse(n1, "remove")
    assert "n3 still uses" in text and "n2" not in text

    n3.stop_cleanly()
    three.wait_alive("n1", "n3", "left")
    assert "n3 is down" in refuse(n1, "remove")
    assert rotate(n3, "switch").returncode == 3
    for node in (n1, n2):
        succeed(node, "remove", "--force")
    n3.write_key(n1.key.read_text())
    three.start("n3").settle("n1")
    three.assert_no_overlap()


@timing.sensitive()
def test_a_node_behind_a_relay_is_not_told_to_add_the_key_again(three):
    new = lab.keygen()
    for node in three.nodes.values():
        succeed(node, "add", key=new)
    three.net.cut("n1", "n3")
    three.wait_until(lambda: three["n1"].sees("n3")["path"] != "direct", "n3 is heard through n2")
    text = refuse(three["n1"], "switch")
    assert "direct path" in text and "rotate add" not in text


@timing.sensitive()
def test_a_failed_phase_leaves_the_file_and_a_killed_one_can_be_repeated(two):
    n1, n2 = two.nodes.values()
    new = lab.keygen()
    n1.write_config({**two.config, "port": 7113})
    assert "was restored" in refuse(n1, "add", key=new)
    n1.write_config(two.config)
    assert "does not use" in refuse(n1, "add", "-c", n2.file, key=new)
    mounted = ("unshare", "--mount", "sh", "-c", 'mount --bind "$0" "$0" && exec "$@"', n1.key)
    assert "bind mount" in refuse(n1, "add", key=new, before=mounted)

    succeed(n2, "add", key=lab.keygen())
    lines = n2.key.read_text().splitlines(keepends=True)
    assert [line for line in lines if "new key" not in line] == [two.key]  # how to cancel
    succeed(n2, "add", key=new)
    n1.write_key(n2.key.read_text())  # as if `add` had been killed before its reload
    assert "has not loaded" in refuse(n1, "switch")
    succeed(n1, "add", key=new)
    succeed(n1, "switch")

    n2.write_key(two.key + new)
    assert "neither is marked" in refuse(n2, "switch")
    succeed(n2, "add", key=new)
    succeed(n2, "switch")


@pytest.mark.root("switch users")
@timing.sensitive()
def test_a_key_from_a_variable_or_a_secret_is_refused_with_what_to_do(make_cluster):
    cluster = make_cluster(1)
    node = cluster["n1"]
    secret = ("unshare", "--mount", "sh", "-ec",
              'mount -t tmpfs none /run; mkdir /run/secrets; cp "$0" /run/secrets/key; '
              'mount -o remount,ro /run; exec "$@"', str(node.key))
    node.file.write_text(node.file.read_text().replace(str(node.key), "/run/secrets/key"))
    command = node.command()
    node.command = lambda: [*secret, *command]
    cluster.start().settle("n1")
    assert "read-only secret" in refuse(node, "add", key=lab.keygen(), before=secret)
    node.stop_cleanly()

    node.start_without_file(VIRTUAL_IPS=lab.VIP)
    cluster.wait_until(lambda: os.path.exists(node.socket) and node.status(), "it answers")
    assert "recreate the containers" in refuse(node, "add", key=lab.keygen())

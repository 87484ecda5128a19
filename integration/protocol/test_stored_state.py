# SPDX-License-Identifier: MIT
"""The daemon reads what every earlier version has stored. lab/stored.py describes the fixtures."""
import time

import pytest

from lab import stored, timing

# The sentences of an event may change.
EVENT_KEYS = ("time", "kind", "vip", "node", "check", "from", "to", "mac", "reason_code")
FIXTURES = {folder.name: stored.Fixture(folder) for folder in stored.fixtures()}


def each_fixture_with(name):
    return pytest.mark.parametrize("fixture", [
        pytest.param(one, id=label) for label, one in FIXTURES.items() if name in one.files])


def restore(make_cluster, fixture, **changes):
    """Returns a scene in which n2 has the fixture's files, on the host that wrote them."""
    cluster, facts = make_cluster(3, interval="400ms"), fixture.reported["facts"]
    if "state/members" not in fixture.files:
        changes["node"] = {name: cluster.config["node"][name] for name in ("n1", "n2")}
    scene = stored.Scene(cluster, facts["alias_of"] or facts["node"], **changes)
    fixture.restore(scene.node)
    return scene


def shows_history(node, history):
    shown = stored.events(node)
    return len(shown) >= len(history) and all(
        now[key] == then[key] for then, now in zip(history, shown)
        for key in EVENT_KEYS if key in then)


@each_fixture_with("state/drained")
@timing.sensitive()
def test_a_node_that_starts_alone_has_its_name_drain_peers_metric_and_history(make_cluster,
                                                                              fixture):
    scene = restore(make_cluster, fixture)
    cluster, node = scene.cluster, scene.node
    for _ in ("as recorded", "after this version has written to the files"):
        cluster.start("n2").wait_holder("n2")
        assert stored.facts(node) == fixture.reported["facts"]
        if "state/epoch" in fixture.files:
            assert cluster.wait_until(lambda: stored.metric(node),
                                      "a route") < fixture.reported["metric"]
        cluster.wait_until(lambda: shows_history(node, fixture.events), "the history is back")
        node.stop_cleanly()
    assert "ignor" not in node.log_text()


@each_fixture_with("control.sock.voted")
def test_a_voter_abstains_only_for_the_lease_that_it_has_promised(make_cluster, fixture):
    """Without the file it would abstain for the longest lease [SPEC R99]."""
    cluster = make_cluster(3, vip={"web": {"mode": "quorum"}})
    node = cluster["n2"]
    fixture.restore(node)
    note = node.directory / "control.sock.voted"
    # The last field is a time since the boot, and that of another boot means nothing.
    note.write_text(note.read_text().rpartition(" ")[0] + " 0\n")
    cluster.wait_until(cluster.start("n2")["n2"].status, "n2 runs")
    assert f"does not vote for the first {stored.LEASE_MS / 1000} s" in node.log_text()


@each_fixture_with("state/incidents")
@timing.sensitive()
def test_the_end_of_a_stored_outage_is_posted(make_cluster, fixture):
    scene = restore(make_cluster, fixture)
    scene.cluster.start("n1", "n2")
    scene.room.wait(event="served")
    assert not scene.room.posts(event="down")


@each_fixture_with("control.sock.held")
@timing.sensitive()
def test_a_node_that_has_held_a_vip_does_not_wait_as_after_a_boot(make_cluster, fixture):
    cluster = restore(make_cluster, fixture, pause_tolerance="10s").cluster
    begin = time.monotonic()
    cluster.start("n2").wait_holder("n2")
    timing.assert_below((time.monotonic() - begin) * 1000, 10000, "the start")


@each_fixture_with("state/boot")
def test_a_note_with_another_boot_id_shows_a_boot(make_cluster, fixture):
    scene = restore(make_cluster, fixture, startup_delay="10m")
    for name in ("state/boot", "control.sock.held"):
        (scene.node.directory / name).write_bytes(fixture.files[name].replace(
            fixture.reported["boot_id"].encode(), b"0" * 36))
    scene.cluster.wait_until(scene.cluster.start("n2")["n2"].status, "n2 runs")
    assert "the host has booted" in scene.node.log_text()


@pytest.mark.long
def test_the_newest_fixture_has_every_file_that_this_version_stores(tmp_path):
    stored.record(tmp_path / "now")
    newest = list(FIXTURES.values())[-1]
    assert stored.Fixture(tmp_path / "now").files.keys() <= newest.files.keys(), stored.__doc__

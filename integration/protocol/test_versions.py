# SPDX-License-Identifier: MIT
"""Two versions of the daemon in one cluster [SPEC D9]: this one, and that of integration/
earlier-version. Each holds and each stands by; nothing moves that would not move among equals."""
import contextlib
import os
import pathlib
import re
import shutil
import signal
import subprocess
import time

import pytest

from lab import cluster as lab
from lab import earlier, moves, network, paths, safety, timing, wire
from lab.cluster import remember

LEASE_MS = 400
MODES = ("available", "quorum")
VERSIONS = ("earlier", "this")
PROMPT_SECONDS = 5  # for a reply or a reset; a few retransmissions fit into it
CHECKER = "vipgossip-check"  # what the kernel keeps of its name


@pytest.fixture(scope="session")
def programs():
    """Version to where its programs are."""
    if reason := earlier.missing():
        pytest.skip(reason)
    return {"this": paths.BUILD, "earlier": earlier.programs()}


@pytest.fixture
def mixed(make_cluster, programs):
    """Makes clusters of three from the version of each node; n1 holds."""
    def make(versions, mode="available", **changes):
        cluster = make_cluster(len(versions), services=True,
                               vip={"web": {"mode": mode, **changes.pop("web", {})}}, **changes)
        for node, version in zip(cluster.nodes.values(), versions):
            node.programs = programs[version]
        if mode == "quorum":
            remember(cluster, LEASE_MS)
        cluster.start()
        cluster.settle("n1", seconds=30)
        return cluster
    return make


def other(version):
    return VERSIONS[1 - VERSIONS.index(version)]


def all_is_well(cluster, programs):
    """What every node says, asked by the tool of each version."""
    for name in cluster.running():
        node = cluster[name]
        own = node.programs
        for node.programs in programs.values():
            status = node.status()
            assert status["status"] == "ok", status["problems"]
            assert {one["config"] for one in status["nodes"]} == {"same"}
            assert not any(one.get("config_vips") for one in status["nodes"])
            assert node.tool("status").returncode == 0
        node.programs = own


def exchange(cluster, name, to):
    """Shuts a node down and starts it with the programs of another version."""
    cluster[name].stop_cleanly()
    cluster[name].programs = to
    cluster.start(name)
    cluster.settle("n1", seconds=30)
    cluster.wait_until(lambda: cluster[name].status()["abstains_ms"] == 0, f"{name} votes")


@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize("version", VERSIONS)
@timing.sensitive()
def test_rolling_change_of_the_version_moves_the_vip_once_and_back(mixed, programs, mode, version):
    """To the later version or back to the earlier one, the holder last."""
    cluster = mixed([version] * 3, mode)
    client = cluster.client()
    for name in ("n3", "n2"):
        exchange(cluster, name, programs[other(version)])
        all_is_well(cluster, programs)
        assert cluster.changes() == 1
    exchange(cluster, "n1", programs[other(version)])
    all_is_well(cluster, programs)
    assert cluster.changes() == 3
    safety.require(cluster.dual_ms() < (5 if mode == "available" else 0.001))
    report = client.stop()
    assert report.answered_by() == ["n1", "n2", "n1"]
    assert report.outage_ms < 1000 or report.stalls, report.data


@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize("version", VERSIONS)
@pytest.mark.two_holders("the kernel of a killed or frozen holder")
@timing.sensitive()
def test_a_holder_that_ends_in_any_way_is_followed_by_the_other_version(mixed, programs, mode,
                                                                        version):
    cluster = mixed([version, other(version), other(version)], mode)
    holder = cluster["n1"]
    # Its engine alone: the keeper removes the address and sends the last will.
    os.kill(holder.engine_pid(), signal.SIGKILL)
    holder.assert_exit(1)
    cluster.wait_holder("n2")
    reasons = cluster["n2"].tool("events").stdout
    assert "ended without being stopped" in reasons or "crash" in reasons, reasons
    cluster.start("n1")
    cluster.settle("n1", seconds=30)
    # All of it: the others find out, and the kernel lets go of the address.
    holder.kill()
    cluster.wait_until(lambda: "n2" in cluster.holders(), "n2 holds")
    cluster.wait_holder("n2")
    cluster.wait_alive("n3", "n1", "dead")
    cluster.start("n1")
    cluster.settle("n1", seconds=30)
    # Cut off from all others, and back.
    since = time.monotonic_ns()
    cluster.net.cut("n1", "n2")
    cluster.net.cut("n1", "n3")
    if mode == "quorum":
        cluster.wait_holder("n2")
    else:
        cluster.wait_until(lambda: cluster.holders() == {"n1", "n2"}, "each part has a holder")
    cluster.net.heal()
    cluster.settle("n1", seconds=30)
    if mode == "quorum":
        cluster.assert_no_overlap(since_ns=since)
    cluster.wait_until(lambda: all(cluster[name].status()["status"] == "ok"
                                   for name in ("n1", "n2", "n3")), "all is well", 90)


@pytest.mark.parametrize("holder_first", (False, True), ids=("standby_first", "holder_first"))
@pytest.mark.parametrize("version", VERSIONS)
@timing.sensitive()
def test_open_connections_live_or_are_reset_while_the_version_changes(make_cluster, programs,
                                                                      version, holder_first):
    """An upgrade or a downgrade, with connections from before and after each move. None hangs."""
    cluster = make_cluster(2)
    talks = []

    def connect(holder):
        talk = moves.Talk(cluster.net.hosts[network.CLIENT].ns, timeout=PROMPT_SECONDS)
        cluster.closers.append(talk.close)
        return talk if talk.at == holder else None

    def check(holder):
        talks.append(cluster.wait_until(lambda: connect(holder), f"a connection to {holder}"))
        for talk in list(talks):
            answer = talk.ask()
            assert answer in (talk.at, "ConnectionResetError"), f"a connection to {talk.at}"
            if answer != talk.at:
                talks.remove(talk)

    for name, node in cluster.nodes.items():
        node.programs = programs[version]
        cluster.closers.append(moves.Server(cluster.net.hosts[name].ns, name, moves.PORT).close)
    cluster.start()
    cluster.settle("n1")
    check("n1")
    for name in ("n1", "n2") if holder_first else ("n2", "n1"):
        cluster[name].stop_cleanly()
        holder = "n2" if name == "n1" else "n1"
        cluster.wait_holder(holder)
        check(holder)
        cluster[name].programs = programs[other(version)]
        cluster.start(name)
        cluster.settle("n1", seconds=30)
        check("n1")
    cluster.assert_no_overlap(beyond_ms=5)


@pytest.mark.parametrize("version", VERSIONS)
def test_a_frozen_holder_gets_the_time_that_its_addresses_live(mixed, version):
    """Its successor has to read that time from the record of another version [SPEC R3]."""
    cluster = mixed([version, other(version)], interval="3s")
    since = time.monotonic_ns()
    cluster["n1"].freeze_engine()
    cluster.wait_holder("n2", seconds=30)
    cluster.assert_no_overlap(since_ns=since, beyond_ms=100)
    cluster["n1"].kill()


@timing.sensitive()
def test_a_cut_between_two_versions_moves_nothing_while_another_node_sees_both(mixed, programs):
    cluster = mixed(["this", "earlier", "earlier"])
    cluster.net.cut("n1", "n2")
    cluster.quiet(2, lambda: cluster.holders() == {"n1"})
    assert cluster["n2"].sees("n1")["path"] == "relayed via n3"
    assert cluster["n1"].sees("n2")["path"] == "relayed via n3"
    cluster.net.heal()
    cluster.wait_until(lambda: cluster["n2"].sees("n1")["path"] == "direct", "direct again")
    # The cut also drops n2's probes of the VIP, and the last of them times out after it has healed.
    # The next one follows within 15 s.
    cluster.wait_until(lambda: all("n2" in node.vip()["verified_by"]
                                   for node in cluster.nodes.values()), "n2 reaches it", 20)
    all_is_well(cluster, programs)


@pytest.mark.parametrize("version", VERSIONS)
@timing.sensitive()
def test_what_a_node_keeps_is_read_by_the_other_version(mixed, programs, version):
    """That it is drained, and how long it may have promised its vote [SPEC R99]."""
    cluster = mixed([version, "this", "this"], "quorum")
    node = cluster["n1"]
    assert node.tool("drain", "--wait", "5s").returncode == 0
    cluster.wait_holder("n2")
    node.stop_cleanly()
    node.programs = programs[other(version)]
    mark = len(node.log_text())
    node.start()
    cluster.wait_until(lambda: node.status() and node.status()["drain"]["node"], "still drained")
    found = re.search(r"does not vote for the first ([\d.]+) s", node.log_text()[mark:])
    assert float(found.group(1)) == LEASE_MS * cluster.stretch / 1000
    cluster.quiet(1, lambda: cluster.holders() == {"n2"})
    assert node.tool("undrain").returncode == 0
    cluster.settle("n1", seconds=30)


@pytest.mark.parametrize("version", VERSIONS)
def test_each_version_gets_bare_renewals_from_the_other(mixed, version):
    """A node that did not accept them would keep requesting the whole record [SPEC R16]."""
    cluster = mixed([version, other(version)])
    sender, receiver = cluster["n1"], cluster["n2"]

    def is_renewal(datagram):
        done = subprocess.run(
            [receiver.programs / "vipgossip", "decode", "--config", receiver.file],
            input=datagram.hex(), capture_output=True, text=True, timeout=20, check=True)
        return "record still valid" in done.stdout

    def are_all_renewals():
        sent = [datagram for source, _, datagram in wire.capture(cluster.net, "n1", 10)
                if source == sender.host.v4]
        return len(sent) >= 3 and all(map(is_renewal, sent))

    cluster.wait_until(are_all_renewals, "n1 sends only renewals", 30)
    assert receiver.sees("n1")["state"] == "alive"


@pytest.mark.parametrize("is_container", (False, True), ids=("host", "container"))
@pytest.mark.parametrize("version", VERSIONS)
@timing.sensitive()
def test_a_node_that_has_held_a_vip_does_not_wait_in_the_other_version(make_cluster, programs,
                                                                       version, is_container):
    """Without the file `held`, it would wait for its peer as after a boot [SPEC R40]."""
    cluster = make_cluster(2, pause_tolerance="3s")
    node = cluster["n1"]
    note = node.state / "held" if is_container else node.socket.with_name("control.sock.held")

    def ms_until_held(running):
        node.programs = programs[running]
        begin = time.monotonic()
        node.start(env={"container": "docker"} if is_container else None)
        cluster.wait_holder("n1")
        waited_ms = (time.monotonic() - begin) * 1000
        cluster.wait_until(note.read_text, "n1 has noted that it holds a VIP")
        node.stop_cleanly()
        return waited_ms

    assert ms_until_held(version) >= 4000
    timing.assert_below(ms_until_held(other(version)), 3000, "a start of the other version")


@timing.sensitive()
def test_this_tool_drains_a_daemon_that_has_not_been_restarted_since_the_upgrade(mixed, programs):
    cluster = mixed(["earlier", "this", "this"])
    cluster["n1"].programs = programs["this"]
    done = cluster["n1"].tool("drain", "--wait", "5s")
    assert (done.returncode, done.stderr) == (0, "")
    cluster.wait_holder("n2")


def installed(directory, daemon, **others):
    """A daemon and its programs in one place: which one comes from where."""
    places = {"vipgossipd": daemon, "vipgossip": daemon, "libexec/vipgossip-engine": daemon,
              "libexec/vipgossip-checker": daemon}
    places.update({f"libexec/vipgossip-{name}": place for name, place in others.items()})
    (directory / "libexec").mkdir(parents=True)
    directory.chmod(0o755)
    for name, place in places.items():
        shutil.copy2(place / name, directory / name)
    return directory


@pytest.mark.parametrize("version", VERSIONS)
@timing.sensitive()
def test_engine_of_another_version_is_refused_with_a_sentence(make_cluster, programs, version):
    cluster = make_cluster(1)
    node = cluster["n1"]
    node.programs = installed(cluster.directory / "programs", programs[version],
                              engine=programs[other(version)])
    node.start()
    node.assert_exit(1)
    assert "vipgossipd and vipgossip-engine " in node.log_text()
    assert cluster.holders() == set()


def replace(directory, place):
    """As a package is upgraded: each new file takes the place of the former one in a moment."""
    for file in directory.rglob("vipgossip*"):
        draft = file.with_suffix(".new")
        shutil.copy2(place / file.relative_to(directory), draft)
        draft.replace(file)


def name_of(pid):
    return pathlib.Path(f"/proc/{pid}/comm").read_text(encoding="ascii").strip()


def parent(pid):
    """Of a process; what stands before it is its name, which may have blanks in it."""
    stat = pathlib.Path(f"/proc/{pid}/stat").read_text(encoding="ascii")
    return int(stat.rpartition(")")[2].split()[1])


def checker(node):
    """Its process, found by its name, and which file it runs, whatever that is called now. A check
    that has just been started has that name too, but not that parent."""
    for pid in node.pids()[1:]:
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # it has ended meanwhile
            if name_of(pid) == CHECKER and parent(pid) == node.process.pid:
                return pid, os.stat(f"/proc/{pid}/exe").st_ino
    return None, None


@timing.sensitive()
def test_a_running_daemon_goes_on_with_its_own_checker_when_the_files_are_replaced(
        make_cluster, programs):
    """Until it is restarted: also when the checker has to be restarted."""
    check = {"exec": ["/bin/true"], "interval": "200ms", "timeout": "100ms"}
    cluster = make_cluster(2, check={"serves": check})
    node = cluster["n1"]
    node.programs = installed(cluster.directory / "programs", paths.BUILD)
    cluster.start()
    cluster.settle("n1")
    replace(node.programs, programs["earlier"])
    former, file = checker(node)
    os.kill(former, signal.SIGKILL)
    cluster.wait_until(lambda: checker(node)[0] not in (None, former), "a checker runs again")
    assert checker(node)[1] == file
    node.write_config(cluster.config | {"check": {"serves": check | {"interval": "300ms"}}})
    assert node.tool("reload").returncode == 0
    cluster.quiet(3, lambda: cluster.holders() == {"n1"})
    assert checker(node)[1] == file
    assert node.status()["checks"][0]["ok"] is True
    node.stop_cleanly()
    node.start()
    cluster.settle("n1")
    assert lab.VIP in node.tool("status").stdout


@pytest.mark.long
def test_equal_checks_with_a_weight_are_no_difference(mixed, programs):
    """Such a check is left out of the hash that nodes compare [SPEC F8]."""
    cluster = mixed(("this", "earlier", "this"),
                    check={"prefer": {"exec": ["/bin/true"], "weight": -10, "rise": 1}})
    cluster.quiet(5, lambda: cluster.holders() == {"n1"})
    all_is_well(cluster, programs)

# SPDX-License-Identifier: MIT
"""The role of scripts/ansible, by a real ansible over ssh, on hosts with a systemd of their own.
One fleet for each version of ansible: a test starts where the one before has ended, and a client
asks the VIP once per millisecond. Run by `scripts/test --long ansible`."""
import concurrent.futures
import contextlib
import json
import shutil
import time

import pytest

from lab import ansible, artifacts, moves, network

pytestmark = pytest.mark.long
# Lets in what ansible and the client need; nothing of vipgossip.
NFTABLES = """flush ruleset
table inet filter {
    chain input {
        type filter hook input priority 0; policy drop;
        ct state established accept
        meta l4proto { icmp, icmpv6 } accept
        tcp dport 22 accept
        tcp dport 9000 accept
        udp dport 9000 accept
    }
}
"""
# What inventory.example calls node-1 and node-2, and where Ansible runs.
EXAMPLE = {"n1": "192.168.4.1", "n2": "192.168.4.2", "client": "192.168.4.9"}
# What `vipgossip migrate` writes, and the units that want them.
MIGRATION_UNITS = {"vipgossip-boot-order.service": "multi-user.target",
                   "vipgossip-migrate.service": "vipgossipd.service"}
# Each playbook runs with both versions. What the daemons then do does not depend on the version.
# Both marks have to share the parameters: pytest keeps a fixture only for the identical object.
VERSIONS = [pytest.param(name, marks=pytest.mark.xdist_group(name)) for name in ansible.VERSIONS]
once = pytest.mark.parametrize("fleet", VERSIONS[:1], indirect=True)
with_both = pytest.mark.parametrize("fleet", VERSIONS, indirect=True)


@pytest.fixture(scope="module")
def fleet(request, tmp_path_factory):
    """n1 and n2, then n3 as well, are deployed from a package, n1 behind a firewall; n4 waits."""
    if ansible.missing():
        pytest.skip(ansible.missing())
    directory = tmp_path_factory.mktemp("ansible")
    one = ansible.Fleet(request.param, 4, members=3)
    try:
        one.controller.share(directory)
        one.package = artifacts.deb(directory)
        one.newer = str(artifacts.repack(one.package, "+1"))
        one.rebuilt = str(artifacts.repack(one.package, "+1", "built-anew"))
        one.archive = ansible.archive(directory)
        one.inventory = one.vary(vipgossip_install="deb", vipgossip_deb=str(one.package),
                                 vipgossip_serve=True)
        one.hosts["n1"].path("etc/nftables.conf").write_text(NFTABLES)
        one.hosts["n1"].run("start", "nftables")
        two = {"n1": one.inventory["vipgossip"]["hosts"]["n1"],
               "n2": one.inventory["vipgossip"]["hosts"]["n2"]}
        first = {"vipgossip": {**one.inventory["vipgossip"], "hosts": two}}
        good(one.play("deploy", "--check", "--diff", inventory=first))
        assert not (one.directory / ".vipgossip-lab.key").exists()
        assert not one.hosts["n1"].path("etc/vipgossip").exists()
        good(one.play("deploy", inventory=first))
        one.settle(nodes=("n1", "n2"))
        good(one.play("deploy"))
        one.settle()
        yield one
    finally:
        one.close()


def good(result):
    assert result.code == 0, result.text
    return result


class Watched:
    """What happens to the VIP between begin and end, for a client and for the kernels."""

    def __init__(self, fleet):
        self.fleet = fleet
        self.before = len(fleet.turns())
        self.since_ns = time.monotonic_ns()
        self.client = fleet.client()

    def moves(self):
        """How often another node took it. One that takes it again after this machine stood still
        for longer than a heartbeat has not moved it."""
        return len(self.fleet.turns()) - self.before

    def end(self):
        report = self.client.stop()
        assert self.fleet.watch.dual_ms(ansible.VIP, self.since_ns) < 5
        return report


def unmoved(watched):
    """Nobody else ever had it; what the client lost, it lost because this machine stood still."""
    report = watched.end()
    assert watched.moves() == 0
    assert report.lost == 0 or report.stalls, report.data


@with_both
def test_first_run_opened_the_firewall_and_left_the_key_to_the_daemon_alone(fleet):
    chain = fleet.hosts["n1"].call("nft", "list", "chain", "inet", "filter", "input").stdout
    assert 'udp dport 7112 accept comment "vipgossip"' in chain
    for name in ("n1", "n2", "n3"):
        key = fleet.hosts[name].path("etc/vipgossip/cluster.key")
        assert key.read_text() == fleet.key()
        assert key.stat().st_mode & 0o777 == 0o640
        assert key.with_name("vipgossip.conf").stat().st_mode & 0o777 == 0o640
        assert fleet.hosts[name].tool("status").returncode == 0
    assert (fleet.directory / ".vipgossip-lab.key").stat().st_mode & 0o777 == 0o600


@with_both
def test_page_runs_where_it_is_asked_for(fleet):
    """Not on n1: its firewall is closed to itself too."""
    for name in ("n2", "n3"):
        said = fleet.hosts[name].call("curl", "-sf", "http://127.0.0.1:9712/status").stdout
        assert json.loads(said)["vips"][0]["holder"] == fleet.preferred()


@once
def test_second_run_changes_nothing_also_with_the_key_file_in_a_vault(fleet):
    watched = Watched(fleet)
    password = fleet.directory / "password"
    password.write_text("not a secret\n")
    vault = ["--vault-password-file", str(password)]
    file, key = fleet.directory / ".vipgossip-lab.key", fleet.key()
    fleet.controller.run("ansible-vault", "encrypt", *vault, file)
    try:
        assert key.strip() not in file.read_text()
        result = good(fleet.play("deploy", *vault))
    finally:
        file.write_text(key)
    assert result.changed() == {}, result.text
    assert key.strip() not in result.text
    unmoved(watched)


@once
def test_check_mode_reports_a_change_and_makes_none(fleet):
    files = fleet.files()
    changed = fleet.vary({"n3": {"vipgossip_priority": 240}})
    result = good(fleet.play("deploy", "--check", "--diff", inventory=changed))
    assert set(result.changed()) == {"n1", "n2", "n3"}
    assert "priority = 240" not in result.text  # any line of the configuration may be secret
    assert fleet.files() == files and fleet.holders() == {fleet.preferred()}


@once
def test_changed_priority_moves_the_vip_once(fleet):
    watched = Watched(fleet)
    pids = fleet.pids()
    fleet.inventory = fleet.vary({"n2": {"vipgossip_priority": 250}})
    good(fleet.play("deploy"))
    fleet.settle()
    watched.end()
    assert watched.moves() == 1
    assert fleet.pids() == pids  # reloaded, not restarted


@with_both
def test_node_comes_and_goes_and_the_vip_stays(fleet):
    watched = Watched(fleet)
    new = {**fleet.host_vars(4), "vipgossip_install": "archive",
           "vipgossip_archive": fleet.archive}
    four = fleet.vary({"n4": new})
    good(fleet.play("deploy", inventory=four))
    fleet.settle(nodes=("n1", "n2", "n3", "n4"))
    left = fleet.hosts["n4"]
    for unit, wanted_by in MIGRATION_UNITS.items():
        left.path(f"etc/systemd/system/{unit}").write_text(
            f"[Service]\nExecStart=/bin/true\n[Install]\nWantedBy={wanted_by}\n")
        assert left.call("systemctl", "enable", unit).returncode == 0
    good(fleet.play("remove", "-e", "node=n4", inventory=four))
    fleet.settle()
    unmoved(watched)
    for name in ("etc/vipgossip", "var/lib/vipgossip", "usr/local/sbin/vipgossipd",
                 "usr/local/libexec/vipgossip", "var/cache/vipgossip"):
        assert not left.path(name).exists(), name
    units = left.run("/etc/systemd/system", program="find")
    assert not any(unit in units for unit in MIGRATION_UNITS), units
    assert left.call("id", "vipgossip").returncode != 0


@with_both
def test_rotated_key_costs_no_heartbeat(fleet):
    watched = Watched(fleet)
    former = fleet.key()
    before = {name: fleet.hosts[name].status()["counters"] for name in ("n1", "n2", "n3")}
    result = good(fleet.play("rotate-key"))
    unmoved(watched)
    assert fleet.key() != former
    assert former.strip() not in result.text and fleet.key().strip() not in result.text
    for name, counters in before.items():
        assert fleet.hosts[name].path("etc/vipgossip/cluster.key").read_text() == fleet.key()
        status = fleet.hosts[name].status()
        assert status["counters"]["deaths"] == counters["deaths"]
        assert all(node["mac_failures"] == 0 for node in status["nodes"])


@contextlib.contextmanager
def connection(fleet):
    """One to the VIP, which the preferred host serves."""
    top = fleet.preferred()
    with contextlib.closing(moves.Server(fleet.net.hosts[top].ns, top, moves.PORT)):
        with contextlib.closing(moves.Talk(fleet.net.hosts[network.CLIENT].ns)) as talk:
            yield talk


def play_talking(fleet, *arguments):
    """A playbook, while one connection is asked all the time: an idle one notices no reset."""
    with connection(fleet) as talk, concurrent.futures.ThreadPoolExecutor(1) as pool:
        play = pool.submit(fleet.play, *arguments)
        while not play.done():
            assert talk.ask() == talk.at
            time.sleep(0.02)
        return good(play.result())


@with_both
def test_upgrade_moves_the_vip_away_and_back_and_breaks_no_connection(fleet):
    watched = Watched(fleet)
    fleet.inventory = fleet.vary(vipgossip_deb=fleet.newer)
    result = play_talking(fleet, "upgrade")
    fleet.settle()
    watched.end()
    assert watched.moves() == 2
    order = sorted(fleet.members(), key=lambda name: result.text.index(f"changed: [{name}]"))
    assert order[-1] == fleet.preferred()
    for name in ("n1", "n2", "n3"):
        shown = fleet.hosts[name].call("dpkg-query", "-W", "-f=${Version}", "vipgossip")
        assert shown.stdout.endswith("+1")


@once
def test_upgrade_takes_a_package_that_was_built_anew_with_the_same_version(fleet):
    fleet.inventory = fleet.vary(vipgossip_deb=fleet.rebuilt)
    result = good(fleet.play("upgrade"))
    assert set(result.changed()) == {"n1", "n2", "n3"}
    fleet.settle()
    assert all(fleet.hosts[name].path(artifacts.NOTE).read_text() == "built-anew"
               for name in fleet.members())
    watched = Watched(fleet)
    assert good(fleet.play("upgrade")).changed() == {}
    unmoved(watched)


@with_both
@pytest.mark.parametrize("options, why", [
    ({"interval": "1ms"}, "10ms"),                    # the file is wrong: vipgossipd -t
    ({"port": 7113}, "port"),                         # the daemon refuses the reload
])
def test_refused_change_ends_the_run_and_leaves_all_as_it_was(fleet, options, why):
    watched = Watched(fleet)
    files = fleet.files()
    result = fleet.play("deploy", inventory=fleet.vary(vipgossip_options=options))
    assert result.code != 0 and why in result.text
    assert "which was restored" in result.text
    assert fleet.files() == files
    failed = [name for name, host in result.hosts.items() if host["failed"]]
    assert len(failed) == 1 and failed != [fleet.preferred()]  # a standby; nobody after it
    fleet.settle()  # nobody complains of the refusal any more
    unmoved(watched)


@with_both
def test_drain_moves_the_vip_and_undrain_brings_it_back(fleet):
    watched = Watched(fleet)
    top = fleet.preferred()
    assert fleet.play("drain").code != 0
    good(fleet.play("drain", "--limit", top))
    assert len(fleet.holders() - {top}) == 1
    assert good(fleet.play("drain", "--limit", top)).changed() == {}
    good(fleet.play("undrain", "--limit", top))
    fleet.settle()
    watched.end()
    assert watched.moves() == 2


@once
def test_drain_waits_for_a_kept_connection_and_reports_it(fleet):
    top = fleet.preferred()
    with connection(fleet):
        result = good(fleet.play("drain", "--limit", top, "-e", "vipgossip_drain_wait=3s"))
    assert "connections still open on this node: 1" in result.text
    good(fleet.play("undrain", "--limit", top))
    fleet.settle()


@once
def test_voters_come_and_go_one_at_a_time(fleet):
    for name in ("n1", "n2", "n3"):
        fleet.hosts[name].run("stop", "vipgossipd")
    fleet.inventory = fleet.vary(vipgossip_vips=[{"name": "web", "address": ansible.VIP,
                                                  "mode": "quorum"}])
    good(fleet.play("deploy"))
    fleet.settle()
    watched = Watched(fleet)
    new = {**fleet.host_vars(4), "vipgossip_install": "archive",
           "vipgossip_archive": fleet.archive}
    exchanged = fleet.vary({"n4": new})
    del exchanged["vipgossip"]["hosts"]["n3"]
    files = fleet.files()
    result = fleet.play("deploy", inventory=exchanged)
    assert result.code != 0 and "n3 and n4 would be added or removed at once" in result.text
    assert fleet.files() == files
    fleet.inventory = fleet.vary({"n4": new})
    good(fleet.play("deploy"))
    fleet.settle()
    assert fleet.hosts["n1"].status()["vips"][0]["votes"]["needed"] == 3
    unmoved(watched)


@with_both
def test_removal_of_all_leaves_nothing(fleet):
    good(fleet.play("remove", "-e", "node=all"))
    assert fleet.holders() == set()
    for name, host in fleet.hosts.items():
        for path in ("etc/vipgossip", "var/lib/vipgossip", "usr/local/sbin/vipgossipd",
                     "usr/sbin/vipgossipd", "etc/sysctl.d/50-vipgossip.conf",
                     "etc/nftables.d/vipgossip.nft"):
            assert not host.path(path).exists(), (name, path)
        assert host.call("id", "vipgossip").returncode != 0
    chain = fleet.hosts["n1"].call("nft", "list", "chain", "inet", "filter", "input").stdout
    assert "dport 22" in chain and "vipgossip" not in chain


@once
def test_example_deploys_the_package_of_this_tree(fleet):
    """On hosts that have the addresses of the example, and nothing of vipgossip any more."""
    shutil.copytree(ansible.PLAYBOOKS / "inventory.example", fleet.directory / "inventory")
    file = fleet.directory / "inventory/hosts.yml"
    file.write_text(file.read_text().replace("vipgossip_release:", "# vipgossip_release:"))
    for name, address in EXAMPLE.items():
        fleet.net.hosts[name].add_address(f"{address}/24")
    (fleet.directory / "build-deb").mkdir()
    shutil.copy(fleet.package, fleet.directory / "build-deb")
    good(fleet.play("deploy", "-e", json.dumps({
        "ansible_user": "root", "ansible_ssh_private_key_file": str(fleet.directory / "id"),
        "ansible_python_interpreter": "/usr/bin/python3",  # this machine may have another one
        "vipgossip_source": str(fleet.directory), "vipgossip_wait": 10}),
        inventory="inventory/hosts.yml"))
    assert fleet.watch.holders("192.168.4.100") == {"n1"}

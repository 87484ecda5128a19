# SPDX-License-Identifier: MIT
"""The artifacts of scripts/release as they are shipped, each on a host of its own that shares a
cluster with a node of this machine. Run by `scripts/test --long artifacts` and, for ARM, by
`--long emulated`. VG_RELEASE names a release folder to test in place of a new one."""
import contextlib
import json
import re
import shutil
import time

import pytest

from lab import ansible, config, earlier, netns, network, roots, safety, systemd
from lab.cluster import VIP, Cluster
from shipped import guest, hosts, peer, release, ways

pytestmark = pytest.mark.long
PACKAGES = (ways.Deb, ways.Tarball, ways.Rpm)
# Host by host, because the tests of one host share it.
CASES = [*((hosts.Debian, way) for way in PACKAGES), (hosts.Docker, ways.Image),
         (hosts.Debian11, ways.Tarball), (hosts.Debian13, ways.Tarball),
         (hosts.Debian13WithLibraries, ways.Deb), (hosts.Musl, ways.TarballWithoutSystemd),
         *((guest.Arm64, way) for way in (*PACKAGES, ways.EmulatedImage)),
         (guest.Armhf, ways.Deb), (guest.Armhf, ways.Tarball)]
UPGRADED = (hosts.Debian, hosts.Docker, guest.Arm64)
# An emulated processor on a busy machine is slow.
INTERVAL = "1s"
PATIENCE = 180
SELDOM = {"rise": 1, "interval": "90s", "timeout": "60s"}
CHECKS = {"tls": {"http": f"https://{peer.NAME}:{peer.TLS_PORT}/", **SELDOM},
          "program": {"exec": ["/bin/true"], **SELDOM}}
SHELL_SPEC = """Name: shell
Version: 1
Release: 1
Summary: Tells the rpm of Debian what that of an RPM system knows
License: MIT
BuildArch: noarch
Provides: /bin/sh
%description
%files
"""


def named(thing):
    return thing.__name__.lower()


@pytest.fixture(scope="module")
def folder():
    if reason := systemd.missing() or roots.missing():
        pytest.skip(reason)
    if earlier.git("cat-file", "-e", earlier.commit()).returncode != 0:
        pytest.skip("the previous release is not in this clone (git fetch --unshallow)")
    return release.folder()


@pytest.fixture(scope="module")
def shell_rpm(tmp_path_factory):
    work = tmp_path_factory.mktemp("rpm")
    (work / "shell.spec").write_text(SHELL_SPEC)
    netns.run("rpmbuild", "-bb", f"--define=_topdir {work}", f"--define=_dbpath {work}/db",
              str(work / "shell.spec"), timeout=PATIENCE)
    return next(work.rglob("*.rpm"))


class Site:
    """n1, which is preferred, is the host under test. n2 is a node of this machine."""

    def __init__(self, cluster, files, host):
        self.cluster = cluster
        self.way = None
        self.clean = None
        self.is_clean = True
        # The open cluster is that of the quick start.
        self.configurations = {"closed.conf": cluster.config,
                               "open.conf": {**cluster.config, "node": {"n1": {"priority": 200}}}}
        (files / "cluster.key").touch(0o600)
        (files / "cluster.key").write_text(cluster.key)
        for name, settings in self.configurations.items():
            (files / name).write_text(config.text(config.merge(
                settings, {"key_file": "/etc/vipgossip/cluster.key", "check": CHECKS})))
        for directory in (None, files):
            cluster.closers.append(peer.Server(cluster.net.hosts["n2"], directory).close)
        command = cluster["n2"].command()
        cluster["n2"].command = lambda: [*hosts.named("n2"), *command]
        self.host = host(cluster.net.hosts["n1"], files)
        cluster.closers.append(self.host.close)

    def begin(self, way):
        self.is_clean = False
        self.way = way(self.host)
        self.way.prepare()
        self.clean = self.way.inventory()

    def start(self, configuration):
        """Starts a new cluster: n2 first, which holds the VIP until n1 joins."""
        other = self.cluster["n2"]
        if other.pids():
            assert other.stop() == 0
        shutil.rmtree(other.state, ignore_errors=True)
        # Status warns unless both nodes have checks of the same names.
        other.write_config({**self.configurations[configuration],
                            "check": dict.fromkeys(CHECKS, CHECKS["program"])})
        other.start()
        self.way.configure(configuration)
        self.wait_served("n2")
        self.way.start()
        self.wait_well()

    def sh(self, script):
        code, said = self.way.run(script)
        assert code == 0, f"{script}\n{said}\n{self.way.log()}"
        return said

    def ask(self, command):
        code, said = self.way.run(f"vipgossip {command} --json 2>/dev/null")
        return json.loads(said) if code < 3 and said.startswith(("{", "[")) else None

    def wait(self, condition, what):
        deadline = time.monotonic() + PATIENCE
        while not condition():
            assert time.monotonic() < deadline, (
                f"still not: {what}\n{self.way.run('vipgossip status')[1]}\n{self.way.log()}")
            time.sleep(0.5)

    def wait_served(self, name):
        """Until that node answers the client, and n2 has the VIP only if it is that node."""
        client = self.cluster.net.hosts[network.CLIENT]
        self.wait(lambda: peer.served_by(client, VIP) == name
                  and ("n2" in self.cluster.holders()) == (name == "n2"), f"{name} serves")

    def wait_well(self):
        self.wait_served("n1")
        self.wait(lambda: self.way.run("vipgossip status")[0] == 0, "the status is OK")
        assert [check["ok"] for check in self.ask("status")["checks"]] == [True, True]

    def engine(self):
        """Returns the directory of n1's engine in /proc."""
        own = "$(readlink /proc/self/ns/net)"
        return self.sh(f"""for at in /proc/[0-9]*; do
            read -r name 2>/dev/null <$at/comm && [ "$name" = vipgossip-engin ] || continue
            [ ! -e /.dockerenv ] && [ "$(readlink $at/ns/net)" != "{own}" ] || echo $at
        done""").strip()

    def purge(self):
        log = self.way.log()
        assert not safety.CRASH_LOG.search(log), log
        self.way.purge()
        self.wait_served("n2")
        return self.way.inventory() ^ self.clean


def gather(files, host, folder, shell_rpm):
    """Copies what that host may see."""
    for path in folder.iterdir():
        if host.architecture in path.name or release.MACHINES[host.architecture] in path.name:
            shutil.copy(path, files)
    shutil.copy(shell_rpm, files / "shell.rpm")
    if host is hosts.Debian:
        shutil.copy(next(folder.glob("*-linux-arm64.tar.gz")), files / "other.tar.gz")
    if host in UPGRADED:
        shutil.copy(release.earlier_package(host.architecture), files / "earlier.deb")
        netns.run("dpkg-deb", "-x", str(files / "earlier.deb"), str(files / "earlier"))


@pytest.fixture(scope="module")
def boot(folder, shell_rpm, tmp_path_factory):
    """Returns the site of a host. An emulated host needs minutes to boot, so the previous test's
    site is used again if that test has left it clean."""
    with contextlib.ExitStack() as stack:
        site = None

        def get(host, way):
            nonlocal site
            if site is None or type(site.host) is not host or not site.is_clean:
                site = None
                stack.close()
                files = tmp_path_factory.mktemp("files")
                gather(files, host, folder, shell_rpm)
                cluster = Cluster(2, interval=INTERVAL)
                stack.callback(cluster.close)
                site = Site(cluster, files, host)
            site.begin(way)
            return site

        yield get


# Before the tests that boot(): its hosts outlive a test, and have the same names.
@pytest.mark.parametrize("way", ["deb", "tarball", "rpm"])
def test_the_ansible_role_installs_from_the_folder(folder, shell_rpm, way):
    if ansible.missing():
        pytest.skip(ansible.missing())
    fleet = ansible.Fleet("2.14", 1, members=1)
    try:
        host = fleet.hosts["n1"]
        shutil.copy(shell_rpm, host.path("root/shell.rpm"))
        assert host.call("env", "HOME=/root", "rpm", "-i", "/root/shell.rpm").returncode == 0
        assert host.call("sh", "-c", ways.ENFORCE_SIGNATURES).returncode == 0
        fleet.inventory = fleet.vary(vipgossip_release=str(folder))
        if way == "rpm":  # without dpkg, the role takes the host for an RPM system by itself
            assert host.call("rm", "/usr/bin/dpkg").returncode == 0
        elif way == "tarball":
            fleet.inventory = fleet.vary(vipgossip_install=way)
        for arguments in (("deploy", "--check"), ("deploy",)):
            done = fleet.play(*arguments)
            assert done.code == 0, done.text
        assert fleet.holders() == {"n1"}
        done = fleet.play("upgrade")
        assert (done.code, done.changed()) == (0, {}), done.text
        if way == "tarball":
            done = fleet.play("upgrade", "-e", "vipgossip_install=deb")
            assert done.code != 0 and "is installed in /usr/local" in done.text, done.text
        assert host.call("sh", "-ec", ways.WRITE_BOOT_ORDER).returncode == 0
        done = fleet.play("remove", "-e", "node=all")
        assert done.code == 0, done.text
        assert fleet.holders() == set()
        assert host.call("sh", "-c", "ls -d /etc/vipgossip /usr/*/vipgossip* "
                         "/usr/local/*/vipgossip* 2>/dev/null").stdout == ""
        assert ways.BOOT_ORDER not in host.run("/etc/systemd/system", program="find")
    finally:
        fleet.close()


def assert_sandboxed(site):
    engine = site.engine()
    assert "Seccomp:\t2" in site.sh(f"cat {engine}/status")
    assert site.ask("status")["memory_locked"]
    if isinstance(site.host, guest.Arm64):
        kernel = next(one for one in site.ask("doctor")["checks"] if one["name"] == "kernel")
        assert kernel["result"] == "ok", "it warns without Landlock or seccomp"
    if isinstance(site.way, (ways.Tarball, ways.Rpm)):
        libraries = re.findall(r"/\S+\.so\S*", site.sh(f"cat {engine}/maps"))
        assert libraries and all("/lib/vipgossip/" in path for path in libraries), libraries


def assert_started_since(site, moment):
    assert site.ask("status")["uptime_ms"] <= 1000 * (time.monotonic() - moment)


def install_and_fail_over(site):
    site.way.install()
    site.start("open.conf")
    assert_sandboxed(site)
    if not isinstance(site.way, ways.Image):
        group = "root" if isinstance(site.host, hosts.Musl) else "vipgossip"  # it has no adduser
        assert site.sh("stat -c %G:%a /etc/vipgossip/vipgossip.conf").strip() == f"{group}:640"
    assert site.way.run(f"{site.way.prefix}/share/vipgossip/hooks/webhook")[0] == 2, "its usage"
    assert site.way.run(f"{site.way.prefix}/libexec/vipgossip/vipgossip-webhook")[0] == 2, "loads"
    assert "history" in site.sh("vipgossip-sim --seed 7 --runs 1 --hours 0.001 --cheap-signatures")
    site.cluster.net.isolate("n1")
    site.wait_served("n2")
    site.cluster.net.heal()
    site.wait_well()
    if not isinstance(site.host, guest.Arm64):
        began = time.monotonic()
        site.way.reinstall()
        site.wait_well()
        assert_started_since(site, began)
    assert not site.purge()


def event_times(site):
    return set(re.findall(r'"time": ?"(.*?)"', site.sh("vipgossip events --json")))


def replace_drained(site, install):
    """The other release must take over with the drain and the events of the running one."""
    times, began = event_times(site), time.monotonic()
    install()
    site.wait(lambda: site.ask("status"), "the new daemon answers")
    assert_started_since(site, began)
    assert site.ask("status")["drain"]["node"]
    assert times and times <= event_times(site)


def upgrade_with_stored_state(site):
    site.way.install_earlier()
    site.start("closed.conf")
    site.sh("vipgossip drain")
    site.wait_served("n2")
    site.wait(lambda: site.ask("status")["drain"]["kept"], "the drain is stored")
    replace_drained(site, site.way.upgrade_earlier)
    if isinstance(site.way, ways.Deb):
        replace_drained(site, site.way.install_earlier)
    site.sh("vipgossip undrain")
    site.wait_well()
    # `cmake --install` leaves directories that are not vipgossip's alone.
    assert not [path for path in site.purge()
                if "vipgossip" in path or not path.startswith("/usr/local/")]


@pytest.mark.parametrize(("host", "way"), CASES, ids=named)
@pytest.mark.two_holders("a partition")
def test_it_is_installed_fails_over_upgrades_and_leaves_nothing(boot, host, way):
    site = boot(host, way)
    install_and_fail_over(site)
    if host in UPGRADED:
        upgrade_with_stored_state(site)
    site.is_clean = True


def test_an_installer_that_cannot_succeed_says_why_and_changes_nothing(boot):
    site = boot(hosts.Debian, ways.Tarball)
    site.sh("cd /tmp; tar -xf /mnt/other.tar.gz; tar -xf /mnt/*-linux-amd64.tar.gz")
    install = "/tmp/vipgossip-*-amd64/install"
    for script, why in (
            ("/tmp/vipgossip-*-arm64/install", "is for arm64, but this host is x86_64"),
            (f"setpriv --reuid=65534 {install}", "must be root"),
            (f"{install} --prefix=/opt", "usage: install"),
            (f"dpkg -i /mnt/vipgossip_*.deb; trap 'dpkg -P vipgossip' EXIT; {install}",
             "upgrade that package, or remove it first"),
            ("mount -t tmpfs -o size=5m full /usr/local; "
             f"trap 'echo left: $(ls /usr/local).; umount /usr/local' EXIT; {install}", "left: .")):
        code, said = site.way.run(script)
        assert code != 0 and why in said, said
        assert site.way.inventory() == site.clean


@pytest.mark.parametrize("way", [ways.Tarball, ways.Rpm], ids=named)
def test_a_version_that_refuses_the_configuration_leaves_the_daemon_running(boot, way):
    site = boot(hosts.Debian, way)
    site.way.install()
    site.start("open.conf")
    engine = site.engine()
    site.sh("echo 'cluster = ' >/etc/vipgossip/vipgossip.conf")
    site.way.reinstall()
    assert site.engine() == engine
    site.wait_served("n1")


@pytest.mark.parametrize("way", PACKAGES, ids=named)
def test_the_optional_units_are_restarted_by_an_upgrade_and_stopped_by_a_removal(boot, way):
    site = boot(hosts.Debian, way)
    site.way.install()
    site.start("open.conf")
    site.sh("""ln -s /bin/true /etc/vipgossip/follow
        systemctl enable --now vipgossip-follow vipgossip-scripts.socket
        systemctl start vipgossip-scripts""")

    def pids():
        return set(site.sh("systemctl show -P MainPID vipgossip-follow vipgossip-scripts").split())

    before = pids()
    site.way.reinstall()
    assert len(before - {"0"}) == len(pids() - before - {"0"}) == 2
    site.wait_well()
    assert not site.purge()
    assert pids() == {"0"}


def has_boot_order(site):
    return ways.BOOT_ORDER in site.sh("systemctl show -P After vipgossipd").split() and (
        site.way.run(f"systemctl is-enabled {ways.BOOT_ORDER}") == (0, "enabled\n"))


@pytest.mark.parametrize("way", PACKAGES, ids=named)
def test_a_removal_deletes_the_watcher_and_only_a_purge_the_boot_order(boot, way):
    site = boot(hosts.Debian, way)
    site.way.install()
    site.start("open.conf")
    site.sh(f"{ways.WRITE_BOOT_ORDER}\n{ways.START_WATCHER}")
    site.way.remove()
    assert site.way.run("systemctl is-active vipgossip-migrate")[1] == "inactive\n"
    assert not [path for path in site.way.inventory() if "vipgossip-migrate" in path]
    site.way.install()
    assert has_boot_order(site)
    site.way.start()
    site.wait_well()
    assert not site.purge()
    assert site.sh(f"systemctl show -P LoadState {ways.BOOT_ORDER}") == "not-found\n"
    site.is_clean = True


@pytest.mark.parametrize("package", ["vipgossip_*.deb", "earlier.deb"])
def test_the_tarball_outlives_the_purge_of_a_deb_that_it_has_replaced(boot, package):
    site = boot(hosts.Debian, ways.Tarball)
    site.sh(f"dpkg -i /mnt/{package}")
    site.start("closed.conf")
    site.sh("""dpkg -r vipgossip; cd /tmp; tar -xf /mnt/*-linux-amd64.tar.gz
        vipgossip-*-amd64/install""")
    site.sh(ways.WRITE_BOOT_ORDER)
    site.sh("""dpkg -P vipgossip; systemctl is-enabled vipgossipd
        systemctl restart vipgossipd vipgossip-serve""")
    site.wait_well()
    assert has_boot_order(site)


@pytest.mark.parametrize(("way", "command"), [(ways.Deb, "dpkg -i /mnt/vipgossip_*.deb"),
                                              (ways.Rpm, "rpm -U --nosignature /mnt/vip*.rpm")],
                         ids=["deb", "rpm"])
def test_a_package_that_the_tarball_hides_says_how_to_run_it(boot, way, command):
    site = boot(hosts.Debian, way)
    ways.Tarball(site.host).install()
    site.start("open.conf")
    site.sh(ways.WRITE_BOOT_ORDER)
    [remedy] = re.findall(r"Remove it without purging, then run: (.*)", site.sh(f"{command} 2>&1"))
    site.sh(f"/usr/local/libexec/vipgossip/uninstall; {remedy}; systemctl is-enabled vipgossipd")
    site.sh("systemctl start vipgossip-serve")
    site.wait_well()
    assert site.sh(f"readlink {site.engine()}/exe").startswith("/usr/libexec/")
    assert has_boot_order(site)

# SPDX-License-Identifier: MIT
"""The README's quick start with packages, pasted as written on a clean Debian 12 and a clean
Debian 13, which get the same .deb. Run by `scripts/test --long deb`."""
import contextlib
import re
import shutil
import subprocess
import time

import pytest

from lab import artifacts, chroot, client, network, paths, quick_start, roots, systemd, watch
from lab.quick_start import VIP

pytestmark = pytest.mark.long
HEADING = "Quick start"
# The libraries that the package needs are missing; apt has to fetch them.
HOST = ["systemd", "systemd-sysv", "dbus", "libpam-systemd", "nftables", "iproute2",
        *quick_start.SSH]
ADDRESSES = {"node-1": "192.168.4.1", "node-2": "192.168.4.2"}
CLIENT = "192.168.4.200"
SUITES = {"node-1": "bookworm", "node-2": "trixie"}
FAILOVER_MS = 1000
FIREWALL = f"""#!/usr/sbin/nft -f
flush ruleset
table inet filter {{
    chain input {{
        type filter hook input priority filter; policy drop;
        iif lo accept
        ct state established,related accept
        meta l4proto {{ icmp, icmpv6 }} accept
        th dport {{ 22, {client.PORT} }} accept
    }}
}}
"""


def shape(status):
    """Drops what differs between runs: times, the version, and which of two equals holds."""
    status = re.sub(r"(\d+(\.\d+)? (us|ms|s|min) ?)+\b", "TIME ", status)
    return re.sub(r"vipgossipd [\d.]+|node-\d", "NAME", status).split()


def make_mirror(root, folder, mirror):
    """Stores the Debian packages that such a host lacks: the hosts reach no real mirror."""
    host = chroot.Chroot(root)
    try:
        roots.reach_mirror(host.root)
        host.share(folder)
        host.call("apt-get", "update")
        host.call("apt-get", "install", "-y", "--download-only", *folder.glob("*.deb"))
        mirror.mkdir()
        for package in (host.root / "var/cache/apt/archives").glob("*.deb"):
            shutil.copy(package, mirror / package.name.replace("%", ""))
    finally:
        host.close()
    with open(mirror / "Packages", "wb") as index:
        subprocess.run(["dpkg-scanpackages", "."], cwd=mirror, stdout=index,
                       stderr=subprocess.DEVNULL, check=True)


def firewall_command():
    text = (paths.ROOT / "docs/NETWORK.md").read_text()
    return re.search(r"`(nft insert .*?)`", text).group(1)


def boot(machine, name, key, mirror):
    """Boots with a closed firewall, and opens the port as the README's link says."""
    machine.host.ns.ip("address flush dev eth0 scope global",
                       f"address add {ADDRESSES[name]}/24 dev eth0")
    (machine.root / "etc/hostname").write_text(f"{name}\n")
    (machine.root / "etc/nftables.conf").write_text(FIREWALL)
    (machine.root / "etc/apt/sources.list").write_text("deb [trusted=yes] file:/srv/mirror ./\n")
    shutil.copytree(mirror, machine.root / "srv/mirror")
    quick_start.allow_ssh(machine.root, key, ADDRESSES)
    machine.boot()
    done = machine.call("sh", "-ec", f"systemctl start nftables; {firewall_command()}")
    assert done.returncode == 0, done.stdout


@pytest.fixture
def site(tmp_path):
    """The network, and both hosts with the .deb."""
    if reason := systemd.missing() or roots.missing():
        pytest.skip(reason)
    folder = tmp_path / "release"
    folder.mkdir()
    artifacts.deb(folder)
    key = quick_start.make_key(tmp_path)
    with contextlib.ExitStack() as stack:
        net = stack.enter_context(contextlib.closing(network.Network(2)))
        net.hosts[network.CLIENT].add_address(f"{CLIENT}/24")
        stack.enter_context(contextlib.closing(client.Services(net)))
        stack.enter_context(contextlib.closing(watch.Watch(net)))  # for the audit
        machines = []
        for (name, suite), host in zip(SUITES.items(), net.hosts.values()):
            root = roots.debian(HOST, suite)
            make_mirror(root, folder, tmp_path / suite)
            machine = stack.enter_context(contextlib.closing(systemd.Debian(host, root)))
            shutil.copytree(folder, machine.root / "root/release")
            boot(machine, name, key, tmp_path / suite)
            machines.append(machine)
        yield net, machines


def answers(net, during=lambda: None):
    """Returns what a client of the VIP sees in that time and in the next half second."""
    with contextlib.closing(client.Client(net, VIP)) as one:
        time.sleep(0.5)
        during()
        time.sleep(0.5)
        return one.stop()


def test_five_commands_and_two_minutes_give_a_vip_that_fails_over(site, capsys):
    net, (first, second) = site
    install, key, start, status = quick_start.blocks(HEADING)
    [example] = quick_start.blocks(HEADING, "")
    clock = quick_start.Stopwatch(install + key + start)
    for machine, commands in ((first, install), (second, install), (first, key), (first, start),
                              (second, start)):
        print(quick_start.paste(machine.init, commands))
    clock.lap("commands done")

    def shown():
        return quick_start.paste(second.init, f"{status.rstrip()} || :\n")

    try:
        clock.wait(lambda: answers(net).answered_by(), "client served")
        clock.wait(lambda: shape(shown()) == shape(example), "status as in the README")
    finally:
        print(shown())
    report = answers(net, lambda: quick_start.paste(first.init, "systemctl stop vipgossipd\n"))
    assert report.answered_by() == ["n1", "n2"]
    assert report.outage_ms < FAILOVER_MS + report.stall_ms_max, report.data
    clock.lap("failed over")
    with capsys.disabled():
        print(f"\nquick start with packages: {clock.report()}; outage {report.outage_ms:.0f} ms")

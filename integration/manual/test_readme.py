# SPDX-License-Identifier: MIT
"""The README's quick start with packages, pasted as written on a stock Debian 12 and a stock
Debian 13, which get the same .deb. Run by `scripts/test --long deb`."""
import contextlib
import re
import shlex
import shutil
import subprocess
import time

import pytest

from lab import answering, client, fresh, pages, paths, quick_start, stock
from lab.stock import VIP

pytestmark = pytest.mark.long
HEADING = "Quick start"
REPOSITORY = "http://127.0.0.1:8000/owner/name"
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


def firewall_command():
    text = (paths.ROOT / "docs/NETWORK.md").read_text()
    return re.search(r"`(nft insert .*?)`", text).group(1)


@pytest.fixture
def site():
    """Both hosts have a closed firewall, and have opened the port as the README's link says."""
    if reason := stock.missing():
        pytest.skip(reason)
    with stock.site(["wget"]) as one, contextlib.closing(client.Services(one.net)):
        for host in one.hosts:
            (host.root / "etc/nftables.conf").write_text(FIREWALL)
            host.paste(f"systemctl start nftables; {firewall_command()}\n"
                       "apt-get update && apt-get install -y wget\n")
        yield one


def commands_of_the_notes(folder):
    """Returns the lines with which the release's notes download and install the .deb."""
    for name in (stock.package().name, *stock.OTHER_RELEASE_FILES):
        (folder / name).touch()
    notes = subprocess.run([paths.ROOT / "scripts/release-notes", folder, REPOSITORY, "v1"],
                           capture_output=True, text=True, timeout=30, check=True).stdout
    return re.search(r"```sh\n(.*?)```", notes, re.S)[1]


def paste_beside_the_release(host, commands):
    path = f"/owner/name/releases/download/v1/{stock.package().name}"
    files = {path: (200, {}, stock.package().read_bytes())}
    with contextlib.closing(answering.Answering(8000, files, ns=host.host.ns)):
        host.paste(commands)


def assert_the_key_is_secret(host, block):
    key = host.read("/etc/vipgossip/cluster.key").strip()
    [line] = [line for line in block.splitlines(True) if key in line]
    # Without a PATH the line can start no program, so no process has the key in its arguments.
    host.paste(f"PATH=/nowhere\n{line}")
    assert key not in host.run("--no-pager", program="journalctl")
    assert host.call("runuser", "-u", stock.USER, "cat", "/etc/vipgossip/cluster.key").returncode


def answers(net, during=lambda: None):
    """Returns what a client of the VIP sees in that time and in the next half second."""
    with contextlib.closing(client.Client(net, VIP)) as one:
        time.sleep(0.5)
        during()
        time.sleep(0.5)
        return one.stop()


def test_one_block_on_each_host_gives_a_vip_that_fails_over(site, tmp_path, capsys):
    net, (first, second) = site.net, site.hosts
    # The first host gets the .deb that the README builds. The second follows a release's notes.
    [build] = quick_start.blocks(HEADING, "bash")
    assert shlex.split(build, comments=True) == ["scripts/package"]
    shutil.copy(stock.package(), first.home)
    paste_beside_the_release(second, commands_of_the_notes(tmp_path))
    status = quick_start.blocks(HEADING)[-1]
    example = stock.localize(*quick_start.blocks(HEADING, ""))
    block = site.make_block()
    clock = quick_start.Stopwatch(block)
    for host in site.hosts:
        print(host.paste(block))
    clock.lap("commands done")

    def shown():
        return second.paste(f"{status.rstrip()} || :\n")

    try:
        clock.wait(lambda: answers(net).answered_by(), "client served")
        clock.wait(lambda: shape(shown()) == shape(example), "status as in the README")
    finally:
        print(shown())
    site.assert_configured([VIP], [])
    report = answers(net, lambda: first.paste("systemctl stop vipgossipd\n"))
    assert report.answered_by() == ["n1", "n2"]
    assert report.outage_ms < FAILOVER_MS + report.stall_ms_max, report.data
    clock.lap("failed over")
    assert_the_key_is_secret(first, block)
    with capsys.disabled():
        print(f"\nquick start with packages: {clock.report()}; outage {report.outage_ms:.0f} ms")


def system_state(system):
    """Returns what the download of the build tools must leave alone."""
    return system.call("sh", "-c", "gcc --version; cmake --version; dpkg-query -W; "
                       "find /etc/apt /var/lib/apt/lists -type f -exec cksum {} + | sort")


def assert_done(done, code=0):
    assert done.returncode == code, done.stdout
    return done.stdout


@pytest.fixture(scope="module")
def builder():
    """A stock Debian 12, on which the README's command has built the .deb."""
    if reason := stock.missing():
        pytest.skip(reason)
    with contextlib.closing(fresh.System("bookworm")) as system:
        system.prepare()
        [build] = quick_start.blocks(HEADING, "bash")
        system.said = assert_done(system.as_root(build))
        yield system


def test_a_package_from_a_stock_debian_12_fails_over_on_12_and_13(builder, site):
    [package] = builder.root.glob("home/*/*/build-deb/*.deb")
    block = site.make_block()
    for host in site.hosts:
        shutil.copy(package, host.home)
        host.paste(block)
    holder, standby = site.roles(VIP)
    report = answers(site.net, lambda: holder.paste("systemctl stop vipgossipd\n"))
    assert report.answered_by() == [holder.host.name, standby.host.name]
    assert report.outage_ms < FAILOVER_MS + report.stall_ms_max, report.data
    assert re.search(r"Built with .* 16\.", builder.call(
        "sh", "-c", f"dpkg-deb --fsys-tarfile {fresh.TREE}/build-deb/*.deb | "
        "tar -xO ./usr/share/doc/vipgossip/changelog.gz | gunzip"))


def test_the_build_tools_can_be_removed_and_change_nothing_else(builder):
    assert assert_done(builder.as_root("scripts/install-deps build")) == ""
    assert_done(builder.as_root(re.search(r"To remove the tools, run: (.*)", builder.said)[1]))
    assert not list((builder.root / "opt").iterdir())
    before = system_state(builder)
    for command, needed in (("cmake -B build", "CMake 4.4"), ("scripts/package", "GCC 16")):
        refusal = assert_done(builder.as_user(command), 1)
        assert needed in refusal
    [remedy] = re.findall(r"^ +sudo (.*)", refusal, re.M)
    assert_done(builder.as_root(remedy))
    assert system_state(builder) == before
    # The manual's commands, as far as they configure the build.
    configure = pages.block("docs/INSTALL.md", "prefix=").partition(" && cmake --build")[0]
    assert "GNU 16." in assert_done(builder.as_user(configure))
    assert "needs GCC 16" in assert_done(builder.as_user(
        "CC=/usr/bin/gcc /opt/vipgossip-tools/bin/cmake -B build-old"), 1)

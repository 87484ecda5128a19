# SPDX-License-Identifier: MIT
"""The quick start of README.md: its commands are taken from there and pasted into the shells of
two hosts that have a systemd, an sshd and a firewall, and nothing of vipgossip. Run by
`scripts/test --long deb` for Debian 12, and by `scripts/test --long distributions` for 13."""
import contextlib
import re
import shutil
import subprocess
import time

import pytest

from lab import chroot, network, paths, roots, systemd, watch

pytestmark = pytest.mark.long
HOST = ["systemd", "systemd-sysv", "dbus", "libpam-systemd", "openssh-server", "openssh-client",
        "nftables", "iproute2"]
BUILD = "scripts/package\n"
STATUS = "ssh root@$two vipgossip status\n"
ADDRESS = "192.168.4.{}"
VIP = ADDRESS.format(3)
QUICK_SECONDS = 300
SETTLE_SECONDS = 30
# That of Debian, closed but for ssh.
FIREWALL = """#!/usr/sbin/nft -f
flush ruleset
table inet filter {
    chain input {
        type filter hook input priority filter; policy drop;
        iif lo accept
        ct state established,related accept
        meta l4proto { icmp, icmpv6 } accept
        tcp dport 22 accept
    }
}
"""


def quick_start():
    """The blocks of commands in their order, each with the messages that the text before it
    promises and whether it is for every host; and what is to be seen after the status."""
    text = (paths.ROOT / "README.md").read_text()
    section = re.search(r"^## Quick start\n(.*?)^## ", text, re.M | re.S).group(1)
    blocks = re.findall(r"(.*?)^```(\w*)\n(.*?)^```$", section, re.M | re.S)
    return ([(block, re.findall(r"says `(.*?)`", before), "on every host" in before)
             for before, kind, block in blocks if kind == "sh"],
            next(block for _, _, block in blocks if block.startswith("OK: ")))


def shape(status):
    """Without what differs from one moment, and from one release, to the next."""
    status = re.sub(r"\d+ (us|ms|s)\b", "TIME", status)
    return re.sub(r"vipgossipd [\d.]+", "vipgossipd", re.sub(r" +", " ", status)).strip()


class Node(systemd.Debian):
    """Root of the first one reaches the others by ssh."""

    def __init__(self, host, root, key):
        self.key = key
        super().__init__(host, root)

    def fill(self):
        super().fill()
        (self.root / "etc/nftables.conf").write_text(FIREWALL)
        wants = self.root / "etc/systemd/system/sysinit.target.wants"
        wants.mkdir(parents=True, exist_ok=True)
        (wants / "nftables.service").symlink_to("/lib/systemd/system/nftables.service")
        ssh = self.root / "root/.ssh"
        ssh.mkdir(mode=0o700, exist_ok=True)
        shutil.copy(self.key, ssh / "id_ed25519")
        shutil.copy(self.key.with_suffix(".pub"), ssh / "authorized_keys")
        (ssh / "config").write_text("StrictHostKeyChecking accept-new\n")

    def paste(self, commands):
        """Into a shell in the source: what reads its input there takes the next line away."""
        return subprocess.run(
            ["nsenter", "-t", str(self.init), "-m", "-p", "-u", "-i", "-n", "env", "-i",
             "HOME=/root", "PATH=/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL=C.UTF-8",
             "DEBIAN_FRONTEND=noninteractive", "sh", "-c", "cd /root/vipgossip && exec bash -e"],
            input=commands, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
            timeout=QUICK_SECONDS, check=False)


@pytest.fixture(params=["bookworm", "trixie"])
def built(request, tmp_path):
    """The source, where the command of the README has built the package for that release, and a
    root directory for its hosts."""
    for reason in (systemd.missing(), roots.missing()):
        if reason:
            pytest.skip(reason)
    if request.param == roots.SUITE:
        source = tmp_path / "vipgossip"
        chroot.copy_tree(source)
        subprocess.run(["sh", "-c", BUILD], cwd=source, check=True, timeout=900)
        yield source, roots.debian([*HOST, *roots.group("run")])
        return
    other = chroot.Chroot(roots.release(request.param, "demo", "package"))
    try:
        other.bring_tree()
        other.call("sh", "-c", f"cd /src && {BUILD}")
        libraries = other.call("/src/scripts/install-deps", "--list", "run").split()
        yield other.root / "src", roots.debian([*HOST, *libraries], request.param)
    finally:
        other.close()


@pytest.fixture
def hosts(built, tmp_path):
    """Both, booted, with the addresses of the README, and who watches them."""
    source, root = built
    key = tmp_path / "id"
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key], check=True,
                   timeout=30)
    with contextlib.ExitStack() as closers:
        net = network.Network(2, client=False)
        closers.callback(net.close)
        seen = watch.Watch(net)
        closers.callback(seen.close)
        nodes = []
        for number, host in enumerate(net.hosts.values(), 1):
            host.add_address(f"{ADDRESS.format(number)}/24")
            nodes.append(Node(host, root, key))
            closers.callback(nodes[-1].close)
        shutil.copytree(source, nodes[0].root / "root/vipgossip")
        (nodes[1].root / "root/vipgossip").mkdir()
        for node in nodes:
            node.boot()
        yield *nodes, seen


def paste_until(node, commands, wanted):
    """Again until that is to be seen, or time is up; the last answer."""
    deadline = time.monotonic() + SETTLE_SECONDS
    while True:
        done = node.paste(commands)
        if shape(done.stdout) == shape(wanted) or time.monotonic() > deadline:
            return done
        time.sleep(0.5)


def test_quick_start_works_as_written_in_less_than_five_minutes(hosts):
    first, second, seen = hosts
    ((addresses, *_), *blocks), wanted = quick_start()
    blocks.remove((BUILD, [], False))
    began = time.monotonic()
    for block, promised, is_for_all in blocks:
        if block == STATUS:
            done = paste_until(first, addresses + block, wanted)
            assert shape(done.stdout) == shape(wanted), done.stdout
        else:
            done = first.paste(addresses + block)
        if is_for_all:
            while "systemctl start" in block and not seen.holders(VIP):
                seen.wait(0.5)  # as a person would, before going to the next host
            assert second.paste(addresses + block).returncode == 0
        print(f"{time.monotonic() - began:.0f} s: {block}{done.stdout}")
        assert done.returncode == 0
        for message in promised:
            assert message in done.stdout
    while seen.holders(VIP) != {"n2"} and time.monotonic() - began < QUICK_SECONDS:
        seen.wait(0.5)
    assert seen.holders(VIP) == {"n2"}
    assert time.monotonic() - began < QUICK_SECONDS

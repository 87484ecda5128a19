# SPDX-License-Identifier: MIT
"""Hosts as a reader of the manual has them: a Debian with a user who has sudo and a password, no
login for root, no keys of the other hosts, and each package's own configuration. They are in
another network than the manual's examples."""
import atexit
import contextlib
import functools
import json
import pathlib
import re
import shutil
import subprocess
import tempfile
import time
from typing import Any, Callable, Iterator, Sequence

from lab import artifacts, chroot, network, quick_start, roots, systemd, watch

# The libraries that the package needs are missing; apt has to fetch them.
PACKAGES = ["systemd", "systemd-sysv", "dbus", "libpam-systemd", "nftables", "iproute2",
            "openssh-server", "openssh-client", "sudo", "python3"]
SUITES = ("bookworm", "trixie")
USER, PASSWORD = "admin", "not-a-secret"
KEY_PLACEHOLDER = "PASTE-THE-KEY-HERE"
PATIENCE = 120
# What scripts/release-notes expects beside the .deb.
OTHER_RELEASE_FILES = ("vipgossip-0-1.x86_64.rpm", "vipgossip-0-linux-amd64.tar.gz", "stack.yml",
                       "vipgossip-vipgossip-0.tar.gz")


def missing() -> str | None:
    """Returns why there can be no such hosts here, or None."""
    reason: str | None = systemd.missing() or roots.missing()
    return reason


def localize(text: str) -> str:
    """Replaces the addresses of the examples with those of the reader's network."""
    return text.replace("192.168.4.", network.V4.format(""))


VIP = localize(quick_start.VIP)


@functools.cache
def scratch() -> pathlib.Path:
    directory = tempfile.mkdtemp(prefix="vg-stock-")
    atexit.register(shutil.rmtree, directory)
    return pathlib.Path(directory)


@functools.cache
def package() -> pathlib.Path:
    return artifacts.deb(scratch())


@functools.cache
def mirror(suite: str, wanted: tuple[str, ...]) -> pathlib.Path:
    """Downloads what a host needs to install vipgossip and the wanted packages: the hosts reach no
    real mirror."""
    folder = pathlib.Path(tempfile.mkdtemp(dir=scratch()))
    folder.chmod(0o755)
    with contextlib.closing(chroot.Chroot(roots.debian(PACKAGES, suite))) as host:
        roots.reach_mirror(host.root)
        shutil.copy(package(), host.root / "tmp")
        host.call("apt-get", "update")
        host.call("apt-get", "install", "-y", "--download-only", f"/tmp/{package().name}", *wanted)
        for path in (host.root / "var/cache/apt/archives").glob("*.deb"):
            shutil.copy(path, folder / path.name.replace("%", ""))
    with open(folder / "Packages", "wb") as index:
        subprocess.run(["dpkg-scanpackages", "."], cwd=folder, stdout=index,
                       stderr=subprocess.DEVNULL, check=True)
    return folder


class Host(systemd.Debian):
    """Has nothing of vipgossip."""

    def __init__(self, host: network.Host, suite: str, wanted: Sequence[str]) -> None:
        self.hostname = host.name.replace("n", "node-")
        self.mirror = mirror(suite, tuple(wanted))
        super().__init__(host, roots.debian(PACKAGES, suite))
        self.home = self.root / "home" / USER

    def fill(self) -> None:
        etc = self.root / "etc"
        (etc / "hostname").write_text(f"{self.hostname}\n")
        (etc / "hosts").write_text(f"127.0.0.1 localhost\n127.0.1.1 {self.hostname}\n")
        # debootstrap has copied this machine's.
        (etc / "resolv.conf").write_text("nameserver 127.0.0.1\n")
        (etc / "apt/sources.list").write_text("deb [trusted=yes] file:/srv/mirror ./\n")
        shutil.copytree(self.mirror, self.root / "srv/mirror")
        askpass = self.root / "usr/local/bin/type-password"
        askpass.write_text(f"#!/bin/sh\necho {PASSWORD}\n")
        askpass.chmod(0o755)

    def boot(self) -> None:
        super().boot()
        done = self.call("sh", "-ec", f"useradd -m -G sudo -s /bin/bash {USER}; "
                         f"echo {USER}:{PASSWORD} | chpasswd")
        assert done.returncode == 0, done.stdout

    def cut_power(self, net: network.Network) -> None:
        """The host sends nothing more, not even a reset, and its kernel forgets the addresses."""
        net.isolate(self.host.name)
        self.kill()
        self.host.ns.ip("addr flush dev eth0 scope global", "neigh flush all")

    def power_on(self, net: network.Network) -> None:
        self.host.add_address(f"{self.host.v4}/16")
        self.host.add_address(f"{self.host.v6}/64")
        net.heal()
        super().boot()

    def allow_login(self, key: pathlib.Path) -> None:
        """Lets the owner of the key log in as the user."""
        public = key.with_suffix(".pub").read_text().strip()
        self.paste(f"install -d -m 700 -o {USER} .ssh\necho {public} >.ssh/authorized_keys\n")

    def paste(self, commands: str) -> str:
        """Pastes the commands after `sudo -s` in the user's home. Returns the output."""
        return quick_start.feed(self.init, [
            "/usr/sbin/runuser", "-l", USER, "-c",
            "SUDO_ASKPASS=/usr/local/bin/type-password sudo -A bash -eo pipefail"], commands)

    def follow(self, block: str) -> None:
        """Does what a block of a page says. A first line `# PATH` makes it that whole file, and
        `# append to PATH` an addition; any other block is pasted."""
        if found := re.match(r"# (append to )?(/\S+)\n", block):
            redirection = ">>" if found[1] else ">"
            block = f"cat {redirection}{found[2]} <<'END'\n{block}END\n"
        self.paste(block)

    def read(self, path: str) -> str:
        text: str = (self.root / path.lstrip("/")).read_text()
        return text

    def status(self) -> Any:
        done = self.call("vipgossip", "status", "--json")
        return json.loads(done.stdout) if done.returncode < 3 else None

    def confinement(self, unit: str) -> set[tuple[str, str, str]]:
        """Returns the name, user and root directory of each process of the unit."""
        listing = self.call("sh", "-c", f"""
            for p in $(grep -ls '/{unit}.service$' /proc/[0-9]*/cgroup | cut -d/ -f3); do
                echo $(cat /proc/$p/comm) $(stat -c %U /proc/$p/) $(readlink /proc/$p/root)
            done 2>/dev/null""").stdout
        return set(re.findall(r"^(\S+) (\S+) (\S+)$", listing, re.M))

    def log(self, unit: str) -> str:
        text: str = self.run("-u", unit, "-o", "cat", "--no-pager", program="journalctl")
        return text


class Site:
    """Booted hosts node-1, node-2 and so on, and a client. The first two are the pair."""

    def __init__(self, net: network.Network, observer: watch.Watch, hosts: list[Host]) -> None:
        self.net, self.watch, self.hosts = net, observer, hosts
        self.pair = hosts[:2]
        self.client = net.hosts[network.CLIENT]

    def make_block(self) -> str:
        """Returns the quick start's block for each host, with a new key and the reader's VIP."""
        key, block, _ = quick_start.blocks("Quick start")
        assert block.count(KEY_PLACEHOLDER) == 1
        return localize(block).replace(KEY_PLACEHOLDER, self.pair[0].paste(key).strip())

    def quick_start(self) -> None:
        block = self.make_block()
        for host in self.pair:
            shutil.copy(package(), host.home)
            host.paste(block)

    def follow(self, *blocks: str) -> None:
        """Follows the blocks of a page on one host of the pair, and then on the other."""
        for host in self.pair:
            for block in blocks:
                host.follow(localize(block))

    def wait(self, condition: Callable[[], object], what: str) -> None:
        deadline = time.monotonic() + PATIENCE
        while not condition():
            assert time.monotonic() < deadline, "\n".join(
                [f"still not: {what}", *(host.call("vipgossip", "status").stdout + host.journal()
                                         for host in self.pair)])
            self.watch.wait(0.3)

    def holders(self, address: str) -> list[Host]:
        return [host for host in self.hosts if host.host.name in self.watch.holders(address)]

    def roles(self, address: str) -> list[Host]:
        """Waits until all is well. Returns the holder of the address, and the other host."""
        def is_well(view: Any) -> bool:
            return bool(view and view["status"] == "ok" and not view["starting"]
                        and len(view["nodes"]) == 2)

        self.wait(lambda: all(is_well(host.status()) for host in self.pair)
                  and len(self.holders(address)) == 1, f"status is OK, and a host has {address}")
        return sorted(self.pair, key=lambda host: host not in self.holders(address))

    def assert_configured(self, addresses: list[str], checks: list[str]) -> None:
        """Both daemons run with exactly these addresses and checks."""
        for host in self.pair:
            view = host.status()
            assert [address.partition("/")[0] for vip in view["vips"]
                    for address in vip["addresses"]] == addresses
            assert [check["name"] for check in view["checks"]] == checks


@contextlib.contextmanager
def site(wanted: Sequence[str] = (), suites: Sequence[str] = SUITES) -> Iterator[Site]:
    """Boots one host for each suite. Their apt can install the wanted packages."""
    with contextlib.ExitStack() as stack:
        net = stack.enter_context(contextlib.closing(network.Network(len(suites))))
        observer = stack.enter_context(contextlib.closing(watch.Watch(net)))
        hosts = []
        for suite, host in zip(suites, net.hosts.values()):
            hosts.append(stack.enter_context(contextlib.closing(Host(host, suite, wanted))))
            hosts[-1].boot()
        yield Site(net, observer, hosts)

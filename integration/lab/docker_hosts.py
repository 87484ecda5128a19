# SPDX-License-Identifier: MIT
"""Debian hosts with a systemd and a Docker engine of their own, booted by systemd-nspawn in the
namespaces of a laboratory network. node-N has the address 192.168.4.N of the documents, but for
.3, which is their VIP."""
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import time
from typing import Callable, Optional, Sequence, TypeVar

from lab import artifacts, audit, network, roots

VIP = "192.168.4.3"
CLIENT_ADDRESS = "192.168.4.200"
ADDRESSES = ("192.168.4.1", "192.168.4.2", "192.168.4.5", "192.168.4.6")
PACKAGES = ["systemd", "systemd-sysv", "dbus", "iproute2", "iptables", "nftables", "procps",
            "docker.io", "busybox-static"]
# Debian 12 has Docker 20.10. Debian testing has 28 or later, with the client in its own package.
NEWER_SUITE, NEWER_PACKAGES = "testing", ["docker-cli"]
# An update of stack.yml takes 40 s for each node, and a minute at the end.
PATIENCE_SECONDS = 300
COMMAND_SECONDS = 900
# The daemon's container in the stack. During an update there are two.
TASK = "$(docker ps -q -f name=vipgossip_vipgossip | head -n 1)"
# cgroup2 has to be the only hierarchy, as on Debian, also where this machine has others.
BOOT = """
at=$1 lower=$2 group=$3 net=$4 name=$5
echo $$ >"$group/cgroup.procs"
mount -t cgroup2 none /sys/fs/cgroup
mount -t overlay overlay -o "lowerdir=$lower,upperdir=$at/upper,workdir=$at/work" "$at/root"
echo "$name" >"$at/root/etc/hostname"
echo "127.0.0.1 localhost $name" >"$at/root/etc/hosts"
: >"$at/root/etc/resolv.conf"
: >"$at/root/etc/machine-id"
rm -f "$at/root/var/lib/dbus/machine-id" "$at/root/etc/docker/key.json"
exec systemd-nspawn -q -b -D "$at/root" -M "$net" --hostname="$name" --register=no --keep-unit \
    --network-namespace-path="/run/netns/$net" --capability=all --resolv-conf=off --console=pipe \
    --bind="$at/docker:/var/lib/docker" --system-call-filter="@keyring bpf \
landlock_create_ruleset landlock_add_rule landlock_restrict_self"
"""
# Answers with the name of its host. It needs a moment to listen, and ends at once: the worst case
# for a VIP. It is named as the image in stack.yml, so that no registry is asked.
PROXY_IMAGE = """mkdir -p proxy/bin proxy/www; cp /bin/busybox proxy/bin
hostname >proxy/www/index.html
printf '%s\\n' '#!/bin/busybox sh' 'trap exit TERM' 'sleep 0.3; httpd -f -h /www & wait' >proxy/go
chmod +x proxy/go; tar -C proxy -c . | docker import -c 'CMD ["/go"]' - localhost:0/proxy"""
PROXY = """docker service create -q --no-resolve-image --name {} --mode global \
    --publish mode=host,published=80,target=80 localhost:0/proxy"""
Result = TypeVar("Result")


def cgroups() -> Optional[pathlib.Path]:
    found = subprocess.getoutput("findmnt -n -o TARGET -t cgroup2").split()
    return pathlib.Path(found[0]) if found else None


def missing() -> Optional[str]:
    """Why there can be no such hosts, or None."""
    if shutil.which("systemd-nspawn") is None:
        return "systemd-nspawn is not installed"
    return "no cgroup2" if cgroups() is None else roots.missing()


def debian(packages: Sequence[str], suite: str) -> pathlib.Path:
    """The root directory of a host. Raises RuntimeError if debootstrap cannot make it."""
    newer = NEWER_PACKAGES if suite == NEWER_SUITE else []
    return pathlib.Path(roots.debian([*PACKAGES, *newer, *packages], suite))


def until(predicate: Callable[[], Result], what: str) -> Result:
    deadline = time.monotonic() + PATIENCE_SECONDS
    while not (result := predicate()):
        assert time.monotonic() < deadline, f"after {PATIENCE_SECONDS} s still not: {what}"
        time.sleep(0.5)
    return result


class Host:
    def __init__(self, host: network.Host, name: str, address: str, at: pathlib.Path,
                 lower: pathlib.Path) -> None:
        self.host, self.name, self.address, self.at, self.lower = host, name, address, at, lower
        self.group = (cgroups() or at) / host.ns.name
        self.process: Optional[subprocess.Popen[bytes]] = None
        self.crashes = audit.container_logs(name, at / "docker")
        host.ns.ip("address flush dev eth0 scope global", f"address add {address}/24 dev eth0")
        for part in ("upper", "work", "root", "docker"):
            (at / part).mkdir(parents=True)

    def boot(self) -> None:
        self.group.mkdir()
        with (self.at / "log").open("ab") as log:
            self.process = subprocess.Popen(
                ["unshare", "--mount", "sh", "-ec", BOOT, "sh", self.at, self.lower, self.group,
                 self.host.ns.name, self.name], stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                start_new_session=True,
                env={**os.environ, "SYSTEMD_NSPAWN_API_VFS_WRITABLE": "network"})
        until(lambda: self.sh("systemctl is-active docker", check=False) == "active",
              f"Docker runs on {self.name}")
        audit.enroll(self.crashes)

    def init(self) -> int:
        assert self.process is not None and self.process.poll() is None, \
            (self.at / "log").read_text(errors="replace")
        return next(network.children(self.process.pid), 0)

    def root(self) -> pathlib.Path:
        return pathlib.Path(f"/proc/{self.init()}/root")

    def sh(self, line: str, stdin: bytes = b"", check: bool = True) -> str:
        """Runs a line of shell as root, in its home; returns what it printed."""
        done = subprocess.run(
            ["nsenter", "-t", str(self.init()), "-a", "-r", "-w", "env", "-i", "HOME=/root",
             "PATH=/usr/local/bin:/usr/sbin:/usr/bin", "bash", "-ec", f"cd; {line}"],
            input=stdin, capture_output=True, timeout=COMMAND_SECONDS, check=False)
        assert not check or done.returncode == 0, f"{self.name}: {line}: {done.stderr!r}"
        return done.stdout.decode(errors="replace").strip()

    def holds(self) -> bool:
        return self.process is not None and bool(self.host.ns.json("address", "show", "to", VIP))

    def registries_asked(self) -> set[str]:
        """These hosts can reach none, so dockerd logs each attempt to pull."""
        return set(re.findall(r"https?://([^/ ]+)/v2/", self.sh("journalctl -u docker")))

    def dockerd_seconds(self) -> float:
        """The processor time that dockerd has used."""
        fields = self.sh("cat /proc/$(systemctl show -P MainPID docker)/stat").split()
        return (int(fields[13]) + int(fields[14])) / os.sysconf("SC_CLK_TCK")

    def power_off(self) -> None:
        """Ends every process at once, without a word on the network."""
        if self.process is None:
            return
        audit.release(self.crashes)
        self.host.ns.ip("link set eth0 down")
        (self.group / "cgroup.kill").write_text("1")
        self.process.wait(30)
        self.process = None
        until(lambda: "populated 0" in (self.group / "cgroup.events").read_text(), "all have ended")
        for path, _, _ in os.walk(self.group, topdown=False):
            os.rmdir(path)


class Hosts:
    """Some hosts, which may have more Debian packages, and a client."""

    def __init__(self, count: int, packages: Sequence[str] = (), suite: str = roots.SUITE) -> None:
        lower = debian(packages, suite)
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="vg-hosts-", dir="/var/tmp"))
        self.net = network.Network(count)
        self.client = self.net.hosts[network.CLIENT]
        self.client.add_address(f"{CLIENT_ADDRESS}/24")
        self.all = [Host(self.net.hosts[f"n{number}"], f"node-{number}", address,
                         self.directory / str(number), lower)
                    for number, address in enumerate(ADDRESSES[:count], 1)]

    def boot(self) -> None:
        """Boots each host, and loads the image `vipgossip` there."""
        archive = artifacts.image(self.directory).read_bytes()
        for host in self.all:
            host.boot()
            host.sh("docker load", archive)

    def join(self, host: Host, role: str = "manager") -> None:
        """The first host makes the swarm."""
        first = self.all[0]
        if host is first:
            first.sh(f"docker swarm init --advertise-addr {first.address}")
            return
        token = first.sh(f"docker swarm join-token -q {role}")
        host.sh(f"docker swarm join --advertise-addr {host.address} --token {token} "
                f"{first.address}")

    def holder(self) -> Host:
        """Waits until exactly one host has the VIP."""
        def one() -> Optional[Host]:
            holders = [host for host in self.all if host.holds()]
            return holders[0] if len(holders) == 1 else None
        found = until(one, "one host holds the VIP")
        assert found is not None
        return found

    def close(self) -> None:
        for host in self.all:
            host.power_off()
        self.net.close()
        shutil.rmtree(self.directory, ignore_errors=True)

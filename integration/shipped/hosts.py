# SPDX-License-Identifier: MIT
"""Hosts on this machine's kernel. Each takes the place of a host of the laboratory, and sees the
files of the test, but not the checkout, in its directory `shared`."""
import os
import pathlib
import shutil
import subprocess
import time

from lab import chroot, engine, netns, network, roots, systemd
from shipped import unpacked

PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
SYSTEM = ["systemd", "systemd-sysv", "dbus", "iproute2", "nftables", "rpm"]
SECONDS = 600


def named(name: str) -> list[str]:
    """Returns the words that run a command under this host name."""
    return ["unshare", "--uts", "sh", "-c", 'hostname "$0" && exec "$@"', name]


class Host:
    architecture = "amd64"
    shared = "/mnt"
    certificates = "/etc/ssl/certs/ca-certificates.crt"

    def run(self, script: str) -> tuple[int, str]:
        """Runs shell commands as root until one fails. Returns the exit code and all output."""
        done = subprocess.run(
            [*self.enter(), "env", "-i", f"PATH={PATH}", "HOME=/root", "sh", "-ec", script],
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
            timeout=SECONDS, check=False)
        return done.returncode, done.stdout

    def sh(self, script: str) -> str:
        began = time.monotonic()
        code, output = self.run(script)
        print(f"{time.monotonic() - began:5.1f} s  {script.splitlines()[0]}", flush=True)
        assert code == 0, f"{script}\nexit {code}:\n{output}"
        return output

    def enter(self) -> list[str]:
        raise NotImplementedError

    def close(self) -> None:
        raise NotImplementedError


class Debian(Host):
    """A Debian that systemd has booted, with the libraries that the .deb depends on."""

    def __init__(self, place: network.Host, files: pathlib.Path) -> None:
        self.machine = systemd.Debian(place, self.root())
        try:
            shutil.copytree(files, self.machine.root / "mnt", dirs_exist_ok=True)
            self.machine.boot()
        except BaseException:
            self.close()
            raise

    def root(self) -> pathlib.Path:
        return roots.debian([*SYSTEM, *roots.group("run")])

    def enter(self) -> list[str]:
        return ["nsenter", "-t", str(self.machine.init), "-m", "-p", "-u", "-i", "-n"]

    def close(self) -> None:
        self.machine.close()


class Debian13WithLibraries(Debian):
    """Newer versions of the libraries, some of them in packages with other names."""

    def root(self) -> pathlib.Path:
        return roots.debian([*SYSTEM, *roots.libraries("trixie")], "trixie")


class Debian13(Debian):
    """A newer glibc and systemd, without the libraries. Each lookup of a user or a host asks a
    module of this system first, which the bundled glibc then tries to load."""

    suite = "trixie"

    def __init__(self, place: network.Host, files: pathlib.Path) -> None:
        super().__init__(place, files)
        (self.machine.root / "etc/nsswitch.conf").write_text(
            "passwd: systemd files\ngroup: systemd files\nhosts: myhostname files dns\n")

    def root(self) -> pathlib.Path:
        return roots.debian([*SYSTEM, "libnss-systemd", "libnss-myhostname"], self.suite)


class Debian11(Debian13):
    """The same with an older glibc and systemd."""

    suite = "bullseye"


class Musl(Host):
    """Only musl and busybox, as on Alpine. The CA certificates are where RHEL has them."""

    certificates = "/etc/pki/tls/certs/ca-bundle.crt"

    def __init__(self, place: network.Host, files: pathlib.Path) -> None:
        self.place = place
        lower = unpacked.root("amd64", ["musl", "busybox-static"])
        for name in ("proc", "sys", "dev", "run", "tmp"):
            (lower / name).mkdir(exist_ok=True)
        self.chroot = chroot.Chroot(lower)
        root = self.chroot.root
        shutil.copytree(files, root / "mnt")
        (root / "etc/passwd").write_text("root:x:0:0::/root:/bin/sh\n")
        (root / "etc/group").write_text("root:x:0:\n")
        self.chroot.call("/bin/busybox", "--install", "-s", "/bin")

    def enter(self) -> list[str]:
        return self.place.ns.command(*named(self.place.name), *self.chroot.command())

    def close(self) -> None:
        netns.empty(self.place.ns.name)
        self.chroot.close()


class Docker(Host):
    """A Docker engine. Commands run on this machine, in the network of the host."""

    def __init__(self, place: network.Host, files: pathlib.Path) -> None:
        self.place = place
        self.shared = str(files)
        self.engine = engine.Engine(place)
        try:
            self.engine.start()
        except BaseException:
            self.close()
            raise

    def run(self, script: str) -> tuple[int, str]:
        return super().run(f"export DOCKER_HOST=unix://{self.engine.socket}\n"
                           f"PATH={os.path.dirname(engine.DOCKER)}:$PATH\n{script}")

    def enter(self) -> list[str]:
        return self.place.ns.command()

    def close(self) -> None:
        self.engine.close()

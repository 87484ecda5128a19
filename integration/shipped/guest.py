# SPDX-License-Identifier: MIT
"""Debian 12 for an ARM processor, with its own kernel and systemd, under qemu-system."""
import base64
import os
import pathlib
import re
import select
import shutil
import subprocess
import tempfile
import time

from lab import netns, network, roots
from shipped import hosts, unpacked

PACKAGES = ["?essential", "mawk", "kmod", "passwd", "busybox-static", "docker.io", "apparmor",
            *hosts.SYSTEM]
# Nothing here uses these files, and an emulated processor needs many seconds just to list them.
BULK = ["usr/share/doc/*", "usr/share/locale/*", "usr/share/man/*/*", "usr/share/perl/*",
        "usr/lib/linux-image-*", "usr/lib/*/gconv", "usr/lib/*/perl"]
MODULES = ["virtio_mmio", "virtio_blk", "virtio_net", "crc32c_generic", "ext4", "9pnet_virtio",
           "9p"]
# Does what the packages' own scripts would have done, then starts systemd.
INIT = """#!/bin/busybox sh
/bin/busybox --install -s /bin
mount -t devtmpfs dev /dev
for module in /modules/*; do insmod "$module"; done
mount -t ext4 /dev/vda /root
mount -t 9p -o ro,trans=virtio,version=9p2000.L,msize=512000 shared /root/mnt
cd /root
cp usr/share/base-passwd/passwd.master etc/passwd
cp usr/share/base-passwd/group.master etc/group
ln -s mawk usr/bin/awk
mkdir -p usr/local
touch etc/machine-id etc/shadow etc/gshadow
# dpkg knows no other package here, so a purge would remove these directories if they were empty.
touch usr/share/doc/.keep usr/share/man/man5/.keep usr/share/man/man8/.keep
chroot . /bin/systemd-sysusers
rm -r lib/systemd/system-generators # not needed here, and slow at each daemon-reload
cp /shell.service etc/systemd/system
exec switch_root /root /lib/systemd/systemd
"""
SHELL = """[Unit]
Wants=basic.target dbus.service
After=basic.target
[Service]
ExecStart=/bin/sh -c 'stty raw -echo; echo READY; exec sh +i 2>/dev/null'
StandardInput=tty
TTYPath=/dev/ttyAMA0
"""
# With norandmaps, qemu translates a library once and not for each process.
COMMAND_LINE = ("console=ttyAMA0 loglevel=1 panic=-1 mitigations=off norandmaps init_on_alloc=0 "
                "audit=0 systemd.show_status=0 systemd.hostname=n1 "
                "systemd.unit=shell.service systemd.default_timeout_start_sec=600 "
                "systemd.condition-needs-update=0 systemd.condition-first-boot=0")


def disk(root: pathlib.Path) -> pathlib.Path:
    """Returns a disk image of the root, which is made once and kept."""
    image = root.with_suffix(".ext4")
    if not image.exists():
        netns.run("depmod", "-b", str(root), kernel_version(root), timeout=hosts.SECONDS)
        (root / "mnt").mkdir(exist_ok=True)
        netns.run("sh", "-c", f'cd "$0" && rm -rf {" ".join(BULK)}', str(root),
                  timeout=hosts.SECONDS)
        draft = root.with_suffix(".ext4-draft")
        netns.run("mke2fs", "-q", "-F", "-t", "ext4", "-d", str(root), str(draft), "3G",
                  timeout=hosts.SECONDS)
        draft.rename(image)
    return image


def kernel_version(root: pathlib.Path) -> str:
    return next((root / "lib/modules").iterdir()).name


def write_initramfs(root: pathlib.Path, target: pathlib.Path) -> None:
    first = target.with_suffix(".d")
    for name in ("bin", "dev", "modules", "root"):
        (first / name).mkdir(parents=True)
    shutil.copy(root / "bin/busybox", first / "bin")
    needed = netns.run("modprobe", "-d", str(root), "-S", kernel_version(root), "--show-depends",
                       "-a", *MODULES)
    for number, module in enumerate(dict.fromkeys(re.findall(r"^insmod (\S+)", needed, re.M))):
        shutil.copy(module, first / f"modules/{number:02}.ko")
    (first / "shell.service").write_text(SHELL)
    (first / "init").write_text(INIT)
    (first / "init").chmod(0o755)
    netns.run("sh", "-c", 'cd "$0" && find . | cpio -o -H newc >"$1"', str(first), str(target))


class Arm64(hosts.Host):
    """Takes commands on its serial port. What it writes to its disk is discarded."""

    architecture = "arm64"
    kernel = "linux-image-arm64"
    machine = ["qemu-system-aarch64", "-M", "virt", "-cpu", "cortex-a72"]

    def __init__(self, place: network.Host, files: pathlib.Path) -> None:
        root = unpacked.root(self.architecture, [self.kernel, *PACKAGES, *roots.group("run")])
        image = disk(root)
        self.directory = tempfile.TemporaryDirectory(prefix="vg-guest-")
        initramfs = pathlib.Path(self.directory.name, "initramfs")
        write_initramfs(root, initramfs)
        port = place.name
        place.switch.ip(f"link delete {port}", f"tuntap add {port} mode tap",
                        f"link set {port} master br0 up")
        self.process = subprocess.Popen(place.switch.command(
            *self.machine, "-m", "1024", "-nodefaults", "-no-user-config", "-display", "none",
            "-no-reboot", "-serial", "stdio", "-append", COMMAND_LINE, "-initrd", initramfs,
            "-kernel", root / f"boot/vmlinuz-{kernel_version(root)}",
            "-drive", f"if=none,id=disk,file={image},format=raw,snapshot=on",
            "-device", "virtio-blk-device,drive=disk",
            "-netdev", f"tap,id=net,ifname={port},script=no,downscript=no",
            "-device", f"virtio-net-device,netdev=net,mac={place.mac}",
            "-fsdev", f"local,id=files,path={files},readonly=on,security_model=none",
            "-device", "virtio-9p-device,fsdev=files,mount_tag=shared"),
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0)
        try:
            self.expect(r"READY\n")
            self.sh(f"ip link set eth0 up; ip address add {place.v4}/16 dev eth0")
        except BaseException:
            self.close()
            raise

    def expect(self, pattern: str) -> re.Match[str]:
        assert self.process.stdout is not None
        output, text, deadline = b"", "", time.monotonic() + hosts.SECONDS
        while (found := re.search(pattern, text, re.S)) is None:
            ready, _, _ = select.select([self.process.stdout], [], [],
                                        max(0, deadline - time.monotonic()))
            more = os.read(self.process.stdout.fileno(), 65536) if ready else b""
            assert more, f"the guest has ended or hangs; its last output:\n{text[-3000:]}"
            output += more
            text = output.decode(errors="replace")  # a read may end within a character
        return found

    def run(self, script: str) -> tuple[int, str]:
        assert self.process.stdin is not None
        encoded = base64.b64encode(script.encode()).decode()
        self.process.stdin.write(
            f'PATH={hosts.PATH} HOME=/root sh -ec "$(echo {encoded} | base64 -d)" </dev/null '
            '>/run/said 2>&1; code=$?; echo "<<<"; cat /run/said; rm /run/said; echo ">>>$code"\n'
            .encode())
        found = self.expect(r"<<<\n(.*)>>>(\d+)\n")
        return int(found[2]), found[1]

    def close(self) -> None:
        self.process.kill()
        self.process.communicate()
        self.directory.cleanup()


class Armhf(Arm64):
    architecture = "armhf"
    kernel = "linux-image-armmp-lpae"
    machine = ["qemu-system-arm", "-M", "virt", "-cpu", "cortex-a15"]

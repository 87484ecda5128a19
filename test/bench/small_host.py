# SPDX-License-Identifier: MIT
"""A virtual machine with little memory and a slow disk, which takes the place of a host of the
lab. Its programs run from that disk, so the kernel must read them again after dropping them."""
import contextlib
import os
import pathlib
import re
import shutil
import signal
import socket
import subprocess
import time
from typing import Iterable, Iterator

from lab import netns, network, paths

MEMORY_MIB = 512
DISK_MB_PER_S = 20  # scripts/guest sets this
SHELL_PORT = 2
ECHO_PORT = 7
BOOT_SECONDS = 300
COMMAND_SECONDS = 300
OFF_SECONDS = 15
DONE = "--done--"

# The queue is as short as an SD card's.
BOOT = """
modprobe -a virtio_blk virtio_net crc32c_generic ext4 nf_tables
echo mq-deadline >/sys/block/vda/queue/scheduler
echo 8 >/sys/block/vda/queue/nr_requests
mount /dev/vda /mnt
for at in dev proc sys; do mount --bind /$at /mnt/$at; done
mount -t tmpfs run /mnt/run
ip link set eth0 up
ip address add {address}/16 dev eth0
ip route add default via {gateway}
ulimit -l 8192
exec chroot /mnt /bin/busybox sh -c 'busybox --install -s /bin; cd /
    nc -ll -p {echo} -e cat 2>/dev/null &
    exec nc -l -p {shell} -e sh'
"""


def make_disk(image: pathlib.Path, programs: Iterable[str], files: pathlib.Path) -> None:
    """The programs, their libraries and the directory `files` keep their paths."""
    root = image.with_suffix(".d")
    for name in ("bin", "dev", "etc", "proc", "run", "sys"):
        (root / name).mkdir(parents=True)
    shutil.copy("/bin/busybox", root / "bin")
    (root / "etc/passwd").write_text("root:x:0:0::/:/bin/sh\n", encoding="ascii")
    programs = list(programs)
    libraries = set(re.findall(r"(/\S+) \(0x", netns.run("ldd", *programs)))
    for path in (*programs, *libraries):
        (root / path[1:]).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(path, root / path[1:])
    shutil.copytree(files, root / files.relative_to("/"))
    netns.run("mke2fs", "-q", "-t", "ext4", "-E", "lazy_itable_init=0", "-d", str(root),
              str(image), "2G")


class SmallHost:
    """Boots on the port of `place`, whose namespace is then unused. It runs an echo service."""

    def __init__(self, net: network.Network, place: network.Host, image: pathlib.Path) -> None:
        client = net.hosts[network.CLIENT]
        net.switch.ip(f"link delete {place.name}", f"tuntap add {place.name} mode tap",
                      f"link set {place.name} master br0 up")
        boot = BOOT.format(address=place.v4, gateway=client.v4, echo=ECHO_PORT, shell=SHELL_PORT)
        self.process = subprocess.Popen(
            [paths.ROOT / "scripts/guest", "--minutes", "20", "--memory", str(MEMORY_MIB),
             "--disk", image, "--tap", f"{net.switch.name}/{place.name}", "sh", "-ec", boot],
            stdin=subprocess.DEVNULL, start_new_session=True)
        try:
            self.shell = self.connect(client.ns, place.v4)
        except BaseException:
            self.kill()
            raise
        self.output = self.shell.makefile(encoding="utf-8", errors="replace")

    def connect(self, ns: netns.Netns, address: str) -> socket.socket:
        deadline = time.monotonic() + BOOT_SECONDS
        while self.process.poll() is None and time.monotonic() < deadline:
            with ns.inside(), contextlib.suppress(OSError):
                return socket.create_connection((address, SHELL_PORT), COMMAND_SECONDS)
            time.sleep(0.5)
        raise TimeoutError("the virtual machine has not started")

    def lines(self, command: str) -> Iterator[str]:
        """Runs a line of shell, and yields its output as it comes."""
        self.shell.sendall(f"{{ {command}\n}} </dev/null 2>&1; echo {DONE}\n".encode())
        for line in self.output:
            if line.rstrip().endswith(DONE):
                return
            yield line
        raise ConnectionError(f"the virtual machine has ended during: {command}")

    def run(self, command: str) -> str:
        return "".join(self.lines(command))

    def close(self) -> None:
        """The machine switches itself off when its shell ends."""
        with contextlib.suppress(OSError, subprocess.TimeoutExpired):
            self.shell.shutdown(socket.SHUT_WR)
            self.process.wait(OFF_SECONDS)
        self.kill()

    def kill(self) -> None:
        if self.process.poll() is None:
            os.killpg(self.process.pid, signal.SIGTERM)
            self.process.wait()

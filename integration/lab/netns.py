# SPDX-License-Identifier: MIT
"""Network namespaces: made, entered, emptied of processes, removed."""
import contextlib
import ctypes
import fcntl
import functools
import json
import os
import pathlib
import re
import signal
import socket
import struct
import subprocess
import time

RUN = pathlib.Path("/run/netns")
CLONE_NEWNET = 0x40000000
PR_SET_CHILD_SUBREAPER = 36
SIOCGIFHWADDR = 0x8927
SYSCTLS = pathlib.Path(__file__).with_name("sysctls.txt")
NAME = re.compile(r"vg-(\d+)-.*")
LIBC = ctypes.CDLL(None, use_errno=True)
# What scripts/test has found: "all", "namespaces" (as root of a user namespace) or "none".
PRIVILEGES = os.environ.get("VG_PRIVILEGES", "all")


def run(*command, stdin=None, check=True, timeout=30):
    """Runs a command to its end; its standard output. What it complained about is in the error."""
    done = subprocess.run(command, input=stdin, capture_output=True, text=True, timeout=timeout,
                          check=False)
    if check and done.returncode != 0:
        raise RuntimeError(f"{' '.join(command)}: exit {done.returncode}: {done.stderr.strip()}")
    return done.stdout


def batch(verb, names, *options, **checked):
    """ip(8) starts once for all of them: each program that starts costs every test its time."""
    run("ip", *options, "-batch", "-", stdin="".join(f"netns {verb} {name}\n" for name in names),
        **checked)


@functools.cache
def default_sysctls() -> dict[str, bytes]:
    """Maps each path to its contents. An older kernel lacks some."""
    rows = [line.split() for line in SYSCTLS.read_text("ascii").splitlines() if line[0] != "#"]
    values = {f"/proc/sys/net/{family}/conf/{interface}/{name}": f"{value}\n".encode()
              for family, name, value in rows for interface in ("all", "default")}
    return {path: value for path, value in values.items() if os.path.exists(path)}


def reset_sysctls() -> None:
    """Writes only what differs, because a write may wait for a lock of all namespaces."""
    for path, value in default_sysctls().items():
        with open(path, "r+b", buffering=0) as file:
            if file.read(64) != value:
                os.pwrite(file.fileno(), value, 0)


def make(names):
    """Network namespaces of these names, with none of the host's settings."""
    batch("add", names)
    spaces = [Netns(name, is_new=False) for name in names]
    for ns in spaces:
        with ns.inside():
            reset_sysctls()
    return spaces


class Netns:
    """One network namespace, by its name below /run/netns."""

    def __init__(self, name, is_new=True):
        self.name = name
        if is_new:
            make([name])

    def command(self, *command):
        """The command line that runs `command` inside. nsenter becomes it: the pid is its own."""
        return ["nsenter", f"--net={RUN / self.name}", *command]

    def run(self, *command, **options):
        return run(*self.command(*command), **options)

    def ip(self, *lines):
        """Runs lines of ip(8) inside, in one process."""
        run("ip", "-n", self.name, "-batch", "-", stdin="\n".join(lines) + "\n")

    def json(self, *command):
        """What `ip -j` says inside."""
        return json.loads(run("ip", "-n", self.name, "-j", *command) or "[]")

    def mac(self, interface="eth0"):
        with self.inside(), socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as any_socket:
            answer = fcntl.ioctl(any_socket, SIOCGIFHWADDR, struct.pack("256s", interface.encode()))
        return answer[18:24].hex(":")

    def sysctl(self, **values):
        with self.inside():
            for key, value in values.items():
                pathlib.Path("/proc/sys", *key.split("__")).write_text(f"{value}\n")

    @contextlib.contextmanager
    def inside(self):
        """The calling thread is inside; a socket made there stays there."""
        with open("/proc/thread-self/ns/net", "rb") as home, \
                open(RUN / self.name, "rb") as there:
            enter(there)
            try:
                yield
            finally:
                enter(home)

    def remove(self):
        remove([self.name])


def adopt_orphans():
    """A daemon's children become this process's own when it is killed, and can be collected: not
    every machine has an init that does so."""
    LIBC.prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)


def collect_orphans():
    """For when every child of this process's own has been waited for."""
    with contextlib.suppress(ChildProcessError):
        while os.waitpid(-1, os.WNOHANG)[0] != 0:
            pass


def enter(file):
    if LIBC.setns(file.fileno(), CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), "setns")


def leave_host_network() -> None:
    """Gives the calling thread a namespace of its own to return to after Netns.inside(). The root
    of a user namespace may not return to the host's."""
    if LIBC.unshare(CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), "unshare")


def processes(*names):
    """Their numbers, of all that run in one of these namespaces."""
    wanted, found = set(), []
    for name in names:
        with contextlib.suppress(FileNotFoundError):
            wanted.add((RUN / name).stat().st_ino)
    for entry in os.listdir("/proc"):
        with contextlib.suppress(OSError):
            if entry.isdigit() and os.stat(f"/proc/{entry}/ns/net").st_ino in wanted:
                found.append(int(entry))
    return found


def remove(names):
    """With every process inside."""
    empty(*names)
    for name in names:
        delete_bridges(name)
    batch("del", names, "-force", check=False)


def delete_bridges(name: str) -> None:
    """The kernel holds the RTNL lock, which all namespaces share, while it deletes a bridge. It
    cleans up removed namespaces in one batch, which can block the daemons of other tests for half a
    second. With one request for each bridge, those daemons get the lock in between."""
    listed = run("ip", "-n", name, "-j", "link", "show", "type", "bridge", check=False)
    lines = [f"link del dev {link['ifname']}\n" for link in json.loads(listed or "[]") if link]
    if lines:
        run("ip", "-n", name, "-force", "-batch", "-", stdin="".join(lines), check=False)


def empty(*names):
    """Kills every process inside, and waits until none is left."""
    deadline = time.monotonic() + 5
    while time.monotonic() < deadline:
        pids = processes(*names)
        if not pids:
            return
        for pid in pids:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
            with contextlib.suppress(ChildProcessError):
                os.waitpid(pid, os.WNOHANG)
        time.sleep(0.01)


def sweep():
    """Removes what a laboratory left behind that was itself killed."""
    if not RUN.is_dir():
        return
    for path in RUN.iterdir():
        match = NAME.fullmatch(path.name)
        if match and not pathlib.Path("/proc", match.group(1)).exists():
            remove([path.name])

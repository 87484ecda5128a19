# SPDX-License-Identifier: MIT
"""What a process has in its memory, as root sees it."""
import contextlib
import ctypes
import errno
import mmap
import os
import re
import tempfile
from typing import NamedTuple

HEAD = re.compile(r"([0-9a-f]+)-([0-9a-f]+) (\S+) \S+ \S+ \S+ *(.*)")
MAPPING = re.compile(rf"^{HEAD.pattern}\n(?s:.*?)^Rss: +(\d+)(?s:.*?)^VmFlags:(.*)", re.MULTILINE)
SYS_PROCESS_MADVISE, MADV_PAGEOUT = 440, 21


class Area:
    """One mapping of a process, with its bytes and the kernel's flags of it ("lo", "dd", ...)."""

    def __init__(self, match, flags, data):
        self.name = match.group(4)
        self.flags = flags
        self.data = data


def areas(pid):
    """Every mapping that can be read."""
    found = []
    head = None
    with open(f"/proc/{pid}/smaps", encoding="ascii", errors="replace") as smaps, \
            open(f"/proc/{pid}/mem", "rb") as memory:
        for line in smaps:
            match = HEAD.match(line)
            if match:
                head = match
            elif line.startswith("VmFlags:") and head.group(3)[0] == "r":
                start, end = (int(head.group(i), 16) for i in (1, 2))
                try:
                    memory.seek(start)
                    found.append(Area(head, line.split()[1:], memory.read(end - start)))
                except (OSError, ValueError, OverflowError):
                    pass  # [vvar] and its like
    return found


class Mapping(NamedTuple):
    """One mapping of a process, without its bytes."""

    name: str
    start: int
    size_kib: int
    resident_kib: int
    flags: list[str]


def mappings(pid: int) -> list[Mapping]:
    with open(f"/proc/{pid}/smaps", encoding="ascii", errors="replace") as smaps:
        return [Mapping(name, int(start, 16), (int(end, 16) - int(start, 16)) // 1024,
                        int(resident), flags.split())
                for start, end, _, name, resident, flags in MAPPING.findall(smaps.read())]


def page_out(pid: int) -> None:
    """Makes the kernel reclaim what it can of the process. It refuses locked mappings."""
    libc, pidfd = ctypes.CDLL(None, use_errno=True), os.pidfd_open(pid)
    try:
        for area in mappings(pid):
            vector = (ctypes.c_size_t * 2)(area.start, area.size_kib * 1024)
            if (not area.name.startswith("[v")
                    and libc.syscall(SYS_PROCESS_MADVISE, pidfd, vector, 1, MADV_PAGEOUT, 0) < 0
                    and ctypes.get_errno() != errno.EINVAL):
                raise OSError(ctypes.get_errno(), "process_madvise")
    finally:
        os.close(pidfd)


def major_faults(pid: int) -> int:
    """How often the process has waited for a page from a disk."""
    with open(f"/proc/{pid}/stat", encoding="ascii", errors="replace") as file:
        return int(file.read().rpartition(")")[2].split()[9])


def is_on_disk(directory: str) -> bool:
    """Tests whether the kernel can drop the pages of a file there. The type of the file system does
    not show that, because an overlay may be on a tmpfs."""
    with tempfile.TemporaryFile(dir=directory, buffering=0) as file:
        file.write(b"x" * mmap.PAGESIZE)
        os.fsync(file.fileno())
        os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        with mmap.mmap(file.fileno(), 0) as page:
            before = major_faults(os.getpid())
            page.read_byte()
            return major_faults(os.getpid()) > before


def status(pid):
    """/proc/PID/status as a dictionary of words."""
    with open(f"/proc/{pid}/status", encoding="ascii", errors="replace") as file:
        return {name: rest.strip() for name, _, rest in
                (line.partition(":") for line in file)}


def named(pids, name):
    """The first of these processes that is called vipgossip-NAME, or None."""
    for pid in pids:
        with contextlib.suppress(OSError):
            if status(pid)["Name"] == f"vipgossip-{name}"[:15]:
                return pid
    return None

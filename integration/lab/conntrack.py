# SPDX-License-Identifier: MIT
"""The conntrack table of a host: its zones, and how often a process reads it."""
import shutil
import subprocess
import tempfile

import pytest

from lab import netns


def set_zone(ns: netns.Netns, zone: int) -> None:
    """Tracks all new connections of the host in that zone."""
    ns.run("nft", "-f", "-", stdin=f"""table inet zone {{
        chain pre {{ type filter hook prerouting priority raw; ct zone set {zone}; }}
        chain out {{ type filter hook output priority raw; ct zone set {zone}; }}
    }}""")


class Dumps:
    """Counts a process's requests for the whole table, from now on."""

    def __init__(self, pid: int) -> None:
        if shutil.which("strace") is None:
            pytest.skip("strace is not installed")
        self.log = tempfile.NamedTemporaryFile("r")
        self.tracer = subprocess.Popen(
            ["strace", "-p", str(pid), "-e", "trace=sendto", "-X", "raw", "-o", self.log.name],
            stderr=subprocess.PIPE, text=True)
        assert self.tracer.stderr is not None and "attached" in self.tracer.stderr.readline()

    def count(self) -> int:
        """Ends the tracing."""
        self.tracer.terminate()
        self.tracer.communicate()
        # IPCTNL_MSG_CT_GET, with NLM_F_REQUEST and NLM_F_DUMP
        return sum("nlmsg_type=0x101, nlmsg_flags=0x301" in line.replace("0x1<<8|0x1", "0x101")
                   for line in self.log)

    def close(self) -> None:
        self.tracer.kill()
        self.tracer.wait()
        self.log.close()

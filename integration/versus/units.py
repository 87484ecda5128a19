# SPDX-License-Identifier: MIT
"""A stand-in for systemctl with one unit: a database on shared storage. It takes a moment to stop,
and it fails to start while another node still has the storage."""
import contextlib
import os
import pathlib

UNIT = "database.service"
# Shorter than the time that keepalived's standby waits after the holder's clean shutdown.
STOP_S = 0.3
SYSTEMCTL = """#!/bin/sh
runs() {{ [ "$(readlink {lock})" = {node} ]; }}
stop() {{ if runs; then sleep {stop_s}; rm -f {lock}; fi; }}
case " $* " in
*" start "*) runs || ln -sT {node} {lock} ;;
*" --no-block "*) stop >/dev/null 2>&1 & ;;
*" stop "*) stop ;;
*) if runs; then echo active; else echo inactive; exit 3; fi ;;
esac
"""


class Storage:
    """The lock on the shared storage: a symbolic link to the name of the node that has it."""

    def __init__(self, directory: pathlib.Path) -> None:
        self.directory = directory / "storage"
        self.directory.mkdir()
        self.directory.chmod(0o777)  # a daemon may call systemctl without privileges
        self.lock = self.directory / "lock"

    def systemctl(self, node: str) -> pathlib.Path:
        """Writes the stand-in for one node, and returns its path."""
        program = self.directory / f"systemctl-{node}"
        program.write_text(SYSTEMCTL.format(lock=self.lock, node=node, stop_s=STOP_S))
        program.chmod(0o755)
        return program

    def runs_on(self, node: str) -> bool:
        with contextlib.suppress(FileNotFoundError):
            return os.readlink(self.lock) == node
        return False

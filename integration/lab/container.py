# SPDX-License-Identifier: MIT
"""vipgossipd as the image starts it, without a Docker engine: the image's entrypoint, variables
alone, directories of its own."""
import os
import subprocess

from lab import daemon, paths

ENTRYPOINT = paths.ROOT / "scripts" / "container" / "entrypoint"
PATH = f"{paths.BUILD}:{os.environ['PATH']}"


class Container(daemon.Daemon):
    """`variables` as behind -e, `arguments` as behind the name of the image."""

    def __init__(self, host, directory, variables, *arguments):
        super().__init__(host, directory)
        self.variables = {"PATH": PATH, **variables}
        self.arguments = arguments

    def command(self):
        return [*daemon.PRIVATE, str(ENTRYPOINT), *self.arguments]

    def start(self, *extra, env=None):
        return super().start(*extra, env=env or self.variables)

    def run(self, *command):
        """As docker exec."""
        return subprocess.run(
            ["nsenter", f"--target={self.process.pid}", "--mount", "--net", *command],
            capture_output=True, text=True, timeout=20, check=False, env=self.variables)

    def status(self):
        return self.run("vipgossip", "status")

# SPDX-License-Identifier: MIT
"""What the tests of `vipgossip import` share. Their first argument is the build directory."""
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

BUILD = pathlib.Path(sys.argv.pop(1)).resolve()


def run(*arguments, data=b"", cwd=None):
    environment = {"PATH": os.environ["PATH"]}
    return subprocess.run([BUILD / "vipgossip", "import", *arguments], input=data, cwd=cwd,
                          env=environment, capture_output=True, timeout=60, check=False)


def refusal(configuration):
    """Returns the daemon's error message for a configuration, or None if it is valid."""
    with tempfile.NamedTemporaryFile(suffix=".conf") as file:
        file.write(configuration)
        file.flush()
        done = subprocess.run([BUILD / "vipgossipd", "-t", "-c", file.name], capture_output=True,
                              env={"PATH": os.environ["PATH"]}, timeout=60, check=False)
    return None if done.returncode == 0 else done.stderr.decode()


def delays_of(said):
    """The preempt_delay lines of a result."""
    return re.findall(r"^    preempt_delay = (\w+)", said, re.M)


def instance(addresses, interface="eth0", number=51, inside=""):
    return (f"vrrp_instance v{number}{interface} {{\ninterface {interface}\n"
            f"virtual_router_id {number}\nvirtual_ipaddress {{\n{addresses}\n}}\n{inside}\n}}\n")


class Conversions(unittest.TestCase):
    """One import per host, of a file that was copied from there."""

    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.directory = pathlib.Path(directory.name)

    def convert(self, code, *texts):
        names = [f"10.1.0.{i + 1}.conf" for i in range(len(texts))]
        for name, text in zip(names, texts):
            (self.directory / name).write_text(text)
        done = run(*names, cwd=self.directory)
        said = (done.stdout + done.stderr).decode()
        self.assertEqual(done.returncode, code, said)
        self.assertIsNone(refusal(done.stdout))
        return said

    def check(self, code, command):
        return self.convert(code, f'vrrp_script c {{\nscript "{command}"\nuser nobody\n}}\n'
                            + instance("10.1.0.9", inside="track_script { c }"))

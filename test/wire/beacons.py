#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""beacons.py VIPGOSSIP: the golden beacons are those of the reference, the daemon's code judges
them alike, and Wireshark shows them."""
import base64
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

PROTO = pathlib.Path(__file__).resolve().parents[2] / "proto"
TOOL = sys.argv.pop(1)
TEXT = (PROTO / "vectors/beacons.txt").read_text(encoding="ascii")
VECTORS = [line.split() for line in TEXT.splitlines()]


def run(*command, **options):
    return subprocess.run(command, capture_output=True, text=True, timeout=60, check=False,
                          **options).stdout


class Beacons(unittest.TestCase):
    def setUp(self):
        self.here = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_the_vectors_are_what_the_reference_makes(self):
        self.assertEqual(run(sys.executable, "-B", PROTO / "reference/beacon.py"), TEXT)

    def test_decode_judges_them_as_the_reference_does(self):
        (self.here / "key").touch(0o600)
        (self.here / "key").write_bytes(base64.b64encode(bytes(range(32))) + b"\n")
        (self.here / "conf").write_text(
            f'cluster = swarm key_file = "{self.here}/key" vip v {{ address = 192.0.2.100 }}')
        for name, label, digits in VECTORS:
            shown = run(TOOL, "decode", "-c", self.here / "conf", input=digits + "\n")
            self.assertIn("swarm-1, priority 200, at 192.0.2.1" if label == "none"
                          else f"drops it: {label}", shown, name)

    @unittest.skipUnless(shutil.which("tshark") and shutil.which("text2pcap"), "no Wireshark")
    def test_wireshark_shows_them(self):
        dump = "".join("0000 " + bytes.fromhex(digits).hex(" ") + "\n"
                       for _, label, digits in VECTORS if label == "none")
        run("text2pcap", "-u", "7112,7112", "-", self.here / "pcap", input=dump)
        shown = run(pathlib.Path(__file__).with_name("tshark.sh"), self.here / "pcap", "-V",
                    "-X", "lua_script:vipgossip.lua", "-X", "lua_script:vipgossip-beacon.lua")
        self.assertEqual(shown.count("Name: swarm-1"), 4, shown)
        for line in ("Live node: swarm-2", "Address: fd00::2", "Forgotten since (s): 30"):
            self.assertIn(line, shown)
        self.assertNotIn("Malformed", shown)


if __name__ == "__main__":
    unittest.main(verbosity=2)

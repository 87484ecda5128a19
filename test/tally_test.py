#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""tally.py against what ctest, cmocka and unittest really print: tally_test.py SKIPPING CTEST"""
import os
import pathlib
import subprocess
import sys
import tempfile

CASES = '''
import unittest

class Cases(unittest.TestCase):
    def test_passes(self):
        pass

    @unittest.skip("it isn't raining")
    def test_rain(self):
        """Has a docstring."""

    def test_snow(self):
        self.skipTest("too warm")

unittest.main(verbosity=2)
'''
EXPECTED = """SKIPPED gcc: cmocka: test_needs_a_moon: there is no moon
SKIPPED gcc: unittest: test_rain: it isn't raining
SKIPPED gcc: unittest: test_snow: too warm
SKIPPED gcc: script: no tool
FAILED gcc: unbuilt
2 passed, 1 failed, 4 skipped
2 passed, 1 failed, 4 skipped, 0 retries
"""


def main(skipping, ctest):
    with tempfile.TemporaryDirectory() as name:
        directory = pathlib.Path(name)
        (directory / "cases.py").write_text(CASES)
        (directory / "CTestTestfile.cmake").write_text(f"""
            add_test(cmocka "{skipping}")
            add_test(unittest "{sys.executable}" cases.py)
            add_test(script sh -c "echo no tool; exit 77")
            set_tests_properties(script PROPERTIES SKIP_RETURN_CODE 77)
            add_test(unbuilt "{directory}/missing")
        """)
        results = directory / "gcc.xml"
        subprocess.run([ctest, "--test-dir", directory, "--output-junit", results],
                       capture_output=True, timeout=50, check=False)
        done = subprocess.run([sys.executable, pathlib.Path(__file__).with_name("tally.py"),
                               results], capture_output=True, text=True, timeout=50, check=False,
                              env={**os.environ, "VG_STRICT": ""})
    assert (done.stdout, done.returncode) == (EXPECTED, 1), done.stdout + done.stderr


if __name__ == "__main__":
    main(*sys.argv[1:])

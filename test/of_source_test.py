# SPDX-License-Identifier: MIT
"""Which tests `scripts/test SOURCE` chooses."""
import unittest

from of_source import ROOT, SOURCES, tests_of


def names(path):
    return {one.name for one in tests_of(ROOT / path)}


class Choice(unittest.TestCase):
    def test_a_module_gets_its_own_tests(self):
        self.assertEqual(names("src/core/quorum/lease.c"), {"lease.c", "lease_removal.c"})
        self.assertEqual(names("src/lib/conf/model/key.c"), {"key.c"})
        self.assertEqual(names("src/lib/host/include/host/frame.h"), {"frame.c"})

    def test_a_folder_gets_all_its_tests(self):
        self.assertGreater(names("src/core/election"), {"election.c", "spread.c"})

    def test_a_wrong_path_gets_none(self):
        self.assertEqual(names("src/core/missing.c") | names("README.md"), set())

    def test_every_source_has_tests(self):
        for source in SOURCES.rglob("*.c"):
            found = tests_of(source)
            self.assertTrue(found and all(one.exists() for one in found), source)


if __name__ == "__main__":
    unittest.main(verbosity=2)

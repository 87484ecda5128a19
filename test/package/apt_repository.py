#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""scripts/apt-repository, and the workflow's step that runs it. The long part `deb` installs from
such a repository.

Usage: apt_repository.py ROOT
"""
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import textwrap
import unittest

ROOT = pathlib.Path(sys.argv[1]).resolve()
SCRIPT = ROOT / "scripts/apt-repository"
PACKAGES = {"vipgossip_1_amd64.deb", "vipgossip_1_arm64.deb"}
INDEX = {"Packages", "InRelease", "vipgossip.asc"}
MISSING = [name for name in ("apt-ftparchive", "dpkg-deb", "gpg", "gpg-agent")
           if shutil.which(name) is None]


@unittest.skipIf(MISSING, f"{' and '.join(MISSING)} is not installed")
class Repository(unittest.TestCase):
    def setUp(self):
        self.at = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.at)
        self.addCleanup(self.call, "gpgconf", "--kill", "gpg-agent")
        self.folder = self.at / "build-release"
        for name in ("build-release", "gnupg", "package/DEBIAN"):
            (self.at / name).mkdir(parents=True)
        (self.at / "gnupg").chmod(0o700)
        for architecture in ("amd64", "arm64"):
            (self.at / "package/DEBIAN/control").write_text(
                f"Package: vipgossip\nVersion: 1\nArchitecture: {architecture}\n")
            self.good("dpkg-deb", "--nocheck", "--build", "package",
                      self.folder / f"vipgossip_1_{architecture}.deb")

    def call(self, *command, **variables):
        return subprocess.run(command, cwd=self.at, capture_output=True, text=True, timeout=120,
                              env={**os.environ, "GNUPGHOME": str(self.at / "gnupg"), **variables},
                              stdin=subprocess.DEVNULL, check=False)

    def good(self, *command, **variables):
        done = self.call(*command, **variables)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def make_key(self, name):
        self.good("gpg", "--batch", "--passphrase", "", "--quick-generate-key", name, "ed25519")

    def names(self):
        return {path.name for path in self.folder.iterdir()}

    def test_the_index_lists_each_package_by_its_plain_name_also_in_a_second_run(self):
        self.make_key("releases")
        for _ in range(2):
            self.good(SCRIPT, "build-release")
            self.assertEqual(self.names(), PACKAGES | INDEX)
            listed = re.findall(r"^Filename: (.*)", (self.folder / "Packages").read_text(), re.M)
            self.assertEqual(listed, sorted(PACKAGES))
            self.good("gpg", "--verify", self.folder / "InRelease")

    def test_only_the_public_half_of_the_default_key_is_published(self):
        self.make_key("personal")
        self.make_key("releases")
        (self.at / "gnupg/gpg.conf").write_text("default-key releases\n")
        self.good(SCRIPT, self.folder)
        shown = self.good("gpg", "--show-keys", self.folder / "vipgossip.asc")
        self.assertEqual(re.findall(r"^(pub|sec)", shown, re.M), ["pub"])
        self.assertIn("releases", shown)

    def test_a_failure_is_explained_and_adds_nothing(self):
        def assert_fails(why):
            before, done = self.names(), self.call(SCRIPT, self.folder)
            self.assertEqual((done.returncode, self.names()), (1, before))
            self.assertIn(why, done.stderr)

        assert_fails("cannot sign")
        self.make_key("releases")
        (self.folder / "vipgossip_1_armhf.deb").write_text("damaged")
        assert_fails("armhf.deb is not a valid package")
        for name in self.names():
            (self.folder / name).unlink()
        assert_fails("there is no .deb")

    def test_the_workflow_signs_only_if_it_has_the_secret(self):
        workflow = (ROOT / ".github/workflows/ci.yml").read_text()
        step = re.search(r"secrets.APT_SIGNING_KEY }}\n +run: \|\n((?: {10}.*\n)+)", workflow)[1]
        (self.at / "scripts").symlink_to(ROOT / "scripts")
        self.make_key("releases")
        secret = self.good("gpg", "--armor", "--export-secret-keys")
        for key, names in (("", PACKAGES), (secret, PACKAGES | INDEX)):
            self.good("bash", "-ec", textwrap.dedent(step), APT_SIGNING_KEY=key)
            self.assertEqual(self.names(), names)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])

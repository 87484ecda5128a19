#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""scripts/release-notes names only files of the release, and pages of the tree.

Usage: release_notes.py ROOT
"""
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(sys.argv[1])
REPOSITORY = "https://github.example/Some-One/a-fork"
INSTALLED = ("vipgossip_7.8.9_amd64.deb", "vipgossip-7.8.9-1.x86_64.rpm",
             "vipgossip-7.8.9-linux-amd64.tar.gz", "stack.yml", "vipgossip-vipgossip-7.8.9.tar.gz")
OTHERS = ("vipgossip_7.8.9_arm64.deb", "vipgossip-7.8.9-image-amd64.tar.gz", "compose.yml")
SIGNED = ("InRelease", "Packages", "vipgossip.asc")


def notes(names, repository=REPOSITORY):
    with tempfile.TemporaryDirectory() as folder:
        for name in names:
            pathlib.Path(folder, name).touch()
        return subprocess.run([ROOT / "scripts/release-notes", folder, repository, "v7.8.9"],
                              capture_output=True, text=True, timeout=30, check=False)


class Notes(unittest.TestCase):
    def test_they_begin_with_a_command_for_each_kind_of_host(self):
        text = notes(INSTALLED + OTHERS).stdout
        self.assertTrue(text.startswith("## Install\n"))
        commands = "".join(re.findall(r"^```sh\n(.*?)^```$", text, re.M | re.S))
        self.assertEqual(re.findall(r"https:\S+", commands),
                         [f"{REPOSITORY}/releases/download/v7.8.9/{name}" for name in INSTALLED])

    def test_they_offer_the_apt_repository_only_if_the_release_is_signed(self):
        self.assertNotRegex(notes(INSTALLED).stdout, "repository|latest|apt upgrade")
        text = notes(INSTALLED + SIGNED).stdout
        self.assertIn(f"\nURIs: {REPOSITORY}/releases/latest/download/\n", text)
        self.assertIn("\nSigned-By: ", text)
        self.assertNotIn("trusted", text.lower())
        for name in SIGNED[1:]:
            self.assertEqual(notes({*INSTALLED, *SIGNED} - {name}).returncode, 1)

    def test_each_link_leads_to_a_page_at_the_tag(self):
        links = re.findall(r"\]\(([^)#]+)#?([^)]*)\)", notes(INSTALLED).stdout)
        self.assertTrue(links)
        for url, anchor in links:
            page = ROOT / url.removeprefix(f"{REPOSITORY}/blob/v7.8.9/")
            headings = re.findall(r"^#+ (.*)$", page.read_text(encoding="utf-8").lower(), re.M)
            self.assertIn(anchor.replace("-", " "), ["", *headings])

    def test_a_missing_or_ambiguous_file_is_an_error(self):
        folders = [set(INSTALLED) - {name} for name in INSTALLED]
        for names in (*folders, (*INSTALLED, "vipgossip_7.8.8_amd64.deb")):
            with self.subTest(names=names):
                done = notes(names)
                self.assertEqual((done.returncode, done.stdout), (1, ""))
                self.assertIn("expected exactly one", done.stderr)

    def test_the_repository_must_be_a_url(self):
        self.assertEqual(notes(INSTALLED, "owner/name").returncode, 2)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])

#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""What scripts/install-deps says where it cannot install. Each system is a PATH with stubs; the
long part `distributions` runs the real apt."""
import pathlib
import shutil
import subprocess
import tempfile
import unittest

SCRIPT = pathlib.Path(__file__).resolve().parents[2] / "scripts/install-deps"


def run(*arguments, **stubs):
    with tempfile.TemporaryDirectory() as directory:
        for name in ("cat", "sed", "tr"):
            pathlib.Path(directory, name).symlink_to(shutil.which(name))
        for name, text in {"id": "echo 1000", **stubs}.items():
            stub = pathlib.Path(directory, name.replace("_", "-"))
            stub.write_text(f"#!/bin/sh\n{text}\n")
            stub.chmod(0o755)
        return subprocess.run([SCRIPT, *arguments], env={"PATH": directory}, text=True,
                              capture_output=True, check=False)


def apt(installed, known):
    return {"apt_get": "exit 99", "dpkg": "echo amd64",
            "dpkg_query": f"printf 'installed %s:amd64\\n' {installed}",
            "apt_cache": f"printf 'Package: %s\\n' {known}"}


class Advice(unittest.TestCase):
    def command(self, *arguments, **stubs):
        done = run(*arguments, **stubs)
        self.assertEqual(done.returncode, 1, done.stderr)
        return done.stderr.splitlines()[-1].split()

    def test_each_package_manager_gets_its_own_names(self):
        for manager, names in (("dnf", {"libuv-devel", "libcmocka-devel", "c-ares-devel"}),
                               ("pacman", {"libuv", "cmocka", "c-ares"})):
            words = self.command("all", **{manager: ""})
            self.assertEqual(words[:2], ["sudo", manager])
            self.assertLessEqual(names, set(words))
            self.assertEqual([word for word in words if word.endswith(("-dev", "-"))], [])

    def test_an_unknown_system_is_told_what_is_missing(self):
        self.assertRegex(run("build").stderr, r"missing: .*libuv1-dev.*\n.*equivalents")

    def test_what_is_there_from_another_source_is_not_missing(self):
        tools = {"gcc": "", "cmake": "", "make": "", "pkg_config": ""}
        for system in ({}, apt("bash", "bash")):
            done = run("compile", **tools, **system)
            self.assertEqual((done.returncode, done.stdout + done.stderr), (0, ""))
        tools["pkg_config"] = '[ "$2" != cmocka ]'
        self.assertEqual(run("--missing", "unit", **tools).stdout, "libcmocka-dev\n")

    def test_a_user_gets_the_names_that_apt_knows_of_what_is_not_installed(self):
        words = self.command("run", **apt("libmnl0", "libuv1t64 libmsgpackc2"))
        self.assertLessEqual({"sudo", "apt-get", "libuv1t64", "libmsgpackc2"}, set(words))
        self.assertFalse({"libmnl0", "libuv1", "libmsgpack-c2"} & set(words))

    def test_the_suite_needs_no_snap_of_ubuntu(self):
        self.assertNotIn("chromium", run("--list", "test").stdout)

    def test_an_unknown_group_is_refused(self):
        self.assertEqual(run("none", "build").returncode, 2)


if __name__ == "__main__":
    unittest.main(verbosity=2)

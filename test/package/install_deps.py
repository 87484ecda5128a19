#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""What scripts/install-deps and scripts/install-tools say where they cannot install. Each system is
a PATH with stubs; the long parts `deb` and `distributions` run the real apt."""
import itertools
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

SCRIPTS = pathlib.Path(__file__).resolve().parents[2] / "scripts"
OLD = {"gcc": "echo 13", "cmake": "echo cmake version 3.28.3"}
CURRENT = {"gcc": "echo 16", "cmake": "echo cmake version 4.4.0"}
[IN_CONTAINER] = re.findall(r"^docker run .*package$", (SCRIPTS.parent / "README.md").read_text(),
                            re.M)
KEYRING = "/usr/share/keyrings/debian-archive-keyring.gpg"


def run(*arguments, script="install-deps", **stubs):
    """Runs copies of the scripts, which see neither this machine's tools nor its keyring."""
    with tempfile.TemporaryDirectory() as directory:
        for name in ("cat", "sed", "tr"):
            pathlib.Path(directory, name).symlink_to(shutil.which(name))
        texts = {name.replace("_", "-"): f"#!/bin/sh\n{text}\n"
                 for name, text in {"id": "echo 1000", **stubs}.items()}
        for name in ("install-deps", "install-tools"):
            texts[name] = ((SCRIPTS / name).read_text().replace("/opt/", f"{directory}/")
                           .replace(KEYRING, f"{directory}/keyring"))
        for name, text in texts.items():
            pathlib.Path(directory, name).write_text(text)
            pathlib.Path(directory, name).chmod(0o755)
        return subprocess.run([f"{directory}/{script}", *arguments], env={"PATH": directory},
                              text=True, capture_output=True, check=False)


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
        self.assertRegex(run("build", **CURRENT).stderr,
                         r"missing: .*libuv1-dev.*\n.*equivalents")

    def test_what_is_there_from_another_source_is_not_missing(self):
        tools = {**CURRENT, "make": "", "pkg_config": ""}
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


class Tools(unittest.TestCase):
    def missing(self, *arguments, **stubs):
        return run("--missing", *arguments, script="install-tools", **stubs).stdout.split()

    def test_versions_are_compared_as_numbers(self):
        for version, missing in (("9", ["gcc"]), ("15.2.0", ["gcc"]), ("16", []), ("100.1", [])):
            self.assertEqual(self.missing(**{**CURRENT, "gcc": f"echo {version}"}), missing)
        for version, missing in (("3.31.6", ["cmake"]), ("4.3.4", ["cmake"]), ("4.4.0-rc1", []),
                                 ("4.10.0", []), ("10.0.0", [])):
            self.assertEqual(self.missing(gcc="echo 16", cmake=f"echo cmake version {version}"),
                             missing)

    def test_another_processor_needs_its_own_compiler(self):
        self.assertEqual(self.missing("--arch", "arm64", **CURRENT), ["aarch64-linux-gnu-gcc"])

    def test_nothing_is_downloaded_if_path_has_the_tools(self):
        done = run(script="install-tools", id="echo 0", keyring="", **CURRENT, **apt("", ""))
        self.assertEqual((done.returncode, done.stdout + done.stderr), (0, ""))

    def test_a_user_on_debian_gets_one_command(self):
        old = {"gcc": "echo 12", "cmake": "echo cmake version 3.25.1", "make": "", "keyring": ""}
        for libraries, command in (("", "install-tools"), ("exit 1", "install-deps compile")):
            done = run("compile", pkg_config=libraries, **old, **apt("bash", "bash"))
            self.assertEqual((done.returncode, done.stderr.count("sudo")), (1, 1))
            self.assertRegex(done.stderr, rf"(?s)GCC 16 and CMake 4\.4.*sudo \S+/{command}\n$")

    def test_another_distribution_brings_its_own_tools(self):
        for system in ({}, apt("bash", "bash")):
            done = run("compile", gcc="echo 14", cmake=CURRENT["cmake"], make="", pkg_config="",
                       **system)
            self.assertEqual(done.returncode, 1)
            self.assertRegex(done.stderr, r"(?s)GCC 16.*too old: gcc\n.*your own gcc")

    def test_without_a_debian_mirror_nothing_is_installed_and_the_container_is_named(self):
        """Ubuntu lacks Debian's keyring, and Raspbian has it."""
        system = {**OLD, **apt("bash", "bash"), "apt_get": """case $* in
            *Origin*|*update) ;; indextargets*) echo http://other/ ;; *) echo CHANGES >&2 ;;
            esac"""}
        for keyring, user in itertools.product(({}, {"keyring": ""}), ("echo 0", "echo 1000")):
            done = run("package", id=user, **keyring, **system)
            self.assertEqual((done.returncode, done.stdout), (1, ""))
            self.assertRegex(done.stderr, "^install-tools: vipgossip needs GCC 16")
            self.assertNotRegex(done.stderr, "CHANGES|sudo")
            self.assertEqual(done.stderr.splitlines()[-1].strip(), IN_CONTAINER)

    def test_the_other_texts_name_the_same_container(self):
        for path in (SCRIPTS / "package", SCRIPTS.parent / "docs/INSTALL.md"):
            self.assertIn(IN_CONTAINER, path.read_text())

    def test_a_host_that_only_runs_the_programs_needs_no_tools(self):
        self.assertNotIn("GCC", run("run", **apt("bash", "bash")).stderr)


if __name__ == "__main__":
    unittest.main(verbosity=2)

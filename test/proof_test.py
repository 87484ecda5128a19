#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""scripts/test and its record, in a small repository with parts and tests of its own."""
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import tempfile
import time
import unittest
import unittest.mock

from proof import changes, parts, record, search

ROOT = pathlib.Path(__file__).resolve().parents[1]
COPIED = ("scripts/test", "scripts/lib", "test/allowed-skips.txt", "test/ctest.sh",
          "test/lint.sh", "test/tally.py", "test/proof")
ALL_PRIVILEGES = "find_namespaces() { as_root=(); }; is_in_user_namespace() { false; }"
NO_PRIVILEGES = "find_namespaces() { obstacle=denied; false; }"
# Configures a build with a test that runs src/NAME, and one that the plain command leaves out.
BUILD = '''cd "$(dirname "$0")/.." && mkdir -p "$1" &&
echo "add_test(lint_$1 sh $PWD/src/$1)
add_test(slow true)
set_tests_properties(slow PROPERTIES LABELS strict)" >"$1/CTestTestfile.cmake"'''
JUNIT = """echo "<testsuite>%s</testsuite>" >"$VG_JUNIT"; """


@unittest.skipIf(not all(map(shutil.which, ("git", "/usr/bin/python3"))),
                 "needs git and the system's Python")
class Tree(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.root)
        for name in COPIED:
            (self.root / name).parent.mkdir(exist_ok=True)
            (shutil.copytree if (ROOT / name).is_dir() else shutil.copy)(ROOT / name,
                                                                         self.root / name)
        (self.root / ".gitignore").write_text("/build*\n/ran\n__pycache__\n")
        self.script("scripts/install-deps", "true")
        self.script("scripts/build", BUILD)
        self.script("src/build", "true")
        self.script("src/build-asan", "true")
        self.script("bin/clang", "true")
        unittest.mock.patch.dict(os.environ, PATH=f"{self.root}/bin:{os.environ['PATH']}").start()
        self.addCleanup(unittest.mock.patch.stopall)
        self.pretend(ALL_PRIVILEGES)
        self.git("init", "-q")

    def pretend(self, functions):
        with (self.root / "scripts/lib/host.sh").open("a") as file:
            print(functions, file=file)

    def script(self, name, text):
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(f"#!/bin/sh\n{text}\n")
        path.chmod(0o755)

    def part(self, name, text="true", minutes=1):
        self.script(f"scripts/long/{name}",
                    f"# minutes: {minutes}\necho {name} >>{self.root}/ran\n{text}")

    def git(self, *arguments):
        return subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@example.org",
                               "-c", "commit.gpgsign=false", "-C", self.root, *arguments],
                              check=True, capture_output=True, text=True).stdout.strip()

    def commit(self):
        self.git("add", "-A")
        self.git("commit", "-qm", "change")
        return self.git("rev-parse", "--short=8", "HEAD")

    def run_script(self, *arguments):
        (self.root / "ran").write_text("")
        return subprocess.run([self.root / "scripts/test", *arguments], capture_output=True,
                              text=True, timeout=120, check=False)

    def ran(self, *arguments):
        """Returns the parts that ran, in their order."""
        self.run_script(*arguments)
        return (self.root / "ran").read_text().split()

    def record(self):
        lines = (self.root / parts.RECORD).read_text().splitlines()
        return {line.split()[0]: line.split()[1:3] for line in lines if not line.startswith("#")}

    def proof(self, command):
        return subprocess.run(["python3", "-m", "proof", command], cwd=self.root / "test",
                              capture_output=True, text=True, timeout=60, check=False)


class LongParts(Tree):
    def test_a_failure_hides_nothing_and_only_what_has_not_passed_runs_again(self):
        self.part("bad", "exit 1")
        self.part("good")
        self.part("killed", "kill -KILL $$")
        self.part("unfit", "exit 77")
        head = self.commit()
        done = self.run_script("--all")
        self.assertEqual(done.returncode, 1)
        self.assertEqual(done.stdout.splitlines()[-1], "parts: 1 passed, 2 failed, 1 skipped")
        self.assertEqual(self.record(), {"bad": ["failed", head], "good": ["passed", head],
                                         "killed": ["failed", head], "unfit": ["skipped", head]})
        self.commit()
        self.assertEqual(self.ran("--all"), ["bad", "killed", "unfit"])

    def test_a_part_stays_due_after_a_shortened_run(self):
        self.part("one")
        self.commit()
        self.assertEqual(self.ran("--long", "one", "--minutes", "1"), ["one"])
        self.assertEqual(self.ran("--all"), ["one"])
        self.assertEqual(self.ran("--all"), [])

    def test_a_change_to_the_sources_makes_a_part_due_even_before_its_commit(self):
        self.part("code", "# inputs: src")
        self.part("manual", "# inputs: src\n# inputs: docs")
        self.commit()
        self.assertEqual(self.ran("--all"), ["code", "manual"])
        self.script("docs/page", "")
        self.assertEqual(self.ran("--all"), ["manual"])
        self.script("src/new", "")
        self.assertEqual(self.ran("--all"), ["code", "manual"])
        self.commit()
        self.assertEqual(self.ran("--all"), [])
        self.git("rm", "-q", "src/new")
        self.assertEqual(self.ran("--all"), ["code", "manual"])

    def test_the_oldest_part_runs_first_and_none_starts_that_would_overrun(self):
        for name, minutes in (("new", 1), ("old", 1), ("older", 20), ("unrun", 1)):
            self.part(name, minutes=minutes)
        self.commit()
        (self.root / parts.RECORD).write_text("".join(
            f"{name} passed 12345678 {year}-01-01T00:00:00Z 60 -\n"
            for name, year in (("gone", 2019), ("new", 2022), ("old", 2021), ("older", 2020))))
        self.assertEqual(self.ran("--all", "--for", "0"), [])
        self.assertEqual(self.ran("--all", "--for", "10"), ["unrun", "old", "new"])
        self.assertEqual(self.ran("--all"), ["older"])
        self.assertEqual(list(self.record()), ["new", "old", "older", "unrun"])

    def test_an_interrupted_part_is_ended_and_the_next_run_resumes_with_it(self):
        self.part("first")
        self.part("second", f"cd {self.root}/build; [ ! -e pid ] || exit 0\n"
                            "sleep 100 & echo $! >draft; mv draft pid; wait")
        self.commit()
        pid = self.root / "build/pid"
        with subprocess.Popen([self.root / "scripts/test", "--all"],
                              stdout=subprocess.DEVNULL) as process:
            while not pid.exists() and process.poll() is None:
                time.sleep(0.02)
            process.terminate()
        self.assertEqual(process.returncode, 128 + signal.SIGTERM)
        self.assertFalse(pathlib.Path(f"/proc/{int(pid.read_text())}/exe").exists())
        self.assertEqual(self.ran("--all"), ["second"])

    def test_the_tests_of_a_part_count_as_well_as_its_exit_code(self):
        self.part("hidden", JUNIT % "<testcase name='a'><failure/></testcase>")
        self.part("late", JUNIT % "<testcase name='a'/>" + "exit 1")
        self.part("nothing", JUNIT % "<testcase name='a'><skipped/></testcase>")
        self.commit()
        for name, result in (("hidden", "failed"), ("late", "failed"), ("nothing", "skipped")):
            self.assertEqual(self.run_script("--long", name).returncode, 1)
            self.assertEqual(self.record()[name][0], result)

    def test_a_strict_run_accepts_only_the_listed_skips(self):
        self.script("test/allowed-skips.txt", "sky: *: no moon")
        for reason, code in (("no moon", 0), ("no sun", 1)):
            self.part("one", JUNIT % ("<testcase name='a'/><testcase classname='sky' name='b'>"
                                      f"<skipped message='{reason}'/></testcase>"))
            self.assertEqual(self.run_script("--long", "one").returncode, 0)
            self.assertEqual(self.run_script("--strict", "--long", "one").returncode, code)

    def test_a_release_needs_a_line_for_each_part_and_no_failure(self):
        self.part("one", f"test -e {self.root}/src/fix")
        self.commit()
        self.assertIn("one has not run", self.proof("check").stdout)
        self.run_script("--long", "one")
        self.assertIn("one has failed", self.proof("check").stdout)
        self.script("src/fix", "")
        self.run_script("--long", "one")
        self.assertEqual(self.proof("check").returncode, 0)
        self.part("two")
        self.assertEqual(self.proof("check").returncode, 1)

    def assert_refused(self, reason):
        """Whatever the gate refuses, --all runs again."""
        done = self.proof("check")
        self.assertEqual(done.returncode, 1)
        self.assertIn(reason, done.stdout)
        self.assertIn(reason.split()[0], self.proof("due").stdout.split())

    def test_only_a_change_to_its_inputs_makes_a_part_due(self):
        self.part("one", "# inputs: src/*.c docs !docs/notes\n: vips/test_it.py")
        self.commit()
        self.run_script("--all")
        for name in ("src/a.h", "src/deep/a.c", "docs/notes", "docs2/page"):
            self.script(name, "")
        self.assertEqual(self.proof("check").returncode, 0)
        (self.root / "integration").mkdir()
        for name in ("src/a.c", "docs/page", "integration/vips/test_it.py", "scripts/long/one"):
            self.script(name, "# inputs: nothing")
            self.assert_refused("one has inputs that changed")
            (self.root / name).unlink()

    def test_a_release_needs_whole_runs_on_known_commits(self):
        self.part("one")
        self.part("unfit", "exit 77")
        self.commit()
        with unittest.mock.patch.dict(os.environ, VG_ROUNDS="1"):
            self.run_script("--all")
        self.assert_refused("one was shortened")
        self.assert_refused("unfit was skipped")
        (self.root / parts.RECORD).write_text("one passed 12345678\n")
        self.assert_refused("one passed on 12345678, which is not in this repository")

    def test_each_release_needs_its_own_pass(self):
        self.part("one", "# inputs: src")
        self.commit()
        self.run_script("--all")
        self.commit()
        self.git("tag", "--no-sign", "v1.0.0")
        self.assertEqual(self.proof("check").returncode, 0)
        self.script("docs/page", "")
        second = self.commit()
        self.assert_refused("one has not passed since the last release")
        self.run_script("--all")
        self.assertEqual(self.proof("check").returncode, 0)
        self.script("integration/earlier-version", second)
        self.assert_refused("one has not passed since the last release")

    def test_one_commit_records_several_parts_and_the_search_must_be_whole_and_explained(self):
        with unittest.mock.patch.object(changes, "ROOT", self.root):
            state = search.Search([], 1, search.sources(), histories=10_000)
        self.part("other")
        self.part("sim")
        (self.root / "docs").mkdir()
        self.script(search.MANUAL, state.summary())
        self.script(parts.FAILED_SEEDS, "")
        self.commit()
        self.assertEqual(self.ran("--all"), ["other", "sim"])
        (self.root / parts.SEARCH).write_text(json.dumps(vars(state) | {"histories": 9_999}))
        self.assert_refused("sim has searched 9,999 of 10,000 histories")
        (self.root / parts.SEARCH).write_text(json.dumps(vars(state)))
        self.commit()
        self.assertEqual(self.proof("check").returncode, 0)
        self.script(parts.FAILED_SEEDS, "7 S8 unexplained - text")
        self.assert_refused(f"sim is blocked by {parts.FAILED_SEEDS}: seed 7 needs a cause")

    def test_only_a_passed_analysis_spares_the_unchanged_files(self):
        self.part("analyzer")
        self.commit()
        self.assertEqual(self.proof("unanalyzed").returncode, 1)
        self.run_script("--long", "analyzer")
        self.script("src/new.c", "new")
        self.assertEqual(self.proof("unanalyzed").stdout.split(), ["src/new.c", parts.RECORD])
        self.script(".clang-tidy", "")
        self.assertEqual(self.proof("unanalyzed").returncode, 1)

    def test_a_moved_file_stays_analyzed_unless_it_was_exempt(self):
        self.part("analyzer")
        self.script("src/checked.c", "one")
        self.script("src/exempt.c", "two")
        self.script("test/c-exempt.txt", "src/exempt.c")
        self.commit()
        self.run_script("--long", "analyzer")
        self.git("mv", "src/checked.c", "src/exempt.c", "test")
        self.assertEqual(self.proof("unanalyzed").stdout.split(), ["test/exempt.c", parts.RECORD])

    def test_wrong_arguments_and_a_damaged_record_run_nothing(self):
        self.part("one")
        self.commit()
        for arguments in ("--for 5", "--all --for", "--all --for -1", "--all --minutes 5", "--long",
                          "--long two", "--long ../test", "--all --long one", "--fresh --all",
                          "--long one --minutes 0"):
            done = self.run_script(*arguments.split())
            self.assertEqual((done.returncode, done.stdout), (2, ""), arguments)
        (self.root / parts.RECORD).write_text("<<<<<<< HEAD\n")
        self.assertIn(f"{parts.RECORD}:1:", self.run_script("--all").stderr)
        self.assertEqual(self.ran("--long", "one"), [])


class RegularSuite(Tree):
    def setUp(self):
        super().setUp()
        if subprocess.run(["/usr/bin/python3", "-c", "import pytest"], check=False).returncode:
            self.skipTest("pytest is not installed")
        self.pretend(NO_PRIVILEGES)
        self.clusters("pass")

    def clusters(self, statement):
        self.script("integration/feature/test_it.py",
                    "import os, pytest\ndef test_detail(): pass\n"
                    "@pytest.mark.main_path\ndef test_first(): pass\n"
                    f"@pytest.mark.main_path\ndef test_second(): {statement}")

    def assert_tally(self, done, passed, failed):
        self.assertEqual(done.stdout.splitlines()[-2],
                         f"{passed} passed, {failed} failed, 0 skipped", done.stdout + done.stderr)
        self.assertEqual(done.returncode, int(failed > 0))

    def test_the_plain_command_installs_and_runs_only_its_share_and_names_the_rest(self):
        self.script("scripts/install-deps", f'[ "$1" = --missing ] || echo "$*" >{self.root}/ran')
        done = self.run_script()
        self.assert_tally(done, 3, 0)
        self.assertEqual((self.root / "ran").read_text(), "quick\n")
        self.assertIn("scripts/test --strict", done.stdout.splitlines()[-3])
        self.assert_tally(self.run_script("--full"), 6, 0)

    def test_killed_runs_are_failures_in_the_tally(self):
        self.script("src/build", "kill -KILL $PPID")
        self.clusters("raise KeyboardInterrupt")  # leaves a file in which nothing has failed
        done = self.run_script()
        self.assertEqual(done.returncode, 1)
        self.assertIn("FAILED scripts/test: unit: exit code 137", done.stdout)
        self.assertIn("FAILED scripts/test: clusters: exit code 2", done.stdout)
        self.assertRegex(done.stdout.splitlines()[-2], r"^\d passed, 3 failed, 0 skipped$")

    def test_a_build_that_fails_is_a_failure_in_the_tally(self):
        self.script("scripts/build", "exit 1")
        self.assert_tally(self.run_script(), 0, 1)

    def test_the_callers_settings_do_not_reach_the_tests(self):
        os.environ.update(VIPGOSSIP_BUILD="other", http_proxy="other", LC_ALL="C")
        self.addCleanup(os.umask, os.umask(0o077))
        self.script("src/build",
                    '[ "$VIPGOSSIP_BUILD$http_proxy$LC_ALL $(umask)" = "C.UTF-8 0022" ]')
        self.assert_tally(self.run_script(), 3, 0)

    def test_a_skip_has_its_reason_and_remedy_and_fails_a_strict_run(self):
        self.script("scripts/install-deps", 'case $* in --missing\\ [acq]*) echo nftables; esac')
        done = self.run_script()
        self.assertEqual(done.returncode, 0)
        self.assertRegex(done.stdout, r"SKIPPED .*nftables\n.*--privileged.*\n.*install-deps quick")
        self.assertEqual(self.run_script("--strict").returncode, 2)
        self.pretend(ALL_PRIVILEGES)
        self.assert_tally(self.run_script("--strict"), 3, 1)

    def test_a_fresh_run_has_only_committed_files_and_an_empty_cache(self):
        self.clusters("assert not os.path.exists(os.environ['VG_ROOTS'])")
        self.commit()
        self.script("src/build", "exit 1")
        self.assert_tally(self.run_script("--fresh"), 3, 0)


class Linters(Tree):
    def lint(self, check):
        return subprocess.run([self.root / "test/lint.sh", check, "build"], capture_output=True,
                              timeout=60, check=False).returncode

    def test_only_the_findings_of_the_version_in_ci_fail(self):
        for version, findings, code in (("14.0.6", 0, 0), ("14.0.6", 1, 1), ("19.1.7", 0, 0),
                                        ("19.1.7", 1, 77), ("140.1", 1, 77)):
            self.script("bin/clang-format", f"echo version {version}; exit {findings}")
            self.assertEqual(self.lint("format"), code, version)

    def test_a_tree_without_its_history_is_not_analyzed(self):
        self.part("analyzer")
        self.script("src/new.c", "")
        self.script("test/c-exempt.txt", "# none")
        self.script("bin/cppcheck", "echo Cppcheck 2.10; exit 1")
        self.commit()
        self.assertEqual(self.lint("cppcheck"), 1)
        (self.root / ".git/shallow").write_text(self.git("rev-parse", "HEAD") + "\n")
        self.assertEqual(self.lint("cppcheck"), 77)
        shutil.rmtree(self.root / ".git")
        self.assertEqual(self.lint("cppcheck"), 77)


class ThisTree(unittest.TestCase):
    def test_each_part_says_how_long_it_takes_and_has_a_line_in_the_record(self):
        for part in parts.by_name().values():
            self.assertRegex(part.program.read_text(), r"(?m)^# minutes: \d+$", part.name)
            self.assertLessEqual(part.minutes, parts.MINUTES_MAX, part.name)
        self.assertEqual(re.findall(r"(?m)^[a-z]+", record.FILE.read_text()),
                         sorted(os.listdir(parts.DIRECTORY)))

    def test_each_part_names_inputs_that_exist(self):
        for part in parts.by_name().values():
            self.assertNotIn("*", part.inputs, part.name)
            for pattern in part.inputs + part.excluded:
                self.assertTrue(any(ROOT.glob(pattern)), f"{part.name}: {pattern}")

    def test_a_fix_in_the_core_costs_about_an_hour_and_a_sentence_nothing(self):
        def readers(*paths):
            return {part.name: part.minutes for part in parts.by_name().values()
                    if any(map(part.reads, paths))}

        self.assertLessEqual({"sim", "mutants", "versus", "faults", "versions"},
                             readers("src/anything").keys())
        self.assertLessEqual(sum(readers("src/core/core.c", "test/unit/core/new.c").values()), 70)
        self.assertEqual(readers("CHANGELOG.md", "proto/SPEC.md", "docs/internals/BENCH.md"), {})

    def test_each_file_with_long_tests_belongs_to_a_part(self):
        named = re.findall(r"\w+/test_[\w*]+\.py", " ".join(
            part.program.read_text() for part in parts.by_name().values()))
        for path in (ROOT / "integration").glob("*/test_*.py"):
            if re.search(r"mark\.(long|docker|mesh)\b", path.read_text()):
                self.assertTrue(any(map(path.match, named)), path.name)


if __name__ == "__main__":
    unittest.main(verbosity=2)
